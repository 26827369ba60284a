// The consumer that sweep.spec.ts crashes, with its set-up and its check. The first argument selects which.
import assert from "node:assert/strict";
import { once } from "node:events";
import { appendFileSync, existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import kafkajs from "kafkajs";

const [role, flag] = process.argv.slice(2);
const topic = "orders";
const orders = ["order-1", "order-2"];
const bills = () => readFileSync("bills", "utf8").split("\n").filter(Boolean);
const kafka = new kafkajs.Kafka({
  brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(","),
  logLevel: kafkajs.logLevel.NOTHING,
});

if (role === "setup") {
  writeFileSync("bills", "");
  rmSync("lock", { force: true });
  const producer = kafka.producer();
  await producer.connect();
  await producer.send({ topic, messages: orders.map((value) => ({ value })) });
  await producer.disconnect();
} else if (role === "check") {
  for (const order of orders) {
    const count = bills().filter((bill) => bill === order).length;
    if (count !== 1) console.log(`${order} was billed ${count} times <&>`);
    process.exitCode ||= Number(count !== 1);
  }
} else if (role === "two-members") {
  // Without the flag, a refused commit ends one member, and the other takes over its records.
  const members = [0, 1].map(() => kafka.consumer({ groupId: "billing", maxWaitTimeInMs: 50, heartbeatInterval: 100 }));
  const admin = kafka.admin();
  const haveJoined = async () => (await admin.describeGroups(["billing"])).groups[0].members.length === members.length;
  let isReady = false;
  await Promise.all(
    members.map(async (consumer) => {
      await consumer.subscribe({ topic, fromBeginning: true });
      await consumer.run({
        autoCommit: false,
        async eachMessage({ partition, message: { value, offset } }) {
          while (!isReady) isReady = await haveJoined();
          if (!bills().includes(String(value))) appendFileSync("bills", `${value}\n`);
          const commit = () => consumer.commitOffsets([{ topic, partition, offset: String(Number(offset) + 1) }]);
          await (flag === "retries" ? commit().catch(commit) : commit());
        },
      });
    }),
  );
} else if (role === "stale-commit") {
  // It repeats a refused commit after the last order.
  const consumer = kafka.consumer({ groupId: "billing", maxWaitTimeInMs: 50 });
  const refused = [];
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run({
    autoCommit: false,
    async eachMessage({ partition, message }) {
      appendFileSync("bills", `${message.value}\n`);
      const next = { topic, partition, offset: String(Number(message.offset) + 1) };
      await consumer.commitOffsets([next]).catch(() => refused.push(next));
      if (bills().length < orders.length) return;
      if (refused.length > 0) await consumer.commitOffsets(refused);
      process.exit();
    },
  });
} else if (role === "shares-client-id") {
  // A refused commit stops one group, while the other still fetches with the same client id. If it "blocks", only its
  // heartbeats go on, as in a Java consumer whose thread has ended. If it "pauses", it can even rejoin.
  for (const groupId of ["billing", "audit"]) {
    const consumer = kafka.consumer({ groupId, maxWaitTimeInMs: 50, heartbeatInterval: 100 });
    await consumer.subscribe({ topic, fromBeginning: true });
    await consumer.run({
      autoCommit: false,
      async eachBatch({ batch: { partition, messages }, heartbeat }) {
        if (groupId === "billing") writeFileSync("bills", messages.map(({ value }) => `${value}\n`).join(""));
        const commit = () => consumer.commitOffsets([{ topic, partition, offset: String(orders.length) }]);
        const block = () => new Promise(() => setInterval(() => heartbeat().catch(() => {}), 100));
        const pause = () => consumer.pause([{ topic }]);
        await commit().catch({ retries: commit, blocks: block, pauses: pause }[flag]);
      },
    });
  }
} else if (role === "pauses-partition") {
  // After a refused commit it pauses that partition, and still fetches another. With the flag, it resumes.
  const consumer = kafka.consumer({ groupId: "billing", maxWaitTimeInMs: 50 });
  await consumer.subscribe({ topics: [topic, "refunds"], fromBeginning: true });
  await consumer.run({
    autoCommit: false,
    async eachBatch({ batch: { partition, messages }, pause }) {
      writeFileSync("bills", messages.map(({ value }) => `${value}\n`).join(""));
      await consumer.commitOffsets([{ topic, partition, offset: String(orders.length) }]).catch(() => {
        const resume = pause();
        if (flag === "resumes") setTimeout(resume, 500);
      });
    },
  });
} else if (role === "gives-up") {
  // As librdkafka does, it stays in its group and makes no progress once an OffsetFetch has failed.
  const consumer = kafka.consumer({ groupId: "billing" });
  const admin = kafka.admin({ retry: { retries: 0 } });
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run({
    autoCommitThreshold: 1,
    async eachMessage({ message }) {
      if (message.offset === "0") return;
      await admin.fetchOffsets({ groupId: "billing", topics: [topic] }).catch(() => new Promise(() => {}));
    },
  });
} else {
  assert.match(role, /^(commit-first|not-idempotent|correct|stalls|leaves-batch)$/);
  // A killed process leaves its lock behind, and no later one starts.
  if (flag === "locks") writeFileSync("lock", "", { flag: "wx" });
  const isRunWithoutFault = !existsSync("instances");
  appendFileSync("instances", process.env.STEPLOG_INSTANCE);
  // In a run with a fault, the first process keeps its first record until the signal, however late that is.
  const stopping = flag === "stops" && !isRunWithoutFault && bills().length === 0 && once(process, "SIGTERM");
  // The sweep would time out if it waited for this session.
  const consumer = kafka.consumer({ groupId: "billing", sessionTimeout: 300_000, maxWaitTimeInMs: 50 });
  consumer.on(consumer.events.CRASH, () => process.exit(role === "stalls" ? 0 : 1));
  const exitAtEnd = (offset) => Number(offset) === orders.length && flag !== "service" && process.exit();
  const admin = kafka.admin();
  const [{ partitions }] = await admin.fetchOffsets({ groupId: "billing", topics: [topic] });
  exitAtEnd(partitions[0].offset);
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run({
    autoCommit: false,
    async eachMessage({ partition, message }) {
      const order = String(message.value);
      const offset = String(Number(message.offset) + 1);
      const commit = (next = offset) => consumer.commitOffsets([{ topic, partition, offset: next }]);
      await stopping;
      if (role === "commit-first") await commit();
      if (role !== "correct" || !bills().includes(order)) appendFileSync("bills", `${order}\n`);
      if (stopping && role === "leaves-batch") await commit(String(orders.length));
      else if (role !== "commit-first") await commit();
      if (stopping) process.exit(143);
      exitAtEnd(offset);
    },
  });
}
