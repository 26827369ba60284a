// Hands a command to the native binary, if the package that has it for this platform is installed beside this one.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { createRequire } from "node:module";
import { constants } from "node:os";
import { dirname, join } from "node:path";

import { onStopSignals } from "./interrupted.js";

export const NATIVE_PACKAGE = `steplog-${process.platform}-${process.arch}`;
export const EXECUTABLE = process.platform === "win32" ? "steplog.exe" : "steplog";

/**
 * The binary stays in this process group, for terminal input and job control, so it may have received a signal already.
 * These let it tell a forwarded signal from a second one: see crate/src/native/os/unix/signals.rs.
 */
const FORWARDED_AS = new Map<NodeJS.Signals, NodeJS.Signals>([
  ["SIGINT", "SIGUSR1"],
  ["SIGTERM", "SIGUSR2"],
  ["SIGHUP", "SIGHUP"],
]);

const load = createRequire(import.meta.url);

/** The bundle is in dist. */
export const ownVersion = (): string => (load("../package.json") as { version: string }).version;

/** Undefined unless it has this package's version. */
export function nativeBinary(): string | undefined {
  try {
    const manifest = load.resolve(`${NATIVE_PACKAGE}/package.json`);
    return (load(manifest) as { version: string }).version === ownVersion()
      ? join(dirname(manifest), EXECUTABLE)
      : undefined;
  } catch {
    return undefined;
  }
}

/** Resolves to its exit code. */
export async function runNative(binary: string, args: string[]): Promise<number> {
  const signals = [...FORWARDED_AS.keys()];
  // On Windows these are console events, which reach the binary too, and `kill` would end it at once.
  onStopSignals(signals, (signal) => process.platform === "win32" || child.kill(FORWARDED_AS.get(signal)));
  const env = { ...process.env, STEPLOG_LAUNCHER_PID: String(process.pid) };
  const child = spawn(binary, args, { stdio: "inherit", env });
  const [code, fatal] = (await once(child, "exit")) as [number | null, NodeJS.Signals];
  return code ?? 128 + constants.signals[signals.find((signal) => FORWARDED_AS.get(signal) === fatal) ?? fatal];
}
