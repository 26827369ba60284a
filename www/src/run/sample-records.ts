// Sample records for a consumer that has nothing to read: their topics, and the program that sends them.

import type {
  Deserializers,
  Source,
  Subscription,
  TopicSummary,
  UserAction,
  WaitingConsumer,
} from "../engine/index.js";

/** How many sample records a topic gets, unless its consumer asks for a number. */
export const SAMPLE_COUNT = 3;
export const SAMPLE_COUNT_MAX = 1_000;

/** Java's flag inside a pattern, which JavaScript lacks. */
const IGNORE_CASE = "(?i)";
const SERIALIZATION = /^org\.apache\.kafka\.common\.serialization\.(\w+)Deserializer$/;

/**
 * For each of Kafka's serializers, by its prefix: the Java expression for a sample key or value. `text` is a Java
 * expression for a string, such as `"key-" + i`, and `i` is the generated program's loop variable.
 */
const SAMPLES: Partial<Record<string, (text: string) => string>> = {
  String: (text) => text,
  ByteArray: (text) => `(${text}).getBytes()`,
  ByteBuffer: (text) => `java.nio.ByteBuffer.wrap((${text}).getBytes())`,
  Bytes: (text) => `org.apache.kafka.common.utils.Bytes.wrap((${text}).getBytes())`,
  Short: () => "(short) i",
  Integer: () => "i",
  Long: () => "(long) i",
  Float: () => "i + 0.5f",
  Double: () => "i + 0.5",
  Boolean: () => "i % 2 == 1",
  UUID: () => "UUID.randomUUID()",
  Void: () => "null",
};

/** The prefix of one of Kafka's deserializers, such as `String`. It is empty for any other class. */
const typeOf = (deserializer: string): string => SERIALIZATION.exec(deserializer)?.[1] ?? "";

/** The name of a deserializer for which no sample can be written because its format is unknown, if there is one. */
export const customDeserializer = ({ key, value }: Deserializers): string | undefined =>
  [value, key].find((name) => !SAMPLES[typeOf(name)]);

/** A short text that one atom of a pattern matches, such as `1` for `\d`. */
function sampleOfAtom(atom: string, quantifier: string): string {
  if (quantifier && [".", "\\w", "\\S"].includes(atom)) return "samples";
  if (atom === "\\d") return "1";
  if (atom === "\\w") return "a";
  // An escaped character stands for itself, as `\.` does. The operators `^`, `$` and `?` add no text.
  return atom.replace(/[\\^$?]/, "");
}

/** Whether a subscription's pattern matches a topic. */
export function matchesPattern(topic: string, pattern: string): boolean {
  try {
    return new RegExp(`^(?:${pattern.replace(IGNORE_CASE, "")})$`).test(topic);
  } catch {
    // A pattern that is valid in Java may be invalid in JavaScript.
    return false;
  }
}

/**
 * Makes up a topic name that matches a subscription's pattern. For example, `(orders|bills)-.*` gives `orders-samples`.
 * Returns undefined if the pattern is too complex for that.
 */
export function matchingName(pattern: string): string | undefined {
  const name = pattern
    .replace(IGNORE_CASE, "")
    // Keeps only the first alternative of each group, and then of the whole pattern.
    .replace(/\((?:\?:)?([^|()]*)[^()]*\)/g, "$1")
    .replace(/\|.*/, "")
    // Replaces each character class with its first character.
    .replace(/\[(\\?.)[^\]]*\]/g, "$1")
    // Replaces each atom, which is one character or one escape, together with any `*` or `+` after it.
    .replace(/(\\?.)([*+]?)/g, (_, atom: string, quantifier: string) => sampleOfAtom(atom, quantifier));

  // These replacements only approximate the pattern, so the result is tested: it must be a topic name that matches.
  return /^[\w.-]+$/.test(name) && matchesPattern(name, pattern) ? name : undefined;
}

/** The topics that get sample records, each with the partitions that the consumer has. */
function topicsOf({ topics, pattern }: Subscription): Subscription["topics"] {
  if (topics.length === 0 && pattern !== undefined) {
    const name = matchingName(pattern);
    if (name !== undefined) return [[name, []]];
  }

  // Internal topics, such as `__consumer_offsets`, get no samples.
  return topics.filter(([topic]) => !topic.startsWith("__"));
}

export const sampledTopics = (subscription: Subscription): string[] => topicsOf(subscription).map(([topic]) => topic);

export const takesSamples = ({ subscription, deserializers }: WaitingConsumer): boolean =>
  topicsOf(subscription).length > 0 && customDeserializer(deserializers) === undefined;

/** Creates the topics and partitions that the consumer reads and the cluster lacks. */
export function topicActions(subscription: Subscription, existing: TopicSummary[]): UserAction[] {
  return topicsOf(subscription).flatMap(([name, assigned]): UserAction[] => {
    const known = existing.find((topic) => topic.name === name);
    const partitions = Math.max(0, ...assigned) + 1;
    if (!known) return [{ kind: "create-topic", name, partitions, replicationFactor: 1, config: {} }];
    return known.partitions < partitions ? [{ kind: "add-partitions", topic: name, total: partitions }] : [];
  });
}

/**
 * A Java program that sends sample records which this consumer can read, to the partitions that it has.
 * Each topic gets `count` records, which are numbered from `first`.
 */
export function samplesProgram(
  { subscription, deserializers }: WaitingConsumer,
  { first, count } = { first: 1, count: SAMPLE_COUNT },
): Source {
  const key = typeOf(deserializers.key);
  const value = typeOf(deserializers.value);
  const data = `${SAMPLES[key]?.('"key-" + i')}, ${SAMPLES[value]?.('"sample-" + i')}`;
  const sends = topicsOf(subscription).map(([topic, assigned]) => {
    // The records go to the assigned partitions in turn, or to partition 0 if none is assigned.
    const targets = assigned.slice(0, count);
    const partition =
      targets.length > 1 ? `List.of(${targets.join(", ")}).get(i % ${targets.length})` : (targets[0] ?? 0);
    return `        producer.send(new ProducerRecord<>(${JSON.stringify(topic)}, ${partition}, ${data}));`;
  });
  const text = `props.put("key.serializer", ${key}Serializer.class);
props.put("value.serializer", ${value}Serializer.class);
try (var producer = new KafkaProducer<Object, Object>(props)) {
    for (int i = ${first}; i <= ${first + count - 1}; i++) {
${sends.join("\n")}
    }
}
`;
  return { name: "Samples.java", text, setup: "" };
}
