// Slows time down for a reassignment. A small replica moves within milliseconds, so at normal speed no frame would
// show it.

import type { Scene } from "../engine/index.js";
import type { LiveRun } from "../run/live-run.js";

/** The speeds before the replica starts to move, and while it moves, as multiples of real time. */
const SPEED = { before: 0.01, moving: 0.002 };
/** Slow motion lasts at most this long, in simulated time. A longer move continues at normal speed. */
const SPAN_US = 25_000;

export class SlowMotion {
  /** The broker that a replica is moving to. */
  target: number | undefined;
  /** Set during slow motion. `currentSpeed` is what this class has set, by which it notices the reader's own choice. */
  #state: { run: LiveRun; untilUs: number; normalSpeed: number; currentSpeed: number } | undefined;

  start(run: LiveRun): void {
    const normalSpeed = this.#state?.normalSpeed ?? run.speed;
    // The position is exact only in a paused run. Time resumes when the reassignment's command is applied.
    run.pause();
    run.speed = SPEED.before;
    this.#state = { run, untilUs: run.state.position.us + SPAN_US, normalSpeed, currentSpeed: run.speed };
  }

  /** Sets the speed for this scene. Slow motion ends with the move, or when the reader chooses a speed. */
  follow(run: LiveRun, { partitions }: Scene): void {
    const state = this.#state;
    this.#state = undefined;
    this.target = undefined;
    if (state?.run !== run || state.currentSpeed !== run.speed) return;

    this.target = partitions.flatMap(({ reassignment }) => reassignment?.adding ?? [])[0];
    const isMoving = this.target !== undefined;
    const hasArrived = state.currentSpeed === SPEED.moving && !isMoving;
    if (hasArrived || run.state.position.us >= state.untilUs) {
      run.speed = state.normalSpeed;
      return;
    }

    run.speed = isMoving ? SPEED.moving : SPEED.before;
    this.#state = { ...state, currentSpeed: run.speed };
  }
}
