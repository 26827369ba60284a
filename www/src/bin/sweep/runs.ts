// The runs of a sweep, each on a fresh cluster, and what it prints about them.

import { writeFile } from "node:fs/promises";
import { join } from "node:path";

import type { Cluster } from "../../cluster/cluster.js";
import type { ClusterOptions, Finding, LoggedRequest } from "../../cluster/types.js";
import { listeningCluster } from "../cluster-options.js";
import { UsageError } from "../command.js";
import { type ChildResult, runChild } from "./child.js";
import { planFaults } from "./plan.js";

/** For the brokers to handle what the command sent just before its exit. */
const SETTLE_MS = 50;
const OUTPUT_LINES_SHOWN = 20;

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

interface Run extends ChildResult {
  cluster: Cluster;
  findings: Finding[];
  /** Whether the fault matched a request. */
  isHit: boolean;
}

type Verdict = "passed" | "problem" | "not-reached" | "flaky";

const counted = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? "" : "s"}`;

/** Resolves to whether every run passed. */
export async function runSweep(sweep: Sweep): Promise<boolean> {
  console.error("Running the command without a fault");
  const { apis, known } = await withRun(sweep, undefined, (run) => learn(sweep, run));
  const all = planFaults(apis);
  const faults = all.slice(0, sweep.runsMax);
  console.error(`Trying ${faults.length} of ${counted(all.length, "fault")} on ${counted(apis.length, "request")}`);
  const totals: Record<Verdict, number> = { passed: 0, problem: 0, "not-reached": 0, flaky: 0 };
  for (const [index, fault] of faults.entries()) {
    console.error(`[${index + 1}/${faults.length}] ${fault}`);
    totals[await withRun(sweep, fault, (run) => judge(sweep, fault, run, known))]++;
  }

  console.log(`${totals.problem} of ${counted(faults.length, "fault")} caused a finding or a failure.`);
  const unreached = totals["not-reached"] + totals.flaky;
  if (unreached > 0) console.log(`${counted(unreached, "fault")} matched no request, because the runs differ.`);
  if (all.length > faults.length)
    console.log(`Left out ${counted(all.length - faults.length, "fault")}. --runs ${all.length} tries all.`);
  return totals.problem + totals.flaky === 0;
}

async function withRun<T>(sweep: Sweep, fault: string | undefined, inspect: (run: Run) => Promise<T>): Promise<T> {
  const cluster = await listeningCluster({ ...sweep.cluster, record: true });
  try {
    const injected = fault === undefined ? undefined : await cluster.inject(fault);
    const env = { KAFKA_BOOTSTRAP_SERVERS: cluster.addresses.join(",") };
    const result = await runChild(sweep.command, env, sweep.timeoutMs, sweep.signal);
    await cluster.loop.sleep(SETTLE_MS);
    return await inspect({ ...result, cluster, findings: await cluster.findings(), isHit: Boolean(injected?.hits) });
  } finally {
    await cluster.close();
  }
}

/** Returns the API of each request to try, and the findings that need no fault. */
async function learn(sweep: Sweep, run: Run): Promise<{ apis: string[]; known: Finding[] }> {
  if (run.failure || run.findings.length > 0) await report(sweep, "Without a fault", run);
  if (run.failure) {
    const tail = run.output.trimEnd().split("\n").slice(-OUTPUT_LINES_SHOWN).join("\n");
    throw new UsageError(`the command must succeed without a fault, but it ${run.failure}\n${tail}`.trimEnd());
  }
  const sent = run.cluster.loop.engine.requests("").map((json) => (JSON.parse(json) as LoggedRequest).api);
  if (sent.length === 0)
    throw new UsageError("the command sent no request. It must connect to the brokers in KAFKA_BOOTSTRAP_SERVERS.");
  const absent = sweep.apis.find((api) => !sent.includes(api));
  if (absent !== undefined)
    throw new UsageError(`--api ${absent}: the command sent only ${[...new Set(sent)].sort().join(", ")}`);
  return { apis: sent.filter((api) => sweep.apis.length === 0 || sweep.apis.includes(api)), known: run.findings };
}

async function judge(sweep: Sweep, fault: string, run: Run, known: Finding[]): Promise<Verdict> {
  // By kind, because names, offsets and counts can differ between runs.
  const findings = run.findings.filter(({ kind }) => !known.some((other) => other.kind === kind));
  if (!run.failure && findings.length === 0) return run.isHit ? "passed" : "not-reached";
  await report(sweep, run.isHit ? fault : `Without a fault (${fault} matched no request)`, { ...run, findings });
  return run.isHit ? "problem" : "flaky";
}

async function report(
  { directory }: Sweep,
  heading: string,
  { cluster, failure, findings, output }: Run,
): Promise<void> {
  const words = heading.replace(/\b(api|error)=/g, "").match(/\w+/g) ?? [];
  const path = join(directory, words.join("-").toLowerCase());
  const problems = findings.map(({ kind, title, detail }) => `${kind}: ${title}. ${detail}`);
  if (failure) problems.unshift(`The command ${failure}.`);
  // A client id may have control characters.
  console.log([heading, ...problems.map((line) => line.replace(/\p{Cc}/gu, "\ufffd"))].join("\n  "));
  await cluster.saveReport(`${path}.html`);
  await writeFile(`${path}.log`, output);
  console.log(`  Report: ${path}.html\n  Output: ${path}.log`);
}
