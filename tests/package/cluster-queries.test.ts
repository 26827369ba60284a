// Leaders, many records and waiting for records, in virtual time. Needs the built package in dist.
import assert from "node:assert/strict";
import { test } from "node:test";

import { start, values } from "./clusters.ts";

test("produce sends many records in order, and a record overrides the options", async (t) => {
  const cluster = await start(t, { brokers: 3 });
  const many = Array.from({ length: 500 }, (_, index) => String(index));
  const sent = await cluster.produce("new", [{ value: "own", key: "a" }, null, ...many], { key: "default" });
  assert.deepEqual(
    sent.map(({ offset }) => offset),
    [...Array(502).keys()],
  );
  const records = await cluster.consume("new");
  assert.deepEqual(values(records), ["own", null, ...many]);
  assert.deepEqual([records[0]?.key, records[1]?.key], ["a", "default"]);
  assert.deepEqual(await cluster.produce("new", []), []);
});

test("produce sends nothing if one record is invalid", async (t) => {
  const cluster = await start(t, { topics: ["t"] });
  await assert.rejects(cluster.produce("t", ["a", 7 as never]), /^TypeError: the value of records\[1\] must be/);
  await assert.rejects(cluster.produce("t", ["a", { id: 7 } as never]), /unknown key "id" in records\[1\]/);
  assert.deepEqual(await cluster.consume("t"), []);
});

test("consume with count waits for the topic and its records, and commits only those", async (t) => {
  const cluster = await start(t);
  const waiting = cluster.consume("t", { count: 2, group: "g" });
  await cluster.createTopic("t", { partitions: 2 });
  await cluster.produce("t", "a", { partition: 1 });
  await cluster.advance(2_000);
  await cluster.produce("t", ["b", "c"], { partition: 0 });
  assert.deepEqual(values(await waiting), ["b", "a"]);
  assert.deepEqual(values(await cluster.consume("t", { group: "g" })), ["c"]);
});

test("consume with count times out on the cluster's clock, and commits nothing", async (t) => {
  const cluster = await start(t, { topics: ["t"] });
  await cluster.produce("t", "a");
  const before = cluster.now;
  await assert.rejects(cluster.consume("t", { count: 2, timeout: 3_000, group: "g" }), {
    name: "TimeoutException",
    message: "Got 1 of 2 records of t within 3000 ms",
  });
  assert.equal(Math.floor((cluster.now - before) / 1_000), 3);
  assert.deepEqual(await cluster.committedOffsets("g"), []);
  await assert.rejects(cluster.consume("absent", { count: 1, timeout: 50 }), /'absent' does not exist/);
  await assert.rejects(cluster.consume("t", { timeout: 1 }), /timeout needs count/);
  await assert.rejects(cluster.consume("t", { count: 1, limit: 1 }), /either count/);
});

test("leader waits for a failover, and says why there is none", async (t) => {
  const cluster = await start(t, { brokers: 2, topics: ["t"] });
  const first = await cluster.leader("t");
  await cluster.kill(first);
  assert.equal(await cluster.leader("t", 0), 3 - first);
  await assert.rejects(cluster.moveLeader("t", 0, first), /must be running/);
  await assert.rejects(cluster.leader("t", 1), RangeError);
  await cluster.kill(3 - first);
  await assert.rejects(cluster.leader("t"), { name: "TimeoutException", message: /brokers 1, 2 are down/ });
});

for (const replicationFactor of [1, 2, 3])
  test(`moveLeader keeps the records, and a replication factor of ${replicationFactor}`, async (t) => {
    const cluster = await start(t, { brokers: 3, topics: [{ name: "t", replicationFactor }] });
    for (const broker of [1, 2, 3, 3, 1]) {
      await cluster.moveLeader("t", 0, broker);
      const [partition] = (await cluster.describeTopic("t")).partitions;
      assert.deepEqual([partition?.leader, partition?.replicas.length], [broker, replicationFactor]);
      await cluster.produce("t", String(broker));
    }
    assert.equal(values(await cluster.consume("t")).join(""), "12331");
  });

test("moveLeader returns a partition to a broker that has just restarted", async (t) => {
  const cluster = await start(t, { brokers: 3, topics: ["t"] });
  const preferred = await cluster.leader("t");
  await cluster.restart(preferred);
  assert.notEqual(await cluster.leader("t"), preferred);
  await cluster.moveLeader("t", 0, preferred);
  assert.equal(await cluster.leader("t"), preferred);
});
