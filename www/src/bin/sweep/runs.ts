// The runs of a sweep, each on a fresh cluster, and what it prints about them.

import { writeFile } from "node:fs/promises";
import { join } from "node:path";

import type { Cluster } from "../../cluster/cluster.js";
import { type Examination, examine } from "../../cluster/recording.js";
import type { ClusterOptions, Finding } from "../../cluster/types.js";
import { messageOf } from "../../error-message.js";
import { noFindings } from "../../messages/findings.js";
import { listeningCluster } from "../cluster-options.js";
import { UsageError, didYouMean } from "../command.js";
import { type ChildResult, runChild } from "./child.js";
import { WRITES, planFaults } from "./plan.js";

/** For the brokers to handle what the command sent just before its exit. */
const SETTLE_MS = 50;
const OUTPUT_LINES_SHOWN = 20;
const OWN_CHECK = "To catch a send that was given up, make the command read its records back, and fail without them.";

export interface Sweep {
  command: string[];
  cluster: ClusterOptions;
  /** Empty for all. */
  apis: string[];
  runsMax: number;
  timeoutMs: number;
  directory: string;
  signal: AbortSignal;
}

interface Run extends ChildResult, Examination {
  cluster: Cluster;
  /** How many of each API. */
  requests: Map<string, number>;
  /** Whether the fault matched a request. */
  isHit: boolean;
}

/** Of a run with a fault. */
interface Result {
  api: string;
  isHit: boolean;
  hasProblem: boolean;
  isComplete: boolean;
}

const sum = (numbers: Iterable<number>): number => [...numbers].reduce((a, b) => a + b, 0);
const counted = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? "" : "s"}`;

/** Resolves to whether the sweep is complete and every run passed. */
export async function runSweep(sweep: Sweep): Promise<boolean> {
  console.error("Running the command without a fault");
  const first = await withRun(sweep, undefined, (run) => checkFirst(sweep, run));
  if (first.incomplete) {
    console.log("The sweep is incomplete: it tried no fault, because it could not check the first run.");
    return false;
  }
  const requests = new Map([...first.requests].filter(([api]) => sweep.apis.length === 0 || sweep.apis.includes(api)));
  const all = planFaults(requests);
  const faults = all.slice(0, sweep.runsMax);
  console.error(
    `Trying ${faults.length} of ${counted(all.length, "fault")} on ${counted(sum(requests.values()), "request")}`,
  );
  const results: Result[] = [];
  for (const [index, { api, text }] of faults.entries()) {
    console.error(`[${index + 1}/${faults.length}] ${text}`);
    results.push({ api, ...(await withRun(sweep, text, (run) => judge(sweep, text, run, first.findings))) });
  }

  const hits = results.filter(({ isHit }) => isHit);
  const problems = hits.filter(({ hasProblem }) => hasProblem).length;
  console.log(`${problems} of ${counted(faults.length, "fault")} caused a finding or a failure.`);
  const unreached = faults.length - hits.length;
  if (unreached > 0) console.log(`${counted(unreached, "fault")} matched no request, because the runs differ.`);
  if (all.length > faults.length)
    console.log(`Left out ${counted(all.length - faults.length, "fault")}. --runs ${all.length} tries all.`);
  const gap = gapIn(results, sweep);
  if (gap) console.log(`The sweep is incomplete: ${gap}`);
  const hasPassed = !gap && !results.some(({ hasProblem }) => hasProblem);
  if (hasPassed && first.findings.length === 0) console.log(`${noFindings.en}\n${OWN_CHECK}`);
  return hasPassed;
}

/** What the runs did not test, if they would pass for that reason. */
function gapIn(results: Result[], { apis }: Sweep): string | undefined {
  const advice = "The command must do the same work in every run, so turn off any cache of test results.";
  const hit = new Set(results.filter(({ isHit }) => isHit).map(({ api }) => api));
  if (hit.size === 0) return `no fault matched a request. ${advice}`;
  const missed = results.find(({ api }) => !hit.has(api) && [...WRITES, ...apis].includes(api));
  if (missed) return `no fault on ${missed.api} matched a request. ${advice}`;
  const unchecked = results.filter(({ isComplete }) => !isComplete).length;
  return unchecked > 0
    ? `${counted(unchecked, "run")} sent no request, or exceeded a limit of the findings.`
    : undefined;
}

async function withRun<T>(sweep: Sweep, fault: string | undefined, inspect: (run: Run) => Promise<T>): Promise<T> {
  const cluster = await listeningCluster({ ...sweep.cluster, record: true });
  try {
    const injected = fault === undefined ? undefined : await cluster.inject(fault);
    const env = { KAFKA_BOOTSTRAP_SERVERS: cluster.addresses.join(",") };
    const result = await runChild(sweep.command, env, sweep.timeoutMs, sweep.signal);
    await cluster.loop.sleep(SETTLE_MS);
    const { engine } = cluster.loop;
    const requests = new Map(engine.requestCounts().map(({ api, count }) => [api, count]));
    return await inspect({ ...result, ...examine(engine), cluster, requests, isHit: Boolean(injected?.hits) });
  } finally {
    await cluster.close();
  }
}

/** Rejects unless the run without a fault can be swept. */
async function checkFirst(sweep: Sweep, run: Run): Promise<Run> {
  if (!run.hasStarted) throw new UsageError(`\`${sweep.command[0]}\` ${run.failure}.`);
  if (run.failure || run.incomplete || run.findings.length > 0) await report(sweep, "Without a fault", run);
  if (run.failure) {
    const tail = run.output.trimEnd().split("\n").slice(-OUTPUT_LINES_SHOWN).join("\n");
    throw new UsageError(`the command must succeed without a fault, but it ${run.failure}\n${tail}`.trimEnd());
  }
  const sent = [...run.requests.keys()];
  if (sent.length === 0)
    throw new UsageError("the command sent no request. It must connect to the brokers in KAFKA_BOOTSTRAP_SERVERS.");
  const absent = sweep.apis.find((api) => !sent.includes(api));
  if (absent !== undefined)
    throw new UsageError(`--api ${absent}: the command sent only ${sent.sort().join(", ")}${didYouMean(absent, sent)}`);
  return run;
}

