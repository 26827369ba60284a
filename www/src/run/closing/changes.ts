// The third rank of closing sentences: what was created, changed or deleted, as admin clients and tools do.

import { partitionName } from "../../basics/partition-name.js";
import type { PartitionView, TopicSummary } from "../../engine/index.js";
import { topicOf } from "./effects.js";
import { latestUs, unique, type Account, type ClusterState, type Sentence } from "./facts.js";

/** The moment of the response of this API, or else the present. */
const momentOf = (account: Account, api: string): number =>
  Math.min(account.responseOf(api)?.endUs ?? Infinity, account.facts.nowUs);

const settingText = ([key, value]: [string, string]): string => `${key}=${value}`;

/** The topics at the start, if they can be compared with the present ones. A cluster without a running node lists none. */
function earlierTopics({ facts: { before, now } }: Account): TopicSummary[] | undefined {
  const isUp = ({ scene }: ClusterState): boolean => scene.nodes.some(({ status }) => status === "running");
  return before && isUp(before) && isUp(now) ? before.topics : undefined;
}

/** A topic that was deleted and created again has another id. One that is being created has none yet. */
const isSameTopic = (one: TopicSummary, other: TopicSummary): boolean =>
  one.name === other.name && (one.id === other.id || !one.id || !other.id);

/** The present state of a topic, unless it has been deleted. */
const presentOf = ({ facts }: Account, earlier: TopicSummary): TopicSummary | undefined =>
  facts.now.topics.find((topic) => isSameTopic(topic, earlier));

export function newTopics(account: Account): TopicSummary[] {
  const earlier = earlierTopics(account);
  return account.facts.now.topics.filter((topic) => earlier?.every((other) => !isSameTopic(topic, other)));
}

/** The new topics that a broker has created because a producer was about to write to them. */
export function automaticTopics(account: Account): Sentence[] {
  if (account.responseOf("CreateTopics")) return [];

  return newTopics(account).flatMap(({ name, partitions }) => {
    const append = account.own("appended").find(({ last }) => topicOf(last) === name);
    return append ? { text: account.text.topicAutoCreated(name, partitions), us: append.first.us } : [];
  });
}

function createdTopics(account: Account): Sentence[] {
  const { text, facts } = account;
  // The admin client behind the playground's buttons has no lane, so its requests are not known.
  const isRequested = facts.block ? account.responseOf("CreateTopics") : automaticTopics(account).length === 0;
  const [topic, ...others] = isRequested ? newTopics(account) : [];
  if (!topic) return [];

  const us = momentOf(account, "CreateTopics");
  if (others.length > 0) return [{ text: text.topicsCreated([topic, ...others].map(({ name }) => name)), us }];

  const sentences = [{ text: text.topicCreated(topic.name, topic.partitions, topic.replicationFactor), us }];
  if (topic.config.length > 0) sentences.push({ text: text.settingsOverridden(topic.config.map(settingText)), us });
  return sentences;
}

function deletedTopics(account: Account): Sentence[] {
  const { text, facts } = account;
  const deleted = (earlierTopics(account) ?? []).filter((topic) => !presentOf(account, topic)).map(({ name }) => name);
  if (deleted.length === 0) return [];

  // A block's own creation has its sentence, and so has any new topic in a playground.
  const isBack = facts.now.topics.some(({ name }) => deleted.includes(name));
  const isBackByItself = isBack && facts.block !== undefined && !account.responseOf("CreateTopics");
  return [
    { text: text.topicsDeleted(deleted), us: momentOf(account, "DeleteTopics") },
    ...(isBackByItself ? [{ text: text.topicBack, us: facts.nowUs }] : []),
  ];
}

function grownTopics(account: Account): Sentence[] {
  const { text } = account;
  return (earlierTopics(account) ?? []).flatMap((topic) => {
    const { name, partitions } = topic;
    const current = presentOf(account, topic)?.partitions;
    if (current === undefined || current <= partitions) return [];
    return { text: text.topicGrown(name, partitions, current), us: momentOf(account, "CreatePartitions") };
  });
}

/** The settings that have been set or removed on topics that existed before. */
function changedSettings(account: Account): Sentence[] {
  const { text } = account;
  const us = momentOf(account, "IncrementalAlterConfigs");

  return (earlierTopics(account) ?? []).flatMap((topic) => {
    const { name, config } = topic;
    const current = presentOf(account, topic);
    if (!current) return [];

    const before = new Map(config);
    const now = new Map(current.config);
    const set = current.config.filter(([key, value]) => before.get(key) !== value).map(settingText);
    const removed = [...before.keys()].filter((key) => !now.has(key));

    const sentences: Sentence[] = [];
    if (set.length > 0) sentences.push({ text: text.settingsSet(name, set), us });
    if (removed.length > 0) sentences.push({ text: text.settingsRemoved(name, removed), us });
    return sentences;
  });
}

/** Describes each partition of which a request of this API has changed what `valueOf` reads. */
function changedPartitions<Value>(
  account: Account,
  api: string,
  valueOf: (partition: PartitionView) => Value,
  describe: (partition: string, value: Value) => string,
): Sentence[] {
  if (!account.responseOf(api)) return [];

  const earlier = account.facts.before?.scene.partitions ?? [];
  return account.scene.partitions.flatMap((partition) => {
    const name = partitionName(partition);
    const before = earlier.find((other) => partitionName(other) === name);
    const hasChanged = before && String(valueOf(before)) !== String(valueOf(partition));
    return hasChanged ? { text: describe(name, valueOf(partition)), us: account.facts.nowUs } : [];
  });
}

const logStartOf = ({ replicas }: PartitionView): number => Math.max(...replicas.map(({ logStart }) => logStart));

const brokersOf = ({ replicas, reassignment }: PartitionView): number[] =>
  replicas.map(({ node }) => node).filter((node) => !reassignment?.removing.includes(node));

function deletedOffsets(account: Account): Sentence[] {
  const { text, scene, facts } = account;
  if (account.responseOf("DeleteGroups")) {
    const deleted = facts.before?.scene.groups.filter((group) => scene.groups.every(({ id }) => id !== group.id)) ?? [];
    return deleted.map(({ id }) => ({ text: text.groupDeleted(id), us: momentOf(account, "DeleteGroups") }));
  }

  const events = account.own("offset-deleted");
  if (events.length === 0) return [];
  return [{ text: text.offsetsDeleted(unique(events.map(({ what }) => what.partition))), us: latestUs(events) }];
}

export function changeSentences(account: Account): Sentence[] {
  const { text, facts } = account;
  return [
    ...deletedTopics(account),
    ...createdTopics(account),
    ...grownTopics(account),
    ...(!facts.block || account.responseOf("IncrementalAlterConfigs") ? changedSettings(account) : []),
    ...changedPartitions(account, "DeleteRecords", logStartOf, text.logStart),
    ...changedPartitions(account, "AlterPartitionReassignments", brokersOf, text.reassigned),
    ...deletedOffsets(account),
  ];
}
