// A simulation that runs without an end, as in a playground: its clock, the reader's actions, and the state to draw.
//
// Time changes in two ways:
//
// - While the run is playing, each animation frame simulates a little further (`play`, `advance`, `approach`).
// - A "move" changes the position or the actions on request: a seek, a skip, an action, an undo or a change of branch.
//   Moves are queued, so that an action is never applied while the session is replaying. A move first simulates up to
//   its target in short slices (`#simulateUntil`), and then seeks there (`#moveTo`).
//
// Both end in `#refresh`, which copies the session's state into this object, and tells the listener to draw it.
//
// The "journal" lists the actions of the current branch.
// A Java program is "stepped" while the reader steps through its lines, and a "stop" is an instant at which it is about
// to execute a line. Times that end in `Us` are simulated microseconds, and those in `Ms` are real time.

import type { ControlsView, FoundStop, ActionView, Location, Message, Session, UserAction } from "../engine/index.js";
import { freeAfterRender, nextTask } from "../engine/scheduler.js";
import { textsOf } from "../messages/error-message.js";
import { isAlive } from "./processes.js";
import type { OpenRun, RunState } from "./run-state.js";

export const SPEEDS = [0.002, 0.01, 0.1, 1, 10, 60];
/** The picture is drawn this often while time runs. Every frame simulates, so that no frame has all of the work. */
const REFRESH_MS = 80;
/** After a hidden tab or a slow frame, time continues instead of jumping ahead. */
const ELAPSED_MS_MAX = 250;
/** Simulating may take this share of real time. A run that needs more falls behind the chosen speed. */
const WORK_SHARE = 0.5;
/** The longest that one animation frame simulates. */
const FRAME_WORK_MS_MAX = 40;
/** How long a move computes before it lets the page respond. */
const SLICE_MS = 20;
/** Time moves on by this much after an action, so that its first effect shows even while paused. */
const SETTLE_US = 1000;
const SLIDER_STEP_US = 100_000;
/** How far one step waits for a blocked Java program: as long as a record may take to be delivered. */
const STEP_US_MAX = 130_000_000;

/** How the position has changed: by time passing, which is animated, or by a jump, which is not. */
export type Transition = "continuous" | "jump";

/** The instants that the reader can go to. */
export interface TimeRange {
  fromUs: number;
  toUs: number;
  stepUs: number;
}

export interface ApplyOptions {
  /** Whether time moves on by `SETTLE_US` after the action, as it does by default. Otherwise it stays at the action. */
  advancesTime?: boolean;
}

export interface Listener {
  moved(transition: Transition): void;
  /** The journal has changed. */
  acted?(): void;
  /** Loads what an action may need. */
  beforeAction?(): Promise<void>;
  /** How far a long move is, from 0 to 1; `undefined` at its end. */
  progressed(fraction: number | undefined): void;
}

/** A further user of the run, such as a code block. While one is running, time passes even if the lab is off screen. */
export interface Watcher {
  isRunning(): boolean;
  /** The run has moved, paused or closed. */
  changed(): void;
}

export class LiveRun implements OpenRun {
  readonly session: Session;
  /** The state at the position that the picture shows. Like `controls`, it is set once the first `seek` resolves. */
  state!: RunState;
  /** The nodes, clients and topics, with the commands that each accepts. */
  controls!: ControlsView;
  /** The actions of the current branch. */
  journal: ActionView[] = [];
  /** Actions of a link that have no counterpart in this run. */
  unapplied: string[] = [];
  /** While a long move is being computed: how far it is, from 0 to 1. The session cannot be read meanwhile. */
  progress: number | undefined;
  /** Why time has stopped, such as a limit that was reached. */
  problem: Message | undefined;
  /** How many actions have been applied, including those undone since. */
  actionCount = 0;
  speed = 1;
  playing = false;
  /** The lines before which running time pauses, by the name of each Java program that is being stepped. */
  readonly breakpoints = new Map<string, Location[]>();
  readonly watchers = new Set<Watcher>();
  readonly #listener: Listener | undefined;
  /** Resolves when the last queued move has ended. */
  #queue: Promise<unknown> = Promise.resolve();
  /** The target of the latest `seek`, until a move has taken it. */
  #wantedUs: number | undefined;
  /** The session's position. While time runs, it is ahead of the picture until the next refresh. */
  protected us = 0;
  /** The position that the picture shows. */
  #drawnUs: number | undefined;
  /** The id of the requested animation frame. */
  #frameRequest = 0;
  /** When `skipUnseen` last let the page respond, by `performance.now()`. */
  #yieldedAt = 0;
  protected closed = false;

