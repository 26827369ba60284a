// The implementation of `Cluster`: each method is a few calls of the engine's clients, or a fault.

import { type ClientRequest, loadClusterEngine, type LoadWasm, type NodeCommand } from "../engine/cluster.js";
import * as check from "./arguments.js";
import { CLIENT_DEFAULTS } from "./client-defaults.js";
import { consume } from "./consume.js";
import { type CreateChannel, EventLoop } from "./event-loop.js";
import { KafkaError } from "./kafka-error.js";
import { SendGuard, type SendRequest } from "./send-guard.js";
import { explainTimeout } from "./timeouts.js";
import type * as api from "./types.js";
import { WallClock } from "./wall-clock.js";

/** What differs between a browser and Node. */
export interface Platform {
  loadWasm: LoadWasm;
  createChannel: CreateChannel;
  /** Milliseconds since the Unix epoch. */
  systemTime: () => number;
  listen(loop: EventLoop, firstPort: number | undefined): Promise<Listeners>;
}

export interface Listeners {
  addresses: string[];
  /** Resolves when the port of a broker that has started accepts connections again. */
  whenBound(broker: number): Promise<void>;
}

const BROKERS_MAX = 16;
const INTERNAL_TOPICS = ["__consumer_offsets", "__transaction_state"];
const TOPIC_OPTIONS = ["partitions", "replicationFactor", "config"];
/** For a start or a shutdown, in addition to the expiry of the broker's previous session. */
const STATE_CHANGE_TIMEOUT_MS = 60_000;
const STATE_POLL_MS = 10;
/** The engine counts microseconds, which must stay exact in a JavaScript number. */
const ADVANCE_MAX_MS = 1e12;

export async function startCluster(options: api.ClusterOptions | undefined, platform: Platform): Promise<api.Cluster> {
  check.checkOptions("the options of createCluster", options, ["brokers", "topics", "config", "seed", "startTime"]);
  const { brokers = 1, topics = [], config, seed = 1, startTime } = options ?? {};
  const setup = {
    brokers: check.integer("brokers", brokers, 1, BROKERS_MAX),
    config: check.properties(config),
    seed: check.integer("seed", seed, 0, Number.MAX_SAFE_INTEGER),
  };
  check.optionalInteger("startTime", startTime, 0, check.TIME_MAX);
  if (!Array.isArray(topics)) throw check.wrongType("topics", "an array", topics);
  const newTopics = topics.map((topic: NonNullable<api.ClusterOptions["topics"]>[number], index) => {
    if (typeof topic === "string") {
      // The form of the command line's --topic. No topic name has a colon.
      const [, name, partitions] = /^(.+?):(\d+)(?::\d+)?$/.exec(topic) ?? [];
      if (name === undefined) return { name: topic };
      const instead = `{ name: ${JSON.stringify(name)}, partitions: ${partitions} }`;
      throw check.wrongType(`topics[${index}]`, `a topic name or an object such as ${instead}`, topic);
    }
    check.checkOptions(`topics[${index}]`, topic ?? null, ["name", ...TOPIC_OPTIONS]);
    return { ...topic, name: check.text(`topics[${index}].name`, topic.name) };
  });

  const { EmbeddedCluster } = await loadClusterEngine(platform.loadWasm);
  const clock = new WallClock(startTime, platform.systemTime);
  const engine = new EmbeddedCluster({ ...setup, startTime: clock.startTime });
  const cluster = new Cluster(new EventLoop(engine, clock, platform.createChannel), platform);
  try {
    for (const { id } of cluster.brokers) await cluster.started(id);
    await cluster.metadataPropagated();
    for (const { name, ...topic } of newTopics) await cluster.createTopic(name, topic);
  } catch (error) {
    await cluster.close();
    throw error;
  }
  return cluster;
}

class Cluster implements api.Cluster {
  readonly #loop: EventLoop;
  readonly #platform: Platform;
  readonly #sendGuard: SendGuard;
  /** Producers and the admin client, by their settings. */
  readonly #clients = new Map<string, number>();
  #listeners: Promise<Listeners> | undefined;

