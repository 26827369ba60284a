// Applications with a common bug (see README.md). Arguments: the bug's name, and `bug` or `twin`.
import { randomUUID } from "node:crypto";
import { existsSync, readdirSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import kafkajs from "kafkajs";

const kafka = new kafkajs.Kafka({ brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(",") });

/** A call to a payment service, which ignores a repeated idempotency key. */
async function charge(order, idempotencyKey = randomUUID()) {
  await sleep(20);
  writeFileSync(`charges/${order}.${idempotencyKey}`, "");
}

/** A consumer that runs until SIGTERM. */
async function subscribe() {
  const consumer = kafka.consumer({ groupId: "shop", maxWaitTimeInMs: 200 });
  process.once("SIGTERM", () => consumer.disconnect().then(() => process.exit(0)));
  await consumer.connect();
  await consumer.subscribe({ topic: "orders", fromBeginning: true });
  return consumer;
}

/** Assumes that each record is delivered once. */
async function nonIdempotentHandler(bug) {
  const consumer = await subscribe();
  await consumer.run({
    eachMessage: ({ message }) => (bug ? charge(message.value) : charge(message.value, message.key)),
  });
}

/** Retries in the application, with a new trace id for each attempt. The twin lets an idempotent producer retry. */
async function applicationResend(bug) {
  const producer = kafka.producer(bug ? { retry: { retries: 0 } } : { idempotent: true, maxInFlightRequests: 1 });
  async function send(order, attempts) {
    const message = { key: order, value: order, headers: { "trace-id": randomUUID() } };
    try {
      await producer.send({ topic: "orders", messages: [message] });
    } catch (error) {
      if (attempts === 1) throw error;
      await sleep(100);
      await send(order, attempts - 1);
    }
  }
  await producer.connect();
  for (let i = 0; i < 10; i++) await send(`order-${i}`, bug ? 5 : 1);
  await producer.disconnect();
}

/** Loads the charged orders only at its start. That survives a crash, but misses what another instance charges later. */
async function deduplicationInMemory(bug) {
  const charged = new Set(readdirSync("charges").map((name) => name.split(".")[0]));
  const consumer = await subscribe();
  await consumer.run({
    partitionsConsumedConcurrently: 2,
    autoCommitThreshold: 1,
    async eachMessage({ message }) {
      const order = String(message.value);
      if (charged.has(order)) return;
      await (bug ? charge(order) : charge(order, message.key));
      charged.add(order);
    },
  });
}

/** Commits the offset of the processed record instead of the next, so every restart repeats a record. */
async function commitOffByOne(bug) {
  const consumer = await subscribe();
  await consumer.run({
    autoCommit: false,
    async eachMessage({ topic, partition, message }) {
      console.log(`shipped ${message.value}`);
      const offset = bug ? message.offset : String(BigInt(message.offset) + 1n);
      await consumer.commitOffsets([{ topic, partition, offset }]);
    },
  });
}

/** Leaves its batch on SIGTERM, and kafkajs then commits all of it. */
async function leavesBatch(bug) {
  const consumer = await subscribe();
  await consumer.run({
    eachBatchAutoResolve: bug,
    async eachBatch({ batch, isRunning, resolveOffset }) {
      for (const { key, value, offset } of batch.messages) {
        if (!isRunning()) break;
        await sleep(80);
        await charge(value, key);
        resolveOffset(offset);
      }
    },
  });
}

/** Takes a late response for a failure. */
async function resendAfterTimeout(bug) {
  const producer = kafka.producer({ idempotent: true });
  await producer.connect();
  const send = () => producer.send({ topic: "orders", messages: [{ key: "order-0", value: "order-0" }] });
  if (!(await Promise.race([send(), ...(bug ? [sleep(1_000)] : [])]))) await send();
  // kafkajs can leave a socket open after a cut.
  process.exit();
}

/** Marks an order as done before it is, so a restart skips it. */
async function marksBeforeProcessing(bug) {
  const consumer = await subscribe();
  await consumer.run({
    async eachMessage({ message: { key, value } }) {
      const mark = `charges/done-${key}`;
      if (existsSync(mark)) return;
      if (bug) writeFileSync(mark, "");
      await sleep(100);
      await charge(value, key);
      writeFileSync(mark, "");
    },
  });
}

/** Waits for its record only for a second, and then reports success. */
async function exitsBeforeDelivery(bug) {
  const producer = kafka.producer({ idempotent: true });
  await producer.connect();
  const sent = producer.send({ topic: "orders", messages: [{ key: "order-0", value: "order-0" }] });
  await (bug ? Promise.race([sent, sleep(1_000)]) : sent);
  process.exit();
}

/** Commits after each batch. A timer keeps the process running, as an HTTP server would. */
async function commitBatches(onFailedCommit) {
  setInterval(() => {}, 1_000);
  const consumer = await subscribe();
  await consumer.run({
    autoCommit: false,
    async eachBatch({ batch }) {
      for (const { key, value } of batch.messages) await charge(value, key);
      const offset = String(BigInt(batch.lastOffset()) + 1n);
      await consumer
        .commitOffsets([{ topic: batch.topic, partition: batch.partition, offset }])
        .catch((error) => onFailedCommit(error, consumer));
    },
  });
}

/** kafkajs stops a consumer whose handler throws this error. The twin exits, so that it is restarted. */
const stoppedConsumer = (bug) => commitBatches((error) => (bug ? Promise.reject(error) : process.exit(1)));

/** Pauses after an error, and so remains in its group. Only the twin resumes. */
const neverResumes = (bug) =>
  commitBatches((_, consumer) => {
    consumer.pause([{ topic: "orders" }]);
    if (!bug) setTimeout(() => consumer.resume([{ topic: "orders" }]), 2_000);
  });

const ORDERS = Array.from({ length: 10 }, (_, index) => `order-${index}`);
/** It belongs in the topic `dead`. */
const INVALID_ORDER = "order-6";

/** Returns a function that writes orders to a topic. */
async function connectProducer({ acks = -1 } = {}) {
  const producer = kafka.producer();
  await producer.connect();
  return (topic, ...orders) =>
    producer.send({ topic, acks, messages: orders.map((order) => ({ key: order, value: order })) });
}

/** A service that exits after any error, so that it is restarted. `handle` gets each order, and a function that commits it. */
async function handleOrders(handle) {
  const consumer = await subscribe();
  consumer.on(consumer.events.CRASH, () => process.exit(1));
  await consumer.run({
    autoCommit: false,
    eachMessage: ({ topic, partition, message }) =>
      handle(String(message.value), () =>
        consumer.commitOffsets([{ topic, partition, offset: String(BigInt(message.offset) + 1n) }]),
      ),
  });
}

/** Checks the result of each invoice, but only logs the failure of a dead letter. */
async function ignoredDeadLetter(bug) {
  const send = await connectProducer();
  await handleOrders(async (order, commit) => {
    if (order !== INVALID_ORDER) await send("invoices", order);
    else if (bug) await send("dead", order).catch(console.error);
    else await send("dead", order);
    await commit();
  });
}

/** Commits an invalid order at once, and writes its dead letter afterwards. */
async function commitBeforeDeadLetter(bug) {
  const send = await connectProducer();
  await handleOrders(async (order, commit) => {
    if (bug && order === INVALID_ORDER) await commit();
    await send(order === INVALID_ORDER ? "dead" : "invoices", order);
    await commit();
  });
}

/** A job whose second producer, for dead letters, has acks=1. */
async function deadLettersWithAcksOne(bug) {
  const send = await connectProducer();
  const sendDeadLetter = await connectProducer({ acks: bug ? 1 : -1 });
  for (const order of ORDERS) await (order === INVALID_ORDER ? sendDeadLetter("dead", order) : send("invoices", order));
  process.exit();
}

/** A service that passes each fetched batch to `handle`, commits when that returns, and exits after an error. */
async function handleBatches(handle) {
  const consumer = await subscribe();
  consumer.on(consumer.events.CRASH, () => process.exit(1));
  await consumer.run({
    autoCommit: false,
    async eachBatch({ batch: { topic, partition, messages } }) {
      await handle(messages.map(({ value }) => String(value)));
      await consumer.commitOffsets([{ topic, partition, offset: String(BigInt(messages.at(-1).offset) + 1n) }]);
    },
  });
}

/** Takes a batch for a success if some of its orders were sent before an error. */
async function partialBatch(bug) {
  const send = await connectProducer();
  await handleBatches(async (orders) => {
    for (const [index, order] of orders.entries()) {
      try {
        await send("invoices", order);
      } catch (error) {
        if (bug && index > 0) return;
        throw error;
      }
    }
  });
}

/** Sends three orders at a time, and the remainder in a clean-up that only logs its errors. */
async function ignoredRemainder(bug) {
  const send = await connectProducer();
  await handleBatches(async (orders) => {
    while (orders.length >= 3) await send("invoices", ...orders.splice(0, 3));
    if (orders.length === 0) return;
    const sent = send("invoices", ...orders);
    await (bug ? sent.catch(console.error) : sent);
  });
}

/** Repeats a failed commit when it stops. The twin forgets it once a later commit has succeeded. */
async function staleCommit(bug) {
  let failed;
  const consumer = kafka.consumer({ groupId: "shop", maxWaitTimeInMs: 200 });
  consumer.on(consumer.events.CRASH, () => process.exit(1));
  process.once("SIGTERM", async () => {
    if (failed) await consumer.commitOffsets([failed]);
    await consumer.disconnect();
    process.exit(0);
  });
  await consumer.subscribe({ topic: "orders", fromBeginning: true });
  await consumer.run({
    autoCommit: false,
    async eachMessage({ topic, partition, message }) {
      await charge(message.value, message.key);
      const next = { topic, partition, offset: String(BigInt(message.offset) + 1n) };
      try {
        await consumer.commitOffsets([next]);
        if (!bug) failed = undefined;
      } catch {
        failed = next;
      }
    },
  });
}

const APPLICATIONS = {
  "ignored-dead-letter": ignoredDeadLetter,
  "commit-before-dead-letter": commitBeforeDeadLetter,
  "dead-letters-with-acks-1": deadLettersWithAcksOne,
  "partial-batch": partialBatch,
  "ignored-remainder": ignoredRemainder,
  "stale-commit": staleCommit,
  "marks-before-processing": marksBeforeProcessing,
  "exits-before-delivery": exitsBeforeDelivery,
  "stopped-consumer": stoppedConsumer,
  "never-resumes": neverResumes,
  "leaves-batch": leavesBatch,
  "resend-after-timeout": resendAfterTimeout,
  "non-idempotent-handler": nonIdempotentHandler,
  "application-resend": applicationResend,
  "deduplication-in-memory": deduplicationInMemory,
  "commit-off-by-one": commitOffByOne,
};
await APPLICATIONS[process.argv[2]](process.argv[3] === "bug");
