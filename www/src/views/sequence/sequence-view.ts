// The Sequence tab: one lane per client and node, time running down, one arrow per frame.
// It loads the recent past and more as the reader scrolls up, and renders only what is near the viewport.
//
// The layout is computed in three steps: columns.ts places the lanes, entries.ts orders the frames and marks, and
// layout.ts gives each its position. shapes.ts draws them.
//
// - A lane is identified by its index in `timeline.lanes`. Clients that are never active together may share a column.
// - A mark is a change of a lane's state. Similar marks in a row (`MarkRun`) are drawn as one note: a labelled dot.
// - A beat is an instant at which something happens that the diagram shows. A page is a fixed number of beats.
// - Three frames can stand out: the one that a lesson's step is about (`stepFrame`), the one whose details are open
//   (`selected`), and the one that the arrow keys are on (`active`).
//
// The diagram ends at the present, and the viewport starts there. `scrolledBack` is the only record of the scroll
// position: a scroll event writes it, and `updated` applies it to the DOM.

import { LitElement, html, nothing, svg, type PropertyValues, type SVGTemplateResult, type TemplateResult } from "lit";
import { property, query, state } from "lit/decorators.js";
import { repeat } from "lit/directives/repeat.js";

import { clock, duration, seconds } from "../../basics/format.js";
import { customElement } from "../../dom/custom-element.js";
import { shortNamesIn, shortText } from "../../dom/short-name.js";
import { shared } from "../../dom/theme.js";
import type {
  Position,
  Scene,
  Scope,
  SequenceView,
  Session,
  StepFrame,
  TimelineInfo,
  ShownTraffic,
} from "../../engine/index.js";
import { clusterMessages } from "../../messages/cluster.js";
import { PUNCTUATION, type Language } from "../../messages/language.js";
import { isFailure, laneName, markSentence, markText, type MarkRun } from "../../messages/mark-captions.js";
import { sequenceMessages } from "../../messages/sequence.js";
import { command } from "../commands.js";
import { frameLabel, frameSummary, outcomeAt } from "../frame/frame-text.js";
import { placeColumns, placeHeadings, type Column } from "./columns.js";
import { entriesOf } from "./entries.js";
import { LINE_PX, layOut, type Arrow, type Layout } from "./layout.js";
import { pagesStartUs } from "./pages.js";
import { rolesOf } from "./roles.js";
import { LABEL_FONT_PX, NAME_FONT_PX, sequenceStyles } from "./sequence-view.css.js";
import { BASELINE_PX, arrowShape, gapShape, labelShape, outageShape, tooltip, trafficClass } from "./shapes.js";
import { stepFields } from "./step-fields.js";
import { Font, IS_BUILD_TIME } from "./text.js";

/** This much is rendered above and below the viewport. Scrolling this close to the top loads another page. */
const OVERSCAN_PX = 200;
const BELOW_NOW_PX = 14;
const AXIS_PX = 62;
/** The name of a real client, which runs outside the simulator, is cut to this length. Frameworks generate long ids. */
const REAL_NAME_CHARACTERS_MAX = 24;
/** A narrower diagram has no time axis. */
const AXIS_MIN_WIDTH_PX = 520;

/** Whether the marks name several partitions, or one that is not the first of its topic, so that others must exist. */
function showsSeveralPartitions({ marks }: SequenceView): boolean {
  const partitions = new Set(marks.flatMap(({ partition }) => partition ?? []));
  return partitions.size > 1 || marks.some(({ partitionNumber = 0 }) => partitionNumber > 0);
}

@customElement("step-sequence")
export class StepSequence extends LitElement {
  @property({ attribute: false }) session: Session | undefined;
  /** The diagram that is drawn while there is no session. */
  @property({ attribute: false }) stored: SequenceView | undefined;
  /** The frame that a lesson's step selects. */
  @property({ attribute: false }) stepFrame: StepFrame | undefined;
  /** The scene of a lesson's step, which gives the brokers' headings their roles. */
  @property({ attribute: false }) scene: Scene | undefined;
  /** Describes what the lesson's step has waited for. It is shown in the toolbar, instead of the usual hint. */
  @property({ attribute: false }) wait: string | undefined;
  @property({ attribute: false }) timeline!: TimelineInfo;
  @property({ attribute: false }) position!: Position;
  @property({ attribute: false }) traffic: ShownTraffic = "foreground";
  /** What the diagram is limited to. Without a scope, everything is drawn. */
  @property({ attribute: false }) scope: Scope | undefined;
  /** The instant at which the diagram begins. A code block's picture leaves out what earlier blocks have done. */
  @property({ attribute: false }) sinceUs = 0;
  /** The id of the frame whose details are open. */
  @property({ attribute: false }) selected: number | undefined;
  @property({ attribute: false }) playing = false;
  @property() language: Language = "en";

