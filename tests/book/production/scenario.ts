// Checks a program of the book as an exercise. Hidden client settings only name something or scale time.
import assert from "node:assert/strict";
import { test } from "node:test";

import { stringify } from "smol-toml";

import { compile } from "../../../www/pkg/steplog.js";
import { CONSUMER_DEFAULTS } from "../../exercises/defaults.ts";
import { check } from "../../exercises/exercises.ts";
import type { Program } from "./programs.ts";
import { type Setting, type Target, nameOf } from "./recommended.ts";

/** An `[[exercise.requirement]]` without its text. */
export type Requirement = Record<string, unknown>;

export type Config = Record<string, unknown>;

/** A `[[client]]`. */
export interface Client extends Record<string, unknown> {
  config?: Config;
  fixed?: string[];
}

export interface Scenario {
  /** The topic that the program reads. */
  input?: string;
  records?: [partition: number, key: string, value: string][];
  /** The value of a record before these, whose transaction is aborted. */
  aborted?: string;
  /** The shop sends the records in a transaction, so each partition ends with a marker. */
  isTransactional?: boolean;
  outputs?: string[];
  partitions?: number;
  tables?: string[];
  /** Replaces the hidden set-up. */
  setup?: string;
  /** Adds what the book says that it leaves out, or makes a printed result visible to the checker. */
  complete?: (code: string) => string;
  /** Further keys of the program's `[[client]]`. */
  client?: Client;
  /** Clients other than the shop and the program. */
  others?: Client[];
  /** Client settings that replace the program's own. */
  overrides?: Config;
  /** Further settings of the brokers. */
  broker?: Config;
  /** The cluster's nodes, instead of one for each replica. */
  nodes?: Config[];
  /** Tables of the experiment's file, such as `fault`. They replace the generated ones. */
  file?: Config;
  /** It commits each record's offset plus 1, so a transaction's marker remains as lag. */
  commitsEachRecord?: boolean;
  /** Further set-up, which makes the first process throw even without faults. */
  throwingSetup?: string;
  faults: string[];
  requirements: Requirement[];
}

/** A string is the reason why a program is not checked. */
export type Inventory = Record<string, Scenario | string>;

export const GROUP = "billing";
export const SHARE_GROUP = "packers";

/** A crashed member is replaced after 3 s, instead of 45. */
export const SESSION = { "session.timeout.ms": 3000, "heartbeat.interval.ms": 1000 };

export const RESTARTED = { restart_after: Array<string>(4).fill("500 ms") };

const BROKER = {
  "offsets.topic.num.partitions": 1,
  "group.min.session.timeout.ms": 1000,
  "group.consumer.session.timeout.ms": SESSION["session.timeout.ms"],
  "group.consumer.min.session.timeout.ms": 2000,
  "group.consumer.heartbeat.interval.ms": SESSION["heartbeat.interval.ms"],
  "group.consumer.min.heartbeat.interval.ms": 1000,
  "group.share.heartbeat.interval.ms": 1000,
  "group.share.min.heartbeat.interval.ms": 1000,
  "share.coordinator.state.topic.num.partitions": 1,
  "transaction.state.log.num.partitions": 1,
  "transaction.abort.timed.out.transaction.cleanup.interval.ms": 1000,
};

const CONSUMER = {
  kind: "consumer",
  start_at: "300 ms",
  endless: true,
  min_poll: "1 s",
  config: { "group.id": GROUP, ...CONSUMER_DEFAULTS, "fetch.max.wait.ms": 5000, ...SESSION },
  ...RESTARTED,
};

function shop({ input, records = [], aborted, isTransactional }: Scenario): Client {
  const transaction = (body: string, end: string): string => `props.put("transactional.id", "shop");
    try (var sender = new KafkaProducer<String, String>(props)) {
      sender.initTransactions();
      sender.beginTransaction();
      ${body}
      sender.${end}Transaction();
    }
    props.remove("transactional.id");`;
  const abort = transaction(`sender.send(new ProducerRecord<>("${input}", 0, null, "${aborted}")).get();`, "abort");
  const send = `for (var record : List.of(${records.map(
    ([partition, key, value]) => `new ProducerRecord<>("${input}", ${partition}, "${key}", "${value}")`,
  )})) {
    record.headers().add("trace", record.value().getBytes());
    sender.send(record);
  }`;
  const plain = `try (var sender = new KafkaProducer<String, String>(props)) { ${send} }`;
  const java = [aborted ? abort : "", isTransactional ? transaction(send, "commit") : plain].join("\n");
  return { name: "Shop", kind: "producer", java };
}

const isShareConsumer = ({ client }: Scenario): boolean => client?.["kind"] === "share-consumer";

export const isGroupMember = (scenario: Scenario): boolean => Boolean(scenario.input) && !isShareConsumer(scenario);

function hasTarget(scenario: Scenario, target: Target): boolean {
  switch (target) {
    case "producer":
      return Boolean(scenario.outputs);
    case "consumer":
      return isGroupMember(scenario);
    case "share-consumer":
    case "share-group":
      return isShareConsumer(scenario);
    case "topic":
    case "broker":
      return Boolean(scenario.input ?? scenario.outputs);
  }
}

