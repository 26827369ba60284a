// Names the reader's requests that wait for a controller. The admin client retries them for a minute, without a mark.

import { html, nothing, type TemplateResult } from "lit";

import { clientLabels } from "../client-labels.js";
import type { Scene, UserAction } from "../engine/index.js";
import type { Language } from "../messages/language.js";
import { playgroundMessages } from "../messages/playground.js";
import { actionText } from "./history.js";
import type { LiveRun } from "./live-run.js";

const NEEDS_CONTROLLER: ReadonlySet<UserAction["kind"]> = new Set(["create-topic", "add-partitions"] as const);

/** A controller that has lost its majority stays active for some seconds, but commits nothing. */
function hasQuorum({ nodes }: Scene): boolean {
  const controllers = nodes.filter(({ controller }) => controller);
  const running = controllers.filter(({ status }) => status === "running");
  return running.some(({ activeController }) => activeController) && 2 * running.length > controllers.length;
}

export class ControllerWait {
  /** The earliest instant that has been drawn since the last one with a quorum. */
  #sinceUs = Infinity;

  render({ journal, state }: LiveRun, scene: Scene, language: Language): TemplateResult | typeof nothing {
    const { position, lesson } = state;
    this.#sinceUs = hasQuorum(scene) ? Infinity : Math.min(this.#sinceUs, position.us);
    const waiting = journal.findLast(
      ({ us, action, error }) =>
        NEEDS_CONTROLLER.has(action.kind) && !error && this.#sinceUs <= us && us <= position.us,
    );
    if (!waiting) return nothing;
    const action = actionText(waiting.action, clientLabels(lesson.clients, language), language);
    return html`<div class="notice remark" role="status">
      ${playgroundMessages[language].waitsForController(action)}
    </div>`;
  }
}
