// Says that the cluster has no working controller, and which of the reader's requests waits for one.

import { html, nothing, type TemplateResult } from "lit";

import type { NodeView, Scene } from "../engine/index.js";
import { clientLabels } from "../messages/client-labels.js";
import type { Language } from "../messages/language.js";
import { playgroundMessages } from "../messages/playground.js";
import type { LiveRun } from "../run/live-run.js";
import { actionText } from "./history.js";

/**
 * Says that no controller works, or returns undefined if one does. An active controller is not enough:
 * one that has lost its majority stays active for some seconds, but commits nothing.
 */
export function noQuorumSentence({ nodes, cutLinks }: Scene, language: Language): string | undefined {
  const text = playgroundMessages[language];
  const controllers = nodes.filter(({ controller }) => controller);
  // A node is "starting" until its broker serves, which its controller does not wait for.
  const running = controllers.filter(({ status }) => status === "running" || status === "starting");

  const isCut = (one: NodeView, other: NodeView): boolean =>
    one !== other && cutLinks.some((ends) => ends.includes(String(one.id)) && ends.includes(String(other.id)));
  const reachOf = (node: NodeView): number => running.filter((other) => !isCut(node, other)).length;
  const withMajority = running.filter((node) => 2 * reachOf(node) > controllers.length);

  if (withMajority.some(({ activeController }) => activeController)) return undefined;
  if (withMajority.length === 0) return text.noQuorum(running.length, controllers.length);
  return text.electing(Math.max(...withMajority.map(reachOf)), controllers.length);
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
