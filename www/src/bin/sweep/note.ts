// What a report says about its run, beside the recording.

import { stripVTControlCharacters } from "node:util";

import type { Finding } from "../../../pkg/steplog.js";
import type { RunNote } from "../../report/summary.js";
import type { Action, Fault } from "./fault.js";
import { historyOf } from "./history.js";
import { type Run, tailOf } from "./run.js";
import { isExpected } from "./verdict.js";

export const SELECTION = "The history leaves out ordinary events that are not next to the fault or to a restart.";
const CLOCK = "Before the restart, the sweep moved the clock ahead until the groups had no members.";
const HOLD = "Faults lists the request as a hold.";
const CUT = "Faults lists the request as a cut.";
const SIGNAL = "Faults does not list the signal.";
/** What would otherwise be surprising in the recording. */
const METHODS: Partial<Record<Action, string>> = {
  "crash-before": `${CUT} ${CLOCK}`,
  "crash-after": `${CUT} ${CLOCK}`,
  crash: `${SIGNAL} ${CLOCK}`,
  shutdown: `${SIGNAL} ${CLOCK}`,
  slow: HOLD,
  "late-response": CUT,
  outage: CUT,
  rebalance: `${HOLD} The first instance was paused until the second had joined.`,
  failover: `${HOLD} The sweep moved the clock ahead to the election.`,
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
const methodOf = ({ action }: Fault): string => `${SELECTION} ${METHODS[action] ?? ""}`.trim();

/** Whether the sweep itself has caused a finding, so that following its advice would not prevent it. */
function isCausedBySweep({ kind, severity, cause, us }: Finding, run: Run): boolean {
  const { fault, steps, hadError, ignoredSigterm } = run;
  if (!fault || !steps[0] || kind === "incomplete") return false;
  if (isExpected(kind, fault.kind, hadError)) return true;
  if (severity === "harm" || us < steps[0].us) return false;
  // After SIGTERM, a consumer can leave its group.
  if (kind === "member-timed-out") return fault.kind !== "shutdown" || ignoredSigterm;
  return kind === "repeated-rebalances" || (kind === "fetched-again" && Boolean(cause));
}

/** The name of the built-in lesson that explains what this fault can do. */
function lessonOf({ kind, action, api }: Fault, { traffic: { written, fetched }, restarts }: Run): string {
  if (kind === "failover") return "acks-and-failover";
  if (kind === "rebalance") return "rebalance-protocols";
  if (api.includes("Txn")) return "transaction-commit";
  if (api === "Produce" || fetched === 0) {
    if (action === "outage") return "delivery-timeout";
    if (kind === "slow") return "timed-out-yet-there";
    if (kind === "reject") return "async-and-sync-sends";
    if (restarts === 0) return "idempotent-producer";
    if (fetched === 0) return "idempotence-limits";
  }
  if (written > 0) return "exactly-once";
  if (kind === "shutdown") return "auto-commit";
  return action === "crash-after" && api === "OffsetCommit" ? "at-most-once" : "at-least-once";
}
