// Hands a command to the native binary, if the package that has it for this platform is installed beside this one.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { createRequire } from "node:module";
import { constants } from "node:os";
import { dirname, join } from "node:path";
import { isatty } from "node:tty";

export const NATIVE_PACKAGE = `steplog-${process.platform}-${process.arch}`;
export const EXECUTABLE = process.platform === "win32" ? "steplog.exe" : "steplog";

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
  const child = spawn(binary, args, { stdio: "inherit" });
  // A terminal sends Ctrl-C to the child too, and a second one would skip its shutdown.
  const hasTerminal = [0, 1, 2].some(isatty);
  process.on("SIGINT", () => hasTerminal || child.kill("SIGINT"));
  for (const signal of ["SIGTERM", "SIGHUP"] as const) process.on(signal, () => child.kill(signal));
  const [code, signal] = (await once(child, "exit")) as [number | null, NodeJS.Signals];
  return code ?? 128 + constants.signals[signal];
}
