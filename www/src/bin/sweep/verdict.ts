// The verdict on a run, as a pure function of its evidence. docs/reference/sweep.md states the rules.

import type { Traffic } from "../../../pkg/steplog.js";
import type { Examination } from "../../cluster/recording.js";
import type { Finding } from "../../cluster/types.js";
import { counted } from "../../messages/plural.js";
import { FETCHES, type Fault, JOINS, type Kind } from "./fault.js";

/** What a fault causes in a correct application too. The clock's jumps make sessions and transactions look long. */
const EXPECTED: Record<Kind, Finding["kind"][]> = {
  request: [],
  crash: ["open-transaction"],
  shutdown: ["open-transaction"],
  // A delayed commit can arrive after those that the client has sent on a new connection.
  slow: ["member-timed-out", "fetched-again", "open-transaction", "producer-fenced", "commit-moved-back"],
  reject: ["open-transaction"],
  rebalance: ["member-timed-out", "fetched-again", "producer-fenced"],
  failover: ["member-timed-out", "fetched-again"],
};

const NO_SHUTDOWN =
  "The command did not exit after SIGTERM and was killed, so its shutdown is untested. A wrapper script must forward the signal, or use exec. If it needs longer, raise --timeout.";

/** What is known about a run. Its findings, requests and traffic end before the check. */
export interface Evidence extends Examination {
  /** The run's fault. Undefined in the first run. */
  fault: Pick<Fault, "kind" | "action" | "api"> | undefined;
  isHit: boolean;
  isService: boolean;
  isStrict: boolean;
  /** A failure is such as "exited with 1". An exit that a restart has followed is none. */
  command: { failure: string | undefined };
  check: { failure: string | undefined } | undefined;
  /** Whether the command has exited with an error, even if it then succeeded. */
  hadError: boolean;
  restarts: number;
  /** Whether a process was still running after its crash or shutdown. */
  hasSurvivor: boolean;
  /** Whether a shutdown needed SIGKILL. */
  ignoredSigterm: boolean;
  /** How many of each API the command has sent. */
  requests: Map<string, number>;
  traffic: Traffic;
  /** How many groups had members when the sweep ended the command. 0 if it exited by itself. */
  activeGroups: number;
  /** How many of its consumers no longer polled then. Known only in a strict sweep of a service. */
  stoppedConsumers: number;
  /** The error that the fault injected, if the command sent no later request of that API. */
  unrepeatedError: string | undefined;
}

export interface Verdict {
  status: "passed" | "failed" | "incomplete";
  /** What went wrong apart from the findings, in sentences. */
  failures: string[];
  /** The findings of the first run, or else the harm that the fault has added. */
  findings: Finding[];
  /** The kinds of the harmful findings, and `unfinished-work`. */
  harm: string[];
  /** Which evidence is missing, in sentences. */
  gaps: string[];
  /** Whether the fault has left a service without one of its consumers. */
  hasStoppedConsumer: boolean;
}

/** The harm that a run shows. Each string is a sentence that describes one kind of it. */
interface Harm {
  findings: Finding[];
  kinds: Set<string>;
  lagging: string | undefined;
  /** A lagging consumer, or else missing records. */
  unfinished: string | undefined;
  stopped: string | undefined;
  /** Copies of records that no finding reports, from a command that otherwise writes none. */
  copies: string | undefined;
  /** Such copies from a command that also repeats values without a fault. They prove nothing. */
  doubtfulCopies: string | undefined;
}

function harmOf(run: Evidence, baseline: Evidence | undefined): Harm {
  const findings = run.fault ? addedHarm(run, run.fault.kind, baseline?.findings ?? []) : run.findings;
  const kinds = new Set<string>(findings.filter(({ severity }) => severity === "harm").map(({ kind }) => kind));

  // Past a limit, the traffic may be out of date too.
  const canCountWork = !run.command.failure && !run.incomplete;
  const lagging = canCountWork ? laggingConsumer(run, baseline) : undefined;
  const unfinished = lagging ?? (canCountWork ? missingRecords(run, baseline, findings) : undefined);
  const stopped = stoppedConsumer(run, baseline);
  if (unfinished || stopped) kinds.add("unfinished-work");

  const added = kinds.has("duplicate") ? undefined : addedCopies(run, baseline);
  // A heartbeat has more copies just because the run is longer.
  const repeatsValues = Boolean(baseline?.traffic.copies);
  const copies = repeatsValues ? undefined : added;
  const doubtfulCopies = repeatsValues ? added : undefined;
  if (copies) kinds.add("duplicate");

  return { findings, kinds, lagging, unfinished, stopped, copies, doubtfulCopies };
}

/** Whether any harm fails the run. With a fault, a check decides instead. Without one, only a strict sweep fails. */
const failsOnHarm = ({ fault, check, isStrict }: Evidence): boolean => (fault ? !check : isStrict);

