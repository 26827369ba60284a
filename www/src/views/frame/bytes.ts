// <step-bytes>: decoded fields beside a hex dump. Selecting a field highlights its bytes, and pointing at a byte
// selects its field.

import { LitElement, css, html, nothing, type PropertyValues, type TemplateResult } from "lit";
import { property, state } from "lit/decorators.js";
import { classMap } from "lit/directives/class-map.js";

import { grouped } from "../../basics/format.js";
import { customElement } from "../../dom/custom-element.js";
import { shared } from "../../dom/theme.js";
import type { Bytes } from "../../engine/index.js";
import { frameMessages } from "../../messages/frame.js";
import type { Language } from "../../messages/language.js";
import { batchMap, batchMapStyles } from "./batch-map.js";

type Field = Bytes["fields"][number];

/** A segment file can have megabytes, so bytes and their fields are rendered a page at a time. */
const PAGE_BYTES = 1024;
const ROW_BYTES = 8;
/** The value of `selected` while no field is selected. It is also what a failed search for an index returns. */
const NO_FIELD = -1;
/** The CSS selectors of the two panes. */
const FIELDS_PANE = ".fields";
const BYTES_PANE = ".bytes";

@customElement("step-bytes")
export class StepBytes extends LitElement {
  @property({ attribute: false }) content!: Bytes;
  @property() heading = "";
  @property() language: Language = "en";
  /** The position of the first byte in its file. */
  @property({ attribute: false }) start = 0;
  /** Bytes from this position on are marked as not flushed. */
  @property({ attribute: false }) flushed = Infinity;
  /** The name of the field that is selected at first. */
  @property() field = "";
  /** A note that is shown below the bytes. */
  @property() note = "";
  /** The index of the selected field. */
  @state() private selected = NO_FIELD;
  @state() private shownBytes = PAGE_BYTES;

  static override styles = [
    shared,
    batchMapStyles,
    css`
      :host {
        container-type: inline-size;
      }
      h3 {
        margin: 0 0 6px;
        padding-inline-end: 32px;
        font: 600 14px/1.5 var(--_sans);
        color: var(--_ink);
        overflow-wrap: anywhere;
      }
      .panes {
        display: grid;
        grid-template-columns: minmax(0, 1fr) auto;
        gap: 6px;
      }
      .fields,
      .bytes {
        position: relative;
        max-height: 260px;
        padding: 3px;
        border: 1px solid var(--_line);
        border-radius: 6px;
        overflow: auto;
        overscroll-behavior: contain;
        scrollbar-width: thin;
        font: 11.5px/1.65 var(--_mono);
        cursor: default;
      }
      .field {
        display: flex;
        padding: 0 3px;
        border-radius: 3px;
      }
      .indent,
      .row {
        white-space: pre;
      }
      .entry {
        min-width: 0;
        overflow-wrap: anywhere;
      }
      .name,
      .address,
      .characters {
        color: var(--_soft);
      }
      .address {
        margin: 0 1ch 0 3px;
      }
      .byte {
        padding: 1px 0.3ch;
      }
      .characters {
        margin: 0 3px 0 1ch;
      }
      .row {
        display: flex;
      }
      .row .characters {
        margin-inline-start: auto;
        padding-inline-start: 1ch;
        min-width: 9ch;
      }
      .selected {
        background: var(--_mark);
        font-weight: 700;
      }
      .selected,
      .selected .name {
        color: var(--_ink);
      }
      .status {
        display: flex;
        justify-content: space-between;
        gap: 12px;
        margin: 4px 0 0;
        font-size: 12px;
        color: var(--_soft);
      }
      .unflushed {
        text-decoration: underline dotted var(--_lane);
        text-underline-offset: 3px;
      }
      /* With the attribute "fill", the panes take the element's height. */
      :host([fill]) {
        display: flex;
        flex-direction: column;
      }
      :host([fill]) .panes {
        flex: 1;
        grid-auto-rows: minmax(0, 1fr);
        min-height: 0;
      }
      :host([fill]) :is(.fields, .bytes) {
        max-height: none;
      }
      @container (width < 470px) {
        .panes {
          grid-template-columns: minmax(0, 1fr);
        }
        .fields {
          max-height: 130px;
        }
        .bytes {
          max-height: 84px;
        }
      }
    `,
  ];

  protected override willUpdate(changed: PropertyValues<this>): void {
    if (!changed.has("content") && !changed.has("field")) return;
    this.selected = NO_FIELD;
    this.shownBytes = PAGE_BYTES;

    // Select the field that the host has named. If there is none, both panes start at the top.
    const index = this.content.fields.findIndex(({ name }) => name === this.field);
    if (index !== NO_FIELD) return this.#select(index, FIELDS_PANE, BYTES_PANE);

    for (const pane of this.shadowRoot?.querySelectorAll(".fields, .bytes") ?? []) pane.scrollTop = 0;
  }

