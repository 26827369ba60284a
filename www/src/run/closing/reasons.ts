// The second rank of closing sentences: why something that the reader expected did not happen.

import type { ClientView } from "../../engine/index.js";
import { captionMessages } from "../../messages/captions.js";
import { isConsumer, receivedBy } from "./effects.js";
import { latestUs, type Account, type Sentence } from "./facts.js";

/** A consumer gets this exception when its program asks it to stop, which is no failure. */
const WAKEUP = "WakeupException";

/** The sends that have failed or were rejected, and the calls that have thrown. */
function failures(account: Account): Sentence[] {
  const { text } = account;
  const sends = account.own("failed").map((event) => ({
    text: text.failed(account.producerName(event.origin), account.amount([event]), event.what.exception),
    us: event.us,
  }));
  const calls = account.own("call-failed").filter(({ what }) => !what.exception.endsWith(WAKEUP));
  const captioned = [...account.own("refused").slice(-1), ...calls];
  return [...sends, ...toolFailures(account), ...captioned.map((event) => account.caption(event))];
}

/** The failed sends of console producers. They have no marks, and are counted on the tool's card. */
function toolFailures(account: Account): Sentence[] {
  const { timeline, nowUs, block } = account.facts;
  const tools = account.cards.filter((card) => timeline.lanes[account.laneOf(card)]?.isTerminal);
  // In a playground, the card also counts the sends before the reader's last action.
  const failing = tools.filter(({ failed }) => block && failed.total > 0);
  return failing.map(({ name, failed }) => ({
    text: account.text.failed(account.cardName(name), { count: failed.total }, ""),
    us: nowUs,
  }));
}

/** The members and transactions that a coordinator has given up on. */
function timeouts(account: Account): Sentence[] {
  const { cards, facts } = account;
  const members = account.all("session-timed-out", "rebalance-timed-out", "member-replaced", "lock-expired");
  const transactions = account.all("transaction-timed-out");
  const own = [
    ...members.filter(({ what }) => !facts.block || cards.some(({ name }) => name === what.member)),
    ...transactions.filter(({ what }) => cards.some(({ transactionalId }) => transactionalId === what.transactionalId)),
  ];
  return own.map((event) => account.caption(event));
}

/** The engine's reason why a client waits. For a consumer without records, it follows a sentence that says so. */
function waitOf(account: Account, card: ClientView): Sentence[] {
  const { text, language, scene } = account;
  const { block, nowUs: us } = account.facts;
  const who = account.cardName(card.name);
  const why = scene.reasons?.find(({ subject, isTopic }) => !isTopic && subject === card.name)?.why[language];

  const hasContactedBroker = account.responses.some(({ to }) => to === account.laneOf(card));
  const hasNothing = isConsumer(card) && receivedBy(account, card).count === 0 && (hasContactedBroker || why);
  if (!hasNothing) return why ? [{ text: text.reason(who, why), us }] : [];

  const sentences = [text.receivedNothing(who, block?.hasEnded ?? false), why];
  return [{ text: sentences.filter(Boolean).join(captionMessages[language].sentenceSeparator), us }];
}

/** The brokers that were down before the run began. */
function outages(account: Account): Sentence[] {
  const { before, nowUs } = account.facts;
  const isDown = (id: number, nodes = account.scene.nodes): boolean =>
    nodes.some((node) => node.id === id && node.broker && node.status !== "running");
  const down = account.scene.nodes.filter(({ id }) => isDown(id) && isDown(id, before?.scene.nodes ?? []));
  const names = down.map(({ id }) => captionMessages[account.language].broker(String(id)));
  return names.length > 0 ? [{ text: account.text.down(names), us: nowUs }] : [];
}

export function reasonSentences(account: Account): Sentence[] {
  const failed = [...failures(account), ...timeouts(account)];
  if (!account.facts.block) return failed;

  const waits = account.cards.flatMap((card) => waitOf(account, card));
  const brokersDown = failed.length > 0 ? outages(account).map(({ text }) => ({ text, us: latestUs(failed) })) : [];
  return [...failed, ...waits, ...brokersDown];
}

/** What explains the result of a block that has worked all the same. It is said only if there is room. */
export function spareReasons(account: Account): Sentence[] {
  const { block, nowUs: us } = account.facts;
  if (!block) return [];

  const written = account.own("appended").map(({ last }) => last.partition);
  const topics = account.scene.partitions.filter(({ topic, partition }) => written.includes(`${topic}-${partition}`));
  const ofLogs = (account.scene.reasons ?? [])
    .filter(({ subject, isTopic }) => isTopic && topics.some(({ topic }) => topic === subject))
    .map(({ subject, why }) => ({ text: account.text.reason(subject, why[account.language]), us }));
  return [...ofLogs, ...(account.responses.length > 0 ? outages(account) : [])];
}
