// `createCluster` in virtual time, imported as a user imports it. Needs the built package in dist.
import assert from "node:assert/strict";
import { test } from "node:test";
import { type Cluster, type ClusterOptions, createCluster, KafkaError } from "steplog";

import { start, values } from "./clusters.ts";

async function firstPartition(cluster: Cluster, topic: string) {
  const [partition] = (await cluster.describeTopic(topic)).partitions;
  assert.ok(partition?.leader);
  return { ...partition, leader: partition.leader };
}

test("a record is returned with its key, headers and timestamp", async (t) => {
  const cluster = await start(t);
  const sent = await cluster.produce("orders", "北京", { key: "", headers: { a: "1", b: null }, timestamp: 1_000 });
  assert.deepEqual(sent, { topic: "orders", partition: 0, offset: 0, timestamp: 1_000 });
  await cluster.produce("orders", Uint8Array.of(0, 255));
  await cluster.produce("orders", null, { key: "deleted" });
  const [first, , tombstone] = await cluster.consume("orders");
  assert.deepEqual(first, { ...sent, key: "", value: "北京", headers: { a: "1", b: null } });
  assert.equal(tombstone?.value, null);
  const binary = await cluster.consume("orders", { offset: 1, limit: 1, encoding: "bytes" });
  assert.deepEqual(
    binary.map(({ key, value }) => [key, value]),
    [[null, Uint8Array.of(0, 255)]],
  );
  assert.deepEqual(await cluster.consume("orders", { offset: 99 }), []);
});

test("topics are created, described, listed and deleted", async (t) => {
  const cluster = await start(t, { brokers: 3, topics: ["b", { name: "a", partitions: 3, replicationFactor: 2 }] });
  assert.deepEqual(await cluster.listTopics(), ["a", "b"]);
  const { partitions } = await cluster.describeTopic("a");
  assert.deepEqual(partitions.map(({ leader }) => leader).sort(), [1, 2, 3]);
  assert.ok(partitions.every(({ replicas, isr }) => replicas.length === 2 && isr.length === 2));
  assert.equal((await firstPartition(cluster, "b")).replicas.length, 3);

  await cluster.produce("b", "old");
  await cluster.deleteTopic("b");
  assert.deepEqual(await cluster.listTopics(), ["a"]);
  await cluster.createTopic("b");
  assert.equal((await cluster.produce("b", "new")).offset, 0);
  assert.deepEqual(values(await cluster.consume("b")), ["new"]);
});

test("concurrent sends keep their order, with every codec", async (t) => {
  const cluster = await start(t, { topics: [{ name: "t", partitions: 5 }] });
  const sent = Array.from({ length: 200 }, (_, index) => `record ${index}`);
  for (const [partition, codec] of ["none", "gzip", "snappy", "lz4", "zstd"].entries()) {
    const options = { partition, config: { "compression.type": codec } };
    await Promise.all(sent.map((value) => cluster.produce("t", value, options)));
    assert.deepEqual(values(await cluster.consume("t", { partition })), sent);
  }
  assert.equal((await cluster.consume("t")).length, 1_000);
});

test("consume returns a record that was just sent with acks 1 or 0, whichever broker leads the new topic", async (t) => {
  const topics = ["a", "b", "c"];
  for (const acks of [1, 0] as const)
    for (const topic of [...topics, "automatic"]) {
      const cluster = await start(t, { brokers: 3, topics });
      await cluster.produce(topic, "v", { acks });
      assert.deepEqual(values(await cluster.consume(topic)), ["v"], `acks ${acks}, topic ${topic}`);
    }
});

test("consume does not wait for a record that a fault keeps above the high watermark", async (t) => {
  // The follower stays in the ISR, or leaves it too small.
  for (const fault of ["kill", "shutdown"] as const) {
    const cluster = await start(t, { brokers: 2, topics: [{ name: "t", config: { "min.insync.replicas": 2 } }] });
    await cluster[fault](3 - (await firstPartition(cluster, "t")).leader);
    await cluster.produce("t", "v", { acks: 1 });
    const before = cluster.now;
    assert.deepEqual(await cluster.consume("t"), []);
    assert.ok(cluster.now - before < 1_000, fault);
  }
});

