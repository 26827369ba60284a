// Who waits for what, as the start of a sentence that a duration or a setting completes.

import type { LessonInfo, Wait, WaitKind } from "../engine/index.js";
import { clientLabels, fixSpacing } from "../messages/client-labels.js";
import { clusterMessages } from "../messages/cluster.js";
import type { Language } from "../messages/language.js";
import { trafficMessages } from "../messages/traffic.js";

/** The subject of these waits is a broker, a transaction or a topic, which may have the same name as a client. */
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