function hasFailed(run: Evidence, harm: Harm): boolean {
  const { fault, command, check } = run;
  if (check?.failure) return true;

  const checkDecides = fault !== undefined && check !== undefined;
  if (command.failure && !checkDecides) return true;
  if (failsOnHarm(run) && harm.kinds.size > 0) return true;

  // A command that the sweep killed at its timeout may have been about to fetch the records again.
  const hasMovedBack = harm.kinds.has("commit-moved-back") && !command.failure;
  // These harm only the next record or the next start, which a check does not see.
  return run.isStrict && (harm.stopped !== undefined || hasMovedBack);
}

function failuresOf(run: Evidence, { lagging, unfinished, stopped, copies }: Harm): string[] {
  const { command, check } = run;
  const failures = [];
  if (check?.failure) failures.push(`The check ${check.failure}.`);
  if (command.failure) failures.push(`The command ${command.failure}.`);
  if (unfinished) failures.push(unfinished);
  if (stopped) failures.push(stopped);

  const isStalled = lagging !== undefined || (stopped !== undefined && run.stoppedConsumers > 0);
  const advice = isStalled && !command.failure ? stallAdvice(run) : undefined;
  if (advice) failures.push(advice);

  if (copies) failures.push(`${copies} A send that timed out can still succeed, so leave retries to the producer.`);
  return failures;
}

function gapsOf(run: Evidence, baseline: Evidence | undefined, { copies, doubtfulCopies }: Harm): string[] {
  const gaps = [missingWork(run)];
  if (run.ignoredSigterm) gaps.push(NO_SHUTDOWN);
  if (run.incomplete && (!run.check || failsOnHarm(run))) gaps.push(run.incomplete);

  // Only a check can tell whether the output is right.
  if (!run.check) {
    gaps.push(doubtfulOutput(run, baseline));
    if (doubtfulCopies)
      gaps.push(`${doubtfulCopies} It also repeats values without a fault, so pass --check to judge that.`);
    else if (!copies) gaps.push(addedOutput(run, baseline));
  }
  return gaps.filter((gap) => gap !== undefined);
}

/** `baseline` is the run without a fault. That run itself has none, nor has the run of `--only`. */
export function judge(run: Evidence, baseline?: Evidence): Verdict {
  if (run.hasSurvivor) {
    const gap = `A process survived its ${run.fault?.kind}, and may still be running. The command must not leave its work to a daemon or a container.`;
    return { status: "incomplete", failures: [], findings: [], harm: [], gaps: [gap], hasStoppedConsumer: false };
  }

  const harm = harmOf(run, baseline);
  const gaps = gapsOf(run, baseline, harm);
  let status: Verdict["status"] = "passed";
  if (hasFailed(run, harm)) status = "failed";
  else if (gaps.length > 0) status = "incomplete";

  return {
    status,
    failures: failuresOf(run, harm),
    findings: harm.findings,
    harm: [...harm.kinds],
    // If a fault has made the run fail, that explains the missing work.
    gaps: status === "failed" && run.fault ? [] : gaps,
    hasStoppedConsumer: harm.stopped !== undefined,
  };
}

/**
 * Whether a fault causes this finding in a correct application too.
 * One that exits with an error has noticed its rejected record.
 */
export const isExpected = (finding: Finding["kind"], fault: Kind, hadError: boolean): boolean =>
  EXPECTED[fault].includes(finding) || (finding === "rejected" && hadError);

/**
 * The harmful findings beyond the `known` ones. It compares by kind, because names and offsets can differ between runs.
 */
function addedHarm({ findings, hadError }: Evidence, fault: Kind, known: Finding[]): Finding[] {
  const harmful = (all: Finding[]): Finding[] => all.filter(({ severity }) => severity === "harm");
  const countOf = (all: Finding[], kind: string): number =>
    harmful(all).reduce((sum, finding) => sum + (finding.kind === kind ? finding.count : 0), 0);

  return harmful(findings).filter(
    ({ kind }) => !isExpected(kind, fault, hadError) && countOf(findings, kind) > countOf(known, kind),
  );
}

function missingWork({ requests, traffic: { written, uncommitted, fetched }, check }: Evidence): string | undefined {
  if (requests.size === 0) return "The command sent no request.";
  if (fetched === 0 && [...JOINS, ...FETCHES].some((api) => requests.has(api)))
    return "The consumer never got a record. Write its input in --setup, and let it start at the earliest offset.";
  // A check can judge other work, such as the creation of topics.
  if (check) return undefined;
  if (written > 0 && written <= uncommitted) return "The command committed none of its transactions.";
  return written + fetched === 0 ? "The command wrote and fetched no record." : undefined;
}

/**
 * Describes the consumers that have not caught up.
 * It compares the numbers of groups, because tests often choose random names.
 */
