// A lesson without the engine: moves between the steps and the knob values of its stored storyboards.

import type { BranchInfo, UserAction } from "../engine/index.js";
import { counterpart, type Destination, type RunState } from "../run/run-state.js";
import { knobsOf, type Storyboard, type Storyboards } from "./storyboards.js";

export class StoredRun {
  readonly session = undefined;
  readonly replaying = false;
  readonly unapplied: string[] = [];
  readonly storyboards: Storyboards;
  /** The reader's knob changes and branch switches, for the engine to repeat. */
  readonly changes: ({ action: UserAction } | { branch: number })[] = [];
  state: RunState;
  readonly #changed: () => void;
  /** A branch's id is its index, as in a session. */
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

  /** Whether a destination is a step. Any other needs the engine. */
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
    const step = typeof destination === "object" && "step" in destination ? destination.step : 0;
    this.state = this.#stateAt(destination === "last" ? Infinity : step);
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
