// Every check, by the part that it belongs to. docs/internals/testing.md describes the parts.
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
const browserTests = (name: string, args: string, port: number, site: Check, env = {}): Check =>
  using(
    [install.chromium],
    withEnv({ PORT: String(port), ...env }, tests(name, `npx playwright test -c tests/browser ${args}`, site)),
  );
const packageTests = (name: string, option: string, build: Check): Check =>
  using([install.chromium], tests(name, `${typescript} tests/package/run.ts ${option}`, build, native));
/** A suite with timeouts or CPU limits of its own. */
const suite: typeof check = (name, script, ...needs) => ({
  ...tests(name, `npm run ${script}`, ...needs),
  isExclusive: true,
});

const filesIn = (directory: string): string =>
  readdirSync(join(root, directory))
    .filter((file) => file.includes(".test."))
    .map((file) => `${directory}/${file}`)
    .join(" ");

// What `npm start` builds. It yields to the native build, so that the Rust tests report early, and runs while they wait.
const localSite = atLowPriority(check("local site", "node www/build.mjs --quick"));
const localPackage = check("local package", "node www/build.mjs --package-only", localSite);
const published = check("published site and package", "node www/build.mjs");
// One invocation: another selection of targets can have other features, and would compile the library again.
const native = check("native build", "cargo build --profile quick --bins --examples --test *");

/** The checks of a native binary, which `build` makes. */
function binaryChecks(binary: string, build: Check) {
  const env = { STEPLOG_BINARY: binary };
  const simulate = (name: string, ...args: string[]) => ({
    ...tests(name, "", build),
    command: [binary, "simulate", ...args],
  });
  const kill = (name: string, args: string) =>
    withEnv(env, tests(name, `node tests/kill/run.mjs --no-build --rounds 3${args}`, native, build));
  return {
    rust: [withEnv(env, tests("Rust tests", "cargo test --profile quick --no-fail-fast --test *", native, build))],
    simulation: [simulate("simulation"), simulate("rules of the protocol", "--each-rule")],
    real: [
      withEnv(env, nodeTests("experiments with real processes", "tests/run-modes/real.test.mjs", build)),
      withEnv(env, nodeTests("the book's benchmark", "tests/bench/efficiency.test.ts", build)),
      kill("kills", ""),
      kill("kills in a cluster", " --nodes 3 --seed 1"),
      kill("kills in a pipeline", " --pipeline --seed 1"),
    ],
  };
}
const quick = binaryChecks(steplog, native);

// The unit tests compile the crate again. They simulate little, so optimizing it would cost more than it saves.
const unoptimized = "--config profile.quick.package.steplog.opt-level=0";
const wasmTargets = "-p steplog -p steplog-codecs --lib --test wasm --target wasm32-unknown-unknown";
const wasmPack = check("wasm-pack's installation", `${typescript} tests/wasm/wasm-pack.ts --install`);

/** `npm test`. Here and below, checks start in their order. */
const MAIN: Parts = {
  build: [native],
  rust: [
    ...quick.rust,
    tests("unit tests", `cargo test --profile quick ${unoptimized} --lib`, native),
    tests("documentation tests", "cargo test --profile quick --doc", native),
  ],
  wasm: [
    using(
      [install.chromium, install.chromedriver],
      tests("wasm-pack test", `${typescript} tests/wasm/wasm-pack.ts`, localSite, wasmPack),
    ),
  ],
  browser: [browserTests("main paths of the page", "--project=main", 4794, localSite)],
  package: [packageTests("main paths of the npm package", "--main", localPackage)],
};

const damagedChapters = nodeTests("damaged chapters", "tests/chapters/damage.test.ts", published);

const truth = nodeTests("the sentences against the tools", filesIn("tests/truth"), published);

/** What CI runs after `npm test`. Most of it needs the published wasm, so lint yields to that build. */
const REST: Parts = {
  build: [native, published],
  lint: [
    check("rustfmt", "cargo fmt --all --check"),
    check("clippy", "cargo clippy --profile quick --workspace --exclude xtask-* --all-targets -- -D warnings"),
    // `cargo clippy` would check the dependencies that the site's build has just compiled.
    withEnv(
      { RUSTC_WORKSPACE_WRAPPER: "clippy-driver" },
      check("clippy for xtask-bind", "cargo rustc -p xtask-bind --profile xtask --tests -- -D warnings", localSite),
    ),
    check("ast-grep", "npx ast-grep scan --rule tests/ci/readable-rust.yml --globs !tests/fixtures crate tests"),
    check("prettier", "npx prettier --check ."),
    check("eslint", "npx eslint ."),
    // Not next to the first clippy: it would wait for Cargo's lock, and keep a core idle.
    check("clippy for the page", `cargo clippy ${wasmTargets} -- -D warnings`),
    check("tsc", "npm run typecheck", localSite),
  ].map(atLowPriority),
  browser: [browserTests("browser", "--project=rest", 4791, published)],
  // One file at a time: the first run fetches the jars.
  java: [
    using(
      [install.java, install.jdk17],
      nodeTests("Java programs", `--test-concurrency=1 ${filesIn("tests/java")}`, native),
    ),
  ].map(waiting),
  real: [...quick.real, nodeTests("cleanup after signals", "tests/support/signals.test.mjs")].map(waiting),
  package: [packageTests("npm package", "--rest", published)],
  wasm: [nodeTests("wasm under Node", filesIn("tests/wasm"), published, native)],
  simulation: quick.simulation,
  cases: [nodeTests("our clients against the recordings of Apache's", "tests/oracle/cases.test.ts", native)],
  exercises: [
    nodeTests("the exercises' verdicts", "tests/exercises/checker.test.ts", published),
    nodeTests("steplog grade", "tests/exercises/grade.test.ts", published, native),
    nodeTests("the solutions under all faults", "tests/exercises/production.test.ts", published),
    nodeTests("the evidence for a pass", "tests/exercises/evidence.test.ts", published),
    nodeTests("pairs of faults", "tests/exercises/pairs.test.ts", published),
  ],
  book: [nodeTests("the book", filesIn("tests/book"), published)],
  damage: [damagedChapters],
  truth: [truth],
  codecs: [using([install.referenceCodecs], nodeTests("reference codecs", filesIn("tests/codecs"), native, published))],
  page: [nodeTests("the page's logic", filesIn("tests/page"), published)],
  scripts: [
    nodeTests("portability of the scripts", "tests/platforms/scripts.test.mjs"),
    nodeTests(
      "the runner of these checks",
      "tests/ci/parts.test.ts tests/ci/passed-checks.test.ts tests/ci/excerpt.test.ts",
    ),
    nodeTests("a release's files", "tests/ci/release.test.ts", native),
  ],
};

