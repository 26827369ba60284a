// Compares a program's result with the one recorded from Apache Kafka, apart from what varies between runs on Kafka too.

type Masks = [pattern: RegExp, replacement: string][];

/** Paths that are not compared. */
const IGNORED = [
  /\/(ms_\w+|init_ms)$/, // Durations.
  /\/A_failed|\/group_consumer\/A_(unsubscribes|closes)/, // The program races unsubscribe() with poll().
  /\/features\/streams\.version$/, // A listed difference: steplog does not report it.
];

const MASKS: Masks = [
  [/[0-9a-f]{8}-[0-9a-f-]{27}/g, "<uuid>"],
  [/127\.0\.0\.1:\d+/g, "127.0.0.1:<port>"],
  [/(?<=TransactionDurationMs.*)\d{13}\s+\d+/s, "<start and duration>"],
  [/\b(?!17000000)\d{13}\b/g, "<ms>"],
  [/^\tat .*\n/gm, ""], // Stack frames.
  [/[ \t]+/g, " "],
  // The Java producer has two texts for this error; a race between its threads selects one.
  [
    /Producer with transactionalId .*? attempted to produce with an old epoch/g,
    "Producer attempted to produce with an old epoch.",
  ],
];

/** The recordings are of one node. In a cluster each broker has its own block of producer ids, and any may coordinate. */
const CLUSTER_MASKS: Masks = [
  [/(?<=pid |[pP]roducerId"?[:=] ?|^(?=\d+ \d+ -?\d+ -?\d+ <ms>))\d+/gm, "<producer id>"],
  [/(?<=txnindex_hex: 0000)\w{16}/, "<producer id>"],
  [/^\d (\S+-id) \d+|^(\S+-id) \d \d+/gm, "$1$2 <node> <producer id>"],
  [/(?<=<port> \((id: )?)\d/g, "<node>"],
  // The restarted broker need not be the coordinator.
  [/(?<=broker_log.*coordinatorEpoch: )\d+/, "<epoch>"],
];

/** Rebalance callbacks of two members: their threads interleave, and random member ids decide who gets which half. */
const CALLBACKS = /\/(B_joins|B_closes|events_when_A_polls_again)$/;

function flatten(value: unknown, path: string): [string, string][] {
  // Whether a 5 ms transaction timeout expires before the commit is a race.
  if (value instanceof Object && "case" in value && String(value.case).startsWith("timeout of 5 ms")) return [];
  if (IGNORED.some((pattern) => pattern.test(path))) return [];
  if (Array.isArray(value) && CALLBACKS.test(path)) {
    const byMember = value.map(String).sort((a, b) => a.charCodeAt(0) - b.charCodeAt(0));
    return [[path, byMember.join("; ").replace(/\[0, 1]|\[2, 3]/g, "<half>")]];
  }
  // Listed by producer id, whose order in a cluster depends on which brokers allocated them.
  if (Array.isArray(value) && /\/producers\w*$/.test(path))
    return [[path, value.map((item) => `\n${JSON.stringify(item)}`).join("")]];
  if (typeof value === "object" && value !== null && Object.keys(value).length > 0)
    return Object.entries(value).flatMap(([key, child]) => flatten(child, `${path}/${key}`));
  return [[path, typeof value === "string" ? value : JSON.stringify(value)]];
}

function normalize(result: unknown, isCluster: boolean) {
  const masks = isCluster ? [...MASKS, ...CLUSTER_MASKS] : MASKS;
  return new Map(
    flatten(result, "").map(([path, value]) => {
      const text = masks
        .reduce((text, [pattern, replacement]) => text.replace(pattern, replacement), `${path}: ${value}`)
        .slice(path.length + 2);
      // Tables list groups, members and producers in an order that depends on their ids.
      const isTable = /^(GROUP |ProducerId |{"producerId")/m.test(text);
      // It reads two partitions, whose leaders can respond in either order.
      const hasTwoLeaders = isCluster && path.endsWith("/console_consumer_timeout");
      return [path, isTable || hasTwoLeaders ? text.split("\n").sort().join("\n") : text];
    }),
  );
}

/** The number of values compared, and a message for each that differs. */
export function compare(actual: unknown, expected: unknown, nodes: number) {
  const ours = normalize(actual, nodes > 1);
  const kafka = normalize(expected, nodes > 1);
  const differences = [...new Set([...kafka.keys(), ...ours.keys()])]
    .filter((path) => ours.get(path) !== kafka.get(path))
    .map(
      (path) =>
        `${path}\n    actual: ${JSON.stringify(ours.get(path))}\n    Kafka:  ${JSON.stringify(kafka.get(path))}`,
    );
  return { values: kafka.size, differences };
}
