// Decides whether a run has passed, failed or is incomplete, as a pure function of its evidence.
// docs/reference/sweep.md states the rules. The terms are:
//
// - The baseline is the sweep's first run, which has no fault. Later runs are compared with it.
// - The check is the user's `--check` command, which runs after the command under test.
// - Harm is a sign that records were lost, repeated or left unprocessed. It fails a run, unless it is accepted.
// - A gap is missing evidence. It makes a run incomplete, unless the run has failed.

import type { Traffic } from "../../../pkg/steplog.js";
import type { Examination } from "../../cluster/recording.js";
import type { Finding } from "../../cluster/types.js";
import { counted } from "../../messages/plural.js";
import { FETCHES, type Fault, JOINS, type Kind } from "./fault.js";

/** The names for `--allow`: the findings that can be harm, and what only a sweep can see. */
export const HARM_KINDS = [
  "lost",
  "duplicate",
  "reordered",
  "rejected",
  "republished",
  "skipped",
  "fetched-again",
  "never-commits",
  "commit-moved-back",
  "aborted-fetched",
  "member-timed-out",
  "open-transaction",
  "producer-fenced",
  "unfinished-work",
  "stopped-consumer",
] as const satisfies (Finding["kind"] | Symptom["kind"])[];
export type HarmKind = (typeof HARM_KINDS)[number];

/** The harm of a restarted process that sends records again. */
const REPEATED_WORK: HarmKind[] = ["duplicate", "reordered"];

/**
 * The findings that each kind of fault causes even in a correct application.
 * Some appear because the sweep moves the clock ahead, which makes sessions and transactions look long.
 */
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

const NO_EXIT_CODE =
  "An instance was still running when both were idle, so it has no exit code. Pass --check to judge its result.";

const MAY_HAVE_STOPPED =
  "A consumer got records again after their commit had failed, and did not commit them. Its client runs in the background, so the sweep cannot tell whether it still polls. Commit also the records that it skips.";

/** What is known about a run. Its findings, requests and traffic end before the check. */
export interface Evidence extends Examination {
  /** The run's fault. Undefined in the baseline. */
  fault: Pick<Fault, "kind" | "action" | "api"> | undefined;
  /** Whether the fault has happened. It has not if it matched no request. */
  isHit: boolean;
  /** `--service`: the command never exits by itself, so the sweep ends it once it is idle. */
  isService: boolean;
  /** `--strict`: the command must not write a record again after a restart, whatever the check says. */
  isStrict: boolean;
  /** `--allow`: the harm that the application accepts. */
  allowed: HarmKind[];
  /** How the command failed in the end, such as "exited with 1". An exit does not count if the sweep restarted it. */
  command: { failure: string | undefined };
  /** How the check failed. `check` itself is undefined if there was no check. */
  check: { failure: string | undefined } | undefined;
  /** Whether the command has exited with an error, even if it then succeeded. */
  hadError: boolean;
  restarts: number;
  /** When the command was first restarted, on the timeline of the findings. */
  firstRestartUs: number | undefined;
  /** Whether a process was still running after its crash or shutdown. */
  hasSurvivor: boolean;
  /** Whether a shutdown needed SIGKILL. */
  ignoredSigterm: boolean;
  /** How many requests of each API the command has sent. */
  requests: Map<string, number>;
  traffic: Traffic;
  /** Whether the command was still running in the end, so that the sweep had to end it. */
  wasEnded: boolean;
  /** How many groups had members when the sweep ended the command. 0 if it exited by itself. */
  activeGroups: number;
  /** How many consumers of a service had stopped polling at the end. */
  stoppedConsumers: number;
  /** Whether a consumer whose client needs no poll to fetch and rejoin has left a failed commit unrepeated. */
  mayHaveStopped: boolean;
  /** The error that the fault injected, if the command sent no later request of that API. */
  unrepeatedError: string | undefined;
}

