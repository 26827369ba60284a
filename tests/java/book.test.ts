// The book's samples run against our broker in the book's order, so later chapters read what earlier ones wrote.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";

import { root } from "../../www/scripts/root.mjs";
import { steplog } from "../support/binary.mjs";
import { startCluster, startSteplog, temporaryDirectory } from "../support/processes.mjs";
import { compileCompleted, compileJava, logDirectory, runJava, runShell } from "./book/runner.js";
import { type Sample, samples } from "./book/samples.js";

const recorded = JSON.parse(readFileSync(join(root, "tests/oracle/facts/claims.json"), "utf8")) as {
  stable: { min_insync_above_replicas: { end_offset: number } };
};

let server: { address: string; stop(): Promise<unknown> };

const java = (sample: Sample, scenario: string) => runJava(sample, scenario, server.address);
const shell = ({ code }: Sample) => runShell(code, server.address);

/** The options of a command that starts a server. The functions that start it add `--memory` and a free port. */
const options = ({ code }: Sample): string[] =>
  code
    .slice(code.indexOf("--"))
    .split(/\s+/)
    .filter((word) => word !== "" && word !== "--memory");

/** The sum of a column of `kafka-consumer-groups.sh --describe` for the group billing. */
function total(lines: string[], column: string): number {
  const rows = lines.map((line) => line.trim().split(/\s+/));
  const index = rows.find(([first]) => first === "GROUP")?.indexOf(column) ?? assert.fail(lines.join("\n"));
  return rows.filter(([group]) => group === "billing").reduce((sum, row) => sum + (Number(row[index]) || 0), 0);
}

async function checkOneBroker(sample: Sample): Promise<void> {
  await server.stop();
  server = await startSteplog({ binary: steplog, directory: undefined, args: options(sample) });
  const lines = await runShell("kafka-get-offsets.sh --bootstrap-server localhost:9092", server.address);
  assert.deepEqual(lines, ["orders:0:0", "orders:1:0", "orders:2:0"]);
}

async function checkThreeBrokers(sample: Sample): Promise<void> {
  await server.stop();
  server = await startCluster({ binary: steplog, nodes: 3, directory: undefined, args: options(sample) });
  const lines = await runShell("kafka-topics.sh --bootstrap-server localhost:9092 --describe", server.address);
  assert.match(lines[0] ?? "", /PartitionCount: 3\s+ReplicationFactor: 3\s.*min\.insync\.replicas=2/);
}

/** Each check is for the sample that contains its key. */
type Checks = Record<string, (sample: Sample) => Promise<void>>;

const BOOK_CHECKS: Checks = {
  "--create --topic orders": async (sample) => {
    const lines = await shell(sample);
    assert.equal(lines.filter((line) => /Partition: \d\s+Leader: 1/.test(line)).length, 3, lines.join("\n"));
  },
  "printf 'kim:tea": async (sample) => assert.deepEqual(await shell(sample), []),
  "--from-beginning --max-messages 4": async (sample) => {
    const values = (await shell(sample)).map((line) => line.split("\t").at(-1));
    assert.deepEqual(values.toSorted(), ["egg", "jam", "milk", "tea"]);
    assert.ok(values.indexOf("tea") < values.indexOf("milk"));
  },
  "kafka-get-offsets.sh --bootstrap-server localhost:9092 --topic orders": async (sample) => {
    const ends = (await shell(sample)).map((line) => Number(line.split(":")[2]));
    assert.deepEqual([ends.length, ends.reduce((sum, end) => sum + end)], [3, 4]);
  },
  "try (var producer = new KafkaProducer": async (sample) => assert.deepEqual(await java(sample, "alone"), []),
  failedOrders: async (sample) =>
    assert.deepEqual(await java(sample, "send"), ["0 failed", "1 failed", "failed [large]", "stored [tea]"]),
  "--topic single": async (sample) =>
    assert.equal((await shell(sample)).at(-1), `single:0:${recorded.stable.min_insync_above_replicas.end_offset}`),
  // A header of 61 bytes, 7 for the record's fields, and 6 for its key and value.
  "--topic sizes": async (sample) => assert.match((await shell(sample)).join("\n"), / size: 74 .*payload: tea$/s),
  "--config flush.ms": async (sample) =>
    assert.deepEqual(await shell(sample), ["Created topic cached.", "Created topic flushed."]),
  // tests/browser/book.spec.ts cuts the power before this sample.
  "'cached|flushed'": async (sample) => assert.deepEqual(await shell(sample), ["cached:0:1", "flushed:0:1"]),
  "--topic refunds": (sample) => assert.rejects(shell(sample), /replication factor of 4 cannot be reached/),
  "kafka-reassign-partitions.sh": async ({ code }) => {
    const args = ["--topic", "orders:1:3"];
    const cluster = await startCluster({ binary: steplog, nodes: 4, directory: undefined, args });
    const plan = join(temporaryDirectory("book"), "plan.json");
    const lines = await runShell(code.replaceAll("plan.json", plan), cluster.address).finally(() => cluster.stop());
    assert.match(lines.join("\n"), /Successfully started partition reassignment for orders-0/);
  },
  "new KafkaConsumer": async (sample) => {
    const failed = await java(sample, "consume-and-throw");
    assert.equal(failed.pop(), "threw");
    const handled = new Set([...failed, ...(await java(sample, "consume"))]);
    // Chapter 1 wrote four records, and chapter 2's producer the second tea.
    const values = Array.from(handled, (line) => line.replace(/^\d+@\d+ /, ""));
    assert.deepEqual(values.toSorted(), ["egg", "jam", "milk", "tea", "tea"]);
  },
  "kafka-consumer-groups.sh": async (sample) => {
    const lines = await shell(sample);
    // The group had read the topic's five records. It reads three of five more.
    assert.deepEqual([total(lines, "CURRENT-OFFSET"), total(lines, "LAG")], [8, 2]);
  },
  OffsetsMessageFormatter: async (sample) =>
    assert.match((await shell(sample)).join("\n"), /"group":"billing","topic":"orders"/),
  "containsAll(records.partitions())": async (sample) =>
    assert.deepEqual(await java(sample, "process"), ["committed 2", "threw", "committed 4"]),
  "process);\ntry {": async (sample) =>
    assert.deepEqual(await java(sample, "process"), ["committed 2", "threw", "committed 2"]),
  "send(debit)": async (sample) =>
    assert.deepEqual(await java(sample, "transfer"), ["aborted", "committed", "stored [debit, credit]"]),
  sendOffsetsToTransaction: async (sample) =>
    assert.deepEqual(await java(sample, "transform"), ["stored [paid a, paid b]", "committed 2"]),
  "steplog broker --memory": checkOneBroker,
  "steplog cluster 3": checkThreeBrokers,
  "echo milk": async (sample) => {
    await server.stop();
    const args = ["--intercept", "--topic", "orders:1:3"];
    const cluster = await startCluster({ binary: steplog, nodes: 3, directory: undefined, args });
    server = cluster;
    await cluster.ask("inject cut-after api=Produce");
    await shell(sample);
    const lines = await runShell("kafka-get-offsets.sh --bootstrap-server localhost:9092", server.address);
    assert.deepEqual(lines, ["orders:0:2"]);
  },
  RecordDeserializationException: async (sample) =>
    assert.deepEqual(await java(sample, "deserialize"), ["committed 3"]),
  "kafka-share-groups.sh": async (sample) =>
    assert.match((await shell(sample)).join("\n"), /^a\nb\nc$.*^packers +parcels +0 +0 +0 *$/ms),
};

