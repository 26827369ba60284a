// One open experiment: moves a session to where the reader wants to be, and keeps what is drawn there.
// A move waits only for as much simulation as it needs, and a later move cancels an earlier one.

import {
  loadCodecsFor,
  type BranchInfo,
  type LessonInfo,
  type Position,
  type Session,
  type StepKind,
  type TimelineInfo,
  type UserAction,
} from "../engine/index.js";
import { freeAfterRender, workUntil } from "../engine/scheduler.js";

/** `here` is where the engine stands after an action. */
export type Destination = "first" | "last" | "here" | { step: number } | { us: number } | { event: number };

/** Before the first event. `{ us: 0 }` is after all events of that instant. */
export const START = { event: 0 };

export interface RunState {
  lesson: LessonInfo;
  timeline: TimelineInfo;
  position: Position;
  branches: BranchInfo[];
  /** The narration step at the position, from 0. */
  step: number | undefined;
  /** Whether the reader is at the opening of an experiment without narration. */
  opening: boolean;
}

/** A session, and what is drawn at its position. */
export interface OpenRun {
  readonly session: Session;
  readonly state: RunState;
}

interface RunListener {
  changed(): void;
  failed(error: unknown): void;
}

export class Run implements OpenRun {
  readonly session: Session;
  /** Actions of a link that have no counterpart in this run. */
  unapplied: string[] = [];
  /** While true, the session is between two branches and cannot be read. */
  replaying = true;
  readonly #listener: RunListener;
  #state: RunState | undefined;
  #move = new AbortController();
  #computed = false;
  #closed = false;

  constructor(session: Session, listener: RunListener) {
    this.session = session;
    this.#listener = listener;
  }

  /** Valid once the first `go` has resolved. */
  get state(): RunState {
    if (!this.#state) throw new Error("the run has not started");
    return this.#state;
  }

  close(): void {
    this.#closed = true;
    this.#move.abort();
    freeAfterRender(this.session);
  }

  /** Resolves to false if the move was cancelled or failed. */
  async go(destination: Destination): Promise<boolean> {
    try {
      return await this.#go(destination);
    } catch (error) {
      this.#listener.failed(error);
      return false;
    }
  }

  async #go(destination: Destination): Promise<boolean> {
    if (this.#closed) return false;
    const { session } = this;
    const signal = this.#restart();
    // Replaying a link can change the knobs, and with them the steps.
    if (this.replaying && (!(await workUntil(session, () => true, signal)) || signal.aborted)) return false;
    const lesson = this.replaying ? session.lesson() : this.state.lesson;
    const target = resolve(destination, lesson);
    const progress = await workUntil(session, ({ computedUs }) => this.#covers(target, computedUs), signal);
    if (!progress || signal.aborted) return false;
    const isUnchanged = this.#computed && !this.replaying;
    const timeline = isUnchanged ? this.state.timeline : session.timeline();
    const branches = isUnchanged ? this.state.branches : session.branches();
    const step = this.#seek(target, timeline);
    const opening = step === undefined && isOpening(destination);
    this.#state = { lesson, timeline, branches, step, opening, position: session.position() };
    this.unapplied = progress.unapplied;
    this.replaying = false;
    this.#computed = progress.done;
    this.#listener.changed();
    if (!progress.done) void this.#computeRest(signal);
    return true;
  }

  /** To the next or previous event of a kind. Past the last one it goes to the end, and before the first to the start. */
  async stepBy(kind: StepKind, direction: 1 | -1, fold: boolean): Promise<void> {
    if (this.replaying) return;
    const signal = this.#restart();
    const from = this.state.position.event;
    const moved = (): boolean => {
      if (this.session.position().event === from) this.session.step(kind, direction, fold);
      return this.session.position().event !== from;
    };
    if (direction > 0 && !(await workUntil(this.session, moved, signal))) return;
    if (signal.aborted) return;
    await this.go(moved() ? "here" : direction > 0 ? { us: Infinity } : START);
  }

  /** Starts a new branch. Rejects, and changes nothing, if Kafka refuses the setting. */
  async apply(action: UserAction): Promise<void> {
    if ("value" in action && action.value) await loadCodecsFor([action.value]);
    if (this.#closed) return;
    const here = this.#counterpart();
    this.session.apply(action);
    this.replaying = true;
    try {
      await this.#go(action.kind === "knob" ? here : action.kind === "setting" ? "last" : "here");
    } catch (error) {
      // The cluster did not start with this setting, and the session has returned to the previous branch.
      await this.go(here);
      throw error;
    }
  }

  async switchTo(branch: number): Promise<void> {
    const destination = this.#counterpart();
    this.session.switchTo(branch);
    this.replaying = true;
    await this.go(destination);
  }

  /** Where the reader's position lies on another branch. */
  #counterpart(): Destination {
    const { lesson, position, step, opening } = this.state;
    if (position.atEnd || step === lesson.stepCount - 1) return "last";
    if (opening) return "first";
    return step === undefined ? { us: position.us } : { step };
  }

  #restart(): AbortSignal {
    this.#move.abort();
    this.#move = new AbortController();
    return this.#move.signal;
  }

  #covers(target: Target, computedUs: number): boolean {
    if (target === "here" || "event" in target) return true;
    return "us" in target ? computedUs > target.us : this.session.timeline().steps.length > target.step;
  }

  /** Returns the narration step that it arrives at. */
  #seek(target: Target, { steps, endUs }: TimelineInfo): number | undefined {
    if (target === "here") return undefined;
    if ("event" in target) this.session.seekEvent(target.event);
    else if ("us" in target && target.us < endUs) this.session.seek(target.us);
    else if ("us" in target || steps.length === 0) this.session.seekEnd();
    else {
      const step = Math.min(target.step, steps.length - 1);
      this.session.seekStep(step);
      return step;
    }
    return undefined;
  }

  /** The scrubber, the checks and the comparison with the previous branch need the end of the run. */
  async #computeRest(signal: AbortSignal): Promise<void> {
    try {
      if (!(await workUntil(this.session, () => false, signal)) || signal.aborted) return;
      const { session } = this;
      this.#computed = true;
      this.#state = {
        ...this.state,
        timeline: session.timeline(),
        branches: session.branches(),
        position: session.position(),
      };
      this.#listener.changed();
    } catch (error) {
      this.#listener.failed(error);
    }
  }
}

type Target = Exclude<Destination, "first" | "last">;

/** In an experiment without narration, every step is its opening. */
function isOpening(destination: Destination): boolean {
  return destination === "first" || (typeof destination === "object" && "step" in destination);
}

function resolve(destination: Destination, { stepCount, opening }: LessonInfo): Target {
  if (stepCount === 0 && isOpening(destination)) return opening?.us ? { us: opening.us } : START;
  if (destination === "first") return { step: 0 };
  if (destination === "last") return stepCount > 0 ? { step: stepCount - 1 } : { us: Infinity };
  return typeof destination === "object" && "step" in destination
    ? { step: Math.min(destination.step, stepCount - 1) }
    : destination;
}