const installed = check("cargo install", "cargo install --locked --path . --root target/installed");

const RELEASE: Parts = {
  workflows: [using([install.actionlint], check("actionlint", "actionlint"))],
  "rust-docs": [nodeTests("documented API", "tests/ci/documented-api.test.ts")],
  installed: Object.values(binaryChecks(built("installed", "bin/steplog"), installed))
    .flat()
    .map((one) => ({ ...one, name: `${one.name}, installed` })),
  sweep: [
    browserTests("layout of every experiment", "sweep picture playground-fit", 4792, published, { EXPERIMENTS: "all" }),
  ],
  walks: [browserTests("random walks over the controls", "walk", 4793, published, { WALKS: "20" })],
  chapters: [
    browserTests("every chapter in the page and in check", "same-outcome", 4795, published, { CHAPTERS: "all" }),
    using([install.java], withEnv({ CHAPTERS: "all" }, { ...damagedChapters, name: "damaged chapters in bash" })),
  ],
  "all-truth": [withEnv({ TRUTH: "all" }, { ...truth, name: "the sentences, with every crash and more walks" })],
  tarball: [packageTests("npm package in other projects", "--all", published)],
  platforms: [
    // Clippy is `cargo check` with lints. No other check sees the code for Windows.
    check("Windows", "cargo clippy --lib --bins --target x86_64-pc-windows-gnu -- -D warnings"),
    check("macOS", "cargo check --lib --bins --target aarch64-apple-darwin"),
    check("wasm with the standard maps", "cargo check --lib --target wasm32-unknown-unknown"),
  ].map((one) => using([install.crossTargets], one)),
  "random-java": [
    using(
      [install.java, install.jdk17],
      tests(
        "300 random Java programs",
        `${typescript} --test-reporter=tap tests/java/compiler.test.ts 300 1000`,
        native,
      ),
    ),
  ],
  listings: [
    using(
      [install.java],
      nodeTests("completed listings on a JVM", "tests/java/release/listings.test.ts", published, native),
    ),
  ],
  mutants: [nodeTests("mutants of the solutions", "tests/exercises/mutants.test.ts", published)],
  "lesson-programs": [nodeTests("the lessons' Java under faults", "tests/book/production/lessons.test.ts", published)],
  "recommended-settings": [
    nodeTests("the book's Java with each recommended setting", "tests/book/production/settings.test.ts", published),
  ],
  "exercises-on-kafka": [
    using([install.java], {
      ...nodeTests("the exercises on Apache Kafka", "tests/exercises/jvm.test.ts", published),
      isExclusive: true,
    }),
  ],
  examples: [suite("examples", "test:examples", native)],
  limits: [suite("limits", "test:limits", published)],
  clients: [suite("real clients", "test:clients", published, native)],
  oracle: [suite("experiments on Apache Kafka", "test:oracle", native)],
};

const BY_NAME_ONLY: Parts = {
  browsers: [
    using(
      [install.otherBrowsers],
      tests("Firefox and WebKitGTK", "npx playwright test -c tests/browser/smoke", published),
    ),
  ],
};

const ALL = [MAIN, REST, RELEASE, BY_NAME_ONLY];
const whole = (...names: string[]): Parts =>
  Object.fromEntries(names.map((name) => [name, ALL.flatMap((parts) => parts[name] ?? [])]));

/** What each argument of `npm test` selects. `places` is from release 0.1.0. */
export const SELECTIONS = new Map<string, Parts>([
  ...ALL.flatMap(Object.keys).map((name) => [name, whole(name)] as const),
  ["main", MAIN],
  ["rest", REST],
  ["release", RELEASE],
  ["places", whole("rust", "simulation", "wasm", "real")],
]);

/** Both sites are written to the same directories. So if one check needs the published one, all get it. */
export function onOneSite(checks: Check[]): Check[] {
  if (!checks.some((one) => [one, ...one.needs].includes(published))) return checks;
  const isLocal = (need: Check): boolean => need === localSite || need === localPackage;
  return checks.map((one) =>
    one.needs.some(isLocal) ? { ...one, needs: one.needs.map((need) => (isLocal(need) ? published : need)) } : one,
  );
}
