// `npm test -- fuzz -- [TARGET… --seconds N]` runs libFuzzer on the parsers, one target after the other, and exits 1 if it finds
// something. `npm test -- fuzz -- TARGET --input FILE` runs one input again.
//
// A target keeps its files in target/fuzz/runs/TARGET. Its corpus grows from run to run; its findings are the latest run's.
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, readdirSync, rmSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { createInterface } from "node:readline";
import { parseArgs } from "node:util";
import { root } from "../../www/scripts/root.mjs";

/** Each target with the size of its largest input, in bytes. */
const TARGETS = new Map([
  ["frames", 8192],
  ["batches", 4096],
  ["segments", 8192],
  ["properties", 1024],
  ["programs", 4096],
  ["expressions", 16384],
  ["java", 8192],
]);
const INPUT_SECONDS_MAX = 20;
const MEMORY_MB_MAX = 2048;
const ALLOCATION_MB_MAX = 512;
// steplog has no unsafe code, so no sanitizer is needed and stable Rust will do. Cargo.toml sets up the dev profile.
const BUILD = "--fuzz-dir tests/fuzz --target-dir target/fuzz --dev --sanitizer none".split(" ");

function fail(message: string): never {
  console.error(`error: ${message}`);
  process.exit(2);
}

function readArguments() {
  try {
    const options = { seconds: { type: "string", default: "300" }, input: { type: "string" } } as const;
    return parseArgs({ options, allowPositionals: true });
  } catch (error) {
    return fail(`${(error as Error).message}\nusage: npm test -- fuzz -- [TARGET…] [--seconds N] [--input FILE]`);
  }
}

function cargo(...args: string[]): boolean {
  return spawnSync("cargo", args, { cwd: root, stdio: ["ignore", "inherit", "inherit"] }).status === 0;
}

function build() {
  if (spawnSync("cargo", ["fuzz", "--version"], { cwd: root }).status !== 0) {
    // It only starts other programs, so an unoptimized build is fast enough.
    const install = "install --debug --config profile.dev.debug=false --target-dir target/tools --locked cargo-fuzz";
    console.log(`installing cargo-fuzz (once): cargo ${install}`);
    if (!cargo(...install.split(" "))) fail("could not install cargo-fuzz; install it by hand and run this again");
  }
  if (!cargo("fuzz", "build", ...BUILD)) fail("the targets do not build (libFuzzer needs a C++ compiler)");
}

/** Runs one target, and prints its figures and findings. Returns whether it ended without a finding. */
async function fuzz(target: string, seconds: number): Promise<boolean> {
  const directory = join(root, "target/fuzz/runs", target);
  const corpus = join(directory, "corpus");
  const seeds = join(directory, "seeds");
  const findings = join(directory, "findings");
  for (const path of [seeds, findings]) rmSync(path, { recursive: true, force: true });
  for (const path of [corpus, seeds, findings]) mkdirSync(path, { recursive: true });
  const flags = Object.entries({
    max_total_time: seconds,
    max_len: TARGETS.get(target),
    timeout: INPUT_SECONDS_MAX,
    rss_limit_mb: MEMORY_MB_MAX,
    malloc_limit_mb: ALLOCATION_MB_MAX,
    dict: join(directory, "dictionary"),
    artifact_prefix: join(findings, "input-"),
    report_slow_units: INPUT_SECONDS_MAX,
    // Inputs that only parse are a hundred times faster than those that run a server.
    entropic_scale_per_exec_time: 1,
    print_funcs: 0,
  }).map(([name, value]) => `-${name}=${value}`);

  console.log(`${target}: fuzzing for ${seconds} s`);
  const started = Date.now();
  const child = spawn("cargo", ["fuzz", "run", ...BUILD, target, corpus, seeds, "--", ...flags], {
    cwd: root,
    env: { ...process.env, STEPLOG_FUZZ_DIRECTORY: directory },
    stdio: ["ignore", "ignore", "pipe"],
  });
  let figures = "no executions";
  const messages: string[] = [];
  createInterface({ input: child.stderr }).on("line", (line) => {
    const status = /^#(\d+)\s.*cov: (\d+) .*corp: (\d+)/.exec(line);
    if (status) figures = `${status[1]} executions, ${status[2]} edges covered, ${status[3]} inputs in the corpus`;
    else if (!/^(INFO:|"|#|\s*$)/.test(line)) messages.push(line);
  });
  const [code] = (await once(child, "close")) as [number | null];

  const inputs = readdirSync(findings).filter((name) => !name.endsWith(".txt"));
  console.log(`${target}: ${Math.round((Date.now() - started) / 1000)} s, ${figures}, ${inputs.length} findings`);
  // libFuzzer stops at a timeout, a stack overflow or the memory limit.
  if (code !== 0) console.log(messages.slice(0, 20).join("\n"));
  for (const path of inputs.map((name) => join(findings, name))) {
    if (existsSync(`${path}.txt`)) console.log(`\n${readFileSync(`${path}.txt`, "utf8").slice(0, 500)}`);
    console.log(`to reproduce: npm test -- fuzz -- ${target} --input ${relative(root, path)}`);
  }
  return code === 0 && inputs.length === 0;
}

const { values, positionals } = readArguments();
const unknown = positionals.find((name) => !TARGETS.has(name));
if (unknown !== undefined) fail(`there is no target \`${unknown}\`: choose from ${[...TARGETS.keys()].join(", ")}`);
if (!/^[1-9]\d*$/.test(values.seconds)) fail(`--seconds ${values.seconds}: expected a whole number, 1 or more`);

if (values.input === undefined) {
  build();
  for (const target of positionals.length > 0 ? positionals : TARGETS.keys())
    if (!(await fuzz(target, Number(values.seconds)))) process.exitCode = 1;
} else {
  if (positionals.length !== 1) fail("--input needs exactly one target");
  if (!existsSync(values.input)) fail(`--input ${values.input}: no such file`);
  build();
  if (!cargo("fuzz", "run", ...BUILD, ...positionals, resolve(values.input))) process.exitCode = 1;
}
