// The lines that replace a caption while its step is animated: the action, the messages in flight and the wait.
// They describe what is happening, and leave the result to the caption.

import { html, nothing, type TemplateResult } from "lit";

import { elapsed } from "../basics/format.js";
import type { LessonInfo, ShotMessage, Wait, WaitKind } from "../engine/index.js";
import type { Language } from "../messages/language.js";
import { trafficMessages } from "../messages/traffic.js";
import { keyClass } from "../views/cluster/keys.js";
import { shortLabel } from "../views/cluster/labels.js";
import { fails } from "../views/cluster/step-animation.js";
import { messageClass } from "../views/cluster/traffic.js";
import type { Player } from "./player.js";
import { actionOf } from "./step-action.js";
import { cardName, waitText } from "./wait-text.js";

/** For these waits, the page shows the time that remains from the current scene on, instead of the whole duration. */
const COUNTDOWNS: WaitKind[] = ["acquisition-lock", "next-heartbeat", "auto-commit"];

export function doing(player: Player, keys: string[], language: Language): TemplateResult | typeof nothing {
  const { shotInterval } = player.playback;
  if (!shotInterval) return nothing;

  const { lesson } = player.run.state;
  // In the pause after a round of messages, `latest` is that round, so its lines stay visible.
  const { messages = [], wait, shot } = shotInterval.latest ?? shotInterval;
  const action = actionOf(player.step, lesson, language);
  const hasNoOtherLine = !wait && messages.length === 0;

  return html`<div class="doing" aria-hidden="true">
    ${action || hasNoOtherLine ? html`<p class="action">${action?.playing}…</p>` : nothing}
    ${messages.map((message) => messageLine(message, lesson, keys, language))}
    ${wait ? waitLine(wait, shot.us, lesson, language) : nothing}
  </div>`;
}

function messageLine(message: ShotMessage, lesson: LessonInfo, keys: string[], language: Language): TemplateResult {
  const text = trafficMessages[language];
  const { api, isResponse, records, moreRecords, error, isLost, isUnread, ending, delayUs } = message;
  const from = cardName(message.from, lesson, language);
  const to = cardName(message.to, lesson, language);
  const chips = records.map(
    (record) => html`<span class="chip ${keyClass(record, { keys })}">${shortLabel(record, lesson.cells)}</span>`,
  );

  let transactionEnd: string | undefined;
  if (ending) {
    const [result, epoch] = ending;
    transactionEnd = text.ending(result);
    if (lesson.details.includes("epochs")) transactionEnd += text.epoch(epoch);
  }

  return html`<p class="message ${messageClass(message)}">
    <span class="note">${from} → ${to}</span>
    ${isResponse ? text.response(api) : api} ${message.acknowledgement} ${transactionEnd} ${chips}
    ${moreRecords > 0 ? `+${moreRecords}` : nothing}
    ${fails(message) ? html`<b>✕ ${isLost ? text.lost : error}</b>` : nothing}
    ${delayUs && html`<b>${text.late(elapsed(delayUs))}</b>`} ${isUnread ? html`<b>${text.unread}</b>` : nothing}
  </p>`;
}

function waitLine(wait: Wait, sceneUs: number, lesson: LessonInfo, language: Language): TemplateResult {
  const { kind, setting, fromUs, untilUs } = wait;
  const startUs = COUNTDOWNS.includes(kind) ? Math.max(fromUs, sceneUs) : fromUs;

  return html`<p class="wait">
    <span>
      ${waitText(wait, lesson, language)}
      <time>${elapsed(untilUs - startUs)}</time>
    </span>
    ${setting ? html`<code>${setting.join("=")}</code>` : nothing}
    <i class="timer"></i>
  </p>`;
}
