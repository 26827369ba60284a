// Moves one data directory back and forth between steplog and Apache Kafka. Each must read what the other wrote.
import assert from "node:assert/strict";
import { copyFileSync, existsSync, readdirSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { compile, java, kafkaClassPath, tool } from "../clients/harness/java.ts";
import { Program, eventually, killPrograms, run } from "../clients/harness/program.ts";
import { committedOffsets, kcat, produce, readValues } from "../clients/harness/topics.ts";
import { runSuite } from "../clients/suites/index.ts";
import { type Implementation, StandaloneNode } from "./standalone.ts";

interface Turn {
  implementation: Implementation;
  end: "stop" | "kill";
  /** An interrupted compaction to leave behind: before or after it deleted the old segment. */
  swap?: "beside" | "alone";
  /** Whether steplog may compact topics that Kafka created. */
  optIn?: boolean;
}

const TURNS: Turn[] = [
  { implementation: "steplog", end: "stop", swap: "alone" },
  { implementation: "kafka", end: "kill", swap: "beside" },
  { implementation: "steplog", end: "kill", swap: "beside" },
  { implementation: "kafka", end: "stop", swap: "alone", optIn: true },
  { implementation: "steplog", end: "stop", optIn: true },
];

const SETTINGS = {
  "offsets.topic.num.partitions": 3,
  "transaction.state.log.num.partitions": 3,
  "log.cleaner.backoff.ms": 200,
  "log.segment.delete.delay.ms": 100,
  // Snapshot often and keep only the latest, so that the other implementation has to start from it.
  "metadata.log.max.record.bytes.between.snapshots": 500,
  "metadata.max.retention.bytes": 1,
};
const SEGMENT_MS = 100;
const COMPACTED = { "cleanup.policy": "compact", "segment.ms": SEGMENT_MS, "min.cleanable.dirty.ratio": 0.01 };
const KEYS = ["a", "b", "c"];

class Scenario {
  /** The expected records of each compacted topic, as `key:value`. */
  readonly #compacted = new Map<string, string[]>();
  readonly #producer: Program;

  constructor(private readonly node: StandaloneNode) {
    const command = java(compile("java", kafkaClassPath()), "Transactions");
    this.#producer = new Program([...command, node.address, "payments", "billing"]);
  }

  /** The group resumes after the record of the previous round. */
  async group(number: number) {
    if (number === 0) await this.node.createTopic("plain", 1);
    await produce(this.node, "plain", 0, [`turn ${number}`]);
    const member = kcat(this.node, "-G", "readers", "-e", "-q", "-X", "auto.offset.reset=earliest", "plain");
    assert.deepEqual(await run(member), [`turn ${number}`]);
    assert.deepEqual(await committedOffsets(this.node, "readers", "plain"), [number + 1]);
    assert.equal((await readValues(this.node, "plain")).length, number + 1);
  }

  /** Commits the transaction that the previous round left open, aborts one, and leaves another open. */
  async transactions(number: number) {
    const send = async (...commands: string[]) => {
      for (const command of commands) assert.equal(await this.#producer.request(command), "ok");
    };
    const expectCommitted = (count: number) =>
      eventually(async () => {
        assert.equal((await readValues(this.node, "payments")).length, 2 * count);
        assert.deepEqual(await committedOffsets(this.node, "billing", "payments"), [count === 0 ? -1 : count]);
      });
    if (number === 0) await this.node.createTopic("payments", 1);
    else {
      await expectCommitted(number - 1);
      await send("commit");
    }
    await send("99", "abort", String(number + 1));
    await expectCommitted(number);
  }

  /** Overwrites every key. Without the opt-in, steplog compacts only the topic that it created. */
  async compaction(number: number, { implementation, optIn }: Turn) {
    const own = `created-by-${implementation}`;
    if (!this.#compacted.has(own)) {
      await this.node.createTopic(own, 1, COMPACTED);
      this.#compacted.set(own, []);
    }
    const read = async (topic: string) => {
      const records = await run(kcat(this.node, "-C", "-t", topic, "-e", "-q", "-f", "%k:%s\\n"));
      return records.filter((record) => !record.startsWith("roll:"));
    };
    const latest = KEYS.map((key) => `${key}:${number}`);
    for (const [topic, before] of this.#compacted) {
      const leftovers = readdirSync(this.#partition(topic)).filter((name) => /\.(swap|cleaned)$/.test(name));
      const isCleaned = implementation === "kafka" || topic === own || optIn;
      // A suspended topic has a backlog that the cleaner may be working on now.
      if (before.length === KEYS.length) assert.deepEqual([await read(topic), leftovers], [before, []], topic);
      for (const records of [KEYS.map((key) => `${key}:old`), latest, ["roll:"]]) {
        await sleep(2 * SEGMENT_MS);
        await run(kcat(this.node, "-P", "-t", topic, "-K:"), records);
      }
      this.#compacted.set(topic, isCleaned ? latest : [...before, ...KEYS.map((key) => `${key}:old`), ...latest]);
    }
    for (const [topic, expected] of this.#compacted)
      await eventually(async () => assert.deepEqual(await read(topic), expected, topic));
  }

  /** Leaves the first segment of each compacted topic as a crash during its replacement would. */
  interruptCompaction(swap: Turn["swap"]) {
    for (const topic of this.#compacted.keys()) {
      const directory = this.#partition(topic);
      const segments = readdirSync(directory).filter((name) => name.endsWith(".log"));
      const first = join(directory, String(segments.toSorted()[0]).replace(/\.log$/, ""));
      for (const file of [".log", ".index", ".timeindex"].map((suffix) => first + suffix).filter(existsSync))
        (swap === "alone" ? renameSync : copyFileSync)(file, `${file}.swap`);
      writeFileSync(join(directory, `${segments.toSorted().at(-1)}.cleaned`), "incomplete");
    }
  }

  #partition(topic: string) {
    return join(this.node.logDirectory(), `${topic}-0`);
  }
}

const snapshots = (node: StandaloneNode) =>
  readdirSync(join(node.logDirectory(), "__cluster_metadata-0")).filter((name) => name.endsWith(".checkpoint"));

async function takeTurns(binary: string) {
  const node = await StandaloneNode.format(binary, SETTINGS, "--add-scram", "SCRAM-SHA-256=[name=alice,password=x]");
  let scenario: Scenario | undefined;
  for (const [number, turn] of TURNS.entries()) {
    const before = snapshots(node);
    node.implementation = turn.implementation;
    node.configure({ ...SETTINGS, ...(turn.optIn && { "steplog.cleanup.existing.topics": "true" }) });
    await node.control("start");
    await eventually(() => (node.assertRunning(), run(kcat(node, "-L"))));
    scenario ??= new Scenario(node);
    await scenario.group(number);
    await scenario.transactions(number);
    await scenario.compaction(number, turn);
    if (turn.implementation === "kafka") {
      const users = await run(tool(node, "configs", "--describe", "--entity-type", "users"));
      assert.match(users.join("\n"), /'alice' are SCRAM-SHA-256/);
    }
    await eventually(() =>
      assert(
        snapshots(node).some((name) => !before.includes(name)),
        "no new snapshot",
      ),
    );
    await node.control(turn.end);
    if (turn.swap) scenario.interruptCompaction(turn.swap);
    console.log(`ok     directories, turn ${number + 1}: ${turn.implementation}, then ${turn.end}`);
  }
}

/** Returns whether every check passed. */
export async function moveDirectories(binary: string) {
  const passed = await takeTurns(binary).then(
    () => true,
    (error: unknown) => (console.log("FAILED directories:", error), false),
  );
  killPrograms();
  // The same with a static quorum.
  const { failures } = await runSuite({ suite: "restarts", target: "alternating", binary, selects: () => true });
  if (failures.length === 0) console.log("ok     directories, static quorum");
  return passed && failures.length === 0;
}
