// Orders frames and marks into the list of entries that the sequence diagram draws from top to bottom.
// A mark is a note on a lane about a change of state. A lane is the vertical line of one client or node. Similar marks
// in a row are joined into a `MarkRun`, which has one label.

import type { FrameView, SequenceView } from "../../engine/index.js";
import { extendRun, type MarkRun } from "../../messages/mark-captions.js";
import { outcomeAt } from "../frame/frame-text.js";

export type Entry = { us: number; lane: number } & (
  | { kind: "send"; frame: FrameView }
  /**
   * A frame has an arrival entry only if it is slow, or if its receiver did something while it travelled. Any other
   * arrow ends right below its start.
   */
  | { kind: "arrival"; frame: FrameView }
  | { kind: "marks"; run: MarkRun }
);

/** A frame that takes longer always gets its own arrival, so that the delay is visible. */
const SLOW_FRAME_US = 20_000;
/** Marks further apart than this are never described together. */
const RUN_US = 20_000;
/** Within one microsecond, a node receives, then changes its state, then sends. */
const ORDER = { arrival: 0, marks: 1, send: 2 };

export function isSlow(frame: FrameView): boolean {
  return frame.endUs - frame.sentUs >= SLOW_FRAME_US;
}

/** An entry for every send, arrival and mark, in the order of time. */
function allEntries(view: SequenceView, isShown: (lane: number) => boolean): Entry[] {
  const all: Entry[] = [];
  for (const frame of view.frames) {
    // Frames sent before t = 0 belong to the warm-up.
    if (frame.sentUs < 0 || !isShown(frame.from) || !isShown(frame.to)) continue;
    all.push({ kind: "send", us: frame.sentUs, lane: frame.from, frame });
    if (outcomeAt(frame, view.us) === "delivered" && frame.endUs > frame.sentUs)
      all.push({ kind: "arrival", us: frame.endUs, lane: frame.to, frame });
  }

  for (const mark of view.marks) {
    if (!isShown(mark.lane)) continue;
    all.push({ kind: "marks", us: mark.us, lane: mark.lane, run: { first: mark, last: mark, count: 1 } });
  }
  return all.sort((a, b) => a.us - b.us || ORDER[a.kind] - ORDER[b.kind]);
}

/** The entries to draw. Needless arrivals are left out, and similar marks of a lane are joined. */
export function entriesOf(view: SequenceView, isShown: (lane: number) => boolean): Entry[] {
  const entries: Entry[] = [];
  // These hold indexes into `entries`: that of each frame's send, and that of each lane's last entry.
  const sendIndexes = new Map<FrameView, number>();
  const lastIndexes = new Map<number, number>();

  for (const entry of allEntries(view, isShown)) {
    const lastIndex = lastIndexes.get(entry.lane) ?? -1;

    if (entry.kind === "send") {
      sendIndexes.set(entry.frame, entries.length);
    } else if (entry.kind === "arrival") {
      // If the receiver did nothing while the frame travelled, the arrival needs no entry. The arrow then ends right
      // below its start, so the send counts as the receiver's last entry.
      const sendIndex = sendIndexes.get(entry.frame) ?? 0;
      if (!isSlow(entry.frame) && lastIndex < sendIndex) {
        lastIndexes.set(entry.lane, sendIndex);
        continue;
      }
    } else {
      const previous = entries[lastIndex];
      if (previous?.kind === "marks" && entry.us - previous.us < RUN_US) {
        // `extendRun` adds the mark to the lane's previous run only if the two are similar.
        const wasJoined = extendRun(previous.run, entry.run.first);
        if (wasJoined) continue;
      }
    }

    lastIndexes.set(entry.lane, entries.length);
    entries.push(entry);
  }
  return entries;
}
