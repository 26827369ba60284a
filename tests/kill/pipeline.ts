// A transactional pipeline processes every input exactly once.
//
// Two groups, one per group protocol, have two workers each (worker.rs). Each round kills a node and a worker, and
// restarts both. Meanwhile the cleaner compacts both internal topics and one of each group's two output topics. At the end
// kcat reads the outputs with read_committed.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { type Acknowledgement, type Harness, type Options, PARTITIONS, example, startHarness } from "./harness.ts";

const GROUPS = ["classic", "consumer"];
const RECORDS_PER_SECOND = 100;
const UNCOMPACTED = ["input", ...GROUPS.map((group) => `output-${group}`)];
const USER_COMPACTED = GROUPS.map((group) => `compacted-${group}`);
const COMPACTED = [...USER_COMPACTED, "__consumer_offsets", "__transaction_state"];

const SETTINGS = {
  "offsets.topic.num.partitions": PARTITIONS,
  "transaction.state.log.num.partitions": PARTITIONS,
  // Short timeouts, for short rounds.
  "controller.quorum.fetch.timeout.ms": 1000,
  "controller.quorum.election.timeout.ms": 500,
  "replica.fetch.backoff.ms": 200,
  "group.min.session.timeout.ms": 1500,
  "group.consumer.min.session.timeout.ms": 1500,
  "group.consumer.session.timeout.ms": 1500,
  "group.consumer.min.heartbeat.interval.ms": 300,
  "group.consumer.heartbeat.interval.ms": 300,
  // Small segments and frequent passes. The broker's keys apply to the internal topics too.
  "log.roll.ms": 3000,
  "log.initial.task.delay.ms": 0,
  "log.cleaner.backoff.ms": 500,
  "log.cleaner.min.cleanable.ratio": 0.1,
  "log.segment.delete.delay.ms": 1000,
  // Transaction markers are removed during a long run, but not while a node that has missed them is down.
  "log.cleaner.delete.retention.ms": 90_000,
};

export async function run(options: Options) {
  const harness = await startHarness(options, SETTINGS, []);
  const { cluster, draw, pick, report, until } = harness;
  const create = (topic: string, config: string) => {
    const shape = ["--partitions", PARTITIONS, "--replication-factor", Math.min(3, options.nodes)].map(String);
    harness.tool("topics", "--create", "--topic", topic, ...shape, "--config", config);
  };
  for (const topic of UNCOMPACTED) create(topic, "segment.ms=60000");
  for (const topic of USER_COMPACTED) create(topic, "cleanup.policy=compact");

  const load = harness.startLoad("input", RECORDS_PER_SECOND);
  const workers = GROUPS.flatMap((group) => [1, 2].map((n) => new Worker(cluster.address, group, `${group}-${n}`)));
  const commits = (group: string) => workers.reduce((sum, w) => sum + (w.group === group ? w.commits : 0), 0);
  async function untilEachGroupCommits() {
    for (const [group, before] of GROUPS.map((group) => [group, commits(group)] as const))
      await until(`the ${group} group committed nothing`, () => commits(group) > before);
  }
  const crashes = () => workers.flatMap((worker) => worker.crashes.splice(0));

  // By its second commit a worker has also aborted a transaction.
  for (const group of GROUPS)
    await until(`the ${group} group did not start`, () => workers.some((w) => w.group === group && w.commits >= 2));
  for (let round = 1; round <= options.rounds; round += 1) {
    const node = pick(harness.ids);
    const worker = pick(workers);
    const nodeMs = draw() * 600;
    const workerMs = draw() * 1200;
    const downMs = draw() * 2000;
    await Promise.all([
      sleep(workerMs).then(() => worker.killAndRestart()),
      sleep(nodeMs).then(async () => {
        await cluster.ask(`kill ${node}`);
        await sleep(downMs);
        await cluster.ask(`start ${node}`);
      }),
    ]);
    await untilEachGroupCommits();
    const counts = GROUPS.map(commits).join(" and ");
    report(`round ${round}, node ${node}, worker ${worker.name}`, crashes(), `${counts} commits`);
  }

  await until("the cleaner missed a topic", () => COMPACTED.every((topic) => wasCleaned(harness, topic)));
  await load.stop();
  const inputs = load.acknowledged();
  for (const group of GROUPS)
    await until(`the ${group} group lagged`, () => committedOffsets(harness, group) === inputs.length, 250);
  await Promise.all(workers.map((worker) => worker.stop()));
  report("the workers stop", crashes(), `${workers.length} workers`);

  for (const group of GROUPS) {
    const output = read(harness, `output-${group}`, "read_committed");
    const aborted = read(harness, `output-${group}`, "read_uncommitted").length - output.length;
    const faults = [...notExactlyOnce(inputs, output), ...(aborted > 0 ? [] : ["no transaction was aborted"])];
    report(`${group}: exactly once`, faults, `${inputs.length} inputs, ${aborted} aborted records hidden`);
    const compacted = read(harness, `compacted-${group}`, "read_committed");
    const kept = `${compacted.length} of ${output.length} records kept`;
    report(`${group}: the latest committed value of each key`, compactionFaults(output, compacted), kept);
  }
  await harness.stop();
  for (const topic of COMPACTED) reportRemovedRecords(harness, topic);
  harness.compareReplicas(UNCOMPACTED);
  harness.exit();
}

