// The main loop of a sweep. It runs the command without a fault (the first run, or baseline), plans faults from the
// requests of that run, runs the command once for each fault, and prints a summary.

import { noFindings } from "../../messages/findings.js";
import { counted } from "../../messages/plural.js";
import { UsageError, didYouMean } from "../command.js";
import { type Fault, KINDS, type Kind } from "./fault.js";
import { planFaults, writes } from "./plan.js";
import { type RunResult, describe, headingOf, resultOf, statusOf } from "./result.js";
import { type Run, tailOf, withRun } from "./run.js";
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
const OWN_CHECK = "To catch lost or repeated work, pass --check with a command that fails if the result is wrong.";

/** The output of `--json`. */
export interface Summary {
  passed: boolean;
  /** Why the sweep lacks the evidence to pass, such as a kind of fault that never happened. */
  incomplete: string | null;
  /** How many faults were beyond `--runs`. */
  leftOut: number;
  /** The coverage of the faults that the first run makes possible. `null` with `--only`, which has no first run. */
  coverage: Coverage | null;
  runs: RunResult[];
}

interface Coverage {
  /** How many faults have happened. A fault that matched no request does not count. */
  tried: number;
  possible: number;
}

type Print = (text: string) => void;

interface Judged {
  run: Run;
  verdict: Verdict;
  result: RunResult;
}

/** A run with a fault. */
type Tried = Omit<Judged, "run"> & { fault: Fault };

export async function runSweep(sweep: Sweep, print: Print): Promise<Summary> {
  let first: Judged | undefined;
  let possible: Fault[] = [];
  if (sweep.only) {
    possible = [sweep.only];
  } else {
    console.error("Running the command without a fault");
    first = await runOnce(sweep, undefined, undefined, print);
    checkFirst(sweep, first.run);
    if (first.verdict.gaps.length === 0) possible = plan(sweep, first.run, print);
  }

  const selected = possible.slice(0, sweep.runsMax);
  const tried = await tryFaults(sweep, selected, first?.run, print);

  const runs = [...(first ? [first] : []), ...tried].map(({ result }) => result);
  const incomplete = gapIn(tried, first?.verdict, sweep) ?? untriedKind(possible, selected) ?? null;
  const passed = !incomplete && runs.every(({ passed }) => passed);
  const coverage = sweep.only ? null : { tried: runs.filter(({ hit }) => hit).length, possible: possible.length };
  const summary = { passed, incomplete, leftOut: possible.length - selected.length, coverage, runs };
  printSummary(sweep, summary, first?.verdict, tried, print);
  return summary;
}

/** Runs the command once for each fault. */
async function tryFaults(sweep: Sweep, faults: Fault[], baseline: Run | undefined, print: Print): Promise<Tried[]> {
  const tried: Tried[] = [];
  let ignoresSigterm = false;
  for (const [index, fault] of faults.entries()) {
    // Each further shutdown would take the whole timeout.
    if (ignoresSigterm && fault.kind === "shutdown") continue;

    console.error(`[${index + 1}/${faults.length}] ${fault.text}`);
    const { run, verdict, result } = await runOnce(sweep, fault, baseline, print);
    tried.push({ fault, verdict, result });

    if (run.ignoredSigterm) ignoresSigterm = true;
    // A surviving process could do the work of later runs.
    if (run.hasSurvivor) break;
  }
  return tried;
}

function runOnce(sweep: Sweep, fault: Fault | undefined, baseline: Run | undefined, print: Print): Promise<Judged> {
  return withRun(sweep, fault, baseline, async (run) => {
    const verdict = judge(run, baseline);
    const result = await resultOf(sweep, run, verdict);
    console.error(`  ${statusOf(result)}`);
    if (result.report) print([headingOf(result), ...describe(result)].join("\n  "));
    return { run, verdict, result };
  });
}

