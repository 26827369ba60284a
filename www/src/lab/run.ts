// One experiment that is open in the engine. `Run` moves the engine's session to the position that the reader asks for,
// and keeps the state that is drawn there.
//
// A "move" has these steps (see `#moveTo`), and a later move cancels an earlier one:
//
// 1. If the branch has changed, the engine replays the run. A "branch" is one variant of the run, which each change by
//    the reader starts.
// 2. The `Destination`, which may be "first" or "last", is resolved to a `Target`: a step, a time, an event, or "here",
//    which is the session's current position.
// 3. If the target is a step, the lesson's storyboard is computed, unless the build has stored one. A storyboard has
//    the scenes ("shots") of every step's animation.
// 4. The engine simulates as far as the target, and the session seeks there.
// 5. The rest of the run is simulated in the background.
//
// An experiment without steps has an "opening" instead of a first step: the instant at which it is first shown.

import {
  type BranchInfo,
  type LessonInfo,
  loadPartsFor,
  type Session,
  type StepKind,
  type TimelineInfo,
  type ShownTraffic,
  type UserAction,
} from "../engine/index.js";
import { freeAfterRender, nextTask, workUntil } from "../engine/scheduler.js";
import { START, counterpart, type Destination, type OpenRun, type RunState, type StepShots } from "../run/run-state.js";
import type { StoredRun } from "./stored-run.js";
import { knobsOf, type Storyboards } from "./storyboards.js";

export interface RunListener {
  changed: () => void;
  failed(error: unknown): void;
}

export class Run implements OpenRun {
  readonly session: Session;
  /** Actions of a link that have no counterpart in this run. */
  unapplied: string[] = [];
  /**
   * While true, the session is between two branches and cannot be read. A change of branch sets this, and the first
   * move that arrives afterwards clears it.
   */
  replaying = true;
  readonly #listener: RunListener;
  /** The storyboards that the build has computed, which the engine then need not compute. */
  readonly #storyboards: Storyboards | undefined;
  #state: RunState | undefined;
  /** Aborting this cancels the current move. */
  #move = new AbortController();
  /** Whether the current branch has been simulated to its end. */
  #isComplete = false;
  /** The storyboard of the current branch. */
  #storyboard: StepShots[] | undefined;
  #closed = false;

  constructor(session: Session, listener: RunListener, storyboards?: Storyboards) {
    this.session = session;
    this.#storyboards = storyboards;
    this.#listener = listener;
  }