/** A worker process, restarted with the same transactional id. */
class Worker {
  commits = 0;
  /** Exits that the test did not cause. */
  readonly crashes: string[] = [];
  readonly group: string;
  readonly name: string;
  readonly #bootstrap: string;
  #run;

  constructor(bootstrap: string, group: string, name: string) {
    this.#bootstrap = bootstrap;
    this.group = group;
    this.name = name;
    this.#run = this.#start();
    process.on("exit", () => this.#run.child.kill("SIGKILL"));
  }

  #start() {
    const args = [this.#bootstrap, this.group, this.name];
    const child = spawn(example("kill-worker"), args, { stdio: ["pipe", "pipe", "inherit"] });
    createInterface({ input: child.stdout }).on("line", () => (this.commits += 1));
    const exited = once(child, "exit").then(([code]) => {
      if (code) this.crashes.push(`worker ${this.name} exited with ${code}`);
    });
    return { child, exited };
  }

  async killAndRestart() {
    this.#run.child.kill("SIGKILL");
    await this.#run.exited;
    this.#run = this.#start();
  }

  async stop() {
    this.#run.child.stdin.end();
    await this.#run.exited;
  }
}

/** The sum of a group's committed offsets. */
function committedOffsets({ tool }: Harness, group: string) {
  const rows = tool("consumer-groups", "--describe", "--group", group).matchAll(/^\S+ +input +\d+ +(\d+)/gm);
  return Array.from(rows).reduce((sum, [, offset]) => sum + Number(offset), 0);
}

interface Output {
  key: string;
  id: number;
  /** The id and the transaction that wrote the record. */
  value: string;
}

function read({ kcat }: Harness, topic: string, isolation: string): Output[] {
  const settings = ["-X", `isolation.level=${isolation}`, "-X", "fetch.wait.max.ms=10"];
  const lines = kcat("-C", "-t", topic, ...settings, "-e", "-q", "-f", "%k=%s\n").split("\n");
  return lines.slice(0, -1).map((line) => {
    const [key = "", value = ""] = line.split("=");
    return { key, id: parseInt(value), value };
  });
}

function notExactlyOnce(inputs: Acknowledgement[], output: Output[]) {
  const counts = new Map<number, number>();
  for (const { id } of output) counts.set(id, (counts.get(id) ?? 0) + 1);
  const faults = inputs.flatMap(({ id }) => {
    const count = counts.get(id) ?? 0;
    counts.delete(id);
    return count === 1 ? [] : [`input ${id} is in the output ${count} times`];
  });
  return [...faults, ...Array.from(counts.keys(), (id) => `output ${id} has no input`)];
}

/** Both topics got the same records in the same transactions. */
function compactionFaults(output: Output[], compacted: Output[]) {
  const committed = new Set(output.map(({ value }) => value));
  const latest = (records: Output[]) => new Map(records.map(({ key, value }) => [key, value]));
  const found = latest(compacted);
  return [
    ...compacted.flatMap(({ value }) => (committed.delete(value) ? [] : [`"${value}" is uncommitted or repeated`])),
    ...Array.from(latest(output)).flatMap(([key, value]) =>
      found.get(key) === value ? [] : [`key ${key} has "${found.get(key)}" instead of "${value}"`],
    ),
  ];
}

/** Whether every node with a replica of the topic has completed a cleaning pass over it. */
function wasCleaned({ ids, logDirectory }: Harness, topic: string) {
  return ids.every((node) => {
    const path = (name: string) => join(logDirectory(node), name);
    if (!Array.from({ length: PARTITIONS }, (_, partition) => path(`${topic}-${partition}`)).some(existsSync))
      return true;
    const checkpoint = path("cleaner-offset-checkpoint");
    return existsSync(checkpoint) && new RegExp(`^${topic} \\d+ [1-9]`, "m").test(readFileSync(checkpoint, "utf8"));
  });
}

/** Counts the records in the segment files. Each offset without a record was removed by the cleaner. */
function reportRemovedRecords({ replicas, report }: Harness, topic: string) {
  // Positions in a batch header. The length counts from its own end.
  const LENGTH = 8;
  const LAST_OFFSET_DELTA = 23;
  const RECORD_COUNT = 57;
  let written = 0;
  let kept = 0;
  for (let partition = 0; partition < PARTITIONS; partition += 1)
    for (const { log } of replicas(topic, partition)) {
      let endOffset = 0;
      for (let at = 0; at < log.length; at += LENGTH + 4 + log.readInt32BE(at + LENGTH)) {
        endOffset = Number(log.readBigInt64BE(at)) + log.readInt32BE(at + LAST_OFFSET_DELTA) + 1;
        kept += log.readInt32BE(at + RECORD_COUNT);
      }
      written += endOffset;
    }
  const faults = kept < written ? [] : ["no record was removed"];
  report(`${topic} was compacted`, faults, `its replicas keep ${kept} of ${written} records`);
}
