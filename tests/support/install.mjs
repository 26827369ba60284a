// What a fresh machine lacks, and how it gets it. Every function checks first and installs only what is missing.
// Used by `npm start`, `npm test` and the longer commands; nothing here is needed twice.
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { homedir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { findChromedriver, findChromium, findFirefox, findWebKitDriver } from "./browsers.mjs";
import { exitUnsupported, findOnPath, isRoot, requireLinux, spawnable } from "./platform.mjs";

export const root = dirname(dirname(dirname(fileURLToPath(import.meta.url))));
const cargoBin = join(process.env.CARGO_HOME ?? join(homedir(), ".cargo"), "bin");
process.env.PATH = `${process.env.PATH}${delimiter}${cargoBin}`;

const WASM_BINDGEN = "0.2.130"; // the same as in Cargo.toml: the runner and the library must agree

/** The program's first line of version output, or null if it cannot be run. */
function version(program, ...args) {
  const result = spawnSync(program, args.length ? args : ["--version"], { encoding: "utf8" });
  return result.status === 0 ? `${result.stdout}${result.stderr}`.split("\n")[0] : null;
}

function install(what, command, ...args) {
  console.log(`installing ${what} (once): ${command} ${args.join(" ")}`);
  const result = spawnSync(...spawnable(command, args), { cwd: root, stdio: ["ignore", "inherit", "inherit"] });
  if (result.status !== 0) throw new Error(`could not install ${what}; install it by hand and run this again`);
}

/** `elsewhere` says how to install it on a system without apt. */
function apt(what, packages, elsewhere) {
  const commands = isRoot ? ["apt-get"] : ["sudo", "apt-get"];
  if (!commands.every((command) => findOnPath(command)))
    exitUnsupported(`Missing: ${what}. ${elsewhere}\nOn Debian or Ubuntu: apt-get install ${packages.join(" ")}`);
  install("the package lists", ...commands, "update", "-qq");
  install(what, ...commands, "install", "-y", "-qq", "--no-install-recommends", ...packages);
}

function rustTargets(...wanted) {
  const targets = spawnSync("rustup", ["target", "list", "--installed"], { cwd: root, encoding: "utf8" });
  const missing = targets.status === 0 ? wanted.filter((target) => !targets.stdout.includes(target)) : [];
  for (const target of missing) install(`the target ${target}`, "rustup", "target", "add", target);
}

/** Rust with the page's target. rust-toolchain.toml names both, so rustup fetches them by itself. */
export function rust() {
  if (!version("cargo")) throw new Error("Rust is missing: install rustup from https://rustup.rs and run this again");
  rustTargets("wasm32-unknown-unknown");
}

export const WINDOWS_TARGET = "x86_64-pc-windows-gnu";

/** The standard library for Windows and macOS, which is all that `cargo check` needs. Returns the targets. */
export function crossTargets() {
  const targets = [WINDOWS_TARGET, "aarch64-apple-darwin"];
  rustTargets(...targets);
  return targets;
}

/** Wine, and the target and linker that build for it. */
export function wine() {
  rustTargets(WINDOWS_TARGET);
  if (!["wine", "wineserver", "x86_64-w64-mingw32-gcc"].every((program) => findOnPath(program)))
    apt("Wine and MinGW-w64", ["wine", "wine64", "gcc-mingw-w64-x86-64"], "Install both with your package manager.");
}

/** The npm packages of package-lock.json. Compares versions, because every checkout changes file times. */
export function packages() {
  const read = (...path) => existsSync(join(root, ...path)) && JSON.parse(readFileSync(join(root, ...path), "utf8"));
  const missing = ([path, { version, optional }]) =>
    path && !optional && read(path, "package.json").version !== version;
  if (Object.entries(read("package-lock.json").packages).some(missing))
    install("npm packages", "npm", "ci", "--no-audit", "--no-fund");
}

/** Returns the path of Chromium or Chrome. */
export function chromium() {
  const elsewhere = "Install Chrome or Chromium. If it is not on PATH, set CHROME_BIN to its path.";
  if (!findChromium())
    apt("Chromium and a Chinese font", ["chromium", "chromium-headless-shell", "fonts-noto-cjk"], elsewhere);
  return findChromium() ?? exitUnsupported(elsewhere);
}

/** Returns the path of Chromium's WebDriver server, which wasm-pack needs. */
export function chromedriver() {
  const elsewhere =
    "Install the version that matches your browser: `npx @puppeteer/browsers install chromedriver@VERSION`. " +
    "If it is not on PATH, set CHROMEDRIVER to its path.";
  if (!findChromedriver()) apt("ChromeDriver", ["chromium-driver"], elsewhere);
  return findChromedriver() ?? exitUnsupported(elsewhere);
}

/** Firefox, and WebKitGTK with its driver and a virtual display. */
export function otherBrowsers() {
  const elsewhere =
    "Install Firefox, WebKitWebDriver and Xvfb. FIREFOX_BIN and WEBKIT_WEBDRIVER name those that are not on PATH.";
  if (!findFirefox() || !findWebKitDriver() || !findOnPath("Xvfb"))
    apt("Firefox and WebKitGTK", ["firefox-esr", "webkit2gtk-driver", "xvfb"], elsewhere);
}

/** wasm-pack and the test runner that it calls. They handle one small module, so unoptimized builds are fast enough. */
export function wasmPack() {
  const cargo = "cargo install --debug --config profile.dev.debug=false --target-dir target/tools".split(" ");
  if (!version("wasm-pack")) install("wasm-pack", ...cargo, "wasm-pack", "--locked");
  // wasm-pack looks for the runner beside `wasm-bindgen`.
  const binaries = ["--bin", "wasm-bindgen", "--bin", "wasm-bindgen-test-runner"];
  if (!version("wasm-bindgen")?.includes(WASM_BINDGEN))
    install("wasm-bindgen's test runner", ...cargo, `wasm-bindgen-cli@${WASM_BINDGEN}`, ...binaries);
}

/** The reference implementations of Kafka's codecs. */
export function referenceCodecs() {
  const snappy = version("/usr/bin/python3", "-c", "import kafka.codec, snappy") !== null;
  if (!snappy || !["gzip", "lz4", "zstd"].every((program) => version(program)))
    apt(
      "the reference codecs",
      ["gzip", "lz4", "zstd", "python3-kafka", "python3-snappy"],
      "Install gzip, lz4 and zstd, and kafka-python and python-snappy for /usr/bin/python3.",
    );
}

/** kcat, a client that shares no code with ours. */
export function kcat() {
  if (!version("kcat", "-V"))
    apt("kcat", ["kcat"], "Install it with your package manager, for example `brew install kcat`.");
}

export function strace() {
  if (!version("strace", "-V")) apt("strace", ["strace"], "Install it with your package manager.");
}

/** A JDK and Maven: for Apache Kafka and its Java client. */
export function java() {
  requireLinux("This suite", "tests/oracle/kafka, the shell script that runs Apache Kafka");
  if (!version("javac", "-version"))
    apt("a JDK", ["openjdk-17-jdk-headless"], "Install JDK 17 or later, with javac on PATH.");
  if (!version("mvn")) apt("Maven", ["maven"], "Install Maven, with mvn on PATH.");
}