function printSummary(
  sweep: Sweep,
  { passed, incomplete, leftOut, coverage }: Summary,
  first: Verdict | undefined,
  tried: Tried[],
  print: Print,
): void {
  const { findings = [], harm = [] } = first ?? {};
  const failed = tried.filter(({ result, verdict }) => result.hit && verdict.status === "failed").length;
  const stopped = tried.filter(({ verdict }) => verdict.hasStoppedConsumer).length;
  const movedBack = tried.filter(({ verdict }) => verdict.harm.includes("commit-moved-back")).length;
  const effects = [sweep.check === undefined ? "caused a finding or a failure" : "made the check fail"];
  if (sweep.check !== undefined && sweep.isStrict) {
    if (stopped > 0) effects.push("stopped a consumer");
    if (movedBack > 0) effects.push("moved a committed offset back");
  }

  if (tried.length > 0) print(`${failed} of ${counted(tried.length, "fault")} ${effects.join(" or ")}.`);
  const unreached = tried.filter(({ result }) => !result.hit).length;
  if (unreached > 0 && !sweep.only)
    print(`${counted(unreached, "fault")} matched no request, because the runs differ.`);

  if (coverage && coverage.possible > 0)
    print(describeCoverage(coverage) + (leftOut > 0 ? ` --runs ${coverage.possible} tries all.` : ""));
  if (incomplete) print(`The sweep is incomplete: ${incomplete}`);
  if (passed && sweep.check === undefined && findings.length + harm.length === 0)
    print(`${noFindings.en}\n${OWN_CHECK}`);
  if (passed && stopped > 0)
    print(`${counted(stopped, "fault")} stopped a consumer of the service. Pass --strict to fail the sweep on that.`);
  if (passed && !sweep.isStrict && movedBack > 0)
    print(`${counted(movedBack, "fault")} moved a committed offset back. Pass --strict to fail the sweep on that.`);
  if (harm.length > 0) {
    const consequence = sweep.isStrict ? "That fails the sweep." : "Pass --strict to fail the sweep on that.";
    print(`The run without a fault has harm: ${harm.join(", ")}. ${consequence}`);
  }

  const others = KINDS.filter((kind) => !sweep.kinds.includes(kind));
  if (others.length > 0 && !sweep.only)
    print(`Kinds of fault that were not tried: ${others.join(", ")}. --faults all tries every kind that applies.`);
}

/** It rounds down, so that only a sweep of all faults says 100%. */
function describeCoverage({ tried, possible }: Coverage): string {
  const percent = Math.floor((100 * tried) / possible);
  const share = percent === 0 && tried > 0 ? "under 1%" : `${percent}%`;
  return `Tried ${tried} of ${counted(possible, "possible fault")} (${share}).`;
}

/** Throws unless the run without a fault can be swept. */
function checkFirst({ apis, isService }: Sweep, { command, check, requests }: Run): void {
  const sent = [...requests.keys()];
  if (command.failure) {
    const hint = !isService && command.failure.startsWith("did not end") ? ". If it never exits, pass --service" : "";
    const problem = `the command must succeed without a fault, but it ${command.failure}${hint}`;
    throw new UsageError(`${problem}\n${tailOf(command.output)}`.trimEnd());
  }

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

function plan({ kinds, unavailable, apis, runsMax }: Sweep, first: Run, print: Print): Fault[] {
  const available = kinds.filter((kind) => !unavailable.has(kind));
  const all = planFaults(available, first, apis);

  const count = [...new Set(all.map(({ api }) => api))].reduce((sum, api) => sum + (first.requests.get(api) ?? 0), 0);
  console.error(
    `Trying ${Math.min(all.length, runsMax)} of ${counted(all.length, "fault")} on ${counted(count, "request")}`,
  );

  for (const [kind, reason] of unavailable)
    if (kinds.includes(kind)) print(`\`${kind}\` is not tried, because ${reason}.`);
  for (const kind of available.filter((kind) => all.every((fault) => fault.kind !== kind)))
    print(`\`${kind}\` applies to none of the command's requests, and is not tried. It needs ${APPLIES_TO[kind]}.`);
  return all;
}

/** Why the runs with a fault leave the sweep incomplete, if they do. */
function gapIn(tried: Tried[], first: Verdict | undefined, { apis, only }: Sweep): string | undefined {
  if (tried.length === 0) return ["it tried no fault.", ...(first?.gaps ?? [])].join(" ");

  const advice = only
    ? "Check its api and skip."
    : "The command must do the same work in every run, so turn off any cache of test results.";
  const injected = tried.filter(({ result }) => result.hit).map(({ fault }) => fault);
  const injectedKinds = new Set(injected.map(({ kind }) => kind));
  const injectedApis = new Set(injected.map(({ api }) => api));

  const missedKind = tried.find(({ fault }) => !injectedKinds.has(fault.kind))?.fault.kind;
  if (missedKind === "rebalance")
    return "no second instance of the command joined a group. Two must be able to run at once: derive ports from STEPLOG_INSTANCE.";
  if (missedKind) return `no ${injected.length > 0 ? `${missedKind} ` : ""}fault matched a request. ${advice}`;

  const importantApis = [...writes(), ...apis];
  const missed = tried.find(({ fault }) => importantApis.includes(fault.api) && !injectedApis.has(fault.api));
  if (missed) return `no fault on ${missed.fault.api} matched a request. ${advice}`;

  const unjudged = tried.filter(({ result }) => result.incomplete);
  if (unjudged.length === 0) return undefined;

  const gaps = new Set(unjudged.flatMap(({ verdict }) => verdict.gaps));
  return [`${counted(unjudged.length, "run")} could not be judged.`, ...gaps].join(" ");
}

/** Why the sweep is incomplete, if `--runs` has left out every fault of a kind. */
function untriedKind(possible: Fault[], selected: Fault[]): string | undefined {
  const untried = possible.find(({ kind }) => selected.every((fault) => fault.kind !== kind));
  return untried && `it tried no ${untried.kind} fault. Raise --runs.`;
}
