// What the command did in the run without a fault, as the points at which a fault can happen.

/** A longer topic name is not put into a fault's text, which is part of a report's file name of at most 255 bytes. */
const NAMED_TOPIC_CHARACTERS_MAX = 100;

/** The keys of a request fault that select one request, such as `["topic=orders", "skip=3"]`. */
type Selector = string[];

/** Some requests that can get a fault, in the order of their arrival. */
export type Target = Selector[];

export interface Workload {
  /** How many requests of each API the command has sent. */
  requests: Map<string, number>;
  /** How many responses had records. */
  deliveries: number;
  /** The Produce requests of each topic, in the order of the topics' first writes. */
  topics: Target[];
}

const skipping = (count: number): Selector => (count === 0 ? [] : [`skip=${count}`]);

export const firstRequests = (count: number): Target => Array.from({ length: count }, (_, index) => skipping(index));

/**
 * Divides the command's `count` Produce requests by topic. `logged` has the topics of each Produce request in the
 * cluster's request log. That log may begin with requests of the set-up, or may have discarded the command's oldest.
 *
 * A name selects a topic even if the client batches differently in the next run. But a test often chooses random names,
 * so a topic that is not `declared` on the command line is selected by its positions among all Produce requests.
 */
export function writesByTopic(count: number, logged: string[][], declared: string[]): Target[] {
  const known = logged.slice(Math.max(0, logged.length - count));
  const discarded = count - known.length;

  const positions = new Map<string, number[]>();
  for (const [index, topics] of known.entries()) {
    for (const topic of topics) {
      const ofTopic = positions.get(topic) ?? [];
      ofTopic.push(discarded + index);
      positions.set(topic, ofTopic);
    }
  }
  if (positions.size <= 1) return [firstRequests(count)];

  const targets = [...positions].map(([topic, ofTopic]) => {
    const isNamed = discarded === 0 && declared.includes(topic) && topic.length <= NAMED_TOPIC_CHARACTERS_MAX;
    return isNamed ? firstRequests(ofTopic.length).map((keys) => [`topic=${topic}`, ...keys]) : ofTopic.map(skipping);
  });
  return discarded > 0 ? [firstRequests(discarded), ...targets] : targets;
}
