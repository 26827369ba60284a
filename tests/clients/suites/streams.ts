// A Kafka Streams word count with exactly_once_v2 stays exact while a broker and an instance are killed.
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { temporaryDirectory } from "../../support/processes.mjs";
import { compile, java, mavenClassPath } from "../harness/java.ts";
import { Program, eventually } from "../harness/program.ts";
import type { Context } from "../harness/suite.ts";
import { type Target, withNodeKilled } from "../harness/target.ts";
import { createTopics, firstPartitionLeader, idOnFirstPartition, kcat, readValues } from "../harness/topics.ts";

const WORDS = "broker topic partition offset leader follower replica epoch batch marker group".split(" ");

/** Produces lines continuously, so that transactions are open when something is killed. */
class Input {
  /** For each word, the updates that the application must write, in order. */
  readonly expected = new Map<string, string[]>(WORDS.map((word) => [word, []]));
  total = 0;
  readonly #producer;
  readonly #timer;

  constructor(target: Target) {
    this.#producer = new Program(kcat(target, "-P", "-E", "-t", "lines", "-K", ":", "-X", "enable.idempotence=true"));
    let line = 0;
    this.#timer = setInterval(() => this.#write((line += 1)), 50).unref();
  }

  #write(line: number) {
    const words = [...this.expected].filter((_, index) => line % (index + 1) === 0);
    for (const [word, updates] of words) updates.push(`${word} ${updates.length + 1}`);
    this.total += words.length;
    // kcat reads stdin in blocks of 1 KB; the long key makes it send each line promptly.
    this.#producer.write([`${String(line).padEnd(1024)}:${words.map(([word]) => word).join(" ")}`]);
  }

  finish() {
    clearInterval(this.#timer);
    return this.#producer.finish();
  }
}

/** Waits for as many updates as there are words so far. Each word must count 1, 2, 3, … without a gap or a repeat. */
async function assertCounts(target: Target, input: Input, instances: Program[]) {
  const { total } = input;
  const updates = await eventually(async () => {
    const updates = await readValues(target, "counts");
    for (const instance of instances) instance.assertRunning();
    assert(updates.length >= total, `${updates.length} of ${total} updates. ${instances.map(({ log }) => log)}`);
    return updates;
  }, 2000);
  for (const [word, expected] of input.expected) {
    const actual = updates.filter((update) => update.startsWith(`${word} `));
    assert.deepEqual(actual, expected.slice(0, actual.length));
  }
}

export function streams(context: Context) {
  const wordCount = java(compile("streams", mavenClassPath("streams")), "WordCount");
  return context.withTarget(async (target) => {
    const check = (name: string, action: () => Promise<unknown>) => context.check("word count", name, action);
    const start = () =>
      new Program([...wordCount, target.address, idOnFirstPartition("count"), temporaryDirectory("streams")]);
    await createTopics(target, ["lines", "counts"], 4);
    const survivor = start();
    const victim = start();
    const input = new Input(target);
    const progresses = (...instances: Program[]) => sleep(2000).then(() => assertCounts(target, input, instances));
    await check("two instances", async () => {
      await Promise.all([survivor.line(0), victim.line(0)]);
      await progresses(survivor, victim);
    });
    await check("broker killed", async () =>
      withNodeKilled(target, await firstPartitionLeader(target, "__consumer_offsets"), () =>
        progresses(survivor, victim),
      ),
    );
    await check("instance killed", async () => {
      await victim.line(victim.lines.length);
      await victim.stop("SIGKILL");
      await progresses(survivor);
    });
    await input.finish();
    await check("final counts", async () => {
      await progresses(survivor);
      const aborted = (await readValues(target, "counts", "read_uncommitted")).length - input.total;
      console.log(`  ${input.total} updates committed, ${aborted} aborted`);
    });
  });
}