  constructor(loop: EventLoop, platform: Platform) {
    this.#loop = loop;
    this.#platform = platform;
    this.#sendGuard = new SendGuard(loop);
  }

  get now(): number {
    return this.#loop.now;
  }

  get brokers(): api.Broker[] {
    return this.#loop.engine.brokers();
  }

  async createTopic(name: string, options: api.TopicOptions = {}): Promise<api.TopicDescription> {
    check.checkOptions("the options of createTopic", options, TOPIC_OPTIONS);
    const request: ClientRequest = {
      type: "createTopic",
      name: check.text("the topic name", name),
      // −1 selects the broker's default.
      partitions: check.optionalInteger("partitions", options.partitions, 1, check.INT32_MAX) ?? -1,
      replicationFactor: check.optionalInteger("replicationFactor", options.replicationFactor, 1, 2 ** 15 - 1) ?? -1,
      config: check.properties(options.config),
    };
    await explainTimeout(this.#loop, this.#loop.call(this.#client("admin"), request, "done"));
    await this.metadataPropagated();
    return this.describeTopic(name);
  }

  async deleteTopic(name: string): Promise<void> {
    const request: ClientRequest = { type: "deleteTopic", name: check.text("the topic name", name) };
    await explainTimeout(this.#loop, this.#loop.call(this.#client("admin"), request, "done"));
    await this.metadataPropagated();
  }

  async listTopics(): Promise<string[]> {
    return this.#loop.engine.topicNames().filter((name) => !INTERNAL_TOPICS.includes(name));
  }

  async describeTopic(name: string): Promise<api.TopicDescription> {
    const partitions = this.#loop.engine.partitions(check.text("the topic name", name));
    if (partitions.length === 0) {
      throw new KafkaError("UnknownTopicOrPartitionException", `Topic '${name}' does not exist.`);
    }
    return { name, partitions: partitions.map((partition) => ({ ...partition, leader: partition.leader ?? null })) };
  }

  async produce(topic: string, value: api.Data, options: api.ProduceOptions = {}): Promise<api.RecordMetadata> {
    const known = ["key", "headers", "partition", "timestamp", "acks", "config"];
    check.checkOptions("the options of produce", options, known);
    const request: SendRequest = {
      type: "send",
      topic: check.text("the topic name", topic),
      partition: check.optionalInteger("partition", options.partition, 0, check.INT32_MAX),
      timestamp: check.optionalInteger("timestamp", options.timestamp, 0, check.TIME_MAX),
      key: check.bytes("key", options.key ?? null),
      value: check.bytes("the value", value),
      headers: check
        .entries("headers", options.headers)
        .map(([name, value]) => ({ name, value: check.bytes(`headers["${name}"]`, value) })),
    };
    const config = check.properties(options.config);
    if (options.acks !== undefined) config.acks = String(check.oneOf("acks", options.acks, [0, 1, -1, "all"]));
    const sent = this.#sendGuard.send(this.#client("producer", config), request);
    const { partition, offset, timestamp } = await explainTimeout(this.#loop, sent, topic);
    return { topic, partition, offset, timestamp };
  }

  consume(
    topic: string,
    options: api.ConsumeOptions & { encoding: "bytes" },
  ): Promise<api.ConsumedRecord<Uint8Array>[]>;
  consume(topic: string, options?: api.ConsumeOptions & { encoding?: "utf8" }): Promise<api.ConsumedRecord[]>;
  async consume(topic: string, options?: api.ConsumeOptions): Promise<api.ConsumedRecord<string | Uint8Array>[]> {
    return explainTimeout(this.#loop, consume(this.#loop, await this.describeTopic(topic), options), topic);
  }

  async committedOffsets(group: string): Promise<api.CommittedOffset[]> {
    const request: ClientRequest = { type: "groupOffsets", group: check.text("the group", group) };
    return (await explainTimeout(this.#loop, this.#loop.call(this.#client("admin"), request, "offsets"))).offsets;
  }

  kill(broker: number): Promise<void> {
    return this.#command(broker, "kill");
  }

  async shutdown(broker: number): Promise<void> {
    await this.#command(broker, "shut-down");
    await this.#leaves(broker, "stopping");
  }

  powerCut(broker: number): Promise<void> {
    return this.#command(broker, "cut-power");
  }

  async restart(broker: number): Promise<void> {
    if (!["down", "powered-off"].includes(this.#state(broker))) await this.shutdown(broker);
    await this.#command(broker, "start");
    await this.started(broker);
    await this.metadataPropagated();
    await (await this.#listeners)?.whenBound(broker);
  }

  pause(broker: number): Promise<void> {
    return this.#command(broker, "pause");
  }

  resume(broker: number): Promise<void> {
    return this.#command(broker, "resume");
  }

  isolate(broker: number): Promise<void> {
    return this.#command(broker, "isolate");
  }

  heal(broker: number): Promise<void> {
    return this.#command(broker, "reconnect");
  }

  async advance(ms: number): Promise<void> {
    await this.#loop.advance(check.integer("the time to advance", ms, 0, ADVANCE_MAX_MS));
  }

  async listen(options: api.ListenOptions = {}): Promise<string[]> {
    check.checkOptions("the options of listen", options, ["port"]);
    const port = options.port === undefined ? 0 : check.firstPort("port", options.port, this.brokers.length);
    if (this.#listeners) throw new Error("the cluster is already listening");
    this.#listeners = this.#createInternalTopics().then(() => this.#platform.listen(this.#loop, port || undefined));
    try {
      return (await this.#listeners).addresses;
    } catch (error) {
      this.#listeners = undefined;
      throw error;
    }
  }

  async close(): Promise<void> {
    this.#loop.close();
    // A pending listen() releases its ports when it finds the cluster closed.
    await this.#listeners?.catch(() => {});
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async started(broker: number): Promise<void> {
    const state = await this.#leaves(broker, "starting");
    if (state !== "running") throw new Error(`broker ${broker} did not start: it is ${state}`);
  }

  /** Waits until the reachable brokers have the controller's metadata, so that the next request cannot overtake it. */
  async metadataPropagated(): Promise<void> {
    for (let waited = 0; waited < 1_000 && !this.#loop.engine.isMetadataPropagated(); waited++) {
      await this.#loop.sleep(1);
    }
  }

  /** A broker creates them at the first lookup of a coordinator, which fails. Real clients log that and back off. */
  async #createInternalTopics(): Promise<void> {
    if (this.brokers.some(({ state, isolated }) => state !== "running" || isolated)) return;
    const admin = this.#client("admin");
    await Promise.allSettled([
      this.#loop.call(admin, { type: "groupOffsets", group: "steplog" }, "offsets"),
      this.#loop.call(admin, { type: "describeTransaction", id: "steplog" }, "done"),
    ]);
  }

  #client(kind: "admin" | "producer", overrides: Record<string, string> = {}): number {
    const config = { ...CLIENT_DEFAULTS[kind], ...overrides };
    const key = JSON.stringify([kind, Object.entries(config).sort()]);
    const client = this.#clients.get(key) ?? this.#loop.input((engine) => engine.addClient({ kind, config }));
    this.#clients.set(key, client);
    return client;
  }

  #state(broker: number): api.Broker["state"] {
    const { brokers } = this;
    return (brokers[check.integer("the broker id", broker, 1, brokers.length) - 1] as api.Broker).state;
  }

  async #command(broker: number, command: NodeCommand): Promise<void> {
    check.integer("the broker id", broker, 1, this.brokers.length);
    this.#loop.input((engine) => engine.commandBroker(broker, command));
    // Long enough for the resets to reach the broker's peers.
    await this.#loop.sleep(1);
  }

  /** Returns the state that follows. */
  async #leaves(broker: number, state: "starting" | "stopping"): Promise<api.Broker["state"]> {
    const timeoutMs = STATE_CHANGE_TIMEOUT_MS + this.#loop.engine.sessionTimeout();
    const deadline = this.#loop.engine.elapsed() + timeoutMs;
    while (this.#state(broker) === state) {
      if (this.#loop.engine.elapsed() > deadline)
        throw new Error(`broker ${broker} is still ${state} after ${timeoutMs} ms`);
      await this.#loop.sleep(STATE_POLL_MS);
    }
    return this.#state(broker);
  }
}
