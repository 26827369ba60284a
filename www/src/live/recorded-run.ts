// Replays a recording of real clients, either from a report or from a running `steplog lab --listen` (the "host").
// A host's recording keeps growing, and the replay can "follow" its end, which is the present. The reader's actions are
// sent to the host, and come back as part of the recording.
//
// The base class, `LiveRun`, is the clock. While it is `playing`, it calls `advance` in each animation frame, which
// moves the session to the time `us`. Every `refreshMs`, it reads `state` from the session for the next render, so
// `state.position` can lag behind `us`. Independently of the clock, `poll` keeps appending the host's new bytes.

import type { MarkView, RecordingInfo, Session, UserAction } from "../engine/index.js";
import { LiveRun, type Listener, type TimeRange } from "../run/live-run.js";
import { isNotable, isOver } from "../run/notable.js";
import { HostError, PART_BYTES, type Host, type HostAction } from "./host.js";

/** The pause between two downloads. While following, it is the delay with which a request appears. */
const POLL_MS = { following: 70, rewound: 250, unreachable: 2000 };
/** A replay that is this far from the present is catching up. */
const BEHIND_US = 1_000_000;
/** The most that one frame simulates to reach the present. Input is handled between frames. */
const FOLLOW_WORK_MS = 70;
/** The time between renders when there is nothing new to draw, and while catching up, which needs the processor. */
const SLOW_REFRESH_MS = 500;
const SLIDER_STEPS_MIN = 100;
/** How long the caption shows an event. */
const CAPTION_US = 5_000_000;

interface RecordingListener extends Listener {
  /** The recording has grown, or the connection has changed, while time does not run. */
  received(): void;
}

export class RecordedRun extends LiveRun {
  /** Everything that has been received, whatever the replay's position. */
  recording: RecordingInfo;
  /** Why the last download failed. */
  hostError: unknown;
  readonly #host: Host | undefined;
  readonly #listener: RecordingListener;
  #downloads: Promise<void> = Promise.resolve();
  /** Whether the replay stays at the end of the recording as that grows. */
  #follows = false;
  /** For each action that the replay has yet to reach, the time by which the host had applied it. */
  #pendingUs: number[] = [];
  /** The marks of the latest notable event, from which the caption is written. */
  #marks: MarkView[] = [];
  /** The instant up to which the marks have been read. */
  #markedUs = 0;

  constructor(session: Session, host: Host | undefined, listener: RecordingListener) {
    super(session, listener);
    this.recording = session.recording();
    this.#host = host;
    this.#listener = listener;
  }

  /** Whether there is a host that responds. A host keeps running, with its faults, even after recording has stopped. */
  get hasHost(): boolean {
    return this.#host !== undefined && !this.hostError;
  }

  override get canAct(): boolean {
    return this.hasHost && !this.recording.stopped;
  }

  override get hasCurrentControls(): boolean {
    return this.canAct && this.status !== "past";
  }

  /**
   * The marks for the caption. A caption shows no time, so old marks are left out, or they would seem current. At the
   * end of the recording the clock stops and no mark would ever expire, so only the marks of that instant count.
   */
  get recentMarks(): MarkView[] {
    const fromUs = this.state.position.us - (this.isAtEnd ? 0 : CAPTION_US);
    return this.#marks.filter(({ us }) => us >= fromUs);
  }

  /** Whether the replay is at the end of a recording that no longer grows. */
  get isAtEnd(): boolean {
    return !this.canAct && this.state.position.us >= this.recording.endUs;
  }

  /** The whole recording. To reach an instant whose events it has discarded, the session replays from the start. */
  override get range(): TimeRange {
    const toUs = Math.max(1, this.recording.endUs);
    // The step is the largest power of ten that leaves the slider enough steps.
    const stepUs = 10 ** Math.floor(Math.log10(Math.max(1, toUs / SLIDER_STEPS_MIN)));
    return { fromUs: 0, toUs, stepUs };
  }

