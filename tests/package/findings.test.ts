// kafkajs causes each finding, and similar healthy runs have none. Needs the built package in dist.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { describe, test, type TestContext } from "node:test";
import kafkajs, { type ConsumerConfig, type Producer, type ProducerConfig } from "kafkajs";
import { type ClusterOptions, createCluster, type Finding } from "steplog";
import type { WasmCluster } from "../../www/src/cluster/cluster.ts";
import { eventually } from "../clients/harness/program.ts";

const topic = "orders";
const group = "billing";
const LESSONS = readFileSync(new URL("../../book/lessons.toml", import.meta.url), "utf8");
const SESSION_MS = 60_000;
/** A paused follower stays in the ISR until the test moves the clock. */
const TWO_BROKERS = {
  brokers: 2,
  config: { "broker.session.timeout.ms": SESSION_MS, "replica.lag.time.max.ms": SESSION_MS },
};

/** One record for each letter. */
const records = (values: string, acks = -1) => ({ topic, acks, messages: [...values].map((value) => ({ value })) });
const until = (check: () => unknown) => eventually(check, 10);

async function start(t: TestContext, options: ClusterOptions = {}) {
  const cluster = await createCluster({ record: true, topics: [topic], ...options });
  const kafka = new kafkajs.Kafka({
    brokers: await cluster.listen(),
    clientId: "shop",
    logLevel: kafkajs.logLevel.NOTHING,
    connectionTimeout: SESSION_MS,
    retry: { initialRetryTime: 10, maxRetryTime: 100, retries: 20 },
  });
  const clients: { disconnect(): Promise<void> }[] = [];
  t.after(() => Promise.all(clients.map((client) => client.disconnect())).finally(() => cluster.close()));

  async function newProducer(config: ProducerConfig = {}) {
    const producer = kafka.producer(config);
    clients.push(producer);
    await producer.connect();
    return producer;
  }

  /** Resolves once the member has joined and fetched. It commits only when the test does. */
  async function newMember({
    fromBeginning = true,
    ...config
  }: Partial<ConsumerConfig> & { fromBeginning?: boolean } = {}) {
    const consumer = kafka.consumer({
      groupId: group,
      maxWaitTimeInMs: 20,
      heartbeatInterval: 20,
      sessionTimeout: SESSION_MS,
      // A restart can follow `disconnect`, and would then retry the closed cluster for ever.
      retry: { restartOnFailure: async () => false },
      ...config,
    });
    clients.push(consumer);
    let values = "";
    const fetched = new Promise((resolve) => consumer.on(consumer.events.FETCH, resolve));
    await consumer.subscribe({ topic, fromBeginning });
    await consumer.run({
      autoCommit: false,
      eachMessage: async ({ message }) => void (values += String(message.value)),
    });
    await fetched;
    return {
      leave: () => consumer.disconnect(),
      receives: (expected: string) => until(() => assert.equal(values, expected)),
      commit: (offset: number) => consumer.commitOffsets([{ topic, partition: 0, offset: String(offset) }]),
      seek: (offset: number) => consumer.seek({ topic, partition: 0, offset: String(offset) }),
    };
  }

  async function expectFindings(...expected: Partial<Finding>[]) {
    const found = await cluster.findings();
    assert.deepEqual(
      found,
      expected.map((fields, index) => ({ ...found[index], ...fields })),
    );
    for (const { title, detail, lesson } of found) {
      assert.doesNotMatch(title + detail, /undefined|null/);
      assert(LESSONS.includes(`"${lesson}"`), `${lesson} is not a lesson`);
    }
  }

  /** Crashes the leader of two brokers after `write`, whose records the follower does not get. */
  async function failOverAfter(write: () => Promise<unknown>) {
    const leader = await cluster.leader(topic);
    await cluster.pause(3 - leader);
    // The follower's pending fetch expires.
    await cluster.advance(1_000);
    await write();
    await cluster.kill(leader);
    await cluster.resume(3 - leader);
    await cluster.advance(1.5 * SESSION_MS);
  }

  const log = async () => (await cluster.consume(topic)).map(({ value }) => value).join("");
  const { engine } = (cluster as unknown as WasmCluster).loop;
  engine.resetTraffic();
  const traffic = () => engine.traffic();
  return { cluster, kafka, clients, traffic, newProducer, newMember, expectFindings, failOverAfter, log };
}

