// The Records tab: the newest records of the leaders' logs, and a search that follows one across topics.
//
// The table is read from the session: at once for a new query, and at intervals while time runs (`playing`). A row of
// the table may have a shortened record. A click opens the row, which reads the whole record and shows it below.

import { LitElement, html, nothing, type PropertyValues, type TemplateResult } from "lit";
import { property, state } from "lit/decorators.js";
import { repeat } from "lit/directives/repeat.js";

import { seconds } from "../../basics/format.js";
import { partitionName } from "../../basics/partition-name.js";
import { customElement } from "../../dom/custom-element.js";
import { shortName } from "../../dom/short-name.js";
import { shared } from "../../dom/theme.js";
import type { GroupView, Position, RecordRow, RecordTable, Session } from "../../engine/index.js";
import { applicationMessages } from "../../messages/application.js";
import { clusterMessages } from "../../messages/cluster.js";
import type { Language } from "../../messages/language.js";
import { command } from "../commands.js";
import { request } from "../playground-commands.js";
import { payloadLabel, recordContent } from "./record-content.js";
import { recordsStyles } from "./records.css.js";
import { valueLabels } from "./value-labels.js";

const PAGE_ROWS = 50;
const TYPING_PAUSE_MS = 200;
/** While time runs, rows stay in place for at least this long. */
const REFRESH_MS = 1000;
/** While time runs, reading the rows may take at most this fraction of the time. A slow read delays the next one. */
const WORK_SHARE = 0.1;
/** How many characters a shortened name keeps of its end. */
const END_CHARACTERS = { partition: 13, key: 4 };

const idOf = ({ partition, offset }: RecordRow): string => `${partitionName(partition)} ${offset}`;

@customElement("step-records")
export class StepRecords extends LitElement {
  @property({ attribute: false }) session!: Session;
  @property({ attribute: false }) position!: Position;
  @property({ attribute: false }) playing = false;
  /** The topics to list. Empty means all. */
  @property({ attribute: false }) topics: string[] = [];
  @property({ attribute: false }) groups: GroupView[] = [];
  @property() language: Language = "en";

  @state() private searchText = "";
  @state() private isWholeWord = false;
  /** How many rows are requested. */
  @state() private rowLimit = PAGE_ROWS;
  /** The row whose whole record is shown. */
  @state() private opened: RecordRow | undefined;

  #table: RecordTable = { rows: [], matches: 0, deleted: 0 };
  /** The label of each row's value. */
  #labels: string[] = [];
  /** The query, as JSON, and the run's event at the last read of the table. */
  #lastRead = { query: "", event: -1 };
  /** While time runs, the same query is not read again before this time, by `performance.now()`. */
  #nextReadMs = 0;
  /** Whether the row that the reader has just opened is still to be scrolled into view. */
  #scrollsToOpened = false;
  /** The timer that starts the search after a pause in typing. */
  #typing: ReturnType<typeof setTimeout> | undefined;

  static override styles = [shared, recordsStyles];

