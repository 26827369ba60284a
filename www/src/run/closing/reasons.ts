// The second rank of closing sentences: why something that the reader expected did not happen.

import type { ClientView, NodeView, ProcessStatus } from "../../engine/index.js";
import { captionMessages } from "../../messages/captions.js";
import { isConsumer, readSentence, receivedBy, topicOf } from "./effects.js";
import type { Account, Sentence } from "./facts.js";

/** A consumer gets this exception when its program asks it to stop, which is no failure. */
const WAKEUP = "WakeupException";
const UP: ProcessStatus[] = ["running", "starting", "paused"];

/** The sends that have failed, and the first write that a broker has rejected. */
export function failedSends(account: Account): Sentence[] {
  const sends = account.own("failed").map((event) => ({
    text: account.text.failed(
      account.clientName(event.origin, "producer"),
      account.amount([event]),
      event.what.exception,
    ),
    us: event.us,
  }));
  const rejections = account.own("refused").map((event) => ({ ...account.caption(event), us: event.first.us }));
  return [...sends, ...toolFailures(account), ...rejections.slice(0, 1)];
}

function failedCalls(account: Account): Sentence[] {
  const calls = account.own("call-failed").filter(({ what }) => !what.exception.endsWith(WAKEUP));
  return calls.map((event) => account.caption(event));
}

/** The failed sends of console producers. They have no marks, and are counted on the tool's card. */
function toolFailures(account: Account): Sentence[] {
  const tools = account.cards.filter((card) => account.isTool(card));
  return tools.flatMap((card) => {
    const count = account.growthOf(card, ({ failed }) => failed.total);
    const text = account.text.failed(account.cardName(card.name), { count }, "");
    return count > 0 ? { text, us: account.facts.nowUs } : [];
  });
}

/** The members and transactions that a coordinator has given up on. */
function timeouts(account: Account): Sentence[] {
  const { cards, scene, facts } = account;
  const members = account.all("session-timed-out", "rebalance-timed-out", "member-replaced", "lock-expired");
  const transactions = account.all("transaction-timed-out");
  // A coordinator that is cut off and has been replaced still expires its members, to no effect.
  const coordinatorOf = ({ group }: ClientView): string =>
    String(scene.groups.find(({ id }) => id === group)?.coordinator.node);
  const isOwnMember = ({ what, last }: (typeof members)[number]): boolean =>
    cards.some(
      (card) =>
        card.name === what.member &&
        (what.type === "lock-expired" || coordinatorOf(card) === facts.timeline.lanes[last.lane]?.name),
    );

  const own = [
    ...members.filter(isOwnMember),
    ...transactions.filter(({ what }) => cards.some(({ transactionalId }) => transactionalId === what.transactionalId)),
  ];
  return own.map((event) => account.caption(event));
}

export const pendingOf = ({ buffered, inFlight }: ClientView): number => buffered.total + inFlight.total;

/** Why a consumer gets no records, or no more, and why the records of a producer are not acknowledged. */
function waitOf(account: Account, card: ClientView): Sentence[] {
  const { text, facts } = account;
  const hasEnded = facts.block?.hasEnded ?? false;
  const who = account.cardName(card.name);
  const lane = account.laneOf(card);
  const reason = account.reasonOf(card.name);

  const withReason = (fact: string): Sentence[] => [
    { text: [fact, reason].filter(Boolean).join(text.separator), us: facts.nowUs, reason },
  ];

  if (isConsumer(card)) {
    if (receivedBy(account, card).count > 0) return reason ? withReason(readSentence(account, card).text) : [];

    const hasTried = reason !== undefined || account.responses.some(({ to }) => to === lane);
    return hasTried ? withReason(text.receivedNothing(who, hasEnded)) : [];
  }

  // A producer that sends without a pause always has some records on their way.
  const pending = pendingOf(card);
  if (pending > 0 && (hasEnded || reason)) return withReason(text.unacknowledged(who, pending));

  const hasWritten = account.own("appended").some(({ origin }) => origin === lane);
  return reason && !hasWritten ? withReason(text.wroteNothing(who, hasEnded)) : [];
}

/** The brokers that have been down since before the run began. */
function outages({ facts, scene, text, language }: Account, us: number): Sentence[] {
  const downIn = (nodes: NodeView[] = []): number[] =>
    nodes.filter(({ broker, status }) => broker && !UP.includes(status)).map(({ id }) => id);
  const down = downIn(scene.nodes).filter((id) => downIn(facts.before?.scene.nodes).includes(id));
  const names = down.map((id) => captionMessages[language].broker(String(id)));
  return names.length > 0 ? [{ text: text.down(names), us }] : [];
}

/** The topics that have accepted a write although they have fewer replicas than their `min.insync.replicas`. */
function cappedMinimums(account: Account): Sentence[] {
  return account.facts.now.topics.flatMap(({ name, replicationFactor, config }) => {
    const minimum = Number(new Map(config).get("min.insync.replicas"));
    const append = account.own("appended").find(({ last }) => topicOf(last) === name);
    if (!append || !(minimum > replicationFactor)) return [];
    return { text: account.text.minimumCapped(name, minimum, replicationFactor), us: append.us };
  });
}

export function reasonSentences(account: Account): Sentence[] {
  const sends = failedSends(account);
  const failed = [...sends, ...failedCalls(account), ...timeouts(account)];
  if (!account.facts.block) return failed;

  const waits = account.cards.flatMap((card) => waitOf(account, card));
  const brokersDown = sends.length > 0 ? outages(account, Math.min(...sends.map(({ us }) => us))) : [];
  return [...brokersDown, ...failed, ...waits, ...cappedMinimums(account)];
}

/** What explains the result of a block that has worked all the same. It is said only if there is room. */
export function spareReasons(account: Account): Sentence[] {
  const { block, nowUs: us } = account.facts;
  if (!block) return [];

  const appended = account.own("appended");
  const writers = account.cards.filter(
    (card) =>
      !isConsumer(card) && pendingOf(card) === 0 && appended.some(({ origin }) => origin === account.laneOf(card)),
  );
  const reasons = [
    ...writers.flatMap(({ name }) => account.reasonOf(name) ?? []),
    ...appended.flatMap(({ last }) => account.reasonOf(topicOf(last), "topic") ?? []),
  ];
  return [...reasons.map((text) => ({ text, us })), ...(account.responses.length > 0 ? outages(account, us) : [])];
}
