// Which statements of a hidden set-up run once, in a program of their own, and which stay with the listing.
import assert from "node:assert/strict";
import { test } from "node:test";

import { divideSetup } from "../../www/pkg/steplog.js";
import { checkLast } from "../support/java-listing.js";

const POLL = "consumer.poll(Duration.ofSeconds(1));";
const SUBSCRIBE = "consumer.subscribe(List.of(topic));";
const TOPIC = 'var topic = "orders";';
const send = (value: string): string => `producer.send(new ProducerRecord<>("orders", "${value}"));`;

/** The statements of `setup` that the set-up's program has, and those that the listing keeps. */
function divided(setup: string[], text = POLL): { once: string[]; kept: string[] } | undefined {
  const { sources, errors } = checkLast({ text, setup: setup.join("\n") });
  assert.deepEqual(errors, []);

  const result = divideSetup(sources);
  const statementsOf = (code = ""): string[] => setup.filter((statement) => code.includes(statement));
  return result && { once: statementsOf(result.setup.sources[0]?.setup), kept: statementsOf(result.listing[0]?.setup) };
}

test("a send runs once, and the listing keeps the declarations and its consumer's subscription", () => {
  assert.deepEqual(divided([TOPIC, send("tea"), SUBSCRIBE]), { once: [TOPIC, send("tea")], kept: [TOPIC, SUBSCRIBE] });
});

test("an effect through a method of the set-up runs once too", () => {
  const method = 'void sell(Producer<String, String> shop) { shop.send(new ProducerRecord<>("orders", "tea")); }';
  const result = divided([method, "sell(producer);"]);
  assert.ok(result?.once.includes("sell(producer);") && !result.kept.includes("sell(producer);"));
});

test("a method that polls, and has a local variable, does not keep a send with the listing", () => {
  const method = `int count() { var records = ${POLL} return records.count(); }`;
  assert.deepEqual(divided([send("tea"), method], "count();"), { once: [send("tea"), method], kept: [method] });
});

test("a set-up without an effect is left whole", () => {
  assert.equal(divided([TOPIC, SUBSCRIBE]), undefined);
});

test("an effect whose result the listing uses stays, and so does every later one", () => {
  const used = `var sent = ${send("milk")}`;
  const result = divided([send("tea"), used, send("fig")], "System.out.println(sent.get().offset());");
  assert.deepEqual(result, { once: [send("tea")], kept: [used, send("fig")] });
});

test("a transaction that the listing ends stays with it", () => {
  const begin = ["producer.initTransactions();", "producer.beginTransaction();", send("tea")];
  assert.equal(divided(begin, "producer.commitTransaction();"), undefined);
});
