// Readers copy the book's Java, so it must pass the exercises' checker, also with the settings that the book recommends.
import assert from "node:assert/strict";
import { test } from "node:test";

import { COMMITS, REBALANCES } from "./production/group-trials.ts";
import {
  LESSONS,
  LISTINGS,
  SOLUTIONS,
  TRANSFER,
  WITH_REPEAT,
  allIn,
  atLeastOnce,
  once,
} from "./production/inventory.ts";
import { isKafkaDefault, settingsIn, settingsInBook } from "./production/named-settings.ts";
import { lessonPrograms, listing, listings, solutions } from "./production/programs.ts";
import { NOT_RUN, RECOMMENDED, nameOf, recommended } from "./production/recommended.ts";
import { type Client, FAULTS, RESTARTED, type Scenario, assertPasses, testPrograms } from "./production/scenario.ts";
import { STALL_ALONE, STALL_REPLACED_BRIEFLY } from "./production/stall-trials.ts";

const COOPERATIVE = [recommended("partition.assignment.strategy=CooperativeStickyAssignor")];
const CONSUMER_PROTOCOL = [recommended("group.protocol=consumer")];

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
testPrograms([...sample, ...solutions], { ...LISTINGS, ...SOLUTIONS }, STALL_ALONE, CONSUMER_PROTOCOL);
testPrograms([["commit-first", listing("commit-first")]], LISTINGS, STALL_REPLACED_BRIEFLY, CONSUMER_PROTOCOL);

test("a listener defeats the check of a listing that commits first", () => {
  const subscription = `consumer.subscribe(List.of("orders"), new ConsumerRebalanceListener() {
    public void onPartitionsAssigned(Collection<TopicPartition> assigned) {}
    public void onPartitionsRevoked(Collection<TopicPartition> revoked) {}
  });`.replaceAll("\n", "");
  const code = listing("commit-first").replace('"earliest");', `$&\n${subscription}`);
  const scenario = STALL_REPLACED_BRIEFLY.adapt(LISTINGS["commit-first"] as Scenario, CONSUMER_PROTOCOL, code);
  assert.throws(() => assertPasses(scenario ?? assert.fail(), code, CONSUMER_PROTOCOL), /violates no-duplicates/);
});

test("the rebalances end a loop that does not catch a refused commit", () => {
  const loop = `props.put("enable.auto.commit", false);
    props.put("auto.offset.reset", "earliest");
    consumer.subscribe(List.of("orders"));
    while (running) {
      var records = consumer.poll(timeout);
      records.forEach(record -> handle(record));
      if (!records.isEmpty()) consumer.commitSync();
    }`;
  const scenario = REBALANCES.adapt(atLeastOnce("orders"), COOPERATIVE, loop) ?? assert.fail();
  assert.throws(() => assertPasses(scenario, loop, COOPERATIVE), /RebalanceInProgressException/);
});

test("processed-ids books a payment once that was sent twice", () => {
  const scenario = LISTINGS["processed-ids"] as Scenario;
  // With `crash` comes a backlog. Its copies would keep these keys, so the listing would discard them all.
  const faults = scenario.faults.filter((fault) => fault !== "crash");
  assertPasses({ ...scenario, records: WITH_REPEAT, faults }, listing("processed-ids"));
});

const completeConsumer = listing("first-poll");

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

const WAIT = "producer.flush(); try { Thread.sleep(8000); } catch (InterruptedException e) {}";
const EXIT_SOON = `new Thread(() -> {
  try { Thread.sleep(1000); } catch (InterruptedException e) {}
  System.exit(0);
}).start();`;

/** The transfer waits after `call`. On Kafka 4.3.0, its abort then fails. It must throw, and close its producer. */
const stalledTransfer = (call: string, changes: Partial<Scenario>): Scenario => ({
  ...TRANSFER,
  tables: ["outcome", "committed"],
  complete: (code) =>
    code.replace(call, `$& ${WAIT}`).replace(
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

const transfer = listing("transfer");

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

/** It takes the id while the transfer waits, and commits later than a restart of the transfer would take it back. */
const REPLACEMENT: Client = {
  name: "Replacement",
  kind: "producer",
  start_at: "5 s",
  java: `props.put("transactional.id", "billing-1");
    producer.initTransactions();
    Thread.sleep(15_000);
    producer.beginTransaction();
    producer.send(new ProducerRecord<>("debits", "replacement"));
    producer.commitTransaction();`,
};

for (const call of ["producer.send(debit);", "producer.send(credit);"])
  test(`transfer stays down if a second instance takes over after ${call}`, () => {
    const scenario: Scenario = {
      ...TRANSFER,
      client: RESTARTED,
      others: [REPLACEMENT],
      complete: (code) => code.replace(call, `$& ${WAIT}`),
      faults: [],
      requirements: [
        allIn({ values: ["replacement"] }, { topic: "debits" }),
        allIn({ topic: ["debits", "credits"] }, { values: ["replacement"] }),
      ],
    };
    assertPasses(scenario, transfer);
  });

test("transfer closes its producer before a shutdown in an outage ends the JVM", () => {
  const scenario: Scenario = {
    ...TRANSFER,
    tables: ["outcome"],
    file: { fault: [{ kind: "pause", node: 1, at: "5 s", lasts: "100 s" }] },
    // The JVM begins to exit one second into the commit.
    complete: (code) =>
      code
        .replace("producer.send(credit);", `$& ${WAIT} ${EXIT_SOON}`)
        .replace("} finally {", "} catch (TimeoutException e) { $&")
        .replace("producer.close(Duration.ofSeconds(10));", '$& db.put("outcome", "closed", "");'),
    faults: [],
    requirements: [allIn({ values: ["closed"] }, { table: "outcome" })],
  };
  assertPasses(scenario, transfer);

  const blocksForAMinute = transfer.replace('"max.block.ms", 10_000,', "");
  assert.throws(() => assertPasses(scenario, blocksForAMinute), /closed violates all-in/);
});

/** The transfer must be committed once, whatever the fault. */
const committedTransfer = (changes: Partial<Scenario>): Scenario => ({
  ...TRANSFER,
  requirements: [...TRANSFER.requirements, allIn({ values: ["committed"] }, { table: "printed" })],
  ...changes,
});

test("transfer learns the outcome of a commit that has timed out", () => {
  const scenario = committedTransfer({ faults: ["slow"] });
  // A delayed response would otherwise hold up the second send's metadata, and so abort the transfer.
  const code = transfer.replace("producer.initTransactions();", '$& producer.partitionsFor("credits");');
  assertPasses(scenario, code);

  const withoutRetry = code.replace("if (!running) throw e;", "if (running) throw e;");
  assert.throws(() => assertPasses(scenario, withoutRetry), /committed violates all-in/);
});

test("transfer can use its producer again after an abort", () => {
  const invalid = 'new ProducerRecord<>("no such topic", "+20")';
  const first = `if (transfer(producer, debit, ${invalid})) throw new IllegalStateException();`;
  assertPasses(committedTransfer({ faults: [] }), transfer.replace("producer.initTransactions();", `$& ${first}`));
});
