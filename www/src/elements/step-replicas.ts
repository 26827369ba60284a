// A partition on its brokers, side by side: what stands at one offset stands in one column everywhere. Above the logs stands what
// producers were told, so that a promise that no log keeps is seen. In: one view. Out: the record that is asked about.

import { LitElement, html, nothing, type PropertyValues, type TemplateResult } from "lit";
import { customElement, property, state } from "lit/decorators.js";

import { command } from "../commands.js";
import { recordStateText } from "../describe.js";
import { RecordState, type Meta, type ReplicaState, type View } from "../engine.js";
import type { Messages } from "../messages/index.js";
import { logFileButton } from "./log-file-button.js";
import { replicasStyles } from "./step-replicas.css.js";
import { Width } from "./width.js";

const IN_SYNC = 1;
const ELIGIBLE = 2;
const RUNS = 4;

/** A cell's width with its gap; below this width the brokers' names stand above their cells. */
const CELL_PX = 31;
const NAMES_PX = 208;
const NARROW_PX = 620;
const COLUMNS_MIN = 8;

type Copy = "committed" | "above" | "missing" | "diverging";

const LEGEND: readonly Copy[] = ["committed", "above", "missing", "diverging"];

@customElement("step-replicas")
export class StepReplicas extends LitElement {
  @property({ attribute: false }) meta!: Meta;
  @property({ attribute: false }) partition = 0;
  @property({ attribute: false }) view!: View;
  @property({ attribute: false }) selected: number | undefined;
  @property({ attribute: false }) text!: Messages;
  readonly #width = new Width(this, 1000);
  /** The first column, if the reader does not follow the end. */
  @state() private from: number | undefined;
  /** Where the roving tab stop is: row and offset. */
  #focus: [row: number, offset: number] | undefined;

  static override styles = replicasStyles;