  /** Valid once the first `go` has resolved to true. */
  get state(): RunState {
    if (!this.#state) throw new Error("the run has not started");
    return this.#state;
  }

  close(): void {
    this.#closed = true;
    this.#move.abort();
    freeAfterRender(this.session);
  }

  program(client: string): string[] {
    return this.session.code(client).program;
  }

  /**
   * Repeats the changes that the reader has made in the stored run, and moves to its step. The reader can continue to
   * use the stored run meanwhile, so this loops until that run's state stays the same. Resolves to false if this run
   * was closed.
   */
  async catchUpWith(stored: StoredRun): Promise<boolean> {
    let repeatedChanges = 0;
    let followedState: RunState | undefined;
    while (followedState !== stored.state) {
      for (const change of stored.changes.slice(repeatedChanges)) {
        if ("action" in change) this.session.apply(change.action);
        else this.session.switchTo(change.branch);
        this.replaying = true;
      }

      repeatedChanges = stored.changes.length;
      followedState = stored.state;
      const hasArrived = await this.go({ step: followedState.step ?? 0 });
      if (!hasArrived) return false;
    }
    return true;
  }

  /** Resolves to false if the move was cancelled or failed. `arrived` is called before the new state is reported. */
  async go(destination: Destination, arrived?: () => void): Promise<boolean> {
    try {
      return await this.#moveTo(destination, arrived);
    } catch (error) {
      this.#listener.failed(error);
      return false;
    }
  }

  /** Like `go`, but rejects instead of reporting a failure. */
  async #moveTo(destination: Destination, arrived?: () => void): Promise<boolean> {
    if (this.#closed) return false;
    const { session } = this;
    const signal = this.#beginMove();

    // Replaying a link can change the knobs, and with them the steps, so the lesson is read after the replay.
    if (this.replaying) {
      // Even with a condition that always holds, `workUntil` waits for the replay to end.
      const replayed = await workUntil(session, () => true, signal);
      if (!replayed || signal.aborted) return false;
    }
    const lesson = this.replaying ? session.lesson() : this.state.lesson;
    const target = resolve(destination, lesson);

    // A new branch has a storyboard of its own. If none is stored for its knobs, it is computed when a step needs it.
    if (this.replaying) this.#storyboard = this.#storyboards?.find(knobsOf(lesson))?.steps;
    if (!this.#storyboard && isStep(target)) await this.#makeStoryboard(lesson, signal);

    const progress = await workUntil(session, ({ computedUs }) => this.#hasSimulated(target, computedUs), signal);
    if (!progress || signal.aborted) return false;

    this.#state = this.#seekState(lesson, target, { isOpening: leadsToOpening(destination) });
    this.unapplied = progress.unapplied;
    this.replaying = false;
    this.#isComplete = progress.done;

    arrived?.();
    this.#listener.changed();
    if (!progress.done) void this.#computeRest(signal);
    return true;
  }

  /** Moves the session to a target that has been simulated, and returns the state there. */
  #seekState(lesson: LessonInfo, target: Target, { isOpening }: { isOpening: boolean }): RunState {
    // The timeline and the branches no longer change once the branch has been simulated to its end.
    const isUnchanged = this.#isComplete && !this.replaying;
    const timeline = isUnchanged ? this.state.timeline : this.session.timeline();
    const branches = isUnchanged ? this.state.branches : this.#branches();

    const step = this.#seek(target, timeline);
    const position = this.session.position();

    // Only a position at a step has shots, and only one that is not at a step can be the opening.
    const isAtStep = step !== undefined;
    const storyboard = isAtStep ? this.#storyboard : undefined;
    const shots = isAtStep ? storyboard?.[step]?.shots : undefined;
    return { lesson, timeline, branches, step, shots, storyboard, opening: isOpening && !isAtStep, position };
  }

  /**
   * Moves to the next (1) or previous (-1) event of a kind. If there is none, it moves to the end or to the start.
   * Only `traffic` counts.
   */
  async stepBy(kind: StepKind, direction: 1 | -1, traffic: ShownTraffic): Promise<void> {
    if (this.replaying) return;
    const signal = this.#beginMove();
    const from = this.state.position.event;

    // Steps the session unless it has moved already, so that this can be called repeatedly. Returns whether it has
    // moved.
    const tryToMove = (): boolean => {
      if (this.session.position().event === from) this.session.step(kind, direction, traffic);
      return this.session.position().event !== from;
    };

    // The next event may not have been simulated yet, so the simulation continues until the step succeeds.
    if (direction > 0) {
      const progress = await workUntil(this.session, tryToMove, signal);
      if (!progress) return;
    }
    if (signal.aborted) return;

    const hasMoved = tryToMove();
    const startOrEnd = direction > 0 ? { us: Infinity } : START;
    await this.go(hasMoved ? "here" : startOrEnd);
  }

  /** Starts a new branch. Rejects, and changes nothing, if Kafka refuses the setting. */
  async apply(action: UserAction): Promise<void> {
    if ("value" in action && typeof action.value === "string") await loadPartsFor([action.value]);
    if (this.#closed) return;

    const samePlace = counterpart(this.state);
    this.session.apply(action);
    this.replaying = true;

    try {
      await this.#moveTo(destinationAfter(action, samePlace));
    } catch (error) {
      // The cluster did not start with this setting, and the session has returned to the previous branch.
      await this.go(samePlace);
      throw error;
    }
  }

  async switchTo(branch: number): Promise<void> {
    const destination = counterpart(this.state);
    this.session.switchTo(branch);
    this.replaying = true;
    await this.go(destination);
  }

  /** Computes the shots of all steps, because each step's layout depends on all of them. This moves the session. */
  async #makeStoryboard({ stepCount }: LessonInfo, signal: AbortSignal): Promise<void> {
    const { session } = this;
    const steps = new Array<StepShots>();
    const hasAllSteps = (): boolean => session.timeline().steps.length >= stepCount;
    await workUntil(session, hasAllSteps, signal);

    while (!signal.aborted && steps.length < session.timeline().steps.length) {
      steps.push({ shots: session.shots(steps.length) });
      await nextTask();
    }
    if (!signal.aborted) this.#storyboard = steps;
  }

  /**
   * The session's branches with their outcomes. The session has never simulated a branch that the reader left before
   * the engine was loaded, so the outcome of such a branch comes from its storyboard.
   */
  #branches(): BranchInfo[] {
    return this.session.branches().map((branch) => {
      if (branch.outcome || branch.actions.length > 0) return branch;
      const outcome = this.#storyboards?.find(branch.knobs)?.outcome;
      return { ...branch, ...(outcome && { outcome }) };
    });
  }

  /** Cancels the current move, and returns the signal of the next one. */
  #beginMove(): AbortSignal {
    this.#move.abort();
    this.#move = new AbortController();
    return this.#move.signal;
  }

