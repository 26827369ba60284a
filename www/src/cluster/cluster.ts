// Implements `Cluster` (see types.ts). Each method checks its arguments, and then calls one of the engine's simulated
// clients or sends a command to a broker.
//
// `loop.call(client, request, type)` makes a simulated client carry out a request, and resolves to its reply, which has
// that type. `explainTimeout` adds the likely cause to a timeout. All waits are on the cluster's clock.

import { type ClientRequest, EmbeddedCluster, type NodeCommand } from "../../pkg/steplog.js";
import type { Language } from "../messages/language.js";
import type { Recording } from "../report/write.js";
import * as check from "./arguments.js";
import { CLIENT_DEFAULTS } from "./client-defaults.js";
import { consume } from "./consume.js";
import { type CreateChannel, EventLoop } from "./event-loop.js";
import { describeGroup, shareOffsets } from "./groups.js";
import { Interceptor, describeUnusedFaults } from "./interceptor.js";
import { PartitionLeader } from "./leaders.js";
import { producerConfig, sendRequest, sendRequests } from "./produce.js";
import { copyRecording, examine } from "./recording.js";
import { SendGuard, type SendRequest } from "./send-guard.js";
import { explainTimeout } from "./timeouts.js";
import { partitionsOf } from "./topics.js";
import type * as api from "./types.js";
import { WallClock } from "./wall-clock.js";
import { printWarnings } from "./warnings.js";

/** What differs between a browser and Node. */
export interface Platform {
  loadEngine(): void | Promise<void>;
  createChannel: CreateChannel;
  /** Milliseconds since the Unix epoch. */
  systemTime: () => number;
  listen(loop: EventLoop, options: api.ListenOptions): Promise<Listeners>;
  saveReport(path: string, recording: Recording, language: Language): Promise<void>;
}

export interface Listeners {
  addresses: string[];
  /** Resolves when the port of a broker that has started accepts connections again. */
  whenBound(broker: number): Promise<void>;
}

export const BROKERS_MAX = 16;
const INTERNAL_TOPICS = ["__consumer_offsets", "__transaction_state", "__share_group_state"];
const TOPIC_OPTIONS = ["partitions", "replicationFactor", "config"];
/** The number of partitions or replicas that selects the broker's default. */
const BROKER_DEFAULT = -1;
const INT16_MAX = 2 ** 15 - 1;
/** The time that a start or a shutdown may take, in addition to the expiry of the broker's previous session. */
const STATE_CHANGE_TIMEOUT_MS = 60_000;
/** The limit of `advance`. The engine counts microseconds, which must stay exact in a JavaScript number. */
const ADVANCE_MAX_MS = 1e12;
/** The longest wait for the brokers to receive the controller's metadata. */
const PROPAGATION_TIMEOUT_MS = 1_000;
/** The command line's `--topic NAME:PARTITIONS[:REPLICAS]`. No topic name has a colon. */
const COMMAND_LINE_TOPIC = /^(.+?):(\d+)(?::\d+)?$/;

