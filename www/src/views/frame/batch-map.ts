// A batch as one bar: its header and its records, each as wide as its bytes. It stays in view while the fields scroll.

import { css, html, nothing, type TemplateResult } from "lit";

import type { Field } from "../../engine/index.js";
import { frameMessages } from "../../messages/frame.js";
import type { Language } from "../../messages/language.js";

/** A batch with more records has no map, because its parts would be too narrow to read. */
const RECORDS_MAX = 6;
/** The index of the header's first field, which follows the field of the whole batch. */
const HEADER_FIELD = 1;

/** Draws nothing unless the fields are those of one batch. `select` takes the index of a field. */
export function batchMap(
  fields: Field[],
  selected: Field | undefined,
  select: (index: number) => void,
  language: Language,
): TemplateResult | typeof nothing {
  const text = frameMessages[language];
  const [batch, ...others] = fields.filter(({ depth }) => depth === 0);
  const records = fields.filter(({ name }) => name.startsWith("record ["));
  const [first] = records;
  const isOneBatch = batch?.name === "batch" && others.length === 0;
  if (!isOneBatch || !first || records.length > RECORDS_MAX) return nothing;

  const part = (
    kind: string,
    label: string,
    { start, end }: Pick<Field, "start" | "end">,
    index: number,
  ): TemplateResult =>
    html`<button
      class=${kind}
      .style=${`flex-grow: ${end - start}`}
      aria-pressed=${selected !== undefined && selected.start >= start && selected.end <= end}
      @click=${() => select(index)}
    >
      ${label} <b>${end - start} B</b>
    </button>`;

  return html`<div class="batch-map">
    ${part("header", text.batchHeader, { start: batch.start, end: first.start }, HEADER_FIELD)}
    ${records.map((record) => part("", text.record, record, fields.indexOf(record)))}
  </div>`;
}

export const batchMapStyles = css`
  .batch-map {
    display: flex;
    flex-wrap: wrap;
    gap: 2px;
    margin-bottom: 6px;
    font-size: 12px;
  }
  .batch-map button {
    flex-basis: 0;
    min-width: fit-content;
    padding: 3px 4px;
    border: 1.5px solid transparent;
    border-radius: 5px;
    background: var(--_data-fill);
  }
  .batch-map .header {
    background: var(--_accent-fill);
  }
  .batch-map [aria-pressed="true"] {
    border-color: var(--_ink);
  }
`;
