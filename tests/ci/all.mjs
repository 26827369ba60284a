// `npm test`: everything that CI checks. `npm test -- PART…` runs only the named parts.
import { join } from "node:path";
import * as install from "../support/install.mjs";
import { executable, exitUnsupported, isLinux, isWindows } from "../support/platform.mjs";
import { runAll } from "./steps.mjs";

const binary = executable("target/release/steplog");
const typescript = "node --import ./tests/support/typescript.mjs";

const check = (name, command, ...needs) => ({ name, command: command.split(" "), needs });
const tests = (...args) => ({ ...check(...args), counts: true });
const nodeTests = (name, files, ...needs) => tests(name, `${typescript} --test --test-reporter=tap ${files}`, ...needs);
const timingSensitive = (test) => ({ ...test, exclusive: true });

// One invocation for all debug targets: another selection of packages has other features and recompiles the library.
const debug = check("debug build", "cargo build --workspace --bins --examples --tests");
const release = check("release build", "cargo build --release --bin steplog");
const page = check("page and book", "node www/build.mjs --test --reuse-xtask", debug);
const codec = check("codec program", "cargo build --release -p steplog-codecs --example codec", release);

const kill = `node tests/kill/run.mjs --rounds 3 --binary ${binary} --no-build`;
const wasmPackages =
  "-p steplog -p steplog-codecs -p wasm-tests --no-default-features -F steplog-codecs/web,steplog/playground";
const wasmClippy = (packages) => `cargo clippy ${packages} --lib --target wasm32-unknown-unknown -- -D warnings`;

const parts = {
  build: () => [debug, release, page, check("tsc", "npm run typecheck", page)],
  lint: () => [
    check("rustfmt", "cargo fmt --all --check"),
    check("eslint", "npx eslint ."),
    check("prettier", "npx prettier --check ."),
    check("clippy", "cargo clippy --workspace --all-targets -- -D warnings"),
    check("clippy for the page", wasmClippy(wasmPackages)),
  ],
  rust: () => [
    {
      ...tests("Rust tests", "cargo test --workspace --no-fail-fast", debug, release),
      env: { STEPLOG_BINARY: join(install.root, binary) },
    },
  ],
  codecs: () => {
    install.referenceCodecs();
    return [nodeTests("reference codecs", "tests/codecs/reference.test.ts", codec, page)];
  },
  java: () => {
    install.java();
    // One file at a time: the first run fetches the jars.
    const files = "--test-concurrency=1 tests/java/compile.test.ts tests/java/run.test.ts tests/java/book.test.ts";
    return [nodeTests("Java programs", files, release)];
  },
  platforms: () => {
    install.crossTargets();
    return [
      // Clippy is `cargo check` with lints. No other check sees the code for Windows.
      check("Windows", "cargo clippy --lib --bins --target x86_64-pc-windows-gnu -- -D warnings"),
      check("macOS", "cargo check --lib --bins --target aarch64-apple-darwin"),
      ...(isWindows ? [] : [nodeTests("portability of the scripts", "tests/platforms/scripts.test.mjs")]),
    ];
  },
  simulation: () => [
    tests("simulation", `${binary} simulate`, release),
    tests("rules of the protocol", `${binary} simulate --each-rule`, release),
  ],
  wasm: () => {
    install.chromium();
    install.chromedriver();
    install.wasmPack();
    return [
      nodeTests(
        "wasm under Node",
        "tests/wasm/memory.test.ts tests/wasm/panic.test.ts tests/wasm/reader.test.ts tests/wasm/size.test.mjs",
        page,
      ),
      tests("wasm in Chromium", `${typescript} tests/wasm/run.ts`, release, page),
    ];
  },
  browser: () => {
    install.chromium();
    return [tests("browser", "npx playwright test -c tests/browser", page)];
  },
  package: () => {
    install.chromium();
    return [tests("npm package", `${typescript} tests/package/run.ts`, page)];
  },
  browsers: () => {
    install.otherBrowsers();
    return [tests("Firefox and WebKitGTK", "npx playwright test -c tests/browser/smoke", page)];
  },
  real: () => [
    tests("kills", kill, debug, release),
    tests("kills in a cluster", `${kill} --nodes 3 --seed 1`, debug, release),
    tests("kills in a pipeline", `${kill} --pipeline --seed 1`, debug, release),
    nodeTests("cleanup after signals", "tests/support/signals.test.mjs"),
    timingSensitive(nodeTests("experiments with real processes", "tests/run-modes/real.test.mjs", release)),
  ],
};

/** Parts that run only when they are named. */
const OPTIONAL = ["browsers"];
const usual = Object.keys(parts).filter((name) => !OPTIONAL.includes(name));

/** Why a part cannot run on this system. */
const UNSUPPORTED = {
  ...(!isLinux && {
    codecs: "needs Linux for the reference codecs",
    java: "needs Linux for tests/oracle/kafka, the shell script that fetches Kafka's jars",
    browsers: "needs Linux for WebKitGTK and Xvfb",
  }),
  ...(isWindows && { real: "needs Unix signals" }),
};

/** `places` is what release 0.1.0 called these parts together. */
const expand = (name) => (name === "places" ? ["rust", "simulation", "wasm", "real"] : [name]);
const wanted = process.argv.slice(2).flatMap(expand);
const unknown = wanted.filter((name) => !Object.hasOwn(parts, name));
if (unknown.length > 0) {
  console.error(`no part called ${unknown.join(", ")}; there are ${Object.keys(parts).join(", ")}`);
  process.exit(2);
}
const selected = wanted.length > 0 ? wanted : usual;
for (const name of selected.filter((name) => UNSUPPORTED[name])) {
  if (wanted.length > 0) exitUnsupported(`The part ${name} ${UNSUPPORTED[name]}.`);
  console.log(`Skipping the part ${name}: it ${UNSUPPORTED[name]}.`);
}
install.rust();
install.packages();
// On Windows the tests that use kcat are not compiled.
if (!isWindows) install.kcat();
await runAll(selected.filter((name) => !UNSUPPORTED[name]).flatMap((name) => parts[name]()));
