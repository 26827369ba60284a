// Targets in which steplog and Apache Kafka share a cluster or a log directory.
import { join } from "node:path";
import { oracleHome, startSteplogFrom } from "../../support/processes.mjs";
import { KAFKA_PORT, type Settings, type Target, kafka } from "./target.ts";
import { COORDINATOR_PARTITIONS, createTopics } from "./topics.ts";

/** An Apache Kafka cluster whose stopped nodes can be started as steplog, with the same file, ports and directory. */
async function replaceable(binary: string, nodes: number, settings?: Settings) {
  const original = await kafka(nodes, settings);
  const replaced = new Map<number, Awaited<ReturnType<typeof startSteplogFrom>>>();
  const startAsSteplog = async (node: number) => {
    const file = join(oracleHome(), String(KAFKA_PORT), `b${node}.properties`);
    replaced.set(node, await startSteplogFrom(binary, file));
  };
  const target = (startsAsSteplog: (node: number) => boolean): Target => ({
    ...original,
    async control(action, node) {
      if (action === "start") return startsAsSteplog(node) ? startAsSteplog(node) : original.control(action, node);
      const broker = replaced.get(node);
      replaced.delete(node);
      return broker ? broker.stop(action === "kill" ? "SIGKILL" : "SIGTERM") : original.control(action, node);
    },
    pid: async (node) => replaced.get(node)?.pid ?? original.pid(node),
    async close() {
      await Promise.all([...replaced.values()].map((broker) => broker.stop("SIGKILL")));
      await original.close();
    },
  });
  return target;
}

/** One node that starts as Apache Kafka and changes its implementation at every restart. */
export async function alternating(binary: string, settings?: Settings) {
  let restarts = 0;
  return (await replaceable(binary, 1, settings))(() => (restarts += 1) % 2 === 1);
}

const KAFKA_FIRST = [1, 2, 3];
const STEPLOG_FIRST = [2, 1, 3];

/**
 * Apache Kafka as node 1 and steplog as nodes 2 and 3, all of them controllers too. One implementation leads
 * `__transaction_state` and the other the remaining topics, so every verification and marker crosses between them, and so
 * does the first failover of a partition.
 */
export async function mixedCluster(binary: string, coordinator: "kafka" | "steplog", settings?: Settings) {
  const target = (await replaceable(binary, 3, settings))((node) => node !== 1);
  for (const node of [2, 3]) {
    await target.control("stop", node);
    await target.control("start", node);
  }
  const [transactions, others] = coordinator === "kafka" ? [KAFKA_FIRST, STEPLOG_FIRST] : [STEPLOG_FIRST, KAFKA_FIRST];
  await createTopics({ ...target, replicas: transactions }, ["__transaction_state"], COORDINATOR_PARTITIONS);
  await createTopics({ ...target, replicas: others }, ["__consumer_offsets"], COORDINATOR_PARTITIONS);
  return { ...target, replicas: others };
}
