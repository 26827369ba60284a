// Which events the caption of a recording shows, and the steps of an export that has no narration.

import type { MarkView, TimelineInfo } from "../engine/index.js";

/** Routine events would replace the caption faster than anyone can read. */
const ROUTINE: ReadonlySet<MarkView["kind"]> = new Set([
  "send-called",
  "ok",
  "appended",
  "high-watermark",
  "polled",
  "accepted",
  "start-offset",
  "lock-renewed",
  "offset-committed",
  "disconnected",
  "connection-failed",
  "connection-refused",
  "batch-retried",
  "log-loaded",
  "flushed",
  "closed",
] as const);

export function isNotable({ kind, background, lane }: MarkView, { lanes }: TimelineInfo): boolean {
  // A console tool's wait for metadata is not shown. No notable event follows it, so its caption would never go away.
  const isToolWaiting = kind === "waiting-for-metadata" && lanes[lane]?.isTerminal;
  return !background && !ROUTINE.has(kind) && !isToolWaiting;
}

/**
 * Whether the first mark is a producer's wait for metadata, and `marks` show that this wait has ended. The events that
 * end it are routine, so they would not replace its caption.
 */
export function isOver({ kind, lane, event }: MarkView, marks: MarkView[]): boolean {
  if (kind !== "waiting-for-metadata") return false;

  const later = marks.filter((mark) => mark.lane === lane && mark.event > event);
  return later.some((mark) => mark.kind === "ok" || mark.kind === "closed");
}
