// Plays a lesson without the engine, from its stored storyboards: one for each choice of knob values.
// `StoredRun` has the interface of `Run`, but can only move between steps and change knobs.

import type { BranchInfo, UserAction } from "../engine/index.js";
import { counterpart, type Destination, type RunState } from "../run/run-state.js";
import { knobsOf, type Storyboard, type Storyboards } from "./storyboards.js";

export class StoredRun {
  // These three fields are constant, and exist so that callers can treat a `StoredRun` like a `Run`.
  readonly session = undefined;
  readonly replaying = false;
  readonly unapplied: string[] = [];
  readonly storyboards: Storyboards;
  /** The reader's knob changes and branch switches, for the engine to repeat. */
  readonly changes: ({ action: UserAction } | { branch: number })[] = [];
  state: RunState;
  readonly #changed: () => void;
  /** The storyboard of each branch that the reader has visited. A branch's id is its index, as in a session. */
  readonly #branches: Storyboard[];
  #current: Storyboard;
  #previous: Storyboard | undefined;

  constructor(storyboards: Storyboards, first: Storyboard, changed: () => void) {
    this.storyboards = storyboards;
    this.#changed = changed;
    this.#current = first;
    this.#branches = [first];
    this.state = this.#stateAt(0);
  }

  /** Whether a stored run can move to a destination. It has only steps: a time or an event needs the engine. */
  static canReach(destination: Destination): boolean {
    return typeof destination === "object" ? "step" in destination : destination !== "here";
  }

  canApply(action: UserAction): boolean {
    return this.#storyboardAfter(action) !== undefined;
  }

  program(client: string): string[] {
    return this.#current.programs[client] ?? [];
  }

  /** Moves to a step. `arrived` is called before the new state is reported. */
  async go(destination: Destination, arrived?: () => void): Promise<boolean> {
    let step = 0;
    if (destination === "last") step = Infinity;
    else if (typeof destination === "object" && "step" in destination) step = destination.step;

    this.state = this.#stateAt(step);
    arrived?.();
    this.#changed();
    return true;
  }

  async apply(action: UserAction): Promise<void> {
    const next = this.#storyboardAfter(action);
    if (!next || next === this.#current) return;

    this.changes.push({ action });
    if (!this.#branches.includes(next)) this.#branches.push(next);
    this.#previous = this.#current;
    this.#current = next;

    await this.go(counterpart(this.state));
  }

  async switchTo(branch: number): Promise<void> {
    this.changes.push({ branch });
    this.#current = this.#branches[branch] ?? this.#current;
    await this.go(counterpart(this.state));
  }

  #storyboardAfter(action: UserAction): Storyboard | undefined {
    if (action.kind !== "knob") return undefined;
    return this.storyboards.find({ ...knobsOf(this.#current.lesson), [action.name]: action.value });
  }

  /** The state at the step `wanted` of the current branch, or at its last step if it has fewer. */
  #stateAt(wanted: number): RunState {
    const { lesson, timeline, steps } = this.#current;
    const step = Math.min(wanted, steps.length - 1);
    const branch = (storyboard: Storyboard, id: number): BranchInfo => ({
      id,
      current: storyboard === this.#current,
      previous: storyboard !== this.#current && storyboard === this.#previous,
      knobs: knobsOf(storyboard.lesson),
      actions: [],
      ...(storyboard.outcome && { outcome: storyboard.outcome }),
    });

    const found = steps[step];
    if (!found) throw new Error(`the storyboard of ${lesson.name} has no steps`);
    return {
      lesson,
      timeline,
      step,
      ...found,
      storyboard: steps,
      opening: false,
      branches: this.#branches.map(branch),
    };
  }
}
