// Places the arrows and labels of the sequence diagram. The vertical axis shows order, not duration.
//
// - A lane is the vertical line of one client or node, and is identified by its index. Clients that are never active at
//   the same time may share a column.
// - An entry (entries.ts) is the send of a frame, its arrival, or a series of marks, which are changes of a lane's
//   state. A frame is drawn as an arrow. A series of marks (`MarkRun`) is drawn as a note, which is a labelled dot.
//
// The entries are placed one after another, from top to bottom. Each goes as high as it can without rising above the
// previous entry or touching an earlier label. So no label overlaps another, and none is dropped. To find that height,
// the width is divided into narrow cells, and `Placer` records for each cell how far down it is occupied. y grows
// downwards.

import type { FrameView } from "../../engine/index.js";
import type { MarkRun } from "../../messages/mark-captions.js";
import { outcomeAt } from "../frame/frame-text.js";
import type { Column } from "./columns.js";
import { isSlow, type Entry } from "./entries.js";
import type { Font } from "./text.js";

/** The height of a line of text, which is at least that of its bounding box in a CJK font. */
export const LINE_PX = 17;
export const GAP_BAND_PX = 18;
/** A pause at least this long is drawn as a band that states its length. */
const GAP_US = 250_000;
/** How far an arrow drops if nothing overtakes it. */
const SLOPE_PX = 6;
/** The distance between a lane and its labels. */
const LABEL_GAP_PX = 9;
/** A label is wrapped only on a side with this much room. */
const MIN_WRAP_PX = 110;
/** The least distance from a label to the diagram's edge, or to a label beside it. */
const EDGE_PX = 3;
/** The vertical space that is left above and below things. */
const SPACE_PX = {
  aboveNow: 8,
  aboveBand: 5,
  belowBand: 3,
  afterShortPause: 2,
  aboveName: 4,
  /** Between an arrow's start and the previous thing on the sender's lane. */
  aboveSend: 4,
  aboveArrowLine: 3,
  aboveArrival: 5,
  /** For the cross or dot that ends an arrow whose frame was not delivered. */
  belowUndelivered: 5,
};
/** The part of an arrow at each end that does not count as occupied, so that a lane's dots can stand there. */
const ARROW_END_PX = 6;
/** Two ticks of the time axis are at least this far apart, in time and in pixels. */
const TICK_DISTANCE = { us: 1_000, px: 36 };
/** Half the width of a dot on a lane. */
const DOT_PX = 3;
/** The resolution at which occupied space is tracked. */
const CELL_PX = 2;

export interface Label {
  /** The left edge. */
  x: number;
  /** The middle of the first line. */
  y: number;
  width: number;
  lines: string[];
  alignEnd: boolean;
}

export interface Arrow {
  frame: FrameView;
  x1: number;
  y1: number;
  x2: number;
  y2: number;
  label: Label;
}

export interface Layout {
  arrows: Arrow[];
  /** The dots and labels of marks. */
  notes: { run: MarkRun; x: number; y: number; label: Label }[];
  /** The lane that is drawn first in each shared column. */
  firstLanes: number[];
  /** The name of a client, where it takes over a shared column from another. */
  names: { lane: number; label: Label }[];
  /** The bands that stand for long pauses. */
  gaps: { y: number; lengthUs: number }[];
  /** The labels of the time axis. */
  ticks: { us: number; y: number }[];
  /** Every entry's time and place, ascending in both. */
  points: { us: number; lane: number; y: number }[];
  /** The y of the line that marks the current time. */
  nowY: number;
}

export interface LayoutOptions {
  columns: Column[];
  /** Labels stay between the x coordinates `left` and `right`. */
  left: number;
  right: number;
  nowUs: number;
  font: Font;
  nameFont: Font;
  frameLabel: (frame: FrameView) => string;
  markLabel: (run: MarkRun) => string;
  laneName: (lane: number) => string;
}

/** The space between two x coordinates. */
interface Span {
  from: number;
  to: number;
}

const FULL_WIDTH: Span = { from: 0, to: Infinity };

