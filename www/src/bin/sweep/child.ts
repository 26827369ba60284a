// Runs the user's command once, and ends every process that it has started.

import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { statSync } from "node:fs";
import { basename } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

const OUTPUT_CHARACTERS_MAX = 1 << 20;
/** From SIGTERM to SIGKILL. */
const GRACE_MS = 2_000;

const isWindows = process.platform === "win32";

const START_ERRORS: Record<string, string> = {
  ENOENT: `there is no such program. For a shell's command, use ${isWindows ? "cmd /c" : "sh -c"}`,
  ENOTDIR: "a part of its path is not a directory",
  EACCES: "it is not an executable file",
  EINVAL: "it is not a program. For a batch file, use cmd /c",
};

export interface ChildResult {
  hasStarted: boolean;
  /** Such as "exited with 1". Undefined for exit code 0. */
  failure: string | undefined;
  /** The end of its stdout and stderr. */
  output: string;
}

/** Rejects if `signal` ends the command. */
export async function runChild(
  command: string[],
  env: Record<string, string>,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<ChildResult> {
  signal.throwIfAborted();
  let child;
  try {
    child = await start(command, env);
  } catch (error) {
    const why = whyNotStarted(command[0] ?? "", error as NodeJS.ErrnoException);
    return { hasStarted: false, failure: `could not start: ${why}`, output: "" };
  }
  // Also if the sweep itself fails.
  const kill = (): void => signalAll(child, "SIGKILL");
  process.once("exit", kill);
  const [exited, closed] = [once(child, "exit"), once(child, "close")];
  let output = "";
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding("utf8").on("data", (text: string) => {
      output += text;
      if (output.length > 2 * OUTPUT_CHARACTERS_MAX) output = output.slice(-OUTPUT_CHARACTERS_MAX);
    });

  const isInTime = await settlesWithin(exited, timeoutMs, signal);
  signalAll(child, "SIGTERM");
  // A daemon that has left the group can keep the pipes open.
  await settlesWithin(closed, GRACE_MS);
  kill();
  process.off("exit", kill);
  for (const stream of [child.stdout, child.stderr]) stream.destroy();
  await exited;
  signal.throwIfAborted();
  return {
    hasStarted: true,
    output,
    failure: isInTime ? failureOf(child) : `did not end within ${timeoutMs / 1000} s`,
  };
}

function whyNotStarted(program: string, { code = "", message }: NodeJS.ErrnoException): string {
  if (code !== "ENOENT" || isWindows || !statSync(program, { throwIfNoEntry: false })?.isFile())
    return START_ERRORS[code] ?? message;
  return program === basename(program)
    ? `it is not on PATH. For the file in this directory, write ./${program}`
    : "its interpreter is missing. Check its first line, and that its lines do not end in CR LF";
}

/** `spawn` throws some errors, and emits others. */
async function start([program = "", ...args]: string[], env: Record<string, string>) {
  // In its own process group, so that one signal also reaches its children.
  const child = spawn(program, args, {
    env: { ...process.env, ...env },
    stdio: ["ignore", "pipe", "pipe"],
    detached: !isWindows,
  });
  await once(child, "spawn");
  return child;
}

function failureOf({ exitCode, signalCode }: ChildProcess): string | undefined {
  if (signalCode) return `was ended by ${signalCode}`;
  return exitCode === 0 ? undefined : `exited with ${exitCode}`;
}

async function settlesWithin(promise: Promise<unknown>, ms: number, ...signals: AbortSignal[]): Promise<boolean> {
  const settled = new AbortController();
  const timeout = sleep(ms, false, { signal: AbortSignal.any([settled.signal, ...signals]) }).catch(() => false);
  return Promise.race([promise.then(() => true), timeout]).finally(() => settled.abort());
}

function signalAll({ pid, exitCode }: ChildProcess, signal: NodeJS.Signals): void {
  if (pid === undefined) return;
  try {
    if (!isWindows) process.kill(-pid, signal);
    else if (exitCode === null) spawnSync("taskkill", ["/pid", String(pid), "/t", "/f"]);
  } catch {
    // The group has no process left.
  }
}
