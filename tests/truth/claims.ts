// What each closing sentence claims, and how the evidence decides that. A sentence that is not listed here fails.
import assert from "node:assert/strict";

import type { Witness } from "./witness.js";

export interface Evidence {
  /** What the tools say before and after the reader's action. */
  before: Witness | undefined;
  after: Witness | undefined;
  /** Each record that a poll has returned, as `topic-partition@offset`, if the program has printed those. */
  polled?: string[] | undefined;
  /** Each record for which the program has called `handle`, which prints it. */
  handled?: string[] | undefined;
  /** Whether several consumers of the program may have polled, which its output does not tell apart. */
  hasThreads?: boolean;
  /** How many records the console consumers say that they have processed, if there were any. */
  consumedByTools?: number | undefined;
  /** The names of what the test has crashed. */
  crashed: string[];
  /** Whether other clients have written or committed in the same time, so that the tools cannot tell whose work it is. */
  isShared: boolean;
}

/** Asserts a claim. It returns false if the evidence is silent on it. */
type Judge = (evidence: Evidence, ...parts: string[]) => boolean;

const ALL_CONSUMERS = "all consumers";

const sum = (numbers: number[]): number => numbers.reduce((total, number) => total + number, 0);
const namesIn = (list: string): string[] => list.split(/, | and /);

/** How many records the topics have gained. */
function gain({ before, after }: Evidence, of: "records" | "committedRecords", topics: string[]): number | undefined {
  const total = (witness: Witness | undefined): number | undefined => {
    const partitions = witness?.partitions.filter(({ topic }) => topics.includes(topic)) ?? [];
    return witness?.[of] && sum(partitions.map(({ name }) => witness[of]?.get(name) ?? 0));
  };
  const earlier = total(before);
  const later = total(after);
  return earlier === undefined || later === undefined ? undefined : later - earlier;
}

function isEqual<Value>(claimed: Value, observed: Value | undefined): boolean {
  if (observed !== undefined) assert.deepEqual(claimed, observed);
  return observed !== undefined;
}

const repeatsIn = (polled: string[] | undefined): number | undefined => polled && polled.length - new Set(polled).size;

const wrote: Judge = (evidence, count = "", topics = "") => {
  if (evidence.isShared) return false;
  const visible = gain(evidence, "committedRecords", namesIn(topics));
  const isAborted = visible === 0 && evidence.after?.committedRecords !== undefined;
  // An open transaction hides its records too, and has a sentence of its own.
  if (evidence.crashed.length === 0) assert.ok(!isAborted, "no committed record has come of it");
  return isEqual(Number(count), gain(evidence, "records", namesIn(topics)));
};

const received: Judge = ({ polled, consumedByTools, isShared, hasThreads }, who = "", count = "") => {
  if (isShared || (hasThreads && who !== ALL_CONSUMERS)) return false;
  return isEqual(Number(count), who.startsWith("Console") ? consumedByTools : polled?.length);
};

/** A lag is the whole lag only if the group has committed for every partition that has records. */
function judgeLag({ after, isShared }: Evidence, group: string, lag: string, isPartial: boolean): boolean {
  const rows = after?.progress?.filter((row) => row.group === group && row.committed !== undefined);
  if (!rows || !after?.records || isShared) return false;

  const topics = after.partitions.filter(({ name }) => rows.some((row) => row.partition === name));
  const ofTopics = after.partitions.filter(({ topic }) => topics.some((other) => other.topic === topic));
  const omitted = ofTopics.filter(
    ({ name }) => after.records?.has(name) && rows.every((row) => row.partition !== name),
  );
  assert.equal(isPartial, omitted.length > 0, "the partitions without a committed offset");
  return isEqual(Number(lag), sum(rows.map((row) => row.lag ?? 0)));
}

const committed: Judge = (evidence, group = "", offsets = "", atLeast, lag) => {
  const rows = evidence.after?.progress?.filter((row) => row.group === group);
  if (!rows || evidence.isShared) return false;

  for (const [offset, partition] of namesIn(offsets).map((pair) => pair.split(" for ")))
    assert.equal(Number(offset), rows.find((row) => row.partition === partition)?.committed);
  return lag === undefined || judgeLag(evidence, group, lag, atLeast !== undefined);
};

const hasPartitions: Judge = ({ after }, topic, count = "", replicas) => {
  const partitions = after?.partitions.filter((partition) => partition.topic === topic);
  if (replicas !== undefined) isEqual(Number(replicas), partitions?.[0]?.replicas);
  return isEqual(Number(count), partitions?.length);
};

const created: Judge = ({ before, after }, topics = "") => {
  const present = (witness: Witness): string[] =>
    namesIn(topics).filter((name) => witness.partitions.some(({ topic }) => topic === name));
  return isEqual([], before && present(before)) && isEqual(namesIn(topics), after && present(after));
};