  /** The session cannot be read while it replays a branch. With a budget of 0 ms, `work` only reports its status. */
  get #canRead(): boolean {
    return this.isConnected && this.session.work(0).ready;
  }

  /** The search's timer can fire during a replay. That update is skipped, and the new position causes another. */
  protected override shouldUpdate(): boolean {
    return this.#canRead;
  }

  protected override willUpdate(changed: PropertyValues): void {
    if (changed.has("searchText")) this.rowLimit = PAGE_ROWS;
    this.#readTableIfDue();
  }

  /** Reads the table from the session if the query has changed, or if a refresh is due. */
  #readTableIfDue(): void {
    const { session, topics, searchText, isWholeWord, rowLimit, position } = this;
    const query = { topics, text: searchText.trim(), isWholeWord, rows: rowLimit };
    const startMs = performance.now();
    const isSameQuery = JSON.stringify(query) === this.#lastRead.query;
    if (isSameQuery && !this.#isRefreshDue(startMs)) return;

    this.#table = session.recordTable(query);
    // The opened row is read again too. It closes if the log no longer has its record.
    if (this.opened) this.opened = this.#wholeRow(this.opened);
    if (isSameQuery) this.#keepOpenedRow();
    this.#labels = valueLabels(this.#table.rows);

    const readMs = performance.now() - startMs;
    this.#nextReadMs = startMs + Math.max(REFRESH_MS, readMs / WORK_SHARE);
    this.#lastRead = { query: JSON.stringify(query), event: position.event };
  }

  /** Whether the run has moved since the last read. While time runs, the interval must have passed too. */
  #isRefreshDue(nowMs: number): boolean {
    const hasMoved = this.position.event !== this.#lastRead.event;
    return hasMoved && (!this.playing || nowMs >= this.#nextReadMs);
  }

  /** Appends the opened row to the table if newer records have pushed it out. */
  #keepOpenedRow(): void {
    const { opened } = this;
    const { rows } = this.#table;
    if (opened && !rows.some((row) => idOf(row) === idOf(opened))) rows.push(opened);
  }

  /**
   * Scrolls to a row that was just opened. This waits until playback has paused, because new rows can appear until
   * then.
   */
  protected override updated(): void {
    if (!this.#scrollsToOpened || this.playing) return;
    this.#scrollsToOpened = false;
    // The record comes first and its row last, so that the row stays visible if both do not fit.
    for (const part of [".content", ".row:has(+ .content)"])
      this.renderRoot.querySelector(part)?.scrollIntoView({ block: "nearest" });
  }

  #wholeRow({ partition: { topic, partition }, offset }: RecordRow): RecordRow | undefined {
    return this.session.recordRow(topic, partition, offset);
  }

  #summary(): string {
    const text = applicationMessages[this.language].records;
    const { matches, deleted } = this.#table;

    const sentences = [];
    if (matches === 0) sentences.push(text.none);
    else sentences.push(this.searchText.trim() ? text.found(matches) : text.total(matches));
    if (this.topics.length > 0) sentences.push(text.onlyIn(this.topics));
    if (deleted > 0) sentences.push(text.deleted(deleted));
    return sentences.join(this.language === "zh" ? "" : " ");
  }

  override render(): TemplateResult {
    const text = applicationMessages[this.language].records;
    const { rows, matches } = this.#table;
    const moreButton = html`<button class="more" @click=${() => (this.rowLimit *= 2)}>${text.more}</button>`;

    return html`<div class="search">
        <input
          type="search"
          aria-label=${text.search}
          placeholder=${text.search}
          .value=${this.searchText}
          @input=${this.#onInput}
        />
        <label>
          <input type="checkbox" .checked=${this.isWholeWord} @change=${() => (this.isWholeWord = !this.isWholeWord)} />
          ${text.wholeWord}
        </label>
      </div>
      <p class="summary">${this.#summary()}</p>
      <div class="scroller">
        <table>
          <thead>
            <tr>
              ${Object.entries(text.columns).map(([name, label]) => html`<th class=${name}>${label}</th>`)}
            </tr>
          </thead>
          <tbody @pointerdown=${this.#holdRows}>
            ${repeat(rows, idOf, (row, index) => this.#row(row, this.#labels[index]))}
          </tbody>
        </table>
        ${rows.length < matches ? moreButton : nothing}
      </div>`;
  }

  #row(row: RecordRow, valueLabel = ""): TemplateResult {
    const text = applicationMessages[this.language].records;
    const { partition, offset, us, key, value, headers, headerCount, view } = row;
    const opened = this.opened && idOf(this.opened) === idOf(row) ? this.opened : undefined;
    const position = text.position(partitionName(partition), offset);
    const headerList = headers.map((header) => `${header.name}=${payloadLabel(header.value)}`).join(", ");

    return html`<tr class="row" @click=${() => this.#setOpened(opened ? undefined : row)}>
        <td class="time">${seconds(us)}</td>
        <td class="position">
          <button aria-expanded=${opened !== undefined} title=${position}>
            <span>${shortName(partitionName(partition), END_CHARACTERS.partition)}</span> <small>${offset}</small>
          </button>
        </td>
        <td class="key ${key ? "" : "null"}">${shortName(payloadLabel(key), END_CHARACTERS.key)}</td>
        <td class="value ${value ? "" : "null"}">
          ${view.mark ? html`<mark>${clusterMessages[this.language].marks[view.mark]}</mark>` : nothing} ${valueLabel}
        </td>
        <td class="headers">${headerCount || nothing} <span>${headerList}</span></td>
      </tr>
      ${opened ? this.#content(opened) : nothing}`;
  }

  /** Draws the opened row's whole record, with buttons that search for its key and that explain its state. */
  #content(row: RecordRow): TemplateResult {
    const text = applicationMessages[this.language].records;
    const { key } = row;
    const explain = ({ currentTarget: anchor }: Event): void => {
      if (anchor instanceof Element) request(this, { do: "explain-record", row, anchor });
    };
    return html`<tr class="content">
      <td colspan=${Object.keys(text.columns).length}>
        <p class="actions">
          ${key?.text ? html`<button @click=${() => this.#find(key.text)}>${text.follow}</button>` : nothing}
          <button @click=${explain}>${row.view.record === undefined ? text.rewindAndWhy : text.why}</button>
        </p>
        ${recordContent(row, this.groups, text)}
      </td>
    </tr>`;
  }

  /** Delays the next refresh, because a click is lost if its row moves before the button is released. */
  #holdRows(): void {
    this.#nextReadMs = Math.max(this.#nextReadMs, performance.now() + REFRESH_MS);
  }

  /**
   * Opens `row`, or closes the open row if `row` is undefined. Opening stops time, or new rows would push the record
   * out of view.
   */
  #setOpened(row: RecordRow | undefined): void {
    if (!this.#canRead) return;
    this.opened = row && this.#wholeRow(row);
    this.#scrollsToOpened = true;
    if (row && this.playing) command(this, { do: "play-or-pause" });
  }

  /**
   * Searches for a key. If only some topics are listed, it returns to the flow view, so that all topics are searched.
   */
  #find(key: string): void {
    this.searchText = key;
    this.isWholeWord = true;
    this.opened = undefined;
    this.renderRoot.querySelector("input")?.focus();
    if (this.topics.length > 0) request(this, { do: "show-picture", picture: "flow" });
  }

  #onInput({ target }: Event): void {
    clearTimeout(this.#typing);
    if (target instanceof HTMLInputElement)
      this.#typing = setTimeout(() => (this.searchText = target.value), TYPING_PAUSE_MS);
  }
}
