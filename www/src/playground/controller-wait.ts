// Names the reader's requests that wait for a controller. The admin client retries them for a minute, without a mark.

import { html, nothing, type TemplateResult } from "lit";

import { clientLabels } from "../client-labels.js";
import type { Scene } from "../engine/index.js";
import type { Language } from "../messages/language.js";
import { playgroundMessages } from "../messages/playground.js";
import { actionText } from "./history.js";
import type { LiveRun } from "./live-run.js";

/** A controller that has lost its majority stays active for some seconds, but commits nothing. */
function hasQuorum({ nodes }: Scene): boolean {
  const controllers = nodes.filter(({ controller }) => controller);
  const running = controllers.filter(({ status }) => status === "running");
  return running.some(({ activeController }) => activeController) && 2 * running.length > controllers.length;
}

export function controllerWait(
  { controls: { pendingRequest }, state }: LiveRun,
  scene: Scene,
  language: Language,
): TemplateResult | typeof nothing {
  if (!pendingRequest || hasQuorum(scene)) return nothing;
  const action = actionText(pendingRequest, clientLabels(state.lesson.clients, language), language);
  return html`<div class="notice remark" role="status">
    ${playgroundMessages[language].waitsForController(action)}
  </div>`;
}
