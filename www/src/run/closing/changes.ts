// The third rank of closing sentences: what was created, changed or deleted, as admin clients and tools do.

import { partitionName } from "../../basics/partition-name.js";
import type { PartitionView, TopicSummary } from "../../engine/index.js";
import { topicOf } from "./effects.js";
import { latestUs, unique, type Account, type ClusterState, type Sentence } from "./facts.js";

/** The APIs that producers and consumers call whatever they are asked to do. */
const ROUTINE_APIS = /^(ApiVersions|FindCoordinator|InitProducerId|Produce|(Share)?Fetch|.*Heartbeat|.*Group)$/;
const READING_APIS = /^(List.*|.*Describe.*|Metadata|OffsetFetch)$/;
const APIS_MAX = 3;

/** The moment of the response of this API, or else the present. */
const momentOf = (account: Account, api: string): number =>
  Math.min(account.responseOf(api)?.endUs ?? Infinity, account.facts.nowUs);

const userTopics = (topics: TopicSummary[]): TopicSummary[] => topics.filter(({ name }) => !name.startsWith("__"));

/** The topics at the start, if they can be compared with the present ones. A cluster without a running node lists none. */
function earlierTopics({ facts: { before, now } }: Account): TopicSummary[] | undefined {
  const isUp = ({ scene }: ClusterState): boolean => scene.nodes.some(({ status }) => status === "running");
  return before && isUp(before) && isUp(now) ? userTopics(before.topics) : undefined;
}

function newTopics(account: Account): TopicSummary[] {
  const earlier = earlierTopics(account);
  return userTopics(account.facts.now.topics).filter((topic) => earlier?.every(({ name }) => name !== topic.name));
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
  return [{ text: text.topicCreated(topic.name, topic.partitions, topic.replicationFactor), us }];
}

function changedTopics(account: Account): Sentence[] {
  const { text, facts } = account;
  return (earlierTopics(account) ?? []).flatMap(({ name, partitions }) => {
    const current = facts.now.topics.find((topic) => topic.name === name)?.partitions;
    if (current === undefined) return { text: text.topicDeleted(name), us: momentOf(account, "DeleteTopics") };
    if (current <= partitions) return [];
    return { text: text.topicGrown(name, partitions, current), us: momentOf(account, "CreatePartitions") };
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
    ...changedTopics(account),
    ...changedPartitions(account, "DeleteRecords", logStartOf, text.logStart),
    ...changedPartitions(account, "AlterPartitionReassignments", brokersOf, text.reassigned),
    ...deletedOffsets(account),
  ];
}

/** Why a request has found nothing to list. Undefined if the cluster has what it asks for. */
function emptiness({ text, facts: { now } }: Account, apis: string[]): string | undefined {
  if (apis.includes("ListGroups")) return now.scene.groups.length === 0 ? text.noGroups : undefined;

  const asksForTopics = apis.every((api) => api === "Metadata");
  return asksForTopics && now.topics.length === 0 ? text.noTopics : undefined;
}

/** Whether a topic was deleted, and yet none is missing, because a client of another block still uses it. */
function isTopicBack(account: Account): boolean {
  const hasOnlyDeleted = account.responseOf("DeleteTopics") !== undefined && !account.responseOf("CreateTopics");
  const hasRunningClient = account.scene.clients.some(({ status }) => status === "running");
  return hasOnlyDeleted && hasRunningClient && changedTopics(account).length === 0;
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

  if (hasOnlyRead) return [{ text: emptiness(account, apis) ?? text.onlyRead(nodes, apis), us }];
  if (commands !== "succeeded") return [{ text: text.responded(nodes, apis), us }];

  const accepted = { text: text.accepted(nodes, apis), us };
  return isTopicBack(account) ? [accepted, { text: text.topicBack, us: facts.nowUs }] : [accepted];
}
