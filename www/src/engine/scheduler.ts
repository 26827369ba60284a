// Runs the engine's work in short slices, so that the page stays responsive.

import type { Progress, Session } from "./index.js";

const SLICE_MS = 12;

/**
 * Resolves in a new task. It uses a message, which unlike a timer is not delayed after a few rounds or in a background
 * tab.
 */
export function nextTask(): Promise<void> {
  const { port1, port2 } = new MessageChannel();
  return new Promise((resolve) => {
    port1.onmessage = () => {
      port1.close();
      resolve();
    };
    port2.postMessage(undefined);
  });
}

/** Calls `step` until it returns true, and resolves in a new task. */
export async function inSlices(step: () => boolean): Promise<void> {
  let isDone = false;
  while (!isDone) {
    const sliceEnd = performance.now() + SLICE_MS;
    while (!isDone && performance.now() < sliceEnd) isDone = step();
    await nextTask();
  }
}

/** Works until `enough` holds or the run ends. Resolves to `undefined` once `signal` is aborted. */
export async function workUntil(
  session: Session,
  enough: (progress: Progress) => boolean,
  signal?: AbortSignal,
): Promise<Progress | undefined> {
  // The first round has no budget, and only reads the progress. So if enough is computed already, this returns without
  // waiting for another task.
  for (let budgetMs = 0; !signal?.aborted; budgetMs = SLICE_MS) {
    const progress = session.work(budgetMs);
    if (progress.ready && (progress.done || enough(progress))) return progress;
    await nextTask();
  }
  return undefined;
}

/** Frees a session in the next task. Views that still have it may be about to render, and are replaced before then. */
export function freeAfterRender(session: Session): void {
  void nextTask().then(() => session.free());
}
