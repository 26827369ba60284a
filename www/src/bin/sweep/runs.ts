// The main loop of a sweep. It first runs the command without a fault, which is the baseline. It plans faults from the
// baseline's requests, runs the command once for each fault, and prints a summary.
//
// A fault is hit if it has happened. Runs differ, so a planned fault may match no request. The sweep is incomplete if
// it lacks the evidence to pass, for example because no fault of some kind was hit. verdict.ts judges a single run.

import { describeUnusedFaults } from "../../cluster/interceptor.js";
import { noFindings } from "../../messages/findings.js";
import { counted } from "../../messages/plural.js";
import { UsageError, didYouMean } from "../command.js";
import { type Fault, KINDS, type Kind } from "./fault.js";
import { planFaults } from "./plan.js";
import { type RunResult, describe, headingOf, resultOf, statusOf } from "./result.js";
import { type Run, tailOf, withRun } from "./run.js";
import { writeApis } from "./series.js";
import type { Sweep } from "./settings.js";
import { type Verdict, judge } from "./verdict.js";

/** The requests at which each kind of fault happens. */
const APPLIES_TO: Record<Kind, string> = {
  request: "a request",
  crash: "a write or a fetch",
  shutdown: "a write, or a fetch that delivers records",
  slow: "a write",
  reject: "a Produce or an OffsetCommit",
  rebalance: "a member of a group",
  failover: "a Produce",
};
const SUGGEST_CHECK = "To catch lost or repeated work, pass --check with a command that fails if the result is wrong.";
const AFTER_ERROR =
  "after the command had exited with an error, and was started again without a fault. If that is a failed test, sweep it without --check, so that its exit code counts.";

/** The output of `--json`. */
export interface Summary {
  passed: boolean;
  /** Why the sweep lacks the evidence to pass, such as a kind of fault that never happened. */
  incomplete: string | null;
  /** How many faults were beyond `--runs`. */
  leftOut: number;
  /** The coverage of the faults that the baseline makes possible. `null` with `--only`. */
  coverage: Coverage | null;
  runs: RunResult[];
}

interface Coverage {
  /** How many faults have happened. A fault that matched no request does not count. */
  tried: number;
  possible: number;
}

type Print = (text: string) => void;

interface JudgedRun {
  run: Run;
  verdict: Verdict;
  result: RunResult;
}

/** What is kept of a run with a fault. */
interface FaultRun {
  fault: Fault;
  verdict: Verdict;
  result: RunResult;
}

export async function runSweep(sweep: Sweep, print: Print): Promise<Summary> {
  console.error("Running the command without a fault");
  const baseline = await runOnce(sweep, undefined, undefined, print);
  checkBaseline(sweep, baseline.run);

  let possible: Fault[] = [];
  if (sweep.only) possible = [sweep.only];
  else if (baseline.verdict.gaps.length === 0) possible = planAndAnnounce(sweep, baseline.run, print);

  const selected = possible.slice(0, sweep.runsMax);
  const faultRuns = await runFaults(sweep, selected, baseline.run, print);

  const runs = faultRuns.map(({ result }) => result);
  if (!sweep.only || !baseline.result.passed) runs.unshift(baseline.result);

  const incomplete = whyIncomplete(faultRuns, baseline.verdict, sweep) ?? describeLeftOutKind(possible, selected);
  const summary = {
    passed: !incomplete && runs.every(({ passed }) => passed),
    incomplete: incomplete ?? null,
    leftOut: possible.length - selected.length,
    coverage: sweep.only ? null : { tried: runs.filter(({ hit }) => hit).length, possible: possible.length },
    runs,
  };
  printSummary(sweep, summary, print);
  return summary;
}

/** Runs the command once for each fault. */
async function runFaults(sweep: Sweep, faults: Fault[], baseline: Run, print: Print): Promise<FaultRun[]> {
  const faultRuns: FaultRun[] = [];
  let ignoresSigterm = false;
  for (const [index, fault] of faults.entries()) {
    // Each further shutdown would take the whole timeout.
    if (ignoresSigterm && fault.kind === "shutdown") continue;

    console.error(`[${index + 1}/${faults.length}] ${fault.text}`);
    const { run, verdict, result } = await runOnce(sweep, fault, baseline, print);
    faultRuns.push({ fault, verdict, result });

    if (run.ignoredSigterm) ignoresSigterm = true;
    // A surviving process could do the work of later runs.
    if (run.hasSurvivor) break;
  }
  return faultRuns;
}

