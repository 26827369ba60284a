// One broker beside Apache Kafka: CPU per record, throughput, latency at a fixed rate, and memory.
import { execFileSync } from "node:child_process";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { Program } from "../clients/harness/program.ts";
import { cpuMicros, residentBytes, temporaryDirectory } from "../support/processes.mjs";
import type { Row } from "./table.ts";
import { type Options, Workload, mapPair, median, pick, startBrokers } from "./workload.ts";

interface Load {
  name: string;
  what: string;
  size: number;
  partitions?: number;
  /** Scales the records of a window, so that each takes a few seconds. */
  share?: number;
  codec?: string;
}

const LOADS: Load[] = [
  { name: "1KB", what: "1,000 B", size: 1000 },
  { name: "12partitions", what: "1,000 B, 12 partitions", size: 1000, partitions: 12 },
  { name: "100B", what: "100 B", size: 100, share: 2 },
  { name: "100KB", what: "100 KB", size: 100_000, share: 0.01 },
  ...["gzip", "snappy", "lz4", "zstd"].map((codec) => ({
    name: codec,
    what: `1,000 B, ${codec}`,
    size: 1000,
    codec,
    share: 0.2,
  })),
];
export const loadNames = LOADS.map(({ name }) => name);

const PARTITIONS = 6;
const PACED = { perSecond: 10_000, records: 30_000 };
const CPU_RATIO_MAX = 0.33;

/** CPU per record of a program that only copies the requests of the last window from a socket to a file. */
async function floorMicros(workload: Workload, records: number, runs: number) {
  const directory = temporaryDirectory("bench");
  const binary = join(directory, "floor");
  const file = join(directory, "log");
  execFileSync("rustc", ["-O", "--edition=2024", "-o", binary, join(import.meta.dirname, "floor.rs")]);
  const floor = new Program([binary, file]);
  const operation = `copy ${await floor.line(0)}`;
  const costs = [];
  while (costs.length < runs) {
    costs.push((await workload.sample("ours", { operation, amount: records }, [floor.pid])).cpuMicros);
    rmSync(file);
  }
  await floor.stop();
  return median(costs);
}

export async function nativeRows(options: Options & { records: number; names: string[] }) {
  const brokers = await startBrokers(options);
  const pids = await mapPair(brokers, (broker) => broker.pid(1));
  const memory = (what: string): Row => {
    const ours = residentBytes(pids.ours) / 1e6;
    const theirs = residentBytes(pids.theirs) / 1e6;
    return { what, ours, theirs, unit: "MB", ratio: 0.05 };
  };
  const ours = cpuMicros(pids.ours) / 1000;
  const theirs = cpuMicros(pids.theirs) / 1000;
  const rows: Row[] = [
    { what: "CPU to start", ours, theirs, unit: "ms", ratio: 0.01 },
    memory("memory after the start"),
  ];
  const workload = await Workload.startJava(brokers, options);
  for (const { name, what, size, partitions = PARTITIONS, share = 1, codec = "none" } of LOADS) {
    if (!options.names.includes(name)) continue;
    const records = options.records * share;
    await workload.send(`use ${size} ${partitions} 1 acks=all compression.type=${codec}`);
    const warmUps = [await workload.warmUp("produce", records, "reset")];
    const produced = await workload.measure("produce", records, "reset");
    rows.push(
      { what: `produce, ${what}: CPU per record`, ...pick(produced, "cpuMicros"), unit: "µs", ratio: CPU_RATIO_MAX },
      { what: `produce, ${what}: throughput`, ...pick(produced, "perSecond"), unit: "/s" },
    );
    if (name === "1KB") {
      const floor = await floorMicros(workload, records, options.runs);
      rows.push(
        { what: `floor, ${what}: CPU per record, socket to file`, ours: floor, unit: "µs" },
        {
          what: `produce, ${what}: CPU over the floor`,
          ours: produced.ours.cpuMicros / floor,
          theirs: produced.theirs.cpuMicros / floor,
          unit: "×",
        },
      );
    }
    warmUps.push(await workload.warmUp("fetch", records));
    const fetched = await workload.measure("fetch", 2 * records);
    rows.push({ what: `fetch, ${what}: CPU per record`, ...pick(fetched, "cpuMicros"), unit: "µs" }, ...warmUps);
  }
  await workload.send(`use 1000 ${PARTITIONS} 1 acks=all linger.ms=0`);
  await workload.send("reset");
  const operation = `paced ${PACED.perSecond}`;
  const warmUp = await workload.warmUp(operation, PACED.records);
  const paced = await workload.measure(operation, PACED.records);
  const rate = `${PACED.perSecond.toLocaleString("en-US")} records a second`;
  rows.push(
    { what: `produce latency p50, ${rate}`, ...pick(paced, "p50Ms"), unit: "ms" },
    { what: `produce latency p99, ${rate}`, ...pick(paced, "p99Ms"), unit: "ms" },
    warmUp,
    memory("memory after the loads"),
  );
  await workload.stop();
  await mapPair(brokers, (broker) => broker.close());
  return rows;
}
