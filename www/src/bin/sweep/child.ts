// A process that the sweep starts (the command, `--setup` or `--check`), together with all of its descendants.

import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { statSync } from "node:fs";
import { basename } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { UsageError } from "../command.js";
import { processGroupsOf, rootsOf, sendSignal } from "./process-groups.js";
import { startWatchdog } from "./watchdog.js";

const OUTPUT_CHARACTERS_MAX = 1 << 20;
/** The time from SIGTERM to SIGKILL. */
const GRACE_MS = 2_000;
const POLL_MS = 20;

const isWindows = process.platform === "win32";

const START_ERRORS: Record<string, string> = {
  ENOENT: `there is no such program. For a shell's command, use ${isWindows ? "cmd /c" : "sh -c"}`,
  ENOTDIR: "a part of its path is not a directory",
  EACCES: "it is not an executable file",
  EINVAL: "it is not a program. For a batch file, use cmd /c",
};

/** A program with its arguments, or a line for the shell. */
export type CommandLine = string[] | string;

export class Child {
  /** The end of its stdout and stderr. */
  output = "";
  readonly #process: ChildProcess;
  readonly #exited: Promise<unknown>;
  readonly #closed: Promise<unknown>;
  /** Its process groups. They are kept, because a process cannot be traced once its parent has exited. */
  readonly #groups = new Set<number>();
  /** Kills all of its processes. This is also called if the sweep itself fails. */
  readonly #kill = (): void => this.#signalAll("SIGKILL");
  readonly #stopWatchdog: (() => void) | undefined;

  /** Rejects with a `UsageError` that says why it could not start. */
  static async start(command: CommandLine, env: Record<string, string>): Promise<Child> {
    const [program = "", ...args] = typeof command === "string" ? [command] : command;
    try {
      // In its own process group, so that one signal also reaches its children.
      const child = spawn(program, args, {
        env: { ...process.env, ...env },
        stdio: ["ignore", "pipe", "pipe"],
        detached: !isWindows,
        shell: typeof command === "string",
      });
      // `spawn` throws some errors, and emits others.
      await once(child, "spawn");
      return new Child(child);
    } catch (cause) {
      const why = whyNotStarted(program, cause as NodeJS.ErrnoException);
      throw new UsageError(`\`${program}\` could not start: ${why}.`, { cause });
    }
  }

