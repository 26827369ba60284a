// Reads a run's marks and frames from its session, as the closing sentences need them.

import type { MarkView, SequenceView, ShownTraffic, UserAction } from "../../engine/index.js";
import { ownerOf } from "../../messages/client-labels.js";
import type { LiveRun } from "../live-run.js";
import { asIsolation } from "../notable.js";

const actionsAt = ({ journal }: LiveRun, us: number): UserAction[] =>
  journal.flatMap((entry) => (entry.us === us ? entry.action : []));

/**
 * A mark as the reader should be told it. The engine kills each client of a Java program that crashes, and those that
 * a program leaves open when it exits. The first is the program's crash, and the second is nothing.
 */
function asProgramEvent(mark: MarkView, marks: MarkView[], run: LiveRun): MarkView[] {
  const { lanes } = run.state.timeline;
  const lane = lanes[mark.lane];
  if (mark.kind !== "killed" || lane?.kind !== "client") return [mark];

  const program = ownerOf(lane.name);
  const ending = run.session.programOutcome(program)?.state.kind;
  if (ending === undefined) return [mark];

  const isByReader = actionsAt(run, mark.us).some((action) => action.kind === "client" && action.command === "crash");
  const programLane = lanes.findIndex(({ kind, name }) => kind === "client" && name === program);
  if (isByReader) return [{ ...mark, lane: programLane }];

  const isRestarted = marks.some((later) => later.kind === "started" && later.lane === mark.lane && later.us > mark.us);
  return lane.name === program && (ending === "killed" || isRestarted) ? [mark] : [];
}

/**
 * A mark as the reader should be told it. The engine isolates and reconnects a node link by link. It also cuts the link
 * of each client that is created meanwhile, which is no new fault.
 */
function asNodeEvent(mark: MarkView, { journal, state }: LiveRun): MarkView[] {
  const { what, lane, us } = mark;
  if (what.type !== "fault") return [mark];

  const latestUsOf = (command: "isolate" | "reconnect"): number =>
    journal.findLast(({ action, us: actionUs }) => {
      const isForNode = action.kind === "node" && String(action.node) === state.timeline.lanes[lane]?.name;
      return isForNode && action.command === command && actionUs <= us;
    })?.us ?? -1;

  if (mark.kind === "link-cut" && latestUsOf("isolate") > latestUsOf("reconnect"))
    return latestUsOf("isolate") === us ? [asIsolation(mark)] : [];

  const isReconnection = what.fault.verb === "heal" && latestUsOf("reconnect") === us;
  return [isReconnection ? { ...mark, what: { ...what, fault: { ...what.fault, peerLane: undefined } } } : mark];
}

/** Reads from `fromUs` to `untilUs`, or to the run's position if that comes first. */
export function readEvents(run: LiveRun, traffic: ShownTraffic, fromUs: number, untilUs?: number): SequenceView {
  const view = run.session.sequence(fromUs, traffic, undefined, untilUs);
  const marks = view.marks.flatMap((mark) => asProgramEvent(mark, view.marks, run));
  return { ...view, marks: marks.flatMap((mark) => asNodeEvent(mark, run)) };
}
