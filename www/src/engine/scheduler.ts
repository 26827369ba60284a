// Runs the engine's work in short slices, so that the page stays responsive.

import type { Progress, Session } from "./index.js";

const SLICE_MS = 12;

/** Unlike a timer, a message is not delayed after a few rounds or in a background tab. */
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
  for (let isDone = false; !isDone; await nextTask())
    for (const end = performance.now() + SLICE_MS; !isDone && performance.now() < end;) isDone = step();
}

/** Works until `enough` holds or the run ends. Resolves to `undefined` once `signal` is aborted. */
export async function workUntil(
  session: Session,
  enough: (progress: Progress) => boolean,
  signal?: AbortSignal,
): Promise<Progress | undefined> {
  // The first call only asks, so that a seek within what is computed takes effect in the same task.
  for (let budgetMs = 0; !signal?.aborted; budgetMs = SLICE_MS) {
    const progress = session.work(budgetMs);
    if (progress.ready && (progress.done || enough(progress))) return progress;
    await nextTask();
  }
  return undefined;
}

/** Views that have the session may be about to render. They are replaced before the next task. */
export function freeAfterRender(session: Session): void {
  void nextTask().then(() => session.free());
}