describe("producers", () => {
  test("acks=1 and acks=0 lose records in a failover", async (t) => {
    const { newProducer, expectFindings, failOverAfter, log } = await start(t, TWO_BROKERS);
    const producer = await newProducer();
    await producer.send(records("a"));
    await failOverAfter(async () => {
      await producer.send(records("bc", 1));
      await producer.send(records("d", 0));
      await producer.send(records("e", 1));
    });
    assert.equal(await log(), "a");
    await expectFindings(
      { kind: "lost", count: 3, client: "shop", topic, offset: 1, lesson: "acks-and-failover" },
      { kind: "lost", title: "1 record lost (orders-0)", offset: 3, lesson: "acks-and-failover" },
    );
  });

  test("an unclean election loses a record that was acknowledged in response to a retry", async (t) => {
    const config = { "unclean.leader.election.enable": true };
    const { cluster, newProducer, expectFindings, log } = await start(t, { brokers: 2, config });
    const producer = await newProducer({ idempotent: true });
    const leader = await cluster.leader(topic);
    await producer.send(records("a"));
    await cluster.shutdown(3 - leader);
    await cluster.inject({ kind: "cut-after", api: "Produce" });
    await producer.send(records("b"));
    await cluster.kill(leader);
    await cluster.restart(3 - leader);
    assert.equal(await log(), "a");
    await expectFindings({ kind: "lost", count: 1, offset: 1, lesson: "unclean-leader-election" });
  });

  test("each lost response duplicates a batch", async (t) => {
    const { cluster, newProducer, expectFindings, log } = await start(t, { brokers: 3 });
    await cluster.inject({ kind: "cut-after", api: "Produce", times: 2 });
    await (await newProducer()).send(records("ab"));
    assert.equal(await log(), "ababab");
    await expectFindings({ kind: "duplicate", count: 4, client: "shop", offset: 2, lesson: "idempotent-producer" });
  });

  test("an idempotent retry to another partition is a duplicate", async (t) => {
    const { cluster, newProducer, expectFindings, log } = await start(t, { topics: [{ name: topic, partitions: 2 }] });
    await cluster.inject({ kind: "cut-after", api: "Produce" });
    await (await newProducer({ idempotent: true })).send(records("a"));
    assert.equal(await log(), "aa");
    await expectFindings({ kind: "duplicate", count: 1, lesson: "idempotence-limits" });
  });

  test("a retry also duplicates a record that another broker has acknowledged", async (t) => {
    const { cluster, newProducer, log } = await start(t, { brokers: 3, topics: [{ name: topic, partitions: 3 }] });
    await cluster.inject({ kind: "cut-after", api: "Produce", broker: await cluster.leader(topic, 0) });
    // As the default partitioner, but from a fixed partition.
    let count = 0;
    await (await newProducer({ createPartitioner: () => () => count++ % 3 })).send(records("ab"));
    assert.equal([...(await log())].sort().join(""), "aabb");
    const found = (await cluster.findings()).map(({ kind, count }) => `${kind} ${count}`);
    assert.deepEqual(found, ["duplicate 1", "duplicate 1"]);
  });

  test("an idempotent retry, a retry of a lost request, and equal values are no duplicates", async (t) => {
    const { cluster, newProducer, expectFindings, log } = await start(t);
    const lostResponse = await cluster.inject({ kind: "cut-after", api: "Produce" });
    await (await newProducer({ idempotent: true })).send(records("a"));
    const lostRequest = await cluster.inject({ kind: "cut-before", api: "Produce" });
    const producer = await newProducer();
    await producer.send(records("aa"));
    await Promise.all([producer.send(records("a")), producer.send(records("a"))]);
    assert.deepEqual([await log(), lostResponse.hits, lostRequest.hits], ["aaaaa", 1, 1]);
    await expectFindings();
  });

  test("a copy that an election truncated is no duplicate", async (t) => {
    const { newProducer, expectFindings, failOverAfter, log } = await start(t, TWO_BROKERS);
    const producer = await newProducer({ retry: { retries: 0 } });
    await producer.send(records("a"));
    await failOverAfter(() => assert.rejects(producer.send({ ...records("b"), timeout: 10 }), /timed out/));
    await (await newProducer()).send(records("b"));
    assert.equal(await log(), "ab");
    await expectFindings();
  });

  test("a resend with another header is a duplicate, unless only headers distinguish the records", async (t) => {
    const { cluster, newProducer, expectFindings, log } = await start(t);
    const producer = await newProducer({ retry: { retries: 0 } });
    const send = (value: string, trace: string) => producer.send({ topic, messages: [{ value, headers: { trace } }] });
    async function resend(value: string) {
      await cluster.inject({ kind: "cut-after", api: "Produce" });
      await assert.rejects(send(value, "first"));
      await send(value, "second");
    }
    await resend("a");
    await expectFindings({ kind: "duplicate", severity: "harm", count: 1, offset: 1, lesson: "idempotence-limits" });
    for (const trace of ["1", "2"]) await send("b", trace);
    await resend("b");
    assert.equal(await log(), "aabbbb");
    await expectFindings({ kind: "duplicate", count: 1 });
  });

  test("a rejected record is reported until it is sent again, to any topic", async (t) => {
    const { cluster, newProducer, expectFindings } = await start(t, { topics: [topic, "dead-letters"] });
    const producer = await newProducer();
    await cluster.inject({ kind: "error", api: "Produce", error: "INVALID_RECORD" });
    await assert.rejects(producer.send(records("ab")));
    await expectFindings({ kind: "rejected", severity: "harm", count: 2, client: "shop", topic });
    await producer.send({ ...records("a"), topic: "dead-letters" });
    await expectFindings({ kind: "rejected", count: 1 });
    await producer.send(records("b"));
    await expectFindings();
  });

  test("a retriable error is a rejection once its producer has ended", async (t) => {
    const { cluster, newProducer, expectFindings } = await start(t);
    const producer = await newProducer({ retry: { retries: 0 } });
    await cluster.inject({ kind: "error", api: "Produce", error: "NOT_ENOUGH_REPLICAS" });
    await assert.rejects(producer.send(records("a")));
    await expectFindings();
    await producer.disconnect();
    await until(() => expectFindings({ kind: "rejected", count: 1 }));
  });

  test("a retry after a later request reorders records", async (t) => {
    const { cluster, newProducer, expectFindings, log } = await start(t);
    const producer = await newProducer();
    await producer.send(records("a"));
    await cluster.inject({ kind: "error", api: "Produce", error: "NOT_ENOUGH_REPLICAS" });
    await Promise.all([producer.send(records("bc")), producer.send(records("de"))]);
    // kafkajs does not send concurrent calls in their order, so either may be the one that fails.
    assert.match(await log(), /^a(debc|bcde)$/);
    const requests = await cluster.requests({ api: "Produce" });
    assert.deepEqual(
      requests.map(({ fault }) => fault),
      [null, "error", null, null],
    );
    await expectFindings({ kind: "reordered", count: 2, offset: 3 });
  });

  test("past a limit, findings() rejects, with those that it has", async (t) => {
    const { cluster, newProducer } = await start(t, { topics: [{ name: topic, partitions: 51 }] });
    await cluster.inject({ kind: "cut-after", api: "Produce" });
    const messages = Array.from({ length: 51 }, (_, partition) => ({ partition, value: String(partition) }));
    await (await newProducer()).send({ topic, messages });
    await assert.rejects(cluster.findings(), (error: Error & { findings: Finding[] }) => {
      assert.match(error.message, /incomplete.*more than 50/);
      return error.findings.length === 50;
    });
  });

  test("100 consecutive requests with one record each are reported, and 99 are not", async (t) => {
    const { cluster, newProducer, expectFindings } = await start(t);
    const producer = await newProducer();
    const sendSingly = (length: number) => Promise.all(Array.from({ length }, () => producer.send(records("a"))));
    await sendSingly(99);
    await producer.send(records("aa"));
    await sendSingly(99);
    await cluster.advance(10_001);
    await sendSingly(1);
    await expectFindings();
    await producer.send(records("aa"));
    await sendSingly(100);
    await expectFindings({ kind: "one-record-per-request", count: 100, client: "shop" });
  });
});

