// Storage beside Apache Kafka, on the same files: recovery, compaction, dump-log, and starting with many partitions.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, existsSync, readFileSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import kafkajs from "kafkajs";
import { type Command, eventually, run } from "../clients/harness/program.ts";
import { kcat } from "../clients/harness/topics.ts";
import { type Implementation, StandaloneNode, kafkaCommand } from "../oracle/standalone.ts";
import { temporaryDirectory } from "../support/processes.mjs";
import type { Row } from "./table.ts";
import { type Options, type Pair, mapPair, median } from "./workload.ts";

const GIB = 2 ** 30;
const RECORD_BYTES = 200;
/** How often each key is written to the large log. The small log has a quarter of the writes, and the same keys. */
const PASSES = 16;
const SEGMENTS = 8;
const TOPIC = "large";
/** Each of Kafka's starts takes several seconds. */
const RUNS_MAX = 3;
const POLL_MS = 5;
const IMPLEMENTATIONS: Pair<Implementation> = { ours: "steplog", theirs: "kafka" };

type Measured = { ms: number; peakMb: number };

function peakMb(pid: number) {
  const status = existsSync(`/proc/${pid}`) ? readFileSync(`/proc/${pid}/status`, "utf8") : "";
  return (Number(/^VmHWM:\s+(\d+)/m.exec(status)?.[1] ?? 0) * 1024) / 1e6;
}

/** The medians of alternating runs. */
async function compare(runs: number, measure: (implementation: Implementation) => Promise<Measured>) {
  const all: Pair<Measured>[] = [];
  while (all.length < Math.min(runs, RUNS_MAX)) all.push(await mapPair(IMPLEMENTATIONS, measure));
  const medians = (key: keyof Measured) => ({
    ours: median(all.map(({ ours }) => ours[key])),
    theirs: median(all.map(({ theirs }) => theirs[key])),
  });
  return { ms: medians("ms"), peakMb: medians("peakMb") };
}

const perGib = ({ ours, theirs }: Pair<number>, bytes: number) => ({
  ours: (ours * GIB) / bytes,
  theirs: (theirs * GIB) / bytes,
  unit: "ms/GiB",
});

/** The end offsets of a topic, by one ListOffsets v1 request. A client library would add its own back-off to the time. */
async function endOffsets(node: StandaloneNode, topic: string, partitions: number) {
  const int32 = (value: number) => Buffer.from(new Int32Array([value]).buffer).reverse();
  const latest = Array.from({ length: partitions }, (_, index) => [int32(index), int32(-1), int32(-1)]);
  const header = [Buffer.from([0, 2, 0, 1]), int32(0), Buffer.from([0, 0])];
  const topics = [int32(1), Buffer.from([0, topic.length]), Buffer.from(topic), int32(partitions), ...latest.flat()];
  const request = Buffer.concat([...header, int32(-1), ...topics]);
  const [host = "", port] = node.address.split(":");
  const socket = connect(Number(port), host);
  socket.write(Buffer.concat([int32(request.length), request]));
  let response = Buffer.alloc(0);
  for await (const chunk of socket) {
    response = Buffer.concat([response, chunk]);
    if (response.length >= 4 && response.length >= 4 + response.readInt32BE(0)) break;
  }
  // An entry has the partition, an error code, a timestamp and the offset.
  const entries = response.subarray(18 + topic.length);
  return latest.map((_, index) => {
    assert.equal(entries.readInt16BE(22 * index + 4), 0, `the error code of ${topic}-${index}`);
    return Number(entries.readBigInt64BE(22 * index + 14));
  });
}

/** Waits until all partitions of the topics are served, and returns the number of their records. */
async function served(node: StandaloneNode, topics: string[], partitions = 1) {
  let records = 0;
  for (const topic of topics) {
    const offsets = await eventually(() => (node.assertRunning(), endOffsets(node, topic, partitions)), POLL_MS);
    records += offsets.reduce((sum, offset) => sum + offset, 0);
  }
  return records;
}

async function timeStart(node: StandaloneNode, implementation: Implementation, ready: () => Promise<unknown>) {
  node.implementation = implementation;
  const started = performance.now();
  await node.control("start");
  await ready();
  return { ms: performance.now() - started, peakMb: peakMb(await node.pid()) };
}

/** A file of `key:value` lines for kcat, each with another key. */
function inputFile(records: number) {
  const path = join(temporaryDirectory("storage"), "records");
  const line = (key: number) => `${key}:`.padEnd(RECORD_BYTES - 1, `${key} `) + "\n";
  writeFileSync(path, Array.from({ length: records }, (_, key) => line(key)).join(""));
  return path;
}

