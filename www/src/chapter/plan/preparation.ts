// Works out what a chapter assumes of its cluster, and writes the commands that prepare it. For example, if the blocks
// consume from a topic that none of them creates or writes, the topic is created and gets sample records.
//
// The input is the list of each block's uses: what the block does with brokers, topics and groups (uses.ts). A use is
// refused if its command fails as it is written, as a command for an older Kafka does.

import { shellQuoted } from "../../basics/shell-words.js";
import { ADDRESS } from "./cluster-file.js";
import { sampleLines, type TopicUse, type Use } from "./uses.js";

/** The engine's limit. */
const BROKERS_MAX = 9;
const BROKER_ID_MAX = 9_999;
/** Half of the engine's limit, so that the blocks can create topics too. */
const PARTITIONS_MAX = 100;
/** The topic of a group for which the text names none. A group exists only with members or offsets. */
const SAMPLE_TOPIC = "samples";
/** The part of a name that numbers it in a series, such as the end of `topic-2`, `topic-a` or `topicA`. */
const SERIES_MARK = /[-_.]?\d+|[-_.][a-zA-Z]$|(?<=[a-z])[A-Z]$/g;

/** A command for a cluster. It runs once there, unless it `repeats` before each Run of its block. */
export interface Step {
  command: string;
  repeats?: boolean;
}

export interface Preparation {
  brokers: number[];
  start: Step[];
  /** The steps that run just before a block, by the block's index. They depend on what earlier blocks have done. */
  before: Step[][];
}

type IsTypo = (name: string, known: string) => boolean;
/** A use, with the index of its block. */
type Placed<U = Use> = U & Use & { block: number };

const tool = (name: string, options: string): string => `kafka-${name}.sh --bootstrap-server ${ADDRESS} ${options}`;

/** Whether the cluster has room for a topic of this size. */
const fits = ({ partitions, replicas = 1 }: TopicUse): boolean =>
  partitions <= PARTITIONS_MAX && replicas <= BROKERS_MAX;

const partitionsNeeded = (uses: TopicUse[]): number => Math.max(1, ...uses.map(({ partitions }) => partitions));

function creation({ topic, partitions, replicas = 1 }: Omit<TopicUse, "kind">): Step {
  let options = `--create --if-not-exists --topic ${topic}`;
  if (partitions > 1) options += ` --partitions ${partitions}`;
  if (replicas > 1) options += ` --replication-factor ${replicas}`;
  return { command: tool("topics", options) };
}

/** The step that writes sample records to a topic. */
function samples(topic: string, partitions: number): Step {
  const producer = tool("console-producer", `--topic ${topic}`);
  if (partitions <= 1) return { command: `printf '${sampleLines().join("\\n")}\\n' | ${producer}` };

  // Each partition gets some, since a consumer may read only one partition.
  const lines = `for i in $(seq ${sampleLines().length * partitions}); do echo sample-$i; done`;
  const roundRobin = "--command-property partitioner.class=org.apache.kafka.clients.producer.RoundRobinPartitioner";
  return { command: `${lines} | ${producer} ${roundRobin}` };
}

/** The ids of the brokers that the text names, and of enough others for its largest replication factor. */
function brokersFor(uses: Use[]): number[] {
  const named: number[] = [];
  let countMin = 1;
  for (const use of uses) {
    if (use.kind === "brokers") named.push(...use.ids.filter((id) => id <= BROKER_ID_MAX));
    if (use.kind === "create" && use.replicas && use.replicas <= BROKERS_MAX)
      countMin = Math.max(countMin, use.replicas);
  }

  // A text that names broker 3 has brokers 1 and 2 as well. If it names only broker 0, or only large ids such as 101,
  // the ids start at the lowest that it names.
  const highestSmallId = Math.max(0, ...named.filter((id) => id < BROKERS_MAX));
  const startsAtOne = named.length === 0 || highestSmallId > 0;
  const firstId = startsAtOne ? 1 : Math.min(...named);
  const ids = new Set(named);
  for (let id = firstId; id <= highestSmallId; id++) ids.add(id);

  // The lowest free ids are added until there are enough brokers for the replication factor.
  for (let id = firstId; ids.size < countMin; id++) ids.add(id);

  return [...ids].sort((a, b) => a - b).slice(0, BROKERS_MAX);
}