  private constructor(child: ChildProcess) {
    this.#process = child;
    this.#exited = once(child, "exit");
    this.#closed = once(child, "close");
    process.once("exit", this.#kill);
    // On Windows, Node puts its children into a job object, which ends them when Node ends.
    this.#stopWatchdog = isWindows || child.pid === undefined ? undefined : startWatchdog(child.pid);
    for (const stream of [child.stdout, child.stderr])
      stream?.setEncoding("utf8").on("data", (text: string) => {
        this.output += text;
        if (this.output.length > 2 * OUTPUT_CHARACTERS_MAX) this.output = this.output.slice(-OUTPUT_CHARACTERS_MAX);
      });
  }

  get hasExited(): boolean {
    return this.#process.exitCode !== null || this.#process.signalCode !== null;
  }

  /** How it has failed, such as "exited with 1". Undefined while it runs, and for exit code 0. */
  get failure(): string | undefined {
    const { exitCode, signalCode } = this.#process;
    if (signalCode) return `was ended by ${signalCode}`;
    return exitCode ? `exited with ${exitCode}` : undefined;
  }

  exitsWithin(ms: number, signal: AbortSignal): Promise<boolean> {
    return settlesWithin(this.#exited, ms, signal);
  }

  /** Has no effect on Windows. */
  setPaused(isPaused: boolean): void {
    if (!isWindows) this.#signalAll(isPaused ? "SIGSTOP" : "SIGCONT");
  }

  /**
   * Sends SIGTERM to the process, and later to each descendant once its parent has exited. So an application behind a
   * wrapper script gets the signal once, whether the wrapper forwards it or just exits.
   * Resolves to whether all processes have exited within `ms`.
   */
  async terminate(ms: number, signal: AbortSignal): Promise<boolean> {
    const signalled = new Set<number>();
    const deadline = performance.now() + ms;
    while (performance.now() < deadline) {
      this.#updateGroups();
      // A root is a process whose parent is not in these groups.
      const roots = rootsOf(this.#groups);
      if (roots.length === 0) return true;
      for (const root of roots.filter((root) => !signalled.has(root))) {
        signalled.add(root);
        sendSignal(root, "SIGTERM");
      }
      await sleep(POLL_MS, undefined, { signal });
    }
    return false;
  }

  /**
   * Sends SIGTERM, and SIGKILL after `graceMs`. If `graceMs` is 0, it sends SIGKILL at once.
   * Resolves to whether stdout and stderr were closed in time. If not, some process has survived with the pipes open.
   */
  async end(graceMs = GRACE_MS): Promise<boolean> {
    this.#signalAll(graceMs > 0 ? "SIGTERM" : "SIGKILL");
    // A daemon that has left the session can keep the pipes open.
    const isClosed = await settlesWithin(this.#closed, graceMs || GRACE_MS);

    this.#kill();
    process.off("exit", this.#kill);
    this.#stopWatchdog?.();
    for (const stream of [this.#process.stdout, this.#process.stderr]) stream?.destroy();
    await this.#exited;
    return isClosed;
  }

  /** Finds new process groups, and forgets empty ones. The signal 0 only tests whether a group has processes. */
  #updateGroups(): void {
    this.#signalAll(0);
  }

  /** Sends a signal to all of its process groups. On Windows, every signal kills the whole tree of processes. */
  #signalAll(signal: NodeJS.Signals | 0): void {
    const { pid, exitCode } = this.#process;
    if (pid === undefined) return;

    if (isWindows) {
      if (exitCode === null) spawnSync("taskkill", ["/pid", String(pid), "/t", "/f"]);
    } else {
      for (const group of processGroupsOf(pid)) this.#groups.add(group);
    }

    for (const group of this.#groups) {
      // A negative id addresses the whole group.
      const hasProcesses = sendSignal(-group, signal);
      if (!hasProcesses) this.#groups.delete(group);
    }
  }
}

export interface Outcome {
  /** How the command has failed, such as "exited with 1". Undefined after success. */
  failure: string | undefined;
  output: string;
}

/** Rejects if `signal` ends the command. */
export async function runToEnd(
  command: CommandLine,
  env: Record<string, string>,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<Outcome> {
  signal.throwIfAborted();
  const child = await Child.start(command, env);
  const isInTime = await child.exitsWithin(timeoutMs, signal);
  await child.end();
  signal.throwIfAborted();
  return { output: child.output, failure: isInTime ? child.failure : `did not end within ${timeoutMs / 1000} s` };
}

function whyNotStarted(program: string, { code = "", message }: NodeJS.ErrnoException): string {
  // ENOENT is also the error for a file that exists, but is not on PATH or names a missing interpreter.
  const isExistingFile = code === "ENOENT" && !isWindows && statSync(program, { throwIfNoEntry: false })?.isFile();
  if (!isExistingFile) return START_ERRORS[code] ?? message;

  return program === basename(program)
    ? `it is not on PATH. For the file in this directory, write ./${program}`
    : "its interpreter is missing. Check its first line, and that its lines do not end in CR LF";
}

/** Resolves to true once `promise` has resolved, and to false after `ms` or when one of the signals aborts. */
async function settlesWithin(promise: Promise<unknown>, ms: number, ...signals: AbortSignal[]): Promise<boolean> {
  const settled = new AbortController();
  const timeout = sleep(ms, false, { signal: AbortSignal.any([settled.signal, ...signals]) }).catch(() => false);
  return Promise.race([promise.then(() => true), timeout]).finally(() => settled.abort());
}
