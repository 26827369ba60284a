// Turns the marks of one event into a caption. A mark is something that happened, on the "lane" of a node or a client.
// This module loads with the engine, so the page's first script must not import it.

import type { MarkEvent, MarkView, TimelineInfo } from "../../pkg/steplog.js";
import { captionMessages } from "./captions.js";
import { clientLabels, fixSpacing } from "./client-labels.js";
import { faultMessages } from "./faults.js";
import type { Language } from "./language.js";
import { textOf, type TextsByType } from "./marks.js";

/** Consecutive marks of one lane that are described together, such as the acknowledgements of one batch. */
export interface MarkRun {
  first: MarkView;
  last: MarkView;
  count: number;
}

/** What a message about a `MarkRun` is built from, besides the fields of its first mark's event. */
export interface MarkFacts {
  /** The end of the run's range of offsets. */
  runLastOffset: number | undefined;
  count: number;
  /** The quoted values of the first and the last record. Empty if the record has no value. */
  record: string;
  lastRecord: string;
  partition: string;
  /** The name of the lane, or of a real client's card. */
  who: string;
  isClient: boolean;
  /** Whether the lane is a real client, of which only the frames are known, and not the calls. */
  isReal: boolean;
  inShareGroup: boolean;
  /** The other end of a link, if it has a lane. */
  peer: string;
}

export type MarkTexts = TextsByType<MarkEvent, MarkFacts>;

const MAX_SENTENCES = 2;
const MAX_VALUE_CHARS = 16;

const FAILURES: ReadonlySet<MarkView["kind"]> = new Set([
  "failed",
  "batch-expired",
  "disconnected",
  "connection-failed",
  "refused",
  "truncated",
  "dying",
  "killed",
  "power-cut",
  "disk-lost",
  "log-dir-failed",
  "link-cut",
  "cut-before",
  "cut-after",
  "session-timed-out",
  "rebalance-timed-out",
  "transaction-timed-out",
  "coordinator-failed",
  "call-failed",
  "lock-expired",
  "archived",
]);

export function isFailure(mark: MarkView): boolean {
  return FAILURES.has(mark.kind);
}

export function laneName(timeline: TimelineInfo, lane: number, language: Language): string {
  const text = captionMessages[language];
  const found = timeline.lanes[lane];
  if (!found) return text.unknownLane;
  if (found.kind !== "client") return text[found.kind](found.name);
  return found.label?.[language] ?? clientLabels([found], language)(found.name);
}

/** A record's value in quotes, so that a numeric value cannot be mistaken for an offset. */
export function quoted(value: string | undefined): string {
  if (!value) return "";

  const characters = [...value];
  const shown = characters.length > MAX_VALUE_CHARS ? `${characters.slice(0, MAX_VALUE_CHARS).join("")}…` : value;
  return `“${shown}”`;
}

/** Adds `mark` to `run` if one message can describe both. Returns whether it did. */
export function extendRun(run: MarkRun, mark: MarkView): boolean {
  if (!continues(run.last, mark)) return false;
  run.last = mark;
  run.count += 1;
  return true;
}

function lastOffsetOf({ what }: MarkView): number | undefined {
  if (what.type === "appended") return what.lastOffset;
  return what.type === "ok" ? what.offset : undefined;
}

/** Whether a mark is of the same kind as `last` and follows on from it, so that one sentence can describe both. */
function continues(last: MarkView, { what, lane, partition }: MarkView): boolean {
  if (last.what.type !== what.type || last.lane !== lane || last.partition !== partition) return false;
  switch (what.type) {
    case "appended":
    case "ok": {
      // The offsets must be consecutive. With acks=0, neither mark has one.
      const previous = lastOffsetOf(last);
      const expectedOffset = previous === undefined ? undefined : previous + 1;
      return what.offset === expectedOffset;
    }
    case "failed":
      return (
        last.what.type === "failed" && last.what.exception === what.exception && last.what.message === what.message
      );
    case "send-called":
    case "waiting-for-metadata":
      return true;
    default:
      return false;
  }
}

function markFacts({ first, last, count }: MarkRun, timeline: TimelineInfo, language: Language): MarkFacts {
  const peerLane = first.what.type === "fault" ? first.what.fault.peerLane : undefined;
  return {
    runLastOffset: lastOffsetOf(last),
    count,
    record: quoted(first.record),
    lastRecord: quoted(last.record),
    partition: first.partition ?? "",
    who: first.client ?? laneName(timeline, first.lane, language),
    isClient: timeline.lanes[first.lane]?.kind === "client",
    isReal: timeline.lanes[first.lane]?.real ?? false,
    inShareGroup: first.inShareGroup ?? false,
    peer: peerLane === undefined ? "" : laneName(timeline, peerLane, language),
  };
}

/** Describes a run of marks with `texts`. A fault instead gets its caption or label from faults.ts, as `form` says. */
export function markText(
  run: MarkRun,
  texts: MarkTexts,
  form: "caption" | "label",
  timeline: TimelineInfo,
  language: Language,
): string {
  const { what } = run.first;
  const facts = markFacts(run, timeline, language);
  if (what.type === "fault")
    return fixSpacing(faultMessages[what.fault.verb][language][form]({ ...facts, ...what.fault }));

  const labeled = "member" in what ? { ...what, member: clientLabels(timeline.lanes, language)(what.member) } : what;
  return fixSpacing(textOf<MarkEvent, MarkFacts>(texts, labeled, facts));
}

export function markSentence(run: MarkRun, timeline: TimelineInfo, language: Language): string {
  return markText(run, captionMessages[language].mark, "caption", timeline, language);
}

/** One or two plain sentences about these marks, failures preferred. Empty if there are no marks. */
export function caption(marks: MarkView[], timeline: TimelineInfo, language: Language): string {
  // One event can take a group through several states, and only the last one is described.
  const finalState = marks.findLast(({ kind }) => kind === "group-state");
  const runs: MarkRun[] = [];
  for (const mark of marks) {
    if (mark.kind === "group-state" && mark !== finalState) continue;
    const previous = runs.at(-1);
    if (!previous || !extendRun(previous, mark)) runs.push({ first: mark, last: mark, count: 1 });
  }

  const failures = runs.filter((run) => isFailure(run.first));
  const others = runs.filter((run) => !isFailure(run.first));
  const chosen = [...failures, ...others].slice(0, MAX_SENTENCES);

  // The sentences keep the order of the marks.
  const sentences = runs.filter((run) => chosen.includes(run)).map((run) => markSentence(run, timeline, language));
  return [...new Set(sentences)].join(captionMessages[language].sentenceSeparator);
}
