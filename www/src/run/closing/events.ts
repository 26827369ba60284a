// Collects what has happened in a run since some instant, in a form whose size does not grow with the run's length.
// The closing sentences are written from this.
//
// A "mark" is one thing that happened on the "lane" of a node or a client, and a "frame" is a request or a response.
// A mark on a broker's lane, such as an append, does not say which client has caused it. The frames around it do.

import type { FrameView, MarkEvent, MarkView, SequenceView, ShownTraffic } from "../../engine/index.js";
import type { LiveRun } from "../live-run.js";

/** All marks that say the same about one lane, such as a broker's appends of one producer's records to a partition. */
export interface RunEvent {
  first: MarkView;
  last: MarkView;
  /** The number of records, if the marks count records. Otherwise it is the number of marks. */
  count: number;
  /** The lane of the client whose request has caused a broker's marks, or else the marks' own lane. */
  origin: number;
  /** The frame that a fault has affected. */
  frame?: FrameView | undefined;
}

/** The events are read in pieces of this length, between which the work can stop. */
const PIECE_US = 1_000_000;

const PRODUCE = ["Produce"];
const ACKNOWLEDGE = ["ShareFetch", "ShareAcknowledge"];

/** The requests that cause each type of mark on a broker's lane. */
const CAUSES: Partial<Record<MarkEvent["type"], string[]>> = {
  appended: PRODUCE,
  refused: PRODUCE,
  "duplicate-batch": PRODUCE,
  "offset-committed": ["OffsetCommit"],
  "offset-pending": ["TxnOffsetCommit"],
  "offset-deleted": ["OffsetDelete", "DeleteGroups"],
  accepted: ACKNOWLEDGE,
  released: ACKNOWLEDGE,
  rejected: ACKNOWLEDGE,
};

const FRAME_FAULTS: ReadonlySet<MarkView["kind"]> = new Set(["cut-before", "cut-after"] as const);

function recordsOf(what: MarkEvent): number {
  if (what.type === "appended") return what.lastOffset - what.offset + 1;
  if ("range" in what) return what.range.last - what.range.first + 1;
  return "records" in what ? what.records : 1;
}

/** What distinguishes marks of one type on one lane. */
function subjectOf({ what, partition }: MarkView): unknown[] {
  if (what.type === "fault") return [what.fault.verb];
  if (what.type === "transaction-state") return [what.transactionalId, what.state];
  if ("range" in what) return [];
  if ("exception" in what) return [what.exception];
  if ("error" in what) return [what.error];
  if ("member" in what) return [what.member];
  if ("group" in what) return [what.group];
  return ["partition" in what ? what.partition : partition];
}

/** When a broker has worked on a frame: a request as it arrives, and a response as it is sent. */
const handledUs = ({ kind, sentUs, endUs }: FrameView): number => (kind === "request" ? endUs : sentUs);

export class RunEvents {
  readonly fromUs: number;
  /** The instant up to which the events have been added. */
  toUs: number;
  /** Whether some events were no longer in the run's history when they were to be read. */
  isIncomplete = false;
  #lastEvent = -1;
  #faultCount = 0;
  readonly #events = new Map<string, RunEvent>();
  /** The latest response of each API to each lane, and the first that has brought it records. */
  readonly #responses = new Map<string, FrameView>();
  /** The latest frame of each API that each broker has worked on. */
  readonly #handled = new Map<string, FrameView>();

  constructor(fromUs: number) {
    this.fromUs = fromUs;
    this.toUs = fromUs;
  }

