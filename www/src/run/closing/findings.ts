// The closing sentences of a block without any other effect: what its requests have found, or why they changed nothing.

import { partitionName } from "../../basics/partition-name.js";
import { sum } from "../../basics/sum.js";
import type { GroupView, PartitionView, TopicSummary } from "../../engine/index.js";
import { newTopics } from "./changes.js";
import { lagOf } from "./effects.js";
import { unique, type Account, type Sentence } from "./facts.js";

/** The APIs that producers and consumers call whatever they are asked to do. */
const ROUTINE_APIS = /^(ApiVersions|FindCoordinator|InitProducerId|Produce|(Share)?Fetch|.*Heartbeat|.*Group)$/;
const READING_APIS = /^(List.*|.*Describe.*|Metadata|OffsetFetch)$/;
const DESCRIBING_APIS = /^(Metadata|Describe.*|ListPartitionReassignments)$/;

const isUserTopic = (name: string): boolean => !name.startsWith("__");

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

  // Only a commit that moves an offset leaves an event.
  if (apis.join() === "OffsetCommit" && account.all("offset-committed").length === 0) return text.offsetsUnchanged;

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

/** A group's lag. Nothing is said if that of a committed offset is unknown, or if the offset is beyond the log. */
function lagSentence({ text }: Account, group: GroupView): string[] {
  const { id, members, offsets, uncommitted } = group;
  const committed = offsets.filter(({ committed }) => committed !== undefined);
  if (committed.length === 0 || committed.some(({ lag }) => lag === undefined || lag < 0)) return [];

  const { count } = lagOf(group);
  if (uncommitted) return [text.partialLag(id, count, uncommitted.map(partitionName))];
  return [count > 0 ? text.lagging(id, count, members.length) : text.caughtUp(id, members.length)];
}

/** The lag of each group whose offsets the block has looked up. */
function lags(account: Account): string[] {
  if (!account.responseOf("OffsetFetch")) return [];

  const named = account.scene.groups.filter(({ id }) => account.facts.block?.words.includes(id));
  return named.flatMap((group) => lagSentence(account, group));
}

/** A topic's size and leaders, and whether it is in sync. A scene that omits partitions cannot show that. */
function topicSentences({ text, scene }: Account, { name, partitions, replicationFactor }: TopicSummary): string[] {
  const shown = scene.partitions.filter(({ topic }) => topic === name);
  const leaders = unique(shown.flatMap(({ leader }) => leader ?? [])).sort((a, b) => a - b);
  if (shown.length < partitions || leaders.length === 0) return [];

  const sentences = [text.topicDescribed(name, partitions, replicationFactor, leaders)];
  const outOfSync = shown.filter((partition) => !isInSync(partition)).map(partitionName);
  if (outOfSync.length > 0) sentences.push(text.outOfSync(outOfSync));
  else if (replicationFactor > 1) sentences.push(text.inSync);
  return sentences;
}

/** Each topic that the block has named and described. */
function descriptions(account: Account): string[] {
  const { now, block } = account.facts;
  if (!account.responseOf("DescribeTopicPartitions") || block?.isSilent) return [];

  return now.topics
    .filter(({ name }) => block?.words.includes(name))
    .flatMap((topic) => topicSentences(account, topic));
}

/** What the requests have found, if they have changed nothing. */
function findings(account: Account, apis: string[]): string[] {
  const whyEmpty = emptiness(account, apis);
  const words = account.facts.block?.words ?? [];
  const isDryRun = words.includes("--reset-offsets") && !words.includes("--execute");

  const found = [...lags(account), ...(whyEmpty ? [whyEmpty] : descriptions(account))];
  return isDryRun ? [account.text.dryRun, ...found] : found;
}

/** What an admin client or a tool has found. A request that has nothing to show for itself gets no sentence. */
export function findingSentences(account: Account): Sentence[] {
  const { text, facts } = account;
  const responses = account.responses.filter(({ api }) => !ROUTINE_APIS.test(api)).sort((a, b) => a.endUs - b.endUs);
  const changing = responses.filter(({ api }) => !READING_APIS.test(api));
  const specific = responses.filter(({ api }) => api !== "Metadata");
  const named = [changing, specific, responses].find(({ length }) => length > 0) ?? [];

  const last = named.at(-1);
  if (!last) return [];

  const apis = unique(named.map(({ api }) => api));
  const us = Math.min(last.endUs, facts.nowUs);
  // A Metadata request can create its topic.
  const hasOnlyRead = changing.length === 0 && newTopics(account).length === 0;
  if (hasOnlyRead) return findings(account, apis).map((finding) => ({ text: finding, us }));

  // A frame does not say whether its response has an error. Only the exit status of a tool does.
  if (!facts.block?.hasEnded || !facts.block.hasSucceeded) return [];
  if (apis.join() === "IncrementalAlterConfigs") return [{ text: text.settingsAccepted, us }];

  const whyUnchanged = emptiness(account, apis);
  return whyUnchanged ? [{ text: whyUnchanged, us: facts.nowUs }] : [];
}