class Builder {
  readonly preparation: Preparation;
  readonly #uses: Placed[];
  readonly #topicUses: Placed<TopicUse>[];
  readonly #isTypo: IsTypo;
  /** The topics that exist from the start, and the sum of their partitions. */
  readonly #topics: string[] = [];
  #partitions = 0;

  constructor(blocks: Use[][], isTypo: IsTypo) {
    this.#uses = blocks.flatMap((uses, block) => uses.map((use) => ({ ...use, block })));
    this.#topicUses = this.#uses.filter((use) => "topic" in use);
    this.#isTypo = isTypo;
    this.preparation = { brokers: brokersFor(this.#uses), start: [], before: blocks.map(() => []) };

    this.#provideRestarts();
    this.#provideTopics();
    this.#provideGroups();
  }

  /** A misspelt name gets nothing prepared. Names of a series, such as `topic-a` and `topic-b`, are not misspelt. */
  #isMisspelt(name: string, known: string[]): boolean {
    const stem = (text: string): string => text.replace(SERIES_MARK, "");
    return !known.includes(name) && known.some((other) => this.#isTypo(stem(name), stem(other)));
  }

  /** Adds a step before each block that has one of these uses. */
  #addBefore(uses: Placed[], step: Step): void {
    for (const block of new Set(uses.map(({ block }) => block))) this.preparation.before[block]?.push(step);
  }

  /** Returns false if the cluster has no room for the topic. */
  #createAtStart(topic: string, partitions: number): boolean {
    if (this.#partitions + partitions > PARTITIONS_MAX) return false;

    this.#partitions += partitions;
    this.#topics.push(topic);
    this.preparation.start.push(creation({ topic, partitions }));
    return true;
  }

  #provideTopics(): void {
    const createdOrWritten = this.#topicUses
      .filter(({ kind }) => kind === "create" || kind === "write")
      .map(({ topic }) => topic);

    for (const name of new Set(this.#topicUses.map(({ topic }) => topic))) {
      if (this.#isMisspelt(name, [...createdOrWritten, ...this.#topics])) continue;

      const uses = this.#topicUses.filter(({ topic }) => topic === name);
      this.#provideTopic(name, uses);
    }
  }

  /** Creates a topic unless the text does, and gives it sample records if the text only reads it. */
  #provideTopic(topic: string, uses: Placed<TopicUse>[]): void {
    const isWritten = uses.some(({ kind, isRefused }) => kind === "write" && !isRefused);
    const readsWithoutRecords = isWritten ? [] : uses.filter(({ kind }) => kind === "consume");

    const firstCreation = uses.find(({ kind }) => kind === "create");
    if (!firstCreation) this.#provideUncreatedTopic(topic, uses, readsWithoutRecords);
    else if (fits(firstCreation)) this.#completeCreatedTopic(firstCreation, uses, readsWithoutRecords);
  }

  /** Prepares a topic that no block creates, at the cluster's start. */
  #provideUncreatedTopic(topic: string, uses: TopicUse[], readsWithoutRecords: TopicUse[]): void {
    // A topic that is only written, and needs one partition, is created by the broker for its first producer.
    const partitions = partitionsNeeded(uses);
    if (partitions === 1 && uses.every(({ kind }) => kind === "write")) return;

    const exists = this.#createAtStart(topic, partitions);
    if (exists && readsWithoutRecords.length > 0) this.preparation.start.push(samples(topic, partitions));
  }

