// Every check, by its part, which is the folder of `tests` that has it. docs/internals/testing.md describes the parts.
import { readdirSync } from "node:fs";
import { join } from "node:path";

import { root } from "../../www/scripts/root.mjs";
import { built, steplog } from "../support/binary.mjs";
import * as install from "../support/install.mjs";

export interface Check {
  name: string;
  command: string[];
  needs: Check[];
  env?: Record<string, string>;
  /** Its output must have a runner's summary line, whose tests are counted. Otherwise it counts as one test. */
  counts?: boolean;
  /** Nothing else runs beside it. */
  isExclusive?: boolean;
  hasLowPriority?: boolean;
  /** It mostly waits for real time to pass, so one such check runs in addition to the others. */
  waits?: boolean;
  /** Each installs a system package if it is missing, before any check starts. */
  tools?: (() => unknown)[];
}

type Parts = Record<string, Check[]>;

const typescript = "node --import ./www/scripts/typescript.mjs";

const check = (name: string, command: string, ...needs: Check[]): Check => ({
  name,
  command: command.split(" "),
  needs,
});
const tests: typeof check = (...args) => ({ ...check(...args), counts: true });
const nodeTests: typeof check = (name, files, ...needs) =>
  tests(name, `${typescript} --test --test-reporter=tap ${files}`, ...needs);
const withEnv = (env: Record<string, string>, test: Check): Check => ({ ...test, env });
const using = (tools: (() => unknown)[], test: Check): Check => ({ ...test, tools });
const atLowPriority = (test: Check): Check => ({ ...test, hasLowPriority: true });
const waiting = (test: Check): Check => ({ ...test, waits: true });
const browserTests = (name: string, args: string, port: number, env = {}): Check =>
  using(
    [install.chromium],
    withEnv({ PORT: String(port), ...env }, tests(name, `npx playwright test -c tests/browser ${args}`.trim(), site)),
  );
const packageTests = (name: string, args: string): Check =>
  using([install.chromium], tests(name, `${RUNNERS.package} ${args}`.trim(), site, native));
/** A suite with timeouts or CPU limits of its own. */
const suite: typeof check = (...args) => ({ ...tests(...args), isExclusive: true });

/** The programs that take the arguments after `npm test -- PART --`. Each describes them in its first lines. */
export const RUNNERS = {
  browser: `${typescript} tests/browser/run.ts`,
  clients: `${typescript} tests/clients/run.mjs`,
  examples: `${typescript} tests/examples/run.ts`,
  fuzz: `${typescript} tests/fuzz/run.ts`,
  java: `${typescript} tests/java/all.ts`,
  kill: "node tests/kill/run.mjs",
  limits: `${typescript} tests/limits/run.ts`,
  oracle: `${typescript} tests/oracle/compare.mjs`,
  package: `${typescript} tests/package/run.ts`,
  platforms: `${typescript} tests/platforms/wine.ts`,
  "run-modes": "node tests/run-modes/real.mjs",
  simulation: "node tests/simulation/run.mjs",
};

const filesIn = (directory: string): string =>
  readdirSync(join(root, directory))
    .filter((file) => file.includes(".test."))
    .map((file) => `${directory}/${file}`)
    .join(" ");

// It yields to the native build, so that the Rust tests report early, and runs while they wait.
const site = atLowPriority(check("site and package", "node www/build.mjs"));
// One invocation: another selection of targets can have other features, and would compile the library again.
const native = check("native build", "cargo build --profile quick --bins --examples --test *");
const installed = check("cargo install", "cargo install --locked --path . --root target/installed");

const rustTests = (folder: string): Check =>
  tests(`Rust tests in ${folder}`, `cargo test --profile quick --test ${folder}`, native);
const simulate = (name: string, ...args: string[]): Check => ({
  ...tests(name, "", native),
  command: [steplog, "simulate", ...args],
});
const kills = (name: string, args: string, ...needs: Check[]): Check =>
  tests(name, `${RUNNERS.kill} --no-build --rounds 3 ${args}`.trim(), native, ...needs);
