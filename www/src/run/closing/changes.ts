// The third rank of closing sentences: what was created, changed or deleted, as admin clients and tools do.

import { partitionName } from "../../basics/partition-name.js";
import { sum } from "../../basics/sum.js";
import type { GroupView, PartitionView, TopicSummary } from "../../engine/index.js";
import { topicOf } from "./effects.js";
import { latestUs, unique, type Account, type ClusterState, type Sentence } from "./facts.js";

/** The APIs that producers and consumers call whatever they are asked to do. */
const ROUTINE_APIS = /^(ApiVersions|FindCoordinator|InitProducerId|Produce|(Share)?Fetch|.*Heartbeat|.*Group)$/;
const READING_APIS = /^(List.*|.*Describe.*|Metadata|OffsetFetch)$/;
const DESCRIBING_APIS = /^(Metadata|Describe.*|ListPartitionReassignments)$/;
const APIS_MAX = 3;

/** The moment of the response of this API, or else the present. */
const momentOf = (account: Account, api: string): number =>
  Math.min(account.responseOf(api)?.endUs ?? Infinity, account.facts.nowUs);

const isUserTopic = (name: string): boolean => !name.startsWith("__");

const settingText = ([key, value]: [string, string]): string => `${key}=${value}`;

/** The topics at the start, if they can be compared with the present ones. A cluster without a running node lists none. */
function earlierTopics({ facts: { before, now } }: Account): TopicSummary[] | undefined {
  const isUp = ({ scene }: ClusterState): boolean => scene.nodes.some(({ status }) => status === "running");
  return before && isUp(before) && isUp(now) ? before.topics : undefined;
}

function newTopics(account: Account): TopicSummary[] {
  const earlier = earlierTopics(account);
  return account.facts.now.topics.filter((topic) => earlier?.every(({ name }) => name !== topic.name));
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
  const remaining = account.facts.now.topics.map(({ name }) => name);
  const deleted = (earlierTopics(account) ?? []).map(({ name }) => name).filter((name) => !remaining.includes(name));
  return deleted.length > 0
    ? [{ text: account.text.topicsDeleted(deleted), us: momentOf(account, "DeleteTopics") }]
    : [];
}

function grownTopics(account: Account): Sentence[] {
  const { text, facts } = account;
  return (earlierTopics(account) ?? []).flatMap(({ name, partitions }) => {
    const current = facts.now.topics.find((topic) => topic.name === name)?.partitions;
    if (current === undefined || current <= partitions) return [];
    return { text: text.topicGrown(name, partitions, current), us: momentOf(account, "CreatePartitions") };
  });
}

