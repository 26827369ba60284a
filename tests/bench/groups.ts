// Consumer groups beside Apache Kafka: time to the first record, and CPU per commit and rebalance as groups are added.
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { run } from "../clients/harness/program.ts";
import { KAFKA_PORT, type Target } from "../clients/harness/target.ts";
import { goProgram } from "../clients/installed.mjs";
import { oracle, oracleHome, residentBytes } from "../support/processes.mjs";
import type { Row } from "./table.ts";
import { type Options, type Pair, Workload, mapPair, median, pick, startBrokers } from "./workload.ts";

const WINDOW_MS = 1200;
/** Each of Kafka's starts takes about ten seconds with formatting. */
const STARTS_MAX = 3;

async function firstRecordRow(brokers: Pair<Target>, { runs }: Options): Promise<Row> {
  const load = goProgram("load");
  const measure = async (broker: Target) => {
    const started = performance.now();
    await broker.control("start", 1);
    assert.deepEqual(await run([load, broker.address, "first-record"]), ["first"]);
    return performance.now() - started;
  };
  const times: Pair<number>[] = [];
  while (times.length < Math.min(runs, STARTS_MAX)) {
    await brokers.ours.control("kill", 1);
    rmSync(brokers.ours.logDirectory(1), { recursive: true });
    oracle(oracleHome(), KAFKA_PORT, "disk-lost", 1);
    times.push(await mapPair(brokers, measure));
  }
  const ours = median(times.map(({ ours }) => ours));
  const theirs = median(times.map(({ theirs }) => theirs));
  return { what: "process start to the first record consumed by a group", ours, theirs, unit: "ms" };
}

export async function groupRows(options: Options) {
  const brokers = await startBrokers(options);
  const rows = [await firstRecordRow(brokers, options)];
  const cost = async (workload: Workload, operation: string, groups: string) => {
    const cpu = pick(await workload.measure(operation, WINDOW_MS), "cpuMicros");
    rows.push({
      what: `CPU per ${operation}, ${groups}`,
      ...cpu,
      unit: "µs",
    });
    return cpu;
  };

  const one = await Workload.start(brokers, "groups", 1, options);
  const hundred = await Workload.start(brokers, "groups", 100, options);
  const warmUps = [await hundred.warmUp("rebalance"), await hundred.warmUp("commit")];
  await cost(one, "commit", "1 group");
  const base = {
    commit: await cost(hundred, "commit", "100 groups"),
    rebalance: await cost(hundred, "rebalance", "100 groups"),
  };
  await Promise.all([one.stop(), hundred.stop()]);

  const thousand = await Workload.start(brokers, "groups", 1000, options);
  for (const [operation, before] of Object.entries(base)) {
    const after = await cost(thousand, operation, "1,000 groups");
    const growth = { ours: (10 * after.ours) / before.ours, theirs: (10 * after.theirs) / before.theirs };
    rows.push({
      what: `CPU for one ${operation} in every group, 1,000 over 100 groups`,
      ...growth,
      unit: "×",
    });
  }
  const memory = await mapPair(brokers, async (broker) => residentBytes(await broker.pid(1)) / 1e6);
  await thousand.stop();
  await mapPair(brokers, (broker) => broker.close());
  return [...rows, { what: "memory, 1,000 groups", ...memory, unit: "MB" }, ...warmUps];
}
