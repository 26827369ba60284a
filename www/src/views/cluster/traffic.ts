// What is drawn between the cards from one scene to the next: messages on their way.

import { html, nothing, type TemplateResult } from "lit";
import { keyed } from "lit/directives/keyed.js";

import type { CellText, RecordView, ShotMessage } from "../../engine/index.js";
import { fillGauge } from "./gauge.js";
import { keyClass } from "./keys.js";
import { columnsOf, shortLabel } from "./labels.js";
import { route, travel, type End } from "./routes.js";
import { shape, shapesIn } from "./shapes.js";
import { fails, type Phase } from "./step-animation.js";

/** Of its phase, a message travels for this part, and then stays to be seen. */
const TRAVEL = { usual: 0.85, failed: 0.45 };
/** Of a label that fits the lane beside the brokers on a phone. */
const LANE_COLUMNS = 3;

/** The classes that give a message its colour. */
export function messageClass(message: ShotMessage): string {
  return message.isBackground ? "background" : fails(message) ? "failed" : message.isResponse ? "response" : "";
}

export function traffic(phase: Phase | undefined, cells: CellText, keys: string[]): unknown {
  if (!phase) return nothing;
  const chip = (record: RecordView): TemplateResult => {
    const text = shortLabel(record, cells);
    const width = columnsOf(text) > LANE_COLUMNS ? "wide" : "";
    return html`<span class="chip ${keyClass(record, { keys })} ${width}">${text}</span>`;
  };
  const label = (message: ShotMessage): TemplateResult => {
    // The response to a Produce request acknowledges its records, and does not carry them.
    const carried = fails(message) || (message.isResponse && message.api === "Produce") ? [] : message.records;
    const symbol = fails(message) ? "✕" : message.isResponse && !message.isBackground ? "✓" : "";
    const more = message.moreRecords > 0 ? html`<span>+${message.moreRecords}</span>` : nothing;
    return html`<svg class="path ${messageClass(message)}"><path /></svg>
      <p class="moving ${messageClass(message)}">${carried.map(chip)} ${carried.length > 0 ? more : symbol}</p>`;
  };
  const content = html`<div class="traffic" aria-hidden="true">${phase.messages?.map(label)}</div>`;
  return keyed(phase, content);
}

/** Starts the motion of the messages, or of the timer of a wait. */
export function moveTraffic(root: ParentNode, { messages = [], wait, ms }: Phase): Animation[] {
  const layer = root.querySelector(".traffic");
  const column = root.querySelector(".brokers");
  const timing = { duration: ms, fill: "both" } as const;
  const timer = root.querySelector(".timer");
  if (timer && wait) return [timer.animate({ scale: ["0 1", "1 1"] }, timing), ...fillGauge(root, wait, ms)];
  if (!layer || !column) return [];

  const origin = layer.getBoundingClientRect();
  const brokers = column.getBoundingClientRect();
  const sides = [...root.querySelectorAll(".side")].map((side) => side.getBoundingClientRect());
  const paths = layer.querySelectorAll(".path path");
  const labels = layer.querySelectorAll(".moving");
  // All positions are read before the first path changes.
  const routes = messages.map((message, index) => {
    const [from, to] = [message.from, message.to].map((name) => endOf(root, name, message));
    const size = labels[index]?.getBoundingClientRect();
    return from && to && size && { ...route(from, to, brokers, sides), size };
  });
  return messages.flatMap((message, index) => {
    const found = routes[index];
    const label = labels[index];
    if (!found || !label) return [];
    const { line, way, size } = found;
    paths[index]?.setAttribute("d", arrow(line.map(({ x, y }) => new DOMPoint(x - origin.x, y - origin.y))));
    // A lost message ends before its last turn.
    const stops = travel(way, size).slice(0, message.isLost ? -1 : undefined);
    const part = (fails(message) ? TRAVEL.failed : TRAVEL.usual) / (stops.at(-1)?.share || 1);
    const frames = stops.map(({ point, share }) => ({
      opacity: 1,
      translate: `${Math.max(0, point.x - origin.x - size.width / 2)}px ${point.y - origin.y - size.height / 2}px`,
      offset: share * part,
    }));
    return label.animate([...frames, { ...frames.at(-1), offset: 1 }], timing);
  });
}

/** Its last segment is horizontal or vertical. */
function arrow(points: DOMPoint[]): string {
  const [end = new DOMPoint(), before = end] = points.toReversed();
  const dx = 5 * Math.sign(before.x - end.x);
  const dy = 5 * Math.sign(before.y - end.y);
  const head = `M${end.x + dx + dy} ${end.y + dy + dx}L${end.x} ${end.y}L${end.x + dx - dy} ${end.y + dy - dx}`;
  return `M${points.map(({ x, y }) => `${x} ${y}`).join("L")}${head}`;
}

function endOf(root: ParentNode, name: string, { records }: ShotMessage): End | undefined {
  const [card] = shapesIn(root, shape.card(name));
  if (!card) return undefined;
  const [only, ...others] = new Set(records.map(({ partition }) => partition && shape.partition(partition)));
  const [log = card] = only && others.length === 0 ? shapesIn(card, only) : [];
  const { y, height } = log.getBoundingClientRect();
  return {
    card: card.getBoundingClientRect(),
    y: y + height / 2,
    side: card.closest(".side")?.getBoundingClientRect(),
    isInStack: (card.closest(".side")?.querySelectorAll(".client").length ?? 0) > 1,
  };
}