/** The settings that have been set or removed on topics that existed before. */
function changedSettings(account: Account): Sentence[] {
  const { text, facts } = account;
  const us = momentOf(account, "IncrementalAlterConfigs");

  return (earlierTopics(account) ?? []).flatMap(({ name, config }) => {
    const current = facts.now.topics.find((topic) => topic.name === name);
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
  const { text } = account;
  return [
    ...createdTopics(account),
    ...deletedTopics(account),
    ...grownTopics(account),
    ...(account.responseOf("IncrementalAlterConfigs") ? changedSettings(account) : []),
    ...changedPartitions(account, "DeleteRecords", logStartOf, text.logStart),
    ...changedPartitions(account, "AlterPartitionReassignments", brokersOf, text.reassigned),
    ...deletedOffsets(account),
  ];
}

/** Whether something is true of every partition of the user topics. A scene that omits some cannot show that. */
function holdsForAll({ scene, facts }: Account, holds: (partition: PartitionView) => boolean): boolean {
  const partitions = scene.partitions.filter(({ topic }) => isUserTopic(topic));
  return partitions.length === sum(facts.now.topics.map((topic) => topic.partitions)) && partitions.every(holds);
}

const isInSync = ({ leader, isr, replicas }: PartitionView): boolean =>
  leader !== undefined && isr.length === replicas.length;

const hasPreferredLeader = ({ leader, replicas }: PartitionView): boolean => leader === replicas[0]?.node;

/** Why the requests have found nothing to list or to change. Undefined if the state gives no reason. */
function emptiness(account: Account, apis: string[]): string | undefined {
  const { text, facts } = account;
  if (apis.includes("ListGroups")) return facts.now.scene.groups.length === 0 ? text.noGroups : undefined;

  const { topics } = facts.now;
  const overridesNothing = topics.length > 0 && topics.every(({ config }) => config.length === 0);
  // The same request describes the settings of a broker or a group.
  const isAboutTopics = facts.block?.words.some(
    (word) => word === "topics" || topics.some(({ name }) => name === word),
  );
  if (apis.join() === "DescribeConfigs" && isAboutTopics && overridesNothing) return text.noOverrides;

  const isElection = apis.includes("ElectLeaders");
  // A description that prints nothing has a filter, such as `--under-replicated-partitions`.
  const isFiltered = facts.block?.isSilent === true && apis.every((api) => DESCRIBING_APIS.test(api));
  const asksForTopics = isElection || isFiltered || apis.every((api) => api === "Metadata");
  if (asksForTopics && topics.length === 0) return text.noTopics;

  if (isElection && holdsForAll(account, hasPreferredLeader)) return text.leadersArePreferred;
  const hasDescribed = account.responseOf("DescribeTopicPartitions") !== undefined;
  return isFiltered && hasDescribed && holdsForAll(account, isInSync) ? text.allInSync : undefined;
}

function lagOf({ text }: Account, { id, offsets, members }: GroupView): string {
  const lag = sum(offsets.map((offset) => offset.lag ?? 0));
  return lag > 0 ? text.lagging(id, lag, members.length) : text.caughtUp(id, members.length);
}

/** The lag of each group whose offsets the block has looked up. */
function lags(account: Account): string[] {
  if (!account.responseOf("OffsetFetch")) return [];

  const named = account.scene.groups.filter(({ id }) => account.facts.block?.words.includes(id));
  const hasCommitted = ({ offsets }: GroupView): boolean => offsets.some(({ committed }) => committed !== undefined);
  return named.filter(hasCommitted).map((group) => lagOf(account, group));
}

/** What the requests have found, if they have changed nothing. */
function findings(account: Account, nodes: string, apis: string[]): string[] {
  const ofGroups = lags(account);
  return ofGroups.length > 0 ? ofGroups : [emptiness(account, apis) ?? account.text.onlyRead(nodes, apis)];
}

/** Whether a topic was deleted, and yet none is missing, because a client of another block still uses it. */
function isTopicBack(account: Account): boolean {
  const hasOnlyDeleted = account.responseOf("DeleteTopics") !== undefined && !account.responseOf("CreateTopics");
  const hasRunningClient = account.scene.clients.some(({ status }) => status === "running");
  return hasOnlyDeleted && hasRunningClient && deletedTopics(account).length === 0;
}

/** The requests of an admin client or a tool. They are all that is known of a run without any other effect. */
export function requestSentences(account: Account): Sentence[] {
  const { text, facts } = account;
  const responses = account.responses.filter(({ api }) => !ROUTINE_APIS.test(api)).sort((a, b) => a.endUs - b.endUs);
  const changing = responses.filter(({ api }) => !READING_APIS.test(api));
  const specific = responses.filter(({ api }) => api !== "Metadata");
  const named = [changing, specific, responses].find(({ length }) => length > 0)?.slice(-APIS_MAX) ?? [];

  const last = named.at(-1);
  if (!last) return [];

  const nodes = text.list(unique(named.map(({ from }) => account.laneName(from))).sort());
  const apis = unique(named.map(({ api }) => api));
  const us = Math.min(last.endUs, facts.nowUs);
  // A Metadata request can create its topic.
  const hasOnlyRead = changing.length === 0 && newTopics(account).length === 0;
  // A frame does not say whether its response has an error. Only the exit status of a tool does.
  const commands = facts.block?.hasEnded ? facts.block.commands : undefined;
  if (commands === "failed") return [{ text: text.failedAfter(nodes, apis), us }];

  if (hasOnlyRead) return findings(account, nodes, apis).map((finding) => ({ text: finding, us }));
  if (commands !== "succeeded") return [{ text: text.responded(nodes, apis), us }];

  if (apis.join() === "IncrementalAlterConfigs") return [{ text: text.settingsAccepted(nodes), us }];

  const accepted = { text: text.accepted(nodes, apis), us };
  const whyUnchanged = isTopicBack(account) ? text.topicBack : emptiness(account, apis);
  return whyUnchanged ? [accepted, { text: whyUnchanged, us: facts.nowUs }] : [accepted];
}
