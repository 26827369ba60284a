// The third rank of closing sentences: what producers and consumers have written, read and committed.

import { partitionName } from "../../basics/partition-name.js";
import { sum } from "../../basics/sum.js";
import type { ClientView, GroupView, MarkView } from "../../engine/index.js";
import { ownerOf } from "../../messages/client-labels.js";
import type { Amount } from "../../messages/closing.js";
import type { RunEvent } from "./events.js";
import { latestUs, totalOf, unique, type Account, type Sentence } from "./facts.js";

/** More consumers than this share one sentence. */
const READERS_MAX = 2;

export const isConsumer = ({ role }: ClientView): boolean => role === "consumer" || role === "share-consumer";

/** The topic of a mark about a log, whose partition is named as in `orders-0`. */
export const topicOf = ({ partition = "", partitionNumber }: MarkView): string =>
  partition.slice(0, -`-${partitionNumber}`.length);

export function lagOf(group: GroupView): Amount {
  return { count: sum(group.offsets.map(({ lag = 0 }) => Math.max(0, lag))), isAtLeast: group.isLagPartial === true };
}

/** Whether all appends of a lane's producer were in transactions that have been aborted since. */
function isAborted(account: Account, lane: number): boolean {
  const appends = account.own("appended").filter(({ origin }) => origin === lane);
  const id = account.cards.find((card) => account.laneOf(card) === lane)?.transactionalId;
  const changes = account.all("transaction-state").filter(({ what }) => what.transactionalId === id);
  const lastEventOf = (state: string): number => changes.find(({ what }) => what.state === state)?.last.event ?? -1;
  return appends.every(
    ({ first, last }) => lastEventOf("PrepareAbort") > last.event && lastEventOf("PrepareCommit") < first.event,
  );
}

/** What each program has written. Its aborted records get a sentence of their own. */
function writes(account: Account): Sentence[] {
  const { facts, text } = account;
  const appended = account.own("appended");
  const writerOf = ({ origin }: RunEvent): string =>
    [ownerOf(facts.timeline.lanes[origin]?.name ?? ""), isAborted(account, origin)].join();

  return unique(appended.map(writerOf)).map((writer) => {
    const events = appended.filter((event) => writerOf(event) === writer);
    const [lane = 0, ...otherLanes] = unique(events.map(({ origin }) => origin));
    const topics = unique(events.map(({ last }) => topicOf(last)));
    const partitions = unique(events.flatMap(({ last }) => last.partition ?? []));
    // The commands of one terminal share a lane.
    const producers = Math.max(1 + otherLanes.length, facts.block?.sendingCommands ?? 0);
    const who = producers > 1 ? text.producers(producers) : account.clientName(lane, "producer");

    const amount = account.amount(events);
    return {
      text: isAborted(account, lane)
        ? text.wroteAborted(who, amount, topics)
        : text.wrote(who, amount, topics, partitions),
      us: latestUs(events),
    };
  });
}

