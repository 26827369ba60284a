// The first rank of closing sentences: a fault, and what came of it.

import { partitionName } from "../../basics/partition-name.js";
import { sum } from "../../basics/sum.js";
import type { ClientView, Totals, Verb } from "../../engine/index.js";
import { isConsumer, receivedBy, transactions } from "./effects.js";
import type { RunEvent } from "./events.js";
import { latestUs, totalOf, unique, type Account, type ClusterState, type EventOf, type Sentence } from "./facts.js";
import { failedSends, pendingOf } from "./reasons.js";

type Fault = EventOf<"fault">;

/** The actions that end a fault. */
const RECOVERIES: Verb[] = ["restart", "resume", "heal"];

const isRecovery = ({ what }: Fault): boolean => RECOVERIES.includes(what.fault.verb);

/** Whether a fault affects a node, or a client that is described. A lost response affects the client that awaits it. */
function isRelevant(account: Account, { origin, frame }: Fault): boolean {
  const clients = [origin, frame?.to ?? origin].filter((lane) => account.isClient(lane));
  return clients.every((lane) => account.isOwn(lane));
}

/** The last of these events on each lane, with the latest first. */
function lastOfEachLane(events: Fault[]): Fault[] {
  const latestFirst = events.toSorted((a, b) => b.last.event - a.last.event);
  return latestFirst.filter((event) => latestFirst.find(({ origin }) => origin === event.origin) === event);
}

function faultSentence(account: Account, fault: Fault): Sentence {
  const { frame, what, us } = fault;
  // A file has no fault that isolates a node, and cuts each of its links instead.
  if (what.fault.verb === "cut-link" && fault.count > 1 && fault.first.us === us)
    return { text: account.text.linksCut(account.laneName(fault.origin), fault.count), us };

  const isOfClient = frame && account.isClient(frame.kind === "request" ? frame.from : frame.to);
  if (!isOfClient) return account.caption(fault);

  const { text } = account;
  const isRequest = frame.kind === "request";
  const client = account.clientName(
    isRequest ? frame.from : frame.to,
    frame.api === "Produce" ? "producer" : "consumer",
  );
  const isDelivered = what.fault.verb === "cut-after";
  // A cut after a response has arrived loses nothing.
  if (isDelivered && !isRequest) return account.caption(fault);

  const losesRequest = isRequest && !isDelivered;
  return { text: (losesRequest ? text.requestLost : text.responseLost)(frame.api, client), us };
}

function recoverySentence(account: Account, recovery: Fault): Sentence {
  const { origin, what, us } = recovery;
  if (what.fault.verb !== "restart") return account.caption(recovery);
  if (account.isClient(origin)) return { text: account.text.restarted(account.laneName(origin)), us };

  const serving = account.all("serving").find((event) => event.origin === origin && event.us >= us);
  return account.caption(serving ?? recovery);
}

/** The consumers whose programs do not say what they have processed, so that only their polls are known. */
const pollingOnly = ({ cards }: Account): ClientView[] => cards.filter((card) => isConsumer(card) && !card.processed);

const receivedAgainBy = (account: Account, card: ClientView): number =>
  account.growthOf(card, ({ receivedAgain }) => receivedAgain);

const hasPolledBy = (account: Account, lane: number, us: number): boolean =>
  account.own("polled").some(({ origin, first }) => origin === lane && first.us <= us);