/** Starts a cluster and creates its topics. `live` selects the defaults of `steplog lab --listen`. */
export async function startCluster(
  options: api.ClusterOptions | undefined,
  platform: Platform,
  { live = false } = {},
): Promise<WasmCluster> {
  const known = ["brokers", "topics", "config", "seed", "startTime", "record"];
  check.checkOptions("the options of createCluster", options, known);
  const { brokers = 1, topics = [], config, seed = 1, startTime, record = live } = options ?? {};
  const setup = {
    brokers: check.integer("brokers", brokers, 1, BROKERS_MAX),
    config: check.properties(config),
    seed: check.integer("seed", seed, 0, Number.MAX_SAFE_INTEGER),
    record: check.oneOf("record", record, [true, false]),
    live,
  };

  check.optionalInteger("startTime", startTime, 0, check.TIME_MAX);
  if (!Array.isArray(topics)) throw check.wrongType("topics", "an array", topics);
  const newTopics = topics.map(checkedTopic);

  await platform.loadEngine();
  const clock = new WallClock(startTime, platform.systemTime);
  const engine = new EmbeddedCluster({ ...setup, startTime: clock.startTime });
  const cluster = new WasmCluster(new EventLoop(engine, clock, platform.createChannel), platform, setup);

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

type TopicEntry = NonNullable<api.ClusterOptions["topics"]>[number];

/** Checks an entry of the option `topics`, and returns it as an object. */
function checkedTopic(topic: TopicEntry, index: number): api.TopicOptions & { name: string } {
  if (typeof topic !== "string") {
    // `checkOptions` accepts undefined. An undefined entry is therefore passed as null, which it rejects.
    check.checkOptions(`topics[${index}]`, topic ?? null, ["name", ...TOPIC_OPTIONS]);
    return { ...topic, name: check.text(`topics[${index}].name`, topic.name) };
  }

  const [, name, partitions] = COMMAND_LINE_TOPIC.exec(topic) ?? [];
  if (name === undefined) return { name: topic };

  const instead = `{ name: ${JSON.stringify(name)}, partitions: ${partitions} }`;
  throw check.wrongType(`topics[${index}]`, `a topic name or an object such as ${instead}`, topic);
}

/** The cluster that `createCluster` returns. The members that `api.Cluster` lacks are for this package only. */
export class WasmCluster implements api.Cluster {
  readonly hasRecording: boolean;
  /** The config that the cluster was started with. */
  readonly config: Record<string, string>;
  readonly #loop: EventLoop;
  readonly #platform: Platform;
  readonly #sendGuard: SendGuard;
  readonly #interceptor: Interceptor;
  /** The ids of the producers and the admin client, by their settings. */
  readonly #clients = new Map<string, number>();
  #listeners: Promise<Listeners> | undefined;
  #addresses: string[] = [];

  constructor(loop: EventLoop, platform: Platform, setup: { record: boolean; config: Record<string, string> }) {
    this.hasRecording = setup.record;
    this.config = setup.config;
    this.#loop = loop;
    this.#platform = platform;
    this.#sendGuard = new SendGuard(loop);
    this.#interceptor = new Interceptor(loop);
    printWarnings(loop);
  }

  get loop(): EventLoop {
    return this.#loop;
  }

  get addresses(): string[] {
    return [...this.#addresses];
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
      partitions: check.optionalInteger("partitions", options.partitions, 1, check.INT32_MAX) ?? BROKER_DEFAULT,
      replicationFactor:
        check.optionalInteger("replicationFactor", options.replicationFactor, 1, INT16_MAX) ?? BROKER_DEFAULT,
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
    const partitions = partitionsOf(this.#loop, name);
    return { name, partitions: partitions.map((partition) => ({ ...partition, leader: partition.leader ?? null })) };
  }

  leader(topic: string, partition = 0): Promise<number> {
    return explainTimeout(this.#loop, new PartitionLeader(this.#loop, topic, partition).find());
  }

  async moveLeader(topic: string, partition: number, broker: number): Promise<void> {
    check.integer("the broker id", broker, 1, this.brokers.length);
    const leader = new PartitionLeader(this.#loop, topic, partition);
    await explainTimeout(this.#loop, leader.moveTo(broker, this.#client("admin")));
  }

  produce(topic: string, value: api.Data, options?: api.ProduceOptions): Promise<api.RecordMetadata>;
  produce(topic: string, records: api.Records, options?: api.ProduceOptions): Promise<api.RecordMetadata[]>;
  async produce(topic: string, data: api.Data | api.Records, options: api.ProduceOptions = {}) {
    check.text("the topic name", topic);
    const producer = this.#client("producer", producerConfig(options));
    const send = async (request: SendRequest): Promise<api.RecordMetadata> => {
      const sent = this.#sendGuard.send(producer, request);
      const { partition, offset, timestamp } = await explainTimeout(this.#loop, sent, topic);
      return { topic, partition, offset, timestamp };
    };

    if (!Array.isArray(data)) return send(sendRequest(topic, { ...options, value: data as api.Data }));
    const sends = sendRequests(topic, data, options).map(send);
    // All sends are awaited first, so that a failure is reported only when no record is in flight any more.
    await Promise.allSettled(sends);
    return Promise.all(sends);
  }

  consume(
    topic: string,
    options: api.ConsumeOptions & { encoding: "bytes" },
  ): Promise<api.ConsumedRecord<Uint8Array>[]>;
  consume(topic: string, options?: api.ConsumeOptions & { encoding?: "utf8" }): Promise<api.ConsumedRecord[]>;
  async consume(topic: string, options?: api.ConsumeOptions): Promise<api.ConsumedRecord<string | Uint8Array>[]> {
    return explainTimeout(this.#loop, consume(this.#loop, check.text("the topic name", topic), options), topic);
  }

  async committedOffsets(group: string): Promise<api.CommittedOffset[]> {
    const request: ClientRequest = { type: "groupOffsets", group: check.text("the group", group) };
    return (await explainTimeout(this.#loop, this.#loop.call(this.#client("admin"), request, "offsets"))).offsets;
  }

  async describeGroup(group: string): Promise<api.GroupDescription> {
    const description = describeGroup(this.#loop, check.text("the group", group));
    if (description.protocol !== "share") return description;
    const offsets = await explainTimeout(this.#loop, shareOffsets(this.#loop, this.#client("admin"), description));
    return { ...description, offsets };
  }

  async inject(fault: api.RequestFault | string): Promise<api.InjectedFault> {
    return this.#interceptor.inject(fault);
  }

  async requests(filter: api.RequestFilter = {}): Promise<api.LoggedRequest[]> {
    return this.#interceptor.requests(filter);
  }

  async findings(): Promise<api.Finding[]> {
    this.#checkRecording("findings");
    const { findings, incomplete } = examine(this.#loop.engine);
    if (incomplete) throw Object.assign(new Error(incomplete), { findings });
    return findings;
  }

  async saveReport(path: string, options: api.ReportOptions = {}): Promise<void> {
    this.#checkRecording("saveReport");
    check.checkOptions("the options of saveReport", options, ["lang"]);
    const language = check.oneOf<Language>("lang", options.lang ?? "en", ["en", "zh"]);
    if (!/\.html?$/i.test(check.text("the path", path)))
      throw check.wrongType("the path", "that of an .html file", path);
    await this.#platform.saveReport(path, copyRecording(this.#loop.engine), language);
  }

  kill(broker: number): Promise<void> {
    return this.#command(broker, "kill");
  }

  async shutdown(broker: number): Promise<void> {
    await this.#command(broker, "shut-down");
    await this.#stateAfter(broker, "stopping");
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
    check.checkOptions("the options of listen", options, ["port", "bind", "advertise"]);
    if (this.#listeners) throw new Error("the cluster is already listening");

    this.#listeners = this.#createInternalTopics().then(() => this.#platform.listen(this.#loop, options));
    try {
      this.#addresses = (await this.#listeners).addresses;
      return this.addresses;
    } catch (error) {
      this.#listeners = undefined;
      throw error;
    }
  }

  async close(): Promise<void> {
    const unusedFaults = this.#interceptor.close();
    this.#loop.close();
    // A pending listen() releases its ports when it finds the cluster closed.
    await this.#listeners?.catch(() => {});

    if (unusedFaults.length > 0) throw new Error(describeUnusedFaults(unusedFaults));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** Waits until a broker has started. It throws if the broker ends up in any state other than running. */
  async started(broker: number): Promise<void> {
    const state = await this.#stateAfter(broker, "starting");
    if (state !== "running") throw new Error(`broker ${broker} did not start: it is ${state}`);
  }

  /** Waits until the reachable brokers have the controller's metadata, so that the next request cannot overtake it. */
  async metadataPropagated(): Promise<void> {
    for (let waited = 0; waited < PROPAGATION_TIMEOUT_MS && !this.#loop.engine.isMetadataPropagated(); waited++) {
      await this.#loop.sleep(1);
    }
  }

  /**
   * Creates the internal topics before a real client needs them. A broker creates them at the first lookup of a
   * coordinator, and that lookup fails. A real client would log the failure and back off.
   *
   * This is only an optimization. It is left out unless all brokers are running and reachable.
   */
  async #createInternalTopics(): Promise<void> {
    if (this.brokers.some(({ state, isolated }) => state !== "running" || isolated)) return;
    // Each of these requests looks up a coordinator. Their results do not matter.
    const admin = this.#client("admin");
    await Promise.allSettled([
      this.#loop.call(admin, { type: "groupOffsets", group: "steplog" }, "offsets"),
      this.#loop.call(admin, { type: "describeTransaction", id: "steplog" }, "done"),
    ]);
  }

  #checkRecording(method: string): void {
    if (!this.hasRecording) throw new Error(`${method}() needs a recording: use createCluster({ record: true })`);
  }

  /** The id of a client with these settings. It is created on first use. */
  #client(kind: "admin" | "producer", overrides: Record<string, string> = {}): number {
    const config = { ...CLIENT_DEFAULTS[kind], ...overrides };
    const key = JSON.stringify([kind, Object.entries(config).sort()]);
    const client = this.#clients.get(key) ?? this.#loop.input((engine) => engine.addClient({ kind, config }));
    this.#clients.set(key, client);
    return client;
  }

  #state(broker: number): api.Broker["state"] {
    const { brokers } = this;
    const index = check.integer("the broker id", broker, 1, brokers.length) - 1;
    return (brokers[index] as api.Broker).state;
  }

  async #command(broker: number, command: NodeCommand): Promise<void> {
    check.integer("the broker id", broker, 1, this.brokers.length);
    this.#loop.input((engine) => engine.commandBroker(broker, command));
    // This is long enough for the connection resets to reach the broker's peers.
    await this.#loop.sleep(1);
  }

  /** Waits until the broker has left `state`, and returns its new state. */
  async #stateAfter(broker: number, state: "starting" | "stopping"): Promise<api.Broker["state"]> {
    const timeoutMs = STATE_CHANGE_TIMEOUT_MS + this.#loop.engine.sessionTimeout();
    if (await this.#loop.waitFor(() => this.#state(broker) !== state, timeoutMs)) return this.#state(broker);
    throw new Error(`broker ${broker} is still ${state} after ${timeoutMs} ms`);
  }
}