/** Produces in batches of the Java producer's size. */
const produceFile = (node: StandaloneNode, topic: string, path: string) =>
  run(kcat(node, "-P", "-t", topic, "-K:", "-X", "batch.size=16384", "-l", path));

async function startEmpty(binary: string) {
  const node = await StandaloneNode.format(binary, { "log.cleaner.backoff.ms": 20 });
  await node.control("start");
  await eventually(() => (node.assertRunning(), run(kcat(node, "-L"))));
  return node;
}

/** One partition that steplog wrote. Every measurement starts from a fresh copy, which is in the page cache. */
class LargeLog {
  readonly #original = join(temporaryDirectory("storage"), "log");

  private constructor(
    readonly node: StandaloneNode,
    readonly records: number,
  ) {}

  static async write(binary: string, bytes: number, passes: number) {
    const keys = Math.round(bytes / PASSES / RECORD_BYTES);
    const log = new LargeLog(await startEmpty(binary), keys * passes);
    await log.node.createTopic(TOPIC, 1, { "segment.bytes": Math.round(bytes / SEGMENTS) });
    const input = inputFile(keys);
    for (let pass = 0; pass < passes; pass++) await produceFile(log.node, TOPIC, input);
    await log.node.control("stop");
    cpSync(log.node.logDirectory(), log.#original, { recursive: true });
    return log;
  }

  get segments() {
    const directory = join(this.#original, `${TOPIC}-0`);
    const names = readdirSync(directory).filter((name) => name.endsWith(".log"));
    return names.toSorted().map((name) => join(directory, name));
  }

  /** Without the marker of a clean shutdown and the recovery points, every batch is checked. */
  async start(implementation: Implementation, { recover }: { recover: boolean }) {
    const directory = this.node.logDirectory();
    await this.node.control("kill");
    rmSync(directory, { recursive: true });
    cpSync(this.#original, directory, { recursive: true });
    if (recover)
      for (const name of [".kafka_cleanshutdown", "recovery-point-offset-checkpoint"]) rmSync(join(directory, name));
    // Otherwise the broker's first fsync would pay for the copy.
    await run(["sync", "--file-system", directory]);
    const ready = async () => assert.equal(await served(this.node, [TOPIC]), this.records);
    return timeStart(this.node, implementation, ready);
  }

  /** From the change of cleanup.policy on the running node until all but the active segment is checkpointed as clean. */
  async compact(): Promise<Measured> {
    const activeBase = Number(/(\d+)\.log$/.exec(String(this.segments.at(-1)))?.[1]);
    const checkpoint = join(this.node.logDirectory(), "cleaner-offset-checkpoint");
    const configEntries = [{ name: "cleanup.policy", value: "compact" }];
    const resources = [{ type: kafkajs.ConfigResourceTypes.TOPIC, name: TOPIC, configEntries }];
    let started = 0;
    await this.node.withAdmin((admin) => {
      started = performance.now();
      return admin.alterConfigs({ resources, validateOnly: false });
    });
    const cleaned = new RegExp(`^${TOPIC} 0 ${activeBase}$`, "m");
    await eventually(() => assert.match(readFileSync(checkpoint, "utf8"), cleaned), POLL_MS);
    return { ms: performance.now() - started, peakMb: peakMb(await this.node.pid()) };
  }

  async remove() {
    await this.node.close();
    for (const directory of [this.#original, this.node.logDirectory()]) rmSync(directory, { recursive: true });
  }
}

const sizeOf = (paths: string[]) => paths.reduce((sum, path) => sum + statSync(path).size, 0);

/** Runs a command whose output is discarded. */
async function timeCommand([file = "", ...args]: Command): Promise<Measured> {
  const started = performance.now();
  const child = spawn(file, args, { stdio: "ignore" });
  let peak = 0;
  const sampler = setInterval(() => (peak = Math.max(peak, peakMb(Number(child.pid)))), POLL_MS);
  const [code] = await once(child, "exit");
  clearInterval(sampler);
  assert.equal(code, 0, `${file} ${args.join(" ")}`);
  return { ms: performance.now() - started, peakMb: peak };
}

function memoryRows(what: string, small: number, large: Pair<number>, sizes: [string, string]): Row[] {
  return [
    { what: `peak memory, ${what}, ${sizes[0]}`, ours: small, unit: "MB" },
    { what: `peak memory, ${what}, ${sizes[1]}`, ...large, unit: "MB" },
    { what: `peak memory, ${what}, growth`, ours: large.ours / small, unit: "×" },
  ];
}

async function logRows({ binary, runs }: Options, bytes: number): Promise<Row[]> {
  const dumpLog = {
    steplog: [binary, "dump-log"],
    kafka: kafkaCommand("org.apache.kafka.tools.DumpLogSegments"),
  };
  const dump = (implementation: Implementation, files: string[], ...flags: string[]) =>
    timeCommand([...dumpLog[implementation], ...flags, "--files", files.join(",")]);
  const label = (log: LargeLog) => `${Math.round(sizeOf(log.segments) / 2 ** 20)} MiB`;

  const small = await LargeLog.write(binary, bytes, PASSES / 4);
  const smallLabel = label(small);
  const smallDump = await dump("steplog", small.segments);
  await small.start("steplog", { recover: true });
  const smallBroker = await small.compact();
  await small.remove();

  const log = await LargeLog.write(binary, bytes, PASSES);
  const all = log.segments;
  const firstTwo = log.segments.slice(0, 2);
  const batches = await compare(runs, (implementation) => dump(implementation, all));
  const records = await compare(runs, (implementation) => dump(implementation, firstTwo, "--print-data-log"));
  const clean = await compare(runs, (implementation) => log.start(implementation, { recover: false }));
  const recoveries: Record<Implementation, number[]> = { steplog: [], kafka: [] };
  const compaction = await compare(runs, async (implementation) => {
    recoveries[implementation].push((await log.start(implementation, { recover: true })).ms);
    return log.compact();
  });
  const unclean = { ours: median(recoveries.steplog), theirs: median(recoveries.kafka) };
  // A difference below the noise of the startup time is not meaningful.
  const positive = (ms: number) => (ms > 0 ? ms : NaN);
  const recovery = { ours: positive(unclean.ours - clean.ms.ours), theirs: positive(unclean.theirs - clean.ms.theirs) };
  const sizes: [string, string] = [smallLabel, label(log)];
  const rows = [
    { what: `start after a shutdown, ${sizes[1]}`, ...clean.ms, unit: "ms" },
    { what: `start after a crash, ${sizes[1]}`, ...unclean, unit: "ms" },
    { what: "recovery: the difference of the two", ...perGib(recovery, sizeOf(all)) },
    { what: "compaction", ...perGib(compaction.ms, sizeOf(all.slice(0, -1))) },
    { what: "dump-log, batches", ...perGib(batches.ms, sizeOf(all)) },
    { what: "dump-log --print-data-log", ...perGib(records.ms, sizeOf(firstTwo)) },
    ...memoryRows("recovery and compaction", smallBroker.peakMb, compaction.peakMb, sizes),
    ...memoryRows("dump-log", smallDump.peakMb, batches.peakMb, sizes),
  ];
  await log.remove();
  return rows;
}

/** One topic, then ten, each with a few records in every partition. */
async function partitionRows({ binary, runs }: Options, partitions: number) {
  const node = await startEmpty(binary);
  const recordsPerTopic = 5 * partitions;
  const input = inputFile(recordsPerTopic);
  const topics: string[] = [];
  const rows: Row[] = [];
  const ready = async () => assert.equal(await served(node, topics, partitions), recordsPerTopic * topics.length);
  for (const count of [1, 10]) {
    while (topics.length < count) {
      const topic = `many-${topics.length}`;
      await node.createTopic(topic, partitions);
      await served(node, [topic], partitions);
      await produceFile(node, topic, input);
      topics.push(topic);
    }
    // With ten topics, one start and shutdown of Kafka can take a minute.
    const start = await compare(count === 1 ? runs : 1, async (implementation) => {
      await node.control("stop");
      return timeStart(node, implementation, ready);
    });
    const what = `${(count * partitions).toLocaleString("en-US")} partitions`;
    rows.push({ what: `start with ${what}`, ...start.ms, unit: "ms" });
    rows.push({ what: `peak memory, start with ${what}`, ...start.peakMb, unit: "MB" });
    if (count === 1) {
      await node.control("stop");
      await timeStart(node, "steplog", ready);
    }
  }
  await node.close();
  return rows;
}

/** `sizeScale` multiplies the log of 1 GiB and the 1,000 partitions of a topic. */
export async function storageRows(options: Options, sizeScale: number) {
  return [...(await logRows(options, GIB * sizeScale)), ...(await partitionRows(options, Math.ceil(1000 * sizeScale)))];
}