/** The records that were lost, stored twice, skipped, or processed or received twice. None is dated before `faultUs`. */
function harm(account: Account, faultUs: number): Sentence[] {
  const { before, now } = account.facts;
  if (!before) return [];

  const afterFault = (events: { us: number }[]): number => latestUs([{ us: faultUs }, ...events]);
  const processedUs = afterFault(account.own("processed"));
  const moments: Partial<Record<keyof Totals, number>> = {
    lost: afterFault(account.all("became-leader", "truncated", "log-loaded")),
    duplicates: afterFault(account.own("appended")),
    skipped: processedUs,
    repeated: processedUs,
  };

  const counted = (["lost", "duplicates", "skipped", "repeated"] as const).flatMap((kind) => {
    const count = now.scene.totals[kind] - before.scene.totals[kind];
    return count > 0 ? { text: account.text[kind](count), us: moments[kind] ?? faultUs } : [];
  });
  // A program may also seek back by itself. A fault can only repeat what was received before it.
  const hadReceived = (card: ClientView): boolean =>
    before.scene.clients.some(({ name, received }) => name === card.name && received.total > 0) ||
    hasPolledBy(account, account.laneOf(card), faultUs);
  // A record that was processed again was received again too, which need not be said.
  const hasRepeatedWork = now.scene.totals.repeated > before.scene.totals.repeated;
  const receivedAgain = (hasRepeatedWork ? pollingOnly(account) : account.cards.filter(isConsumer))
    .filter(hadReceived)
    .flatMap((card) => {
      const count = receivedAgainBy(account, card);
      const text = account.text.receivedAgain(account.cardName(card.name), count);
      return count > 0 ? { text, us: Math.max(faultUs, receivedBy(account, card).us) } : [];
    });
  return [...counted, ...receivedAgain];
}

/** Whether a fault has hit a consumer that had received records. A share consumer has no offsets, and does not count. */
function hitsReader(account: Account, { origin, us }: Fault): boolean {
  const isShareConsumer = account.cards.some(
    (card) => card.role === "share-consumer" && account.laneOf(card) === origin,
  );
  return !isShareConsumer && hasPolledBy(account, origin, us);
}

/** What the group had committed at a fault. It explains why a consumer then skips records, or processes them again. */
function commitBefore(account: Account, fault: Fault): Sentence[] {
  const { before, now, block } = account.facts;
  const progress = ({ scene: { totals } }: ClusterState): number => totals.skipped + totals.repeated;
  const wasReading = hitsReader(account, fault);
  if (!before || (progress(now) <= progress(before) && !wasReading)) return [];

  const commits = account.own("offset-committed").filter(({ last }) => last.event < fault.last.event);
  const [latest] = commits.sort((a, b) => b.last.event - a.last.event);
  if (latest) {
    const { text, us } = account.caption(latest);
    // What such a program has not finished cannot be counted, so the reader is told where to look.
    const isUncounted = wasReading && pollingOnly(account).length > 0;
    return [{ text: isUncounted ? [text, account.text.resumesAtCommit].join(account.text.separator) : text, us }];
  }

  const hasNoEarlierCommit =
    block && before.scene.groups.every(({ offsets }) => offsets.every(({ committed }) => committed === undefined));
  if (!hasNoEarlierCommit || !wasReading) return [];
  return [{ text: account.text.notYetCommitted(account.laneName(fault.origin)), us: fault.us }];
}

/** What a crash has cut short: the sends without a result, and the transactions that were aborted. */
function unfinishedWork(account: Account, { origin, frame, us }: Fault): Sentence[] {
  if (frame || !account.isClient(origin) || !account.facts.block) return [];

  const count = sum(account.cards.map((card) => account.growthOf(card, ({ abandoned }) => abandoned)));
  const hasAborted = account.all("transaction-state").some(({ what }) => what.state === "PrepareAbort");
  return [
    ...(count > 0 ? [{ text: account.text.cutShort(count), us }] : []),
    ...(hasAborted ? transactions(account) : []),
  ];
}

/** The retries of producers, and the duplicates that brokers have discarded. */
export function retries(account: Account): Sentence[] {
  const { text } = account;
  const duplicates = account.own("duplicate-batch");
  const brokers = text.list(unique(duplicates.map(({ last }) => account.laneName(last.lane))));
  const discarded =
    duplicates.length > 0 ? [{ text: text.discarded(brokers, totalOf(duplicates)), us: latestUs(duplicates) }] : [];

  const retried = account.own("batch-retried");
  const [first] = retried;
  if (!first) return discarded;

  const ofProducer = retried.filter(({ origin }) => origin === first.origin);
  // The sentence about the fault has said already that the connection was cut.
  const namesError = ofProducer.length === 1 && !account.all("fault").some(({ frame }) => frame);
  const retry = text.retried(
    account.clientName(first.origin, "producer"),
    totalOf(ofProducer),
    namesError ? first.what.error : "",
  );
  return [...discarded, { text: retry, us: first.first.us }];
}

