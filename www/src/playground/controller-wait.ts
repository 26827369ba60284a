// Says that the cluster has no working controller, and which of the reader's requests waits for one.

import { html, nothing, type TemplateResult } from "lit";

import type { Scene } from "../engine/index.js";
import { clientLabels } from "../messages/client-labels.js";
import type { Language } from "../messages/language.js";
import { playgroundMessages } from "../messages/playground.js";
import type { LiveRun } from "../run/live-run.js";
import { quorumOf } from "../run/quorum.js";
import { actionText } from "./history.js";

/** Says that no controller works, or returns undefined if one does. */
export function noQuorumSentence(scene: Scene, language: Language): string | undefined {
  const text = playgroundMessages[language];
  const { voters, running, connected, isWorking } = quorumOf(scene);
  if (isWorking) return undefined;
  return 2 * connected > voters ? text.electing(connected, voters) : text.noQuorum(running, voters);
}

/**
 * A notice that names the reader's request which waits for a controller. The admin client retries such a request for a
 * minute, and no event shows that in the picture.
 */
export function controllerWait(
  { controls: { pendingRequest }, state }: LiveRun,
  scene: Scene,
  language: Language,
): TemplateResult | typeof nothing {
  if (!pendingRequest || !noQuorumSentence(scene, language)) return nothing;
  const action = actionText(pendingRequest, clientLabels(state.lesson.clients, language), language);
  return html`<div class="notice remark" role="status">
    ${playgroundMessages[language].waitsForController(action)}
  </div>`;
}
