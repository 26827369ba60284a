// Run `npm install path/to/steplog-0.7.0.tgz`, then `npm test`.
import assert from "node:assert/strict";
import { test } from "node:test";
import kafkajs from "kafkajs";
import { createCluster } from "steplog";

test("no order is lost when the leader is killed", async (t) => {
  const cluster = await createCluster({ brokers: 3, topics: ["orders"] });
  t.after(() => cluster.close());
  const kafka = new kafkajs.Kafka({ brokers: await cluster.listen(), logLevel: kafkajs.logLevel.NOTHING });

  const producer = kafka.producer({ retry: { retries: 50, maxRetryTime: 300 } });
  await producer.connect();
  await producer.send({ topic: "orders", messages: [{ value: "before" }] });

  const [{ leader }] = (await cluster.describeTopic("orders")).partitions;
  await cluster.kill(leader);
  // The producer retries until the controller has elected another leader.
  await producer.send({ topic: "orders", messages: [{ value: "after" }] });
  await producer.disconnect();

  const [partition] = (await cluster.describeTopic("orders")).partitions;
  assert.notEqual(partition.leader, leader);
  const values = (await cluster.consume("orders")).map(({ value }) => value);
  assert.deepEqual(values, ["before", "after"]);
});
