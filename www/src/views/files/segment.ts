// Draws one segment as a card: its name, a page of its batches with their records, and links to its index files.
//
// A page is the series of batches that is drawn at a time. A gap is a range of offsets that have no records, as after a
// compaction. `context.go` changes what the Files tab shows. Where it is undefined, the card has no working buttons.

import { html, nothing, type TemplateResult } from "lit";
import { classMap } from "lit/directives/class-map.js";

import type { BatchInfo, CellText, FileInfo, RecordInfo, SegmentLimits, SegmentPage } from "../../engine/index.js";
import { keyLabel } from "../cluster/keys.js";
import { fileSize, type Context } from "./context.js";
import { limitsOf } from "./limits.js";

/** How many batches of one segment are drawn. */
export const PAGE_BATCHES = 16;

/** What is highlighted on a card. A position is a byte offset in the segment file. */
export interface Emphasis {
  /** The positions of the first and the last batch that a lookup has scanned. */
  scanned?: { first: number; last: number } | undefined;
  /** The position of the batch that is open, or that a lookup has found. */
  selected?: number | undefined;
  /** The position that a lookup's index entry points to. */
  indexed?: number | undefined;
  /** Whether each batch shows its greatest timestamp. */
  timestamps?: boolean;
  /** The offsets in a batch that compaction has removed. */
  removed?: (batch: BatchInfo) => number[];
}

export interface Card extends Emphasis {
  file: FileInfo;
  page: SegmentPage;
  state?: "active" | "deleted" | undefined;
  /** Whether a lookup has chosen this segment. */
  chosen?: boolean | undefined;
  /** How many bytes recovery has truncated from the segment's end. */
  truncatedBytes?: number;
  note?: string;
  limits?: SegmentLimits | undefined;
}

export function segmentCard(card: Card, context: Context): TemplateResult {
  const { file, state, chosen } = card;
  const { text, go } = context;

  // The leading zeros of a name such as `00000000000000000042.log` get a style of their own.
  const [, zeros = "", rest = file.name] = /^(0*)(\d.*)$/.exec(file.name) ?? [];
  const name = html`<span class="zeros">${zeros}</span>${rest}`;
  const heading = go
    ? html`<button class="name" @click=${() => go({ show: "file", name: file.name })}>${name}</button>`
    : html`<span class="name">${name}</span>`;

  return html`<section class=${classMap({ card: true, deleted: state === "deleted", chosen: chosen === true })}>
    <header>${heading}</header>
    ${strip(card, context)}
    <footer>
      <span>${fileSize(file.size)}</span>
      ${state ? html`<span class="pill ${state}">${text[state]}</span>` : nothing}
      ${state === "deleted" ? nothing : indexLinks(file, context)}
    </footer>
    ${card.limits && limitsOf(card, card.limits, text)}
  </section>`;
}

/** A link to each of a segment's indexes, labelled with its extension. */
function indexLinks(segment: FileInfo, { files, go }: Context): TemplateResult[] {
  if (!go) return [];

  const prefix = `${segment.name.split(".")[0]}.`;
  const indexes = files.filter(
    ({ name, kind, isTemporary }) => name.startsWith(prefix) && kind !== "log" && kind !== "snapshot" && !isTemporary,
  );
  return indexes.map(
    ({ name }) =>
      html`<button class="link" aria-label=${name} @click=${() => go({ show: "file", name })}>
        ${name.slice(name.indexOf("."))}
      </button>`,
  );
}

/**
 * Draws a page of a segment's batches, between the buttons that lead to the other pages. After them come any damaged
 * bytes, the bytes that recovery has truncated, and the card's note.
 */
export function strip(card: Card, context: Context): TemplateResult {
  const { file, page, selected, truncatedBytes } = card;
  const { text, go } = context;
  const { batches, total, skipped, previous, next, damage } = page;
  const opens = (position: number) => (): void => go?.({ show: "file", name: file.name, position });

  // A button that leads to the previous or the next page. `count` is the number of batches in that direction.
  const moreButton = (position: number | undefined, count: number): TemplateResult | typeof nothing => {
    if (position === undefined) return nothing;
    return html`<button class="more" aria-label=${text.otherBatches(count)} ?disabled=${!go} @click=${opens(position)}>
      ⋯
    </button>`;
  };
  const batchButtons = batches.map((batch, index) => {
    const gapBefore = gap(expectedOffset(card, index), batch.baseOffset);
    return html`${gapBefore} ${batchButton(batch, card, context, opens(batch.position))}`;
  });

  let damaged: unknown = nothing;
  if (damage) {
    const isSelected = selected !== undefined && selected >= damage.position;
    const classes = classMap({ batch: true, damaged: true, selected: isSelected });
    damaged = html`<button class=${classes} ?disabled=${!go} @click=${opens(damage.position)}>
      ${damageLabel(text.damage[damage.kind], damage.position)}
    </button>`;
  }
  const truncated = truncatedBytes
    ? html`<span class="batch damaged truncated">
        ${damageLabel(text.truncated(fileSize(truncatedBytes)), file.size)}
      </span>`
    : nothing;

  return html`<div class="strip">
    ${moreButton(previous, skipped)} ${batchButtons} ${moreButton(next, total - skipped - batches.length)} ${damaged}
    ${truncated} ${card.note && html`<span class="nothing">${card.note}</span>`}
    ${total === 0 && !damage ? html`<span class="nothing">${text.empty}</span>` : nothing}
  </div>`;
}