/** Runs the command, judges the run and prints its status. The baseline itself has neither `fault` nor `baseline`. */
function runOnce(sweep: Sweep, fault: Fault | undefined, baseline: Run | undefined, print: Print): Promise<JudgedRun> {
  return withRun(sweep, fault, baseline, async (run) => {
    const verdict = judge(run, baseline);
    const result = await resultOf(sweep, run, verdict);
    console.error(`  ${statusOf(result)}`);
    if (result.report) print([headingOf(result), ...describe(result)].join("\n  "));
    return { run, verdict, result };
  });
}

function printSummary(sweep: Sweep, { passed, incomplete, leftOut, coverage, runs }: Summary, print: Print): void {
  const faultRuns = runs.filter(({ fault }) => fault !== null);
  const failed = faultRuns.filter(({ hit, passed, incomplete }) => hit && !passed && !incomplete).length;
  const notHit = faultRuns.filter(({ hit }) => !hit).length;
  if (faultRuns.length > 0) print(`${failed} of ${counted(faultRuns.length, "fault")} made a run fail.`);
  if (notHit > 0 && !sweep.only) print(`${counted(notHit, "fault")} matched no request, because the runs differ.`);

  if (coverage && coverage.possible > 0)
    print(describeCoverage(coverage) + (leftOut > 0 ? ` --runs ${coverage.possible} tries all.` : ""));
  if (runs.some(({ fault, harm }) => fault === null && harm.length > 0))
    print("The run without a fault has harm, which fails the sweep.");

  const harm = [...new Set(runs.flatMap((run) => run.harm))];
  if (harm.length > 0) print(`Harm: ${harm.join(", ")}. If the application accepts a kind, name it with --allow.`);
  if (incomplete) print(`The sweep is incomplete: ${incomplete}`);

  // A service's exit is never the verdict of a test.
  const recovered = sweep.isService ? 0 : runs.filter(({ passed, hadError }) => passed && hadError).length;
  if (recovered > 0) print(`${counted(recovered, "run")} passed ${AFTER_ERROR}`);

  if (passed && sweep.check === undefined) {
    if (runs.every(({ findings, accepted }) => findings.length + accepted.length === 0)) print(noFindings.en);
    print(SUGGEST_CHECK);
  }

  const otherKinds = KINDS.filter((kind) => !sweep.kinds.includes(kind));
  if (otherKinds.length > 0 && !sweep.only)
    print(`Kinds of fault that were not tried: ${otherKinds.join(", ")}. --faults all tries every kind that applies.`);
}

/** The percentage is rounded down, so that only a sweep of all faults says 100%. */
function describeCoverage({ tried, possible }: Coverage): string {
  const percent = Math.floor((100 * tried) / possible);
  const share = percent === 0 && tried > 0 ? "under 1%" : `${percent}%`;
  return `Tried ${tried} of ${counted(possible, "possible fault")} (${share}).`;
}

/** Throws unless the baseline has succeeded, and has sent the requests that the sweep needs. */
function checkBaseline({ apis, isService }: Sweep, { command, check, requests, unusedTestFaults }: Run): void {
  const sent = [...requests.keys()];
  if (command.failure) {
    const hint = !isService && command.failure.startsWith("did not end") ? ". If it never exits, pass --service" : "";
    const problem = `the command must succeed without a fault, but it ${command.failure}${hint}`;
    throw new UsageError(`${problem}\n${tailOf(command.output)}`.trimEnd());
  }

  // In a later run, the sweep's fault may keep a test from the request that its own fault waits for.
  if (unusedTestFaults.length > 0) throw new UsageError(describeUnusedFaults(unusedTestFaults));

  if (sent.length === 0) {
    const hint = isService ? " If it needs longer to start, raise --timeout." : "";
    throw new UsageError(
      `the command sent no request. It must connect to the brokers in KAFKA_BOOTSTRAP_SERVERS.${hint}`,
    );
  }

  if (check?.failure) {
    const hint = isService ? ". If the service was stopped too early, raise --idle" : "";
    throw new UsageError(`--check must succeed without a fault, but it ${check.failure}${hint}`);
  }

  const absent = apis.find((api) => !sent.includes(api));
  if (absent !== undefined)
    throw new UsageError(`--api ${absent}: the command sent only ${sent.sort().join(", ")}${didYouMean(absent, sent)}`);
}

