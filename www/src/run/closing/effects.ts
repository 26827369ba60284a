// The third rank of closing sentences: what was written, read, committed, created or changed.

import type { ClientView, GroupView, MarkView } from "../../engine/index.js";
import type { Amount } from "../../messages/closing.js";
import { latestUs, partitionName, totalOf, unique, type Account, type Sentence } from "./facts.js";

/** The APIs with which every client finds its way, whatever it is asked to do. */
const ROUTINE_APIS = /^(ApiVersions|FindCoordinator|InitProducerId|Produce|.*Heartbeat|(Share)?Fetch|.*Group)$/;
const READING_APIS = /^(Describe|List|Metadata$|OffsetFetch$|.*Describe$)/;
const APIS_MAX = 3;

export const isConsumer = ({ role }: ClientView): boolean => role === "consumer" || role === "share-consumer";

/** The topic of a mark about a log, whose partition is named as in `orders-0`. */
const topicOf = ({ partition = "", partitionNumber }: MarkView): string =>
  partition.slice(0, -`-${partitionNumber}`.length);

function writes(account: Account): Sentence[] {
  const appended = account.own("appended");
  return unique(appended.map(({ origin }) => origin)).map((lane) => {
    const events = appended.filter(({ origin }) => origin === lane);
    const topics = unique(events.map(({ last }) => topicOf(last)));
    const partitions = unique(events.flatMap(({ last }) => last.partition ?? []));
    const text = account.text.wrote(account.producerName(lane), account.amount(events), topics, partitions);
    return { text, us: latestUs(events) };
  });
}

/** How many records a consumer has received, and when it got the last. */
export function receivedBy(account: Account, card: ClientView): Amount & { us: number } {
  const { timeline, before, nowUs } = account.facts;
  const lane = account.laneOf(card);
  if (!timeline.lanes[lane]?.isTerminal) {
    const polls = account.own("polled").filter(({ origin }) => origin === lane);
    return { ...account.amount(polls), us: latestUs(polls) };
  }

  // The polls of a console tool have no marks.
  const earlier = before?.scene.clients.find(({ name }) => name === card.name)?.received.total ?? 0;
  const fetch = account.responses.find(({ to, api }) => to === lane && (api === "Fetch" || api === "ShareFetch"));
  return { count: card.received.total - earlier, us: Math.min(fetch?.endUs ?? nowUs, nowUs) };
}

/** The topics of a consumer's last `count` records. The list is empty if its card leaves out too many to tell. */
function topicsReceived({ received, assignment }: ClientView, count: number): string[] {
  const topics = new Set<string>();
  let remaining = count;
  let hasGap = false;
  for (const item of received.items.toReversed()) {
    if (remaining <= 0) break;
    remaining -= "gap" in item ? item.gap : 1;
    if ("gap" in item) hasGap = true;
    else if (item.record.partition) topics.add(item.record.partition.topic);
  }

  const mayHaveOthers = topics.size > 1 || assignment.some(({ topic }) => !topics.has(topic));
  return hasGap && mayHaveOthers ? [] : [...topics].sort();
}

function reads(account: Account): Sentence[] {
  const { block, nowUs } = account.facts;
  if (block && block.receivedByTools.length > 1)
    return [{ text: account.text.eachReceived(block.receivedByTools), us: nowUs }];

  return account.cards.filter(isConsumer).flatMap((card) => {
    const { us, ...amount } = receivedBy(account, card);
    if (amount.count <= 0) return [];
    return { text: account.text.received(account.cardName(card.name), amount, topicsReceived(card, amount.count)), us };
  });
}

/** The offsets that the described clients have committed, and that their groups still have. */
function commits(account: Account): Sentence[] {
  const { scene, cards } = account;
  const events = account.own("offset-committed", "offset-pending");
  const heldBy = ({ offsets }: GroupView): typeof events =>
    events.filter(({ what }) =>
      offsets.some(
        ({ partition, committed }) => partitionName(partition) === what.partition && committed === what.committedOffset,
      ),
    );

  // A mark does not name its group. A tool that resets offsets has no card, so its group is found by the offsets.
  const ownGroups = cards.flatMap(({ group }) => group ?? []);
  const isOwn = (group: GroupView): boolean => ownGroups.includes(group.id);
  const hasChanged = (group: GroupView): boolean => {
    const earlier = account.facts.before?.scene.groups.find(({ id }) => id === group.id);
    const offsetsOf = (known?: GroupView): string => String(known?.offsets.flatMap(({ committed }) => committed ?? []));
    return account.facts.before ? offsetsOf(earlier) !== offsetsOf(group) : isOwn(group);
  };
  const groups = scene.groups.filter((group) => hasChanged(group) && (ownGroups.length === 0 || isOwn(group)));

  return groups.flatMap((group) => {
    const held = heldBy(group);
    if (held.length === 0) return [];

    const offsets = new Map(held.map(({ what }) => [what.partition, what.committedOffset]));
    const lag = group.offsets.reduce((total, offset) => total + (offset.lag ?? 0), 0);
    return { text: account.text.committed(group.id, [...offsets].sort(), lag), us: latestUs(held) };
  });
}

/** The consumers of a program that has read records, and has ended without a commit. */
function missingCommits(account: Account): Sentence[] {
  const { block, timeline, nowUs } = account.facts;
  const hasCommitted = account.responses.some(({ api }) => api.endsWith("OffsetCommit"));
  if (!block?.hasEnded || hasCommitted) return [];

  const inGroups = account.cards.filter((card) => card.role === "consumer" && card.group);
  const ofProgram = inGroups.filter((card) => !timeline.lanes[account.laneOf(card)]?.isTerminal);
  const readers = ofProgram.filter((card) => receivedBy(account, card).count > 0);
  return readers.map(({ name }) => ({ text: account.text.notCommitted(account.cardName(name)), us: nowUs }));
}

