// Which events of a live run its caption shows.

import type { Controls, MarkView, TimelineInfo } from "../engine/index.js";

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

/** Whether `marks` show that a producer's wait has ended. Those events are routine, so none replaces its caption. */
export function isOver({ kind, lane, event }: MarkView, marks: MarkView[]): boolean {
  if (kind !== "waiting-for-metadata") return false;

  const later = marks.filter((mark) => mark.lane === lane && mark.event > event);
  return later.some((mark) => mark.kind === "ok" || mark.kind === "closed");
}

/**
 * Turns a cut link of an isolated node into its isolation, which cuts one link after another.
 * The caption would name only the last.
 */
export function asIsolation(mark: MarkView, { lanes }: TimelineInfo, { nodes }: Controls): MarkView {
  const { what, lane } = mark;
  const isIsolated = nodes.some(
    ({ id, commands }) => String(id) === lanes[lane]?.name && commands.includes("reconnect"),
  );
  if (what.type !== "fault" || mark.kind !== "link-cut" || !isIsolated) return mark;
  return { ...mark, what: { ...what, fault: { ...what.fault, verb: "isolate" } } };
}
