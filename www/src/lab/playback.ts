// Plays a run over time. `Player` decides what to play.
//
// A lesson plays step by step: the step's animation, which is a list of shot intervals, and then a pause for reading
// its caption. Outside steps, a run plays beat by beat. A beat is an instant at which something is drawn, and each gets
// the same time. A replay plays a range of steps: one after Next, or several after a knob has changed.

import { START } from "../run/run-state.js";
import type { ShotInterval } from "../views/cluster/step-animation.js";
import type { Run } from "./run.js";
import type { StoredRun } from "./stored-run.js";

const SPEEDS = [1, 4, 0.25];
/**
 * The time to read a caption after its step's animation. A replay passes quickly over steps that the reader has seen.
 */
const READING_MS = { base: 1000, perCharacter: 30, inReplay: 1500 };
/** Outside steps, a whole run plays in about this time. */
const RUN_SECONDS = 30;
/** A run with few beats plays at this rate, and so ends sooner. */
const BEATS_PER_SECOND_MIN = 4;
/** A longer time between frames, as in a hidden tab, counts as only this, so that playback does not jump ahead. */
const FRAME_MS_MAX = 100;

/** What a playback needs of its player. */
interface PlayerAccess {
  readonly run: Run | StoredRun;
  /** The animation that leads to the current step. It is empty if it is not to be shown. */
  shotIntervals(): ShotInterval[];
}

export class Playback {
  speed = 1;
  readonly #player: PlayerAccess;
  readonly #changed: () => void;
  /** Set while something plays. Aborting it ends the playing loop. */
  #controller: AbortController | undefined;
  /** The step at which the current replay stops. */
  #replayEnd: number | undefined;
  /** The timestamp of the latest animation frame, in milliseconds. */
  #frameTime = 0;
  /** What remains of the current step's animation. */
  #shotIntervals: ShotInterval[] = [];
  #intervalElapsedMs = 0;

  constructor(player: PlayerAccess, changed: () => void) {
    this.#player = player;
    this.#changed = changed;
  }

  get playing(): boolean {
    return this.#controller !== undefined;
  }

  /** The part of the animation that is shown now, or undefined once the step's own scene is reached. */
  get shotInterval(): ShotInterval | undefined {
    return this.#shotIntervals[0];
  }

  changeSpeed(): void {
    this.speed = SPEEDS[(SPEEDS.indexOf(this.speed) + 1) % SPEEDS.length] ?? 1;
  }

  /** Stops playing, and leaves the picture as it is. */
  pause(): void {
    this.#controller?.abort();
    this.#controller = undefined;
    this.#replayEnd = undefined;
  }

  /** Whether a replay has further steps to play. */
  get isReplaying(): boolean {
    return this.#replayEnd !== undefined && this.#replayEnd !== this.#player.run.state.step;
  }

  /** Stops playing, and moves the picture to the end of the step, or of the replay. */
  async stop(): Promise<void> {
    const step = this.isReplaying ? this.#replayEnd : undefined;
    this.pause();
    this.#shotIntervals = [];
    if (step !== undefined) await this.#player.run.go({ step });
  }

  /** Shows one interval of the current step's animation, without playing. `undefined` shows the step's final scene. */
  hold(shotInterval: ShotInterval | undefined): void {
    this.#shotIntervals = shotInterval ? [shotInterval] : [];
  }