export interface Verdict {
  status: "passed" | "failed" | "incomplete";
  /** What went wrong apart from the findings, in sentences. */
  failures: string[];
  /** All findings of the baseline, or the harmful findings that a fault has added to its run. */
  findings: Finding[];
  /** The kinds of harm that have failed the run. */
  harm: string[];
  /** The kinds of harm that the run has too, but that are accepted. */
  accepted: string[];
  /** Which evidence is missing, in sentences. */
  gaps: string[];
}

/** Harm that no finding reports, because it shows only at the end of a run or in comparison with the baseline. */
interface Symptom {
  kind: "unfinished-work" | "stopped-consumer" | "duplicate";
  text: string;
  /** Whether a consumer makes no progress, which can also mean that the sweep has not waited long enough. */
  isStall: boolean;
}

/** Judges a run. `baseline` is omitted when `run` is the baseline itself. */
export function judge(run: Evidence, baseline?: Evidence): Verdict {
  if (run.hasSurvivor) {
    const gap = `A process survived its ${run.fault?.kind}, and may still be running. The command must not leave its work to a daemon or a container.`;
    return { status: "incomplete", failures: [], findings: [], harm: [], accepted: [], gaps: [gap] };
  }

  const findings = run.fault ? addedHarm(run, run.fault.kind, baseline?.findings ?? []) : run.findings;
  const symptoms = symptomsOf(run, baseline, findings);
  const kinds = [...new Set([...harmful(findings), ...symptoms].map(({ kind }) => kind))];
  const harm = kinds.filter((kind) => !isAccepted(kind, run));
  const failures = failuresOf(run, symptoms);
  const gaps = gapsOf(run, baseline, findings);

  let status: Verdict["status"] = "passed";
  if (failures.length > 0 || harm.length > 0) status = "failed";
  else if (gaps.length > 0) status = "incomplete";

  return {
    status,
    failures,
    findings,
    harm,
    accepted: kinds.filter((kind) => isAccepted(kind, run)),
    // If a fault has made the run fail, that explains the missing work.
    gaps: status === "failed" && run.fault ? [] : gaps,
  };
}

/** Harm is accepted if `--allow` names it. Whether work may repeat after a restart is for the check to say. */
function isAccepted(kind: string, run: Evidence): boolean {
  const { allowed, check, restarts, isStrict } = run;
  const leftToCheck = check && restarts > 0 && !isStrict && !precedesRestart(kind, run) ? REPEATED_WORK : [];
  return [...allowed, ...leftToCheck].some((accepted) => accepted === kind);
}

/** Whether harm of this kind came before the first restart. It may then be the reason why the command has failed. */
export const precedesRestart = (kind: string, { findings, firstRestartUs = Infinity }: Evidence): boolean =>
  harmful(findings).some((finding) => finding.kind === kind && finding.elapsed < firstRestartUs / 1000);

function symptomsOf(run: Evidence, baseline: Evidence | undefined, findings: Finding[]): Symptom[] {
  // A failed command explains its unfinished work.
  if (run.command.failure) return [];

  const symptoms: Symptom[] = [];
  // A run is `incomplete` if it has exceeded a limit of the findings. Its counts of records may then be out of date.
  if (!run.incomplete) {
    const lag = describeLag(run, baseline);
    const text = lag ?? describeMissingRecords(run, baseline, findings);
    if (text) symptoms.push({ kind: "unfinished-work", text, isStall: lag !== undefined });
  }

  const stopped = describeStoppedConsumer(run, baseline);
  if (stopped) symptoms.push({ kind: "stopped-consumer", text: stopped, isStall: run.stoppedConsumers > 0 });

  // A command may write the same record periodically, such as "I am alive". It then writes more copies just because
  // the fault makes the run longer. So added copies count as harm only if the baseline has none.
  const copies = baseline?.traffic.copies ? undefined : describeCopies(run);
  if (copies && !findings.some(({ kind }) => kind === "duplicate")) {
    const advice =
      run.restarts > 0 ? "" : " A send that timed out can still succeed, so leave retries to the producer.";
    symptoms.push({ kind: "duplicate", text: copies + advice, isStall: false });
  }
  return symptoms;
}

