// Remembers which lessons the reader has finished. Only the site's own pages do this: the elements store nothing.

import type { StepLabElement } from "../lab/element.js";

const KEY = "steplog:finished";

function stored(): string[] {
  try {
    return localStorage.getItem(KEY)?.split("\n") ?? [];
  } catch {
    return [];
  }
}

function store(names: string[]): void {
  try {
    localStorage.setItem(KEY, names.join("\n"));
  } catch {
    // Without storage, progress lasts until the reader leaves the page.
  }
}

/** Calls `show` with the names of the finished lessons, now and whenever they may have changed. */
export function trackProgress(show: (finished: string[]) => void): void {
  const finishedHere = new Set<string>();
  const finished = (): string[] => [...new Set([...stored(), ...finishedHere])];
  document.addEventListener("step-change", (event) => {
    const { experiment, step, stepCount } = event.detail;
    const lab = event.composedPath()[0] as StepLabElement;
    if (step !== stepCount || lab.autoplay) return;
    finishedHere.add(experiment);
    store(finished());
    show(finished());
  });
  // In another tab, or in the page from which the reader comes back.
  for (const type of ["storage", "pageshow"]) addEventListener(type, () => show(finished()));
  show(finished());
}
