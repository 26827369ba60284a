// Draws the messages that travel between the cards during a step's animation. Each is an arrow with a label that moves
// along it. `traffic` renders the elements, and `moveTraffic` then measures the cards and starts the animations.
//
// An interval (`ShotInterval`) is a stretch of the animation that shows either a set of messages or a wait. A route has
// a `line`, which is the whole arrow, and a `way`, which is the part along which the label moves.

import { html, nothing, type TemplateResult } from "lit";
import { keyed } from "lit/directives/keyed.js";

import type { CellText, RecordView, ShotMessage } from "../../engine/index.js";
import { fillGauge } from "./gauge.js";
import { keyClass } from "./keys.js";
import { columnsOf, shortLabel } from "./labels.js";
import { route, travel, type End } from "./routes.js";
import { shape, shapesIn } from "./shapes.js";
import { fails, type ShotInterval } from "./step-animation.js";

/** A message travels for this fraction of its interval, and then stays to be seen. */
const TRAVEL = { usual: 0.85, failed: 0.45 };
/** The longest label, in monospace columns, that fits into the space beside the brokers on a phone. */
const LANE_COLUMNS = 3;
const ARROWHEAD_PX = 5;

/** The class that gives a message its colour. */
export function messageClass(message: ShotMessage): string {
  if (message.isBackground) return "background";
  if (fails(message)) return "failed";
  return message.isResponse ? "response" : "";
}

/** What a message without records shows instead. */
function symbolOf(message: ShotMessage): string {
  if (fails(message)) return "✕";
  return message.isResponse && !message.isBackground ? "✓" : "";
}

/** The messages of an interval, without their geometry. `moveTraffic` adds that after the render. */
export function traffic(shotInterval: ShotInterval | undefined, cells: CellText, keys: string[]): unknown {
  if (!shotInterval) return nothing;

  const chip = (record: RecordView): TemplateResult => {
    const text = shortLabel(record, cells);
    const width = columnsOf(text) > LANE_COLUMNS ? "wide" : "";
    return html`<span class="chip ${keyClass(record, { keys })} ${width}">${text}</span>`;
  };

  const label = (message: ShotMessage): TemplateResult => {
    // The response to a Produce request acknowledges its records, and does not carry them.
    const isAcknowledgement = message.isResponse && message.api === "Produce";
    const carried = fails(message) || isAcknowledgement ? [] : message.records;
    const more = message.moreRecords > 0 ? html`<span>+${message.moreRecords}</span>` : nothing;
    const suffix = carried.length > 0 ? more : symbolOf(message);
    return html`<svg class="path ${messageClass(message)}"><path /></svg>
      <p class="moving ${messageClass(message)}">${carried.map(chip)} ${suffix}</p>`;
  };

  const content = html`<div class="traffic" aria-hidden="true">${shotInterval.messages?.map(label)}</div>`;
  return keyed(shotInterval, content);
}

/** Starts the motion of the messages, or of the timer of a wait. */
export function moveTraffic(root: ParentNode, { messages = [], wait, ms }: ShotInterval): Animation[] {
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
    const from = endOf(root, message.from, message);
    const to = endOf(root, message.to, message);
    const size = labels[index]?.getBoundingClientRect();
    return from && to && size ? { ...route(from, to, brokers, sides), size } : undefined;
  });

  return messages.flatMap((message, index) => {
    const measured = routes[index];
    const label = labels[index];
    if (!measured || !label) return [];

    const { line, way, size } = measured;
    paths[index]?.setAttribute("d", arrow(line.map(({ x, y }) => new DOMPoint(x - origin.x, y - origin.y))));
    return label.animate(keyframesOf(message, way, size, origin), timing);
  });
}

/** The keyframes that move a message's label, of this size, along its way. */
function keyframesOf(message: ShotMessage, way: DOMPoint[], size: DOMRect, origin: DOMRect): Keyframe[] {
  const stops = travel(way, size);
  // A lost message stops at the last corner of its route, and never reaches the card.
  if (message.isLost) stops.pop();

  const travelTime = fails(message) ? TRAVEL.failed : TRAVEL.usual;
  // A stop's `share` is the fraction of the whole way that lies before it.
  // The offset of a keyframe is proportional to the distance. The last stop is reached at `travelTime`.
  const timePerShare = travelTime / (stops.at(-1)?.share || 1);
  const keyframes = stops.map(({ point, share }) => {
    const left = Math.max(0, point.x - origin.x - size.width / 2);
    const top = point.y - origin.y - size.height / 2;
    return { opacity: 1, translate: `${left}px ${top}px`, offset: share * timePerShare };
  });
  return [...keyframes, { ...keyframes.at(-1), offset: 1 }];
}

/** The path data of an arrow through these points. Its last segment must be horizontal or vertical. */
function arrow(points: DOMPoint[]): string {
  const [end = new DOMPoint(), before = end] = points.toReversed();
  // (dx, dy) points back along the last segment. The two barbs end that far back, and as far to either side.
  const dx = ARROWHEAD_PX * Math.sign(before.x - end.x);
  const dy = ARROWHEAD_PX * Math.sign(before.y - end.y);
  const head = `M${end.x + dx + dy} ${end.y + dy + dx}L${end.x} ${end.y}L${end.x + dx - dy} ${end.y + dy - dx}`;
  return `M${points.map(({ x, y }) => `${x} ${y}`).join("L")}${head}`;
}

/** Measures the card at one end of a message. Returns undefined if that card is not drawn. */
function endOf(root: ParentNode, name: string, { records }: ShotMessage): End | undefined {
  const [card] = shapesIn(root, shape.card(name));
  if (!card) return undefined;

  // A message whose records are all of one partition points at that partition's log.
  const [partition, ...others] = new Set(
    records.map((record) => record.partition && shape.partition(record.partition)),
  );
  const log = partition && others.length === 0 ? shapesIn(card, partition)[0] : undefined;
  const { y, height } = (log ?? card).getBoundingClientRect();

  const side = card.closest(".side");
  return {
    card: card.getBoundingClientRect(),
    y: y + height / 2,
    side: side?.getBoundingClientRect(),
    isInStack: (side?.querySelectorAll(".client").length ?? 0) > 1,
  };
}
