// The scripts on a system that is not Debian: each case runs with its own PATH, and some with another `process.platform`.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { pathToFileURL } from "node:url";
import { root } from "../../www/scripts/root.mjs";
import { temporaryDirectory } from "../support/processes.mjs";

const scratch = temporaryDirectory("scripts");

/** A directory with these empty executable files. */
function directoryWith(...programs) {
  const directory = mkdtempSync(join(scratch, "case-"));
  for (const program of programs) {
    mkdirSync(dirname(join(directory, program)), { recursive: true });
    writeFileSync(join(directory, program), "", { mode: 0o755 });
  }
  return directory;
}

function node(args, { platform = process.platform, ...variables } = {}) {
  const empty = directoryWith();
  const pretend = `data:text/javascript,Object.defineProperty(process, "platform", { value: "${platform}" })`;
  const env = { PATH: empty, HOME: empty, ...variables };
  return spawnSync(process.execPath, ["--import", pretend, ...args], { cwd: root, env, encoding: "utf8" });
}

/** Calls an export of a module, given by its path from tests/support, and prints the result. */
function call(module, expression, options) {
  const url = JSON.stringify(pathToFileURL(join(root, "tests/support", module)));
  const program = `console.log(String((await import(${url})).${expression}))`;
  return node(["--input-type=module", "--eval", program], options);
}

test("a browser is found on PATH, and a setting takes precedence", () => {
  const PATH = directoryWith("google-chrome", "chromedriver", "chromium-headless-shell", "other/browser");
  const CHROME_BIN = join(PATH, "other/browser");
  assert.equal(call("install.mjs", "chromium()", { PATH }).stdout.trim(), join(PATH, "google-chrome"));
  assert.equal(call("install.mjs", "chromedriver()", { PATH }).stdout.trim(), join(PATH, "chromedriver"));
  assert.equal(call("browsers.mjs", "findHeadlessChromium()", { PATH, CHROME_BIN }).stdout.trim(), CHROME_BIN);
});

test("a setting that names no program is an error", () => {
  const { status, stderr } = call("install.mjs", "chromium()", { CHROME_BIN: "no-such-browser" });
  assert.equal(status, 3);
  assert.match(stderr, /^CHROME_BIN=no-such-browser: no such program/);
});

test("a browser is found where the installers of Windows and macOS put it", () => {
  const windows = "Google/Chrome/Application/chrome.exe";
  const mac = "Google Chrome.app/Contents/MacOS/Google Chrome";
  const home = directoryWith(windows, `Applications/${mac}`);
  const found = (options) => call("install.mjs", "chromium()", options).stdout.trim();
  assert.equal(found({ platform: "win32", LOCALAPPDATA: home }), join(home, windows));
  assert.ok(found({ platform: "darwin", HOME: home }).endsWith(`/Applications/${mac}`));
});

test("without apt, the message says what to install", () => {
  for (const [tool, message, options] of [
    ["kcat", /^Missing: kcat\. .*brew install kcat/],
    ["chromedriver", /^Missing: ChromeDriver\. .*set CHROMEDRIVER/],
    ["chromium", /^Missing: Chromium.* set CHROME_BIN/, { platform: "win32" }],
    ["java", /^Missing: a JDK\. Install JDK 25/, { platform: "linux" }],
    ["go", /^Missing: Go\. Install Go 1\.27/],
    ["jdk17", /^JDK_17_HOME=\/nowhere has no javac of JDK 17/, { JDK_17_HOME: "/nowhere" }],
  ]) {
    const { status, stderr } = call("install.mjs", `${tool}()`, options);
    assert.equal(status, 3, stderr);
    assert.match(stderr, message);
  }
});

test("on Windows npm and npx run as scripts", () => {
  const npm = directoryWith("npm-cli.js", "npx-cli.js");
  const options = { platform: "win32", npm_execpath: join(npm, "npm-cli.js") };
  const { stdout } = call("../../www/scripts/spawnable.mjs", 'spawnable("npx", ["eslint"])', options);
  assert.equal(stdout.trim(), [process.execPath, join(npm, "npx-cli.js"), "eslint"].join());
});

test("a suite that cannot run here says so before it builds anything", () => {
  for (const [result, message] of [
    [node(["tests/ci/all.mjs", "java"], { platform: "darwin" }), /^The part java needs Linux/],
    [node(["tests/run-modes/real.mjs"], { platform: "win32" }), /^npm test -- run-modes -- needs Linux or macOS/],
    [call("install.mjs", "java()", { platform: "win32" }), /^This suite needs Linux/],
  ]) {
    assert.equal(result.status, 3, result.stderr);
    assert.match(result.stderr, message);
  }
});