function failuresOf(run: Evidence, symptoms: Symptom[]): string[] {
  const { command, check } = run;
  const failing = symptoms.filter(({ kind }) => !isAccepted(kind, run));
  return [
    check?.failure && `The check ${check.failure}.`,
    command.failure && `The command ${command.failure}.`,
    ...failing.map(({ text }) => text),
    failing.some(({ isStall }) => isStall) ? stallAdvice(run) : undefined,
  ].filter((failure) => failure !== undefined);
}

function gapsOf(run: Evidence, baseline: Evidence | undefined, findings: Finding[]): string[] {
  // `run.incomplete` says which limit of the findings was exceeded.
  const gaps = [describeMissingWork(run), run.ignoredSigterm ? NO_SHUTDOWN : undefined, run.incomplete];
  if (run.mayHaveStopped && !isAccepted("stopped-consumer", run)) gaps.push(MAY_HAVE_STOPPED);

  // Only a check can tell whether these results are right.
  if (!run.check) {
    if (run.wasEnded && !run.isService && run.isHit) gaps.push(NO_EXIT_CODE);
    if (!isAccepted("unfinished-work", run)) gaps.push(describeShortOutput(run, baseline, findings));
    if (!isAccepted("duplicate", run)) gaps.push(describeAddedOutput(run, baseline));
  }
  return gaps.filter((gap) => gap !== undefined);
}

/**
 * Whether a fault causes this finding in a correct application too.
 * A rejected record is expected if the application exited with an error, because it has then noticed the rejection.
 */
export const isExpected = (finding: Finding["kind"], fault: Kind, hadError: boolean): boolean =>
  EXPECTED[fault].includes(finding) || (finding === "rejected" && hadError);

const harmful = (all: Finding[]): Finding[] => all.filter(({ severity }) => severity === "harm");

/**
 * The harmful findings of the kinds that occur more often in this run than in the baseline.
 * Only the counts of each kind are compared, because names and offsets can differ between runs.
 */
function addedHarm({ findings, hadError }: Evidence, fault: Kind, baselineFindings: Finding[]): Finding[] {
  const countOf = (all: Finding[], kind: string): number =>
    harmful(all).reduce((sum, finding) => sum + (finding.kind === kind ? finding.count : 0), 0);

  return harmful(findings).filter(
    ({ kind }) => !isExpected(kind, fault, hadError) && countOf(findings, kind) > countOf(baselineFindings, kind),
  );
}

