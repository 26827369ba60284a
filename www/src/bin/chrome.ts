// Opens a page in the headless Chrome, Chromium or Edge that is installed.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import type { Readable, Writable } from "node:stream";
import { setTimeout } from "node:timers/promises";

import { UnsupportedError } from "./command.js";

const PROGRAMS = ["chromium-headless-shell", "chromium", "chromium-browser", "google-chrome", "microsoft-edge"];
const ON_MACOS = ["Google Chrome", "Chromium", "Microsoft Edge"];
const ON_WINDOWS = ["Google/Chrome/Application/chrome.exe", "Microsoft/Edge/Application/msedge.exe"];
/** How much of the browser's own messages an error quotes. */
const LOG_CHARACTERS_MAX = 1000;
const CLOSE_MS = 10_000;

function findChrome(): string {
  const { CHROME_BIN, PATH = "", ProgramFiles, LOCALAPPDATA, "ProgramFiles(x86)": programFiles32 } = process.env;
  const below = (directories: (string | undefined)[], paths: string[]): string[] =>
    paths.flatMap((path) => directories.flatMap((directory) => (directory ? join(directory, path) : [])));
  const candidates = CHROME_BIN
    ? [CHROME_BIN, ...below(PATH.split(delimiter), [CHROME_BIN])]
    : [
        ...below(PATH.split(delimiter), PROGRAMS),
        ...ON_MACOS.map((name) => `/Applications/${name}.app/Contents/MacOS/${name}`),
        ...below([ProgramFiles, programFiles32, LOCALAPPDATA], ON_WINDOWS),
      ];

  const found = candidates.find(existsSync);
  if (found) return found;
  throw new UnsupportedError(
    CHROME_BIN
      ? `CHROME_BIN=${CHROME_BIN}: no such program. Give its full path, or unset it.`
      : "pictures need Chrome, Chromium or Edge. Install one, set CHROME_BIN to its path, or export from Share in the page.",
  );
}

/** Keeps the page open until `done` settles. */
export async function whileOpen<T>(url: string, done: Promise<T>): Promise<T> {
  const program = findChrome();
  const profile = mkdtempSync(join(tmpdir(), "steplog-export-"));

  const flags = [
    "--headless",
    "--no-first-run",
    "--disable-background-networking",
    "--no-proxy-server",
    "--disable-gpu",
  ];
  // Chrome does not start as root with its sandbox. It opens only our own page.
  if (process.getuid?.() === 0) flags.push("--no-sandbox");

  // With --remote-debugging-pipe, the browser reads commands from descriptor 3, and replies on 4.
  // It exits when that pipe closes, and so also if this process is killed.
  const chrome = spawn(program, [...flags, "--remote-debugging-pipe", `--user-data-dir=${profile}`, url], {
    stdio: ["ignore", "ignore", "pipe", "pipe", "pipe"],
  });

  let log = "";
  chrome.stderr?.on("data", (text: Buffer) => (log = (log + text.toString()).slice(-LOG_CHARACTERS_MAX)));
  const [, , , commands, replies] = chrome.stdio as [null, null, Readable, Writable, Readable];
  commands.on("error", () => undefined);
  replies.resume();

  // Wait for "close" and not "exit": the program may be a script that starts the browser, and the profile is in use
  // until the browser has ended too.
  const exited = once(chrome, "close");
  try {
    const failure = exited.then(() =>
      Promise.reject(new Error(`${program} exited before the export was done.\n${log}`)),
    );
    return await Promise.race([done, failure]);
  } finally {
    commands.end(`${JSON.stringify({ id: 1, method: "Browser.close" })}\0`);
    await Promise.race([exited.catch(() => undefined), setTimeout(CLOSE_MS, undefined, { ref: false })]);
    chrome.kill();
    for (const pipe of chrome.stdio) pipe?.destroy();
    rmSync(profile, { recursive: true, force: true, maxRetries: 5 });
  }
}
