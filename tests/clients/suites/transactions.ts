// Every client's consume-transform-produce pipeline commits, aborts, survives its coordinator, and is fenced.
import assert from "node:assert/strict";
import { CLIENTS, type Client, topicName } from "../harness/clients.ts";
import { Program, eventually } from "../harness/program.ts";
import { type Context, inParallel } from "../harness/suite.ts";
import { type Target, withNodeKilled } from "../harness/target.ts";
import {
  committedOffsets,
  createTopics,
  firstPartitionLeader,
  idOnFirstPartition,
  produce,
  readValues,
} from "../harness/topics.ts";

/** PRODUCER_FENCED and INVALID_PRODUCER_EPOCH, as the clients word them. */
const FENCED = /fenced|old epoch|newer producer/i;

/** Copies `input` to `output`. At the end a second stage with the same transactional id copies `output` to `final`. */
class Pipeline {
  readonly name;
  readonly topics;
  readonly #command;
  #program: Program | undefined;
  #repeated: string[] = [];

  constructor(
    readonly client: Client,
    readonly target: Target,
  ) {
    this.name = client.name;
    const prefix = topicName(client.name);
    this.topics = { input: `${prefix}-input`, output: `${prefix}-output`, final: `${prefix}-final` };
    this.#command = client.command("pipeline");
  }

  async commit() {
    await produce(this.target, this.topics.input, 0, ["a", "b", "c"]);
    this.#start(this.topics.input, this.topics.output);
    await this.#send("copy");
    await this.#expect({ committed: [], uncommitted: ["a"], offsets: [-1] });
    await this.#send("commit");
    await this.#expect({ committed: ["a"], uncommitted: ["a"], offsets: [1] });
  }

  async abort() {
    await this.#send("copy", "abort");
    await this.#expect({ committed: ["a"], uncommitted: ["a", "b"], offsets: [1] });
  }

  /** Leaves a transaction open. */
  async restart() {
    await this.#program?.finish();
    this.#start(this.topics.input, this.topics.output);
    await this.#send("copy");
    await this.#expect({ committed: ["a"], uncommitted: ["a", "b", "b"], offsets: [1] });
  }

  async commitOpenTransaction() {
    await this.#expect({ committed: ["a"], uncommitted: ["a", "b", "b"], offsets: [1] });
    // franz-go aborts and rewinds if its heartbeats failed during the transaction, on Apache Kafka too.
    if ((await this.#program?.request("commit")) === "aborted") {
      console.log(`  ${this.name} aborted the transaction and repeats it`);
      this.#repeated = ["b"];
      await this.#send("copy", "commit");
    }
    await this.#expect({ committed: ["a", "b"], uncommitted: ["a", "b", "b", ...this.#repeated], offsets: [2] });
  }

  async fence() {
    await this.#send("copy");
    const zombie = this.#program;
    assert(zombie);
    this.#start(this.topics.output, this.topics.final);
    await this.#send("copy", "commit");
    assert.notEqual(await zombie.request("commit").catch(String), "ok");
    assert(FENCED.test(zombie.stderr), `not a fencing error: ${zombie.log}`);
    await this.#expect({ committed: ["a", "b"], uncommitted: ["a", "b", "b", ...this.#repeated, "c"], offsets: [2] });
  }

  /** The client's own consumer skips the aborted b and the fenced c. */
  async readCommitted() {
    await produce(this.target, this.topics.output, 0, ["end"]);
    await this.#send("copy", "commit", "copy", "commit");
    await eventually(async () => assert.deepEqual(await readValues(this.target, this.topics.final), ["a", "b", "end"]));
  }

  /** The group is named after the input topic. The transactional id ends in 0, as Spring's first one does. */
  #start(input: string, output: string) {
    const id = idOnFirstPartition(topicName(this.name), "-0");
    this.#program = new Program([
      ...this.#command,
      this.target.address,
      input,
      output,
      input,
      id,
      this.client.protocol,
    ]);
  }

  async #send(...commands: string[]) {
    for (const command of commands) assert.equal(await this.#program?.request(command), "ok");
  }

  #expect(expected: { committed: string[]; uncommitted: string[]; offsets: number[] }) {
    const { input, output } = this.topics;
    return eventually(async () => {
      const [committed, uncommitted, offsets] = await Promise.all([
        readValues(this.target, output),
        readValues(this.target, output, "read_uncommitted"),
        committedOffsets(this.target, input, input),
      ]);
      assert.deepEqual({ committed, uncommitted, offsets }, expected);
    }, 1000);
  }
}

/** A transaction stays open until all its peers are ready, and must not time out meanwhile (franz-go: 40 s). */
const CLIENTS_AT_ONCE = 5;
/** Its commit blocks while the previous coordinator is down, on Apache Kafka too. */
const NEEDS_COORDINATOR_RESTART = "kafka-python";

export async function transactions(context: Context) {
  const clients = CLIENTS.filter(({ name }) => context.selects(name));
  while (clients.length > 0)
    await context.withTarget(async (target) => {
      const pipelines = clients.splice(0, CLIENTS_AT_ONCE).map((client) => new Pipeline(client, target));
      await createTopics(
        target,
        pipelines.flatMap(({ topics }) => Object.values(topics)),
      );
      const check = inParallel(context, pipelines);
      await check("commits", (pipeline) => pipeline.commit());
      await check("aborts", (pipeline) => pipeline.abort());
      await check("restarts", (pipeline) => pipeline.restart());
      const coordinator = await firstPartitionLeader(target, "__transaction_state");
      const commitOpenTransactions = (needsRestart: boolean) => {
        const subset = pipelines.filter(({ name }) => (name === NEEDS_COORDINATOR_RESTART) === needsRestart);
        return inParallel(context, subset)("coordinator killed", (pipeline) => pipeline.commitOpenTransaction());
      };
      await withNodeKilled(target, coordinator, async () => {
        // Some clients exhaust their default retries before the controller notices a crashed broker.
        if (target.nodes > 1) await firstPartitionLeader(target, "__transaction_state", coordinator);
        await commitOpenTransactions(false);
      });
      await commitOpenTransactions(true);
      await check("is fenced", (pipeline) => pipeline.fence());
      await check("read_committed", (pipeline) => pipeline.readCommitted());
    });
}
