// The application that sweep.spec.ts sweeps. Its arguments select its behaviour.
import assert from "node:assert/strict";
import { once } from "node:events";
import { existsSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import kafkajs from "kafkajs";

const has = (flag) => process.argv.includes(flag);
const brokers = process.env.KAFKA_BOOTSTRAP_SERVERS.split(",");
const kafka = new kafkajs.Kafka({
  brokers,
  logLevel: kafkajs.logLevel.NOTHING,
  retry: { initialRetryTime: 10, retries: 10 },
});
// As a test helper does.
if (has("test")) {
  const [port, token] = process.env.STEPLOG_CONTROL.split(":");
  const control = connect(Number(port), "127.0.0.1");
  control.write(`${token}\n`);
  await once(control, "data");
  if (has("misspells-topic")) {
    control.write("inject cut-after api=Produce topic=ordres\n");
    await once(control, "data");
  }
  control.destroy();
}
const producer = kafka.producer({ idempotent: has("idempotent") });
await producer.connect();
// As a build tool that caches a passed test.
if (has("cached")) {
  if (existsSync("passed")) process.exit();
  writeFileSync("passed", "");
}
// As a job that marks itself done before its work. Each run has a cluster, and so an address, of its own.
if (has("skips-after-restart")) {
  const started = `started-${brokers[0].split(":")[1]}`;
  if (existsSync(started)) process.exit();
  writeFileSync(started, "");
}
for (let count = has("large") ? 12 : 0; count > 0; count--)
  await producer.send({ topic: "orders", messages: [{ value: Buffer.alloc(1_000_000, count) }] });
for (let count = has("many-clients") ? 100 : 0; count > 0; count--) {
  const admin = new kafkajs.Kafka({ brokers, clientId: `admin-${count}` }).admin();
  await admin.connect();
  await admin.disconnect();
}
const endOffset = async () => Number((await kafka.admin().fetchTopicOffsets("orders"))[0].high);
const startOffset = has("asserts") && (await endOffset());
for (const value of ["a", "b", "c"]) {
  const sent = producer.send({ topic: "orders", acks: has("acks-1") ? 1 : -1, messages: [{ value }] });
  if (has("impatient") && !(await Promise.race([sent, sleep(300)])))
    await producer.send({ topic: "orders", messages: [{ value }] });
  await (has("ignores-errors") ? sent.catch(() => {}) : sent);
}
// As a test that uses no helper.
if (has("asserts")) {
  assert.equal((await endOffset()) - startOffset, 3);
  process.exit();
}
if (has("dead-letter")) await producer.send({ topic: "dead", messages: [{ value: "d" }] }).catch(() => {});
await producer.disconnect();

if (has("fenced")) {
  const producers = [1, 2].map(() => kafka.producer({ transactionalId: "shared", idempotent: true }));
  for (const each of producers) await each.connect();
  const transaction = await producers[0].transaction();
  await producers[1].transaction();
  await transaction.send({ topic: "orders", messages: [{ value: "late" }] }).catch(console.log);
  for (const each of producers) await each.disconnect();
}
