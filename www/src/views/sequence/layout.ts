// Places the arrows and labels of the sequence diagram. The vertical axis shows order, not duration.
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
const EDGE_PX = 3;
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

/** A possible place for a note's label, on one side of its lane. */
interface NotePlacement extends Label {
  /** The space that the label and its dot occupy. */
  from: number;
  to: number;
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
  readonly #owners = new Map<Column, number>();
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
    const arrivesLater = new Set(entries.flatMap((entry) => (entry.kind === "arrival" ? [entry.frame] : [])));

    let previousUs = entries[0]?.us ?? nowUs;
    for (const entry of entries) {
      this.#advance(entry.us - previousUs);
      previousUs = entry.us;
      this.#takeColumn(entry.lane);

      if (entry.kind === "marks") this.#note(entry.run, entry.lane);
      else if (entry.kind === "send") this.#send(entry.frame, arrivesLater.has(entry.frame));
      else this.#arrive(entry.frame);

      this.#laneY.set(entry.lane, this.#y);
      layout.points.push({ us: entry.us, lane: entry.lane, y: this.#y });
      this.#tick(entry.us);
    }

    this.#advance(nowUs - previousUs);
    layout.nowY = Math.max(this.#y + LINE_PX, this.#bottom(0, Infinity) + 8);

    // A slow frame that is still on its way reaches down to the present.
    for (const arrow of layout.arrows) {
      const { frame } = arrow;
      const isInFlight = outcomeAt(frame, nowUs) === "in-flight";
      const willBeLost = frame.outcome === "lost";
      if (isInFlight && !willBeLost && isSlow(frame)) arrow.y2 = layout.nowY;
    }
    return layout;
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
      const y = Math.max(this.#y, this.#bottom(0, Infinity)) + 5;
      this.#layout.gaps.push({ y, lengthUs: elapsedUs });
      this.#y = y + GAP_BAND_PX + 3;
      this.#occupy(0, Infinity, this.#y);
    } else if (elapsedUs > 0) {
      this.#y += 2;
    }
  }

  /** Writes the lane's name if it shares a column and another lane was drawn there last. */
  #takeColumn(lane: number): void {
    const { columns, nameFont, laneName, left, right } = this.#options;
    const column = columns.find(({ lanes }) => lanes.includes(lane));
    if (!column || column.lanes.length === 1 || this.#owners.get(column) === lane) return;

    const isFirst = !this.#owners.has(column);
    this.#owners.set(column, lane);
    // The first lane needs no name here, because the column's heading shows it.
    if (isFirst) {
      this.#layout.firstLanes.push(lane);
      return;
    }

    const lines = nameFont.wrap(laneName(lane), right - left - 2 * EDGE_PX);
    const width = Math.max(...lines.map((line) => nameFont.width(line)));
    const x = this.#clamp(column.x - width / 2, width);
    const top = Math.max(this.#y, this.#bottom(x, x + width)) + 4;

    this.#layout.names.push({ lane, label: { x, y: top + LINE_PX / 2, width, lines, alignEnd: false } });
    this.#y = top + lines.length * LINE_PX;
    this.#occupy(x, x + width, this.#y);
  }

  /** Places a dot on the lane, with its label on the side where that ends higher. */
  #note(run: MarkRun, lane: number): void {
    const x = this.#x(lane);
    const text = this.#options.markLabel(run);

    // The label goes to the left of the first column, and to the right of any other. The opposite side is used only if
    // it is better by more than half a line.
    const isFirst = x === this.#options.columns[0]?.x;
    const outer = this.#notePlacement(text, lane, isFirst ? "left" : "right");
    const inner = this.#notePlacement(text, lane, isFirst ? "right" : "left");
    const label = inner.cost + LINE_PX / 2 < outer.cost ? inner : outer;

    this.#layout.notes.push({ run, x, y: label.y, label });
    this.#occupy(label.from, label.to, label.bottom);
    this.#y = label.y;
  }

  #notePlacement(text: string, lane: number, side: "left" | "right"): NotePlacement {
    const { font, left, right } = this.#options;
    const laneX = this.#x(lane);
    const isLeft = side === "left";

    const room = (isLeft ? laneX - left : right - laneX) - LABEL_GAP_PX - EDGE_PX;
    const lines = font.wrap(text, room);
    const width = Math.max(...lines.map((line) => font.width(line)));

    const x = isLeft ? laneX - LABEL_GAP_PX - width : laneX + LABEL_GAP_PX;
    const from = isLeft ? x - EDGE_PX : laneX - DOT_PX;
    const to = isLeft ? laneX + DOT_PX : x + width + EDGE_PX;
    const y = Math.max(this.#y, this.#laneY.get(lane) ?? 0, this.#bottom(from, to) + LINE_PX / 2);
    const bottom = y + (lines.length - 0.5) * LINE_PX;

    // The cost is the label's bottom, in which each further line counts twice. So a label is wrapped only if that lets
    // it start much higher. A side that is too narrow for the label has an infinite cost.
    const isCramped = width > room || (lines.length > 1 && room < MIN_WRAP_PX);
    const cost = isCramped ? Infinity : bottom + (lines.length - 1) * LINE_PX;
    return { x, y, width, lines, alignEnd: isLeft, from, to, bottom, cost };
  }

  /**
   * Places an arrow, with its label above its start. The arrow of a frame that is lost or still in flight ends half a
   * column before its target. With `arrivesLater`, `#arrive` will move the arrow's end further down.
   */
  #send(frame: FrameView, arrivesLater: boolean): void {
    const { columns, font, left, right, frameLabel, nowUs } = this.#options;
    this.#takeColumn(frame.to);

    const x1 = this.#x(frame.from);
    const target = this.#x(frame.to);
    const isDelivered = outcomeAt(frame, nowUs) === "delivered";
    const [first, second] = columns;
    const halfColumn = first && second ? (second.x - first.x) / 2 : 0;
    const x2 = isDelivered ? target : target - Math.sign(target - x1) * halfColumn;

    const lines = font.wrap(frameLabel(frame), right - left - 2 * EDGE_PX);
    const width = Math.max(...lines.map((line) => font.width(line)));
    const alignEnd = target < x1;
    const x = this.#clamp(alignEnd ? x1 - LABEL_GAP_PX - width : x1 + LABEL_GAP_PX, width);
    const height = lines.length * LINE_PX;

    // The arrow starts below the previous entry and the last things on its two lanes, where it and its label have room.
    const [from, to] = span(x1, target);
    const belowSender = (this.#laneY.get(frame.from) ?? 0) + 4;
    const belowReceiver = arrivesLater ? 0 : (this.#laneY.get(frame.to) ?? 0);
    const roomForLabel = this.#bottom(x - EDGE_PX, x + width + EDGE_PX) + height;
    const roomForLine = this.#bottom(from, to) + 3;
    const y1 = Math.max(this.#y, belowSender, belowReceiver, roomForLabel, roomForLine);

    const y2 = y1 + SLOPE_PX;
    const arrow = { frame, x1, y1, x2, y2, label: { x, y: y1 - height + LINE_PX / 2, width, lines, alignEnd } };

    this.#layout.arrows.push(arrow);
    this.#arrows.set(frame, arrow);

    this.#occupy(x - EDGE_PX, x + width + EDGE_PX, y1);
    // An arrow that is not delivered ends in a cross or a dot, which reaches further down.
    this.#occupy(from, to, isDelivered ? y2 : y2 + 5);
    if (isDelivered && !arrivesLater) this.#laneY.set(frame.to, y2);
    this.#y = y1;
  }

  /** Moves the end of a frame's arrow below everything that the receiver has done since the frame was sent. */
  #arrive(frame: FrameView): void {
    const arrow = this.#arrows.get(frame);
    if (!arrow) return;

    const { x1, x2 } = arrow;
    const below = Math.max(this.#laneY.get(frame.to) ?? 0, this.#bottom(x2 - DOT_PX, x2 + DOT_PX));
    this.#y = Math.max(this.#y, arrow.y2, below + 5);
    arrow.y2 = this.#y;
    this.#occupy(...span(x1, x2), arrow.y2);
  }

  #x(lane: number): number {
    return this.#options.columns.find(({ lanes }) => lanes.includes(lane))?.x ?? 0;
  }

  #clamp(x: number, width: number): number {
    return Math.max(this.#options.left + EDGE_PX, Math.min(x, this.#options.right - EDGE_PX - width));
  }

  #cells(from: number, to: number): Float64Array {
    return this.#occupied.subarray(Math.max(0, Math.floor(from / CELL_PX)), Math.ceil(to / CELL_PX));
  }

  /** The y down to which the space between the x coordinates `from` and `to` is occupied. */
  #bottom(from: number, to: number): number {
    return this.#cells(from, to).reduce((lowest, y) => Math.max(lowest, y), 0);
  }

  #occupy(from: number, to: number, bottom: number): void {
    const cells = this.#cells(from, to);
    for (let index = 0; index < cells.length; index++) cells[index] = Math.max(cells[index] ?? 0, bottom);
  }
}

/** The space between two lanes, without the lanes' dots. */
function span(x1: number, x2: number): [from: number, to: number] {
  return [Math.min(x1, x2) + 6, Math.max(x1, x2) - 6];
}
