// Readers copy the book's Java, so it must pass the exercises' checker, also with the settings that the book recommends.
import assert from "node:assert/strict";
import { test } from "node:test";

import { COMMITS, REBALANCES } from "./production/group-trials.ts";
import { LESSONS, LISTINGS, SOLUTIONS, TRANSFER, allIn, atLeastOnce, once } from "./production/inventory.ts";
import { isKafkaDefault, settingsIn, settingsInBook } from "./production/named-settings.ts";
import { lessonPrograms, listings, solutions } from "./production/programs.ts";
import { NOT_RUN, RECOMMENDED, nameOf, recommended } from "./production/recommended.ts";
import { FAULTS, type Scenario, assertPasses, testPrograms } from "./production/scenario.ts";

const COOPERATIVE = [recommended("partition.assignment.strategy=CooperativeStickyAssignor")];

test("each listing, lesson's program and solution has a scenario, or a reason to have none", () => {
  const names = [...listings, ...lessonPrograms(), ...solutions].map(([name]) => name);
  assert.deepEqual(names.toSorted(), Object.keys({ ...LISTINGS, ...LESSONS, ...SOLUTIONS }).toSorted());
});

const notRun = Object.values(NOT_RUN).flat();

/** `name` is a key, or `key=value`. */
function isKnown(name: string): boolean {
  const [key = "", value] = name.split("=");
  if (notRun.includes(name)) return true;
  if (value === undefined) return RECOMMENDED.some((setting) => setting.key === key);
  return isKafkaDefault(key, value) || RECOMMENDED.map(nameOf).includes(name);
}

test("each setting that the book names is run, or has a reason in recommended.ts", () => {
  const named = settingsInBook();
  assert.deepEqual(
    [...named].filter((name) => !isKnown(name)),
    [],
  );
  assert.deepEqual(
    [...RECOMMENDED.map(({ key }) => key), ...notRun].filter((name) => !named.has(name)),
    [],
  );
});

test("a new recommendation is noticed in the text and in a table", () => {
  const chapter = `Set \`check.crcs\`, \`compression.type=gzip\` or \`MyAssignor\`.

## Settings

| Setting | Default in 4.3.0 | What to use |
|---|---|---|
| \`acks\` | \`all\` | \`all\`, or 2 |
| \`compression.type\` | \`none\` | \`lz4\` or \`snappy\` |
| \`segment.jitter.ms\` (topic) | 0 | More |
`;
  assert.deepEqual(
    settingsIn(chapter).filter((name) => !isKnown(name)),
    [
      "check.crcs",
      "compression.type=gzip",
      "partition.assignment.strategy=MyAssignor",
      "acks=2",
      "compression.type=snappy",
      "segment.jitter.ms",
    ],
  );
});

/** These have the loop of `first-poll`, so only production/settings.test.ts runs them under faults. */
const WITH_SAME_LOOP = ["rewind", "process-first", "retries"];
const sample = listings.filter(([name]) => !WITH_SAME_LOOP.includes(name));

testPrograms(sample, LISTINGS, FAULTS);
testPrograms(listings, LISTINGS, COMMITS);
testPrograms(listings, LISTINGS, REBALANCES, COOPERATIVE);

test("the rebalances end a loop that does not catch a refused commit", () => {
  const scenario = REBALANCES.adapt(atLeastOnce("orders"), COOPERATIVE) ?? assert.fail();
  const loop = `props.put("enable.auto.commit", false);
    props.put("auto.offset.reset", "earliest");
    consumer.subscribe(List.of("orders"));
    while (running) {
      var records = consumer.poll(timeout);
      records.forEach(record -> handle(record));
      if (!records.isEmpty()) consumer.commitSync();
    }`;
  assert.throws(() => assertPasses(scenario, loop, COOPERATIVE), /RebalanceInProgressException/);
});

const [, completeConsumer] = listings.find(([name]) => name === "first-poll") ?? assert.fail();

const SHUTDOWN: Scenario = {
  ...(LISTINGS["first-poll"] as Scenario),
  faults: ["shutdown"],
  requirements: [...atLeastOnce("orders").requirements, once({ handled: true })],
};

test("the complete consumer repeats no record after a shutdown", () => assertPasses(SHUTDOWN, completeConsumer));

test("a shutdown repeats records if the hook does not wait", () => {
  const changed = completeConsumer.replace("!closed.await(20, TimeUnit.SECONDS)", "false");
  assert.throws(() => assertPasses(SHUTDOWN, changed), /violates no-duplicates/);
});

/** The transfer waits for 8 s after `call`. On Kafka 4.3.0, its abort then fails. */
const stalledTransfer = (call: string, changes: Partial<Scenario>): Scenario =>
  endedTransfer(call, "producer.flush(); try { Thread.sleep(8000); } catch (InterruptedException e) {}", changes);

/** Runs `insertion` after `call`. The transfer must then throw, and close its producer. */
const endedTransfer = (call: string, insertion: string, changes: Partial<Scenario> = {}): Scenario => ({
  ...TRANSFER,
  tables: ["outcome", "committed"],
  complete: (code) =>
    code.replace(call, `$& ${insertion}`).replace(
      /^try \{$.*?^\}$/ms,
      `try {
        $&
      } catch (KafkaException e) {
        db.put("outcome", "failed", "");
      }
      try {
        producer.send(debit);
      } catch (RuntimeException e) {
        db.put("outcome", e.getMessage(), "");
      }`,
    ),
  faults: [],
  requirements: [
    allIn({ values: ["failed", "Cannot perform operation after producer has been closed"] }, { table: "outcome" }),
    allIn({ topic: ["debits", "credits"] }, { table: "committed" }),
  ],
  ...changes,
});

const [, transfer] = listings.find(([name]) => name === "transfer") ?? assert.fail();

test("transfer closes its producer after the transaction has timed out", () => {
  const overrides = { "transaction.timeout.ms": 3000 };
  assertPasses(stalledTransfer("producer.send(credit);", { overrides }), transfer);
});

test("transfer closes its producer after the transactional id has expired", () => {
  const broker = {
    "transactional.id.expiration.ms": 3000,
    "transaction.remove.expired.transaction.cleanup.interval.ms": 1000,
  };
  assertPasses(stalledTransfer("producer.initTransactions();", { broker }), transfer);
});

test("transfer closes its producer after a second instance has taken over", () => {
  const takeOver = `producer.flush();
    props.put("transactional.id", "billing-1");
    try (var second = new KafkaProducer<String, String>(props)) { second.initTransactions(); }`;
  assertPasses(endedTransfer("producer.send(credit);", takeOver), transfer);
});

/** The transfer must be committed once, whatever the fault. */
const committedTransfer = (changes: Partial<Scenario>): Scenario => ({
  ...TRANSFER,
  requirements: [...TRANSFER.requirements, allIn({ values: ["committed"] }, { table: "printed" })],
  ...changes,
});

test("transfer learns the outcome of a commit that has timed out", () => {
  const scenario = committedTransfer({ overrides: { "max.block.ms": 5000 }, faults: ["slow"] });
  assertPasses(scenario, transfer);

  const withoutRetry = transfer.replace("if (!running) throw e;", "if (running) throw e;");
  assert.throws(() => assertPasses(scenario, withoutRetry), /committed violates all-in/);
});

test("transfer can use its producer again after an abort", () => {
  const invalid = 'new ProducerRecord<>("no such topic", "+20")';
  const first = `if (transfer(producer, debit, ${invalid})) throw new IllegalStateException();`;
  assertPasses(committedTransfer({ faults: [] }), transfer.replace("producer.initTransactions();", `$& ${first}`));
});
