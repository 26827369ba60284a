// Installs the tools that only tests need. Each function installs only what is missing.
import { join } from "node:path";

import { root } from "../../www/scripts/root.mjs";
import { install, rustTargets, version } from "../../www/scripts/toolchain.mjs";
import { findChromedriver, findChromium, findFirefox, findWebKitDriver } from "./browsers.mjs";
import { exitUnsupported, findOnPath, isLinux, isRoot, requireLinux } from "./platform.mjs";

const WASM_BINDGEN = "0.2.132"; // the same as in Cargo.toml: the runner and the library must agree

/** `elsewhere` says how to install it on a system without apt. */
function apt(what, packages, elsewhere) {
  const commands = isRoot ? ["apt-get"] : ["sudo", "apt-get"];
  if (!commands.every((command) => findOnPath(command)))
    exitUnsupported(`Missing: ${what}. ${elsewhere}\nOn Debian or Ubuntu: apt-get install ${packages.join(" ")}`);
  install("the package lists", ...commands, "update", "-qq");
  install(what, ...commands, "install", "-y", "-qq", "--no-install-recommends", ...packages);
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

/** Pinned, because a newer release can need crates that a registry's mirror lacks. */
const WASM_PACK = "0.15.2";

/** Optimizing the tools would take longer than it saves. */
const CARGO_INSTALL = "cargo install --debug --config profile.dev.debug=false --target-dir target/tools".split(" ");

const CONDA_PREFIX = join(root, "target/conda");

/** Returns the command for wasm-pack. Compiling it takes a minute or two, so conda-forge's build is preferred. */
export function wasmPack() {
  if (version("wasm-pack")) return "wasm-pack";

  if (isLinux && version("micromamba")) {
    const program = join(CONDA_PREFIX, "bin/wasm-pack");
    if (!version(program))
      install("wasm-pack", "micromamba", "create", "-y", "-q", "-p", CONDA_PREFIX, "-c", "conda-forge", "wasm-pack");
    return program;
  }

  install("wasm-pack", ...CARGO_INSTALL, `wasm-pack@${WASM_PACK}`, "--locked");
  return "wasm-pack";
}

/** The test runner that wasm-pack calls. wasm-pack looks for it beside `wasm-bindgen`, so both are installed. */
export function wasmTestRunner() {
  if (version("wasm-bindgen")?.includes(WASM_BINDGEN)) return;

  const binaries = ["--bin", "wasm-bindgen", "--bin", "wasm-bindgen-test-runner"];
  // The default feature is TLS, which a driver on loopback does not need.
  const options = ["--no-default-features", ...binaries];
  install("wasm-bindgen's test runner", ...CARGO_INSTALL, `wasm-bindgen-cli@${WASM_BINDGEN}`, ...options);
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

/** Debian has no package of it. */
export function actionlint() {
  if (!version("actionlint")) exitUnsupported("Missing: actionlint. Install it from conda-forge or Homebrew, on PATH.");
}

export function strace() {
  if (!version("strace", "-V")) apt("strace", ["strace"], "Install it with your package manager.");
}

/** Debian's is too old for our modules. */
export function go() {
  if (!version("go", "version")) exitUnsupported("Missing: Go. Install Go 1.27 from https://go.dev/dl, on PATH.");
}

/** A JDK and Maven: for Apache Kafka and its Java client. */
export function java() {
  requireLinux("This suite", "tests/oracle/kafka, the shell script that runs Apache Kafka");
  if (javaReleaseOf("javac") < 25)
    apt("a JDK", ["openjdk-25-jdk-headless"], "Install JDK 25 or later, with javac on PATH.");
  if (!version("mvn")) apt("Maven", ["maven"], "Install Maven, with mvn on PATH.");
}

/** Returns the programs of JDK 17, the release that the interpreter implements. */
export function jdk17() {
  const debianHome = `/usr/lib/jvm/java-17-openjdk-${process.arch === "x64" ? "amd64" : process.arch}`;
  const home = process.env.JDK_17_HOME ?? debianHome;
  const programs = { java: join(home, "bin/java"), javac: join(home, "bin/javac") };
  if (javaReleaseOf(programs.javac) === 17) return programs;

  if (home !== debianHome) exitUnsupported(`JDK_17_HOME=${home} has no javac of JDK 17. Correct it, or unset it.`);
  apt("JDK 17", ["openjdk-17-jdk-headless"], "Install it, and set JDK_17_HOME to its directory.");
  return programs;
}

/** 0 if there is no such program. */
function javaReleaseOf(javac) {
  const [, release = 0] = /^javac (\d+)/.exec(version(javac, "-version") ?? "") ?? [];
  return Number(release);
}
