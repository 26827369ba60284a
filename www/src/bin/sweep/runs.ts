// The runs of a sweep, and what it prints about them.

import type { Finding } from "../../cluster/types.js";
import { noFindings } from "../../messages/findings.js";
import { counted } from "../../messages/plural.js";
import { UsageError, didYouMean } from "../command.js";
import type { Fault, Kind } from "./fault.js";
import { planFaults, writes } from "./plan.js";
import { type Run, tailOf, withRun } from "./run.js";
import type { Sweep } from "./settings.js";
import { type Verdict, describe, headingOf, judge } from "./verdict.js";

const OTHER_KINDS = "Only requests failed. To kill the command too, pass --faults request,crash.";
/** The requests at which each kind of fault happens. */
const APPLIES_TO: Record<Kind, string> = {
  request: "a request",
  crash: "a write or a fetch",
  reject: "a Produce or an OffsetCommit",
  rebalance: "a member of a group",
  failover: "a Produce",
};
const OWN_CHECK = "To catch lost or repeated work, pass --check with a command that fails if the result is wrong.";

/** The output of `--json`. */
export interface Summary {
  passed: boolean;
  /** What the runs did not test, if they would pass for that reason. */
  incomplete: string | null;
  /** How many faults were beyond `--runs`. */
  leftOut: number;
  runs: Verdict[];
}

type Print = (text: string) => void;

/** A run with a fault. */
interface Tried {
  fault: Fault;
  verdict: Verdict;
  isChecked: boolean;
}

export async function runSweep(sweep: Sweep, print: Print): Promise<Summary> {
  const runs: Verdict[] = [];
  async function add(run: Run, known: Finding[]): Promise<Verdict> {
    const verdict = await judge(sweep, run, known);
    runs.push(verdict);
    if (verdict.report) print([headingOf(verdict), ...describe(verdict)].join("\n  "));
    return verdict;
  }
  const finish = (incomplete: string | undefined, leftOut = 0): Summary => {
    if (incomplete) print(`The sweep is incomplete: ${incomplete}`);
    return { passed: !incomplete && runs.every(({ passed }) => passed), incomplete: incomplete ?? null, leftOut, runs };
  };

  let [all, known]: [Fault[], Finding[]] = [sweep.only ? [sweep.only] : [], []];
  if (!sweep.only) {
    console.error("Running the command without a fault");
    const first = await withRun(sweep, undefined, async (run) => (await add(run, []), run));
    checkFirst(sweep, first);
    if (!isChecked(first)) return finish("it tried no fault, because it could not check the first run.");
    [all, known] = [plan(sweep, first.requests, print), first.findings];
  }
  const faults = all.slice(0, sweep.runsMax);
  const tried: Tried[] = [];
  for (const [index, fault] of faults.entries()) {
    console.error(`[${index + 1}/${faults.length}] ${fault.text}`);
    await withRun(sweep, fault, async (run) =>
      tried.push({ fault, verdict: await add(run, known), isChecked: isChecked(run) }),
    );
  }

  const hits = tried.filter(({ verdict }) => verdict.hit);
  const failed = hits.filter(({ verdict }) => !verdict.passed).length;
  const effect = sweep.check === undefined ? "caused a finding or a failure" : "made the check fail";
  print(`${failed} of ${counted(faults.length, "fault")} ${effect}.`);
  const [unreached, leftOut] = [faults.length - hits.length, all.length - faults.length];
  if (unreached > 0) print(`${counted(unreached, "fault")} matched no request, because the runs differ.`);
  if (leftOut > 0) print(`Left out ${counted(leftOut, "fault")}. --runs ${all.length} tries all.`);
  const harm = known.filter(({ severity }) => severity === "harm").length;
  if (harm > 0) print(`The run without a fault has ${counted(harm, "finding")} of harm, which no fault is blamed for.`);
  const summary = finish(gapIn(tried, sweep), leftOut);
  if (summary.passed && sweep.check === undefined && known.length === 0) print(`${noFindings.en}\n${OWN_CHECK}`);
  if (summary.passed && sweep.check !== undefined && !sweep.only && sweep.kinds.join() === "request")
    print(OTHER_KINDS);
  return summary;
}

const isChecked = ({ check, incomplete, requests }: Run): boolean =>
  requests.size > 0 && (check !== undefined || !incomplete);

/** Throws unless the run without a fault can be swept. */
function checkFirst({ apis, isService }: Sweep, { command, check, requests }: Run): void {
  const sent = [...requests.keys()];
  if (command.failure) {
    const hint = !isService && command.failure.startsWith("did not end") ? ". If it never exits, pass --service" : "";
    const problem = `the command must succeed without a fault, but it ${command.failure}${hint}`;
    throw new UsageError(`${problem}\n${tailOf(command.output)}`.trimEnd());
  }
  if (sent.length === 0)
    throw new UsageError("the command sent no request. It must connect to the brokers in KAFKA_BOOTSTRAP_SERVERS.");
  if (check?.failure) {
    const hint = isService ? ". If the service was stopped too early, raise --idle" : "";
    throw new UsageError(`--check must succeed without a fault, but it ${check.failure}${hint}`);
  }
  const absent = apis.find((api) => !sent.includes(api));
  if (absent !== undefined)
    throw new UsageError(`--api ${absent}: the command sent only ${sent.sort().join(", ")}${didYouMean(absent, sent)}`);
}

function plan({ kinds, apis, runsMax }: Sweep, requests: Map<string, number>, print: Print): Fault[] {
  const all = planFaults(kinds, requests, apis);
  const count = [...new Set(all.map(({ api }) => api))].reduce((sum, api) => sum + (requests.get(api) ?? 0), 0);
  console.error(
    `Trying ${Math.min(all.length, runsMax)} of ${counted(all.length, "fault")} on ${counted(count, "request")}`,
  );
  for (const kind of kinds.filter((kind) => all.every((fault) => fault.kind !== kind)))
    print(`\`${kind}\` applies to none of the command's requests, and is not tried. It needs ${APPLIES_TO[kind]}.`);
  return all;
}

function gapIn(tried: Tried[], { apis }: Sweep): string | undefined {
  if (tried.length === 0) return "it tried no fault.";
  const advice = "The command must do the same work in every run, so turn off any cache of test results.";
  const hits = tried.flatMap(({ fault, verdict }) => (verdict.hit ? fault : []));
  const missedKind = tried.find(({ fault }) => hits.every(({ kind }) => kind !== fault.kind))?.fault.kind;
  if (missedKind === "rebalance")
    return "no second instance of the command joined a group. Two must be able to run at once.";
  if (missedKind) return `no ${hits.length > 0 ? `${missedKind} ` : ""}fault matched a request. ${advice}`;
  const important = [...writes(), ...apis];
  const missed = tried.find(({ fault }) => important.includes(fault.api) && hits.every(({ api }) => api !== fault.api));
  if (missed) return `no fault on ${missed.fault.api} matched a request. ${advice}`;
  const unchecked = tried.filter(({ isChecked }) => !isChecked).length;
  return unchecked > 0
    ? `${counted(unchecked, "run")} sent no request, or exceeded a limit of the findings.`
    : undefined;
}