  /** The events, in the order of their first marks. */
  get events(): RunEvent[] {
    return [...this.#events.values()];
  }

  get responses(): FrameView[] {
    return [...this.#responses.values()];
  }

  /**
   * The events up to the run's position, or as far as they could be read before `mustStop` said so. They are read anew
   * if the run has gone back, because it may then get another future.
   */
  follow(run: LiveRun, traffic: ShownTraffic, mustStop: () => boolean = () => false): RunEvents {
    if (run.nowUs < this.toUs) return new RunEvents(this.fromUs).follow(run, traffic, mustStop);

    const { rewindFromUs } = run.state.timeline;
    this.isIncomplete ||= this.toUs < rewindFromUs;
    do {
      const fromUs = Math.max(this.toUs, rewindFromUs);
      this.add(run.session.sequence(fromUs, traffic, undefined, fromUs + PIECE_US));
    } while (this.toUs < run.nowUs && !mustStop());
    return this;
  }

  /** Adds the marks and frames from `toUs` on. Those that it has seen already are ignored. */
  add({ marks, frames, us }: SequenceView): void {
    const isHandled = ({ kind, outcome, endUs }: FrameView): boolean =>
      kind === "response" || (kind === "request" && outcome === "delivered" && endUs <= us);
    // The latest frame comes first, so that `pop` takes them in the order of time.
    const pending = frames.filter(isHandled).sort((a, b) => handledUs(b) - handledUs(a));
    const handleUntil = (untilUs: number): void => {
      for (let frame = pending.at(-1); frame && handledUs(frame) <= untilUs; frame = pending.at(-1)) {
        this.#addFrame(frame);
        pending.pop();
      }
    };

    for (const mark of marks) {
      if (mark.background || mark.event <= this.#lastEvent) continue;
      handleUntil(mark.us);
      this.#addMark(mark, frames);
    }
    handleUntil(us);

    // That a frame was lost shows only at its end, which may be added later than the fault's mark.
    const lost = frames.filter(({ outcome }) => outcome === "lost");
    for (const event of this.#events.values())
      if (FRAME_FAULTS.has(event.last.kind)) event.frame = affectedFrame(event.last, lost) ?? event.frame;

    this.toUs = us;
    this.#lastEvent = Math.max(this.#lastEvent, marks.at(-1)?.event ?? -1);
  }

  #addFrame(frame: FrameView): void {
    const isResponse = frame.kind === "response";
    const key = `${isResponse ? frame.from : frame.to} ${frame.api}`;
    const latest = this.#handled.get(key);
    if (!latest || handledUs(latest) <= handledUs(frame)) this.#handled.set(key, frame);

    // A fetch that returns nothing must not replace the one that has returned records. Nor must the last fetch of a
    // consumer that has closed, whose response is lost.
    const isFetch = frame.api === "Fetch" || frame.api === "ShareFetch";
    if (!isResponse || (isFetch && (frame.background || frame.outcome === "lost"))) return;

    const firstFetch = `${frame.to} first fetch`;
    if (isFetch && !this.#responses.has(firstFetch)) this.#responses.set(firstFetch, frame);
    this.#responses.set(`${frame.to} ${frame.api}`, frame);
  }

  #addMark(mark: MarkView, frames: FrameView[]): void {
    const origin = this.#originOf(mark);
    const count = recordsOf(mark.what);
    if (mark.what.type === "fault") this.#faultCount++;
    // The last commit before a fault explains what is read after it, so a later commit must not replace it.
    const period = mark.what.type === "offset-committed" ? this.#faultCount : 0;
    const key = [mark.what.type, mark.lane, origin, period, ...subjectOf(mark)].join("\n");

    const event = this.#events.get(key) ?? { first: mark, last: mark, count: 0, origin };
    event.last = mark;
    event.count += count;
    if (FRAME_FAULTS.has(mark.kind)) event.frame = affectedFrame(mark, frames);
    this.#events.set(key, event);
  }

  #originOf({ what, lane }: MarkView): number {
    const candidates = (CAUSES[what.type] ?? []).flatMap((api) => this.#handled.get(`${lane} ${api}`) ?? []);
    const [latest] = candidates.sort((a, b) => handledUs(b) - handledUs(a));
    if (!latest) return lane;
    return latest.kind === "request" ? latest.from : latest.to;
  }
}

/** The frame that a fault affects, if its lane has no other in flight that could be meant. */
function affectedFrame({ lane, us }: MarkView, frames: FrameView[]): FrameView | undefined {
  const inFlight = frames.filter(({ from, sentUs, endUs, api }) => from === lane && api && sentUs <= us && us <= endUs);
  const shown = inFlight.filter(({ background }) => !background);
  const lost = shown.filter(({ outcome }) => outcome === "lost");
  const candidates = lost.length > 0 ? lost : shown;

  const [first] = candidates;
  return candidates.every(({ api, to }) => api === first?.api && to === first.to) ? first : undefined;
}
