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
  // No later event of a console tool would replace this caption.
  const isToolWaiting = kind === "waiting-for-metadata" && lanes[lane]?.isTerminal;
  return !background && !ROUTINE.has(kind) && !isToolWaiting;
}