function laggingConsumer(run: Evidence, baseline: Evidence | undefined): string | undefined {
  // A test may read only part of a topic.
  if (!run.isHit && !run.isService) return undefined;

  const caughtUp = ({ traffic }: Evidence): number => traffic.consumers.filter(({ lag }) => lag === 0).length;
  const consumed = ({ traffic }: Evidence): number =>
    traffic.consumers.reduce((sum, consumer) => sum + consumer.consumed, 0);
  if (caughtUp(run) >= (baseline ? caughtUp(baseline) : run.traffic.consumers.length)) return undefined;
  // A restarted test writes its records twice, and reads only as many as it expects.
  if (!run.isService && baseline && consumed(run) >= consumed(baseline)) return undefined;

  const sentences = run.traffic.consumers
    .filter(({ lag }) => lag > 0)
    .map(
      ({ group, lag }) => `${group ? `Group ${group}` : "A consumer"} stopped with a lag of ${counted(lag, "record")}.`,
    );
  return sentences.join(" ") || "A consumer of the run without a fault never started.";
}

/** What to do about a consumer that has lag or no longer polls. */
function stallAdvice({ fault, unrepeatedError, isService }: Evidence): string | undefined {
  if (!fault || !unrepeatedError) return isService ? "If the service only needs more time, raise --idle." : undefined;

  const evidence = `The command did not repeat the ${fault.api} request that failed with ${unrepeatedError}.`;
  if (fault.api === "OffsetFetch" && unrepeatedError === "NOT_COORDINATOR")
    return `${evidence} librdkafka never does, however long it waits. It reports the error to the application, which must exit or subscribe again.`;
  return isService ? `${evidence} If it waits long before a retry, raise --idle.` : evidence;
}

/** Describes a service that would miss the next record. A check cannot see that if all input came before the fault. */
function stoppedConsumer(run: Evidence, baseline: Evidence | undefined): string | undefined {
  if (!run.isService || !run.isHit) return undefined;

  const hasJoined = JOINS.some((api) => run.requests.has(api));
  const expectedGroups = baseline?.activeGroups ?? (hasJoined ? 1 : 0);
  if (run.activeGroups < expectedGroups) return "A consumer of the service stopped, and did not join its group again.";
  return run.stoppedConsumers > 0
    ? `${counted(run.stoppedConsumers, "consumer")} of the service stopped polling.`
    : undefined;
}

/** After a cut commit, a correct consumer may process its input again, and so repeat its output. */
const mustNotRepeat = ({ fault }: Evidence): boolean =>
  fault?.kind === "slow" && (fault.action === "slow" || fault.api !== "OffsetCommit");

/**
 * Describes added copies.
 * A client may queue the application's second send until the first has succeeded, so no frame shows a retry.
 */
function addedCopies(run: Evidence, baseline: Evidence | undefined): string | undefined {
  const added = mustNotRepeat(run) && run.isHit ? run.traffic.copies - (baseline?.traffic.copies ?? 0) : 0;
  return added > 0
    ? `The command wrote ${counted(added, "extra record")} with the key and value of an earlier one.`
    : undefined;
}

const delivered = ({ traffic }: Evidence): number => traffic.written - traffic.uncommitted;

/**
 * Describes added records, since a second send can have a new timestamp in its value.
 * But a producer may also send more because the run is longer.
 */
function addedOutput(run: Evidence, baseline: Evidence | undefined): string | undefined {
  const added = baseline && mustNotRepeat(run) ? delivered(run) - delivered(baseline) : 0;
  return added > 0
    ? `The command wrote ${counted(added, "record")} more than without a fault. Pass --check to tell whether it sent one again.`
    : undefined;
}

/** Describes lost records. A lower count alone proves nothing, because a producer may send for a fixed time. */
function missingRecords(run: Evidence, baseline: Evidence | undefined, findings: Finding[]): string | undefined {
  const isLossFound = findings.some(({ kind }) => kind === "lost" || kind === "rejected");
  if (!run.isHit || isLossFound) return undefined;
  // A restarted process may send its last records again with other values. Only a first run's count tells.
  if (baseline ? delivered(run) >= delivered(baseline) : run.restarts > 0) return undefined;

  const dropped = run.traffic.dropped - (baseline?.traffic.dropped ?? 0);
  if (dropped > 0)
    return `${counted(dropped, "record")} reached no log or no committed transaction, and the command did not make up for that.`;
  return baseline && delivered(run) === 0
    ? `The command wrote no record, but ${delivered(baseline)} without a fault.`
    : undefined;
}

/**
 * Describes output that is short after a restart.
 * A loss looks like that, but so does an application that aggregates its input.
 */
function doubtfulOutput(run: Evidence, baseline: Evidence | undefined): string | undefined {
  if (run.restarts === 0) return undefined;
  const isShort = baseline ? run.traffic.fetched > 0 && delivered(run) < delivered(baseline) : run.traffic.dropped > 0;
  return isShort
    ? "Some of the command's output is missing after its restart. Pass --check to tell whether it is lost."
    : undefined;
}
