// Reads a run's latest marks and frames from its session, as the closing sentences need them.

import type { MarkView, SequenceView, ShownTraffic } from "../../engine/index.js";
import type { LiveRun } from "../live-run.js";
import { asIsolation } from "../notable.js";

/**
 * Whether a mark says that a client was killed, although its program has not crashed there. The engine also kills the
 * clients that a Java program leaves open when it exits, and each further client of a program that has crashed.
 */
function isCleanup(mark: MarkView, marks: MarkView[], { session, state }: LiveRun): boolean {
  const lane = state.timeline.lanes[mark.lane];
  if (mark.kind !== "killed" || lane?.kind !== "client") return false;

  const [program = "", client] = lane.name.split("/");
  const ending = session.programOutcome(program)?.state.kind;
  if (ending === undefined) return false;

  const isRestarted = marks.some((later) => later.kind === "started" && later.lane === mark.lane && later.us > mark.us);
  return client !== undefined || (ending !== "killed" && !isRestarted);
}

export function readSince(run: LiveRun, fromUs: number, traffic: ShownTraffic): SequenceView {
  const view = run.session.sequence(fromUs, traffic);
  const marks = view.marks.filter((mark) => !isCleanup(mark, view.marks, run));
  return { ...view, marks: marks.map((mark) => asIsolation(mark, run.state.timeline, run.controls)) };
}
