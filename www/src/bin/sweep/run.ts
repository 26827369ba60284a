// One run of a sweep, on a fresh cluster: `--setup`, the command with at most one fault, and `--check`.
// It collects the evidence that verdict.ts judges. The baseline is the sweep's first run, which has no fault.

import type { Finding } from "../../../pkg/steplog.js";
import type { WasmCluster } from "../../cluster/cluster.js";
import { examine } from "../../cluster/recording.js";
import { listeningCluster } from "../cluster-options.js";
import { UsageError } from "../command.js";
import { type ControlServer, serveControl } from "../control-socket.js";
import { Application, SETTLE_MS } from "./application.js";
import { type Outcome, runToEnd } from "./child.js";
import type { Fault } from "./fault.js";
import type { Step } from "./history.js";
import { Injection } from "./injection.js";
import type { Consumers } from "./polling.js";
import type { Sweep } from "./settings.js";
import type { Evidence } from "./verdict.js";
import { type Target, type Workload, writesByTopic } from "./workload.js";

const OUTPUT_LINES_SHOWN = 20;

export interface Run extends Evidence, Workload {
  fault: Fault | undefined;
  cluster: WasmCluster;
  command: Outcome;
  check: Outcome | undefined;
  seconds: number;
  /** The consumers that still polled at its end. Undefined unless the command is a service. */
  polling: Consumers | undefined;
  /** The texts of the faults that a test has injected, and that have neither happened nor been cancelled. */
  unusedTestFaults: string[];
  /** The fault, and what followed it. Empty unless the fault has happened. */
  steps: Step[];
  /** The findings, with their times in the recording that a report replays. */
  recordedFindings: Finding[];
  /** When the command had ended, on a report's timeline. */
  endUs: number;
}

export const tailOf = (output: string): string => output.trimEnd().split("\n").slice(-OUTPUT_LINES_SHOWN).join("\n");

/** Makes one run, and passes it to `inspect`. The cluster is open until that resolves. */
export async function withRun<T>(
  sweep: Sweep,
  fault: Fault | undefined,
  baseline: Run | undefined,
  inspect: (run: Run) => Promise<T>,
): Promise<T> {
  const begun = performance.now();
  const cluster = await listeningCluster({ ...sweep.cluster, record: true }, sweep.addresses);
  const control = await serveControl(cluster);
  try {
    const run = await execute(sweep, fault, baseline, cluster, control);
    return await inspect({ ...run, fault, cluster, seconds: (performance.now() - begun) / 1000 });
  } finally {
    control.close();
    await cluster.close();
  }
}

/** Runs the set-up, the command and the check on a cluster. */
async function execute(
  sweep: Sweep,
  fault: Fault | undefined,
  baseline: Run | undefined,
  cluster: WasmCluster,
  control: ControlServer,
): Promise<Omit<Run, "fault" | "cluster" | "seconds">> {
  const { timeoutMs, signal, isService, isStrict, allowed } = sweep;
  const env = { KAFKA_BOOTSTRAP_SERVERS: cluster.addresses.join(","), ...control.env };
  const { engine } = cluster.loop;
  const application = new Application(sweep, cluster, env, baseline?.polling);
  if (sweep.setup !== undefined) {
    const { failure, output } = await runToEnd(sweep.setup, env, timeoutMs, signal);
    if (failure) throw new UsageError(`--setup ${failure}\n${tailOf(output)}`.trimEnd());
    await application.expireMembers();
  }
  const setupRequests = countRequests(cluster);
  engine.resetTraffic();

  await using injection = fault && (await Injection.arm(fault, cluster, sweep));
  // A Node service exits with 0 once its consumer has stopped, and a supervisor would start it again.
  // So the sweep does that too, unless the service had no active group at the end of the run without a fault either.
  const restartsOnSuccess = isService && baseline?.activeGroups !== 0;
  // The exit code of a test is its verdict. A second attempt would have no fault, and so would hide a failure.
  const setupHelpers = control.helperCount();
  const isTest = (): boolean => control.helperCount() > setupHelpers;
  const mayRestart = (): boolean => isService || (sweep.check !== undefined && !isTest());
  const command = await application.run(injection, { mayRestart, restartsOnSuccess });
  await cluster.loop.sleep(SETTLE_MS);
  await injection?.disarm(application, sweep);

  // The evidence is collected now, so that it has none of the check's requests.
  const requests = countRequests(cluster, setupRequests);
  const examination = examine(engine);
  const traffic = engine.traffic();
  const { hadError, restarts, hasSurvivor, ignoredSigterm, wasEnded, activeGroups } = application;
  const beforeCheck = {
    deliveries: engine.deliveries(),
    recordedFindings: engine.findings(),
    endUs: engine.timelineUs(),
    unusedTestFaults: control.unusedFaults(),
    // The topics are needed only to plan the faults, which is done from the run without a fault.
    topics: fault ? [] : await topicsOf(sweep, cluster, requests),
    unrepeatedError: await injection?.unrepeatedError(),
  };

  // A run with a surviving process is incomplete in any case, so it gets no check.
  let check;
  if (sweep.check !== undefined && !hasSurvivor) {
    await application.expireMembers();
    check = await runToEnd(sweep.check, env, timeoutMs, signal);
  }

  return {
    ...examination,
    ...beforeCheck,
    steps: injection?.isHit ? application.steps : [],
    command,
    check,
    requests,
    traffic,
    restarts,
    hasSurvivor,
    ignoredSigterm,
    wasEnded,
    activeGroups,
    polling: application.polling,
    stoppedConsumers: application.stoppedConsumers,
    mayHaveStopped: application.mayHaveStopped,
    firstRestartUs: application.firstRestartUs,
    isService,
    isStrict,
    allowed,
    hadError,
    isHit: injection?.isHit ?? false,
  };
}

/** How many requests of each API the cluster has had since the counts `before`. An API without any is left out. */
function countRequests({ loop }: WasmCluster, before?: Map<string, number>): Map<string, number> {
  const counts = new Map<string, number>();
  for (const { api, count } of loop.engine.requestCounts()) {
    const added = count - (before?.get(api) ?? 0);
    if (added > 0) counts.set(api, added);
  }
  return counts;
}

/** The command's Produce requests, divided by topic. */
async function topicsOf(sweep: Sweep, cluster: WasmCluster, requests: Map<string, number>): Promise<Target[]> {
  const logged = (await cluster.requests({ api: "Produce" })).map(({ topics }) => topics);
  const declared = sweep.cluster.topics.map(({ name }) => name);
  return writesByTopic(requests.get("Produce") ?? 0, logged, declared);
}
