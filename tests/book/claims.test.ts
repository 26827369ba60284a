// What the text says about a listing in a situation that the trials of production.test.ts do not create.
import assert from "node:assert/strict";
import { test } from "node:test";

import { LESSONS, LISTINGS, allIn, noneIn, once } from "./production/inventory.ts";
import { lessonPrograms, listing } from "./production/programs.ts";
import { type Setting, recommended } from "./production/recommended.ts";
import { type Client, GROUP, type Scenario, assertPasses } from "./production/scenario.ts";
import { STALL_REPLACED } from "./production/stall-trials.ts";

const PROTOCOLS: Record<string, Setting[]> = { classic: [], consumer: [recommended("group.protocol=consumer")] };

const ADMIN = 'var admin = Admin.create(Map.of("bootstrap.servers", "localhost:9092"))';

const completeConsumer = listing("first-poll");
const COMPLETE_CONSUMER = LISTINGS["first-poll"] as Scenario;

/** Writes to the table `idle` by how many records the group's partition of `__consumer_offsets` grows in 10 s. */
const IDLE_MONITOR: Client = {
  name: "Monitor",
  kind: "admin",
  start_at: "15 s",
  java: `try (${ADMIN}) {
    var partition = new TopicPartition("__consumer_offsets", 0);
    var latest = Map.of(partition, OffsetSpec.latest());
    long before = admin.listOffsets(latest).partitionResult(partition).get().offset();
    Thread.sleep(10_000);
    long after = admin.listOffsets(latest).partitionResult(partition).get().offset();
    db.put("idle", after - before + " writes", "");
  }`,
};

for (const [protocol, settings] of Object.entries(PROTOCOLS)) {
  test(`the complete consumer commits nothing while it is idle, with ${protocol}`, () => {
    const requirements = [...COMPLETE_CONSUMER.requirements, allIn({ values: ["0 writes"] }, { table: "idle" })];
    const scenario = { ...COMPLETE_CONSUMER, tables: ["idle"], others: [IDLE_MONITOR], faults: [], requirements };
    assertPasses(scenario, completeConsumer, settings);
  });

  test(`the commit of a slow member ${protocol === "classic" ? "throws" : "returns normally"} with ${protocol}`, () => {
    const code = completeConsumer.replace("System.err.println(e.getMessage());", 'db.put("caught", "exception", "");');
    const stalled = { ...COMPLETE_CONSUMER, tables: ["caught"] };
    const scenario = STALL_REPLACED.adapt(stalled, settings, completeConsumer) ?? assert.fail();
    const caught = (protocol === "classic" ? allIn : noneIn)({ values: ["exception"] }, { table: "caught" });
    assertPasses({ ...scenario, requirements: [...scenario.requirements, caught] }, code, settings);
  });
}

const SALES = ["a", "b", "c", "x", "y", "z"];

const send = (values: string[]): string => values.map((value) => `await send(orders, ${value}, ${value})`).join("\n");

/**
 * Broker 2 leads, and broker 3 misses b and c. It is then elected, and gives x and y the offsets of those two. The
 * program has stored a, b and c by then. It is down from 20 s to 50 s, or else stays up.
 */
function uncleanElection(scenario: Scenario, isRestarted: boolean): Scenario {
  const brokers = [2, 3].map((id) => ({ id, roles: ["broker"] }));
  const restart = { kind: "kill", client: "Listing", at: "20 s", start_after: "30 s" };
  const shop = ["wait 10 s", send(["b", "c"]), "wait 30 s", send(["x", "y", "z"]), "close"];
  return {
    ...scenario,
    records: [[0, "a", "a"]],
    nodes: [{ id: 1, roles: ["broker", "controller"] }, ...brokers],
    broker: { "unclean.leader.election.interval.ms": 1000 },
    others: [{ name: "Orders", kind: "producer", program: shop.join("\n") }],
    file: {
      topic: [{ name: "orders", assignment: [[2, 3]], config: { "unclean.leader.election.enable": true } }],
      fault: [
        { kind: "shutdown", node: 3, at: "5 s", start_at: "30 s" },
        { kind: "shutdown", node: 2, at: "25 s" },
        ...(isRestarted ? [restart] : []),
      ],
    },
    faults: [],
    requirements: [allIn({ values: SALES }, { table: "sales" }), once({ table: "sales" })],
  };
}

const LESSON = "database-writes App offsets";
const [, lesson] = [...lessonPrograms()].find(([name]) => name === LESSON) ?? assert.fail();

const STORING_OFFSETS = [
  ["stored-offsets", LISTINGS["stored-offsets"] as Scenario, listing("stored-offsets")],
  [LESSON, LESSONS[LESSON] as Scenario, lesson],
] as const;

for (const [name, scenario, code] of STORING_OFFSETS)
  for (const [protocol, settings] of Object.entries(PROTOCOLS))
    for (const isRestarted of [true, false])
      test(`${name} stores the orders after an unclean election, with ${protocol}${isRestarted ? " and a restart" : ""}`, () =>
        assertPasses(uncleanElection(scenario, isRestarted), code, settings));

test("stored-offsets compares again if a zombie has changed the stored offset", () => {
  // The zombie still has an order of the old leader, and stores it just before x.
  const zombie = 'if (order.value().equals("x")) db.put("offsets", partition, "0:4");';
  const code = listing("stored-offsets").replace('String stored = db.get("offsets", partition);', `$& ${zombie}`);
  assert.notEqual(code, listing("stored-offsets"));
  assertPasses(uncleanElection(LISTINGS["stored-offsets"] as Scenario, false), code);
});

test("stored-offsets continues at the offset that an earlier version has committed", () => {
  const scenario: Scenario = {
    ...(LISTINGS["stored-offsets"] as Scenario),
    setup: `try (${ADMIN}) {
      admin.alterConsumerGroupOffsets("${GROUP}", Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(1))).all().get();
    }`,
    faults: [],
    requirements: [allIn({ values: ["20", "40"] }, { table: "sales" }), noneIn({ values: ["10"] }, { table: "sales" })],
  };
  assertPasses(scenario, listing("stored-offsets"));
});
