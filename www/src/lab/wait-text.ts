// Describes who waits for what. The text is the start of a sentence, to which the caller adds a duration or a setting.

import type { LessonInfo, Wait, WaitKind } from "../engine/index.js";
import { clientLabels, fixSpacing } from "../messages/client-labels.js";
import { clusterMessages } from "../messages/cluster.js";
import type { Language } from "../messages/language.js";
import { trafficMessages } from "../messages/traffic.js";

/**
 * The subject of these waits is a broker, a transaction or a topic. It is shown as it is, and not replaced by the label
 * of a client that happens to have the same name.
 */
const WITHOUT_CLIENT: WaitKind[] = ["broker-heartbeat", "follower", "transaction", "retention"];

/** The displayed name of a card, which is identified by a client's name or a node id. */
export function cardName(card: string, { clients }: LessonInfo, language: Language): string {
  const isNode = /^\d+$/.test(card) && clients.every(({ name }) => name !== card);
  return isNode ? clusterMessages[language].broker(Number(card)) : clientLabels(clients, language)(card);
}

export function waitText({ kind, subject }: Wait, lesson: LessonInfo, language: Language): string {
  const name = WITHOUT_CLIENT.includes(kind) ? subject : cardName(subject, lesson, language);
  return fixSpacing(trafficMessages[language].waits[kind](name));
}
