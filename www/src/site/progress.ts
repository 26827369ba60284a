// Remembers which lessons and exercises the reader has finished. Only the site's own pages do this: the elements store
// nothing.

import { readStored, store } from "../dom/storage.js";
import type { StepLabElement } from "../lab/element.js";

const KEY = "steplog:finished";

/** Calls `show` with the names of the finished lessons, now and whenever they may have changed. */
export function trackProgress(show: (finished: string[]) => void): void {
  // Without storage, progress lasts until the reader leaves the page.
  const finishedHere = new Set<string>();
  const finished = (): string[] => [...new Set([...readStored(KEY).split("\n"), ...finishedHere])].filter(Boolean);
  const finish = (experiment: string): void => {
    finishedHere.add(experiment);
    store(KEY, finished().join("\n"));
    show(finished());
  };

  document.addEventListener("step-change", (event) => {
    const { experiment, step, stepCount } = event.detail;
    const lab = event.composedPath()[0] as StepLabElement;
    if (step === stepCount && !lab.autoplay) finish(experiment);
  });
  document.addEventListener("step-verdict", ({ detail }) => {
    if (detail.passed) finish(detail.experiment);
  });

  // The reader may have finished a lesson in another tab, or in the page from which they come back.
  for (const type of ["storage", "pageshow"]) addEventListener(type, () => show(finished()));
  show(finished());
}
