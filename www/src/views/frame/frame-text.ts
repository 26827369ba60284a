// Names and describes a frame, for the sequence diagram and the frame's details.

import { clock } from "../../basics/format.js";
import type { FrameView, TimelineInfo } from "../../engine/index.js";
import { frameMessages } from "../../messages/frame.js";
import type { Language } from "../../messages/language.js";
import { laneName, quoted } from "../../messages/mark-captions.js";

export function hasPayload({ kind }: FrameView): boolean {
  return kind === "request" || kind === "response";
}

/**
 * The frame's outcome as it is known at the time `us`. `frame.outcome` is the final one, which may lie in the future.
 */
export function outcomeAt(frame: FrameView, us: number): FrameView["outcome"] {
  return frame.endUs > us ? "in-flight" : frame.outcome;
}

/** A frame's label, such as `Produce “a”…“f”`, `Produce response` or `ShareAcknowledge ACCEPT “a”`. */
export function frameLabel(frame: FrameView, language: Language): string {
  const text = frameMessages[language];
  const records = frame.records.map(quoted).filter(Boolean).join("…");
  switch (frame.kind) {
    case "request":
      return [frame.api, frame.acknowledgement, records].filter(Boolean).join(" ");
    case "response":
      return `${text.response(frame.api)} ${records}`.trimEnd();
    default:
      return text[frame.kind];
  }
}

/** Sender, receiver, and what has happened to the frame by `us`. */
export function frameSummary(frame: FrameView, us: number, timeline: TimelineInfo, language: Language): string {
  const text = frameMessages[language];
  const outcome = outcomeAt(frame, us);
  return text.summary(
    laneName(timeline, frame.from, language),
    laneName(timeline, frame.to, language),
    clock(frame.sentUs),
    outcome === "in-flight" ? text.inFlight : text[outcome](clock(frame.endUs)),
  );
}
