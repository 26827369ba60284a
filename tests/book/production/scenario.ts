// Checks a program of the book as an exercise. Hidden client settings only name something or scale time.
import assert from "node:assert/strict";
import { test } from "node:test";

import { stringify } from "smol-toml";

import { compile } from "../../../www/pkg/steplog.js";
import { CONSUMER_DEFAULTS } from "../../exercises/defaults.ts";
import { check } from "../../exercises/exercises.ts";
import type { Program } from "./programs.ts";

/** An `[[exercise.requirement]]` without its text. */
export type Requirement = Record<string, unknown>;

export interface Scenario {
  /** The topic that the program reads. */
  input?: string;
  records?: [partition: number, key: string, value: string][];
  /** The value of a record before these, whose transaction is aborted. */
  aborted?: string;
  outputs?: string[];
  partitions?: number;
  tables?: string[];
  /** Replaces the hidden set-up. */
  setup?: string;
  /** Adds what the book says that it leaves out, or makes a printed result visible to the checker. */
  complete?: (code: string) => string;
  /** Further keys of the program's `[[client]]`. */
  client?: Record<string, unknown>;
  throwsWithoutFaults?: boolean;
  faults: string[];
  requirements: Requirement[];
}

/** A string is the reason why a program is not checked. */
export type Inventory = Record<string, Scenario | string>;

export const GROUP = "billing";

/** A crashed member is replaced after 3 s, instead of 45. */
export const SESSION = { "session.timeout.ms": 3000, "heartbeat.interval.ms": 1000 };

export const RESTARTED = { restart_after: Array<string>(4).fill("500 ms") };

const CLUSTER = {
  node: [{ id: 1, roles: ["broker", "controller"] }],
  config: {
    "offsets.topic.num.partitions": 1,
    "group.min.session.timeout.ms": 1000,
    "group.share.heartbeat.interval.ms": 1000,
    "group.share.min.heartbeat.interval.ms": 1000,
    "share.coordinator.state.topic.num.partitions": 1,
    "transaction.state.log.num.partitions": 1,
    "transaction.abort.timed.out.transaction.cleanup.interval.ms": 1000,
  },
};

const CONSUMER = {
  kind: "consumer",
  start_at: "300 ms",
  endless: true,
  min_poll: "1 s",
  config: { "group.id": GROUP, ...CONSUMER_DEFAULTS, "fetch.max.wait.ms": 5000, ...SESSION },
  ...RESTARTED,
};

function shop({ input, records = [], aborted }: Scenario) {
  const abort = `props.put("transactional.id", "shop");
    try (var aborting = new KafkaProducer<String, String>(props)) {
      aborting.initTransactions();
      aborting.beginTransaction();
      aborting.send(new ProducerRecord<>("${input}", 0, null, "${aborted}")).get();
      aborting.abortTransaction();
    }
    props.remove("transactional.id");
    var producer = new KafkaProducer<String, String>(props);`;
  const java = `for (var record : List.of(${records.map(
    ([partition, key, value]) => `new ProducerRecord<>("${input}", ${partition}, "${key}", "${value}")`,
  )})) {
    record.headers().add("trace", record.value().getBytes());
    producer.send(record);
  }`;
  return { name: "Shop", kind: "producer", java: aborted ? `${abort} ${java} producer.close();` : java };
}

function exerciseOf(scenario: Scenario, java: string): { bytes: Uint8Array } {
  const { input, outputs = [], partitions = 2, tables, setup = "", client, faults, requirements } = scenario;
  const program = {
    name: "Listing",
    ...(input ? CONSUMER : { kind: "producer" }),
    setup: `var timeout = Duration.ofSeconds(1);\n${setup}\n`,
    java,
    tables,
    ...client,
  };
  const requirement = requirements.map((one) => ({ ...one, text: `{item} violates ${one.kind}.` }));
  const file = {
    exercise: { client: program.name, task: "Survive the faults.", faults, requirement },
    cluster: CLUSTER,
    topic: outputs.concat(input ?? []).map((name) => ({ name, partitions })),
    client: input ? [shop(scenario), program] : [program],
  };
  return { bytes: compile("listing", "listing", stringify(file)) };
}

export function testScenarios(programs: Iterable<Program>, inventory: Inventory): void {
  for (const [name, code] of programs) {
    const scenario = inventory[name];
    if (typeof scenario !== "object") continue;
    test(`${name} survives its faults`, () => {
      const java = scenario.complete?.(code) ?? code;
      const { summary, failure } = check(exerciseOf(scenario, java), java);
      const texts = failure && [failure.problem, ...failure.causes, failure.exception].map((text) => text?.en);
      assert.ok(!texts, texts?.join("\n"));
      assert.doesNotMatch(summary.en, /has no step/);
      assert.equal(summary.en.includes("uncaught"), scenario.throwsWithoutFaults ?? false, summary.en);
    });
  }
}
