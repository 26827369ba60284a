// Three brokers beside three of Apache Kafka: the cost of replication and of idling, and the outage after a leader's crash.
import { setTimeout as sleep } from "node:timers/promises";
import type { Target } from "../clients/harness/target.ts";
import { cpuMicros, oracle, oracleHome, residentBytes } from "../support/processes.mjs";
import type { Row } from "./table.ts";
import { type Options, SIDES, Workload, mapPair, pick, pidsOf, startBrokers, total } from "./workload.ts";

const IDLE_MS = 15_000;
/** A replicated record takes longer, so a window has fewer. */
const RECORDS_SHARE = 0.3;
const FAILOVER = { perSecond: 100, records: 500, killAfterMs: 3000 };

/** The longest wait for an acknowledgement when a partition's leader is killed. That node does not lead the quorum. */
async function failoverSeconds(workload: Workload, side: "ours" | "theirs", cluster: Target) {
  const describe = ["tool", "metadata-quorum", "--bootstrap-server", cluster.address, "describe", "--status"];
  const controller = Number(/LeaderId:\s+(\d+)/.exec(oracle(oracleHome(), 0, ...describe))?.[1]);
  const [leader = 1, ...followers] = [0, 1, 2].map((at) => ((controller + at) % 3) + 1);
  const operation = `paced ${FAILOVER.perSecond}`;
  await workload.sample(side, { operation, amount: 1, before: `reset ${[leader, ...followers].join(":")}` });
  const [{ maxMs }] = await Promise.all([
    workload.sample(side, { operation, amount: FAILOVER.records }, []),
    sleep(FAILOVER.killAfterMs).then(() => cluster.control("kill", leader)),
  ]);
  return maxMs / 1000;
}

export async function clusterRows(options: Options & { records: number }): Promise<Row[]> {
  const clusters = await startBrokers(options, 3);
  const pids = await mapPair(clusters, pidsOf);
  const workload = await Workload.startJava(clusters, options);
  const records = options.records * RECORDS_SHARE;
  await workload.send("use 1000 6 3 acks=all");
  const warmUp = await workload.warmUp("produce", records, "reset");
  const produced = await workload.measure("produce", records, "reset");

  const before = await mapPair(pids, async (own) => total(own, cpuMicros));
  await sleep(IDLE_MS);
  const idle = await mapPair(SIDES, async (side) => (total(pids[side], cpuMicros) - before[side]) / (IDLE_MS * 10));
  const memory = await mapPair(pids, async (own) => total(own, residentBytes) / 1e6);

  await workload.send("use 100 1 3 acks=all");
  const failover = await mapPair(SIDES, (side) => failoverSeconds(workload, side, clusters[side]));
  await workload.stop();
  await mapPair(clusters, (cluster) => cluster.close());
  return [
    { what: "three brokers, produce: CPU per record", ...pick(produced, "cpuMicros"), unit: "µs", ratio: 0.33 },
    { what: "three brokers, produce: throughput", ...pick(produced, "perSecond"), unit: "/s" },
    { what: "three brokers: CPU while idle", ...idle, unit: "% of a core" },
    { what: "three brokers: memory", ...memory, unit: "MB", ratio: 0.05 },
    { what: "no acknowledgement after a leader's crash", ...failover, unit: "s" },
    warmUp,
  ];
}