function damageLabel(label: string, position: number): TemplateResult {
  const record = html`<span class="record"><i></i><b>${label}</b></span>`;
  return html`<span class="records">${record}</span> <span class="position">${position}</span>`;
}

/**
 * The offset at which the page's batch `index` would start if no offsets before it had been removed. It is undefined
 * for the first batch of a later page, whose predecessor is not known.
 */
function expectedOffset({ file, page: { batches, skipped } }: Card, index: number): number | undefined {
  const previous = batches[index - 1];
  if (previous) return previous.lastOffset + 1;
  if (skipped !== 0) return undefined;

  // The first batch of a segment is expected at the base offset, which is the file's name. The reader's own files may
  // have other names.
  const baseOffset = parseInt(file.name, 10);
  return Number.isNaN(baseOffset) ? undefined : baseOffset;
}

/** Whether offsets are missing before or inside one of the card's batches. */
export function hasGap(card: Card): boolean {
  return card.page.batches.some(({ baseOffset, lastOffset, recordCount }, index) => {
    const offsetCount = lastOffset - baseOffset + 1;
    const expected = expectedOffset(card, index);
    const hasGapBefore = expected !== undefined && expected < baseOffset;
    const hasGapInside = recordCount > 0 && recordCount < offsetCount;
    return hasGapBefore || hasGapInside;
  });
}

/** Draws the missing offsets from `from` up to, but not including, `to`. Draws nothing if none is known. */
function gap(from: number | undefined, to: number): TemplateResult | typeof nothing {
  if (from === undefined || from >= to) return nothing;
  return html`<span class="record gap"><i>${to - from > 1 ? `${from}–${to - 1}` : from}</i><b></b></span>`;
}

export function isUnflushed(batch: BatchInfo, file: FileInfo): boolean {
  return !file.isTemporary && batch.position + batch.size > file.flushed;
}

/** Draws one cell of a batch. `heading` is its offset, which may have a key beside it. */
function cell(heading: unknown, label: string, classes = {}): TemplateResult {
  return html`<span class=${classMap({ record: true, ...classes })}><i>${heading}</i><b>${label}</b></span>`;
}

/**
 * The cells of a batch: the records that the engine has listed, the gaps between them, and one cell for whatever
 * remains.
 */
function batchCells(batch: BatchInfo, removed: number[], { cells, details, text }: Context): unknown[] {
  const { baseOffset, lastOffset, records, recordCount, commits } = batch;
  const content: unknown[] = [];

  let nextOffset = baseOffset;
  for (const record of records) {
    const heading = html`${record.offset}${keyTab(keyLabel(record, details))}`;
    const classes = { removed: removed.includes(record.offset), tombstone: record.value === undefined };
    content.push(gap(nextOffset, record.offset), cell(heading, recordLabel(record, cells), classes));
    nextOffset = record.offset + 1;
  }

  if (commits !== undefined) {
    // The batch is a transaction marker, and `commits` tells COMMIT from ABORT.
    content.push(cell(baseOffset, commits ? text.commit : text.abort, { control: true }));
  } else if (recordCount <= 0) {
    content.push(cell(baseOffset, text.noRecords, { control: true }));
  } else if (recordCount > records.length) {
    // The records that are not listed are only counted.
    content.push(cell(`…${lastOffset}`, `+${recordCount - records.length}`));
  } else {
    // All records are listed. Any offsets after the last one have been removed.
    content.push(gap(nextOffset, lastOffset + 1));
  }
  return content;
}

function batchButton(batch: BatchInfo, card: Card, context: Context, open: () => void): TemplateResult {
  const { text, go } = context;
  const { position, size, baseOffset, lastOffset, isCrcValid } = batch;
  const { scanned, timestamps } = card;
  const unflushed = isUnflushed(batch, card.file);
  const removed = card.removed?.(batch) ?? [];
  // ▲ marks a batch that has an entry in the offset index, and ◆ one that has an entry in the time index.
  const positionText = `${batch.inIndex ? "▲" : ""}${position}${isCrcValid ? "" : ` ${text.badCrc}`}`;

  const description = [
    text.batch(baseOffset, lastOffset, position, size),
    unflushed && text.legend.unflushed,
    !isCrcValid && text.badCrc,
    batch.inIndex && text.legend.index,
    removed.length > 0 && `${text.legend.removed}: ${removed.join(", ")}`,
  ].filter(Boolean);

  return html`<button
    class=${classMap({
      batch: true,
      unflushed,
      damaged: !isCrcValid,
      scanned: scanned !== undefined && position >= scanned.first && position <= scanned.last,
      selected: position === card.selected,
      indexed: position === card.indexed,
    })}
    title=${description.join(" · ")}
    ?disabled=${!go}
    @click=${open}
  >
    <span class="visually-hidden">${description.join(", ")}</span>
    <span class="records">${batchCells(batch, removed, context)}</span>
    ${timestamps ? html`<span class="time">${batch.inTimeIndex ? "◆" : ""}${batch.maxTimestamp}</span>` : nothing}
    <span class="position ${batch.inIndex ? "entry" : ""}">${positionText}</span>
  </button>`;
}

const keyTab = (key: string | undefined): unknown => key && html` <span class="key">${key}</span>`;

/** A record's key, its value or both, as the lesson's option `cells` chooses. */
function recordLabel({ key = "null", value = "null" }: RecordInfo, cells: CellText): string {
  return { key, value, both: `${key}=${value}` }[cells];
}