async function judge(sweep: Sweep, fault: string, run: Run, known: Finding[]): Promise<Omit<Result, "api">> {
  // By kind, because names and offsets can differ between runs. Batching depends on timing, and not on a fault.
  const total = (findings: Finding[], kind: string): number =>
    sum(findings.map((one) => (one.kind === kind ? one.count : 0)));
  const findings = run.findings.filter(
    ({ kind }) => kind !== "one-record-per-request" && total(run.findings, kind) > total(known, kind),
  );
  const hasProblem = run.failure !== undefined || findings.length > 0;
  if (hasProblem || run.incomplete)
    await report(sweep, run.isHit ? fault : `Without a fault (${fault} matched no request)`, { ...run, findings });
  return { isHit: run.isHit, hasProblem, isComplete: !run.incomplete && run.requests.size > 0 };
}

async function report(
  { directory }: Sweep,
  heading: string,
  { cluster, failure, findings, incomplete, output }: Run,
): Promise<void> {
  const words = heading.replace(/\b(api|error)=/g, "").match(/\w+/g) ?? [];
  const path = join(directory, words.join("-").toLowerCase());
  const problems = findings.map(({ kind, title, detail }) => `${kind}: ${title}. ${detail}`);
  if (failure) problems.unshift(`The command ${failure}.`);
  if (incomplete) problems.push(incomplete);
  // A client id may have control characters.
  console.log([heading, ...problems.map((line) => line.replace(/\p{Cc}/gu, "\ufffd"))].join("\n  "));
  try {
    await cluster.saveReport(`${path}.html`);
    await writeFile(`${path}.log`, output);
  } catch (cause) {
    throw new UsageError(`--reports ${directory}: ${messageOf(cause)}`, { cause });
  }
  console.log(`  Report: ${path}.html\n  Output: ${path}.log`);
}
