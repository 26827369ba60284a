// Works out what a chapter assumes of its cluster, and which steps prepare it. For example, if the blocks consume from a
// topic that none of them creates or writes, the topic is created and gets sample records.
//
// The input is the list of each block's uses: what the block does with brokers, topics and groups (uses.ts). A use is
// refused if its command fails as it is written, as a command for an older Kafka does.

import { matchesPattern, matchingName } from "../../run/sample-records.js";
import { BROKERS_MAX, brokersFor } from "./brokers.js";
import {
  createGroup,
  createTopic,
  deleteSuppliedGroup,
  deleteTopic,
  startCluster,
  stopBrokerOf,
  writeSamples,
  type Step,
} from "./steps.js";
import { isOwnWrite, isWrite, lifetimesOf, usesWithoutRecords } from "./topic-lifetimes.js";
import { ANY_TOPIC, isNodeChange, type Placed, type TopicUse, type Use } from "./uses.js";

/** Half of the engine's limit, so that the blocks can create topics too. */
const PARTITIONS_MAX = 100;
/** The topic of an assumed group, if the text has none. */
const GROUP_TOPIC = "samples";
const USUAL_REPLICAS = 3;
const DEFAULT_SERVER_FILE = "server.properties";
/** The part of a name that numbers it in a series, such as the end of `topic-2`, `topic-a` or `topicA`. */
const SERIES_MARK = /[-_.]?\d+|[-_.][a-zA-Z]$|(?<=[a-z])[A-Z]$/g;

/** Where the records for a block's consumers come from. */
interface RecordSource {
  /** Whether a consumer gets sample records if it waits without having received any. supply.ts sends them. */
  getsSamples: boolean;
  /** The topics of its consumers that a later block writes while they run. */
  awaitedTopics: string[];
  /** Whether it reads a topic that has only sample records. */
  readsOnlySamples: boolean;
}

export interface BlockPreparation extends RecordSource {
  /** The steps that run just before the block. They depend on what earlier blocks have done. */
  steps: Step[];
  /** The topics that the block uses. */
  topics: string[];
  /** The topics that those steps delete, so that the block can create them. */
  deletedTopics: string[];
  /** The steps whose effect the block undoes, so that they are due again after it. */
  undoneSteps: Step[];
}

export interface Preparation {
  brokers: number[];
  start: Step[];
  /** By the block's index. */
  blocks: BlockPreparation[];
}

type IsTypo = (name: string, known: string) => boolean;

/** Whether the cluster has room for a topic of this size. */
const fits = ({ partitions, replicas = 1 }: TopicUse): boolean =>
  partitions <= PARTITIONS_MAX && replicas <= BROKERS_MAX;

/** The sum counts, because consumers may be of one group, in which each continues where the previous one has stopped. */
const recordsWanted = (readers: TopicUse[]): number => readers.reduce((sum, { count = 0 }) => sum + count, 0);

/** Whether these uses of one name show that the chapter means it: they make the topic or group, or span blocks. */
function isOwnName(uses: Placed[]): boolean {
  const makesIt = uses.some(({ kind }) => kind === "create" || kind === "write" || kind === "joinGroup");
  return makesIt || new Set(uses.map(({ block }) => block)).size > 1;
}

const stem = (name: string): string => name.replace(SERIES_MARK, "");

/** The uses of each name, in the order of the text. */
function byName<U>(uses: U[], nameOf: (use: U) => string): Map<string, U[]> {
  const usesByName = new Map<string, U[]>();
  for (const use of uses) usesByName.set(nameOf(use), [...(usesByName.get(nameOf(use)) ?? []), use]);
  return usesByName;
}

/** The names that are one typo away from an own name. Those of a series, such as `topic-a` and `topic-b`, are not. */
function misspeltNames(usesByName: Map<string, Placed[]>, isTypo: IsTypo): string[] {
  const names = [...usesByName.keys()];
  const ownNames = names.filter((name) => isOwnName(usesByName.get(name) ?? []));
  return names.filter((name) => !ownNames.includes(name) && ownNames.some((own) => isTypo(stem(name), stem(own))));
}