  @state() private width = 0;
  @state() private height = 0;
  /** How many pages of the past are loaded (see pages.ts). */
  @state() private pages = 1;
  /** The scroll position, measured from the end so that it is unaffected by history added above. */
  @state() private scrolledBack = 0;
  /** The id of the frame that the arrow keys are on. */
  @state() private active: number | undefined;
  @query(".scroller") private scroller!: HTMLElement | null;

  /** The times of the run's beats, in microseconds. */
  #beats: Float64Array = new Float64Array();
  #columns: Column[] = [];
  #layout: Layout | undefined;
  /** Whether there is more of the past to load. */
  #hasEarlier = false;
  /** Once marks of several partitions have appeared, each mark's label names its partition. */
  #hasSeveralPartitions = false;
  #fonts: { label: Font; name: Font } | undefined;
  #observer: ResizeObserver | undefined;

  static override styles = [shared, sequenceStyles];

  override connectedCallback(): void {
    super.connectedCallback();
    this.#observer = new ResizeObserver(([entry]) => {
      this.width = Math.floor(entry?.contentRect.width ?? 0);
      this.height = Math.floor(entry?.contentRect.height ?? 0);
    });
    void this.updateComplete.then(() => {
      if (this.scroller) this.#observer?.observe(this.scroller);
    });
  }

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    this.#observer?.disconnect();
  }

  /**
   * Skips updates while the session replays a branch, because it cannot be read then. A scroll or a resize can happen
   * during a replay. The new timeline causes another update afterwards. `work(0)` is called for its status.
   */
  protected override shouldUpdate(): boolean {
    return this.isConnected && (this.session?.work(0).ready ?? true);
  }

  protected override willUpdate(changed: PropertyValues): void {
    const anyChanged = (...names: string[]): boolean => names.some((name) => changed.has(name));
    const before = changed.get("position") as Position | undefined;
    const hasMoved = before !== undefined && (before.us !== this.position.us || before.event !== this.position.event);

    // Forget whatever the changes have made stale.
    if (anyChanged("session")) this.#hasSeveralPartitions = false;
    if (anyChanged("session", "timeline", "traffic"))
      this.#beats = this.session?.beats(this.traffic) ?? new Float64Array();
    if (hasMoved || anyChanged("session", "traffic", "scope")) this.#returnToPresent();
    if (anyChanged("width", "height")) this.scrolledBack = 0;

    // The element has not been measured yet.
    if (this.width === 0) return;

    if (hasMoved || anyChanged("session", "timeline", "traffic", "scope", "language", "width", "pages")) this.#layOut();
    this.#loadEarlierPages();
    if (hasMoved || anyChanged("session", "stepFrame", "traffic", "width", "height")) this.#revealStepArrow();
  }

  #returnToPresent(): void {
    this.pages = 1;
    this.scrolledBack = 0;
    this.active = undefined;
  }

  /** Loads more of the past until the diagram reaches well above the viewport. */
  #loadEarlierPages(): void {
    while (this.#hasEarlier && this.#top < OVERSCAN_PX) {
      this.pages *= 2;
      this.#layOut();
    }
  }

  /** Scrolls up to the frame that a lesson's step is about, if that is above the viewport. */
  #revealStepArrow(): void {
    const arrow = this.#stepArrow;
    if (arrow) this.#scrollTo(Math.min(this.#top, arrow.label.y - LINE_PX));
  }

  /** The whole diagram at this width, for a page without script. The element need not be connected. */
  renderStatic(width: number): TemplateResult {
    this.width = width;
    this.#layOut();
    this.height = this.#contentHeight;
    return this.render();
  }

  get #stepArrow(): Arrow | undefined {
    return this.#layout?.arrows.find(({ frame }) => frame.id === this.stepFrame?.id);
  }

  protected override updated(): void {
    const { scroller } = this;
    if (scroller && Math.abs(scroller.scrollTop - this.#top) >= 1) scroller.scrollTop = this.#top;
  }

  get #axisWidth(): number {
    return this.width < AXIS_MIN_WIDTH_PX ? 0 : AXIS_PX;
  }

  get #contentHeight(): number {
    return Math.max(this.height, Math.ceil((this.#layout?.nowY ?? 0) + BELOW_NOW_PX));
  }

  /** The y at the top of the viewport. */
  get #top(): number {
    return Math.max(0, this.#contentHeight - this.height - this.scrolledBack);
  }

  /** Reads the loaded pages from the session, and computes `#columns` and `#layout` for them. */
  #layOut(): void {
    const { timeline, language, traffic, scope, sinceUs } = this;
    const family = (): string => (IS_BUILD_TIME ? "" : getComputedStyle(this).fontFamily);
    this.#fonts ??= {
      label: new Font(`${LABEL_FONT_PX}px ${family()}`),
      name: new Font(`600 ${NAME_FONT_PX}px ${family()}`),
    };

    const fromUs = Math.max(sinceUs, pagesStartUs(this.#beats, this.position.us, this.pages));
    this.#hasEarlier = fromUs > sinceUs;
    const view = this.session?.sequence(fromUs, traffic, scope) ?? this.stored;
    if (!view) return;

    this.#hasSeveralPartitions ||= showsSeveralPartitions(view);

    this.#columns = placeColumns(
      timeline.lanes,
      { sinceUs, nowUs: view.us, traffic, clients: scope?.lanes },
      this.#axisWidth,
      this.width,
    );

    const shown = new Set(this.#columns.flatMap(({ lanes }) => lanes));
    const entries = entriesOf(view, (lane) => shown.has(lane));
    this.#layout = layOut(entries, {
      columns: this.#columns,
      left: this.#axisWidth,
      right: this.width,
      nowUs: view.us,
      font: this.#fonts.label,
      nameFont: this.#fonts.name,
      frameLabel: (frame) => frameLabel(frame, language),
      markLabel: (run) => this.#markLabel(run),
      laneName: (lane) => this.#shortLaneName(lane),
    });
  }

  #shortLaneName(lane: number): string {
    const name = laneName(this.timeline, lane, this.language);
    return this.timeline.lanes[lane]?.real ? shortText(name, REAL_NAME_CHARACTERS_MAX) : name;
  }

  #markLabel(run: MarkRun): string {
    const text = sequenceMessages[this.language];
    const { partition } = run.first;
    const label = markText(run, text.mark, "label", this.timeline, this.language);
    const whole = partition && this.#hasSeveralPartitions ? text.inPartition(partition, label) : label;
    const hasRealClient = this.timeline.lanes.some(({ real }) => real);
    return hasRealClient ? shortNamesIn(whole) : whole;
  }

  override render(): TemplateResult {
    const text = sequenceMessages[this.language];
    const layout = this.#layout;
    const arrows = layout?.arrows.filter(({ y1, y2 }) => this.#isNear(y1, y2)) ?? [];
    const hasActive = arrows.some(({ frame }) => frame.id === this.active);
    const hint = layout?.points.length === 0 ? text.empty : text.hint;

    return html`
      ${layout ? this.#headings(layout) : nothing}
      <div
        class="scroller"
        role=${arrows.length > 0 ? "listbox" : "group"}
        tabindex="0"
        aria-label=${text.diagram}
        aria-busy=${this.playing}
        aria-activedescendant=${hasActive ? `frame-${this.active}` : nothing}
        @scroll=${this.#onScroll}
        @keydown=${this.#onKey}
      >
        ${layout ? this.#diagram(layout, arrows) : nothing}
      </div>
      ${this.#stepFields()}
      <div class="toolbar" data-control>
        <label title=${text.backgroundHint}>
          <input
            type="checkbox"
            .checked=${this.traffic === "all"}
            @change=${() => command(this, { do: "traffic", traffic: this.traffic === "all" ? "foreground" : "all" })}
          />
          ${text.background}
        </label>
        <span class=${this.wait ? "wait-text" : ""}>${this.wait ?? hint}</span>
      </div>
    `;
  }

  /** The line below the diagram with the fields that a lesson's step picks from its frame. */
  #stepFields(): TemplateResult | typeof nothing {
    const { stepFrame, timeline, language } = this;
    const frame = this.#stepArrow?.frame;
    if (!frame || !stepFrame?.fields.length) return nothing;
    const ends = [frame.from, frame.to].map((lane) => laneName(timeline, lane, language));
    return html`<p class="step-fields">
      <span><b>${frameLabel(frame, language)}</b> ${ends.join(" → ")}</span> ${stepFields(stepFrame)}
    </p>`;
  }

  /** Whether something between the y coordinates `from` and `to` is near enough to the viewport to be rendered. */
  #isNear(from: number, to = from): boolean {
    return to >= this.#top - OVERSCAN_PX && from <= this.#top + this.height + OVERSCAN_PX;
  }

  /** The lane that a column's heading names. In a shared column, it is the client at the top of the viewport. */
  #headingLane(lanes: number[], layout: Layout): number {
    const lastNamedAbove = layout.names.findLast(({ lane, label }) => lanes.includes(lane) && label.y <= this.#top);
    if (lastNamedAbove) return lastNamedAbove.lane;

    const firstDrawn = layout.firstLanes.find((lane) => lanes.includes(lane));
    return firstDrawn ?? lanes[0] ?? 0;
  }

  #headings(layout: Layout): TemplateResult {
    const roles = this.scene && rolesOf(this.scene, clusterMessages[this.language]);
    const title = (lane: number): string => {
      const name = this.#shortLaneName(lane);
      const role = roles?.get(this.timeline.lanes[lane]?.name ?? "");
      return role ? `${name} · ${role}` : name;
    };

    const headings = placeHeadings(this.#columns, (lane) => this.#fonts?.name.width(title(lane)) ?? 0, this.width);
    const rows = Math.max(0, ...headings.map(({ row }) => row)) + 1;
    const height = rows * LINE_PX + 4;
    const texts = headings.map(({ x, row }, index) => {
      const lane = this.#headingLane(this.#columns[index]?.lanes ?? [], layout);
      // Row 0 is the lowest, next to the lanes.
      const y = (rows - row - 0.5) * LINE_PX + BASELINE_PX + 1;
      return svg`<text x=${x} y=${y} text-anchor="middle">${title(lane)}</text>`;
    });

    return html`<svg
      class="headings"
      width=${this.width}
      height=${height}
      viewBox="0 0 ${this.width} ${height}"
      aria-hidden="true"
    >
      ${texts}
    </svg>`;
  }

  #diagram(layout: Layout, arrows: Arrow[]): TemplateResult {
    const { width } = this;
    const { later } = sequenceMessages[this.language];
    const near = <Item extends { y: number }>(items: Item[]): Item[] => items.filter(({ y }) => this.#isNear(y));

    const lanes = this.#columns.map((column) => this.#lane(column, layout));
    const gaps = near(layout.gaps).map(({ y, lengthUs }) => gapShape(y, width, later(duration(lengthUs))));
    const ticks = near(this.#axisWidth > 0 ? layout.ticks : []).map(
      ({ us, y }) => svg`<text class="tick" x="2" y=${y + BASELINE_PX}>${seconds(us)}</text>`,
    );
    const notes = near(layout.notes).map((note) => this.#note(note));
    const names = near(layout.names.map(({ label }) => label)).map(
      (label) => svg`<g class="name">${labelShape(label)}</g>`,
    );
    // During playback of a busy run, each render shows entirely new frames. Keying them by index then lets Lit reuse
    // the DOM nodes, which saves memory.
    const keyOf = ({ frame }: Arrow, index: number): number => (this.playing ? index : frame.id);

    return html`<svg
      width=${width}
      height=${this.#contentHeight}
      viewBox="0 0 ${width} ${this.#contentHeight}"
      role="none"
    >
      <g aria-hidden="true">
        ${lanes} ${gaps} ${ticks}
        <line class="now" x2=${width} y1=${layout.nowY} y2=${layout.nowY} />
      </g>
      ${repeat(arrows, keyOf, (arrow) => this.#arrow(arrow))}
      <g aria-hidden="true">${notes} ${names}</g>
    </svg>`;
  }

  #note({ run, x, y, label }: Layout["notes"][number]): SVGTemplateResult {
    const { timeline, language } = this;
    const description = clock(run.first.us) + PUNCTUATION[language].colon + markSentence(run, timeline, language);
    return svg`<g class="note ${isFailure(run.first) ? "failure" : ""}">
      ${tooltip(description)}
      ${labelShape(label)}<circle cx=${x} cy=${y} r="3" />
    </g>`;
  }

  /** Draws a column's line, with the outages that have begun on it. */
  #lane({ x, lanes }: Column, layout: Layout): SVGTemplateResult {
    const outages = this.timeline.outages.filter(
      ({ lane, unresponsiveUs }) => lanes.includes(lane) && unresponsiveUs <= this.position.us,
    );
    return svg`<line class="lane" x1=${x} x2=${x} y2=${layout.nowY} />
      <line class="lane future" x1=${x} x2=${x} y1=${layout.nowY} y2=${this.#contentHeight} />
      ${outages.map((outage) => outageShape(outage, x, layout))}`;
  }

  #arrow(arrow: Arrow): SVGTemplateResult {
    const { frame, label } = arrow;
    const outcome = outcomeAt(frame, this.position.us);
    const selected = frame.id === (this.selected ?? this.stepFrame?.id);
    const classes = [trafficClass(frame), frame.kind, outcome];
    if (selected) classes.push("selected");
    if (frame.id === this.active) classes.push("active");

    const summary = frameSummary(frame, this.position.us, this.timeline, this.language);
    return svg`<g id="frame-${frame.id}" class="frame ${classes.join(" ")}" role="option"
        aria-selected=${selected} @click=${() => this.#inspect(arrow)}>
      ${tooltip(`${frameLabel(frame, this.language)}${PUNCTUATION[this.language].colon}${summary}`)}
      ${labelShape(label)}${arrowShape(arrow, outcome)}
    </g>`;
  }

  #inspect({ frame }: Arrow): void {
    this.active = frame.id;
    const anchor = this.renderRoot.querySelector(`#frame-${frame.id} .backing`);
    if (anchor) command(this, { do: "inspect-frame", frame, anchor });
  }

  #onScroll(): void {
    const { scrollTop = 0, clientHeight = 0 } = this.scroller ?? {};
    // Resizing also fires scroll events, before the new size is known here.
    const isResized = Math.abs(clientHeight - this.height) > 1;
    if (!isResized && Math.abs(scrollTop - this.#top) >= 1) this.#scrollTo(scrollTop);
  }

  #scrollTo(top: number): void {
    this.scrolledBack = Math.max(0, this.#contentHeight - this.height - Math.max(0, top));
  }

  #onKey(event: KeyboardEvent): void {
    if (!["ArrowUp", "ArrowDown", "Enter", "PageUp", "PageDown"].includes(event.key)) return;
    event.stopPropagation();

    const arrows = this.#layout?.arrows ?? [];
    // The browser scrolls for Page Up and Page Down.
    if (event.key.startsWith("Page") || arrows.length === 0) return;
    event.preventDefault();

    const arrow = this.#arrowAfterKey(event.key, arrows);
    if (!arrow) return;

    this.active = arrow.frame.id;
    this.#scrollToArrow(arrow);
    if (event.key === "Enter") void this.updateComplete.then(() => this.#inspect(arrow));
  }

  /** The arrow that becomes active after Up, Down or Enter. */
  #arrowAfterKey(key: string, arrows: Arrow[]): Arrow | undefined {
    const activeIndex = arrows.findIndex(({ frame, y1 }) => frame.id === this.active && this.#isNear(y1));
    // If no arrow near the viewport is active, the keys start from the last visible one.
    if (activeIndex < 0) return arrows.findLast(({ y1 }) => y1 <= this.#top + this.height) ?? arrows[0];

    // Enter stays on the active arrow, and so does an arrow key at either end.
    const step = { ArrowUp: -1, ArrowDown: 1 }[key] ?? 0;
    return arrows[activeIndex + step] ?? arrows[activeIndex];
  }

  /** Scrolls as little as is needed to have an arrow in view, with a margin. */
  #scrollToArrow({ y1 }: Arrow): void {
    const margin = 2 * LINE_PX;
    const topMin = y1 + margin - this.height;
    const topMax = y1 - margin;
    this.#scrollTo(Math.min(Math.max(this.#top, topMin), topMax));
  }
}
