// What three brokers cost together, ours beside Apache Kafka 4.3.0, alternated in one run and driven by the same client; and how long
// nothing is acknowledged when a leader dies.
import { spawn } from "node:child_process";
import { join } from "node:path";
import {
  cpuMicros,
  java,
  javaCommand,
  oracle,
  oracleHome,
  residentBytes,
  startCluster,
  startKafkaCluster,
  temporaryDirectory,
} from "../support/processes.mjs";

const IDLE_MS = 20_000;
/** As for one broker: words and numbers. */
const RECORD_BYTES = 1024;

const median = (values) => values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)];
const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

/** One life of a cluster. */
async function measure(which, binary, records) {
  const cluster =
    which === "kafka"
      ? startKafkaCluster({})
      : await startCluster({ binary, directory: join(temporaryDirectory("bench"), "cluster") });
  const tool = (...args) =>
    oracle(oracleHome(), 0, "tool", args[0], "--bootstrap-server", cluster.address, ...args.slice(1));
  const pids = [...(await cluster.pids()).values()];
  const all = (of) => pids.map(of).reduce((sum, value) => sum + value, 0);

  // The first seconds are the start's.
  await sleep(10_000);
  const before = all(cpuMicros);
  await sleep(IDLE_MS);
  const idle = ((all(cpuMicros) - before) / (IDLE_MS * 1000)) * 100;

  tool("topics", "--create", "--topic", "load", "--partitions", "3", "--replication-factor", "3");
  const produce = (count) => {
    const before = all(cpuMicros);
    const { records: done } = java(
      "tests/bench/Load.java",
      "produce",
      cluster.address,
      "load",
      count,
      RECORD_BYTES,
      "acks=all",
    );
    if (done < count) throw new Error(`${which}: ${done} of ${count} records were acknowledged`);
    return (all(cpuMicros) - before) / done;
  };
  // A JVM compiles while it is new; what it costs then is not what it costs all day.
  produce(Math.ceil(records / 5));
  const result = { idle, produce: produce(records), bytes: all(residentBytes) };
  result.failoverMs = await failover(cluster, tool);
  await cluster.stop();
  console.error(`${which}, three brokers: ${JSON.stringify(result)}`);
  return result;
}

/** The longest time without an acknowledgement when the leader of a partition is killed that does not lead the quorum. */
async function failover(cluster, tool) {
  const controller = Number(/LeaderId:\s+(\d+)/.exec(tool("metadata-quorum", "describe", "--status"))[1]);
  const replicas = [1, 2, 3].map((at) => ((controller + at - 1) % 3) + 1);
  tool("topics", "--create", "--topic", "failover", "--replica-assignment", replicas.join(":"));
  const [program, args] = javaCommand(
    "tests/bench/Load.java",
    "gap",
    cluster.address,
    "failover",
    2500,
    100,
    "acks=all",
  );
  const client = spawn(program, args, { stdio: ["ignore", "pipe", "inherit"] });
  let told = "";
  const begun = new Promise((resolve) =>
    client.stdout.setEncoding("utf8").on("data", (text) => resolve((told += text))),
  );
  const ended = new Promise((resolve) => client.once("close", resolve));
  await begun;
  await sleep(3000);
  await cluster.ask(`kill ${replicas[0]}`);
  await ended;
  return JSON.parse(told.trim().split("\n").at(-1)).ms;
}

/** Rows as `nativeRows` gives them. */
export async function clusterRows({ binary, runs, records }) {
  const results = { steplog: [], kafka: [] };
  for (let run = 0; run < runs; run += 1)
    for (const which of run % 2 === 0 ? ["steplog", "kafka"] : ["kafka", "steplog"])
      results[which].push(await measure(which, binary, records));
  const row = (what, unit, of, goal) => {
    const [ours, theirs] = ["steplog", "kafka"].map((which) => median(results[which].map(of)));
    return { what, ours, theirs, unit, ...goal };
  };
  return [
    row("three brokers: CPU per record, produce, acks=all", "µs", ({ produce }) => produce, { ratio: 0.5 }),
    row("three brokers: CPU while idle", "% of a core", ({ idle }) => idle, { ratio: 0.5 }),
    row("three brokers: memory", "MB", ({ bytes }) => bytes / 1e6, { ratio: 0.1 }),
    row("no acknowledgement after a leader's death", "s", ({ failoverMs }) => failoverMs / 1000, { ratio: 1.1 }),
  ];
}
