// `IDEMPOTENT=false npm test` makes this test fail, and saves steplog-reports/failure.html.
import assert from "node:assert/strict";
import { test } from "node:test";
import kafkajs from "kafkajs";
import { createCluster } from "steplog";

test("an order is written once, although its response is lost", async (t) => {
  const cluster = await createCluster({ topics: ["orders"], record: true });
  t.after(() => cluster.close());
  const kafka = new kafkajs.Kafka({ brokers: await cluster.listen(), logLevel: kafkajs.logLevel.NOTHING });
  const fault = await cluster.inject({ kind: "cut-after", api: "Produce", topic: "orders" });

  try {
    const producer = kafka.producer({ idempotent: process.env.IDEMPOTENT !== "false" });
    await producer.connect();
    await producer.send({ topic: "orders", messages: [{ value: "order 1" }] });
    await producer.disconnect();

    assert.equal(fault.hits, 1);
    const values = (await cluster.consume("orders")).map(({ value }) => value);
    assert.deepEqual(values, ["order 1"]);
  } catch (error) {
    await cluster.saveReport("steplog-reports/failure.html");
    throw error;
  }
});
