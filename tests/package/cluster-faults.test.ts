// Request faults, the request log, groups and findings, with kafkajs. Needs the built package in dist.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { createCluster } from "steplog";

import { start, values } from "./clusters.ts";
import { sendOrders, shop } from "./kafkajs.ts";

const ORDERS = { topics: ["orders"], record: true };

test("a lost response duplicates a record, which the request log and the findings show", async (t) => {
  const cluster = await start(t, ORDERS);
  assert.deepEqual(cluster.addresses, []);
  assert.deepEqual(await cluster.listen(), cluster.addresses);
  const fault = await cluster.inject({ kind: "cut-after", api: "Produce", topic: "orders", skip: 1 });
  assert.deepEqual([fault.text, fault.hits, fault.active], ["cut-after api=Produce topic=orders skip=1", 0, true]);
  await sendOrders(cluster.addresses, ["a", "b"]);

  assert.deepEqual(values(await cluster.consume("orders")), ["a", "b", "b"]);
  const requests = await cluster.requests({ api: "Produce", clientId: "shop" });
  assert.deepEqual(
    requests.map(({ outcome, fault, request }) => [outcome, fault, request?.["acks"]]),
    [
      ["responded", null, -1],
      ["disconnected", "cut-after", -1],
      ["responded", null, -1],
    ],
  );
  assert.deepEqual(
    (await cluster.findings()).map(({ kind, client, topic, offset, count }) => ({
      kind,
      client,
      topic,
      offset,
      count,
    })),
    [{ kind: "duplicate", client: "shop", topic: "orders", offset: 2, count: 1 }],
  );
  await cluster.close();
  assert.deepEqual([fault.hits, fault.active], [1, false]);
});

test("close frees the ports, and then rejects once for the faults that never happened", async (t) => {
  const cluster = await start(t, ORDERS);
  await cluster.inject("hold api=Produce ms=1 times=Infinity");
  await cluster.inject("cut-after api=Produce topic=ordres");
  await cluster.inject("cut-after api=Produce skip=1");
  await (await cluster.inject("cut-after api=Fetch")).cancel();
  await sendOrders(await cluster.listen(), ["a"]);
  const port = Number(cluster.addresses[0]?.split(":")[1]);

  await assert.rejects(cluster.close(), {
    message: [
      "The injected fault `cut-after api=Produce topic=ordres` never happened. Correct it, or cancel it.",
      "The injected fault `cut-after api=Produce skip=1` never happened. Correct it, or cancel it.",
    ].join("\n"),
  });
  await cluster.close();
  await (await start(t)).listen({ port });
});

test("await using keeps a test's own error beside that of its fault", async () => {
  const own = new Error("the test's own");
  async function failingTest(): Promise<void> {
    await using cluster = await createCluster();
    await cluster.inject("cut-after api=Produce");
    throw own;
  }
  await assert.rejects(failingTest, (thrown: SuppressedError) => {
    assert.match(String(thrown.error), /never happened/);
    return thrown.suppressed === own;
  });
});

for (const [text, idempotent, hits] of [
  ["cut-after api=Produce", true, 1],
  ["cut-before api=Produce", false, 1],
  ["hold api=Produce ms=20 times=Infinity", false, 2],
  ["error api=Produce error=NOT_LEADER_OR_FOLLOWER times=3", false, 3],
] as const)
  test(`${text} leaves each record once, ${idempotent ? "with" : "without"} idempotence`, async (t) => {
    const cluster = await start(t, ORDERS);
    const fault = await cluster.inject(text);
    await sendOrders(await cluster.listen(), ["a", "b"], { idempotent });
    assert.equal(fault.hits, hits);
    assert.deepEqual(values(await cluster.consume("orders")), ["a", "b"]);
    assert.deepEqual(await cluster.findings(), []);
  });

test("a fault affects only real clients, until it is cancelled", async (t) => {
  const cluster = await start(t, { topics: ["orders"] });
  const error = "TOPIC_AUTHORIZATION_FAILED";
  const fault = await cluster.inject({ kind: "error", api: "Produce", error, times: Infinity });
  await cluster.produce("orders", "own");
  await assert.rejects(sendOrders(await cluster.listen(), ["refused"]), { type: error });
  await fault.cancel();
  await fault.cancel();
  await sendOrders(cluster.addresses, ["accepted"]);
  assert.deepEqual([fault.hits, fault.active], [1, false]);
  assert.deepEqual(values(await cluster.consume("orders")), ["own", "accepted"]);
  assert.deepEqual(
    (await cluster.requests({ api: "Produce" })).map(({ errors }) => errors),
    [[error], []],
  );
});

test("describeGroup has the members and the lag, which a failed commit does not change", async (t) => {
  const cluster = await start(t, { topics: ["orders"] });
  await cluster.produce("orders", ["a", "b", "c"]);
  await assert.rejects(cluster.describeGroup("billing"), { name: "GroupIdNotFoundException" });
  const consumer = shop(await cluster.listen()).consumer({ groupId: "billing", maxWaitTimeInMs: 20 });
  const partition = { topic: "orders", partition: 0 };
  try {
    await consumer.subscribe({ topic: "orders", fromBeginning: true });
    let received = 0;
    await consumer.run({ autoCommit: false, eachMessage: async () => void received++ });
    while (received < 3) await sleep(10);
    assert.deepEqual((await cluster.describeGroup("billing")).offsets, [{ ...partition, committed: null, lag: null }]);
    await consumer.commitOffsets([{ ...partition, offset: "1" }]);
    await cluster.inject({ kind: "error", api: "OffsetCommit", group: "billing", error: "OFFSET_METADATA_TOO_LARGE" });
    await assert.rejects(consumer.commitOffsets([{ ...partition, offset: "3" }]), /metadata/);

    const { state, protocol, members, offsets } = await cluster.describeGroup("billing");
    assert.deepEqual([state, protocol, offsets], ["Stable", "classic", [{ ...partition, committed: 1, lag: 2 }]]);
    const id = (await consumer.describeGroup()).members[0]?.memberId;
    assert.deepEqual(members, [{ id, clientId: "shop", instanceId: null, assignment: [partition] }]);
  } finally {
    await consumer.disconnect();
  }
});

test("a bad fault, filter or report is refused with the reason", async (t) => {
  const cluster = await start(t);
  const refused: [unknown, RegExp][] = [
    [undefined, /kind/],
    [7, /plain object/],
    [{ kind: "cut" }, /cut-after/],
    [{ kind: "hold" }, /ms/],
    [{ kind: "cut-after", api: "Prodce" }, /Produce/],
    [{ kind: "cut-after", clientID: "a" }, /clientId/],
    [{ kind: "cut-after", topic: /t/ }, /topic must be a string/],
    [{ kind: "cut-after", broker: 2 }, /broker/],
    [{ kind: "cut-after", skip: -1 }, /skip/],
  ];
  for (const [fault, message] of refused)
    await assert.rejects(cluster.inject(fault as never), { name: "TypeError", message });
  await assert.rejects(cluster.requests({ api: "Ftch" }), /^TypeError: .*Fetch/);
  await assert.rejects(cluster.findings(), /record: true/);
  await assert.rejects(cluster.saveReport("unwritten.html"), /record: true/);
  await assert.rejects((await start(t, ORDERS)).saveReport("unwritten.js"), /\.html file/);
});