  constructor(session: Session, listener?: Listener) {
    this.session = session;
    this.#listener = listener;
  }

  get isClosed(): boolean {
    return this.closed;
  }

  get isReadable(): boolean {
    return !this.closed && this.progress === undefined;
  }

  get isWatched(): boolean {
    return [...this.watchers].some((watcher) => watcher.isRunning());
  }

  /** The session's position, which may be ahead of `state`. */
  get nowUs(): number {
    return this.us;
  }

  /** Whether the reader can apply an action now. A subclass for real clients overrides this and the next getter. */
  get canAct(): boolean {
    return true;
  }

  /** Whether `controls` are those of the instant to which an action applies. */
  get hasCurrentControls(): boolean {
    return true;
  }

  get range(): TimeRange {
    const { rewindFromUs: fromUs, endUs } = this.state.timeline;
    return { fromUs, toUs: Math.max(endUs, this.state.position.us, fromUs + 1), stepUs: SLIDER_STEP_US };
  }

  protected get refreshMs(): number {
    return REFRESH_MS;
  }

  close(): void {
    if (this.closed) return;
    this.halt();
    this.closed = true;
    freeAfterRender(this.session);
    this.#notifyWatchers();
  }

  /** Draws the run again after a change that is no move, such as a breakpoint. */
  redraw(): void {
    if (this.isReadable) this.#listener?.moved("continuous");
    this.#notifyWatchers();
  }

