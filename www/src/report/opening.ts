// Where a report opens, and the picture that it shows until its replay has come there.

import type { Engine, Finding } from "../engine/index.js";
import { workUntil } from "../engine/scheduler.js";
import { stillOf, type Still } from "../engine/still.js";
import type { RunNote } from "./summary.js";
import type { Recording } from "./write.js";

/** The most slices to replay, which take about a second. Tests save reports under a timeout, so this must be short. */
const SLICES_MAX = 80;
/** The most bytes to replay, because the replay keeps a copy of what it reads. */
const BYTES_MAX = 16 << 20;

/** The time at which a report opens: at a sweep's fault, at the first finding, or else at the end. */
export const openingUs = (endUs: number, findings: Finding[], note: RunNote | undefined): number =>
  Math.min(endUs, ...(note?.fault ? [note.fault] : findings).map(({ us }) => us));

/** Replays a recording for its picture at `openingUs`. A long recording gets the picture of an earlier instant. */
export async function openingStill(
  sessionClass: Engine["Session"],
  { bytes, findings, note }: Recording,
): Promise<Still | undefined> {
  let session;
  try {
    for (const chunk of bytes) {
      if (session) session.appendRecording(chunk);
      else session = sessionClass.ofRecording(chunk);
      if (session.recording().bytes >= BYTES_MAX) break;
    }
    if (!session) return undefined;

    const us = openingUs(session.recording().endUs, findings, note);
    let slices = 0;
    session.runUntil(us);
    const progress = await workUntil(session, () => ++slices >= SLICES_MAX);
    session.seek(!progress || progress.done ? us : Math.min(us, progress.computedUs));
    return stillOf(session);
  } catch {
    // The findings are still worth saving, and the report says why it cannot be replayed.
    return undefined;
  } finally {
    session?.free();
  }
}