  override render(): TemplateResult {
    const { bytes, fields } = this.content;
    const text = frameMessages[this.language];
    const field = fields[this.selected];

    const status = [text.byteCount(grouped(bytes.length))];
    if (field && field.end > field.start)
      status.push(text.byteRange(this.start + field.start, this.start + field.end - 1));
    if (this.note) status.push(this.note);

    const fieldRows = fields.map((shown, index) =>
      shown.start <= this.shownBytes ? this.#field(shown, index) : nothing,
    );
    const moreButton = html`<button class="link" @click=${() => (this.shownBytes *= 2)}>${text.showMore}</button>`;

    return html`
      ${this.heading ? html`<h3>${this.heading}</h3>` : nothing}
      ${batchMap(fields, field, (index) => this.#select(index, FIELDS_PANE, BYTES_PANE), this.language)}
      <div class="panes">
        <div
          class="fields"
          role="listbox"
          tabindex="0"
          aria-label=${text.fields}
          aria-activedescendant=${field ? `field-${this.selected}` : nothing}
          @keydown=${this.#onKey}
        >
          ${fieldRows}
        </div>
        <div
          class="bytes"
          role="group"
          tabindex="0"
          aria-label=${text.bytes}
          @keydown=${this.#onKey}
          @pointermove=${this.#onByte}
          @click=${this.#onByte}
        >
          ${this.#rows(bytes.subarray(0, this.shownBytes), field)}
        </div>
      </div>
      <p class="status">
        <span>${status.join(" · ")}</span>
        ${this.start + bytes.length > this.flushed ? html`<span class="unflushed">${text.unflushed}</span>` : nothing}
        ${bytes.length > this.shownBytes ? moreButton : nothing}
      </p>
    `;
  }

  #field(field: Field, index: number): TemplateResult {
    const selected = index === this.selected;
    return html`<div
      class=${classMap({ field: true, selected })}
      id="field-${index}"
      role="option"
      aria-selected=${selected}
      @pointermove=${() => this.#select(index, BYTES_PANE)}
      @click=${() => this.#select(index, BYTES_PANE)}
    >
      <span class="indent">${"  ".repeat(field.depth)}</span>
      <span class="entry"><span class="name">${field.name}</span> ${field.value}</span>
    </div>`;
  }

  #rows(bytes: Uint8Array, field: Field | undefined): TemplateResult[] {
    const cell = (kind: string, at: number, content: string): TemplateResult => {
      const selected = field !== undefined && at >= field.start && at < field.end;
      const unflushed = kind === "byte" && this.start + at >= this.flushed;
      return html`<span class=${classMap({ [kind]: true, selected, unflushed })} data-at=${at}>${content}</span>`;
    };

    return Array.from({ length: Math.ceil(bytes.length / ROW_BYTES) }, (_, row) => {
      const start = row * ROW_BYTES;
      const values = [...bytes.subarray(start, start + ROW_BYTES)];
      const digits = values.map((byte, index) => cell("byte", start + index, hex(byte, 2)));
      const characters = values.map((byte, index) => cell("character", start + index, printable(byte)));
      return html`<div class="row">
        <span class="address" aria-hidden="true">${hex(this.start + start, 4)}</span>
        <span>${digits}</span>
        <span class="characters" aria-hidden="true">${characters}</span>
      </div>`;
    });
  }

  #onByte({ target }: Event): void {
    if (!(target instanceof HTMLElement) || target.dataset["at"] === undefined) return;
    const at = Number(target.dataset["at"]);
    // Parents come before their children, so the last match is the innermost field.
    const index = this.content.fields.findLastIndex(({ start, end }) => at >= start && at < end);
    this.#select(index, FIELDS_PANE);
  }

  #onKey(event: KeyboardEvent): void {
    const { fields } = this.content;
    const last = fields.findLastIndex(({ start }) => start <= this.shownBytes);
    const next = { ArrowDown: this.selected + 1, ArrowUp: this.selected - 1, Home: 0, End: last }[event.key];
    if (next === undefined || last < 0) return;

    event.preventDefault();
    event.stopPropagation();
    this.#select(Math.min(Math.max(next, 0), last), FIELDS_PANE, BYTES_PANE);
  }

  /** Selects a field, and scrolls each of `panes` to it. Callers leave out the pane that is under the pointer. */
  #select(index: number, ...panes: string[]): void {
    if (index === this.selected) return;
    this.selected = index;
    void this.updateComplete.then(() => {
      for (const selector of panes) {
        const pane = this.renderRoot.querySelector(selector);
        const target = pane?.querySelector<HTMLElement>(".selected");
        if (pane && target) reveal(pane, target);
      }
    });
  }
}

/** Scrolls only the pane. `scrollIntoView` would also scroll the host page. */
function reveal(pane: Element, { offsetTop, offsetHeight }: HTMLElement): void {
  const isInView = offsetTop >= pane.scrollTop && offsetTop + offsetHeight <= pane.scrollTop + pane.clientHeight;
  if (!isInView) pane.scrollTop = offsetTop - pane.clientHeight / 3;
}

function hex(value: number, digits: number): string {
  return value.toString(16).padStart(digits, "0");
}

function printable(byte: number): string {
  return byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : "·";
}
