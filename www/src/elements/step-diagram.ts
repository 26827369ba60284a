// The space-time diagram: time runs down, one lane per node, an arrow per frame, a lost one ends half-way in a cross.
// In: one view and the run's scale. Out: the frame that the reader chooses. Draws only; where an instant lies is Scale's.

import { LitElement, html, nothing, svg, type PropertyValues, type SVGTemplateResult, type TemplateResult } from "lit";
import { customElement, property, state } from "lit/decorators.js";
import { repeat } from "lit/directives/repeat.js";

import { columnsOf, type Column } from "../columns.js";
import { command } from "../commands.js";
import { frameLabel, frameSentence, frameShortLabel, laneName, markSentence } from "../describe.js";
import { FrameKind, Outcome, type Frame, type Meta, type Outage, type View } from "../engine.js";
import { seconds, span } from "../format.js";
import type { Messages } from "../messages/index.js";
import { QUIET_US, type Quiet, type Scale } from "../scale.js";
import { Labels, LINE_PX, widthOf, wrapped, type Box, type Spot, type Wanted } from "./labels.js";
import { markLabels, type MarkLabel } from "./mark-labels.js";
import { diagramStyles } from "./step-diagram.css.js";

/** The lane names' height. */
const HEAD_PX = 30;
/** Where "now" stands once the diagram scrolls, as a share of its height. */
const NOW_SHARE = 0.84;
/** Instants above the upper edge that still reach into the window: labels and long arrows. */
const MARGIN_PX = 160;
/** A lost frame is drawn as far as it would have flown in this time; then it waits, unread, for its loss. */
const LOST_FLIGHT_US = 500;
/** A label may be so much wider than its arrow. */
const LABEL_OVER_PX = 20;
/** Between a lane and a label of its own. */
const LABEL_GAP_PX = 9;
/** Between the names of two lanes. */
const NAME_GAP_PX = 4;
/** A quiet stretch is drawn so far below the beat that begins it: a label of two lines has room. */
const QUIET_AFTER_PX = 27;
/** Below this width the axis of instants gives way. */
const AXIS_FROM_PX = 560;
/** And below this one the letters are smaller. */
const SMALL_BELOW_PX = 420;
const AXIS_PX = 64;
const QUIET_PX = 22;
/** What can be said of a lane's turn, and of frames, by how much it matters when there is no room for everything. */
const WEIGHT = { name: 6, alarm: 5, turn: 4, lost: 3, mark: 2, data: 2, frame: 1 };
/** Where on its arrow a label may stand, the best place first. */
const SHARES = [0.42, 0.3, 0.6];

