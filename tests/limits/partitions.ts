// Thousands of partitions: the cost of each operation, the delay for other clients, and few file descriptors.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { Program } from "../clients/harness/program.ts";
import { cpuMicros } from "../support/processes.mjs";
import { Connection, type Topic } from "./connection.ts";
import type { Case, Harness, Process } from "./harness.ts";

const POLL_MS = 50;
const STALL_MS_MAX = 100;
const CREATION_SECONDS_MAX = 2;
/** For four times the partitions. Quadratic growth would be 16. */
const GROWTH_MAX = 8;
const POLICY_VIOLATION = 44;
const BATCH_BYTES = 69;
const DELETE_AT_ONCE = { "log.segment.delete.delay.ms": 0 };

const range = (length: number) => Array.from({ length }, (_, index) => index);
const topicsOf = (topics: number, partitions: number): Topic[] =>
  range(topics).map((number) => ({ name: `t${number}`, partitions: range(partitions) }));
const isOk = (errors: unknown[]) => errors.every((error) => error === 0);

async function until(condition: () => Promise<boolean> | boolean) {
  while (!(await condition())) await sleep(POLL_MS);
}

/** Polls a sample first, because a request for all partitions is itself work for the broker. */
async function served(connection: Connection, topics: Topic[]) {
  const sample = topics.slice(-100).map(({ name, partitions }) => ({ name, partitions: partitions.slice(-1) }));
  for (const polled of [sample, topics]) await until(async () => isOk(await connection.listOffsets(polled)));
}

async function create(connection: Connection, topics: Topic[], replicas = 1) {
  const results = await connection.createTopics(topics, replicas);
  assert.equal(results.find(({ error }) => error !== 0)?.message, undefined);
}

async function produceAndFetch(connection: Connection, topics: Topic[], batches: number) {
  assert.ok(isOk(await connection.produce(topics)), "a produce failed");
  assert.deepEqual(new Set(await connection.fetch(topics)), new Set([batches * BATCH_BYTES]));
}

/** Includes the work that the broker does after its last response. */
async function cpuSecondsOf(broker: Process, action: () => Promise<unknown>) {
  const before = broker.cpuSeconds();
  await action();
  let latest = -1;
  await until(() => latest === (latest = broker.cpuSeconds()));
  return latest - before;
}

/** The longest wait of another client during an action. */
async function stallMsOf(broker: Process, action: () => Promise<unknown>) {
  const ping = new Program([process.execPath, "--import=tsx", join(import.meta.dirname, "ping.ts"), broker.address]);
  await ping.line(0);
  await action();
  await ping.finish();
  return Number(await ping.line(1));
}

async function costsInMemory(harness: Harness, topics: Topic[], topicsPerRequest: number) {
  const broker = await harness.broker({ settings: DELETE_AT_ONCE });
  const connection = await Connection.open(broker.address);
  const inRequests = async (send: (some: Topic[]) => Promise<unknown>) => {
    for (let first = 0; first < topics.length; first += topicsPerRequest)
      await send(topics.slice(first, first + topicsPerRequest));
  };
  const costs = {
    create: await cpuSecondsOf(broker, async () => {
      await inRequests((some) => create(connection, some));
      await served(connection, topics);
    }),
    use: await cpuSecondsOf(broker, () => produceAndFetch(connection, topics, 1).then(() => connection.metadata())),
    delete: await cpuSecondsOf(broker, () =>
      inRequests(async (some) => assert.ok(isOk(await connection.deleteTopics(some)))),
    ),
  };
  await broker.stop("SIGKILL");
  return costs;
}

function growsLinearly(name: string, shape: (partitions: number) => Topic[], topicsPerRequest: number): Case {
  return {
    name: `partitions in memory, ${name}`,
    isPortable: true,
    async run(harness) {
      const small = await costsInMemory(harness, shape(2500), topicsPerRequest);
      const large = await costsInMemory(harness, shape(10_000), topicsPerRequest);
      const steps = ["create", "use", "delete"] as const;
      const text = steps.map((step) => `${step} ${small[step].toFixed(2)} / ${large[step].toFixed(2)} s`).join(", ");
      // CPU time is counted in ticks of 10 ms.
      for (const step of steps) assert.ok(large[step] <= GROWTH_MAX * (small[step] + 0.02), text);
      if (topicsPerRequest > 1) assert.ok(large.create <= CREATION_SECONDS_MAX, text);
      return `CPU for 2,500 / 10,000: ${text}`;
    },
  };
}

function doesNotStall(partitions: number): Case {
  return {
    name: `${partitions} partitions on disk do not stall another client`,
    async run(harness) {
      const directory = harness.directory();
      const topics = topicsOf(1, partitions);
      const broker = await harness.broker({ directory, settings: DELETE_AT_ONCE });
      const connection = await Connection.open(broker.address);
      const creation = await stallMsOf(broker, () => create(connection, topics).then(() => served(connection, topics)));
      const deletion = await stallMsOf(broker, async () => {
        await connection.deleteTopics(topics);
        await until(() => !readdirSync(directory).some((name) => name.startsWith("t0-")));
      });
      const text = `longest wait ${creation.toFixed(0)} ms in creation, ${deletion.toFixed(0)} ms in deletion`;
      assert.ok(Math.max(creation, deletion) <= STALL_MS_MAX, text);
      return text;
    },
  };
}