/** The topics that lack records, while the text writes to a name one typo away that it uses for nothing else. */
function topicsWithMisspeltWrite(usesByTopic: Map<string, Placed<TopicUse>[]>, isTypo: IsTypo): string[] {
  const topicsWhere = (holds: (uses: Placed<TopicUse>[]) => boolean): string[] =>
    [...usesByTopic].filter(([, uses]) => holds(uses)).map(([topic]) => topic);

  const onlyWritten = topicsWhere((uses) => uses.every(isWrite));
  const unwritten = topicsWhere((uses) => !uses.some(isWrite));
  return unwritten.filter((topic) => onlyWritten.some((written) => isTypo(stem(written), stem(topic))));
}

class Builder {
  readonly preparation: Preparation;
  readonly #uses: Placed[];
  /** The uses of each topic, except for the misspelt ones. They include the uses that the text only implies. */
  readonly #topics: Map<string, Placed<TopicUse>[]>;
  /** The sum of the partitions of the topics that exist from the start. */
  #partitions = 0;

  constructor(blocks: Use[][], isTypo: IsTypo) {
    this.#uses = blocks.flatMap((uses, block) => uses.map((use) => ({ ...use, block })));
    this.preparation = {
      brokers: brokersFor(this.#uses),
      start: [],
      blocks: blocks.map(() => ({
        steps: [],
        topics: [],
        deletedTopics: [],
        undoneSteps: [],
        getsSamples: false,
        awaitedTopics: [],
        readsOnlySamples: false,
      })),
    };

    const topicUses = this.#uses.filter((use) => "topic" in use);
    this.#topics = byName(topicUses, ({ topic }) => topic);
    for (const name of misspeltNames(this.#topics, isTypo)) this.#topics.delete(name);
    for (const name of topicsWithMisspeltWrite(this.#topics, isTypo)) this.#topics.delete(name);

    // Patterns and groups add uses of topics, so they are resolved first. A group's step needs its topic's steps.
    this.#provideRestarts();
    this.#resolvePatterns();
    const groups = this.#assumedGroups(isTypo);
    for (const [topic, uses] of this.#topics) this.#provideTopic(topic, uses);
    for (const { dependents, step } of groups) this.#addBefore(dependents, step);

    this.#separateSuppliedGroups();
    this.#provideStoppedBrokers();
    for (const [index, block] of this.preparation.blocks.entries()) {
      Object.assign(block, this.#recordSourceOf(index));
      for (const [topic, uses] of this.#topics) if (uses.some((use) => use.block === index)) block.topics.push(topic);
    }
  }

  /** Adds a step before each block that has one of these uses. It runs before the one that the reader starts first. */
  #addBefore(uses: Placed[], step: Step): void {
    for (const block of new Set(uses.map(({ block }) => block))) this.preparation.blocks[block]?.steps.push(step);
  }

  #addTopicUse(use: Placed<TopicUse>): void {
    const uses = [...(this.#topics.get(use.topic) ?? []), use].sort((a, b) => a.block - b.block);
    this.#topics.set(use.topic, uses);
  }

  // ---- topics ----

  /**
   * The topic that a block means if it names none, or only a pattern. That is the matching topic which the text has
   * used last, or else the one that it uses next. A topic that the text has yet to fill is not taken in advance,
   * because sample records would change what its blocks show.
   */
  #topicMeantBy(pattern: string, block: number): string | undefined {
    const isAvailable = (uses: Placed[]): boolean => {
      const latest = uses.findLast((use) => use.block <= block);
      return latest ? latest.kind !== "delete" : !uses.some(isWrite);
    };
    const candidates = [...this.#topics]
      .filter(([topic, uses]) => matchesPattern(topic, pattern) && isAvailable(uses))
      .flatMap(([, uses]) => uses)
      .sort((a, b) => a.block - b.block);

    const nearest = candidates.findLast((use) => use.block <= block) ?? candidates[0];
    return nearest?.topic;
  }

  /** Makes each consumer of a pattern a consumer of one topic that matches it. */
  #resolvePatterns(): void {
    for (const use of this.#uses) {
      if (use.kind !== "consumeMatching") continue;

      // A consumer of all topics finds what an earlier listing has sent, although the plan does not know where to.
      const followsSend = this.#uses.some(({ kind, block }) => kind === "send" && block < use.block);
      const madeUp = followsSend && use.pattern === ANY_TOPIC ? undefined : matchingName(use.pattern);
      const topic = this.#topicMeantBy(use.pattern, use.block) ?? madeUp;
      if (topic) this.#addTopicUse({ ...use, kind: "consume", topic, partitions: 1 });
    }
  }

  /** Creates a topic for the blocks that would not find it, and gives it the records that they lack. */
  #provideTopic(topic: string, uses: Placed<TopicUse>[]): void {
    for (const { creation, needsDeletion, others } of lifetimesOf(uses)) {
      if (creation && !fits(creation)) return;
      if (creation && needsDeletion) {
        this.#addBefore([creation], deleteTopic(topic));
        this.preparation.blocks[creation.block]?.deletedTopics.push(topic);
      }

      if (!creation) this.#provideUncreatedTopic(topic, others);
      else this.#completeCreatedTopic(creation, others);
    }
  }

  #provideUncreatedTopic(topic: string, uses: Placed<TopicUse>[]): void {
    const [first] = uses;
    if (!first) return;

    // The broker creates a topic with one partition for its first producer, which a text may be about to show.
    const partitions = Math.max(...uses.map((use) => use.partitions));
    if (partitions === 1 && isWrite(first)) {
      const dependents = uses.filter(({ kind, block }) => kind !== "write" && block > first.block);
      return this.#addBefore(dependents, {
        ...createTopic({ topic, partitions }),
        isForSkippedBlock: !first.isRefused,
      });
    }
    if (this.#partitions + partitions > PARTITIONS_MAX) return;

    this.#partitions += partitions;
    // A text that stops a broker means to show a failover, which needs further replicas.
    const losesBroker = this.#uses.some(({ kind }) => kind === "stopBroker");
    const replicas = losesBroker ? Math.min(this.preparation.brokers.length, USUAL_REPLICAS) : 1;
    this.preparation.start.push(createTopic({ topic, partitions, replicas }));

    const readers = usesWithoutRecords(uses);
    if (readers.length > 0) this.preparation.start.push(writeSamples(topic, partitions, recordsWanted(readers)));
  }

  #completeCreatedTopic(creation: Placed<TopicUse>, uses: Placed<TopicUse>[]): void {
    // A step cannot run between the commands of one block.
    const isInOtherBlock = ({ block }: Placed): boolean => block !== creation.block;

    // A refused command fails, and offers today's. The other blocks do not depend on the reader's running that.
    // Nor does a group depend on the reader's having run the block that creates its topic.
    const needTopic = uses.filter((use) => isInOtherBlock(use) && (creation.isRefused || use.kind === "read"));
    this.#addBefore(needTopic, { ...createTopic(creation), isForSkippedBlock: !creation.isRefused });

    const readers = usesWithoutRecords(uses).filter(isInOtherBlock);
    if (readers.length === 0) return;

    // Records that a consumer gets while it runs are numbered after these. Otherwise they would repeat these keys, in
    // other partitions.
    const consumers = uses.filter((use) => use.kind === "consume" && isInOtherBlock(use) && !uses.some(isWrite));
    this.#addBefore(
      [...readers, ...consumers],
      writeSamples(creation.topic, creation.partitions, recordsWanted(readers)),
    );
  }

  /** Decides whether the consumers of a block get sample records while they run. */
  #recordSourceOf(block: number): RecordSource {
    const awaitedTopics = [];
    let mayGetSamples = true;
    let readsOnlySamples = false;

    for (const [topic, uses] of this.#topics) {
      const consumers = uses.filter((use) => use.block === block && use.kind === "consume");
      if (consumers.length === 0) continue;

      const isWrittenLater = uses.some((use) => isWrite(use) && use.block > block);
      const hasOwnRecords = uses.some((use) => isOwnWrite(use) && use.block <= block);
      if (!uses.some(isOwnWrite)) readsOnlySamples = true;

      if (isWrittenLater && consumers.some(({ endsWithBlock }) => !endsWithBlock)) awaitedTopics.push(topic);
      if (hasOwnRecords && consumers.some(({ examinesRecords }) => examinesRecords)) mayGetSamples = false;
    }

    const uses = this.#uses.filter((use) => use.block === block);
    const hasConsumer = uses.some(({ kind }) => kind === "poll");
    const hasMisspeltTopic = uses.some((use) => "topic" in use && !this.#topics.has(use.topic));
    const getsSamples = hasConsumer && mayGetSamples && awaitedTopics.length === 0 && !hasMisspeltTopic;
    return { getsSamples, awaitedTopics, readsOnlySamples };
  }

  // ---- groups ----

  /** The groups that the text inspects before any consumer has joined them. Each needs records in its topics. */
  #assumedGroups(isTypo: IsTypo): { dependents: Placed[]; step: Step }[] {
    const groupUses = this.#uses.filter((use) => "group" in use);
    const groups = byName(groupUses, ({ group }) => group);
    for (const name of misspeltNames(groups, isTypo)) groups.delete(name);

    const lists = this.#uses.filter(({ kind }) => kind === "listGroups");
    const assumed = [];
    for (const [group, uses] of groups) {
      // A consumer whose command is refused joins no group.
      const firstJoin = uses.findIndex(({ kind, isRefused }) => kind === "joinGroup" && !isRefused);
      const beforeJoin = firstJoin < 0 ? uses : uses.slice(0, firstJoin);
      const inspections = beforeJoin.filter(({ kind }) => kind === "inspectGroup");
      const [first] = inspections;
      if (!first) continue;

      // A text often lists the groups before it picks one of them.
      const precedingList = lists.filter(({ block }) => block === first.block - 1);
      const dependents = [...precedingList, ...inspections];

      const named = new Set(uses.flatMap(({ onTopic }) => (onTopic && this.#topics.has(onTopic) ? onTopic : [])));
      const topics = named.size > 0 ? [...named] : [this.#topicMeantBy(ANY_TOPIC, first.block) ?? GROUP_TOPIC];
      for (const topic of topics)
        for (const { block } of dependents) this.#addTopicUse({ kind: "read", topic, partitions: 1, block });
      assumed.push({ dependents, step: createGroup(group, topics) });
    }
    return assumed;
  }

  /** Deletes the supplied group before each further fragment that joins it, which must not resume where another was. */
  #separateSuppliedGroups(): void {
    const fragments = this.#uses.filter(({ kind }) => kind === "joinSuppliedGroup");
    for (const fragment of fragments.slice(1)) this.#addBefore([fragment], deleteSuppliedGroup());
  }

  // ---- the cluster ----

  /** Stops the brokers that a block is about to start, unless the text has. It would otherwise find nothing to do. */
  #provideStoppedBrokers(): void {
    const hasSeveral = this.preparation.brokers.length > 1;
    for (const [block, { steps }] of this.preparation.blocks.entries()) {
      const previous = this.#uses.findLast((use) => use.block < block);
      const previousChange = this.#uses.findLast((use) => use.block < block && isNodeChange(use));
      // A stopped cluster is started again for any other use, but a single broker is not.
      if (previous?.kind === "stopCluster" || previousChange?.kind === "stopBroker") continue;

      const files = new Set<string>();
      for (const use of this.#uses.filter((use) => use.block === block && isNodeChange(use))) {
        if (use.kind !== "startCluster") break;
        // Beside a single broker, the start of any other file adds a broker.
        if (use.file && (hasSeveral || use.file === DEFAULT_SERVER_FILE)) files.add(use.file);
      }
      steps.push(...[...files].map(stopBrokerOf));
    }
  }

  /** Starts the cluster again where a text shows how to stop Kafka, and then goes on using it. */
  #provideRestarts(): void {
    const changes = this.#uses.filter(({ kind }) => kind === "stopCluster" || kind === "startCluster");
    for (const [index, { kind, block }] of changes.entries()) {
      if (kind !== "stopCluster") continue;

      const nextChange = changes[index + 1]?.block ?? Infinity;
      const laterUses = this.#uses.filter((use) => use.block > block && use.block < nextChange);
      const start = startCluster(this.preparation.brokers);
      this.#addBefore(laterUses, start);
      this.preparation.blocks[block]?.undoneSteps.push(start);
    }
  }
}

export const preparationOf = (blocks: Use[][], isTypo: IsTypo): Preparation => new Builder(blocks, isTypo).preparation;