export function configOf(settings: Setting[], ...targets: Target[]): Config {
  const entries = settings
    .filter(({ target }) => targets.includes(target))
    .map(({ key, value }) => [key, value.replace(/^\w+Assignor$/, "org.apache.kafka.clients.consumer.$&")]);
  return Object.fromEntries(entries) as Config;
}

/** The settings replace the program's own. */
export function withConfig(client: Client, settings: Config): Client {
  const config = { ...client.config, ...settings };
  // The broker has these settings for the consumer protocol, and the client refuses them.
  if (config["group.protocol"] === "consumer")
    for (const key of Object.keys(SESSION)) Reflect.deleteProperty(config, key);

  const fixed = new Set([...(client.fixed ?? []), ...Object.keys(settings)]);
  return { ...client, config, fixed: [...fixed].filter((key) => key in config) };
}

/** Java that configures the share group, and removes a setting that a share consumer refuses. */
function shareGroupSetup(settings: Setting[]): string {
  const config = { "share.auto.offset.reset": "earliest", ...configOf(settings, "share-group") };
  const changes = Object.entries(config).map(
    ([key, value]) => `new AlterConfigOp(new ConfigEntry("${key}", "${value}"), AlterConfigOp.OpType.SET)`,
  );
  return `try (var admin = Admin.create(Map.of("bootstrap.servers", "localhost:9092"))) {
      var group = new ConfigResource(ConfigResource.Type.GROUP, "${SHARE_GROUP}");
      admin.incrementalAlterConfigs(Map.of(group, List.of(${changes.join(", ")}))).all().get();
    }
    props.remove("auto.offset.reset");`;
}

/** The checker's second instance has the settings of the first, and two static members must not share an id. */
const WITH_SECOND_INSTANCE = ["rebalance", "pause"];

/** The `[[client]]` that runs `java`. */
export function programOf(scenario: Scenario, java: string, settings: Setting[]): Client {
  const { input, tables, setup = "", client } = scenario;
  const groupSetup = isShareConsumer(scenario) ? shareGroupSetup(settings) : "";
  const config = { ...scenario.overrides, ...configOf(settings, "producer", "consumer", "share-consumer") };
  return withConfig(
    {
      name: "Listing",
      ...(input ? CONSUMER : { kind: "producer" }),
      setup: `var timeout = Duration.ofSeconds(1);\n${groupSetup}\n${setup}\n${scenario.throwingSetup ?? ""}\n`,
      java,
      tables,
      ...client,
    },
    config,
  );
}

function exerciseOf(scenario: Scenario, java: string, settings: Setting[]): { bytes: Uint8Array } {
  const { input, outputs = [], partitions = 2, others = [], requirements } = scenario;
  const program = programOf(scenario, java, settings);

  const isStatic = "group.instance.id" in (program.config ?? {});
  const faults = scenario.faults.filter((fault) => !isStatic || !WITH_SECOND_INSTANCE.includes(fault));
  const requirement = requirements.map((one) => ({ ...one, text: `{item} violates ${one.kind}.` }));

  const broker: Config = { ...BROKER, ...scenario.broker, ...configOf(settings, "broker") };
  const replicas = Number(broker["default.replication.factor"] ?? 1);
  const node = Array.from({ length: replicas }, (_, index) => ({ id: index + 1, roles: ["broker", "controller"] }));
  const topic = { partitions, replication_factor: replicas, config: configOf(settings, "topic") };

  const file = {
    exercise: { client: program["name"], task: "Survive the faults.", faults, requirement },
    cluster: { node: scenario.nodes ?? node, config: broker },
    topic: outputs.concat(input ?? []).map((name) => ({ name, ...topic })),
    client: input ? [shop(scenario), program, ...others] : [program, ...others],
    ...scenario.file,
  };
  return { bytes: compile("listing", "listing", stringify(file)) };
}

export function assertPasses(scenario: Scenario, code: string, settings: Setting[] = []): void {
  const java = scenario.complete?.(code) ?? code;
  const { summary, failure } = check(exerciseOf(scenario, java, settings), java);
  const texts = failure && [failure.problem, ...failure.causes, failure.exception].map((text) => text?.en);
  assert.ok(!texts, texts?.join("\n"));
  assert.doesNotMatch(summary.en, /has no step/);
  assert.equal(summary.en.includes("uncaught"), Boolean(scenario.throwingSetup), summary.en);
}

/** A kind of test for the programs of an inventory. */
export interface Trial {
  /** The end of the test's name. */
  claim: string;
  /** Nothing, if the trial does not apply to that program. */
  adapt: (scenario: Scenario, settings: Setting[], code: string) => Scenario | undefined;
}

export const FAULTS: Trial = { claim: "survives its faults", adapt: (scenario) => scenario };

/** Tests each program that has a client for all these settings. */
export function testPrograms(programs: Program[], inventory: Inventory, trial: Trial, settings: Setting[] = []): void {
  for (const [name, code] of programs) {
    const own = inventory[name];
    if (typeof own !== "object" || !settings.every(({ target }) => hasTarget(own, target))) continue;

    const scenario = trial.adapt(own, settings, code);
    if (!scenario) continue;

    const condition = settings.length > 0 ? ` with ${settings.map(nameOf).join(", ")}` : "";
    test(`${name} ${trial.claim}${condition}`, () => assertPasses(scenario, code, settings));
  }
}
