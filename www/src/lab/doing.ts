// What stands in place of a caption while its step plays: what is being done, never its result.

import { html, nothing, type TemplateResult } from "lit";

import { clientLabels, fixSpacing } from "../client-labels.js";
import type { ShotMessage, Wait, WaitKind } from "../engine/index.js";
import { elapsed } from "../format.js";
import { clusterMessages } from "../messages/cluster.js";
import type { Language } from "../messages/language.js";
import { trafficMessages } from "../messages/traffic.js";
import { keyClass } from "../views/cluster/keys.js";
import { shortLabel } from "../views/cluster/labels.js";
import { messageClass } from "../views/cluster/traffic.js";
import type { Player } from "./player.js";
import { actionOf } from "./step-action.js";
import { fails } from "./step-animation.js";

/** The subject of these is a broker, a transaction or a topic, which may have the same name as a client. */
const WITHOUT_CLIENT: WaitKind[] = ["broker-heartbeat", "follower", "transaction", "retention"];
/** These count down to an instant, so they leave out the time that passed before the scene. */
const COUNTDOWNS: WaitKind[] = ["acquisition-lock", "next-heartbeat", "auto-commit"];

export function doing(player: Player, keys: string[], language: Language): TemplateResult | typeof nothing {
  const { phase } = player.playback;
  if (!phase) return nothing;
  const { lesson } = player.run.state;
  const text = trafficMessages[language];
  const labelOf = clientLabels(lesson.clients, language);
  const nameOf = (card: string): string =>
    lesson.clients.some(({ name }) => name === card) ? labelOf(card) : clusterMessages[language].broker(Number(card));
  const { messages = [], wait, shot } = phase.latest ?? phase;

  const message = (shown: ShotMessage): TemplateResult => {
    const { api, isResponse, records, moreRecords, error, isLost, isUnread } = shown;
    return html`<p class="message ${messageClass(shown)}">
      <span class="note">${nameOf(shown.from)} → ${nameOf(shown.to)}</span>
      ${isResponse ? text.response(api) : api} ${shown.acknowledgement}
      ${records.map((record) => html`<span class="chip ${keyClass(record, { keys })}">${shortLabel(record, lesson.cells)}</span>`)}
      ${moreRecords > 0 ? `+${moreRecords}` : nothing}
      ${fails(shown) ? html`<b>✕ ${isLost ? text.lost : error}</b>` : nothing}
      ${isUnread ? html`<b>${text.unread}</b>` : nothing}
    </p>`;
  };
  const waiting = ({ kind, subject, setting, fromUs, untilUs }: Wait): TemplateResult =>
    html`<p class="wait">
      <span>
        ${fixSpacing(text.waits[kind](WITHOUT_CLIENT.includes(kind) ? subject : labelOf(subject)))}
        <time>${elapsed(untilUs - Math.max(fromUs, COUNTDOWNS.includes(kind) ? shot.us : fromUs))}</time>
      </span>
      ${setting ? html`<code>${setting.join("=")}</code>` : nothing}
      <i class="timer"></i>
    </p>`;
  const action = actionOf(player.step, lesson, language);
  return html`<div class="doing" aria-hidden="true">
    ${action || !(wait ?? messages[0]) ? html`<p class="action">${action?.playing}…</p>` : nothing}
    ${messages.map(message)} ${wait ? waiting(wait) : nothing}
  </div>`;
}