/** How the members of share groups have acknowledged their records. */
function acknowledgements(account: Account): Sentence[] {
  const events = account.own("accepted", "released", "rejected");
  const ofMembers = unique(events.map(({ origin }) => origin)).map((lane) => {
    const own = events.filter(({ origin }) => origin === lane);
    const counts = unique(own.map(({ what }) => what.type)).map((type): [typeof type, number] => [
      type,
      totalOf(own.filter(({ what }) => what.type === type)),
    ]);
    return { text: account.text.acknowledged(account.laneName(lane), counts), us: latestUs(own) };
  });

  const archived = events.length > 0 ? account.all("archived") : [];
  if (archived.length === 0) return ofMembers;
  return [{ text: account.text.archived(totalOf(archived)), us: latestUs(archived) }, ...ofMembers];
}

function transactions(account: Account): Sentence[] {
  const { text, scene, facts } = account;
  return unique(account.cards.flatMap(({ transactionalId }) => transactionalId ?? [])).flatMap((id) => {
    const changes = account.all("transaction-state").filter(({ what }) => what.transactionalId === id);
    const inState = (state: string): typeof changes => changes.filter(({ what }) => what.state === state);
    const committed = inState("PrepareCommit");
    const aborted = inState("PrepareAbort");

    const sentences: Sentence[] = [];
    if (committed.length + aborted.length > 0) {
      const us = latestUs(changes.filter(({ what }) => what.state !== "Ongoing"));
      sentences.push({ text: text.transactions(id, totalOf(committed), totalOf(aborted)), us });
    }
    const isOpen = scene.transactions.some((transaction) => transaction.id === id && transaction.state === "Ongoing");
    if (isOpen && changes.length > 0) sentences.push({ text: text.transactionOpen(id), us: facts.nowUs });
    return sentences;
  });
}

/** The assignments of the groups that have rebalanced. A member that has always been alone has all partitions. */
function assignments(account: Account): Sentence[] {
  const { scene, cards } = account;
  const hasLostMember = account.all("member-left", "session-timed-out", "rebalance-timed-out").length > 0;
  const settled = account.all("group-state").filter(({ what }) => what.state === "Stable");

  return settled.flatMap(({ what: { group }, us }) => {
    const members = scene.clients.filter((card) => card.group === group && card.isMember);
    const isNews = members.length > 1 || hasLostMember || !account.facts.block;
    if (!isNews || !cards.some((card) => members.includes(card))) return [];

    const assigned = members.map(({ name, assignment }): [string, string[]] => [
      account.cardName(name),
      assignment.map(partitionName),
    ]);
    return { text: account.text.assigned(group, assigned), us };
  });
}

function deletedOffsets(account: Account): Sentence[] {
  const events = account.own("offset-deleted");
  if (events.length === 0) return [];
  return [{ text: account.text.offsetsDeleted(unique(events.map(({ what }) => what.partition))), us: latestUs(events) }];
}

function topicChanges(account: Account): Sentence[] {
  const { text, facts } = account;
  const { before, now, nowUs } = facts;
  if (!before) return [];

  // A topic that a client creates by using it has been created before its first append.
  const firstAppendUs = Math.min(nowUs, ...account.own("appended").map(({ first }) => first.us));
  const momentOf = (api: string): number =>
    Math.min(firstAppendUs, account.responses.find((response) => response.api === api)?.endUs ?? Infinity);
  const isOfUser = ({ name }: { name: string }): boolean => !name.startsWith("__");
  const partitionsIn = ({ topics }: typeof now, name: string): number | undefined =>
    topics.find((topic) => topic.name === name)?.partitions;

  const sentences: Sentence[] = [];
  const created = now.topics.filter((topic) => isOfUser(topic) && !partitionsIn(before, topic.name));
  const [only] = created;
  if (only) {
    const one = text.topicCreated(only.name, only.partitions, only.replicationFactor);
    const several = text.topicsCreated(created.map(({ name }) => name));
    sentences.push({ text: created.length > 1 ? several : one, us: momentOf("CreateTopics") });
  }

  for (const { name, partitions } of before.topics.filter(isOfUser)) {
    const current = partitionsIn(now, name);
    if (current === undefined) sentences.push({ text: text.topicDeleted(name), us: momentOf("DeleteTopics") });
    else if (current > partitions)
      sentences.push({ text: text.topicGrown(name, partitions, current), us: momentOf("CreatePartitions") });
  }
  return sentences;
}

/** The requests of an admin client or tool. They are all that is known of a run without any other effect. */
export function requestSentences(account: Account): Sentence[] {
  const responses = account.responses.filter(({ api }) => !ROUTINE_APIS.test(api)).sort((a, b) => a.endUs - b.endUs);
  const changing = responses.filter(({ api }) => !READING_APIS.test(api));
  const specific = responses.filter(({ api }) => api !== "Metadata");
  const named = [changing, specific, responses].find(({ length }) => length > 0)?.slice(-APIS_MAX) ?? [];

  const last = named.at(-1);
  if (!last) return [];

  const nodes = account.text.list(unique(named.map(({ from }) => account.laneName(from))).sort());
  const apis = unique(named.map(({ api }) => api));
  const text = changing.length > 0 ? account.text.requested(nodes, apis) : account.text.onlyRead(nodes, apis);
  return [{ text, us: Math.min(last.endUs, account.facts.nowUs) }];
}

/** The effects, with the most important first. */
export function effectSentences(account: Account): Sentence[] {
  const kinds = [writes, reads, transactions, acknowledgements, topicChanges, assignments, commits];
  return [...kinds, missingCommits, deletedOffsets].flatMap((sentencesOf) => sentencesOf(account));
}
