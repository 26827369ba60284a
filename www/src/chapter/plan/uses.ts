// Lists the uses of a command or a listing: what it does with the cluster's brokers, topics and groups.
// For example, `kafka-console-consumer.sh --topic orders --group billing` consumes `orders` and joins `billing`.
// preparation.ts works out from all uses what must exist beforehand. A call is one start of a tool by a command.

import type { JavaCheck } from "../../engine/index.js";
import { type Call, isBootstrapOption, lacksInput } from "./commands.js";
import { entriesOf } from "./given-files.js";

export interface TopicUse extends Reading {
  /**
   * `consume` reads its records as text, and can wait for them. `read` needs records that exist already, as a dump of
   * its segment does. `inspect` is any other use that needs the topic.
   */
  kind: "create" | "write" | "consume" | "read" | "inspect" | "delete";
  topic: string;
  /** How many partitions it creates, or needs. */
  partitions: number;
  replicas?: number;
  /** If it is a write: whether its records are sample lines, because the text gives none. */
  isSample?: boolean;
  /** If it is a creation: whether it accepts a topic that exists already. */
  mayExist?: boolean;
  /** If it is a creation by a command: the command's text. */
  command?: string;
}

/** Which records a consumer reads, and when it ends. */
interface Reading {
  /** Whether it ends before the next block starts: it has a timeout, or a further command of its block stops it. */
  endsWithBlock?: boolean;
  /**
   * Whether its result says something about the records that the text has written, even if it receives none. It has a
   * limit, asks for the earlier records, or is part of the listing that writes them.
   */
  examinesRecords?: boolean;
  /** How many records it asks for. */
  count?: number | undefined;
  /** Whether it reads only the records that are written while it runs. */
  startsAtEnd?: boolean;
}

export type Use = (
  | TopicUse
  | ({ kind: "consumeMatching"; pattern: string } & Reading)
  /** The block has a consumer, whose topics may be unknown until it runs. */
  | { kind: "poll" }
  /** The block is a listing that sends records, whose topics may be unknown until it runs. */
  | { kind: "send" }
  /** The block is a listing whose consumer has the group that steplog supplies. */
  | { kind: "joinSuppliedGroup" }
  | { kind: "joinGroup" | "inspectGroup"; group: string; onTopic?: string | undefined }
  | { kind: "brokers"; ids: number[] }
  | { kind: "listGroups" | "stopBroker" | "stopCluster" }
  /** `file` is the name of a properties file, if only that says which broker is started. */
  | { kind: "startCluster"; file?: string | undefined }
) & {
  /** The command fails as it is written, as one for an older Kafka does. Its correction would do this. */
  isRefused?: boolean;
};

/** A use, with the index of its block. */
export type Placed<U = Use> = U & Use & { block: number };

/** The pattern of a consumer or a group for which the text names no topic. */
export const ANY_TOPIC = ".*";

