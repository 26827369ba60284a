// Detects that records arrive too fast for a reader to follow each one.

import type { Totals } from "../engine/index.js";

const WINDOW_MS = 1000;
/** The most records in one window. With more, a record leaves the picture before its animation has ended. */
const RECORDS_MAX = 12;

export class RecordRate {
  #samples: { ms: number; records: number }[] = [];

  get isHigh(): boolean {
    const oldest = this.#samples[0]?.records ?? 0;
    const newest = this.#samples.at(-1)?.records ?? 0;
    return newest - oldest > RECORDS_MAX;
  }

  /** Call for each picture while time runs. */
  sample({ sent, received }: Totals): void {
    const ms = performance.now();
    this.#samples.push({ ms, records: sent + received });
    // One sample from before the window stays, as the baseline.
    while (ms - (this.#samples[1]?.ms ?? ms) > WINDOW_MS) this.#samples.shift();
  }

  reset(): void {
    this.#samples = [];
  }
}