const ofInstalled = (test: Check): Check => withEnv({ STEPLOG_BINARY: built("installed", "bin/steplog") }, test);

// The unit tests compile the crate again. They simulate little, so optimizing it would cost more than it saves.
const unoptimized = "--config profile.quick.package.steplog.opt-level=0";
const wasmTargets = "-p steplog -p steplog-codecs --lib --test wasm --target wasm32-unknown-unknown";
const wasmPack = check("wasm-pack's installation", `${typescript} tests/wasm/wasm-pack.ts --install`);

const damagedChapters = nodeTests("damaged chapters", "tests/chapters/damage.test.ts", site);
const truth = nodeTests("the sentences against the tools", filesIn("tests/truth"), site);

/** `npm test`. Here and below, checks start in their order. `build`, `crate` and `lint` have no folder in `tests`. */
export const CI: Parts = {
  build: [native, site],
  core: [rustTests("core")],
  native: [rustTests("native")],
  experiments: [rustTests("experiments")],
  simulation: [rustTests("simulation"), simulate("simulation"), simulate("rules of the protocol", "--each-rule")],
  crate: [
    tests("unit tests", `cargo test --profile quick ${unoptimized} --lib`, native),
    tests("documentation tests", "cargo test --profile quick --doc", native),
  ],
  lint: [
    check("rustfmt", "cargo fmt --all --check"),
    check("clippy", "cargo clippy --profile quick --workspace --exclude xtask-* --all-targets -- -D warnings"),
    // `cargo clippy` would check the dependencies that the site's build has just compiled.
    withEnv(
      { RUSTC_WORKSPACE_WRAPPER: "clippy-driver" },
      check("clippy for xtask-bind", "cargo rustc -p xtask-bind --profile xtask --tests -- -D warnings", site),
    ),
    check("ast-grep", "npx ast-grep scan --rule tests/ci/readable-rust.yml --globs !tests/fixtures crate tests"),
    check("prettier", "npx prettier --check ."),
    check("eslint", "npx eslint ."),
    // Not next to the first clippy: it would wait for Cargo's lock, and keep a core idle.
    check("clippy for the page", `cargo clippy ${wasmTargets} -- -D warnings`),
    check("tsc", "npm run typecheck", site),
  ].map(atLowPriority),
  browser: [browserTests("browser", "--grep-invert=@long", 4791)],
  // One file at a time: the first run fetches the jars.
  java: [
    using(
      [install.java, install.jdk17],
      nodeTests("Java programs", `--test-concurrency=1 ${filesIn("tests/java")}`, native),
    ),
  ].map(waiting),
  "run-modes": [nodeTests("experiments with real processes", "tests/run-modes/real.test.mjs", native)].map(waiting),
  bench: [nodeTests("the book's benchmark", "tests/bench/efficiency.test.ts", native)].map(waiting),
  kill: [
    kills("kills", ""),
    kills("kills in a cluster", "--nodes 3 --seed 1"),
    kills("kills in a pipeline", "--pipeline --seed 1"),
  ].map(waiting),
  support: [nodeTests("cleanup after signals", "tests/support/signals.test.mjs")].map(waiting),
  package: [packageTests("npm package", "")],
  wasm: [
    using(
      [install.chromium, install.chromedriver],
      tests("wasm-pack test", `${typescript} tests/wasm/wasm-pack.ts`, wasmPack),
    ),
    nodeTests("wasm under Node", filesIn("tests/wasm"), site, native),
  ],
  oracle: [nodeTests("our clients against the recordings of Apache's", "tests/oracle/cases.test.ts", native)],
  exercises: [
    nodeTests("the exercises' verdicts", "tests/exercises/checker.test.ts", site),
    nodeTests("steplog grade", "tests/exercises/grade.test.ts", site, native),
    nodeTests("the solutions under all faults", "tests/exercises/production.test.ts", site),
    nodeTests("the evidence for a pass", "tests/exercises/evidence.test.ts", site),
    nodeTests("pairs of faults", "tests/exercises/pairs.test.ts", site),
  ],
  book: [nodeTests("the book", filesIn("tests/book"), site)],
  chapters: [damagedChapters],
  truth: [truth],
  codecs: [using([install.referenceCodecs], nodeTests("reference codecs", filesIn("tests/codecs"), native, site))],
  page: [nodeTests("the page's logic", filesIn("tests/page"), site)],
  platforms: [nodeTests("portability of the scripts", "tests/platforms/scripts.test.mjs")],
  ci: [
    nodeTests(
      "the runner of these checks",
      "tests/ci/parts.test.ts tests/ci/passed-checks.test.ts tests/ci/excerpt.test.ts",
    ),
    nodeTests("a release's files", "tests/ci/release.test.ts", native),
  ],
};

