// What is drawn over the cluster between two scenes: messages on their way, or a wait.

import { html, nothing, type TemplateResult } from "lit";
import { keyed } from "lit/directives/keyed.js";

import type { CellText, Message } from "../../engine/index.js";
import { elapsed } from "../../format.js";
import { fails, type Phase } from "../../lab/step-animation.js";
import type { Language } from "../../messages/language.js";
import { trafficMessages } from "../../messages/traffic.js";
import { shortLabel } from "./labels.js";
import { shape, shapesIn } from "./shapes.js";

/** Of its phase, a message that fails travels for this part, and then stays to be read. */
const FAILED_TRAVEL = 0.45;
/** Between messages that start or end at one card. */
const SPREAD_PX = 150;

export function traffic(phase: Phase | undefined, cells: CellText, language: Language): unknown {
  if (!phase) return nothing;
  const text = trafficMessages[language];
  const message = (shown: Message): TemplateResult => {
    const { api, isResponse, records, moreRecords, error, isLost, isUnread } = shown;
    return html`<i class="path ${fails(shown) ? "failed" : ""}"></i>
      <p class="message ${isResponse ? "response" : ""} ${fails(shown) ? "failed" : ""}">
        ${isResponse ? text.response(api) : api}
        ${records.map((record) => html`<span class="chip">${shortLabel(record, cells)}</span>`)}
        ${moreRecords > 0 ? `+${moreRecords}` : nothing}
        ${fails(shown) ? html`<b>✕ ${isLost ? text.lost : error}</b>` : nothing}
        ${isUnread ? html`<b>${text.unread}</b>` : nothing}
      </p>`;
  };
  const { messages = [], wait } = phase;
  const content = html`<div class="traffic" aria-hidden="true">
    ${messages.map(message)}
    ${
      wait
        ? html`<p class="wait">
            <span>${text.waits[wait.kind](wait.subject)} <time>${elapsed(wait.untilUs - wait.fromUs)}</time></span>
            ${wait.setting ? html`<code>${wait.setting.join("=")}</code>` : nothing}
            <i></i>
          </p>`
        : nothing
    }
  </div>`;
  return keyed(phase, content);
}

/** Starts the motion of what `traffic` has drawn. */
export function moveTraffic(root: ParentNode, { messages = [], wait, ms }: Phase): Animation[] {
  const layer = root.querySelector(".traffic");
  if (!layer) return [];
  const timing = { duration: ms, fill: "both" } as const;
  const bar = layer.querySelector(".wait i");
  if (wait && bar) return [bar.animate({ scale: ["0 1", "1 1"] }, timing)];

  const bounds = layer.getBoundingClientRect();
  const [paths, labels] = [layer.querySelectorAll(".path"), layer.querySelectorAll(".message")];
  return messages.flatMap((message, index) => {
    const [path, label] = [paths[index], labels[index]];
    const [from, to] = [message.from, message.to].map((name) => endOf(root, name, message));
    if (!path || !label || !from || !to) return [];
    const size = label.getBoundingClientRect();
    const [start, end] = route(from.getBoundingClientRect(), to.getBoundingClientRect(), index, messages.length);
    // The label stays inside the picture, also where a card is scrolled out of it.
    const place = ({ x, y }: DOMPoint): string =>
      `${clamp(x - bounds.x - size.width / 2, bounds.width - size.width)}px ${clamp(y - bounds.y - size.height / 2, bounds.height - size.height)}px`;
    const stop = message.isLost ? new DOMPoint((start.x + end.x) / 2, (start.y + end.y) / 2) : end;
    const arrival = fails(message) ? FAILED_TRAVEL : 0.88;
    const line = {
      opacity: 1,
      width: `${Math.hypot(stop.x - start.x, stop.y - start.y)}px`,
      translate: `${start.x - bounds.x}px ${start.y - bounds.y}px`,
      rotate: `${Math.atan2(end.y - start.y, end.x - start.x)}rad`,
    };
    return [
      path.animate([line, line], timing),
      label.animate(
        [
          { opacity: 1, translate: place(start), easing: "ease-in-out" },
          { opacity: 1, translate: place(stop), offset: arrival },
          { opacity: 1, translate: place(stop) },
        ],
        timing,
      ),
    ];
  });
}

/** The log of the message's partition if the card has several, or else the card. */
function endOf(root: ParentNode, name: string, { records }: Message): Element | undefined {
  const [card] = shapesIn(root, shape.card(name));
  const [only, ...others] = new Set(records.map(({ partition }) => partition && shape.partition(partition)));
  if (!card || !only || others.length > 0 || card.querySelectorAll(".strip").length < 2) return card;
  return shapesIn(card, only)[0] ?? card;
}

const clamp = (value: number, most: number): number => Math.max(0, Math.min(most, value));

/** From centre to centre. Between cards that are above each other, the messages of a round travel side by side. */
function route(from: DOMRect, to: DOMRect, index: number, count: number): [DOMPoint, DOMPoint] {
  const isVertical = from.left < to.right && to.left < from.right;
  const shift = isVertical
    ? (index - (count - 1) / 2) * Math.min(SPREAD_PX, Math.min(from.width, to.width) / count)
    : 0;
  const centre = ({ x, y, width, height }: DOMRect): DOMPoint => new DOMPoint(x + width / 2 + shift, y + height / 2);
  return [centre(from), centre(to)];
}