test("a group continues from its committed offsets", async (t) => {
  const cluster = await start(t, { topics: [{ name: "t", partitions: 2 }] });
  for (const [index, value] of ["a", "b", "c", "d"].entries())
    await cluster.produce("t", value, { partition: index >> 1 });
  assert.deepEqual(values(await cluster.consume("t", { group: "g", limit: 3 })), ["a", "b", "c"]);
  assert.deepEqual(await cluster.committedOffsets("g"), [
    { topic: "t", partition: 0, offset: 2 },
    { topic: "t", partition: 1, offset: 1 },
  ]);
  assert.deepEqual(values(await cluster.consume("t", { group: "g" })), ["d"]);
  assert.deepEqual(await cluster.consume("t", { group: "g" }), []);
  assert.deepEqual(await cluster.listTopics(), ["t"]);
});

for (const [fault, repair] of [
  ["kill", "restart"],
  ["shutdown", "restart"],
  ["powerCut", "restart"],
  ["pause", "resume"],
  ["isolate", "heal"],
] as const) {
  test(`after ${fault} of the leader another takes over, and after ${repair} the ISR is complete`, async (t) => {
    const cluster = await start(t, { brokers: 3, topics: ["t"] });
    const { leader } = await firstPartition(cluster, "t");
    await cluster.produce("t", "before");
    await cluster[fault](leader);
    await cluster.produce("t", "after");
    assert.notEqual((await firstPartition(cluster, "t")).leader, leader);
    assert.deepEqual(values(await cluster.consume("t")), ["before", "after"]);
    await cluster[repair](leader);
    await cluster.advance(10_000);
    assert.deepEqual((await firstPartition(cluster, "t")).isr.sort(), [1, 2, 3]);
  });
}

test("a kill keeps unflushed records and a power cut loses them", async (t) => {
  const cluster = await start(t, { topics: ["t"] });
  await cluster.produce("t", "flushed");
  await cluster.restart(1);
  await cluster.produce("t", "written");
  await cluster.kill(1);
  await cluster.advance(3_000);
  assert.equal((await cluster.describeTopic("t")).partitions[0]?.leader, null);
  await cluster.restart(1);
  assert.deepEqual(values(await cluster.consume("t")), ["flushed", "written"]);

  await cluster.createTopic("u");
  await cluster.produce("u", "written");
  await cluster.powerCut(1);
  assert.deepEqual(cluster.brokers, [{ id: 1, state: "powered-off", isolated: false }]);
  await cluster.restart(1);
  assert.deepEqual(await cluster.consume("u"), []);
});

test("Kafka's refusals have the names of its exceptions", async (t) => {
  const cluster = await start(t, { brokers: 2, topics: [{ name: "t", config: { "min.insync.replicas": 2 } }] });
  await assert.rejects(cluster.createTopic("t"), KafkaError);
  await assert.rejects(cluster.createTopic("t"), { name: "TopicExistsException" });
  await assert.rejects(cluster.createTopic("a b"), { name: "InvalidTopicException" });
  await assert.rejects(cluster.createTopic("u", { replicationFactor: 3 }), {
    name: "InvalidReplicationFactorException",
  });
  await assert.rejects(cluster.createTopic("u", { config: { typo: 1 } }), { name: "InvalidConfigurationException" });
  await assert.rejects(cluster.deleteTopic("u"), { name: "UnknownTopicOrPartitionException" });
  await assert.rejects(cluster.consume("u"), { name: "UnknownTopicOrPartitionException" });
  await assert.rejects(cluster.produce("t", new Uint8Array(2 << 20)), { name: "RecordTooLargeException" });
  await cluster.shutdown(2);
  await assert.rejects(cluster.produce("t", "x", { config: { retries: 0 } }), { name: "NotEnoughReplicasException" });
  assert.equal((await cluster.produce("t", "x", { acks: 1 })).offset, 0);
  assert.equal((await cluster.produce("t", "x", { acks: 0 })).offset, -1);
  await cluster.kill(1);
  await assert.rejects(cluster.produce("t", "x"), { name: "TimeoutException" });
  await assert.rejects(cluster.consume("t"), { name: "TimeoutException" });
});

