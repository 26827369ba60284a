// The application that sweep.spec.ts sweeps. Its arguments select its behaviour.
import kafkajs from "kafkajs";

const has = (flag) => process.argv.includes(flag);
const kafka = new kafkajs.Kafka({
  brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(","),
  logLevel: kafkajs.logLevel.NOTHING,
  retry: { initialRetryTime: 10, retries: has("no-retries") ? 0 : 10 },
});
const producer = kafka.producer({ idempotent: has("idempotent") });
await producer.connect();
for (const value of ["a", "b", "c"]) await producer.send({ topic: "orders", messages: [{ value }] });
await producer.disconnect();

if (has("fenced")) {
  const producers = [1, 2].map(() => kafka.producer({ transactionalId: "shared", idempotent: true }));
  for (const each of producers) await each.connect();
  const transaction = await producers[0].transaction();
  await producers[1].transaction();
  await transaction.send({ topic: "orders", messages: [{ value: "late" }] }).catch(console.log);
  for (const each of producers) await each.disconnect();
}