/** Samples that this test does not run: by page or by a part of their text, with the reason. */
const ELSEWHERE: Record<string, string> = {
  "TimeoutException: Topic": "an error message, not code",
  "advertised.listeners=": "lines of a file; the lesson advertised-listeners runs with that address",
  "--only efficiency": "tests/bench/efficiency.test.ts runs it",
  "$ steplog run": "tests/package/guide.spec.ts runs it, and compares its output",
  "steplog lab --listen": "tests/browser/live.spec.ts follows these steps",
  embedding: "the package's tests and tests/browser/embedding.spec.ts embed labs",
};

/** The labs of the Java samples that run in a scenario here. tests/book/java-listings.test.ts runs all of them. */
const WITH_SCENARIO = [
  ...["first-send", "callback", "first-poll", "commit-first"],
  ...["process-first", "transfer", "transform", "unreadable"],
];

const book = samples("en");
const matches = ({ page, code }: Sample, key: string): boolean => key === page || code.includes(key);
const isElsewhere = (sample: Sample): boolean => Object.keys(ELSEWHERE).some((key) => matches(sample, key));
const runnable = book.filter((sample) => !isElsewhere(sample));
const isExperiment = ({ code }: Sample): boolean => code.startsWith("steplog run") && !code.includes("--bootstrap");

test("both languages have the same samples", () => {
  assert.deepEqual(
    samples("zh").filter((sample) => !isElsewhere(sample)),
    runnable,
  );
});

test("each sample that is tested elsewhere exists", () => {
  const unused = Object.keys(ELSEWHERE).filter((key) => !book.some((sample) => matches(sample, key)));
  assert.deepEqual(unused, []);
});

test("javac accepts each Java sample as a complete file", () =>
  compileCompleted(runnable.filter(({ kind }) => kind === "java")));

function testInOrder(inOrder: Sample[], checks: Checks): void {
  const keysOf = ({ code }: Sample): string[] => Object.keys(checks).filter((key) => code.includes(key));

  test("each sample has one check, and each check a sample", () => {
    assert.deepEqual(
      inOrder.map(keysOf),
      Object.keys(checks).map((key) => [key]),
    );
  });

  for (const sample of inOrder) {
    const [key = sample.code] = keysOf(sample);
    const check = checks[key] ?? (() => assert.fail("this sample has no check"));
    test(`${sample.page}: ${key.replaceAll("\n", " ")}`, () => check(sample));
  }
}

// Experiments have their own clusters, and real runs mostly wait.
describe("the book's samples", { concurrency: true }, () => {
  for (const command of runnable.filter(isExperiment).flatMap(({ code }) => code.trim().split("\n")))
    test(command, async () => {
      // The exit code says whether the experiment's facts hold.
      assert.match(
        (await runShell(command, "")).join("\n"),
        command.includes("topics-and-offsets") ? /sent: 4/ : /lost/,
      );
    });

  describe("on one broker", { concurrency: false }, () => {
    const inOrder = runnable.filter((sample) =>
      sample.kind === "java" ? WITH_SCENARIO.includes(sample.lab ?? "") : !isExperiment(sample),
    );

    before(async () => {
      compileJava(inOrder.filter(({ kind }) => kind === "java"));
      const settings = { "group.initial.rebalance.delay.ms": 0 };
      server = await startSteplog({ binary: steplog, directory: logDirectory, settings });
    });
    after(() => server.stop());

    testInOrder(inOrder, BOOK_CHECKS);
  });
});
