// Plays a run: a lesson step by step with time to read each, anything else evenly through its events.

import { START, type Run } from "./run.js";

const SPEEDS = [1, 4, 0.25];
const READING_MS = { base: 1500, perCharacter: 30 };
/** A run plays in about this time, but never slower than the minimum rate. */
const RUN_SECONDS = 30;
const BEATS_PER_SECOND_MIN = 4;
/** After a hidden tab or a slow frame, playback continues instead of jumping ahead. */
const FRAME_MS_MAX = 100;

export class Playback {
  speed = 1;
  readonly #run: Run;
  readonly #changed: () => void;
  #playing: AbortController | undefined;
  #frameTime = 0;

  constructor(run: Run, changed: () => void) {
    this.#run = run;
    this.#changed = changed;
  }

  get playing(): boolean {
    return this.#playing !== undefined;
  }

  changeSpeed(): void {
    this.speed = SPEEDS[(SPEEDS.indexOf(this.speed) + 1) % SPEEDS.length] ?? 1;
  }

  pause(): void {
    this.#playing?.abort();
    this.#playing = undefined;
  }

  playSteps(): void {
    void this.#play(async (signal) => {
      const run = this.#run;
      const last = run.state.lesson.stepCount - 1;
      if (run.state.step === last) await run.go("first");
      for (let step = run.state.step ?? 0; step < last && !signal.aborted; step++) {
        const { text, question } = run.state.timeline.steps[step] ?? {};
        const characters = (text?.en.length ?? 0) + (question?.text.en.length ?? 0);
        let remainingMs = READING_MS.base + characters * READING_MS.perCharacter;
        while (remainingMs > 0 && !signal.aborted) remainingMs -= await this.#nextFrame();
        if (!signal.aborted) await run.go({ step: step + 1 });
      }
    });
  }

  /** `beats` gives the instants at which something is drawn. */
  playEvents(beats: () => Float64Array): void {
    void this.#play(async (signal) => {
      const run = this.#run;
      if (run.state.position.atEnd) await run.go(START);
      if (signal.aborted) return;
      let beat = beatAt(beats(), run.state.position.us);
      while (!signal.aborted && !run.state.position.atEnd) {
        const elapsedMs = await this.#nextFrame();
        if (signal.aborted) return;
        const before = Math.floor(beat);
        beat += (Math.max(BEATS_PER_SECOND_MIN, beats().length / RUN_SECONDS) * this.speed * elapsedMs) / 1000;
        if (Math.floor(beat) > before) await run.go({ us: beats()[Math.floor(beat)] ?? Infinity });
      }
    });
  }

  /** Resolves at the next animation frame, to the milliseconds since the previous one. */
  async #nextFrame(): Promise<number> {
    const previous = this.#frameTime;
    this.#frameTime = await new Promise(requestAnimationFrame);
    return Math.min(this.#frameTime - previous, FRAME_MS_MAX);
  }

  async #play(loop: (signal: AbortSignal) => Promise<void>): Promise<void> {
    this.pause();
    const playing = (this.#playing = new AbortController());
    await loop(playing.signal);
    if (this.#playing !== playing) return;
    this.#playing = undefined;
    this.#changed();
  }
}

/** The index of the last beat at or before an instant. */
export function beatAt(beats: Float64Array, us: number): number {
  return Math.max(
    0,
    beats.findLastIndex((beat) => beat <= us),
  );
}