/** Describes a run that did too little with Kafka to show anything. */
function describeMissingWork({ requests, traffic, check }: Evidence): string | undefined {
  const { written, uncommitted, fetched } = traffic;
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
 * It compares how many groups have caught up, and not which ones, because tests often choose random group names.
 */
function describeLag(run: Evidence, baseline: Evidence | undefined): string | undefined {
  // A test may read only part of a topic on purpose. So lag counts only after a fault, or in a service.
  if (!run.isHit && !run.isService) return undefined;

  const countCaughtUp = ({ traffic }: Evidence): number => traffic.consumers.filter(({ lag }) => lag === 0).length;
  const expectedCaughtUp = baseline ? countCaughtUp(baseline) : run.traffic.consumers.length;
  if (countCaughtUp(run) >= expectedCaughtUp) return undefined;

  // A restarted test writes its records twice, and reads only as many as it expects. The remaining lag is harmless.
  const consumed = ({ traffic }: Evidence): number =>
    traffic.consumers.reduce((sum, consumer) => sum + consumer.consumed, 0);
  const hasReadEnough = baseline !== undefined && consumed(run) >= consumed(baseline);
  if (!run.isService && hasReadEnough) return undefined;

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
function describeStoppedConsumer(run: Evidence, baseline: Evidence | undefined): string | undefined {
  // Without a fault, a command that exits with 0 has finished its work.
  if (!run.isService || !(run.isHit || run.wasEnded)) return undefined;

  const hasJoined = JOINS.some((api) => run.requests.has(api));
  const expectedGroups = baseline?.activeGroups ?? (hasJoined ? 1 : 0);
  if (run.activeGroups < expectedGroups) return "A consumer of the service stopped, and did not join its group again.";
  return run.stoppedConsumers > 0
    ? `${counted(run.stoppedConsumers, "consumer")} of the service stopped polling.`
    : undefined;
}

/** Whether the application must write no record twice in this run. */
function mustNotRepeat({ fault, isStrict, restarts }: Evidence): boolean {
  if (isStrict && restarts > 0) return true;
  if (fault?.kind !== "slow") return false;

  // An outage and a late response both close the connection. If that happens to an OffsetCommit, a correct consumer
  // may process its input again, and so repeat its output.
  const closesConnection = fault.action !== "slow";
  return !(closesConnection && fault.api === "OffsetCommit");
}

/**
 * Describes the records with the key and value of an earlier one.
 * The findings can miss them: if an application sends a record again after its own timeout, the client may queue the
 * second send until the first has succeeded, so that no frame looks like a retry.
 */
function describeCopies(run: Evidence): string | undefined {
  const { copies } = run.traffic;
  if (!run.isHit || !mustNotRepeat(run) || copies === 0) return undefined;
  return `The command wrote ${counted(copies, "extra record")} with the key and value of an earlier one.`;
}

/** How many records the run has written, without those of aborted and open transactions. */
const committedRecords = ({ traffic }: Evidence): number => traffic.written - traffic.uncommitted;

/**
 * Describes a run that wrote more records than the baseline. They may be duplicates whose values differ, for example in
 * a timestamp, or that hide among values which the command always repeats. But a producer may also send more just
 * because the run is longer, so this is a gap and not harm.
 */
function describeAddedOutput(run: Evidence, baseline: Evidence | undefined): string | undefined {
  if (!baseline || !mustNotRepeat(run)) return undefined;

  const addedCopies = run.traffic.copies - baseline.traffic.copies;
  const added = Math.max(addedCopies, committedRecords(run) - committedRecords(baseline));
  if (added <= 0) return undefined;
  return `The command wrote ${counted(added, "record")} more than without a fault. Pass --check to tell whether it sent one again.`;
}

const reportsLoss = (findings: Finding[]): boolean =>
  findings.some(({ kind }) => kind === "lost" || kind === "rejected");

/**
 * Describes records that the fault has kept from being written, unless a finding already reports them.
 * A lower count than the baseline's proves nothing by itself, because a producer may send for a fixed time.
 */
function describeMissingRecords(
  run: Evidence,
  baseline: Evidence | undefined,
  findings: Finding[],
): string | undefined {
  if (!baseline || !run.isHit || reportsLoss(findings)) return undefined;

  // A restarted process may send its last records again with other values, so that the originals look dropped.
  // Nothing is missing if it has written as many as the baseline.
  if (committedRecords(run) >= committedRecords(baseline)) return undefined;

  const dropped = run.traffic.dropped - baseline.traffic.dropped;
  if (dropped > 0)
    return `${counted(dropped, "record")} reached no log or no committed transaction, and the command did not make up for that.`;
  if (committedRecords(run) === 0)
    return `The command wrote no record, but ${committedRecords(baseline)} without a fault.`;
  return undefined;
}

/**
 * Describes a run that has written less than expected. Records may be lost, but an application that aggregates its
 * input, or sends for a fixed time, can look the same. So this is a gap and not harm.
 */
function describeShortOutput(run: Evidence, baseline: Evidence | undefined, findings: Finding[]): string | undefined {
  if (!baseline) return undefined;

  const missing = committedRecords(baseline) - committedRecords(run);
  if (!run.isHit || missing <= 0 || reportsLoss(findings)) return undefined;
  return `The command wrote ${counted(missing, "record")} fewer than without a fault. Pass --check to tell whether it has lost any.`;
}
