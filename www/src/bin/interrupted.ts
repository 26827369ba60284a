// Handles Ctrl-C and SIGTERM, so that the listener is called once for each signal, even under `npx` or `npm run`.
//
// npm starts the command through a shell, which causes one of two problems. If the shell is bash, it replaces itself
// with this process, which then gets a signal to its group twice: directly, and again from npm. If the shell is dash,
// it exits on SIGTERM without passing that on, and only the change of this process's parent shows it.

import { readFileSync } from "node:fs";

const PARENT_POLL_MS = 200;
/** How long npm may take to forward a signal. */
const NPM_DELAY_MS = 1_000;

/** Whether npx or an npm script runs this command in the foreground of a shell. */
const isRunByNpm = /^["']?steplog\b[^&]*$/.test(process.env["npm_lifecycle_script"] ?? "");
const parent = process.ppid;

/**
 * Whether the parent is npm itself, and not a shell that npm has started. Signals then arrive twice.
 */
function isChildOfNpm(): boolean {
  try {
    return isRunByNpm && !readFileSync(`/proc/${parent}/comm`, "utf8").match(/^\w*sh\n/);
  } catch {
    // There is no /proc. On macOS, sh is bash, which replaces itself with the command.
    return process.platform !== "win32";
  }
}

/** Replaces the default action of `signals`, which must include SIGTERM. Returns a function that restores it. */
export function onStopSignals(signals: NodeJS.Signals[], listener: (signal: NodeJS.Signals) => void): () => void {
  // npm forwards SIGTERM only to its shell, and dash then exits without forwarding it.
  const checkParent = (): void => {
    if (process.ppid !== parent) receive("SIGTERM");
  };
  const poll = isRunByNpm ? setInterval(checkParent, PARENT_POLL_MS).unref() : undefined;

  const getsCopies = isChildOfNpm();
  /** The signal that npm is about to send again. */
  let copy: { signal: NodeJS.Signals; untilMs: number } | undefined;
  const receive = (signal: NodeJS.Signals): void => {
    clearInterval(poll);
    const isCopy = signal === copy?.signal && performance.now() < copy.untilMs;
    copy = getsCopies && !isCopy ? { signal, untilMs: performance.now() + NPM_DELAY_MS } : undefined;
    if (!isCopy) listener(signal);
  };

  for (const signal of signals) process.on(signal, receive);
  return () => {
    clearInterval(poll);
    for (const signal of signals) process.off(signal, receive);
  };
}

/** Resolves on the first Ctrl-C or SIGTERM. A second one ends the process at once. */
export function interrupted(): Promise<void> {
  return new Promise((resolve) => {
    let count = 0;
    const restore = onStopSignals(["SIGINT", "SIGTERM"], (signal) => {
      count++;
      const isSecond = count > 1;
      // Restore the default action as early as possible, because it also ends a process whose event loop is blocked.
      // Under npm that must wait, or npm's copy of the first signal would end the process.
      if (isSecond || !isChildOfNpm()) restore();
      if (isSecond) process.kill(process.pid, signal);
      resolve();
    });
  });
}
