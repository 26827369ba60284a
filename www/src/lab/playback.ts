// Plays a run: a lesson's steps through their storyboard, anything else evenly through its events.

import { START } from "../run/run-state.js";
import type { Phase } from "../views/cluster/step-animation.js";
import type { Run } from "./run.js";
import type { StoredRun } from "./stored-run.js";

const SPEEDS = [1, 4, 0.25];
/** After a step's animation. A replay only passes by the steps that the reader has seen. */
const READING_MS = { base: 1000, perCharacter: 30, inReplay: 1500 };
/** A run plays in about this time, but never slower than the minimum rate. */
const RUN_SECONDS = 30;
const BEATS_PER_SECOND_MIN = 4;
/** After a hidden tab or a slow frame, playback continues instead of jumping ahead. */
const FRAME_MS_MAX = 100;

interface Played {
  readonly run: Run | StoredRun;
  /** The way to the current step. Empty if it is not to be shown. */
  phases(): Phase[];
}

export class Playback {
  speed = 1;
  readonly #played: Played;
  readonly #changed: () => void;
  #playing: AbortController | undefined;
  /** The step at which the current replay stops. */
  #replayEnd: number | undefined;
  #frameTime = 0;
  /** What remains of the way to the current step. */
  #phases: Phase[] = [];
  #phaseElapsedMs = 0;

  constructor(played: Played, changed: () => void) {
    this.#played = played;
    this.#changed = changed;
  }

  get playing(): boolean {
    return this.#playing !== undefined;
  }

  /** Undefined once the step's own scene is reached. */
  get phase(): Phase | undefined {
    return this.#phases[0];
  }

  changeSpeed(): void {
    this.speed = SPEEDS[(SPEEDS.indexOf(this.speed) + 1) % SPEEDS.length] ?? 1;
  }

  /** The picture stays as it is. */
  pause(): void {
    this.#playing?.abort();
    this.#playing = this.#replayEnd = undefined;
  }

  /** Whether a replay has further steps to play. */
  get isReplaying(): boolean {
    return this.#replayEnd !== undefined && this.#replayEnd !== this.#played.run.state.step;
  }

  /** The picture moves to the end of the step, or of the replay. */
  async stop(): Promise<void> {
    const step = this.isReplaying ? this.#replayEnd : undefined;
    this.pause();
    this.#phases = [];
    if (step !== undefined) await this.#played.run.go({ step });
  }

  /** Shows one phase of the way to the current step, or the step's own scene. */
  hold(phase: Phase | undefined): void {
    this.#phases = phase ? [phase] : [];
  }

  /** Plays the steps from `first` to `last`. `isNew` says whose text the reader has not seen. */
  replay(first: number, last: number, isNew?: (step: number) => boolean): void {
    void this.#play(async (signal) => {
      this.#replayEnd = last;
      await this.#enter(first, signal);
      await this.#continue(first, last, signal, (step) =>
        isNew?.(step) ? this.#readingMs(step) : READING_MS.inReplay,
      );
    });
  }

  /** From the current step, or from the first if the lesson has ended. */
  playSteps(): void {
    void this.#play(async (signal) => {
      const { step: current = 0, lesson } = this.#played.run.state;
      const hasEnded = !this.phase && current === lesson.stepCount - 1;
      if (hasEnded) await this.#enter(0, signal);
      else if (!this.phase) this.#begin();
      await this.#continue(hasEnded ? 0 : current, lesson.stepCount - 1, signal, (step) => this.#readingMs(step));
    });
  }

  #readingMs(step: number): number {
    const { text, question } = this.#played.run.state.timeline.steps[step] ?? {};
    return READING_MS.base + ((text?.en.length ?? 0) + (question?.text.en.length ?? 0)) * READING_MS.perCharacter;
  }

  /** `first` has been entered. */
  async #continue(
    first: number,
    last: number,
    signal: AbortSignal,
    readingMs: (step: number) => number,
  ): Promise<void> {
    for (let step = first; !signal.aborted;) {
      await this.#animate(signal);
      if (step >= last) return;
      for (let ms = readingMs(step); ms > 0 && !signal.aborted;) ms -= await this.#nextFrame();
      if (!signal.aborted) await this.#enter(++step, signal);
    }
  }

  /** `beats` gives the instants at which something is drawn. */
  playEvents(beats: () => Float64Array): void {
    void this.#play(async (signal) => {
      const { run } = this.#played;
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

  /** The step's own scene is not drawn before its animation. */
  #enter(step: number, signal: AbortSignal): Promise<boolean> {
    return this.#played.run.go({ step }, () => signal.aborted || this.#begin());
  }

  #begin(): void {
    this.#phases = this.#played.phases();
    this.#phaseElapsedMs = 0;
  }

  async #animate(signal: AbortSignal): Promise<void> {
    this.#frameTime = performance.now();
    while (this.phase) {
      const elapsedMs = await this.#nextFrame();
      if (signal.aborted) return;
      this.#phaseElapsedMs += elapsedMs;
      if (this.#phaseElapsedMs < this.phase.ms) continue;
      this.#phases = this.#phases.slice(1);
      this.#phaseElapsedMs = 0;
      this.#changed();
    }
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
    this.#playing = this.#replayEnd = undefined;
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