  /** Plays the steps from `first` to `last`. `isNew` says whether the reader has yet to see a step's text. */
  replay(first: number, last: number, isNew?: (step: number) => boolean): void {
    const readingMs = (step: number): number => (isNew?.(step) ? this.#readingMs(step) : READING_MS.inReplay);
    void this.#play(async (signal) => {
      this.#replayEnd = last;
      await this.#enter(first, signal);
      await this.#playFrom(first, last, signal, readingMs);
    });
  }

  /** Plays a lesson from the current step, or from the first if the lesson has ended. */
  playSteps(): void {
    void this.#play(async (signal) => {
      const { step: current = 0, lesson } = this.#player.run.state;
      const last = lesson.stepCount - 1;
      const hasEnded = !this.shotInterval && current === last;

      if (hasEnded) await this.#enter(0, signal);
      else if (!this.shotInterval) this.#beginAnimation();
      await this.#playFrom(hasEnded ? 0 : current, last, signal, (step) => this.#readingMs(step));
    });
  }

  #readingMs(step: number): number {
    const { text, question } = this.#player.run.state.timeline.steps[step] ?? {};
    const characters = (text?.en.length ?? 0) + (question?.text.en.length ?? 0);
    return READING_MS.base + characters * READING_MS.perCharacter;
  }

  /** Animates each step up to `last`, with a pause for reading between steps. The run must be at `first` already. */
  async #playFrom(
    first: number,
    last: number,
    signal: AbortSignal,
    readingMs: (step: number) => number,
  ): Promise<void> {
    let step = first;
    while (!signal.aborted) {
      await this.#animate(signal);
      if (step >= last) return;

      let remainingMs = readingMs(step);
      while (remainingMs > 0 && !signal.aborted) remainingMs -= await this.#nextFrame();
      if (signal.aborted) return;

      step++;
      await this.#enter(step, signal);
    }
  }

  /** Plays a run outside a lesson's steps, giving each beat the same time. */
  playEvents(beats: () => Float64Array): void {
    void this.#play(async (signal) => {
      const { run } = this.#player;
      if (run.state.position.atEnd) await run.go(START);
      if (signal.aborted) return;

      // `beat` is a fractional index. The run moves whenever its whole part grows.
      let beat = beatAt(beats(), run.state.position.us);
      while (!signal.aborted && !run.state.position.atEnd) {
        const elapsedMs = await this.#nextFrame();
        if (signal.aborted) return;

        const previousBeat = Math.floor(beat);
        const beatsPerSecond = Math.max(BEATS_PER_SECOND_MIN, beats().length / RUN_SECONDS) * this.speed;
        beat += (beatsPerSecond * elapsedMs) / 1000;
        if (Math.floor(beat) > previousBeat) await run.go({ us: beats()[Math.floor(beat)] ?? Infinity });
      }
    });
  }

  /**
   * Moves to a step, and begins its animation. The animation is set up before the move causes a render. Otherwise the
   * step's final scene would appear for a moment before it.
   */
  #enter(step: number, signal: AbortSignal): Promise<boolean> {
    return this.#player.run.go({ step }, () => {
      if (!signal.aborted) this.#beginAnimation();
    });
  }

  #beginAnimation(): void {
    this.#shotIntervals = this.#player.shotIntervals();
    this.#intervalElapsedMs = 0;
  }

  /** Plays the remaining intervals of the current step's animation. */
  async #animate(signal: AbortSignal): Promise<void> {
    this.#frameTime = performance.now();
    while (this.shotInterval) {
      const elapsedMs = await this.#nextFrame();
      if (signal.aborted) return;

      this.#intervalElapsedMs += elapsedMs;
      if (this.#intervalElapsedMs < this.shotInterval.ms) continue;

      this.#shotIntervals = this.#shotIntervals.slice(1);
      this.#intervalElapsedMs = 0;
      this.#changed();
    }
  }

  /** Resolves at the next animation frame, to the milliseconds since the previous one. */
  async #nextFrame(): Promise<number> {
    const previous = this.#frameTime;
    this.#frameTime = await new Promise(requestAnimationFrame);
    return Math.min(this.#frameTime - previous, FRAME_MS_MAX);
  }

  /** Ends whatever is playing, and runs `loop` in its place. The loop must return once its signal is aborted. */
  async #play(loop: (signal: AbortSignal) => Promise<void>): Promise<void> {
    this.pause();
    const controller = new AbortController();
    this.#controller = controller;

    await loop(controller.signal);
    // A pause, or a later playback, has taken over.
    if (this.#controller !== controller) return;

    this.#controller = undefined;
    this.#replayEnd = undefined;
    this.#changed();
  }
}

/** The index of the last beat at or before an instant. */
export function beatAt(beats: Float64Array, us: number): number {
  const index = beats.findLastIndex((beat) => beat <= us);
  return Math.max(0, index);
}