const randomJava = `${typescript} --test-reporter=tap tests/java/compiler.test.ts 300 1000`;

/** `npm run test:release`. It repeats nothing that CI runs on the same build. */
export const RELEASE: Parts = {
  ci: [
    using([install.actionlint], check("actionlint", "actionlint")),
    nodeTests("documented API", "tests/ci/documented-api.test.ts"),
  ],
  "run-modes": [
    ofInstalled(nodeTests("real processes of the installed binary", "tests/run-modes/real.test.mjs", installed)),
  ],
  kill: [ofInstalled(kills("kills of the installed binary", "--pipeline --seed 1", installed))],
  browser: [
    browserTests("layout of every experiment", "experiment-layout picture playground-fit", 4792, {
      EXPERIMENTS: "all",
    }),
    browserTests("random walks over the controls", "walk", 4793, { WALKS: "20" }),
    browserTests("the long tests of the page", "--grep=@long", 4794),
    browserTests("every chapter in the page and in check", "same-outcome", 4795, { CHAPTERS: "all" }),
  ],
  chapters: [
    using([install.java], withEnv({ CHAPTERS: "all" }, { ...damagedChapters, name: "damaged chapters in bash" })),
  ],
  truth: [withEnv({ TRUTH: "all" }, { ...truth, name: "the sentences, with every crash and more walks" })],
  package: [packageTests("npm package in other projects", "--long")],
  platforms: [
    // Clippy is `cargo check` with lints. No other check sees the code for Windows.
    check("Windows", "cargo clippy --lib --bins --target x86_64-pc-windows-gnu -- -D warnings"),
    check("macOS", "cargo check --lib --bins --target aarch64-apple-darwin"),
    check("wasm with the standard maps", "cargo check --lib --target wasm32-unknown-unknown"),
  ].map((one) => using([install.crossTargets], one)),
  java: [
    using([install.java, install.jdk17], tests("300 random Java programs", randomJava, native)),
    using([install.java, install.jdk17], nodeTests("the absent classes", "tests/java/release/absent.test.ts")),
    using(
      [install.java],
      nodeTests("completed listings on a JVM", "tests/java/release/listings.test.ts", site, native),
    ),
  ],
  book: [
    nodeTests("the lessons' Java under faults", "tests/book/production/lessons.test.ts", site),
    nodeTests("the book's Java with each recommended setting", "tests/book/production/settings.test.ts", site),
  ],
  exercises: [
    nodeTests("mutants of the solutions", "tests/exercises/mutants.test.ts", site),
    using([install.java], {
      ...nodeTests("the exercises on Apache Kafka", "tests/exercises/jvm.test.ts", site),
      isExclusive: true,
    }),
  ],
  examples: [suite("examples", RUNNERS.examples, native)],
  limits: [suite("limits", RUNNERS.limits, site)],
  clients: [suite("real clients", RUNNERS.clients, site, native)],
  oracle: [suite("changed experiments on Apache Kafka", `${RUNNERS.oracle} --changed`, native)],
  // The last check, because it replaces the site that the others test.
  build: [{ ...check("the site of npm start", "node www/build.mjs --quick"), isExclusive: true }],
};

/** These run only when they are named. */
export const BY_NAME: Parts = {
  "browser/smoke": [
    using([install.otherBrowsers], tests("Firefox and WebKitGTK", "npx playwright test -c tests/browser/smoke", site)),
  ],
  fuzz: [{ ...check("fuzzing", RUNNERS.fuzz), isExclusive: true }],
};
