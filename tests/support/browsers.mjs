// Finds installed browsers and their drivers: in a setting, then on PATH, then where their installers put them.
import { homedir } from "node:os";
import { join } from "node:path";
import { exitUnsupported, findOnPath, isProgram, isRoot } from "./platform.mjs";

const CHROMIUM_NAMES = ["chromium", "chromium-browser", "google-chrome", "google-chrome-stable", "chrome"];

/** `mac` and `windows` are paths below the directories that hold applications. */
function installLocations({ mac = [], windows = [], linux = [] }) {
  const below = (directories, paths) =>
    paths.flatMap((path) => directories.filter(Boolean).map((directory) => join(directory, path)));
  const { env, platform } = process;
  if (platform === "win32") return below([env.ProgramFiles, env["ProgramFiles(x86)"], env.LOCALAPPDATA], windows);
  return platform === "darwin" ? below(["/Applications", join(homedir(), "Applications")], mac) : linux;
}

/** @returns {string | undefined} */
function find(setting, names, locations = {}) {
  const chosen = process.env[setting];
  if (!chosen) return findOnPath(...names) ?? installLocations(locations).find(isProgram);
  if (isProgram(chosen)) return chosen;
  return (
    findOnPath(chosen) ?? exitUnsupported(`${setting}=${chosen}: no such program. Give its full path, or unset it.`)
  );
}

export const findChromium = () =>
  find("CHROME_BIN", CHROMIUM_NAMES, {
    mac: ["Google Chrome.app/Contents/MacOS/Google Chrome", "Chromium.app/Contents/MacOS/Chromium"],
    windows: ["Google/Chrome/Application/chrome.exe", "Chromium/Application/chrome.exe"],
    linux: ["/opt/google/chrome/chrome", "/snap/bin/chromium"],
  });

export const findChromedriver = () => find("CHROMEDRIVER", ["chromedriver", "chromium.chromedriver"]);

export const findFirefox = () =>
  find("FIREFOX_BIN", ["firefox-esr", "firefox"], {
    mac: ["Firefox.app/Contents/MacOS/firefox"],
    windows: ["Mozilla Firefox/firefox.exe"],
  });

export const findWebKitDriver = () => find("WEBKIT_WEBDRIVER", ["WebKitWebDriver"]);

/** The headless shell opens a context several times faster than the full browser. */
export const findHeadlessChromium = () =>
  (process.env.CHROME_BIN ? undefined : findOnPath("chromium-headless-shell", "chrome-headless-shell")) ??
  findChromium();

/** Chromium does not start as root with its sandbox. */
export const sandboxArguments = isRoot ? ["--no-sandbox"] : [];