@customElement("step-diagram")
export class StepDiagram extends LitElement {
  @property({ attribute: false }) meta!: Meta;
  @property({ attribute: false }) view!: View;
  @property({ attribute: false }) scale!: Scale;
  @property({ attribute: false }) text!: Messages;
  @property({ attribute: false }) selected = -1;
  @property({ type: Boolean }) playing = false;
  @property({ type: Boolean }) fold = true;
  @state() private width = 600;
  @state() private height = 440;
  #columns: Column[] = [];
  #xs = new Map<number, number>();
  #spots = new Labels();
  readonly #observer = new ResizeObserver(([entry]) => {
    if (!entry) return;
    this.width = Math.round(entry.contentRect.width);
    this.height = Math.round(entry.contentRect.height);
    this.#spots = new Labels();
  });

  static override styles = diagramStyles;

  /** The first instant that a view must hold for a diagram that ends at `us`, however tall it is. */
  static fromUs(scale: Scale, us: number): number {
    return scale.toUs(Math.max(0, scale.toY(us) - 1_200));
  }

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    this.#observer.disconnect();
  }

  protected override willUpdate(changed: PropertyValues<this>): void {
    if (changed.has("meta") || changed.has("fold")) this.#columns = columnsOf(this.meta.lanes, this.fold);
    if (changed.has("meta") || changed.has("fold") || changed.has("text")) this.#spots = new Labels();
  }

  protected override firstUpdated(): void {
    const box = this.renderRoot.querySelector(".box");
    if (box) this.#observer.observe(box);
  }

  override render(): TemplateResult {
    const { text, view } = this;
    const chosen = view.frames.some((frame) => frame.id === this.selected);
    return html`<div
      class="box"
      role="listbox"
      tabindex="0"
      aria-label="${text.diagram}. ${text.diagramHelp}"
      aria-busy=${this.playing}
      aria-activedescendant=${chosen ? `frame-${this.selected}` : nothing}
      @keydown=${this.#keys}
    >
      ${this.#picture()} ${this.playing ? nothing : this.#options()}
    </div>`;
  }

  /** What a screen reader meets in place of the picture. */
  #options(): TemplateResult {
    const { meta, view, text } = this;
    return html`<div class="unseen" role="presentation">
      ${repeat(
        view.frames,
        (frame) => frame.id,
        (frame) =>
          html`<div role="option" id="frame-${frame.id}" aria-selected=${frame.id === this.selected}>
            ${frameSentence(meta, frame, view.us, text)}
          </div>`,
      )}
    </div>`;
  }

  #picture(): SVGTemplateResult | TemplateResult {
    this.#lay();
    const { scale, view, height, width } = this;
    const nowY = scale.toY(view.us);
    const top = Math.max(0, nowY - (height - HEAD_PX) * NOW_SHARE);
    const fromUs = scale.toUs(top - MARGIN_PX);
    const frames = view.frames.filter((frame) => frame.endUs >= fromUs);
    const shift = HEAD_PX + 12 - top;
    const bottom = top + height;
    const marks = this.#marks();
    const spots = this.#place(frames, marks, fromUs, top);
    return html`<svg class=${this.#isSmall ? "small" : ""} width=${width} height=${height} aria-hidden="true">
      <g transform="translate(0 ${shift.toFixed(1)})">
        ${this.#axis(fromUs)} ${this.#columns.map((column) => this.#column(column, top, nowY, bottom))}
        ${this.meta.outages.map((outage) => this.#outage(outage, top, nowY))}
        ${scale.quietBetween(fromUs, view.us).map((quiet) => this.#quiet(quiet))}
        <line
          class="now"
          x1=${Math.min(...this.#xs.values())}
          x2=${Math.max(...this.#xs.values())}
          y1=${nowY}
          y2=${nowY}
        />
        ${repeat(
          frames,
          (frame) => frame.id,
          (frame) => this.#frame(frame, nowY, spots.get(frameKey(frame))),
        )}
        ${marks.map((mark) => this.#mark(mark, spots.get(mark.key)))}
        ${[...this.#xs.keys()].map((lane) => written(spots.get(`name ${lane}`), "name"))}
      </g>
      <rect class="head" width=${width} height=${HEAD_PX} />
      ${this.#headings(top)}
    </svg>`;
  }

  get #axisPx(): number {
    return this.width < AXIS_FROM_PX ? 0 : AXIS_PX;
  }

  get #isSmall(): boolean {
    return this.width < SMALL_BELOW_PX;
  }

  /** Where the columns stand, from left to right: labels of the first have the margin to themselves. */
  #lay(): void {
    const axis = this.#axisPx;
    const wide = this.width - axis;
    const between = (least: number, share: number, most: number): number =>
      Math.min(Math.max(least, wide * share), most);
    const crowded = this.#columns.length > 2;
    const left = axis + (crowded ? between(this.#isSmall ? 92 : 108, 0.21, 190) : between(112, 0.27, 190));
    const right = crowded ? between(58, 0.17, 170) : between(112, 0.27, 190);
    const step = (this.width - left - right) / Math.max(1, this.#columns.length - 1);
    this.#xs = new Map(
      this.#columns.flatMap((column, index) => column.map((lane): [number, number] => [lane, left + step * index])),
    );
  }

  #laneX(lane: number): number {
    return this.#xs.get(lane) ?? this.width;
  }

  #axis(fromUs: number): SVGTemplateResult[] {
    if (this.#axisPx === 0) return [];
    return this.scale
      .ticksBetween(fromUs, this.view.us)
      .map((tick) => svg`<text class="tick" x="4" y=${tick.y + 4}>${seconds(tick.us)}</text>`);
  }

  #column(column: Column, top: number, nowY: number, bottom: number): SVGTemplateResult {
    const x = this.#laneX(column[0] ?? 0);
    const turns = column.map((lane) => {
      const [fromY, toY] = this.#turn(lane);
      const [from, to] = [Math.max(fromY, top - 20), Math.min(toY, nowY)];
      return from < to ? svg`<line class="lane" x1=${x} x2=${x} y1=${from} y2=${to} />` : nothing;
    });
    return svg`${turns}<line class="lane ahead" x1=${x} x2=${x} y1=${nowY} y2=${bottom} />`;
  }

  /** From where to where a lane is drawn: a server always, clients that share a column while it is theirs. */
  #turn(lane: number): [fromY: number, toY: number] {
    const column = this.#columns.find((lanes) => lanes.includes(lane)) ?? [];
    const span = this.meta.lanes[lane]?.spans[this.fold ? 1 : 0];
    if (column.length < 2 || !span) return [0, Infinity];
    return [
      lane === column[0] ? 0 : this.scale.toY(span[0]),
      lane === column.at(-1) ? Infinity : this.scale.toY(span[1]),
    ];
  }

  /** Above a column stands whose turn it is at the upper edge; who follows is named where it begins. */
  #headings(top: number): SVGTemplateResult[] {
    const [font, width] = [this.#nameFont, this.width];
    const lanes = this.#columns.map((column) => this.#headed(column, top));
    const xs = lanes.map((lane) => this.#laneX(lane));
    const step = (xs[1] ?? width) - (xs[0] ?? 0);
    const names = lanes.map((lane) => laneName(this.meta, lane, this.text));
    const isServer = lanes.map((lane) => this.meta.lanes[lane]?.kind === "server");
    // Brokers whose names have no room are called by their ids: cut off, all would be called alike.
    const crowded = names.some((name, index) => isServer[index] && widthOf(name, font) > step - NAME_GAP_PX);
    const calls = names.map((name, index) =>
      crowded && isServer[index] ? (this.meta.lanes[lanes[index] ?? 0]?.name ?? "") : name,
    );
    let left = 2;
    return xs.map((x, index) => {
      const next = isServer[index + 1] ? widthOf(calls[index + 1] ?? "", font) / 2 : step / 2;
      const right = index + 1 < xs.length ? x + step - next - NAME_GAP_PX : width - 2;
      const call = cut(calls[index] ?? "", font, right - left);
      const half = widthOf(call, font) / 2;
      const middle = Math.min(Math.max(x, left + half), right - half);
      left = middle + half + NAME_GAP_PX;
      return svg`<text class="name" x=${middle} y="20" text-anchor="middle"><title>${names[index]}</title>${call}</text>`;
    });
  }

  #headed(column: Column, top: number): number {
    const begun = column.filter((lane) => this.#turn(lane)[0] <= this.scale.toY(this.view.us));
    return begun.find((lane) => this.#turn(lane)[1] >= top) ?? begun.at(-1) ?? column[0] ?? 0;
  }

  #outage(outage: Outage, top: number, nowY: number): SVGTemplateResult | typeof nothing {
    const x = this.#laneX(outage.lane);
    const y = (us: number | null): number =>
      us === null ? nowY : Math.min(Math.max(this.scale.toY(us), top - 20), nowY);
    const [dying, dead, start, serving] = [y(outage.dyingUs), y(outage.deadUs), y(outage.startUs), y(outage.servingUs)];
    if (outage.dyingUs > this.view.us) return nothing;
    return svg`<line class="lane-off" x1=${x} x2=${x} y1=${dying} y2=${serving} />
      <line class="lane-dying" x1=${x} x2=${x} y1=${dying} y2=${dead} />
      <line class="lane-dead" x1=${x} x2=${x} y1=${dead} y2=${start} />
      <line class="lane-starting" x1=${x} x2=${x} y1=${start} y2=${serving} />`;
  }

  #quiet(quiet: Quiet): SVGTemplateResult {
    const y = quiet.y + QUIET_AFTER_PX;
    const lasted = Math.min(quiet.toUs, this.view.us) - quiet.fromUs;
    const fade = Math.min(1, (lasted - QUIET_US) / QUIET_US);
    return svg`<g class="quiet" opacity=${fade.toFixed(2)}>
      <rect x="0" width=${this.width} y=${y} height=${QUIET_PX} />
      <path d=${ripple(this.width, y)} /><path d=${ripple(this.width, y + QUIET_PX)} />
      <text x=${this.width / 2} y=${y + 15} text-anchor="middle">${this.text.quiet(span(lasted))}</text>
    </g>`;
  }

  #frame(frame: Frame, nowY: number, spot: Spot | undefined): SVGTemplateResult {
    const arrow = this.#arrow(frame);
    const { x1, y1, x2, y2 } = arrow;
    const flown = y2 <= y1 ? 1 : Math.min(1, (nowY - y1) / (y2 - y1));
    const [hx, hy] = [x1 + (x2 - x1) * flown, y1 + (y2 - y1) * flown];
    const over = frame.endUs <= this.view.us;
    const lost = over && frame.outcome === Outcome.Lost;
    const selected = frame.id === this.selected;
    return svg`<g class="frame ${frameClass(frame)} ${lost ? "lost" : ""} ${selected ? "selected" : ""}"
        @click=${() => command(this, { do: "select-frame", frame: frame.id })}>
      <title>${frameSentence(this.meta, frame, this.view.us, this.text)}</title>
      <line class="hit" x1=${x1} y1=${y1} x2=${hx} y2=${hy} />
      <line class="shaft" x1=${x1} y1=${y1} x2=${hx} y2=${hy} />
      ${lost ? cross(hx, hy) : over ? arrowHead(x1, y1, x2, y2) : svg`<circle cx=${hx} cy=${hy} r="3.5" />`}
      ${
        // It comes into sight as the arrow's head passes it.
        spot ? written(spot, "label", Math.min(1, flown / (Math.abs(spot.x - x1) / Math.abs(x2 - x1)))) : nothing
      }
    </g>`;
  }

  #arrow(frame: Frame): Arrow {
    const lost = frame.outcome === Outcome.Lost;
    const flownUs = lost ? Math.min(frame.endUs, frame.sentUs + LOST_FLIGHT_US) : frame.endUs;
    const [x1, to] = [this.#laneX(frame.from), this.#laneX(frame.to)];
    return { x1, y1: this.scale.toY(frame.sentUs), x2: lost ? (x1 + to) / 2 : to, y2: this.scale.toY(flownUs) };
  }

  #marks(): MarkLabel[] {
    return [...this.#xs.keys()].flatMap((lane) =>
      markLabels(
        this.view.marks.filter((mark) => mark.lane === lane),
        this.scale,
        this.text,
      ),
    );
  }

  #mark(label: MarkLabel, spot: Spot | undefined): SVGTemplateResult {
    const titles = label.marks.map((mark) => markSentence(this.meta, mark, this.text));
    return svg`<g class="mark ${label.alarm ? "alarm" : ""}">
      <title>${titles.join("\n")}</title>
      <circle cx=${this.#laneX(label.lane)} cy=${label.y} r="3" />
      ${written(spot)}
    </g>`;
  }

  /** Finds a spot for everything that wants to be written. */
  #place(frames: Frame[], marks: MarkLabel[], fromUs: number, top: number): Map<string, Spot> {
    const { scale, width } = this;
    const style = getComputedStyle(this);
    const [sans, mono] = ["--_sans", "--_mono"].map((family) => style.getPropertyValue(family));
    const px = this.#isSmall ? 11 : 12;
    const breaks = scale.quietBetween(fromUs, Infinity).filter(({ toUs }) => toUs < Infinity);
    const quiet = breaks.map(({ y }): Box => ({
      left: 0,
      right: width,
      top: y + QUIET_AFTER_PX,
      bottom: y + QUIET_AFTER_PX + QUIET_PX,
    }));
    const wanted = [
      ...this.#columns.flatMap((column) => this.#namesWithin(column, top)),
      ...marks.map((mark) => this.#markWanted(mark, `${px}px ${sans}`)),
      ...frames.map((frame) => this.#frameWanted(frame, `${px - 1}px ${mono}`)),
    ];
    const dots = marks.map(({ key, lane, y }) => ({
      key,
      x1: this.#laneX(lane) - 3,
      x2: this.#laneX(lane) + 3,
      y1: y,
      y2: y,
    }));
    const shafts = [...dots, ...frames.map((frame) => ({ key: frameKey(frame), ...this.#arrow(frame) }))];
    return this.#spots.place(wanted, quiet, shafts, width);
  }

  /** Those whose turn in a column begins within the picture. */
  #namesWithin(column: Column, top: number): Wanted[] {
    const headed = this.#headed(column, top);
    const begun = column.filter((lane) => lane !== headed && column.indexOf(lane) > column.indexOf(headed));
    return begun
      .filter((lane) => this.#turn(lane)[0] <= this.scale.toY(this.view.us))
      .map((lane) => {
        const [x, y, lines] = [this.#laneX(lane), this.#turn(lane)[0], [laneName(this.meta, lane, this.text)]];
        return {
          key: `name ${lane}`,
          font: this.#nameFont,
          weight: WEIGHT.name,
          spots: [
            { x, y: y - 12, anchor: "middle", lines },
            { x: x + LABEL_GAP_PX, y, anchor: "start", lines },
          ],
        };
      });
  }

  /** On the outer side if it is the first column's, else on the right; from its mark down, or up to it. */
  #markWanted(mark: MarkLabel, font: string): Wanted {
    const x = this.#laneX(mark.lane);
    const sides = this.#columns[0]?.includes(mark.lane) ? (["end", "start"] as const) : (["start", "end"] as const);
    const at = sides.map((anchor) => {
      const room = (anchor === "end" ? x - this.#axisPx : this.width - x) - LABEL_GAP_PX - 2;
      const texts = mark.lines.map((line) => wrapped(line, font, room));
      return {
        x: anchor === "end" ? x - LABEL_GAP_PX : x + LABEL_GAP_PX,
        y: mark.y,
        anchor,
        lines: texts.flat(),
        texts,
      };
    });
    return {
      key: mark.key,
      font,
      weight: mark.alarm ? WEIGHT.alarm : mark.turn ? WEIGHT.turn : WEIGHT.mark,
      spots: at.flatMap((spot) => [spot, { ...spot, y: mark.y - LINE_PX * (spot.lines.length - 1) }]),
      shorter: at.map(({ texts: [lines = []], ...spot }) => ({ ...spot, lines })),
    };
  }

  #frameWanted(frame: Frame, font: string): Wanted {
    const { x1, y1, x2, y2 } = this.#arrow(frame);
    const texts = [frameLabel(this.meta, frame, this.text), frameShortLabel(this.meta, frame, this.text)];
    const text = texts.find((label) => label !== "" && widthOf(label, font) <= Math.abs(x2 - x1) + LABEL_OVER_PX);
    const at = (share: number): Spot => ({
      x: x1 + (x2 - x1) * share,
      y: y1 + (y2 - y1) * share - 10,
      anchor: "middle",
      lines: [text ?? ""],
    });
    const isData = frame.firstRecord >= 0 && frame.kind === FrameKind.Request;
    return {
      key: frameKey(frame),
      font,
      weight: frame.outcome === Outcome.Lost ? WEIGHT.lost : isData ? WEIGHT.data : WEIGHT.frame,
      spots: text === undefined ? [] : SHARES.map(at),
    };
  }

  get #nameFont(): string {
    return `600 ${this.#isSmall ? 12 : 13}px ${getComputedStyle(this).getPropertyValue("--_sans")}`;
  }

  #keys(event: KeyboardEvent): void {
    const by = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (by === undefined) return;
    event.preventDefault();
    event.stopPropagation();
    const { frames } = this.view;
    const at = frames.findIndex((frame) => frame.id === this.selected);
    const next = at < 0 ? frames.at(-1) : frames[Math.min(Math.max(at + by, 0), frames.length - 1)];
    if (next) command(this, { do: "select-frame", frame: next.id });
  }
}

/** Where the arrow's shaft goes; a lost one ends half-way. */
interface Arrow {
  x1: number;
  y1: number;
  x2: number;
  y2: number;
}

function frameKey({ id }: Frame): string {
  return `frame ${id}`;
}

/** The lines of a label. */
function written(spot: Spot | undefined, style = "", opacity = 1): SVGTemplateResult | typeof nothing {
  if (!spot) return nothing;
  const { x, y, anchor, lines } = spot;
  return svg`${lines.map(
    (line, index) =>
      svg`<text class=${style} opacity=${opacity.toFixed(2)} x=${x} y=${y + 4 + index * LINE_PX} text-anchor=${anchor}>${line}</text>`,
  )}`;
}

/** As much of a text as has room, with a sign that there is more. */
function cut(text: string, font: string, room: number): string {
  if (widthOf(text, font) <= room) return text;
  const letters = [...text].findIndex((_, end) => widthOf(`${text.slice(0, end + 1)}…`, font) > room);
  return `${text.slice(0, Math.max(1, letters))}…`;
}

const PRODUCE = 0;
const FETCH = 1;

function frameClass(frame: Frame): string {
  if (frame.kind >= FrameKind.Syn) return "conn";
  if (frame.apiKey === PRODUCE) return frame.kind === FrameKind.Request ? "data" : "ack";
  return frame.apiKey === FETCH ? "fetch" : "meta";
}

function cross(x: number, y: number): SVGTemplateResult {
  return svg`<path class="cross" d="M${x - 5.5} ${y - 5.5}l11 11m0-11l-11 11" />`;
}

function arrowHead(x1: number, y1: number, x2: number, y2: number): SVGTemplateResult {
  const length = Math.hypot(x2 - x1, y2 - y1) || 1;
  const [ux, uy] = [(x2 - x1) / length, (y2 - y1) / length];
  const [bx, by] = [x2 - ux * 9, y2 - uy * 9];
  const corner = (side: number): string => `${(bx - uy * 4 * side).toFixed(1)} ${(by + ux * 4 * side).toFixed(1)}`;
  return svg`<path class="tip" d="M${x2} ${y2}L${corner(1)}L${corner(-1)}z" />`;
}

/** A flat wave across the diagram: here time is folded. */
function ripple(width: number, y: number): string {
  return `M0 ${y}` + "q6 -3.5 12 0t12 0".repeat(Math.ceil(width / 24));
}
