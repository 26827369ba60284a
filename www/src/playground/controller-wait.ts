// Says that the cluster has no working controller, and which of the reader's requests waits for one.

import { html, nothing, type TemplateResult } from "lit";

import type { Scene } from "../engine/index.js";
import { clientLabels } from "../messages/client-labels.js";
import type { Language } from "../messages/language.js";
import { playgroundMessages } from "../messages/playground.js";
import type { LiveRun } from "../run/live-run.js";
import { actionText } from "./history.js";

/**
 * Says that the controllers have no quorum, or returns undefined if they have one. An active controller is not enough:
 * one that has lost its majority stays active for some seconds, but commits nothing.
 */
export function noQuorumSentence({ nodes }: Scene, language: Language): string | undefined {
  const controllers = nodes.filter(({ controller }) => controller);
  const running = controllers.filter(({ status }) => status === "running");
  const hasQuorum = running.some(({ activeController }) => activeController) && 2 * running.length > controllers.length;
  return hasQuorum ? undefined : playgroundMessages[language].noQuorum(running.length, controllers.length);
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