/** How many records `poll` has returned to a consumer, and when it got the last. */
export function receivedBy(account: Account, card: ClientView): Amount & { us: number } {
  const { nowUs } = account.facts;
  const lane = account.laneOf(card);
  const count = account.growthOf(card, ({ received }) => received.total);
  const polls = account.own("polled").filter(({ origin }) => origin === lane);
  if (polls.length > 0) return { count, us: latestUs(polls) };

  // The polls of a console tool have no marks.
  const fetches = account.responses.filter(({ to, api }) => to === lane && (api === "Fetch" || api === "ShareFetch"));
  const isLastOfTerminal = card === account.cards.findLast((tool) => isConsumer(tool) && account.laneOf(tool) === lane);
  const fetch = isLastOfTerminal ? fetches.at(-1) : fetches[0];
  return { count, us: Math.min(fetch?.endUs ?? nowUs, nowUs) };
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

export function readSentence(account: Account, card: ClientView): Sentence {
  const { us, ...amount } = receivedBy(account, card);
  return { text: account.text.received(account.cardName(card.name), amount, topicsReceived(card, amount.count)), us };
}

function reads(account: Account): Sentence[] {
  const readers = account.cards.filter((card) => isConsumer(card) && receivedBy(account, card).count > 0);
  if (readers.length > READERS_MAX) {
    const each = readers.map((card) => receivedBy(account, card));
    const total = { count: sum(each.map(({ count }) => count)) };
    return [{ text: account.text.receivedInAll(readers.length, total), us: latestUs(each) }];
  }

  // A consumer that has a reason for getting no more records is described together with that reason.
  const withoutReason = readers.filter(({ name }) => !account.reasonOf(name));
  return withoutReason.map((card) => readSentence(account, card));
}

/** The offsets that the described clients have committed, and that their groups still have. */
function commits(account: Account): Sentence[] {
  const { scene, cards, text } = account;
  const { before, block } = account.facts;
  const events = account.own("offset-committed", "offset-pending");
  const mayCommitFor = (lane: number, group: string): boolean => {
    const groups = cards.filter((card) => account.laneOf(card) === lane).flatMap((card) => card.group ?? []);
    return groups.length === 0 || groups.includes(group);
  };
  const heldBy = ({ id, offsets }: GroupView): typeof events =>
    events.filter(
      ({ what, origin }) =>
        mayCommitFor(origin, id) &&
        offsets.some(
          ({ partition, committed }) =>
            partitionName(partition) === what.partition && committed === what.committedOffset,
        ),
    );

  // A mark does not name its group. A tool that resets offsets has no card, so its group is found by the offsets.
  const ownGroups = cards.flatMap(({ group }) => group ?? []);
  const offsetsOf = (group?: GroupView): string => String(group?.offsets.flatMap(({ committed }) => committed ?? []));
  const earlier = (group: GroupView): GroupView | undefined => before?.scene.groups.find(({ id }) => id === group.id);
  const hasChanged = (group: GroupView): boolean =>
    before !== undefined && offsetsOf(earlier(group)) !== offsetsOf(group);
  const isNamed = ({ id }: GroupView): boolean => block?.words.includes(id) ?? false;
  const groups = scene.groups.filter((group) => ownGroups.includes(group.id) || hasChanged(group) || isNamed(group));

  return groups.flatMap((group) => {
    const held = heldBy(group);
    if (held.length === 0) return [];

    const offsets = new Map(held.map(({ what }) => [what.partition, what.committedOffset]));
    const sentences = [text.committed(group.id, [...offsets].sort(), lagOf(group))];

    // Offsets that are set from outside the group matter for what they make it read again, or skip.
    const previous = earlier(group);
    const isReset = !ownGroups.includes(group.id) && previous !== undefined && offsetsOf(previous) !== "";
    if (isReset) sentences.push(hasChanged(group) ? text.lagBefore(lagOf(previous)) : text.offsetsUnchanged);

    const beyondEnd = group.offsets.filter(({ lag = 0 }) => lag < 0).map(({ partition }) => partitionName(partition));
    if (beyondEnd.length > 0) sentences.push(text.beyondEnd(beyondEnd));
    return sentences.map((sentence) => ({ text: sentence, us: latestUs(held) }));
  });
}

/** The consumers of a program that has read records, and has ended without a commit. */
function missingCommits(account: Account): Sentence[] {
  const { block, nowUs } = account.facts;
  const hasCommitted = account.responses.some(({ api }) => api.endsWith("OffsetCommit"));
  if (!block?.hasEnded || hasCommitted) return [];

  const inGroups = account.cards.filter((card) => card.role === "consumer" && card.group);
  const ofProgram = inGroups.filter((card) => !account.isTool(card));
  const readers = ofProgram.filter((card) => receivedBy(account, card).count > 0);
  return readers.map(({ name }) => ({ text: account.text.notCommitted(account.cardName(name)), us: nowUs }));
}

/** How the members of share groups have acknowledged their records. */
function acknowledgements(account: Account): Sentence[] {
  const events = account.own("accepted", "released", "rejected");
  const sentenceOf = (who: string, own: typeof events): Sentence => {
    const counts = unique(own.map(({ what }) => what.type)).map((type): [typeof type, number] => [
      type,
      totalOf(own.filter(({ what }) => what.type === type)),
    ]);
    return { text: account.text.acknowledged(who, counts), us: latestUs(own) };
  };

  const lanes = unique(events.map(({ origin }) => origin));
  const ofMember = (lane: number): Sentence =>
    sentenceOf(
      account.clientName(lane, "share-consumer"),
      events.filter(({ origin }) => origin === lane),
    );
  const ofMembers = lanes.length > READERS_MAX ? [sentenceOf(account.text.theConsumers, events)] : lanes.map(ofMember);

  const archived = events.length > 0 ? account.all("archived") : [];
  if (archived.length === 0) return ofMembers;
  return [{ text: account.text.archived(totalOf(archived)), us: latestUs(archived) }, ...ofMembers];
}

export function transactions(account: Account): Sentence[] {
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
    // In a playground, the reader may have closed the member whose partitions the others have got.
    const isInvolved = cards.some((card) => (account.facts.block ? members.includes(card) : card.group === group));
    // A new coordinator that loads a group makes it stable too, but in the same generation.
    const earlier = account.facts.before?.scene.groups.find(({ id }) => id === group);
    const isCurrent = scene.groups.some(
      ({ id, state, generation }) => id === group && state === "Stable" && generation !== earlier?.generation,
    );
    if (!isNews || !isInvolved || !isCurrent || members.length === 0) return [];

    const assigned = members.map(({ name, assignment }): [string, string[]] => [
      account.cardName(name),
      assignment.map(partitionName),
    ]);
    return { text: account.text.assigned(group, assigned), us };
  });
}

/** The effects of producers and consumers, with the most important first. `affected` has the clients of `account`. */
export function effectSentences(account: Account, affected: Account): Sentence[] {
  const ofAccount = (kinds: ((account: Account) => Sentence[])[]): Sentence[] => kinds.flatMap((kind) => kind(account));
  return [
    ...ofAccount([writes, reads, transactions, acknowledgements]),
    ...assignments(affected),
    ...ofAccount([commits, missingCommits]),
  ];
}