  #notifyWatchers(): void {
    for (const watcher of this.watchers) watcher.changed();
  }

  play(): void {
    if (this.playing || this.closed) return;
    this.playing = true;
    this.problem = undefined;

    let advancedAt = performance.now();
    let refreshedAt = advancedAt;
    const frame = (now: number): void => {
      this.#frameRequest = requestAnimationFrame(frame);
      // A frame's timestamp can be earlier than the call of `play`. During a long move, the session is not usable.
      if (now <= advancedAt || this.progress !== undefined) return;

      this.advance(Math.min(now - advancedAt, ELAPSED_MS_MAX));
      advancedAt = now;

      // The picture is refreshed only now and then. If `advance` has just stopped time, it must show that at once.
      const isRefreshDue = !this.playing || now - refreshedAt >= this.refreshMs;
      if (!isRefreshDue) return;
      refreshedAt = now;
      this.#refresh("continuous");
    };
    this.#frameRequest = requestAnimationFrame(frame);
  }

  /** Stops time, and brings the picture up to the session's position. */
  pause(): void {
    if (!this.playing) return;
    this.halt();

    // A long move refreshes the picture itself when it ends.
    const needsRefresh = this.us !== this.#drawnUs && this.progress === undefined;
    if (!needsRefresh) {
      this.#notifyWatchers();
      return;
    }

    this.#refresh("continuous");
    // The views read the session when they render, and a move can make it unreadable. So the next move waits one task.
    void this.#enqueue(nextTask);
  }

  /** Stops time, without drawing. */
  protected halt(): void {
    if (this.playing) cancelAnimationFrame(this.#frameRequest);
    this.playing = false;
  }

  /** Moves to an instant. If an earlier seek is still queued or being computed, this replaces its target. */
  seek(us: number): Promise<void> {
    this.#wantedUs = us;
    return this.#enqueue(async () => {
      const targetUs = this.#takeWantedUs();
      if (targetUs !== undefined) await this.#moveTo(targetUs, "jump", () => this.#takeWantedUs());
    });
  }

  /** Returns the target of the latest `seek` and clears it, so that only one move goes there. */
  #takeWantedUs(): number | undefined {
    const wantedUs = this.#wantedUs;
    this.#wantedUs = undefined;
    return wantedUs;
  }

  seekEvent(event: number): Promise<void> {
    return this.#enqueue(() => {
      this.session.seekEvent(event);
      this.#refresh("jump");
    });
  }

  skip(spanUs: number): Promise<void> {
    return this.#enqueue(() => this.#moveTo(this.us + spanUs, "jump"));
  }

  /** Skips ahead without drawing, for many short moves in a row. `state` stays as it is until the next other move. */
  skipUnseen(spanUs: number): Promise<void> {
    return this.#enqueue(async () => {
      if (performance.now() - this.#yieldedAt > SLICE_MS) {
        await nextTask();
        this.#yieldedAt = performance.now();
      }

      const reachedUs = this.closed ? undefined : await this.#simulateUntil(this.us + spanUs);
      if (reachedUs === undefined) return;
      this.session.seek(reachedUs);
      this.us = this.session.position().us;
    });
  }

  /** Applies a reader's action. It rejects, and changes nothing, if the engine refuses the action. */
  apply(action: UserAction, { advancesTime = true }: ApplyOptions = {}): Promise<void> {
    return this.#enqueueAction(async () => {
      // A Java program is prepared in slices first, so that the page stays responsive.
      while (action.kind === "run-java" && !this.session.prepare(action, SLICE_MS)) {
        await nextTask();
        if (this.closed) return;
      }

      const us = this.us;
      this.session.apply(action);
      this.actionCount++;
      this.problem = undefined;
      await this.#moveTo(advancesTime ? us + SETTLE_US : us, "continuous");
      this.#reportJournalChange();
    });
  }

  /**
   * Moves to the next or previous stop of a Java program. "first" is like "next", but stays if the program, which has
   * just been started, is at a line already.
   */
  stepProgram(program: string, direction: "first" | "next" | "previous"): Promise<void> {
    this.pause();
    return this.#enqueue(async () => {
      if (direction === "first" && this.#isAtLine(program)) this.#refresh("jump");
      else if (direction === "previous") this.#moveToPreviousStop(program);
      else await this.#moveToNextStop(program);
    });
  }

  #isAtLine(program: string): boolean {
    const threads = this.session.javaProcessWithThreads(program)?.threads ?? [];
    return threads.some(({ isCurrent }) => isCurrent);
  }

  #moveToPreviousStop(program: string): void {
    const { session } = this;
    const hasEnded = (): boolean => !isAlive(session.programOutcome(program));
    const stepBack = (): void => {
      const stop = session.findStop({ program, isBackward: true });
      if (stop) session.seekEvent(stop.event);
    };

    // A program's end is a stop too. Going there from a later event would change nothing that the reader sees.
    const hadEnded = hasEnded();
    stepBack();
    if (hadEnded && hasEnded()) stepBack();
    this.#refresh("jump");
  }

  /** If the program stays blocked, this moves to the end of the time that it has waited for a stop. */
  async #moveToNextStop(program: string): Promise<void> {
    const { session, us: startUs } = this;
    const findNextStop = (): FoundStop | undefined => session.findStop({ program, isBackward: false });

    // Simulates ahead in doubling spans, until the program has come to another stop.
    let spanUs = 0;
    while (!findNextStop() && spanUs < STEP_US_MAX && !this.problem) {
      spanUs = Math.max(SETTLE_US, 2 * spanUs);
      const reachedUs = await this.#simulateUntil(startUs + spanUs);
      if (reachedUs === undefined) return;
    }

    const stop = findNextStop();
    if (stop) session.seekEvent(stop.event);
    else if (spanUs > 0) session.seek(startUs + spanUs);
    this.#refresh("jump");
  }

  /** Removes the last action, and returns to when it was taken. */
  undo(): Promise<void> {
    return this.#enqueue(async () => {
      const lastAction = this.journal.findLast(({ us }) => us <= this.us);
      if (!lastAction) return;
      const isUndone = this.session.undo();
      if (!isUndone) return;

      this.problem = undefined;
      await this.#moveTo(lastAction.us, "jump");
      this.#reportJournalChange();
    });
  }

  /** Starts a branch with a link's actions. */
  openLink(actions: string[], us = 0): Promise<void> {
    this.pause();
    return this.#enqueueAction(async () => {
      this.session.openLink(actions);
      this.problem = undefined;
      await this.#moveTo(us, "jump");
      this.#reportJournalChange();
    });
  }

  /** Switches to another branch. Without `us`, the position stays. */
  switchTo(branch: number, us?: number): Promise<void> {
    return this.#enqueue(async () => {
      this.session.switchTo(branch);
      await this.#moveTo(us ?? this.us, "jump");
      this.#reportJournalChange();
    });
  }

  #reportJournalChange(): void {
    if (!this.closed) this.#listener?.acted?.();
  }

  /** Queues a move that applies actions. The listener first loads what they may need. */
  #enqueueAction(action: () => Promise<void>): Promise<void> {
    return this.#enqueue(async () => {
      await this.#listener?.beforeAction?.();
      if (!this.closed) await action();
    });
  }

  /** Runs `move` after all earlier moves, whether or not those have failed. */
  #enqueue(move: () => Promise<void> | void): Promise<void> {
    const done = this.#queue.then(() => (this.closed ? undefined : move()));
    this.#queue = done.catch(() => undefined);
    return done;
  }

  /** Called for each frame while time runs. */
  protected advance(elapsedMs: number): void {
    const targetUs = this.us + Math.round(elapsedMs * 1000 * this.speed);
    const budgetMs = Math.min(elapsedMs * WORK_SHARE, FRAME_WORK_MS_MAX);
    this.approach(targetUs, budgetMs);
  }

  /** Moves as far towards an instant as the budget allows. */
  protected approach(targetUs: number, budgetMs: number): void {
    try {
      this.session.runUntil(targetUs);
      const { done, computedUs, stopped } = this.session.work(budgetMs);
      if (stopped) this.#stopWithProblem(stopped);

      // If the budget has run out, the position goes only as far as has been simulated, and never backwards.
      const reachedUs = done ? targetUs : Math.max(this.us, Math.min(targetUs, computedUs));
      this.#seekUnlessBreakpoint(reachedUs);
      this.us = this.session.position().us;
    } catch (error) {
      this.#stopWithProblem(error);
    }
  }

  /** Moves forward to `us`. If a stepped program reaches a breakpoint before that, time stops there instead. */
  #seekUnlessBreakpoint(us: number): void {
    const stops = [...this.breakpoints].flatMap(
      ([program, breakpoints]) => this.session.findStop({ program, isBackward: false, breakpoints }) ?? [],
    );
    const [first] = stops.filter((stop) => stop.us <= us).sort((a, b) => a.event - b.event);
    if (first) {
      this.session.seekEvent(first.event);
      this.halt();
    } else {
      this.session.seek(us);
    }
  }

  /** Simulates up to `us`, moves there, and draws. */
  async #moveTo(us: number, transition: Transition, takeNewTarget?: () => number | undefined): Promise<void> {
    const reachedUs = await this.#simulateUntil(us, takeNewTarget);
    if (reachedUs === undefined) return;
    this.session.seek(reachedUs);
    this.#refresh(transition);
  }

  /**
   * Simulates up to `us` in slices, without moving there. Between slices, `takeNewTarget` may give another target.
   * Resolves to the last target, or to undefined if the run was closed.
   */
  async #simulateUntil(us: number, takeNewTarget?: () => number | undefined): Promise<number | undefined> {
    const { session } = this;
    let targetUs = us;
    // The progress counts from where the first slice for this target has ended.
    let progressFromUs: number | undefined;

    try {
      session.runUntil(targetUs);
      for (;;) {
        // `ready` is false while the session replays a branch. `stopped` is the reason why it cannot simulate further.
        const { ready, done, computedUs, unapplied, stopped } = session.work(SLICE_MS);
        if (stopped) this.#stopWithProblem(stopped);
        this.unapplied = unapplied;
        if (ready && done) break;

        progressFromUs ??= computedUs;
        this.progress = Math.min(1, (computedUs - progressFromUs) / Math.max(1, targetUs - progressFromUs));
        this.#listener?.progressed(this.progress);
        await nextTask();
        if (this.closed) return undefined;

        // A later seek replaces the target.
        const newTargetUs = takeNewTarget?.();
        if (newTargetUs !== undefined) {
          targetUs = newTargetUs;
          progressFromUs = undefined;
          session.runUntil(targetUs);
        }
      }
    } catch (error) {
      // If the session can still be read, the move goes on, and the picture shows the problem. Otherwise it rejects.
      this.#stopWithProblem(error);
      if (!canReadPosition(session)) throw error;
    } finally {
      this.progress = undefined;
      this.#listener?.progressed(undefined);
    }
    return targetUs;
  }

  #stopWithProblem(error: unknown): void {
    this.halt();
    this.problem = textsOf(error);
  }

  /** Reads the state at the session's position, and tells the listener and the watchers to draw it. */
  #refresh(transition: Transition): void {
    this.readState();
    this.#listener?.moved(transition);
    this.#notifyWatchers();
  }

  /** Copies what is drawn from the session. */
  protected readState(): void {
    const { session } = this;
    const position = session.position();
    this.us = position.us;
    this.#drawnUs = position.us;

    const lesson = session.lesson();
    const timeline = session.timeline();
    const branches = session.branches();
    this.state = { lesson, timeline, branches, position, step: undefined, opening: false };
    this.controls = session.controls();
    this.journal = session.journal();
  }
}

function canReadPosition(session: Session): boolean {
  try {
    session.position();
    return true;
  } catch {
    return false;
  }
}