test("a timeout names the unavailable brokers and the offline partitions", async (t) => {
  const cluster = await start(t, { brokers: 3, topics: ["t"] });
  await cluster.kill(1);
  await cluster.kill(2);
  await cluster.pause(3);
  const message = /\(brokers 1, 2 are down; broker 3 is paused; t-0 has no leader\)$/;
  await assert.rejects(cluster.produce("t", "x"), { name: "TimeoutException", message });
  await assert.rejects(cluster.consume("t"), { name: "TimeoutException", message });
});

test("advance moves the clock, and retention follows it", async (t) => {
  const topics = [{ name: "t", config: { "retention.ms": 60_000 } }];
  const cluster = await start(t, { topics, config: { "log.retention.check.interval.ms": 10_000 } });
  await cluster.produce("t", "expires");
  const before = cluster.now;
  await cluster.advance(50_000);
  assert.equal(cluster.now - before, 50_000);
  assert.equal((await cluster.consume("t")).length, 1);
  await cluster.advance(30_000);
  assert.deepEqual(await cluster.consume("t"), []);
});

test("the same seed, start time and calls give the same run, even beside other clusters", async (t) => {
  const run = async (seed: number) => {
    const cluster = await start(t, { brokers: 3, seed, startTime: 0, topics: [{ name: "t", partitions: 6 }] });
    await cluster.kill(1);
    await Promise.all(["a", "b", "c"].map((value) => cluster.produce("t", value)));
    return [await cluster.describeTopic("t"), await cluster.consume("t"), cluster.now];
  };
  const [first, again, other] = await Promise.all([run(7), run(7), run(8)]);
  assert.deepEqual(again, first);
  assert.notDeepEqual(other, first);
});

test("bad arguments are named in the error", async (t) => {
  const refused: [unknown, RegExp][] = [
    [{ broker: 3 }, /^TypeError: unknown key "broker" in the options of createCluster; the keys are brokers, /],
    [3, /^TypeError: the options of createCluster must be a plain object, not 3$/],
    [{ brokers: 0 }, /^RangeError: brokers must be an integer from 1 to 16, not 0$/],
    [{ brokers: "3" }, /^TypeError: brokers must be a number, not "3"$/],
    [{ topics: "t" }, /^TypeError: topics must be an array/],
    [{ topics: ["t:3"] }, /^TypeError: topics\[0\] must be .* \{ name: "t", partitions: 3 \}/],
    [{ topics: [{ partitions: 1 }] }, /^TypeError: topics\[0\].name must be a non-empty string/],
    [{ config: { "num.partition": 2 } }, /^TypeError: config: .*num\.partitions/],
    [{ config: { "num.partitions": "many" } }, /^TypeError: config: Invalid value many/],
    [{ config: { listeners: "PLAINTEXT://:1" } }, /^TypeError: config: the cluster sets listeners itself$/],
  ];
  for (const [options, message] of refused) await assert.rejects(createCluster(options as ClusterOptions), message);

  const cluster = await start(t, { topics: ["t"] });
  await assert.rejects(cluster.produce("t", {} as string), /the value must be a string, a Uint8Array or null/);
  await assert.rejects(cluster.produce("t", "x", { config: { ack: 1 } }), /the nearest known one is `acks`/);
  await assert.rejects(cluster.consume("t", { partition: 1 }), /partition must be an integer from 0 to 0/);
  await assert.rejects(cluster.advance(-1), RangeError);
  await assert.rejects(cluster.kill(2), /the broker id must be an integer from 1 to 1/);
  await assert.rejects(cluster.resume(1), /broker 1 is not paused/);
  await cluster.isolate(1);
  await assert.rejects(cluster.restart(1), /broker 1 is isolated/);
});

test("close rejects pending and later calls", async () => {
  const cluster = await createCluster();
  const pending = assert.rejects(cluster.advance(1e9), /the cluster is closed/);
  await cluster[Symbol.asyncDispose]();
  await pending;
  await assert.rejects(cluster.produce("t", "x"), /the cluster is closed/);
  await cluster.close();
});