describe("a commit that moves back", () => {
  const MOVED_BACK = { kind: "commit-moved-back", severity: "harm", count: 3, group, topic, offset: 1 } as const;
  const REPLAYED = { kind: "fetched-again", severity: "advice" } as const;

  /** A member has fetched and committed four records. */
  async function afterCommit(t: TestContext) {
    const started = await start(t);
    await started.cluster.produce(topic, [..."abcd"]);
    const member = await started.newMember({ sessionTimeout: 5 * SESSION_MS });
    await member.receives("abcd");
    await member.commit(4);
    return { ...started, member };
  }

  async function commitInTransaction(producer: Producer, offset: number, end: "commit" | "abort") {
    const transaction = await producer.transaction();
    const partitions = [{ partition: 0, offset: String(offset) }];
    await transaction.sendOffsets({ consumerGroupId: group, topics: [{ topic, partitions }] });
    await transaction[end]();
  }

  test("is reported once the member has left, and until the group fetches the records again", async (t) => {
    const { member, newMember, expectFindings } = await afterCommit(t);
    await member.commit(1);
    await expectFindings();
    await member.leave();
    await expectFindings(MOVED_BACK);
    await (await newMember()).receives("bcd");
    await expectFindings(REPLAYED);
  });

  test("is reported after a minute, and until a commit catches up", async (t) => {
    const { cluster, member, expectFindings } = await afterCommit(t);
    await member.commit(1);
    await cluster.advance(61_000);
    await expectFindings(MOVED_BACK);
    await member.commit(3);
    await cluster.advance(61_000);
    await expectFindings({ ...MOVED_BACK, count: 1, offset: 3 });
    await member.commit(4);
    await member.leave();
    await expectFindings();
  });

  test("is not reported after a seek, even if the replay is not finished", async (t) => {
    const { member, expectFindings } = await afterCommit(t);
    member.seek(1);
    await member.receives("abcdbcd");
    await member.commit(2);
    await member.leave();
    await expectFindings(REPLAYED);
  });

  test("is not reported for an administrator's reset, for which kafkajs joins the group", async (t) => {
    const { cluster, kafka, member, expectFindings } = await afterCommit(t);
    await member.leave();
    const admin = kafka.admin();
    await admin.setOffsets({ groupId: group, topic, partitions: [{ partition: 0, offset: "1" }] });
    await admin.disconnect();
    await cluster.advance(61_000);
    assert.equal((await cluster.describeGroup(group)).offsets[0]?.committed, 1);
    await expectFindings();
  });

  test("counts in a transaction only if that is committed", async (t) => {
    const { cluster, member, newProducer, expectFindings } = await afterCommit(t);
    const producer = await newProducer({ transactionalId: "checkout" });
    await commitInTransaction(producer, 1, "abort");
    await cluster.advance(61_000);
    await expectFindings();
    await commitInTransaction(producer, 1, "commit");
    await member.leave();
    await expectFindings(MOVED_BACK);
  });

  test("is not reported if it passes only markers and aborted records", async (t) => {
    const { member, newProducer, expectFindings } = await afterCommit(t);
    const producer = await newProducer({ transactionalId: "checkout" });
    const transaction = await producer.transaction();
    await transaction.send(records("x"));
    await transaction.abort();
    await (await newProducer()).send(records("e"));
    await member.receives("abcde");
    await member.commit(6);
    await member.commit(4);
    await member.leave();
    await expectFindings();
  });

  test("is not reported in a topic that was created again", async (t) => {
    const { cluster, kafka, member, newMember, expectFindings } = await afterCommit(t);
    await member.commit(1);
    const admin = kafka.admin();
    await admin.deleteTopics({ topics: [topic] });
    await admin.createTopics({ topics: [{ topic }] });
    await admin.disconnect();
    await member.leave();
    await expectFindings();

    await cluster.produce(topic, [..."xy"]);
    const next = await newMember();
    await next.receives("xy");
    await next.commit(2);
    await next.leave();
    await expectFindings();
  });
});

