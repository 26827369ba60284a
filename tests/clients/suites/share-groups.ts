// Every share consumer accepts, releases and rejects records, shares one partition, and continues when brokers are killed.
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { SHARE_MEMBERS, topicName } from "../harness/clients.ts";
import { java, kafkaClassPath, tool } from "../harness/java.ts";
import { type Command, Program, eventually, run } from "../harness/program.ts";
import { type Context, inParallel } from "../harness/suite.ts";
import { type Target, withNodeKilled } from "../harness/target.ts";
import { createTopics, firstPartitionLeader, kcat, produce } from "../harness/topics.ts";

/** The default of group.share.delivery.count.limit. */
const DELIVERY_LIMIT = 5;
const ROUND_RECORDS = 20;

/** One client's share group, and its topic of the same name with one partition. */
class Group {
  readonly id;
  readonly #command;
  readonly #members: Program[] = [];
  readonly values: string[] = [];

  constructor(
    readonly name: string,
    readonly target: Target,
    command: Command,
  ) {
    this.id = topicName(name);
    this.#command = [...command, target.address, this.id, this.id];
  }

  async subscribe() {
    const reset = ["--add-config", "share.auto.offset.reset=earliest"];
    await run(tool(this.target, "configs", "--alter", "--group", this.id, ...reset));
    this.#members.push(new Program(this.#command));
    await this.acknowledge("ACCEPT", 1);
  }

  /** A record that is always acknowledged with `type` is delivered this many times. */
  async acknowledge(type: string, times: number) {
    const [value] = await this.#produce(type, 1);
    const expected = Array.from({ length: times }, (_, index) => `${value} ${index + 1} ok`);
    const assertDeliveries = () =>
      assert.deepEqual(
        this.#deliveries().filter((line) => line.startsWith(`${value} `)),
        expected,
      );
    await eventually(assertDeliveries);
    await this.round();
    assertDeliveries();
  }

  async addMember() {
    this.#members.push(new Program(this.#command));
    const earlier = this.values.length;
    await eventually(async () => {
      await this.round();
      const expected = this.values.slice(earlier).map((value) => `${value} 1 ok`);
      assert(
        this.#members.every(({ lines }) => lines.some((line) => expected.includes(line))),
        "a member gets no records",
      );
    }, 1000);
  }

  /** Produces records, and waits until all records so far have been delivered. */
  async round(records = ROUND_RECORDS) {
    await this.#produce("ACCEPT", records);
    await eventually(() => {
      const delivered = new Set(this.#deliveries().map((line) => line.split(" ")[0]));
      const missing = this.values.filter((value) => !delivered.has(value));
      assert(missing.length === 0, `not delivered: ${missing}. ${this.#members.map(({ log }) => log).join("\n")}`);
    });
  }

  /** Keeps records in flight until `failover` is over. */
  async continueThrough(failover: AbortSignal) {
    while (!failover.aborted) await this.#produce("ACCEPT", ROUND_RECORDS).then(() => sleep(100));
    await this.round();
    this.assertNoneReturned();
  }

  /** No record was accepted or rejected twice with success, or delivered beyond the limit. */
  assertNoneReturned() {
    const confirmed = this.#deliveries().filter((line) => line.endsWith(" ok"));
    for (const value of this.values) {
      const lines = confirmed.filter((line) => line.startsWith(`${value} `));
      assert(lines.length <= (value.startsWith("RELEASE") ? DELIVERY_LIMIT : 1), `delivered again: ${lines}`);
    }
  }

  /** kafka-share-groups shows no lag. The stored start offset is one acknowledgement behind, in Kafka too. */
  async described() {
    // Kafka stores the lag with each acknowledgement, and does not order those of two members. So the last one is alone.
    await this.round(1);
    const command = java(kafkaClassPath(), "org.apache.kafka.tools.consumer.group.ShareGroupCommand");
    await eventually(async () => {
      const table = await run([
        ...command,
        "--bootstrap-server",
        this.target.address,
        "--describe",
        "--group",
        this.id,
      ]);
      assert.match(table.join("\n"), new RegExp(`^${this.id} +${this.id} +0 +\\d+ +0 *$`, "m"));
    }, 3000);
    this.assertNoneReturned();
  }

  async #produce(type: string, count: number) {
    const values = Array.from({ length: count }, (_, index) => `${type}-${this.values.length + index}`);
    await produce(this.target, this.id, 0, values);
    this.values.push(...values);
    return values;
  }

  #deliveries() {
    for (const member of this.#members) member.assertRunning();
    return this.#members.flatMap(({ lines }) => lines);
  }
}

function allReplicasInSync(target: Target) {
  return eventually(async () => {
    const partitions = (await run(kcat(target, "-L"))).filter((line) => line.includes("isrs: "));
    const lagging = partitions.filter((line) => line.split("isrs: ")[1]?.split(",").length !== target.nodes);
    assert.deepEqual(lagging, []);
  }, 1000);
}

export function shareGroups(context: Context) {
  return context.withTarget(async (target) => {
    const selected = Object.entries(SHARE_MEMBERS).filter(([name]) => context.selects(name));
    const groups = selected.map(([name, command]) => new Group(name, target, command()));
    const topics = groups.map(({ id }) => id);
    const replicas = target.replicas ?? Array.from({ length: target.nodes }, (_, index) => index + 1);
    await createTopics({ ...target, replicas }, topics);
    const check = inParallel(context, groups);
    await check("accepts", (group) => group.subscribe());
    await check("releases", (group) => group.acknowledge("RELEASE", DELIVERY_LIMIT));
    await check("rejects", (group) => group.acknowledge("REJECT", 1));
    await check("shares a partition", (group) => group.addMember());
    // Killing every node in turn also kills each group's two coordinators.
    const leader = await firstPartitionLeader(target, String(topics[0]));
    // A single node is killed twice, so that the target `alternating` moves the directory both ways.
    const others = target.nodes === 1 ? [leader] : replicas.filter((node) => node !== leader);
    for (const [index, node] of [leader, ...others].entries()) {
      await allReplicasInSync(target);
      const failover = new AbortController();
      const name = index === 0 ? "leader killed" : `node ${node} killed`;
      const checked = check(name, (group) => group.continueThrough(failover.signal));
      await sleep(1000);
      await withNodeKilled(target, node, () => {
        failover.abort();
        return checked;
      });
    }
    await check("no lag", (group) => group.described());
  });
}
