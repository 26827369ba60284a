// What the kill tests share: the cluster, the load, seeded choices, kcat and the report.
import { spawn, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { existsSync, openSync, readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { built } from "../support/binary.mjs";
import { startCluster, temporaryDirectory } from "../support/processes.mjs";

export const PARTITIONS = 3;
const KCAT_MS_MAX = 120_000;
const WAIT_MS_MAX = 60_000;

export interface Options {
  binary: string;
  nodes: number;
  controllers?: string;
  rounds: number;
  seed: number;
}

export interface Acknowledgement {
  partition: number;
  offset: number;
  id: number;
}

export type Harness = Awaited<ReturnType<typeof startHarness>>;

export const example = (name: string) => built("quick", `examples/${name}`);

/** Numbers from 0 to below 1, the same for the same seed (mulberry32). */
function random(state: number) {
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
}

/** Starts a cluster with these broker keys and topics. */
export async function startHarness(options: Options, settings: Record<string, number>, topics: string[]) {
  const { binary, nodes, controllers, seed } = options;
  const directory = temporaryDirectory("kill");
  const cluster = await startCluster({
    binary,
    nodes,
    directory: join(directory, "cluster"),
    settings: {
      // An acknowledged record is on two nodes, so either may be killed.
      "min.insync.replicas": Math.min(2, nodes),
      // A faster failover than Kafka's default gives more rounds in less time.
      "broker.heartbeat.interval.ms": 300,
      "broker.session.timeout.ms": 1500,
      ...settings,
    },
    args: [
      ...topics.flatMap((topic) => ["--topic", `${topic}:${PARTITIONS}`]),
      ...(controllers ? ["--controllers", controllers] : []),
    ],
  });
  const ids: number[] = [...(await cluster.pids()).keys()];
  console.log(`nodes ${ids.join(", ")}; --seed ${seed}`);

  const draw = random(seed);
  const pick = <T>(choices: T[]) => choices[Math.floor(draw() * choices.length)] as T;

  function output(program: string, ...args: string[]) {
    const result = spawnSync(program, args, { maxBuffer: 1 << 30, encoding: "utf8", timeout: KCAT_MS_MAX });
    if (result.status !== 0) throw new Error(`${program} ${args.join(" ")}: ${result.error ?? result.stderr}`);
    return result.stdout;
  }
  const kcat = (...args: string[]) => output("kcat", "-b", cluster.address, ...args);
  const tool = (name: string, ...args: string[]) =>
    output(binary, name, "--bootstrap-server", cluster.address, ...args);

  async function until(failure: string, holds: () => boolean, intervalMs = 50) {
    const deadline = Date.now() + WAIT_MS_MAX;
    while (!holds()) {
      if (Date.now() > deadline) throw new Error(`${failure} for ${WAIT_MS_MAX / 1000} s; --seed ${seed}`);
      await sleep(intervalMs);
    }
  }

  /** Starts load.rs. */
  function startLoad(topic: string, recordsPerSecond: number) {
    const log = join(directory, "acknowledged");
    const args = [cluster.address, topic, PARTITIONS, recordsPerSecond].map(String);
    const producer = spawn(example("kill-load"), args, { stdio: ["pipe", openSync(log, "w"), "inherit"] });
    process.on("exit", () => producer.kill("SIGKILL"));
    const exited = once(producer, "exit");
    const input = openSync(log, "r");
    const known: Acknowledgement[] = [];
    let rest = "";
    return {
      /** Everything acknowledged so far. */
      acknowledged() {
        const lines = (rest + readFileSync(input, "utf8")).split("\n");
        rest = lines.pop() ?? "";
        for (const line of lines) {
          const [partition, offset, id] = line.split(" ").map(Number) as [number, number, number];
          known.push({ partition, offset, id });
        }
        return known;
      },
      async stop() {
        producer.stdin?.end();
        const [code] = await exited;
        if (code !== 0) throw new Error(`the producer exited with ${code}; --seed ${seed}`);
      },
    };
  }

  /** Stops the cluster once every replica is in sync. */
  async function stop() {
    type Metadata = { topics: { partitions: { replicas: unknown[]; isrs: unknown[] }[] }[] };
    const partitions = () => (JSON.parse(kcat("-L", "-J")) as Metadata).topics.flatMap((topic) => topic.partitions);
    await until("not every replica is in sync", () => partitions().every((p) => p.replicas.length === p.isrs.length));
    await cluster.stop();
  }

  const logDirectory = (node: number) => join(directory, "cluster", `node-${node}`);

  /** The concatenated segments of each replica of a partition. */
  const replicas = (topic: string, partition: number) =>
    ids.flatMap((node) => {
      const folder = join(logDirectory(node), `${topic}-${partition}`);
      if (!existsSync(folder)) return [];
      const files = readdirSync(folder).filter((file) => file.endsWith(".log"));
      return [{ node, log: Buffer.concat(files.sort().map((file) => readFileSync(join(folder, file)))) }];
    });

  const results = { passed: 0, failed: 0 };
  function report(name: string, faults: string[], summary: string) {
    results[faults.length > 0 ? "failed" : "passed"] += 1;
    const first = faults.length > 0 ? `; ${faults.length} faults, the first: ${faults[0]}; --seed ${seed}` : "";
    console.log(`${faults.length > 0 ? "FAILED" : "ok    "} ${name}: ${summary}${first}`);
  }

  /** Call it after `stop`. */
  function compareReplicas(topics: string[]) {
    const differing = [];
    let count = 0;
    for (const topic of topics)
      for (let partition = 0; partition < PARTITIONS; partition += 1) {
        const digests = replicas(topic, partition).map(({ log }) => createHash("sha256").update(log).digest("hex"));
        if (new Set(digests).size !== 1) differing.push(`${topic}-${partition}`);
        count += digests.length;
      }
    report("replicas hold the same bytes", differing, `${count} replicas`);
  }

  function exit(): never {
    console.log(`${results.passed} passed, ${results.failed} failed`);
    process.exit(results.failed > 0 ? 1 : 0);
  }

  return {
    cluster,
    ids,
    draw,
    pick,
    kcat,
    tool,
    until,
    startLoad,
    stop,
    logDirectory,
    replicas,
    report,
    compareReplicas,
    exit,
  };
}
