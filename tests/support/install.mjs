// What a fresh machine lacks, and how it gets it. Every function checks first and installs only what is missing.
// Used by `npm start`, `npm test` and the longer commands; nothing here is needed twice.
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { homedir } from "node:os";
import { join, dirname } from "node:path";
import { fileURLToPath } from "node:url";

export const root = dirname(dirname(dirname(fileURLToPath(import.meta.url))));
const cargoBin = join(process.env.CARGO_HOME ?? join(homedir(), ".cargo"), "bin");
process.env.PATH = `${process.env.PATH}:${cargoBin}`;

const WASM_BINDGEN = "0.2.130"; // the same as in Cargo.toml: the runner and the library must agree
const CHROMIUM = ["/usr/bin/chromium", "/usr/bin/chromium-browser", "/usr/bin/google-chrome"];
const CHROMEDRIVER = "/usr/bin/chromedriver";

/** The program's first line of version output, or null if it cannot be run. */
function version(program, ...args) {
  const result = spawnSync(program, args.length ? args : ["--version"], { encoding: "utf8" });
  return result.status === 0 ? `${result.stdout}${result.stderr}`.split("\n")[0] : null;
}

function install(what, command, ...args) {
  console.log(`installing ${what} (once): ${command} ${args.join(" ")}`);
  const result = spawnSync(command, args, { cwd: root, stdio: ["ignore", "inherit", "inherit"] });
  if (result.status !== 0) throw new Error(`could not install ${what}; install it by hand and run this again`);
}

function apt(what, ...packages) {
  const privileged = process.getuid?.() === 0 ? [] : ["sudo"];
  const [command, ...args] = [...privileged, "apt-get"];
  install("the package lists", command, ...args, "update", "-qq");
  install(what, command, ...args, "install", "-y", "-qq", "--no-install-recommends", ...packages);
}

/** Rust with the page's target. rust-toolchain.toml names both, so rustup fetches them by itself. */
export function rust() {
  if (!version("cargo")) throw new Error("Rust is missing: install rustup from https://rustup.rs and run this again");
  const targets = spawnSync("rustup", ["target", "list", "--installed"], { cwd: root, encoding: "utf8" });
  if (targets.status === 0 && !targets.stdout.includes("wasm32-unknown-unknown"))
    install("the wasm32 target", "rustup", "target", "add", "wasm32-unknown-unknown");
}

/** The npm packages of package-lock.json. Compares versions, because every checkout changes file times. */
export function packages() {
  const read = (...path) => existsSync(join(root, ...path)) && JSON.parse(readFileSync(join(root, ...path), "utf8"));
  const missing = ([path, { version, optional }]) =>
    path && !optional && read(path, "package.json").version !== version;
  if (Object.entries(read("package-lock.json").packages).some(missing))
    install("npm packages", "npm", "ci", "--no-audit", "--no-fund");
}

/** The system's Chromium and its driver, for Playwright and wasm-pack. */
export function chromium() {
  const found = () => CHROMIUM.find((path) => existsSync(path));
  if (!found() || !existsSync(CHROMEDRIVER))
    apt("Chromium and a Chinese font", "chromium", "chromium-headless-shell", "chromium-driver", "fonts-noto-cjk");
  const browser = found();
  if (!browser) throw new Error(`no Chromium at ${CHROMIUM.join(", ")}`);
  return { browser, driver: CHROMEDRIVER };
}

/** Firefox, and WebKitGTK with its driver and a virtual display. */
export function otherBrowsers() {
  if (!["firefox-esr", "WebKitWebDriver", "Xvfb"].every((program) => existsSync(`/usr/bin/${program}`)))
    apt("Firefox and WebKitGTK", "firefox-esr", "webkit2gtk-driver", "xvfb");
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
    apt("the reference codecs", "gzip", "lz4", "zstd", "python3-kafka", "python3-snappy");
}

/** kcat, a client that shares no code with ours. */
export function kcat() {
  if (!version("kcat", "-V")) apt("kcat", "kcat");
}

/** A JDK and Maven: for Apache Kafka and its Java client. */
export function java() {
  if (!version("javac", "-version")) apt("a JDK", "openjdk-17-jdk-headless");
  if (!version("mvn")) apt("Maven", "maven");
}
