// What a command or a listing does with the cluster's brokers, topics and groups.

import type { JavaCheck } from "../../engine/index.js";
import { type Call, isBootstrapOption } from "./commands.js";
import { entriesOf } from "./given-files.js";

export interface TopicUse {
  /** `consume` reads its records as text, and `inspect` is any other use that needs it. */
  kind: "create" | "write" | "consume" | "inspect" | "delete";
  topic: string;
  /** How many it creates, or needs. */
  partitions: number;
  replicas?: number;
}

export type Use = (
  | TopicUse
  | { kind: "joinGroup" | "inspectGroup"; group: string; onTopic?: string | undefined }
  | { kind: "brokers"; ids: number[] }
  | { kind: "stopCluster" | "startCluster" }
) & {
  /** The command fails as it is written, as one for an older Kafka does. Its correction would do this. */
  isRefused?: boolean;
};

const TOPIC_NAME = /^(?!__|\.\.?$|-)[\w.-]{1,249}$/;
/** Sample records are text. */
const OTHER_FORMAT = /\b(?!String|ByteArray)[A-Z]\w*Deserializer\b/;

/** Which partitions a custom partitioner returns is not known before it runs. */
const PARTITIONER_CHOICES = 3;

const ANY_BROKER: Use = { kind: "brokers", ids: [] };

const numbersIn = (text: unknown): number[] =>
  String(text)
    .split(/[,:]/)
    .filter((word) => /^ *\d+ *$/.test(word))
    .map(Number);
const largest = (text: unknown, least: number): number => Math.max(least, ...numbersIn(text));
const brokers = (text: unknown): Use => ({ kind: "brokers", ids: numbersIn(text) });

function topicUses(kind: TopicUse["kind"], names: string[] = [], partitions = 1, replicas = 1): Use[] {
  return names.filter((name) => TOPIC_NAME.test(name)).map((topic) => ({ kind, topic, partitions, replicas }));
}

const groupUses = (kind: "joinGroup" | "inspectGroup", names: string[] = [], onTopic?: string): Use[] =>
  names.filter(Boolean).map((group) => ({ kind, group, onTopic }));

const valuesOf = ({ options }: Call, ...names: string[]): string[] =>
  options.flatMap(([name, value]) => (names.includes(name) ? value : []));

/** From `--…-property KEY=VALUE`, or from a file. */
function settingOf({ options, properties }: Call, key: string): string[] {
  const given = options.flatMap(([, value]) => (value.startsWith(`${key}=`) ? value.slice(key.length + 1) : []));
  return [...given, ...properties.flatMap(([name, value]) => (name === key ? value : []))];
}

/** What to enter into a console producer, in the format that it expects. */
export function sampleLines(call?: Call): string[] {
  const setting = (key: string): string | undefined => call && settingOf(call, key)[0];
  const isOn = (key: string): boolean => setting(key)?.toLowerCase() === "true";
  const separator = isOn("parse.key") ? (setting("key.separator") ?? "\t") : call && valuesOf(call, "K")[0];
  const header = `source${setting("headers.key.separator") ?? ":"}sample${setting("headers.delimiter") ?? "\t"}`;
  return [1, 2, 3].map(
    (n) => `${isOn("parse.headers") ? header : ""}${separator ? `key${n}${separator}` : ""}sample-${n}`,
  );
}

function groupToolUses(call: Call): Use[] {
  const [topic = "", partitions] = valuesOf(call, "topic")[0]?.split(":") ?? [];
  const topics = topicUses("inspect", [topic], largest(partitions, 0) + 1);
  const needsGroup =
    valuesOf(call, "describe", "delete", "delete-offsets", "all-topics", "shift-by", "to-current").length > 0;
  // A reset creates its group.
  if (!needsGroup && valuesOf(call, "execute").length === 0) return topics;
  const kind = needsGroup ? "inspectGroup" : "joinGroup";
  return [...topics, ...groupUses(kind, valuesOf(call, "group"), topics.length > 0 ? topic : undefined)];
}

function nodeUses({ program, operands: [verb = "", ...names], options }: Call): Use[] {
  if (program === "kafka-server-stop") return options.length === 0 ? [{ kind: "stopCluster" }] : [];
  if (program === "kafka-server-start" || ["up", "start", "restart"].includes(verb)) return [{ kind: "startCluster" }];
  if (!["down", "stop", "kill", "pause"].includes(verb)) return [];
  const ids = names.map((name) => /(?:kafka|broker|\bk|node)[-_]?(\d)([-_]1)?$/.exec(name)?.[1]);
  return names.length === 0 ? [{ kind: "stopCluster" }] : [brokers(ids)];
}