  get #replicas(): ReplicaState[] {
    return this.view.replicas.filter(({ partition }) => partition === this.partition);
  }

  /** One column more than the longest log has, so that its end can be seen. */
  get #end(): number {
    return Math.max(...this.#replicas.map(({ logEnd }) => logEnd)) + 1;
  }

  get #columns(): number {
    const room = this.#width.px < NARROW_PX ? this.#width.px : this.#width.px - NAMES_PX;
    return Math.max(COLUMNS_MIN, Math.floor(room / CELL_PX));
  }

  /** The end that the window follows. Of a deposed leader's long tail it shows the beginning: there the logs part. */
  get #followed(): number {
    const leader = this.#replicas.find(({ node }) => node === this.view.partitions[this.partition]?.leaderNode);
    return Math.min(this.#end, (leader?.logEnd ?? Infinity) + Math.floor(this.#columns / 3));
  }

  /** The window moves by a third of its width at a time: while the run plays, cells stand still. */
  #first(): number {
    if (this.from !== undefined) return this.from;
    const step = Math.floor(this.#columns / 3);
    return Math.max(0, Math.ceil((this.#followed - this.#columns) / step) * step);
  }

  protected override willUpdate(changed: PropertyValues<this>): void {
    if (!changed.has("selected") || this.selected === undefined) return;
    const offset = this.view.landings.find(({ record }) => record === this.selected)?.offset;
    const first = this.#first();
    if (offset !== undefined && (offset < first || offset >= first + this.#columns))
      this.from = Math.max(0, offset - Math.floor(this.#columns / 3));
  }

  override render(): TemplateResult {
    const { text } = this;
    const { topic, partition } = this.meta.partitions[this.partition] ?? { topic: "", partition: 0 };
    const state = this.view.partitions[this.partition];
    const replicas = this.#replicas;
    const first = this.#first();
    const offsets = Array.from({ length: this.#columns }, (_, column) => first + column);
    const leader = replicas.find(({ node }) => node === state?.leaderNode);
    const narrow = this.#width.px < NARROW_PX;
    return html`
      <header class=${narrow ? "narrow" : ""}>
        <h3>${text.log(topic, partition)}</h3>
        <span>${text.leads(state?.leaderNode ?? -1, state?.leaderEpoch ?? 0)}</span>
        ${this.#sets(replicas)} ${logFileButton(this, this.partition, text)}
        <span class="move">
          ${this.#move(text.earlierOffsets, "‹", first === 0, -1)}
          ${this.#move(text.laterOffsets, "›", first + this.#columns >= this.#end, 1)}
        </span>
      </header>
      <div
        class="grid ${narrow ? "narrow" : ""}"
        role="grid"
        aria-label=${text.replicas(text.log(topic, partition))}
        style="--columns:${offsets.length}"
        @keydown=${this.#keys}
      >
        <div class="offsets" role="row">
          <span role="columnheader" class="name">${text.offset}</span>
          ${offsets.map((offset) =>
            offset % 5 === 0
              ? html`<span role="columnheader">${offset}</span>`
              : html`<span role="presentation"></span>`,
          )}
        </div>
        ${this.#isBroken() ? this.#told(text.toldLost, offsets, true, 0) : nothing}
        ${this.#told(text.told, offsets, false, 1)}
        ${replicas.map((replica, row) => this.#row(replica, leader, offsets, row + 2))}
      </div>
    `;
  }

  /** Whether an acknowledged record of this partition is ever lost: its row has room from the start. */
  #isBroken(): boolean {
    return this.meta.broken.some(([, , promise, partition]) => promise === 0 && partition === this.partition);
  }

  #sets(replicas: ReplicaState[]): TemplateResult {
    const { text } = this;
    const of = (is: (replica: ReplicaState) => boolean): string =>
      replicas
        .filter(is)
        .map(({ node }) => node)
        .join(", ") || text.nothingYet;
    const sets: [keyof Messages["replicaSets"], string][] = [
      ["AR", of(() => true)],
      ["ISR", of(({ standing }) => (standing & IN_SYNC) > 0)],
      ["OSR", of(({ standing }) => (standing & IN_SYNC) === 0)],
      ["ELR", of(({ standing }) => (standing & ELIGIBLE) > 0)],
    ];
    return html`<span class="sets">
      ${sets.map(([name, nodes]) => html`<span title=${text.replicaSets[name]}>${name} <b>${nodes}</b></span>`)}
    </span>`;
  }

  #move(label: string, sign: string, disabled: boolean, by: 1 | -1): TemplateResult {
    return html`<button aria-label=${label} title=${label} ?disabled=${disabled} @click=${() => this.#shift(by)}>
      ${sign}
    </button>`;
  }

  #shift(by: 1 | -1): void {
    const from = Math.max(0, this.#first() + by * Math.floor(this.#columns / 2));
    this.from = from + this.#columns >= this.#end && this.#followed === this.#end ? undefined : from;
  }

  /** What producers were told stands at each offset: the last word, or what is lost of it. */
  #told(name: string, offsets: number[], lost: boolean, row: number): TemplateResult {
    const at = new Map(
      this.view.records
        .filter((record) => record.partition === this.partition && record.told >= 0)
        .filter((record) => (record.state === RecordState.Lost) === lost)
        .map((record) => [record.told, record]),
    );
    return html`<div class="told" role="row">
      <span role="rowheader" class="name">${name}</span>
      ${offsets.map((offset) => {
        const record = at.get(offset);
        if (!record) return html`<span class="cell" role="gridcell"></span>`;
        const label = this.text.copy(offset, record.record, recordStateText(record.state, this.text));
        return this.#cell(row, offset, record.record, lost ? "lost" : "ok", label);
      })}
    </div>`;
  }

  #row(replica: ReplicaState, leader: ReplicaState | undefined, offsets: number[], row: number): TemplateResult {
    const { text } = this;
    const { logStart, highWatermark, logEnd } = replica;
    const standing = this.#standing(replica, leader);
    const records = new Map(
      this.view.landings
        .filter(({ partition }) => partition === this.partition)
        .map(({ record, offset, epoch }) => [`${offset}.${epoch}`, record]),
    );
    return html`<div class="replica ${standing === "down" ? "down" : ""}" role="row">
      <span role="rowheader" class="name">
        <b>${text.node(String(replica.node))}</b>
        <i class=${replica === leader ? "leads" : ""}>${text.replicaStates[standing]}</i>
        <small>${text.replicaEnds(logStart, highWatermark, logEnd)}</small>
      </span>
      ${offsets.map((offset) => {
        const copy = copyAt(replica, leader, offset);
        const pins = `${offset === highWatermark ? "hw" : ""} ${offset === logEnd ? "end" : ""} ${offset === logStart && logStart > 0 ? "start" : ""}`;
        if (!copy) return html`<span class="cell ${pins}" role="gridcell"></span>`;
        const record = copy === "missing" ? undefined : records.get(`${offset}.${epochAt(replica, offset)}`);
        return this.#cell(row, offset, record, `${copy} ${pins}`, text.copy(offset, record, text.copyStates[copy]));
      })}
    </div>`;
  }

  #standing(replica: ReplicaState, leader: ReplicaState | undefined): keyof Messages["replicaStates"] {
    if ((replica.standing & RUNS) === 0) return this.#isPaused(replica) ? "paused" : "down";
    if (replica === leader) return "leader";
    if (replica.standing & IN_SYNC) return "inSync";
    return replica.standing & ELIGIBLE ? "eligible" : "behind";
  }

  /** Stopped and not killed, or not yet; an outage that lasts as long as the run ends with it. */
  #isPaused({ node }: ReplicaState): boolean {
    const { meta, view } = this;
    return meta.outages.some(
      ({ lane, dyingUs, deadUs }) =>
        meta.lanes[lane]?.name === String(node) &&
        dyingUs <= view.us &&
        (view.us < deadUs || (dyingUs < deadUs && deadUs === meta.endUs)),
    );
  }

  #cell(row: number, offset: number, record: number | undefined, style: string, label: string): TemplateResult {
    const [focusRow, focusOffset] = this.#focus ?? [2, this.#first()];
    return html`<span
      class="cell ${style}"
      role="gridcell"
      aria-label=${label}
      title=${label}
      aria-selected=${record !== undefined && record === this.selected}
      tabindex=${row === focusRow && offset === focusOffset ? 0 : -1}
      data-at="${row}.${offset}"
      @click=${() => this.#choose(row, offset, record)}
      >${record ?? "·"}</span
    >`;
  }

  #choose(row: number, offset: number, record: number | undefined): void {
    this.#focus = [row, offset];
    this.requestUpdate();
    if (record !== undefined) command(this, { do: "select-record", record });
  }

  #keys(event: KeyboardEvent): void {
    const { target } = event;
    if (!(target instanceof HTMLElement) || !target.dataset["at"]) return;
    if (event.key === "Enter") {
      event.stopPropagation();
      target.click();
      return;
    }
    const by = { ArrowLeft: [0, -1], ArrowRight: [0, 1], ArrowUp: [-1, 0], ArrowDown: [1, 0] }[event.key];
    if (!by) return;
    event.preventDefault();
    event.stopPropagation();
    const [row = 0, offset = 0] = target.dataset["at"].split(".").map(Number);
    const next: [number, number] = [row + (by[0] ?? 0), offset + (by[1] ?? 0)];
    if (next[1] < this.#first()) this.#shift(-1);
    else if (next[1] >= this.#first() + this.#columns) this.#shift(1);
    this.#focus = next;
    this.requestUpdate();
    void this.updateComplete.then(() => {
      const cell = this.renderRoot.querySelector<HTMLElement>(`[data-at="${next.join(".")}"]`);
      if (cell) cell.focus();
      else this.#focus = [row, offset];
    });
  }
}

/** What the cells' looks mean. */
export function copyLegend(text: Messages): TemplateResult {
  return html`<ul class="legend" aria-hidden="true">
    ${LEGEND.map((copy) => html`<li><i class="cell ${copy}"></i>${text.copyStates[copy]}</li>`)}
  </ul>`;
}

function epochAt({ epochs, logStart, logEnd }: ReplicaState, offset: number): number | undefined {
  return offset < logStart || offset >= logEnd ? undefined : epochs.findLast(({ from }) => from <= offset)?.epoch;
}

/** What a replica has at an offset, beside what its leader has there. */
function copyAt(replica: ReplicaState, leader: ReplicaState | undefined, offset: number): Copy | undefined {
  const [own, theirs] = [epochAt(replica, offset), leader && epochAt(leader, offset)];
  if (own === undefined) return theirs === undefined || offset < replica.logStart ? undefined : "missing";
  if (leader && own !== theirs && offset >= leader.logStart) return "diverging";
  return offset < replica.highWatermark ? "committed" : "above";
}