/** The partitions that have got another leader. The first leader of a new partition is not news. */
export function elections(account: Account): Sentence[] {
  const elected = account.all("became-leader").filter(({ what }) => what.leaderEpoch > 0);
  const latest = elected.filter(
    ({ last }) => !elected.some((other) => other.last.partition === last.partition && other.last.event > last.event),
  );
  if (latest.length === 0) return [];

  // A reader pairs the two lists, so the brokers are in the order of their partitions.
  const partitionOf = ({ last }: RunEvent): string => last.partition ?? "";
  latest.sort((a, b) => partitionOf(a).localeCompare(partitionOf(b)));
  const brokers = unique(latest.map(({ origin }) => account.laneName(origin)));
  const partitions = latest.map(partitionOf);
  return [{ text: account.text.elected(brokers, partitions), us: latestUs(latest) }];
}

function leaderless({ scene, text, facts }: Account): Sentence[] {
  const running = scene.nodes.filter(({ status }) => status === "running").map(({ id }) => id);
  const partitions = scene.partitions.filter(({ leader }) => leader === undefined || !running.includes(leader));
  return partitions.length > 0 ? [{ text: text.leaderless(partitions.map(partitionName)), us: facts.nowUs }] : [];
}

/**
 * That nothing came of a fault, where that was observed. It needs the end of the run, records that were at risk, and
 * programs that say what they have done with them.
 */
function absenceOfHarm(account: Account, faults: Fault[]): Sentence[] {
  const { cards, text } = account;
  const { block, nowUs: us } = account.facts;
  if (!block || failedSends(account).length > 0 || leaderless(account).length > 0) return [];

  const hasCrashed = faults.some(({ origin, frame }) => !frame && account.isClient(origin));
  const hasWritten = account.own("appended").length > 0;
  const hasPendingSends = cards.some((card) => pendingOf(card) > 0);
  // A program that starts again may send the same values again, and those are new records to Kafka.
  if (hasPendingSends || (hasCrashed && hasWritten)) return [];

  const hasUnknownWork = pollingOnly(account).some((card) => receivedBy(account, card).count > 0);
  const hasHadRecords = hasWritten || account.own("processed").length > 0;
  return block.hasEnded && hasHadRecords && !hasUnknownWork ? [{ text: text.harmless, us }] : [];
}

export interface FaultSentences {
  /** The latest fault and its consequences, the most important first. */
  first: Sentence[];
  /** What is said only if there is room after the other ranks. */
  spare: Sentence[];
}

export function faultSentences(account: Account): FaultSentences {
  const { block, nowUs } = account.facts;
  const relevant = account.all("fault").filter((fault) => isRelevant(account, fault));
  const [fault, ...earlier] = lastOfEachLane(relevant.filter((event) => !isRecovery(event)));
  const isNews = ({ origin, what, us }: Fault): boolean => {
    // A recovery that a later fault has undone would be read as the end of that fault.
    if (fault?.origin === origin) return fault.us <= us;
    // A client also starts when a program that has run before creates it again.
    return what.fault.verb !== "restart" || !account.isClient(origin);
  };
  const recovered = lastOfEachLane(relevant.filter(isRecovery)).filter(isNews);
  const recoveries = recovered.map((event) => recoverySentence(account, event));
  if (!fault) {
    // In a playground, the fault may have been an earlier action. A block may read records again on purpose.
    const harmed = !block || recoveries.length > 0 ? harm(account, recovered[0]?.us ?? nowUs) : [];
    return { first: [...harmed, ...recoveries.slice(0, 2)], spare: [] };
  }

  const harmed = harm(account, fault.us);
  const hitsNode = [fault, ...earlier].some(({ origin, frame }) => !frame && !account.isClient(origin));
  const first = [
    faultSentence(account, fault),
    ...harmed,
    // In a playground, a recovery is the reader's latest action.
    ...(block ? [] : recoveries.slice(0, 1)),
    ...commitBefore(account, fault),
    ...unfinishedWork(account, fault),
    ...failedSends(account),
    ...retries(account),
    ...earlier.slice(0, 1).map((event) => faultSentence(account, event)),
    ...(hitsNode ? [...elections(account), ...leaderless(account)] : []),
  ];

  const verdict = harmed.length === 0 ? absenceOfHarm(account, [fault, ...earlier]) : [];
  return { first: [...first, ...verdict], spare: recoveries };
}
