// Every client subscribes, commits, rebalances, and resumes after its coordinator is killed.
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { CLIENTS, topicName } from "../harness/clients.ts";
import { tool } from "../harness/java.ts";
import { type Command, Program, eventually, run } from "../harness/program.ts";
import { type Context, inParallel } from "../harness/suite.ts";
import { type Target, withNodeKilled } from "../harness/target.ts";
import {
  committedOffsets,
  createTopics,
  firstPartitionLeader,
  idOnFirstPartition,
  kcat,
  produce,
} from "../harness/topics.ts";

const PARTITIONS = [0, 1];
const REBALANCE_ROUNDS_MAX = 75;

type MemberCommand = (target: Target, topic: string, group: string) => Command;

function consoleConsumer(...args: string[]): MemberCommand {
  return (target, topic, group) =>
    tool(target, "console-consumer", "--topic", topic, "--group", group, "--from-beginning", ...args);
}

export const MEMBERS = new Map<string, MemberCommand>([
  ...CLIENTS.map(({ name, command, protocol }): [string, MemberCommand] => [
    name,
    (target, topic, group) => [...command("member"), target.address, topic, group, protocol],
  ]),
  // Without -E, kcat exits when its only broker is down.
  ["kcat", (target, topic, group) => kcat(target, "-u", "-E", "-X", "auto.offset.reset=earliest", "-G", group, topic)],
  ["console-consumer", consoleConsumer()],
  ["console-consumer KIP-848", consoleConsumer("--command-property", "group.protocol=consumer")],
]);

/** One client's group. A round is one record in each partition, with the value `PARTITION@OFFSET`. */
class Group {
  readonly topic;
  readonly id;
  readonly #command;
  readonly #members: Program[] = [];
  rounds = 0;

  constructor(
    readonly name: string,
    readonly target: Target,
    command: MemberCommand,
  ) {
    this.topic = topicName(name);
    this.id = idOnFirstPartition(this.topic);
    this.#command = command(target, this.topic, this.id);
  }

  async subscribe() {
    const values = await this.#produceRound();
    this.#members.push(new Program(this.#command));
    await this.#consumed(values);
    assert.deepEqual(this.#takeValues(), values);
  }

  async committed() {
    const expected = PARTITIONS.map(() => this.rounds);
    await eventually(
      async () => assert.deepEqual(await committedOffsets(this.target, this.id, this.topic), expected),
      1000,
    );
    this.#takeValues();
  }

  async addMember() {
    this.#members.push(new Program(this.#command));
    await this.#balanced();
    await this.committed();
  }

  async removeMember() {
    await this.#members.shift()?.stop();
  }

  /** The members share the partitions, repeat nothing that was committed, and commit again. */
  async resume() {
    const committed = this.rounds;
    await this.#balanced();
    const repeated = this.#takeValues().filter((value) => Number(value.split("@")[1]) < committed);
    assert.deepEqual(repeated, [], `committed records were consumed again: ${repeated}`);
    await this.committed();
  }

  /** Produces rounds until each member consumes an equal share of one. No record may be skipped meanwhile. */
  async #balanced() {
    for (let attempt = 1; ; attempt += 1) {
      const values = await this.#produceRound();
      await this.#consumed(values);
      const shares = this.#members.map(({ lines }) => values.filter((value) => lines.includes(value)).length);
      if (shares.every((share) => share === PARTITIONS.length / shares.length)) return;
      assert(attempt < REBALANCE_ROUNDS_MAX, `the members consume ${shares.join(" and ")} partitions`);
      await sleep(2000);
    }
  }

  async #produceRound() {
    const values = PARTITIONS.map((partition) => `${partition}@${this.rounds}`);
    await Promise.all(values.map((value, partition) => produce(this.target, this.topic, partition, [value])));
    this.rounds += 1;
    return values;
  }

  #consumed(values: string[]) {
    return eventually(() => {
      for (const member of this.#members) member.assertRunning();
      const missing = values.filter((value) => !this.#members.some(({ lines }) => lines.includes(value)));
      assert(missing.length === 0, `not consumed: ${missing}. ${this.#members.map(({ log }) => log).join("\n")}`);
    });
  }

  #takeValues() {
    return this.#members.flatMap(({ lines }) => lines.splice(0)).sort();
  }
}

/** kafka-consumer-groups shows the committed offset, no lag and a member for every partition. */
function assertDescribed({ id, topic, rounds }: Group, table: string[]) {
  const rows = table
    .filter((line) => line.startsWith(`${id} `))
    .sort()
    .join("\n")
    .replace(/ +/g, " ");
  const row = (partition: number) => `${id} ${topic} ${partition} ${rounds} ${rounds} 0 \\S+ /127.0.0.1 .*`;
  assert.match(rows, new RegExp(`^${PARTITIONS.map(row).join("\n")}$`));
}

export function groups(context: Context) {
  return context.withTarget(async (target) => {
    const selected = [...MEMBERS].filter(([name]) => context.selects(name));
    const groups = selected.map(([name, command]) => new Group(name, target, command));
    await createTopics(
      target,
      groups.map(({ topic }) => topic),
      PARTITIONS.length,
    );
    const check = inParallel(context, groups);
    await check("subscribes", (group) => group.subscribe());
    await check("commits", (group) => group.committed());
    await check("member joins", (group) => group.addMember());
    const table = await run(tool(target, "consumer-groups", "--describe", "--all-groups", "--timeout", "60000"));
    await check("described", async (group) => assertDescribed(group, table));
    await withNodeKilled(target, await firstPartitionLeader(target, "__consumer_offsets"), () =>
      check("coordinator killed", (group) => group.resume()),
    );
    await check("member leaves", (group) => group.removeMember().then(() => group.resume()));
    await check("restarts", (group) => group.removeMember().then(() => group.subscribe()));
  });
}