describe("groups", () => {
  test("a commit beyond the fetched records skips some, not counting markers", async (t) => {
    const { cluster, newProducer, newMember, expectFindings } = await start(t);
    await cluster.produce(topic, "a");
    const first = await newMember();
    await first.receives("a");
    await first.commit(4);
    await first.leave();
    const transaction = await (await newProducer({ transactionalId: "checkout" })).transaction();
    await transaction.send(records("bc"));
    await transaction.commit();
    await cluster.consume(topic, { count: 3, config: { "isolation.level": "read_committed" } });
    await cluster.produce(topic, "d");
    await expectFindings();
    await (await newMember()).receives("d");
    await expectFindings({ kind: "skipped", count: 2, group, topic, offset: 1 });
  });

  test("a seek before the commit fetches records again", async (t) => {
    const { cluster, newMember, expectFindings } = await start(t);
    await cluster.produce(topic, [..."abcd"]);
    const member = await newMember();
    await member.receives("abcd");
    await member.commit(3);
    member.seek(1);
    await member.receives("abcdbcd");
    await expectFindings({ kind: "fetched-again", severity: "advice", count: 2, group, offset: 1 });
  });

  test("after a failed commit, the next member fetches the records again", async (t) => {
    const { cluster, newMember, expectFindings } = await start(t);
    await cluster.produce(topic, [..."abc"]);
    const member = await newMember();
    await member.receives("abc");
    await member.commit(1);
    await cluster.inject({ kind: "error", api: "OffsetCommit", error: "OFFSET_METADATA_TOO_LARGE" });
    await assert.rejects(member.commit(3));
    await member.leave();
    await (await newMember()).receives("bc");
    await expectFindings({ kind: "fetched-again", count: 2, offset: 1 });
  });

  test("a member without heartbeats is removed, and its uncommitted records are fetched again", async (t) => {
    const { cluster, newMember, expectFindings } = await start(t);
    await cluster.produce(topic, [..."ab"]);
    const silent = await newMember({ heartbeatInterval: SESSION_MS - 1 });
    await silent.receives("ab");
    await silent.commit(0);
    await cluster.advance(2 * SESSION_MS);
    await (await newMember()).receives("ab");
    await expectFindings(
      { kind: "member-timed-out", severity: "harm", count: 1, client: "shop", group },
      { kind: "fetched-again", count: 2, offset: 0 },
    );
  });

  test("a group that ends without a commit is reported until it commits", async (t) => {
    const { cluster, newMember, expectFindings } = await start(t);
    await cluster.produce(topic, "a");
    const first = await newMember();
    await first.receives("a");
    await expectFindings();
    await first.leave();
    await expectFindings({ kind: "never-commits", severity: "harm", count: 1, group });
    await (await newMember()).commit(1);
    await expectFindings();
  });

  for (const ending of ["a dead-letter topic", "a commit"])
    test(`a record that keeps returning to its topic is reported until ${ending} ends that`, async (t) => {
      const { newProducer, newMember, expectFindings } = await start(t, { topics: [topic, "dead"] });
      const producer = await newProducer();
      const member = await newMember();
      await producer.send(records("a"));
      for (let round = 1; round <= 22; round++) {
        await member.receives("a".repeat(round));
        if (round === 20) await expectFindings();
        await producer.send({ topic, messages: [{ value: "a", headers: { attempt: String(round) } }] });
        await member.commit(round);
      }
      await member.receives("a".repeat(23));
      await expectFindings({ kind: "republished", severity: "harm", count: 1, group, topic });
      await (ending === "a commit" ? member.commit(23) : producer.send({ ...records("a"), topic: "dead" }));
      await expectFindings();
    });

  for (const commitEvery of [1, 7, 100])
    test(`a heartbeat is not republished, with a commit after every ${commitEvery}`, async (t) => {
      const { newProducer, newMember, expectFindings } = await start(t);
      const producer = await newProducer();
      const member = await newMember();
      for (let round = 1; round <= 27; round++) {
        await producer.send(records("a"));
        await member.receives("a".repeat(round));
        await expectFindings();
        if (round % commitEvery === 0) await member.commit(round);
      }
    });

  test("a commit that never arrives counts as a commit, also for a sweep's lag", async (t) => {
    const { cluster, newProducer, newMember, expectFindings, traffic } = await start(t);
    await (await newProducer()).send(records("abc"));
    const member = await newMember({ retry: { retries: 0, restartOnFailure: async () => false } });
    await member.receives("abc");
    assert.deepEqual(traffic().consumers, [{ group, consumed: 3, lag: 0 }]);
    await cluster.inject("cut-before api=OffsetCommit");
    await assert.rejects(member.commit(1));
    await member.leave();
    await expectFindings();
    assert.deepEqual(traffic(), {
      written: 3,
      uncommitted: 0,
      copies: 0,
      dropped: 0,
      fetched: 3,
      consumers: [{ group, consumed: 1, lag: 2 }],
    });
  });

  test("a sweep's lag has no markers, and no aborted, open or unwritten records", async (t) => {
    const { cluster, newProducer, newMember, traffic } = await start(t);
    await cluster.inject("cut-before api=Produce");
    await assert.rejects((await newProducer({ retry: { retries: 0 } })).send(records("xy")));
    const producer = await newProducer({ transactionalId: "shop" });
    for (const end of ["commit", "abort", undefined] as const) {
      const transaction = await producer.transaction();
      await transaction.send(records(end === "commit" ? "x" : "a"));
      if (end) await transaction[end]();
    }
    await (await newMember()).commit(1);
    // x was sent again; y and a are dropped.
    const { written, uncommitted, dropped, consumers } = traffic();
    assert.deepEqual([written, uncommitted, dropped, consumers], [3, 2, 2, [{ group, consumed: 1, lag: 0 }]]);
  });

  test("the timeout of a member whose connections were cut is advice", async (t) => {
    const { cluster, newMember, expectFindings } = await start(t);
    const fault = await cluster.inject("cut-after api=SyncGroup");
    // It never fetches.
    void newMember();
    await until(() => assert.equal(fault.hits, 1));
    await cluster.advance(1.5 * SESSION_MS);
    await expectFindings({ kind: "member-timed-out", severity: "advice", group });
  });

  test("the fifth replacement of a member is reported as repeated rebalances", async (t) => {
    const { newMember, expectFindings } = await start(t);
    for (let members = 0; members < 5; members++) await (await newMember()).leave();
    await expectFindings();
    await newMember();
    await expectFindings({ kind: "repeated-rebalances", severity: "advice", count: 5, group });
  });

  test("members may join one after another and fetch uncommitted records again", async (t) => {
    const { cluster, newMember, expectFindings } = await start(t, { topics: [{ name: topic, partitions: 7 }] });
    await cluster.produce(
      topic,
      [..."abcdefg"].map((value, partition) => ({ value, partition })),
    );
    for (let members = 0; members < 7; members++) await newMember();
    assert((await cluster.describeGroup(group)).generation >= 7);
    await expectFindings();
  });

  test("a group may start at the latest offset, and a recreated topic restarts its offsets", async (t) => {
    const { cluster, newProducer, newMember, expectFindings } = await start(t);
    const producer = await newProducer();
    await producer.send(records("ab"));
    const member = await newMember({ fromBeginning: false });
    await producer.send(records("c"));
    await member.receives("c");
    await member.commit(3);
    await member.leave();
    await cluster.deleteTopic(topic);
    await cluster.createTopic(topic);
    await producer.send(records("abc"));
    const next = await newMember();
    await next.receives("abc");
    await next.commit(3);
    await next.leave();
    // The new leader lacks the deleted topic's records, which are not lost.
    await cluster.restart(1);
    await expectFindings();
  });
});