  /**
   * - "report": there is no host.
   * - "catching-up": the replay follows, but is still far from the present.
   * - "ended": the recording has stopped, or the host does not respond.
   * - "live": the replay follows the present.
   * - "past": the reader has paused or rewound.
   */
  get status(): "live" | "catching-up" | "past" | "ended" | "report" {
    if (!this.#host) return "report";
    const follows = this.#follows && this.playing;
    if (follows && this.recording.endUs - this.us > BEHIND_US) return "catching-up";
    if (!this.canAct) return "ended";
    return follows ? "live" : "past";
  }

  protected override get refreshMs(): number {
    if (!this.#follows) return super.refreshMs;
    const hasNewState = this.status === "live" && this.us !== this.state.position.us;
    return hasNewState ? 0 : SLOW_REFRESH_MS;
  }

  /**
   * Also takes the latest notable event for the caption. If there is none, the previous caption stays, unless it
   * describes a wait that has ended, or a rewind has undone its event.
   */
  protected override readState(): void {
    super.readState();
    const { timeline, position } = this.state;
    const isRewound = position.us < this.#markedUs;
    const fromUs = Math.max(isRewound ? 0 : this.#markedUs, position.us - CAPTION_US);
    this.#markedUs = position.us;
    if (isRewound) this.#marks = [];

    const { marks } = this.session.sequence(fromUs, "foreground");
    const notable = marks.filter((mark) => isNotable(mark, timeline));

    const latest = notable.at(-1);
    if (latest) this.#marks = notable.filter(({ event }) => event === latest.event);
    this.#marks = this.#marks.filter((mark) => !isOver(mark, marks));
  }

  /** Goes to the present, and stays there. */
  follow(): void {
    this.#follows = true;
    this.speed = 1;
    this.play();
  }

  override pause(): void {
    this.#follows = false;
    super.pause();
  }

  protected override advance(elapsedMs: number): void {
    const { endUs } = this.recording;
    // Slow motion cannot keep up with the present.
    if (this.speed < 1) this.#follows = false;
    if (this.#follows) this.approach(endUs, FOLLOW_WORK_MS);
    else super.advance(elapsedMs);

    this.#countPassedActions();

    if (this.us < endUs) return;
    if (!this.canAct) {
      this.halt();
    } else if (this.speed >= 1) {
      // Playback has caught up with the present, and stays there.
      this.#follows = true;
      this.speed = 1;
    }
  }

  /** An action counts as applied once the replay has passed it. */
  #countPassedActions(): void {
    const stillPending = this.#pendingUs.filter((us) => us >= this.us);
    this.actionCount += this.#pendingUs.length - stillPending.length;
    this.#pendingUs = stillPending;
  }

  override async apply(control: UserAction): Promise<void> {
    await this.act({ control });
    this.#pendingUs.push(this.recording.endUs);
  }

  /** Sends an action to the host, and moves the replay to the present. Rejects if the host refuses the action. */
  async act(action: HostAction): Promise<void> {
    this.follow();
    await this.#host?.act(action);
    await this.download();
  }

  async cancelFault(id: number): Promise<void> {
    if (!this.recording.stopped) return this.act({ cancel: id });

    await this.#host?.act({ cancel: id });
    // The recording has stopped, so no new status will report the cancellation.
    for (const fault of this.recording.faults) if (fault.id === id) fault.active = false;
  }

  /** Downloads for as long as the recording can grow. */
  async poll(): Promise<void> {
    while (!this.closed && !this.recording.stopped) {
      await this.download();
      const { hostError } = this;
      const isUnreachable = hostError instanceof HostError && hostError.reason === "unreachable";
      // An unreachable host may come back. Any other error ends the polling.
      if (hostError && !isUnreachable) return;

      await new Promise((resolve) => setTimeout(resolve, this.#pollMs));
    }
  }

  get #pollMs(): number {
    if (this.hostError) return POLL_MS.unreachable;
    return this.#follows ? POLL_MS.following : POLL_MS.rewound;
  }

  /** Resolves once the recording reaches the present, or `hostError` says why not. */
  download(): Promise<void> {
    // Downloads run one after the other, because each continues where the recording ends.
    this.#downloads = this.#downloads.then(() => this.#downloadToPresent());
    return this.#downloads;
  }

  async #downloadToPresent(): Promise<void> {
    try {
      let hasMore = true;
      while (hasMore) hasMore = await this.#appendPart();

      // The host responds again. The clock may have halted at the end of the recording meanwhile.
      if (this.hostError && this.#follows) this.play();
      this.hostError = undefined;
    } catch (error) {
      this.hostError = error;
    }

    if (!this.playing && !this.closed) this.#listener.received();
  }

  /** Downloads and appends one part. Resolves to whether the host has more. */
  async #appendPart(): Promise<boolean> {
    const part = await this.#host?.recording(this.recording.bytes);
    if (!part || this.closed) return false;
    this.session.appendRecording(part);
    this.recording = this.session.recording();
    return part.length >= PART_BYTES;
  }

  /** Yields the recording in parts, up to the length that it has when the iteration starts. */
  *bytes(): Generator<Uint8Array> {
    const end = this.recording.bytes;
    let from = 0;
    for (;;) {
      const part = this.session.recordingBytes(from).subarray(0, end - from);
      if (part.length === 0) return;
      from += part.length;
      yield part;
    }
  }
}