function fitsInto(openFiles: number, partitions: number): Case {
  return {
    name: `${partitions} partitions with ulimit -n ${openFiles}`,
    async run(harness) {
      const directory = harness.directory();
      const topics = topicsOf(1, partitions);
      const times = [];
      for (const [round, signal] of (["SIGTERM", "SIGKILL", "SIGTERM"] as const).entries()) {
        const started = performance.now();
        const broker = await harness.broker({ directory, openFiles });
        const connection = await Connection.open(broker.address);
        if (round === 0) await create(connection, topics);
        await served(connection, topics);
        times.push(performance.now() - started);
        await produceAndFetch(connection, topics, round + 1);
        assert.ok(readdirSync(`/proc/${broker.pid}/fd`).length <= 32 + (openFiles - 32) / 2);
        const stopping = performance.now();
        assert.equal(await broker.stop(signal), signal === "SIGTERM" ? 0 : signal, broker.log());
        if (round === 0) times.push(performance.now() - stopping);
      }
      const [creation, shutdown, restart, recovery] = times.map((ms) => (ms / 1000).toFixed(1));
      return `creation ${creation} s, shutdown ${shutdown} s, restart ${restart} s, after a kill ${recovery} s`;
    },
  };
}

/** The broker has fewer descriptors than it computed at its start. */
async function lowerLimit(harness: Harness) {
  const topics = topicsOf(1, 400);
  const broker = await harness.broker({ directory: harness.directory(), openFiles: 1024 });
  const connection = await Connection.open(broker.address);
  execFileSync("prlimit", ["--pid", String(broker.pid), "--nofile=40"]);
  await create(connection, topics);
  await served(connection, topics);
  await produceAndFetch(connection, topics, 1);
  assert.deepEqual([await broker.stop(), broker.log()], [0, ""]);
  return "served, without a warning";
}

async function failOver(harness: Harness, partitions: number) {
  const cluster = await harness.cluster(3, { directory: harness.directory() });
  const lines = createInterface({ input: cluster.child.stdout })[Symbol.asyncIterator]();
  const command = async (line: string) => (cluster.child.stdin.write(`${line}\n`), String((await lines.next()).value));
  const pids = Array.from((await command("nodes")).matchAll(/pid (\d+)/g), ([, pid]) => Number(pid));
  const brokers = await Promise.all(cluster.address.split(",").map((address) => Connection.open(address)));
  const [first] = brokers;
  assert.ok(first);
  const cpu = () => pids.slice(0, 2).reduce((sum, pid) => sum + cpuMicros(pid) / 1e6, 0);
  const report: string[] = [];
  /** Ends when every partition has an ISR of this size, and has acknowledged a record with acks=all. */
  const step = async (name: string, inSync: number, action: () => Promise<unknown>) => {
    const started = performance.now();
    const cpuBefore = cpu();
    await action();
    await until(async () => {
      await sleep(10 * POLL_MS);
      const all = await first.metadata();
      if (all.length < partitions || all.some(({ isr }) => isr.length !== inSync)) return false;
      for (const [index, broker] of brokers.slice(0, inSync).entries()) {
        const led = all.filter(({ leader }) => leader === index + 1).map((partition) => partition.index);
        const topics = [{ name: "t0", partitions: led }];
        if (!isOk(await broker.listOffsets(topics)) || !isOk(await broker.produce(topics))) return false;
      }
      return true;
    });
    report.push(`${name} ${((performance.now() - started) / 1000).toFixed(1)} s (${(cpu() - cpuBefore).toFixed(1)} s)`);
  };
  await step("creation", 3, () => create(first, topicsOf(1, partitions), 3));
  await step("failover", 2, () => command("kill 3"));
  await step("rejoin", 3, async () => {
    await command("start 3");
    const address = /\b3 [^;]*?([\d.]+:\d+)/.exec(await command("nodes"))?.[1];
    brokers[2] = await Connection.open(String(address));
  });
  return `time (CPU of two nodes): ${report.join(", ")}`;
}

async function refusals(harness: Harness) {
  const broker = await harness.broker();
  const connection = await Connection.open(broker.address);
  const createOne = async (name: string, partitions: number) =>
    (await connection.createTopics([{ name, partitions: range(partitions) }], 1))[0];
  assert.equal((await createOne("large", 10_001))?.error, POLICY_VIOLATION);
  // An embedded cluster starts with its internal topics.
  const existing = (await connection.metadata()).length;
  for (const topic of [...topicsOf(9, 10_000), { name: "rest", partitions: range(10_000 - existing) }]) {
    await create(connection, [topic]);
    await served(connection, [topic]);
  }
  const refused = await createOne("more", 1);
  assert.equal(refused?.error, POLICY_VIOLATION);
  return refused.message;
}

export const cases: Case[] = [
  growsLinearly("one topic", (partitions) => topicsOf(1, partitions), Infinity),
  growsLinearly("1,000 topics per request", (partitions) => topicsOf(partitions, 1), 1000),
  growsLinearly("one topic per request", (partitions) => topicsOf(partitions, 1), 1),
  { name: "partitions beyond the limits of a request and of a broker", isPortable: true, run: refusals },
  doesNotStall(500),
  doesNotStall(10_000),
  fitsInto(1024, 400),
  fitsInto(1024, 4000),
  fitsInto(256, 4000),
  { name: "400 partitions after the limit is lowered to 40 descriptors", run: lowerLimit },
  { name: "4000 partitions with three replicas", run: (harness) => failOver(harness, 4000) },
];