const leads: Judge = ({ after }, brokers = "", partitions = "") => {
  const leaders = namesIn(partitions).map((name) => after?.partitions.find((other) => other.name === name)?.leader);
  if (leaders.some((leader) => leader === undefined || leader === "none")) return false;
  return isEqual(namesIn(brokers), [...new Set(leaders.map((leader) => `Broker ${leader}`))]);
};

const harmless: Judge = ({ polled, handled }) => {
  if (polled && handled) assert.deepEqual(new Set(handled), new Set(polled));
  return isEqual(0, repeatsIn(handled ?? polled));
};

const JUDGES: [RegExp, Judge][] = [
  [/^.+ wrote (\d+) records? to (?:\d+ partitions of )?(\D.*)\.$/, wrote],
  [
    /^The (\d+) records? that .+ wrote to (.+) w\w+ aborted, and `read_committed` consumers skip \w+\.$/,
    (evidence, count = "", topics = "") =>
      isEqual(0, gain(evidence, "committedRecords", namesIn(topics))) &&
      isEqual(Number(count), gain(evidence, "records", namesIn(topics))),
  ],
  [/^.+ received (\d+) records? again\.$/, ({ polled }, count) => isEqual(Number(count), repeatsIn(polled))],
  [
    /^(?:Records were then processed again )?(\d+) (?:times|record was processed again)\.$/,
    ({ polled, handled }, count) => {
      if (handled) return isEqual(Number(count), repeatsIn(handled));
      if (polled) assert.ok(Number(count) <= (repeatsIn(polled) ?? 0));
      return polled !== undefined;
    },
  ],
  [
    /^\d+ consumers received (\d+) records in all\.$/,
    (evidence, count = "") => received(evidence, ALL_CONSUMERS, count),
  ],
  [/^(.+) received (\d+) records?(?: from [^.]+)?\.(?: .*)?$/, received],
  [/^(.+) (?:has )?received no records(?: yet)?\.(?: .*)?$/, (evidence, who = "") => received(evidence, who, "0")],
  [/^Group (\S+) has now committed offset (.+?)(?:, and its lag is (at least )?(\d+))?\.$/, committed],
  [/^Group (\S+) has a lag of (\d+):/, (evidence, group = "", lag = "") => judgeLag(evidence, group, lag, false)],
  [/^Group (\S+) has a lag of (\d+) where/, (evidence, group = "", lag = "") => judgeLag(evidence, group, lag, true)],
  [/^Group (\S+) has no lag/, (evidence, group = "") => judgeLag(evidence, group, "0", false)],
  [/^Topic (\S+) was created with (\d+) partitions? and replication factor (\d+)\.$/, hasPartitions],
  [/^The topics (.+) were created\.$/, created],
  [/^Topic (\S+) did not exist, so it was created automatically, with (\d+) /, hasPartitions],
  [/^Topic (\S+) now has (\d+) partitions instead/, hasPartitions],
  [/^Topic (\S+) has (\d+) partitions? with (\d+) replica/, hasPartitions],
  [
    /^Topic (\S+) accepted the write with (\d+) replica/,
    ({ after }, topic, count) =>
      isEqual(Number(count), after?.partitions.find((partition) => partition.topic === topic)?.replicas),
  ],
  [/^(Broker .+) became the leaders? of (\D.*)\.$/, leads],
  [/^(.+?) crashed\b.*\.$/, ({ crashed }, who = "") => isEqual(true, crashed.includes(who))],
  [/^No record was lost or duplicated\.$/, harmless],
];

/** The sentences for which no tool or output has a second opinion. */
const UNJUDGED = [
  /^Broker \d+ (is|was|has|stopped|resumed|shut|lost|discarded|rejected|began)\b/,
  /^Group \S+ (assigned|divided|has now committed offsets for)/,
  /^\d+ sends? had no acknowledgement/,
  /^(The \w+ response to|The connection was cut) /,
  /^(The group committed|Before that,|The group already had)/,
  /^(Transaction \S+ (was|is)|Of the transactions of)/,
  / (accepted|released|rejected) \d+ records?/,
  / (started again|committed no offset|had not committed any offset|queued the batch for a retry|queued \d+ retries)/,
  / (failed to send|has no acknowledgement for|was removed from the group) /,
  /^(It overrides|Topic \S+ now has `|All replicas are in sync|The cluster has no|No running broker leads)/,
];

export class Claims {
  /** How many claims the evidence has confirmed. */
  confirmed = 0;
  readonly false: string[] = [];

  /** `where` names the run, for the list of false claims. */
  judge(sentences: string[], evidence: Evidence, where: string): void {
    for (const sentence of sentences) {
      const [pattern, judge] = JUDGES.find(([pattern]) => pattern.test(sentence)) ?? [];
      try {
        if (!judge)
          assert.ok(
            UNJUDGED.some((known) => known.test(sentence)),
            "no judge knows it",
          );
        else if (judge(evidence, ...(pattern?.exec(sentence)?.slice(1) ?? []))) this.confirmed++;
      } catch (error) {
        this.false.push(`${where}: “${sentence}” ${(error as Error).message.replaceAll(/\s+/g, " ")}`);
      }
    }
  }
}