/** Lists the possible faults. It prints how many will be tried, and why a selected kind has none. */
function planAndAnnounce({ kinds, unavailable, apis, runsMax }: Sweep, baseline: Run, print: Print): Fault[] {
  const available = kinds.filter((kind) => !unavailable.has(kind));
  const faults = planFaults(available, baseline, apis);

  let requestCount = 0;
  for (const api of new Set(faults.map(({ api }) => api))) requestCount += baseline.requests.get(api) ?? 0;
  const runCount = Math.min(faults.length, runsMax);
  console.error(`Trying ${runCount} of ${counted(faults.length, "fault")} on ${counted(requestCount, "request")}`);

  for (const [kind, reason] of unavailable) {
    if (kinds.includes(kind)) print(`\`${kind}\` is not tried, because ${reason}.`);
  }
  for (const kind of available) {
    if (faults.some((fault) => fault.kind === kind)) continue;
    print(`\`${kind}\` applies to none of the command's requests, and is not tried. It needs ${APPLIES_TO[kind]}.`);
  }
  return faults;
}

/** Why the runs with a fault leave the sweep incomplete. Undefined if they do not. */
function whyIncomplete(faultRuns: FaultRun[], baseline: Verdict, sweep: Sweep): string | undefined {
  if (faultRuns.length === 0) return ["it tried no fault.", ...baseline.gaps].join(" ");
  return describeFaultsNeverHit(faultRuns, sweep) ?? describeIncompleteRuns(faultRuns);
}

/** Describes a kind, or else an important API, that had planned faults of which none was hit. */
function describeFaultsNeverHit(faultRuns: FaultRun[], { apis, only }: Sweep): string | undefined {
  const advice = only
    ? "Check its api and skip."
    : "The command must do the same work in every run, so turn off any cache of test results.";
  const faults = faultRuns.map(({ fault }) => fault);
  const hitFaults = faultRuns.filter(({ result }) => result.hit).map(({ fault }) => fault);

  const hitKinds = new Set(hitFaults.map(({ kind }) => kind));
  const missedKind = faults.find(({ kind }) => !hitKinds.has(kind))?.kind;
  if (missedKind === "rebalance")
    return "no second instance of the command joined a group. Two must be able to run at once: derive ports from STEPLOG_INSTANCE, or leave rebalance out of --faults.";
  if (missedKind && hitFaults.length === 0) return `no fault matched a request. ${advice}`;
  if (missedKind) return `no ${missedKind} fault matched a request. ${advice}`;

  // The important APIs are the writes, and those that `--api` names.
  const importantApis = [...writeApis(), ...apis];
  const hitApis = new Set(hitFaults.map(({ api }) => api));
  const missed = faults.find(({ api }) => importantApis.includes(api) && !hitApis.has(api));
  return missed && `no fault on ${missed.api} matched a request. ${advice}`;
}

function describeIncompleteRuns(faultRuns: FaultRun[]): string | undefined {
  const incompleteRuns = faultRuns.filter(({ result }) => result.incomplete);
  if (incompleteRuns.length === 0) return undefined;

  const gaps = new Set(incompleteRuns.flatMap(({ verdict }) => verdict.gaps));
  return [`${counted(incompleteRuns.length, "run")} could not be judged.`, ...gaps].join(" ");
}

/** Describes a kind of which `--runs` has left out every fault. That also makes the sweep incomplete. */
function describeLeftOutKind(possible: Fault[], selected: Fault[]): string | undefined {
  const leftOut = possible.find(({ kind }) => selected.every((fault) => fault.kind !== kind));
  return leftOut && `it tried no ${leftOut.kind} fault. Raise --runs.`;
}
