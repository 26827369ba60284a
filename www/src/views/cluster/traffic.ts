// What is drawn over the cluster between two scenes: messages on their way, or a wait.

import { html, nothing, type TemplateResult } from "lit";
import { keyed } from "lit/directives/keyed.js";

import { clientLabels, fixSpacing } from "../../client-labels.js";
import type { LessonInfo, ShotMessage, Wait, WaitKind } from "../../engine/index.js";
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
/** How far a label moves at a time to make way for another. */
const LABEL_STEP_PX = 7;
/** The subject of these is a broker, a transaction or a topic, which may have the same name as a client. */
const WITHOUT_CLIENT: WaitKind[] = ["broker-heartbeat", "follower", "transaction", "retention"];

export function traffic(phase: Phase | undefined, { cells, clients }: LessonInfo, language: Language): unknown {
  if (!phase) return nothing;
  const text = trafficMessages[language];
  const message = (shown: ShotMessage): TemplateResult => {
    const { api, isResponse, records, moreRecords, error, isLost, isUnread } = shown;
    return html`<i class="path ${fails(shown) ? "failed" : ""}"></i>
      <p class="message ${isResponse ? "response" : ""} ${fails(shown) ? "failed" : ""}">
        ${isResponse ? text.response(api) : api} ${shown.acknowledgement}
        ${records.map((record) => html`<span class="chip">${shortLabel(record, cells)}</span>`)}
        ${moreRecords > 0 ? `+${moreRecords}` : nothing}
        ${fails(shown) ? html`<b>✕ ${isLost ? text.lost : error}</b>` : nothing}
        ${isUnread ? html`<b>${text.unread}</b>` : nothing}
      </p>`;
  };
  const waitText = ({ kind, subject }: Wait): string =>
    fixSpacing(text.waits[kind](WITHOUT_CLIENT.includes(kind) ? subject : clientLabels(clients, language)(subject)));
  const { messages = [], wait } = phase;
  const content = html`<div class="traffic" aria-hidden="true">
    ${messages.map(message)}
    ${
      wait
        ? html`<p class="wait">
            <span>${waitText(wait)} <time>${elapsed(wait.untilUs - wait.fromUs)}</time></span>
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
  const place = labelPlacer(bounds);
  return messages.flatMap((message, index) => {
    const [path, label] = [paths[index], labels[index]];
    const [from, to] = [message.from, message.to].map((name) => endOf(root, name, message));
    if (!path || !label || !from || !to) return [];
    const size = label.getBoundingClientRect();
    const [start, end] = route(from.getBoundingClientRect(), to.getBoundingClientRect(), index, messages.length);
    const stop = message.isLost ? halfway(start, end) : end;
    const arrival = fails(message) ? FAILED_TRAVEL : 0.88;
    const line = {
      opacity: 1,
      width: `${Math.hypot(stop.x - start.x, stop.y - start.y)}px`,
      translate: `${start.x - bounds.x}px ${start.y - bounds.y}px`,
      rotate: `${Math.atan2(end.y - start.y, end.x - start.x)}rad`,
    };
    const [first, last] = place(size, start, stop);
    return [
      path.animate([line, line], timing),
      label.animate(
        [
          { opacity: 1, translate: first, easing: "ease-in-out" },
          { opacity: 1, translate: last, offset: arrival },
          { opacity: 1, translate: last },
        ],
        timing,
      ),
    ];
  });
}

/** The log of the message's partition if the card has several, or else the card. */
function endOf(root: ParentNode, name: string, { records }: ShotMessage): Element | undefined {
  const [card] = shapesIn(root, shape.card(name));
  const [only, ...others] = new Set(records.map(({ partition }) => partition && shape.partition(partition)));
  if (!card || !only || others.length > 0 || card.querySelectorAll(".strip[data-shape]").length < 2) return card;
  return shapesIn(card, only)[0] ?? card;
}

const clamp = (value: number, most: number): number => Math.max(0, Math.min(most, value));

const halfway = (from: DOMPoint, to: DOMPoint): DOMPoint => new DOMPoint((from.x + to.x) / 2, (from.y + to.y) / 2);

const overlap = (one: DOMRect, other: DOMRect | undefined): boolean =>
  other !== undefined &&
  one.left < other.right &&
  other.left < one.right &&
  one.top < other.bottom &&
  other.top < one.bottom;

/** Gives each label its first and last `translate`: inside the picture, and on its way clear of the labels before it. */
function labelPlacer(picture: DOMRect): (size: DOMRect, start: DOMPoint, stop: DOMPoint) => [string, string] {
  const placed: DOMRect[][] = [];
  return ({ width, height }, start, stop) => {
    const boxAt = ({ x, y }: DOMPoint): DOMRect => {
      const left = clamp(x - picture.x - width / 2, picture.width - width);
      return new DOMRect(left, clamp(y - picture.y - height / 2, picture.height - height), width, height);
    };
    const way = [boxAt(start), boxAt(halfway(start, stop)), boxAt(stop)] as const;
    const towardsMiddle = way[1].y < picture.height / 2 ? LABEL_STEP_PX : -LABEL_STEP_PX;
    while (placed.some((other) => way.some((box, at) => overlap(box, other[at]))))
      for (const box of way) box.y += towardsMiddle;
    placed.push([...way]);
    return [`${way[0].x}px ${way[0].y}px`, `${way[2].x}px ${way[2].y}px`];
  };
}

/** From centre to centre, or straight up or down at the narrower card. Messages to cards of one width travel side by side. */
function route(from: DOMRect, to: DOMRect, index: number, count: number): [DOMPoint, DOMPoint] {
  const centre = ({ x, y, width, height }: DOMRect): DOMPoint => new DOMPoint(x + width / 2, y + height / 2);
  const [start, end] = [centre(from), centre(to)];
  if (from.right <= to.left || to.right <= from.left) return [start, end];
  const [narrow, wide] = from.width < to.width ? [from, to] : [to, from];
  const spread = narrow.width > wide.width / 2 ? Math.min(SPREAD_PX, narrow.width / count) : 0;
  start.x = end.x = centre(narrow).x + (index - (count - 1) / 2) * spread;
  return [start, end];
}
