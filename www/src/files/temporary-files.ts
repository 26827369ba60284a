// Keeps the end of the process from leaving a temporary file behind.

import { rmSync } from "node:fs";

const STOP_SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/** The temporary files that are being written. */
const paths = new Set<string>();
/** A signal that would have ended the process during a write. */
let deferredSignal: NodeJS.Signals | undefined;

function deferSignal(signal: NodeJS.Signals): void {
  deferredSignal = signal;
}

function removeAll(): void {
  for (const path of paths) rmSync(path, { force: true });
}

function addListeners(): void {
  // A program that handles a signal itself decides whether to exit, and may count the signal's listeners.
  for (const signal of STOP_SIGNALS) if (process.listenerCount(signal) === 0) process.once(signal, deferSignal);
  process.on("exit", removeAll);
}

function removeListeners(): void {
  for (const signal of STOP_SIGNALS) process.off(signal, deferSignal);
  process.off("exit", removeAll);

  const signal = deferredSignal;
  deferredSignal = undefined;
  if (signal && process.listenerCount(signal) === 0) process.kill(process.pid, signal);
}

/**
 * Runs `write`, which creates the file `path`, and renames or removes it. A signal that would end the process takes
 * effect afterwards, unless it is repeated. `process.exit` removes the file.
 */
export async function withTemporaryFile(path: string, write: () => Promise<void>): Promise<void> {
  if (paths.size === 0) addListeners();
  paths.add(path);
  try {
    await write();
  } finally {
    paths.delete(path);
    if (paths.size === 0) removeListeners();
  }
}
