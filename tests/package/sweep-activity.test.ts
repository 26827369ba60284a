// When a sweep takes a service for idle. With an idle time of 0, only what it waits for can delay that.
import assert from "node:assert/strict";
import { test } from "node:test";
import kafkajs from "kafkajs";

import { listeningCluster } from "../../www/src/bin/cluster-options.ts";
import { Activity, UNFINISHED_FACTOR } from "../../www/src/bin/sweep/activity.ts";
import { eventually } from "../clients/harness/program.ts";
import { sendOrders } from "./kafkajs.ts";

const SESSION_MS = 300_000;

test("a service is not idle before it joins, or while its group waits for an abandoned member", async (t) => {
  const cluster = await listeningCluster({ topics: ["orders"], record: true });
  const kafka = new kafkajs.Kafka({
    brokers: [...cluster.addresses],
    connectionTimeout: SESSION_MS,
    logLevel: kafkajs.logLevel.NOTHING,
  });
  const consumer = kafka.consumer({
    groupId: "billing",
    sessionTimeout: SESSION_MS,
    rebalanceTimeout: SESSION_MS,
    maxWaitTimeInMs: 20,
  });
  t.after(() => consumer.disconnect().finally(() => cluster.close()));
  const activity = new Activity(cluster);
  await consumer.subscribe({ topic: "orders" });
  assert.equal(activity.isIdleFor(0), false);

  await cluster.inject("cut-before api=SyncGroup");
  const fetched = new Promise((resolve) => consumer.on(consumer.events.FETCH, resolve));
  await consumer.run({ eachMessage: async () => {} });
  await eventually(async () => assert.equal((await cluster.describeGroup("billing")).members.length, 2), 10);
  assert.equal(activity.isIdleFor(0), false);

  await cluster.advance(SESSION_MS);
  await fetched;
  assert.equal(activity.isIdleFor(0), true);
});

test("a service is not idle while it cannot find its coordinator", async (t) => {
  const IDLE_MS = 10_000;
  const cluster = await listeningCluster({ topics: ["orders"], record: true });
  const brokers = [...cluster.addresses];
  const kafka = new kafkajs.Kafka({ brokers, connectionTimeout: SESSION_MS, logLevel: kafkajs.logLevel.NOTHING });
  const admin = kafka.admin();
  const impatient = kafka.admin({ retry: { retries: 0 } });
  t.after(() => Promise.all([admin.disconnect(), impatient.disconnect()]).finally(() => cluster.close()));
  const activity = new Activity(cluster);

  // The first lookup creates the offsets topic.
  await admin.describeGroups(["billing"]);
  await sendOrders(brokers, ["tea"]);
  assert.equal(activity.isIdleFor(IDLE_MS), false);
  const waitMs = (UNFINISHED_FACTOR + 1) * IDLE_MS;
  const now = performance.now.bind(performance);
  t.mock.method(performance, "now", () => now() + waitMs);
  await cluster.advance(waitMs);

  await admin.describeGroups(["billing"]);
  assert.equal(activity.isIdleFor(IDLE_MS), true, "after a health check");
  await cluster.inject("error api=FindCoordinator error=COORDINATOR_NOT_AVAILABLE times=Infinity");
  await assert.rejects(impatient.describeGroups(["billing"]));
  assert.equal(activity.isIdleFor(IDLE_MS), false);
});
