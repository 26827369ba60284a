// When a command that serves should end.

const SIGNALS = ["SIGINT", "SIGTERM"];
const PARENT_POLL_MS = 200;

/** Whether npx or an npm script runs this command in the foreground of a shell. */
const isRunByNpm = /^["']?steplog\b[^&]*$/.test(process.env["npm_lifecycle_script"] ?? "");
const parent = process.ppid;

/** Resolves on the first Ctrl-C or SIGTERM. A second one ends the process at once. */
export function interrupted(): Promise<void> {
  return new Promise((resolve) => {
    // npm forwards SIGTERM only to its shell, and dash then exits without forwarding it.
    const poll = isRunByNpm ? setInterval(() => process.ppid !== parent && stop(), PARENT_POLL_MS).unref() : undefined;
    const stop = (): void => {
      clearInterval(poll);
      for (const signal of SIGNALS) process.off(signal, stop);
      resolve();
    };
    for (const signal of SIGNALS) process.on(signal, stop);
  });
}
