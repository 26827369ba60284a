// The wall clock of a listening cluster, and the timestamps of a real client. Needs the built package in dist.
import assert from "node:assert/strict";
import { test, type TestContext } from "node:test";
import kafkajs from "kafkajs";
import { type ClusterOptions, createCluster } from "steplog";

import { WallClock } from "../../www/src/cluster/wall-clock.ts";

const HOUR_MS = 3_600_000;

async function withProducer(t: TestContext, options: ClusterOptions) {
  const cluster = await createCluster(options);
  const kafka = new kafkajs.Kafka({ brokers: await cluster.listen(), logLevel: kafkajs.logLevel.NOTHING });
  const producer = kafka.producer({ createPartitioner: kafkajs.Partitioners.DefaultPartitioner });
  t.after(() => producer.disconnect().then(() => cluster.close()));
  await producer.connect();
  const send = (topic: string, message: Partial<kafkajs.Message> = {}) =>
    producer.send({ topic, messages: [{ value: "new", ...message }] });
  return { cluster, send };
}

test("a real client's records are accepted after the clock jumps ahead", async (t) => {
  const { cluster, send } = await withProducer(t, { topics: ["t"] });
  const now = Date.now;
  t.mock.method(Date, "now", () => now() + 2 * HOUR_MS);
  await send("t");
  assert.equal((await cluster.consume("t")).length, 1);
  assert.ok(Math.abs(cluster.now - Date.now()) < HOUR_MS / 60);
});

test("the wall clock repeats the system's jumps in both directions, and keeps its own lead", () => {
  let system = 100 * HOUR_MS;
  const clock = new WallClock(5_000, () => system);
  system += 300;
  clock.startFollowing(100);
  assert.equal(clock.at(100), 5_300);
  clock.advance(60_000);
  for (const [jump, expected] of [
    [10, 65_300],
    [HOUR_MS - 10, 65_300 + HOUR_MS],
    [-HOUR_MS, 65_300],
  ] as const) {
    system += jump;
    clock.follow(60_100);
    assert.equal(clock.at(60_100), expected);
  }
});

test("a fake date is the default start time", async (t) => {
  const now = Date.UTC(2020, 0, 1);
  t.mock.timers.enable({ apis: ["Date"], now });
  const cluster = await createCluster();
  t.after(() => cluster.close());
  await cluster.listen();
  assert.ok(cluster.now >= now && cluster.now < now + HOUR_MS);
});

test("after advance, a warning names the topic whose new records expire early, and its remedies work", async (t) => {
  const short = { "retention.ms": HOUR_MS / 60 };
  const topics = [
    "long",
    ...["short", "stamped"].map((name) => ({ name, config: short })),
    { name: "appended", config: { ...short, "message.timestamp.type": "LogAppendTime" } },
  ];
  const config = { "log.retention.check.interval.ms": 500 };
  const { cluster, send } = await withProducer(t, { topics, config });
  const warn = t.mock.method(console, "warn", () => {});
  await send("stamped", { timestamp: "1000" });
  await cluster.advance(90_000);
  await send("long");
  await send("appended");
  await send("stamped", { timestamp: String(cluster.now) });
  assert.equal(warn.mock.callCount(), 0);

  await send("short");
  await send("short");
  assert.equal(warn.mock.callCount(), 1);
  assert.match(String(warn.mock.calls[0]?.arguments[0]), /"short".*retention\.ms=60000.*advance\(\).*LogAppendTime/);
  await cluster.advance(1_000);
  for (const topic of ["long", "appended", "stamped"]) assert.equal((await cluster.consume(topic)).length, 1, topic);
  assert.deepEqual(await cluster.consume("short"), []);
});
