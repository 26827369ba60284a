// Finds the native binary, and hands a command to it.

import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync, readSync } from "node:fs";
import { createRequire } from "node:module";
import { constants } from "node:os";
import { delimiter, dirname, isAbsolute, join } from "node:path";

import { onStopSignals } from "./interrupted.js";

export const NATIVE_PACKAGE = `steplog-${process.platform}-${process.arch}`;
export const EXECUTABLE = process.platform === "win32" ? "steplog.exe" : "steplog";

/**
 * The signal that the binary is sent for each signal that this process gets. The binary stays in this process group,
 * for terminal input and job control, so it may have received the same signal directly. Forwarding it under another
 * name lets the binary tell a copy from a second Ctrl-C: see crate/src/native/os/unix/signals.rs.
 */
const FORWARDED_AS = new Map<NodeJS.Signals, NodeJS.Signals>([
  ["SIGINT", "SIGUSR1"],
  ["SIGTERM", "SIGUSR2"],
  ["SIGHUP", "SIGHUP"],
]);

const load = createRequire(import.meta.url);

/** This package's version. The path is relative to the bundle, which is in dist. */
export const ownVersion = (): string => (load("../package.json") as { version: string }).version;

function packagedBinary(): string | undefined {
  try {
    const manifest = load.resolve(`${NATIVE_PACKAGE}/package.json`);
    const { version } = load(manifest) as { version: string };
    return version === ownVersion() ? join(dirname(manifest), EXECUTABLE) : undefined;
  } catch {
    return undefined;
  }
}

/** Whether a file is the native binary of this version. The package's own command has the same name, and is a script. */
function isNativeBinary(path: string): boolean {
  try {
    const start = Buffer.alloc(2);
    const file = openSync(path, "r");
    try {
      readSync(file, start);
    } finally {
      closeSync(file);
    }
    if (start.toString() === "#!") return false;
    return execFileSync(path, ["--version"], { encoding: "utf8", stdio: "pipe" }).trim() === `steplog ${ownVersion()}`;
  } catch {
    return false;
  }
}

function binaryOnPath(): string | undefined {
  // A relative entry would run a file of whichever folder the user is in.
  const directories = (process.env["PATH"] ?? "").split(delimiter).filter(isAbsolute);
  return directories.map((directory) => join(directory, EXECUTABLE)).find(isNativeBinary);
}

let found: { binary: string | undefined } | undefined;

/** The path of the native binary that has this package's version: in its own package, or else on PATH. */
export function nativeBinary(): string | undefined {
  found ??= { binary: packagedBinary() ?? binaryOnPath() };
  return found.binary;
}

export const hasNative = (): boolean => nativeBinary() !== undefined;

/** Runs the binary, and resolves to its exit code. */
export async function runNative(binary: string, args: string[]): Promise<number> {
  const signals = [...FORWARDED_AS.keys()];
  // On Windows these are console events, which reach the binary too, and `kill` would end it at once.
  onStopSignals(signals, (signal) => {
    if (process.platform !== "win32") child.kill(FORWARDED_AS.get(signal));
  });

  const env = { ...process.env, STEPLOG_LAUNCHER_PID: String(process.pid) };
  const child = spawn(binary, args, { stdio: "inherit", env });

  const [code, fatalSignal] = (await once(child, "exit")) as [number | null, NodeJS.Signals];
  if (code !== null) return code;

  // A shell reports a fatal signal as 128 plus its number. Use the original signal, and not the forwarded name.
  const original = signals.find((signal) => FORWARDED_AS.get(signal) === fatalSignal);
  return 128 + constants.signals[original ?? fatalSignal];
}