describe("two groups with one client id", () => {
  /** Both groups have joined before either fetches, so that the order of their connections shows nothing. */
  async function startBoth(t: TestContext) {
    const context = await start(t);
    const { cluster, kafka } = context;
    await cluster.produce(topic, "a");

    async function join(groupId: string) {
      const consumer = kafka.consumer({ groupId, maxWaitTimeInMs: 20, sessionTimeout: SESSION_MS });
      context.clients.push(consumer);
      let values = "";
      consumer.on(consumer.events.GROUP_JOIN, () => consumer.pause([{ topic }]));
      await consumer.subscribe({ topic, fromBeginning: true });
      await consumer.run({
        autoCommit: false,
        eachMessage: async ({ message }) => void (values += String(message.value)),
      });
      return {
        /** Resolves once the member has received `expected` in all. Its next fetch is at `offset`. */
        async reads(expected: string, offset?: number) {
          if (offset !== undefined) consumer.seek({ topic, partition: 0, offset: String(offset) });
          consumer.resume([{ topic }]);
          await until(() => assert.equal(values, expected));
          consumer.pause([{ topic }]);
          // A fetch that has begun before the pause must not get later records. It may not have reached the broker yet.
          await new Promise((resolve) => consumer.on(consumer.events.FETCH, resolve));
        },
        commit: (offset: number) => consumer.commitOffsets([{ topic, partition: 0, offset: String(offset) }]),
      };
    }
    return { ...context, billing: await join(group), shipping: await join("shipping") };
  }

  // One of the two orders makes the first guess wrong.
  for (const order of [
    ["billing", "shipping"],
    ["shipping", "billing"],
  ] as const)
    for (const skips of [true, false])
      test(`are told apart by a commit if ${order[0]} fetches first, and billing skips ${Number(skips)}`, async (t) => {
        const { cluster, expectFindings, ...members } = await startBoth(t);
        const { billing, shipping } = members;
        for (const name of order) await members[name].reads("a");
        for (const name of order) await members[name].commit(1);

        await cluster.produce(topic, [..."bc"]);
        await shipping.reads("abc");
        await shipping.commit(3);
        await (skips ? billing.reads("ac", 2) : billing.reads("abc"));
        await billing.commit(3);
        await expectFindings(...(skips ? [{ kind: "skipped", count: 1, group, offset: 1 } as const] : []));
      });

  test("make the findings incomplete only if one skips, and no frame shows which", async (t) => {
    const { cluster, billing, shipping, expectFindings } = await startBoth(t);
    for (const member of [billing, shipping]) await member.reads("a");
    for (const member of [billing, shipping]) await member.commit(1);
    await expectFindings();

    await cluster.produce(topic, [..."bc"]);
    await shipping.reads("abc");
    await billing.reads("ac", 2);
    for (const member of [billing, shipping]) await member.commit(3);
    await assert.rejects(cluster.findings(), /incomplete.*same client\.id/);
  });
});