/** A valid name of a topic that is not internal. */
const TOPIC_NAME = /^(?!__|\.\.?$|-)[\w.-]{1,249}$/;
/** A character that makes a name a regular expression. */
const PATTERN_SYNTAX = /[*+?|[]/;
/** A deserializer that could not read the sample records, which are text. */
const OTHER_FORMAT = /\b(?!String|ByteArray)[A-Z]\w*Deserializer\b/;
/** Java with which a consumer reads records that were written before its start. */
const REWINDS = /earliest|\.seek/i;
/** A container's name, such as `kafka-2` or `app_broker2_1`. It captures the node's id. */
const NODE_CONTAINER = /(?:kafka|broker|\bk|node)[-_]?(\d)([-_]1)?$/;
/** The name of a broker's properties file, at the end of its path. */
const SERVER_FILE = /[^/\\]+\.properties$/;
/** The path of a partition's first segment. It captures the topic and the partition. */
const FIRST_SEGMENT = /([^/\\]+)-(\d+)[/\\]0{20}\./;

/**
 * How many partitions a topic gets if a custom partitioner writes to it. Its real choices are unknown until it runs.
 */
const PARTITIONER_CHOICES = 3;

/** A use that needs a running cluster, but no particular broker. */
const ANY_BROKER: Use = { kind: "brokers", ids: [] };

// The next functions take any value and read its string form, because lists of numbers come from three sources: the
// options of a command, a JSON file, and the arguments in a listing.

/** The numbers in a list such as `1:2,2:3`. An array, even a nested one, counts as its items separated by commas. */
const numbersIn = (list: unknown): number[] =>
  String(list)
    .split(/[,:]/)
    .filter((word) => /^ *\d+ *$/.test(word))
    .map(Number);
const largestNumberIn = (list: unknown, minimum: number): number => Math.max(minimum, ...numbersIn(list));
/** The use that needs the brokers with these ids. */
const brokers = (ids: unknown): Use => ({ kind: "brokers", ids: numbersIn(ids) });
/** How many partitions a topic needs to have the partitions with these indexes. */
const partitionsFor = (indexes: unknown): number => largestNumberIn(indexes, 0) + 1;

function topicUses(kind: TopicUse["kind"], names: string[] = [], partitions = 1, replicas = 1): Use[] {
  return names.filter((name) => TOPIC_NAME.test(name)).map((topic) => ({ kind, topic, partitions, replicas }));
}

const groupUses = (kind: "joinGroup" | "inspectGroup", names: string[] = [], onTopic?: string): Use[] =>
  names.filter(Boolean).map((group) => ({ kind, group, onTopic }));

/** The values of all options with one of these names. */
const valuesOf = ({ options }: Call, ...names: string[]): string[] =>
  options.filter(([name]) => names.includes(name)).map(([, value]) => value);

const hasOption = (call: Call, ...names: string[]): boolean => valuesOf(call, ...names).length > 0;

/** The values of a setting, from `--…-property KEY=VALUE` and then from a file. */
function settingOf({ options, properties }: Call, key: string): string[] {
  const prefix = `${key}=`;
  const inOptions = options
    .filter(([, value]) => value.startsWith(prefix))
    .map(([, value]) => value.slice(prefix.length));
  const inFile = properties.filter(([name]) => name === key).map(([, value]) => value);
  return [...inOptions, ...inFile];
}

/** What a console producer expects in a line, besides the value. */
export interface InputFormat {
  keySeparator: string | undefined;
  /** The start of a line with one header. It is empty if the producer reads no headers. */
  sampleHeaders: string;
}

export function inputFormatOf(producer: Call): InputFormat {
  const setting = (key: string): string | undefined => settingOf(producer, key)[0];
  const isOn = (key: string): boolean => setting(key)?.toLowerCase() === "true";

  const header = `source${setting("headers.key.separator") ?? ":"}sample${setting("headers.delimiter") ?? "\t"}`;
  const [kcatSeparator] = valuesOf(producer, "K");
  return {
    keySeparator: isOn("parse.key") ? (setting("key.separator") ?? "\t") : kcatSeparator,
    sampleHeaders: isOn("parse.headers") ? header : "",
  };
}

function groupToolUses(call: Call): Use[] {
  // The option's value may list partitions, as in `--topic orders:0,1`.
  const [topic = "", partitions] = valuesOf(call, "topic")[0]?.split(":") ?? [];
  const topics = topicUses("inspect", [topic], partitionsFor(partitions));

  const onTopic = topics.length > 0 ? topic : undefined;
  const groups = valuesOf(call, "group");

  if (hasOption(call, "list")) return [{ kind: "listGroups" }];

  const needsGroup = hasOption(call, "describe", "delete", "delete-offsets", "all-topics", "shift-by", "to-current");
  if (needsGroup) return [...topics, ...groupUses("inspectGroup", groups, onTopic)];
  // Any other reset with `--execute` creates the group if it is missing, as a consumer does that joins it.
  if (hasOption(call, "execute")) return [...topics, ...groupUses("joinGroup", groups, onTopic)];
  return topics;
}

/** The uses of a command that starts or stops brokers, such as `docker stop kafka-2`. */
function nodeUses({ program, operands: [verb = "", ...names], options }: Call): Use[] {
  if (program === "kafka-server-stop") return [{ kind: options.length === 0 ? "stopCluster" : "stopBroker" }];
  if (program === "kafka-server-start") {
    // Further operands are overrides, which may name another broker.
    const file = names.length === 0 ? SERVER_FILE.exec(verb)?.[0] : undefined;
    return [{ kind: "startCluster", file }];
  }

  if (["up", "start", "restart"].includes(verb)) return [{ kind: "startCluster" }];
  if (!["down", "stop", "kill", "pause"].includes(verb)) return [];

  if (names.length === 0) return [{ kind: "stopCluster" }];
  return [brokers(names.map((name) => NODE_CONTAINER.exec(name)?.[1])), { kind: "stopBroker" }];
}

export const isNodeChange = ({ kind }: Use): boolean => ["startCluster", "stopBroker", "stopCluster"].includes(kind);

/** Whether a call returns before it has had its effect: it starts or stops brokers, or it moves replicas. */
export function takesEffectLater(call: Call): boolean {
  const movesReplicas = call.program === "kafka-reassign-partitions" && hasOption(call, "execute");
  // A text that throttles a reassignment goes on to look at it while it lasts.
  if (movesReplicas) return !hasOption(call, "throttle");
  return commandUses(call).some(isNodeChange);
}

/** The uses of the topics that a tool's options name. A value may be a list with commas. */
function namedTopicUses(call: Call, kind: TopicUse["kind"], names = valuesOf(call, "topic", "t", "topic-list")): Use[] {
  return topicUses(kind, names.join().split(","), partitionsFor(valuesOf(call, "partition", "p")));
}

function producerUses(call: Call): Use[] {
  return namedTopicUses(call, "write").map((use) => ({ ...use, isSample: lacksInput(call) }));
}

/** With `-G`, kcat's topics are those of its operands that are not the value of an option. */
function kcatGroupTopics(call: Call): string[] {
  if (!hasOption(call, "G")) return [];

  const topics = [...call.operands];
  for (const [, value] of call.options) {
    if (topics.includes(value)) topics.splice(topics.indexOf(value), 1);
  }
  return topics;
}

function consumerUses(call: Call): Use[] {
  // `-s` is kcat's option for a deserializer.
  const readsOtherFormat = OTHER_FORMAT.test(call.options.join()) || hasOption(call, "s");
  const groups = [...valuesOf(call, "group", "G"), ...settingOf(call, "group.id")];
  const topics = [...valuesOf(call, "topic", "t"), ...kcatGroupTopics(call)];
  const joins = groupUses("joinGroup", groups, topics[0]);
  if (readsOtherFormat) return [...namedTopicUses(call, "inspect", topics), ...joins];

  const patterns = valuesOf(call, "include").map((pattern): Use => ({ kind: "consumeMatching", pattern }));
  const reading = readingOf(call);
  const reads = [...namedTopicUses(call, "consume", topics), ...patterns].map((use) => ({ ...use, ...reading }));
  return [{ kind: "poll" }, ...reads, ...joins];
}

function readingOf(consumer: Call): Reading {
  // Unlike Kafka's tools, kcat starts at the beginning by default, unless it is in a group.
  const defaultsToEnd = consumer.program !== "kcat" || hasOption(consumer, "G");
  const isEarliest = settingOf(consumer, "auto.offset.reset").includes("earliest");
  const startsAtEnd = defaultsToEnd && !isEarliest && !hasOption(consumer, "from-beginning", "offset", "o");

  // `-c` is kcat's number of records, and with `-e` it ends at the end of the log.
  const [count] = numbersIn(valuesOf(consumer, "max-messages", "c"));
  const hasTimeout = hasOption(consumer, "timeout-ms", "e");
  const endsWithBlock = hasTimeout || (!consumer.isLast && count === undefined);
  return { count, startsAtEnd, endsWithBlock, examinesRecords: hasTimeout || count !== undefined || !startsAtEnd };
}

function topicToolUses(call: Call): Use[] {
  // In `1:2,2:3`, commas separate the partitions, and colons the replicas of each.
  const [assignment = ""] = valuesOf(call, "replica-assignment");

  if (hasOption(call, "create")) {
    const assigned = assignment.split(",").map((partition) => partition.split(":"));
    const partitions = largestNumberIn(valuesOf(call, "partitions"), assigned.length);
    const replicas = largestNumberIn(valuesOf(call, "replication-factor"), assigned[0]?.length ?? 1);
    const creations = topicUses("create", valuesOf(call, "topic"), partitions, replicas);
    const mayExist = hasOption(call, "if-not-exists");
    return [brokers(assignment), ...creations.map((creation) => ({ ...creation, mayExist, command: call.command }))];
  }

  if (hasOption(call, "if-exists", "list")) return [];
  return [brokers(assignment), ...namedTopicUses(call, hasOption(call, "delete") ? "delete" : "inspect")];
}

/** The topics that a call deletes if they exist. */
export const topicsDeletedBy = (call: Call): string[] =>
  call.program === "kafka-topics" && hasOption(call, "delete") ? valuesOf(call, "topic") : [];

function configToolUses(call: Call): Use[] {
  const [entityType] = valuesOf(call, "entity-type");
  const entities = (type: string): string[] => (entityType === type ? valuesOf(call, "entity-name") : []);
  return [
    brokers([...valuesOf(call, "broker"), ...entities("brokers")]),
    ...namedTopicUses(call, "inspect", [...valuesOf(call, "topic"), ...entities("topics")]),
  ];
}

function otherToolUses(call: Call): Use[] {
  // A list with a colon has addresses instead of ids.
  const idLists = valuesOf(call, "broker-list", "broker", "broker-id").filter((list) => !list.includes(":"));
  return [brokers(idLists), ...namedTopicUses(call, "inspect")];
}

function toolUses(call: Call): Use[] {
  switch (call.program) {
    case "kafka-topics":
      return topicToolUses(call);
    case "kafka-console-producer":
    case "kafka-producer-perf-test":
      return producerUses(call);
    case "kafka-console-consumer":
    case "kafka-console-share-consumer":
    case "kafka-consumer-perf-test":
      return consumerUses(call);
    case "kcat":
      // kcat produces with -P, lists metadata with -L, and queries offsets with -Q.
      if (hasOption(call, "P") || call.readsTerminal) return producerUses(call);
      return hasOption(call, "L", "Q") ? namedTopicUses(call, "inspect") : consumerUses(call);
    case "kafka-consumer-groups":
      return groupToolUses(call);
    case "kafka-configs":
      return configToolUses(call);
    case "kafka-dump-log": {
      const [, topic = "", partition] = FIRST_SEGMENT.exec(valuesOf(call, "files").join()) ?? [];
      return topicUses("read", [topic], partitionsFor(partition));
    }
    case "docker":
    case "kafka-server-start":
    case "kafka-server-stop":
      return nodeUses(call);
    default:
      return call.program.startsWith("kafka-") ? otherToolUses(call) : [];
  }
}

/** What a command does with the cluster. */
export function commandUses(call: Call): Use[] {
  const uses: Use[] = [];
  if (call.options.some(isBootstrapOption)) uses.push(ANY_BROKER);
  uses.push(...toolUses(call));

  // The topics and brokers in the call's JSON files. An entry with an offset needs records, as for
  // kafka-delete-records.
  for (const { topic, partition, replicas, offset } of call.files.flatMap(entriesOf)) {
    const kind = offset === undefined ? "inspect" : "read";
    const [count] = numbersIn(offset);
    uses.push(
      brokers(replicas),
      ...topicUses(kind, [topic], partitionsFor(partition)).map((use) => ({ ...use, count })),
    );
  }
  return uses.map((use) => ({ ...use, isRefused: call.isRefused }));
}

/** What is true of a whole listing, and decides what its single calls mean. */
interface ListingTraits {
  polls: boolean;
  hasPartitioner: boolean;
  /** How the listing uses a topic that it subscribes to, or whose partitions it names. */
  readKind: "consume" | "read" | "inspect";
}

function traitsOf({ calls, sources }: JavaCheck): ListingTraits {
  const polls = calls.some(({ name }) => name === "poll");
  const searchesRecords = calls.some(({ name }) => name === "offsetsForTimes");
  const hasPartitioner = calls.some(({ arguments: [key] }) => key?.strings.includes("partitioner.class"));
  const readsText = !sources.some(({ text }) => OTHER_FORMAT.test(text));

  let readKind: ListingTraits["readKind"] = "inspect";
  if (readsText && searchesRecords) readKind = "read";
  else if (readsText && polls) readKind = "consume";
  return { polls, hasPartitioner, readKind };
}

/** The uses of one call of a Java method or constructor. Each argument has the literals that it contains. */
function javaCallUses({ name, arguments: args }: JavaCheck["calls"][number], listing: ListingTraits): Use[] {
  const partitionsUpTo = (indexes: number[] = []): number => Math.max(0, ...indexes) + 1;
  const largestCount = (counts: number[] = []): number => Math.max(1, ...counts);

  switch (name) {
    case "NewTopic": {
      const [topic, partitions, replicas] = args;
      if (!replicas) return topicUses("create", topic?.strings);
      return topicUses("create", topic?.strings, largestCount(partitions?.numbers), largestCount(replicas.numbers));
    }
    case "ProducerRecord": {
      // Only with four arguments or more is the second a partition.
      const [topic, partition] = args;
      if (args.length > 3) return topicUses("write", topic?.strings, partitionsUpTo(partition?.numbers));
      return topicUses("write", topic?.strings, listing.hasPartitioner ? PARTITIONER_CHOICES : 1);
    }
    case "TopicPartition": {
      const [topic, partition] = args;
      return topicUses(listing.readKind, topic?.strings, partitionsUpTo(partition?.numbers));
    }
    case "subscribe": {
      const names = args[0]?.strings ?? [];
      const patterns = listing.readKind === "consume" ? names.filter((name) => PATTERN_SYNTAX.test(name)) : [];
      const matching = patterns.map((pattern): Use => ({ kind: "consumeMatching", pattern }));
      return [...topicUses(listing.readKind, names), ...matching];
    }
    case "partitionsFor":
      return topicUses(listing.readKind, args[0]?.strings);

    case "deleteTopics":
      return topicUses("delete", args[0]?.strings);
    case "describeTopics":
    case "createPartitions":
      return topicUses("inspect", args[0]?.strings);

    case "ConfigResource": {
      // new ConfigResource(type, name), where a broker's name is its id.
      const names = args[1]?.strings;
      return numbersIn(names).length > 0 ? [brokers(names)] : topicUses("inspect", names);
    }

    case "describeConsumerGroups":
    case "listConsumerGroupOffsets":
    case "deleteConsumerGroups":
      return groupUses("inspectGroup", args[0]?.strings);

    default: {
      // A call such as props.put("group.id", "billing") names the consumer's group.
      const [key, value] = args;
      const namesGroup = listing.polls && key?.strings.includes("group.id");
      return namesGroup ? groupUses("joinGroup", value?.strings) : [ANY_BROKER];
    }
  }
}

/** What a listing does with the cluster, as far as the literal arguments of its calls show. */
export function listingUses(check: JavaCheck): Use[] {
  if (!check.canRun) return [];

  const traits = traitsOf(check);
  const uses = check.calls.flatMap((call) => javaCallUses(call, traits));
  if (check.calls.some(({ name }) => name === "send")) uses.push({ kind: "send" });
  if (!traits.polls) return uses;

  uses.push({ kind: "poll" });
  const hasSuppliedSettings = check.customary.includes("props") || check.customary.includes("consumer");
  if (check.hasSuppliedGroup && hasSuppliedSettings) uses.push({ kind: "joinSuppliedGroup" });
  // A supplied consumer reads every topic, unless the listing chooses.
  const choosesTopics = check.calls.some(({ name }) => name === "subscribe" || name === "assign");
  if (!choosesTopics && check.customary.includes("consumer"))
    uses.push({ kind: "consumeMatching", pattern: ANY_TOPIC });

  const written = uses.flatMap((use) => (use.kind === "write" ? use.topic : []));
  // With the supplied settings, a consumer starts at the beginning.
  const startsAtEnd = !hasSuppliedSettings && !check.sources.some(({ text }) => REWINDS.test(text));
  return uses.map((use) => {
    if (use.kind !== "consume") return use;
    return { ...use, startsAtEnd, examinesRecords: written.includes(use.topic) };
  });
}
