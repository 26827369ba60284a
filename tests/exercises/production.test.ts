// Readers copy the built-in solutions, so each must also survive the faults that its exercise leaves out, with
// Kafka's defaults for the settings that it does not show.
import assert from "node:assert/strict";
import { test } from "node:test";

import { parse, stringify } from "smol-toml";

import { compile } from "../../www/pkg/steplog.js";
import { CONSUMER_DEFAULTS } from "./defaults.ts";
import { check, exercises } from "./exercises.ts";

interface File {
  exercise: { client: string; faults: string[]; data_sets?: string; requirement: Record<string, unknown>[] };
  knob: [{ default?: string }];
  client: { name: string; kind: string; config?: Record<string, unknown> }[];
}

const OF_SENDS = ["lost-response", "slow", "retriable-error", "reject", "outage", "expiry"];
const OF_SERVICES = ["lost-response", "slow", "crash", "shutdown", "rebalance", "pause"];
const OF_HANDLE = ["hang", "throw"];

/** A job with its orders in memory cannot be restarted, or run twice. A failover needs replicas. */
const APPLICABLE: Record<string, string[]> = {
  "send-before-exit": OF_SENDS,
  "survive-a-failover": [...OF_SENDS, "failover"],
  "keep-the-order": OF_SENDS,
  "lose-no-order": [...OF_SERVICES, ...OF_HANDLE],
  "bill-once": [...OF_SERVICES, "throw"],
  "pass-the-poison": [...OF_SERVICES, ...OF_HANDLE, ...OF_SENDS],
  "slow-work": [...OF_SERVICES, ...OF_HANDLE],
  "worker-pool": [...OF_SERVICES, ...OF_HANDLE],
  // Each transaction has one batch for a partition, and a first batch gets no retriable error.
  "copy-exactly-once": [...OF_SERVICES, "reject", "outage", "expiry"],
  outbox: [...OF_SERVICES, ...OF_SENDS, "throw"],
};

/** The exercise with only its second data set, which has two partitions, and with changes. */
function changed(name: string, change: (file: File) => void) {
  const { source } = exercises.find((one) => one.name === name) ?? assert.fail(name);
  const file = parse(source) as unknown as File;
  file.knob[0].default = "second";
  delete file.exercise.data_sets;
  change(file);
  return { bytes: compile(name, name, stringify(file)) };
}

/** These name something or scale time. With a small `batch.size`, a few orders take several requests, as under load. */
const MAY_BE_HIDDEN = /^(group\.id|value\.deserializer|batch\.size|.+\.ms)$/;

function useKafkaDefaults(file: File): void {
  const client = file.client.find(({ name }) => name === file.exercise.client) ?? assert.fail();
  const hidden = Object.entries(client.config ?? {}).filter(([key]) => MAY_BE_HIDDEN.test(key));
  client.config = { ...(client.kind === "consumer" && CONSUMER_DEFAULTS), ...Object.fromEntries(hidden) };
}

for (const { name, solution } of exercises)
  test(`the solution of ${name} survives the other faults on Kafka's defaults`, () => {
    const strict = changed(name, (file) => {
      useKafkaDefaults(file);
      const { exercise } = file;
      const others = (APPLICABLE[name] ?? assert.fail(name)).filter((fault) => !exercise.faults.includes(fault));
      // A record that is rejected for good, or has expired, can only be reported.
      if (others.includes("reject"))
        exercise.requirement = exercise.requirement.flatMap((one) => [
          { ...one, without_faults: ["reject", "expiry"] },
          { ...one, unless_error: true },
        ]);
      // The backlog of this data set is too short to exceed the task's limit, whatever `max.poll.records` is.
      for (const one of exercise.requirement) if (one["kind"] === "unhandled") one["max"] = 2;
      // After an exception, an automatic commit in `close()` would skip the rest of the poll.
      exercise.faults =
        solution.includes(".poll(") && exercise.faults.includes("throw") ? [...others, "throw"] : others;
    });
    const { summary, failure } = check(strict, solution);
    assert.deepEqual(failure, undefined);
    assert.doesNotMatch(summary.en, /has no step|uncaught/);
    if (name === "keep-the-order")
      assert.match(check(strict, solution.replace("result.get()", "")).failure?.causes[0]?.en ?? "", /INVALID_RECORD/);
  });

test("the solution of worker-pool handles one order of a key at a time", () => {
  const { solution } = exercises.find(({ name }) => name === "worker-pool") ?? assert.fail();
  const withoutFaults = changed("worker-pool", ({ exercise }) => (exercise.faults = []));
  const program = `static final Map<String, String> unfinished = new ConcurrentHashMap<>();
    void handleAlone(ConsumerRecord<String, String> record) {
      if (unfinished.put(record.key(), record.value()) == null) handle(record);
      unfinished.remove(record.key());
    }
    ${solution.replace("handle(", "handleAlone(")}`;
  assert.deepEqual(check(withoutFaults, program).failure, undefined);
});

test("with two instances, a total needs an atomic update", () => {
  const ledger = changed("bill-once", ({ exercise }) => {
    exercise.faults = ["pause"];
    exercise.requirement = [{ kind: "row", table: "bills", key: "total", value: "70", text: "The total is {item}." }];
  });
  const program = (update: string): string => `while (running) {
    for (var record : consumer.poll(Duration.ZERO)) if (db.insertIfAbsent("seen", record.value(), "")) ${update};
    consumer.commitSync();
  }`;
  const readsAndWrites =
    'db.put("bills", "total", "" + (Long.parseLong(db.rows("bills").getOrDefault("total", "0")) + 10))';
  assert.equal(check(ledger, program(readsAndWrites)).failure?.problem.en, "The total is 10.");
  assert.deepEqual(check(ledger, program('db.add("bills", "total", 10)')).failure, undefined);
});
