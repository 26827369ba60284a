// The lines of standard input, read so that a shell's background job keeps running.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import type { Readable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { isatty } from "node:tty";

const FOREGROUND_POLL_MS = 1_000;

/** Yields the lines until the input ends, or `signal` is aborted. */
export async function* inputLines(signal: AbortSignal): AsyncGenerator<string> {
  try {
    yield* isatty(0) && process.platform !== "win32" ? terminalLines(signal) : linesOf(process.stdin, signal);
  } catch {
    // Input that cannot be read, as under nohup, is like input that has ended.
  }
}

async function* linesOf(input: Readable, signal: AbortSignal): AsyncGenerator<string> {
  try {
    yield* createInterface({ input, signal });
  } finally {
    input.destroy();
  }
}

/**
 * Reads the terminal without being stopped in the background. A background job that reads its terminal gets SIGTTIN,
 * which stops it. If it ignores that signal, the read fails instead. Node cannot ignore a signal, so `cat` does the
 * reading. When `cat` fails, it is started again a little later, in case the job has come to the foreground.
 */
async function* terminalLines(signal: AbortSignal): AsyncGenerator<string> {
  for (;;) {
    const cat = spawn("/bin/sh", ["-c", "trap '' TTIN; exec cat"], { stdio: ["inherit", "pipe", "ignore"], signal });
    const readFailed = once(cat, "exit").then(
      ([status]) => status === 1,
      () => false,
    );
    yield* linesOf(cat.stdout, signal);
    if (!(await readFailed)) return;
    await sleep(FOREGROUND_POLL_MS, undefined, { signal });
  }
}