  /** Whether the simulation has got as far as the target. */
  #hasSimulated(target: Target, computedUs: number): boolean {
    if (target === "here" || "event" in target) return true;
    if ("us" in target) return computedUs > target.us;
    return this.session.timeline().steps.length > target.step;
  }

  /**
   * Moves the session. Returns the narration step at which it arrives, if the target is a step. A time after the run's
   * end leads to that end, and so does a step if the run has none.
   */
  #seek(target: Target, { steps, endUs }: TimelineInfo): number | undefined {
    if (target === "here") return undefined;

    if ("step" in target && steps.length > 0) {
      const step = Math.min(target.step, steps.length - 1);
      this.session.seekStep(step);
      return step;
    }

    if ("event" in target) this.session.seekEvent(target.event);
    else if ("us" in target && target.us < endUs) this.session.seek(target.us);
    else this.session.seekEnd();
    return undefined;
  }

  /** Simulates to the end of the run, which the scrubber, the checks and the comparison of branches need. */
  async #computeRest(signal: AbortSignal): Promise<void> {
    try {
      const { session } = this;
      // With a condition that never holds, `workUntil` works until the run ends.
      const progress = await workUntil(session, () => false, signal);
      if (!progress || signal.aborted) return;

      this.#isComplete = true;
      this.#state = {
        ...this.state,
        timeline: session.timeline(),
        branches: this.#branches(),
        position: session.position(),
      };
      this.#listener.changed();
    } catch (error) {
      this.#listener.failed(error);
    }
  }
}

/** A destination in which "first" and "last" have been resolved to a step or a time. */
type Target = Exclude<Destination, "first" | "last">;

function isStep(destination: Destination): destination is Extract<Destination, { step: number }> {
  return typeof destination === "object" && "step" in destination;
}

/** Whether a destination leads to the opening if the experiment has no steps. "first" and any step number do. */
function leadsToOpening(destination: Destination): boolean {
  return destination === "first" || isStep(destination);
}

/**
 * The position at which the branch that an action starts is shown. After a knob, it is `samePlace`, which corresponds
 * to the reader's position in the previous branch. After a setting, it is the end, and otherwise the action itself.
 */
function destinationAfter(action: UserAction, samePlace: Destination): Destination {
  if (action.kind === "knob") return samePlace;
  return action.kind === "setting" ? "last" : "here";
}

/** Replaces "first" and "last" with a step or a time, and limits a step's number to the lesson's last. */
function resolve(destination: Destination, { stepCount, opening }: LessonInfo): Target {
  if (stepCount === 0 && leadsToOpening(destination)) return opening?.us ? { us: opening.us } : START;
  if (destination === "first") return { step: 0 };
  if (destination === "last") return stepCount > 0 ? { step: stepCount - 1 } : { us: Infinity };
  return isStep(destination) ? { step: Math.min(destination.step, stepCount - 1) } : destination;
}