/** A possible place for a note's label, on one side of its lane. */
interface NotePlacement extends Label {
  /** The space that the label and its dot occupy. */
  span: Span;
  bottom: number;
  /** Lower is better. */
  cost: number;
}

export function layOut(entries: Entry[], options: LayoutOptions): Layout {
  return new Placer(options).place(entries);
}

class Placer {
  readonly #options: LayoutOptions;
  readonly #layout: Layout = {
    arrows: [],
    notes: [],
    firstLanes: [],
    names: [],
    gaps: [],
    ticks: [],
    points: [],
    nowY: 0,
  };
  /** For each horizontal cell, the y down to which it is occupied. */
  readonly #occupied: Float64Array;
  /** The y of the last thing drawn on each lane. */
  readonly #laneY = new Map<number, number>();
  /** The lane that was last drawn in each column. */
  readonly #lastLanes = new Map<Column, number>();
  /** The arrow of each frame that has been sent, so that its arrival can find it. */
  readonly #arrows = new Map<FrameView, Arrow>();
  /** The y of the previous entry. */
  #y = LINE_PX / 2;

  constructor(options: LayoutOptions) {
    this.#options = options;
    this.#occupied = new Float64Array(Math.ceil(options.right / CELL_PX) + 1).fill(EDGE_PX);
  }

  place(entries: Entry[]): Layout {
    const { nowUs } = this.#options;
    const layout = this.#layout;
    const hasArrivalEntry = new Set(entries.flatMap((entry) => (entry.kind === "arrival" ? [entry.frame] : [])));

    let previousUs = entries[0]?.us ?? nowUs;
    for (const entry of entries) {
      this.#advance(entry.us - previousUs);
      previousUs = entry.us;
      this.#takeColumn(entry.lane);

      if (entry.kind === "marks") this.#placeNote(entry.run, entry.lane);
      else if (entry.kind === "send") this.#placeSend(entry.frame, { arrivesLater: hasArrivalEntry.has(entry.frame) });
      else this.#placeArrival(entry.frame);

      this.#laneY.set(entry.lane, this.#y);
      layout.points.push({ us: entry.us, lane: entry.lane, y: this.#y });
      this.#tick(entry.us);
    }

    this.#advance(nowUs - previousUs);
    layout.nowY = Math.max(this.#y + LINE_PX, this.#bottom(FULL_WIDTH) + SPACE_PX.aboveNow);
    this.#extendSlowArrows();
    return layout;
  }

  /** Lets the arrow of each slow frame that is still on its way reach down to the present. */
  #extendSlowArrows(): void {
    for (const arrow of this.#layout.arrows) {
      const { frame } = arrow;
      const isInFlight = outcomeAt(frame, this.#options.nowUs) === "in-flight";
      const willBeLost = frame.outcome === "lost";
      if (isInFlight && !willBeLost && isSlow(frame)) arrow.y2 = this.#layout.nowY;
    }
  }

  /** Adds a tick to the time axis, unless the previous one is too near. */
  #tick(us: number): void {
    const { ticks } = this.#layout;
    const previous = ticks.at(-1);
    const isApart = !previous || (us - previous.us >= TICK_DISTANCE.us && this.#y - previous.y >= TICK_DISTANCE.px);
    if (isApart) ticks.push({ us, y: this.#y });
  }

  /** Moves down for time that has passed: by a band for a long pause, and otherwise a little. */
  #advance(elapsedUs: number): void {
    if (elapsedUs >= GAP_US) {
      const y = Math.max(this.#y, this.#bottom(FULL_WIDTH)) + SPACE_PX.aboveBand;
      this.#layout.gaps.push({ y, lengthUs: elapsedUs });
      this.#y = y + GAP_BAND_PX + SPACE_PX.belowBand;
      this.#occupy(FULL_WIDTH, this.#y);
    } else if (elapsedUs > 0) {
      this.#y += SPACE_PX.afterShortPause;
    }
  }

  /** Writes the lane's name if it shares a column and another lane was drawn there last. */
  #takeColumn(lane: number): void {
    const { columns, nameFont, laneName, left, right } = this.#options;
    const column = columns.find(({ lanes }) => lanes.includes(lane));
    if (!column || column.lanes.length === 1 || this.#lastLanes.get(column) === lane) return;

    const isFirst = !this.#lastLanes.has(column);
    this.#lastLanes.set(column, lane);
    // The first lane needs no name here, because the column's heading shows it.
    if (isFirst) {
      this.#layout.firstLanes.push(lane);
      return;
    }

    const lines = nameFont.wrap(laneName(lane), right - left - 2 * EDGE_PX);
    const width = Math.max(...lines.map((line) => nameFont.width(line)));
    const x = this.#clamp(column.x - width / 2, width);
    const span = { from: x, to: x + width };
    const top = Math.max(this.#y, this.#bottom(span)) + SPACE_PX.aboveName;

    this.#layout.names.push({ lane, label: { x, y: top + LINE_PX / 2, width, lines, alignEnd: false } });
    this.#y = top + lines.length * LINE_PX;
    this.#occupy(span, this.#y);
  }

  /** Places a dot on the lane, with its label on the side where that ends higher. */
  #placeNote(run: MarkRun, lane: number): void {
    const x = this.#x(lane);
    const text = this.#options.markLabel(run);

    // The label goes to the left of the first column, and to the right of any other. The opposite side is used only if
    // it is better by more than half a line.
    const isFirst = x === this.#options.columns[0]?.x;
    const usual = this.#noteOnSide(text, lane, isFirst ? "left" : "right");
    const opposite = this.#noteOnSide(text, lane, isFirst ? "right" : "left");
    const label = opposite.cost + LINE_PX / 2 < usual.cost ? opposite : usual;

    this.#layout.notes.push({ run, x, y: label.y, label });
    this.#occupy(label.span, label.bottom);
    this.#y = label.y;
  }

  /** Where a note's label would be on one side of its lane. This changes nothing. */
  #noteOnSide(text: string, lane: number, side: "left" | "right"): NotePlacement {
    const { font, left, right } = this.#options;
    const laneX = this.#x(lane);
    const isLeft = side === "left";

    const room = (isLeft ? laneX - left : right - laneX) - LABEL_GAP_PX - EDGE_PX;
    const lines = font.wrap(text, room);
    const width = Math.max(...lines.map((line) => font.width(line)));

    const x = isLeft ? laneX - LABEL_GAP_PX - width : laneX + LABEL_GAP_PX;
    const span = isLeft ? { from: x - EDGE_PX, to: laneX + DOT_PX } : { from: laneX - DOT_PX, to: x + width + EDGE_PX };
    const y = Math.max(this.#y, this.#laneY.get(lane) ?? 0, this.#bottom(span) + LINE_PX / 2);
    const bottom = y + (lines.length - 0.5) * LINE_PX;

    // The cost is the label's bottom, in which each further line counts twice. So a label is wrapped only if that lets
    // it start much higher. A side that is too narrow for the label has an infinite cost.
    const isCramped = width > room || (lines.length > 1 && room < MIN_WRAP_PX);
    const cost = isCramped ? Infinity : bottom + (lines.length - 1) * LINE_PX;
    return { x, y, width, lines, alignEnd: isLeft, span, bottom, cost };
  }

  /**
   * Places an arrow, with its label above its start. The arrow of a frame that is lost or still in flight ends half a
   * column before its target. With `arrivesLater`, `#placeArrival` will move the arrow's end further down.
   */
  #placeSend(frame: FrameView, { arrivesLater }: { arrivesLater: boolean }): void {
    this.#takeColumn(frame.to);

    const x1 = this.#x(frame.from);
    const targetX = this.#x(frame.to);
    const isDelivered = outcomeAt(frame, this.#options.nowUs) === "delivered";
    const x2 = isDelivered ? targetX : targetX - Math.sign(targetX - x1) * this.#halfColumn;
    const lineSpan = arrowSpan(x1, targetX);

    const label = this.#arrowLabel(frame, x1, targetX);
    const labelSpan = { from: label.x - EDGE_PX, to: label.x + label.width + EDGE_PX };
    const labelHeight = label.lines.length * LINE_PX;

    // The arrow starts below the previous entry and the last things on its two lanes, where it and its label have room.
    const belowSender = (this.#laneY.get(frame.from) ?? 0) + SPACE_PX.aboveSend;
    const belowReceiver = arrivesLater ? 0 : (this.#laneY.get(frame.to) ?? 0);
    const roomForLabel = this.#bottom(labelSpan) + labelHeight;
    const roomForLine = this.#bottom(lineSpan) + SPACE_PX.aboveArrowLine;
    const y1 = Math.max(this.#y, belowSender, belowReceiver, roomForLabel, roomForLine);
    const y2 = y1 + SLOPE_PX;

    const arrow = { frame, x1, y1, x2, y2, label: { ...label, y: y1 - labelHeight + LINE_PX / 2 } };
    this.#layout.arrows.push(arrow);
    this.#arrows.set(frame, arrow);

    this.#occupy(labelSpan, y1);
    this.#occupy(lineSpan, isDelivered ? y2 : y2 + SPACE_PX.belowUndelivered);
    if (isDelivered && !arrivesLater) this.#laneY.set(frame.to, y2);
    this.#y = y1;
  }

  /** An arrow's label, without its y. It begins at the sender's lane, and extends towards the receiver's. */
  #arrowLabel(frame: FrameView, senderX: number, targetX: number): Omit<Label, "y"> {
    const { font, left, right, frameLabel } = this.#options;
    const lines = font.wrap(frameLabel(frame), right - left - 2 * EDGE_PX);
    const width = Math.max(...lines.map((line) => font.width(line)));

    const pointsLeft = targetX < senderX;
    const x = this.#clamp(pointsLeft ? senderX - LABEL_GAP_PX - width : senderX + LABEL_GAP_PX, width);
    return { x, width, lines, alignEnd: pointsLeft };
  }

  /** Moves the end of a frame's arrow below everything that the receiver has done since the frame was sent. */
  #placeArrival(frame: FrameView): void {
    const arrow = this.#arrows.get(frame);
    if (!arrow) return;

    const { x1, x2 } = arrow;
    const tipSpan = { from: x2 - DOT_PX, to: x2 + DOT_PX };
    const receiverBottom = Math.max(this.#laneY.get(frame.to) ?? 0, this.#bottom(tipSpan));
    this.#y = Math.max(this.#y, arrow.y2, receiverBottom + SPACE_PX.aboveArrival);
    arrow.y2 = this.#y;
    this.#occupy(arrowSpan(x1, x2), arrow.y2);
  }

  /** Half the distance between two columns, which are evenly spaced. */
  get #halfColumn(): number {
    const [first, second] = this.#options.columns;
    return first && second ? (second.x - first.x) / 2 : 0;
  }

  #x(lane: number): number {
    return this.#options.columns.find(({ lanes }) => lanes.includes(lane))?.x ?? 0;
  }

  /** The left edge nearest to `x` at which a label of this width is inside the diagram. */
  #clamp(x: number, width: number): number {
    return Math.max(this.#options.left + EDGE_PX, Math.min(x, this.#options.right - EDGE_PX - width));
  }

  #cells({ from, to }: Span): Float64Array {
    return this.#occupied.subarray(Math.max(0, Math.floor(from / CELL_PX)), Math.ceil(to / CELL_PX));
  }

  /** The y down to which a span is occupied. */
  #bottom(span: Span): number {
    return this.#cells(span).reduce((lowest, y) => Math.max(lowest, y), 0);
  }

  #occupy(span: Span, bottom: number): void {
    const cells = this.#cells(span);
    for (let index = 0; index < cells.length; index++) cells[index] = Math.max(cells[index] ?? 0, bottom);
  }
}

/** The space that an arrow between two x coordinates occupies. */
function arrowSpan(x1: number, x2: number): Span {
  return { from: Math.min(x1, x2) + ARROW_END_PX, to: Math.max(x1, x2) - ARROW_END_PX };
}
