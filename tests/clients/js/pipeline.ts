// A transactional pipeline (see README.md). Arguments: bootstrap, input, output, group, transactional id.
import { createInterface } from "node:readline";
import { PassThrough } from "node:stream";
import type { KafkaMessage, Transaction } from "kafkajs";
import { newKafka } from "./kafka.ts";

const [bootstrap = "", input = "", output = "", groupId = "", transactionalId = ""] = process.argv.slice(2);
const kafka = newKafka(bootstrap);
const producer = kafka.producer({ transactionalId, idempotent: true, maxInFlightRequests: 1 });
const consumer = kafka.consumer({ groupId });
const queue = new PassThrough({ objectMode: true });
const messages = queue[Symbol.asyncIterator]();
await producer.connect();
await consumer.connect();
await consumer.subscribe({ topic: input, fromBeginning: true });
await consumer.run({ autoCommit: false, eachMessage: async ({ message }) => void queue.write(message) });

async function copy() {
  const { value, offset }: KafkaMessage = (await messages.next()).value;
  const transaction = await producer.transaction();
  await transaction.send({ topic: output, messages: [{ value }] });
  const partitions = [{ partition: 0, offset: String(Number(offset) + 1) }];
  await transaction.sendOffsets({ consumerGroupId: groupId, topics: [{ topic: input, partitions }] });
  return transaction;
}

let transaction: Transaction | undefined;
for await (const command of createInterface({ input: process.stdin })) {
  if (command === "copy") transaction = await copy();
  else if (command === "commit") await transaction?.commit();
  else await transaction?.abort();
  console.log("ok");
}
await consumer.disconnect();
await producer.disconnect();