  /** Adds the steps that a topic still needs after the block that creates it. */
  #completeCreatedTopic(
    created: Placed<TopicUse>,
    uses: Placed<TopicUse>[],
    readsWithoutRecords: Placed<TopicUse>[],
  ): void {
    // If the text's command is refused, as one for an older Kafka is, the topic is created for the later blocks.
    const working = uses.find(({ kind, isRefused }) => kind === "create" && !isRefused);
    if (!working) {
      const later = uses.filter(({ kind, block }) => block > created.block && kind !== "create");
      this.#addBefore(later, creation(created));
    }

    // The samples can only be written once the topic exists, so they precede each later consumer.
    const consumers = readsWithoutRecords.filter(({ block }) => block > (working ?? created).block);
    // If a consumer reads a partition other than the first, every partition gets samples.
    const partitions = partitionsNeeded(readsWithoutRecords) > 1 ? created.partitions : 1;
    this.#addBefore(consumers, samples(created.topic, partitions));
  }

  /** Creates each group that the text inspects before any consumer has joined it. */
  #provideGroups(): void {
    const groupUses = this.#uses.filter((use) => "group" in use);
    const known = groupUses.filter(({ kind }) => kind === "joinGroup").map(({ group }) => group);
    // A consumer whose command is refused joins no group.
    const effective = groupUses.filter(({ kind, isRefused }) => !(isRefused && kind === "joinGroup"));

    for (const name of new Set(groupUses.map(({ group }) => group))) {
      const uses = effective.filter(({ group }) => group === name);
      const [first] = uses;
      if (first?.kind !== "inspectGroup" || this.#isMisspelt(name, known)) continue;

      known.push(name);
      this.#provideGroup(name, uses, first.block);
    }
  }

  /** Creates a group by giving it offsets on a topic. `firstBlock` is the first block that inspects the group. */
  #provideGroup(name: string, uses: Placed[], firstBlock: number): void {
    // If consumers join the group later, offsets on one of the text's topics would change where they start.
    // So the sample topic is used instead.
    const isJoinedLater = uses.some(({ kind }) => kind === "joinGroup");
    const existing = isJoinedLater ? [] : this.#topicsBefore(firstBlock);
    if (existing.length === 0) {
      const hasSampleTopic = this.#provideSampleTopic();
      if (!hasSampleTopic) return;
    }

    // Prefer the topics that the text names together with the group, and else the latest one.
    const named = existing.filter((topic) => uses.some((use) => "onTopic" in use && use.onTopic === topic));
    const topics = named.length > 0 ? named : [existing.at(-1) ?? SAMPLE_TOPIC];
    // Each of these blocks gets the steps, and they run only once: before whichever block the reader starts first.
    const dependent = isJoinedLater ? uses.filter(({ block }) => block === firstBlock) : uses;
    for (const step of this.#groupCreation(name, topics)) this.#addBefore(dependent, step);
  }

  /** Returns false if the cluster has no room for the topic. */
  #provideSampleTopic(): boolean {
    return this.#topics.includes(SAMPLE_TOPIC) || this.#createAtStart(SAMPLE_TOPIC, 1);
  }

  /** The steps that create a group, by giving it offsets on these topics. */
  #groupCreation(group: string, topics: string[]): Step[] {
    // A reader may not have run the blocks that create the topics.
    const missing = topics.filter((topic) => !this.#topics.includes(topic));
    const creations = missing.map((topic) => creation(this.#creationOf(topic) ?? { topic, partitions: 1 }));

    const options = `--group ${shellQuoted(group)} --topic ${topics.join(" --topic ")} --reset-offsets --to-earliest --execute`;
    return [...creations, { command: tool("consumer-groups", options) }];
  }

  #creationOf(topic: string): TopicUse | undefined {
    return this.#topicUses.find((use) => use.kind === "create" && use.topic === topic && fits(use));
  }

  /** The topics that exist when this block starts. The one that the text has filled or created last comes last. */
  #topicsBefore(block: number): string[] {
    const topics = new Set(this.#topics);
    for (const use of this.#topicUses) {
      if (use.block >= block || use.kind === "inspect" || use.kind === "consume") continue;

      topics.delete(use.topic);
      if (use.kind !== "delete") topics.add(use.topic);
    }
    return [...topics];
  }

  /** Starts the cluster again where a text shows how to stop Kafka, and then goes on using it. */
  #provideRestarts(): void {
    const { brokers } = this.preparation;
    const command =
      brokers.length > 1 ? "docker compose up -d" : "kafka-server-start.sh -daemon config/server.properties";

    const changes = this.#uses.filter(({ kind }) => kind === "stopCluster" || kind === "startCluster");
    for (const [index, { kind, block }] of changes.entries()) {
      if (kind !== "stopCluster") continue;

      const nextChange = changes[index + 1]?.block ?? Infinity;
      const nextUse = this.#uses.find((use) => use.block > block && use.block < nextChange);
      if (nextUse) this.#addBefore([nextUse], { command, repeats: true });
    }
  }
}

export const preparationOf = (blocks: Use[][], isTypo: IsTypo): Preparation => new Builder(blocks, isTypo).preparation;