describe("transactions", () => {
  test("an open transaction is reported once it has blocked a reader for 10 s", async (t) => {
    const { cluster, newProducer, newMember, expectFindings } = await start(t);
    await cluster.produce(topic, "a");
    const producer = await newProducer({ transactionalId: "checkout", transactionTimeout: 600_000 });
    await (await producer.transaction()).send(records("b"));
    await cluster.advance(11_000);
    await expectFindings();
    await (await newMember()).receives("a");
    await cluster.advance(22_000);
    await expectFindings({ kind: "open-transaction", count: 1, client: "shop", group, offset: 1 });
  });

  test("a read_uncommitted group gets aborted records, before or after the abort", async (t) => {
    const { newProducer, newMember, expectFindings } = await start(t);
    const producer = await newProducer({ transactionalId: "checkout" });
    async function write(values: string) {
      const transaction = await producer.transaction();
      await transaction.send(records(values));
      return transaction;
    }
    await (await write("a")).commit();
    await (await write("bc")).abort();
    const careful = await newMember({ groupId: "careful" });
    await careful.receives("a");
    await careful.commit(1);
    await careful.leave();
    await expectFindings();
    const member = await newMember({ readUncommitted: true });
    const open = await write("d");
    await member.receives("abcd");
    await expectFindings({ kind: "aborted-fetched", severity: "harm", count: 2, group, offset: 2 });
    await open.abort();
    await expectFindings({ kind: "aborted-fetched", count: 3 });
  });

  test("a producer is fenced by the next one with its transactional id", async (t) => {
    const { newProducer, expectFindings } = await start(t);
    const transaction = await (await newProducer({ transactionalId: "checkout" })).transaction();
    await transaction.send(records("a"));
    await (await newProducer({ transactionalId: "checkout" })).transaction();
    await assert.rejects(transaction.commit(), /old epoch/);
    await expectFindings({ kind: "producer-fenced", count: 1, client: "shop" });
  });

  test("an aborted transaction may be repeated with the same input and output", async (t) => {
    const { cluster, newProducer, newMember, expectFindings } = await start(t);
    await cluster.produce(topic, "a");
    const member = await newMember();
    const producer = await newProducer({ transactionalId: "checkout" });
    async function transform() {
      const transaction = await producer.transaction();
      await transaction.send(records("b"));
      const topics = [{ topic, partitions: [{ partition: 0, offset: "1" }] }];
      await transaction.sendOffsets({ consumerGroupId: group, topics });
      return transaction;
    }
    await member.receives("a");
    await (await transform()).abort();
    member.seek(0);
    await member.receives("aa");
    await (await transform()).commit();
    await member.receives("aab");
    await member.commit(5);
    await cluster.advance(11_000);
    await expectFindings();
  });
});
