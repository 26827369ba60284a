// `npm test -- examples -- [PART… --binary PATH --tarball PATH]`: runs the examples of docs/test/your-tests.md, and
// installs the crate.
//
// The parts are rust, pytest, junit, spring, go, package and git. Without arguments all but git run. Each example runs in
// a copy outside the checkout. The test helpers come from --tarball or `npm pack`, and also run --binary or a quick build.
import assert from "node:assert/strict";
import { type SpawnSyncOptions, spawnSync } from "node:child_process";
import { cpSync, existsSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { parseArgs } from "node:util";
import { root } from "../../www/scripts/root.mjs";
import * as toolchain from "../../www/scripts/toolchain.mjs";
import { buildSteplog, steplog } from "../support/binary.mjs";
import * as install from "../support/install.mjs";
import { executable, isWindows } from "../support/platform.mjs";
import { startSteplog, temporaryDirectory } from "../support/processes.mjs";
import { Project, UNUSED_FAULT } from "../testing/checks.ts";

const cache = join(root, "target/examples");
// Cargo takes an unpacked package for a member of our workspace unless it is in a directory named target/package.
const target = join(cache, "target");
const cargoEnv = { ...process.env, CARGO_TARGET_DIR: target, CARGO_INCREMENTAL: "0", CARGO_PROFILE_DEV_DEBUG: "false" };

const { values, positionals } = parseArgs({
  options: { binary: { type: "string" }, tarball: { type: "string" } },
  allowPositionals: true,
});

function run(program: string, args: string[], options: SpawnSyncOptions = {}) {
  const result = spawnSync(program, args, { cwd: root, stdio: "inherit", ...options, encoding: "utf8" });
  if (result.status !== 0)
    throw new Error(`${program} ${args.join(" ")} failed: ${result.error ?? result.stderr ?? result.status}`);
  return result;
}

function cargo(args: string[], options: SpawnSyncOptions = {}) {
  toolchain.rust();
  return run("cargo", args, { env: cargoEnv, ...options });
}

function npm(args: string[], cwd: string) {
  const script = process.env["npm_execpath"];
  assert.ok(script, "run this with `npm test -- examples`");
  run(process.execPath, [script, ...args], { cwd });
}

function copyOf(example: string) {
  const directory = temporaryDirectory(example);
  cpSync(join(root, "tests/examples", example), directory, { recursive: true });
  return directory;
}

function nativeBinary() {
  if (!values.binary) buildSteplog();
  return resolve(values.binary ?? steplog);
}

let tarball = values.tarball;

/** Installs the npm package in an example's directory. */
function withPackage(cwd: string) {
  if (!tarball) {
    const directory = temporaryDirectory("pack");
    npm(["pack", "--pack-destination", directory], root);
    tarball = join(directory, ...readdirSync(directory));
  }
  npm(["install", "--no-audit", "--no-fund", resolve(tarball)], cwd);
  return new Project(cwd);
}

const JAVA_TESTS = "src/test/java/example";
const maven = (...args: string[]) => ["mvn", "-B", "-q", "test", "-DfailIfNoTests", ...args];

/** Returns the installed binary. */
function cargoInstall(...source: string[]) {
  const directory = temporaryDirectory("install");
  cargo(["install", "--debug", "--locked", "--root", directory, ...source]);
  return executable(join(directory, "bin/steplog"));
}

/** Uses an installed binary from an empty directory. */
async function tryInstalled(binary: string) {
  const cwd = temporaryDirectory("empty");
  const output = (args: string[], input?: string) => run(binary, args, { cwd, input, stdio: "pipe" }).stdout;

  const broker = await startSteplog({ binary, directory: join(cwd, "data"), args: ["--topic", "orders:1"] });
  const topic = ["--bootstrap-server", broker.address, "--topic", "orders"];
  output(["console-producer", ...topic], "hello\n");
  assert.equal(output(["console-consumer", ...topic, "--from-beginning", "--max-messages", "1"]).trim(), "hello");
  await broker.stop();

  const listed = output(["list", "--json"]);
  const experiments = join(root, "book/experiments");
  for (const name of readdirSync(experiments).filter((name) => existsSync(join(experiments, name, "experiment.toml"))))
    assert.ok(listed.includes(`"${name}"`), `the experiment ${name} is missing`);
  output(["run", "acks-1-loss"]);
  output(["run", "hello", "--real"]);
}

const parts: Record<string, () => void | Promise<void>> = {
  rust() {
    const directory = copyOf("rust");
    const manifest = join(directory, "Cargo.toml");
    writeFileSync(
      manifest,
      readFileSync(manifest, "utf8").replace('"../../.."', () => JSON.stringify(root)),
    );
    // The same versions as in the other parts, which then share compiled dependencies.
    cpSync(join(root, "Cargo.lock"), join(directory, "Cargo.lock"));
    cargo(["test", "--manifest-path", manifest]);
  },

  async pytest() {
    const cwd = copyOf("pytest");
    const python = join(cache, "python", isWindows ? "Scripts/python.exe" : "bin/python");
    if (!existsSync(python)) run(isWindows ? "python" : "python3", ["-m", "venv", join(cache, "python")]);
    run(python, ["-m", "pip", "install", "-q", "--disable-pip-version-check", "-r", "requirements.txt"], { cwd });
    const pytest = [python, "-m", "pytest", "-q"];
    const only = (test: string) => [...pytest, `test_checks.py::test_${test}`];
    const project = withPackage(cwd);
    const binary = nativeBinary();
    project.passes(pytest);
    project.passes(pytest, binary);
    project.sweep(pytest);

    project.add("test_checks.py");
    project.passes([...only("bad_input"), "test_checks.py::test_skipped"]);
    project.savesReport(only("fails"));
    project.savesReport(only("fixture_fails[setup]"));
    project.savesReport(only("fixture_fails[teardown]"));
    project.failsOnUnusedFault(only("unused_fault"), UNUSED_FAULT);
    project.failsOnUnusedFault(only("unused_fault"), UNUSED_FAULT, binary);
    await project.leavesNoBroker(only("dies"));
    await project.leavesNoBroker(only("dies"), binary);
    assert.match(project.sweep(only("duplicates"), 1), /duplicate: 1 record/);
  },

  async junit() {
    install.java();
    const project = withPackage(copyOf("junit"));
    project.passes(maven());
    project.passes(maven(), nativeBinary());
    project.sweep(maven());

    project.add("ChecksTest.java", JAVA_TESTS);
    project.add("PerClassTest.java", JAVA_TESTS);
    project.passes(maven("-Dtest=ChecksTest#badInput+skipped,PerClassTest"));
    project.failsOnUnusedFault(maven("-Dtest=ChecksTest#unusedFault"), UNUSED_FAULT);
    project.savesReport(maven("-Dtest=ChecksTest#fails"));
    await project.leavesNoBroker(maven("-Dtest=ChecksTest#dies"));
  },

  spring() {
    install.java();
    const project = withPackage(copyOf("spring"));
    project.add("SpringChecksTest.java", JAVA_TESTS);
    // Two classes, of which the second gets the first one's application.
    project.passes(maven("-Dtest=*Test#anOrder*"));
    project.savesReport(maven("-Dtest=SpringChecksTest#fails"));
    project.sweep(maven("-Dtest=BillingTest"));
  },

  async go() {
    install.go();
    const project = withPackage(copyOf("go"));
    // Go would not run a test again that has passed.
    const go = ["go", "test", "-count=1"];
    project.passes(go);
    project.passes(go, nativeBinary());
    project.sweep(["go", "test", "./..."]);

    project.add("checks_test.go");
    project.passes([...go, "-run=TestBadInput|TestSkipped"]);
    project.failsOnUnusedFault([...go, "-run=TestUnusedFault", "./..."], UNUSED_FAULT);
    project.savesReport([...go, "-run=TestFails"]);
    await project.leavesNoBroker([...go, "-run=TestDies"]);
  },

  async package() {
    const { stderr } = cargo(["package", "--allow-dirty", "--color", "never"], { stdio: "pipe" });
    console.log(/Packaged .*/.exec(stderr)?.[0]);
    assert.doesNotMatch(stderr, /^warning/m);
    const version = /Verifying steplog v(\S+)/.exec(stderr)?.[1];
    const unpacked = join(target, "package", `steplog-${version}`);
    const binary = cargoInstall("--path", unpacked);
    // A debug build would read the experiments from there.
    rmSync(unpacked, { recursive: true });
    await tryInstalled(binary);
  },

  /** Installs the last commit. */
  git: () => tryInstalled(cargoInstall("--git", pathToFileURL(root).href, "steplog")),
};

const names = Object.keys(parts);
const unknown = positionals.filter((name) => !names.includes(name));
if (unknown.length > 0) {
  console.error(`unknown part ${unknown.join(", ")}; the parts are ${names.join(", ")}`);
  process.exit(2);
}
const wanted = positionals.length > 0 ? positionals : names.filter((name) => name !== "git");
for (const name of wanted) {
  await parts[name]?.();
  console.log(`ok     ${name}`);
}
console.log(`${wanted.length} passed, 0 failed`);
