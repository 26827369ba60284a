// Writes the note at the top of a run's HTML report: what went wrong, how the sweep injected the fault, the history of
// the records, and a built-in lesson to read. The rest of the report is a replay of the cluster's recording.

import { stripVTControlCharacters } from "node:util";

import type { Finding } from "../../../pkg/steplog.js";
import type { RunNote } from "../../report/summary.js";
import type { Action, Fault } from "./fault.js";
import { historyOf } from "./history.js";
import { type Run, tailOf } from "./run.js";
import { isExpected } from "./verdict.js";

export const HISTORY_REMARK = "The history leaves out ordinary events that are not next to the fault or to a restart.";
const CLOCK_REMARK = "Before the restart, the sweep moved the clock ahead until the groups had no members.";
// In these three sentences, "Faults" is the heading of the report's list of injected faults.
const HOLD_REMARK = "Faults lists the request as a hold.";
const CUT_REMARK = "Faults lists the request as a cut.";
const SIGNAL_REMARK = "Faults does not list the signal.";

/**
 * For each action, the sentences that explain how it looks in the recording. For example, the recording shows a crash
 * only as a cut connection, followed by a jump of the clock.
 */
const REMARKS_BY_ACTION: Partial<Record<Action, string>> = {
  "crash-before": `${CUT_REMARK} ${CLOCK_REMARK}`,
  "crash-after": `${CUT_REMARK} ${CLOCK_REMARK}`,
  crash: `${SIGNAL_REMARK} ${CLOCK_REMARK}`,
  shutdown: `${SIGNAL_REMARK} ${CLOCK_REMARK}`,
  slow: HOLD_REMARK,
  "late-response": CUT_REMARK,
  outage: CUT_REMARK,
  rebalance: `${HOLD_REMARK} The first instance was paused until the second had joined.`,
  failover: `${HOLD_REMARK} The sweep moved the clock ahead to the election.`,
};

export function noteOf(run: Run, title: string, sentences: string[]): RunNote {
  const { cluster, fault, steps, command, check, endUs } = run;
  const events = cluster.loop.engine.recordEvents().filter(({ us }) => us <= endUs);
  const findings = run.recordedFindings.filter((finding) => !isCausedBySweep(finding, run));

  const failed = [check, command].find((outcome) => outcome?.failure);
  const [faultStep] = steps;

  return {
    title,
    text: sentences.join(" "),
    output: stripVTControlCharacters(tailOf(failed?.output ?? "")),
    fault: fault && faultStep ? { us: faultStep.us, lesson: lessonOf(fault, run), method: methodOf(fault) } : undefined,
    history: historyOf(events, steps, findings),
    findings,
  };
}

/** How the sweep has caused the fault, and what the history leaves out. */
const methodOf = ({ action }: Fault): string => `${HISTORY_REMARK} ${REMARKS_BY_ACTION[action] ?? ""}`.trim();

/** Whether the sweep itself has caused a finding, so that following its advice would not prevent it. */
function isCausedBySweep(finding: Finding, { fault, steps, hadError, ignoredSigterm }: Run): boolean {
  const [faultStep] = steps;
  if (!fault || !faultStep || finding.kind === "incomplete") return false;
  if (isExpected(finding.kind, fault.kind, hadError)) return true;

  // Other harm is the application's responsibility, and so is everything that happened before the fault.
  if (finding.severity === "harm" || finding.us < faultStep.us) return false;

  if (finding.kind === "member-timed-out") {
    // A consumer that gets SIGTERM and exits by itself can leave its group, and so avoid the timeout.
    const couldLeaveGroup = fault.kind === "shutdown" && !ignoredSigterm;
    return !couldLeaveGroup;
  }

  // Records that are fetched again are put down to the fault only if the finding names a cause.
  if (finding.kind === "fetched-again") return Boolean(finding.cause);
  // The sweep's restarts and its second instance cause rebalances.
  return finding.kind === "repeated-rebalances";
}

/** The name of the built-in lesson that explains what this fault can do. The first rule that applies decides. */
function lessonOf(fault: Fault, { traffic, restarts }: Run): string {
  const { kind, action, api } = fault;

  // These faults have a lesson of their own, whatever the command does.
  if (kind === "failover") return "acks-and-failover";
  if (kind === "rebalance") return "rebalance-protocols";
  if (api.includes("Txn")) return "transaction-commit";

  // The command only produces, or the fault affects its producer.
  const onlyProduces = traffic.fetched === 0;
  if (onlyProduces) return producerLesson(fault, restarts) ?? "idempotence-limits";
  const lesson = api === "Produce" ? producerLesson(fault, restarts) : undefined;
  if (lesson) return lesson;

  // The command consumes and produces.
  if (traffic.written > 0) return "exactly-once";

  // The command only consumes.
  if (kind === "shutdown") return "auto-commit";
  const crashedAfterCommit = action === "crash-after" && api === "OffsetCommit";
  return crashedAfterCommit ? "at-most-once" : "at-least-once";
}

/** The lesson for a fault that affects a producer. Undefined if the fault's main effect was to restart the command. */
function producerLesson({ kind, action }: Fault, restarts: number): string | undefined {
  if (action === "outage") return "delivery-timeout";
  if (kind === "slow") return "timed-out-yet-there";
  if (kind === "reject") return "async-and-sync-sends";
  return restarts === 0 ? "idempotent-producer" : undefined;
}