function toolUses(call: Call, getsSamples: boolean): Use[] {
  const values = (...names: string[]): string[] => valuesOf(call, ...names);
  const has = (...names: string[]): boolean => values(...names).length > 0;
  const named = (kind: TopicUse["kind"], names = values("topic", "t", "topic-list")): Use[] =>
    topicUses(kind, names.join().split(","), largest(values("partition", "p"), 0) + 1);
  const producer = (): Use[] => (call.readsTerminal && !call.hasRecords && !getsSamples ? [] : named("write"));
  const consumer = (): Use[] => [
    ...named(OTHER_FORMAT.test(call.options.join()) || has("s") ? "inspect" : "consume"),
    ...groupUses("joinGroup", [...values("group", "G"), ...settingOf(call, "group.id")]),
  ];
  switch (call.program) {
    case "kafka-topics": {
      const [assignment = ""] = values("replica-assignment");
      const partitions = largest(values("partitions"), assignment.split(",").length);
      const replicas = largest(values("replication-factor"), assignment.split(",", 1).join().split(":").length);
      if (has("create")) return [brokers(assignment), ...topicUses("create", values("topic"), partitions, replicas)];
      return has("if-exists", "list") ? [] : [brokers(assignment), ...named(has("delete") ? "delete" : "inspect")];
    }
    case "kafka-console-producer":
    case "kafka-producer-perf-test":
      return producer();
    case "kafka-console-consumer":
    case "kafka-console-share-consumer":
    case "kafka-consumer-perf-test":
      return consumer();
    case "kcat":
      return has("P") || call.readsTerminal ? producer() : has("L", "Q") ? named("inspect") : consumer();
    case "kafka-consumer-groups":
      return groupToolUses(call);
    case "kafka-configs": {
      const entities = (type: string): string[] => (values("entity-type")[0] === type ? values("entity-name") : []);
      return [
        brokers([values("broker"), entities("brokers")]),
        ...named("inspect", [...values("topic"), ...entities("topics")]),
      ];
    }
    case "kafka-dump-log": {
      const [, topic = "", partition] = /([^/\\]+)-(\d+)[/\\]0{20}\./.exec(values("files").join()) ?? [];
      return topicUses("consume", [topic], largest(partition, 0) + 1);
    }
    case "docker":
    case "kafka-server-start":
    case "kafka-server-stop":
      return nodeUses(call);
    default:
      return call.program.startsWith("kafka-")
        ? [
            brokers(values("broker-list", "broker", "broker-id").filter((list) => !list.includes(":"))),
            ...named("inspect"),
          ]
        : [];
  }
}

/** `getsSamples`: it is a producer that gets sample lines. */
export function commandUses(call: Call, getsSamples: boolean): Use[] {
  const ofFiles = call.files
    .flatMap(entriesOf)
    .flatMap(({ topic, partition, replicas, offset }) => [
      brokers(replicas),
      ...topicUses(offset === undefined ? "inspect" : "consume", [topic], largest(partition, 0) + 1),
    ]);
  const connects = call.options.some(isBootstrapOption);
  return [...(connects ? [ANY_BROKER] : []), ...toolUses(call, getsSamples), ...ofFiles].map((use) => ({
    ...use,
    isRefused: call.isRefused,
  }));
}

export function listingUses({ calls, canRun, sources }: JavaCheck): Use[] {
  const polls = calls.some(({ name }) => name === "poll");
  const needsRecords = polls || calls.some(({ name }) => name === "offsetsForTimes");
  const hasPartitioner = calls.some(({ arguments: [key] }) => key?.strings.includes("partitioner.class"));
  const reading = needsRecords && !sources.some(({ text }) => OTHER_FORMAT.test(text)) ? "consume" : "inspect";
  return (canRun ? calls : []).flatMap(({ name, arguments: args }): Use[] => {
    const [first, second] = args.map(({ strings }) => strings);
    const largestAt = (index: number, least: number): number => Math.max(least, ...(args[index]?.numbers ?? []));

    switch (name) {
      case "NewTopic":
        return args.length > 2
          ? topicUses("create", first, largestAt(1, 1), largestAt(2, 1))
          : topicUses("create", first);
      case "ProducerRecord":
        return topicUses(
          "write",
          first,
          args.length > 3 ? largestAt(1, 0) + 1 : hasPartitioner ? PARTITIONER_CHOICES : 1,
        );
      case "TopicPartition":
        return topicUses(reading, first, largestAt(1, 0) + 1);
      case "subscribe":
      case "partitionsFor":
        return topicUses(reading, first);
      case "deleteTopics":
        return topicUses("delete", first);
      case "describeTopics":
      case "createPartitions":
        return topicUses("inspect", first);
      case "ConfigResource":
        return numbersIn(second).length > 0 ? [brokers(second)] : topicUses("inspect", second);
      case "describeConsumerGroups":
      case "listConsumerGroupOffsets":
      case "deleteConsumerGroups":
        return groupUses("inspectGroup", first);
      default:
        return polls && first?.includes("group.id") ? groupUses("joinGroup", second) : [ANY_BROKER];
    }
  });
}
