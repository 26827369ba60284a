// One segment as a card: its name, its batches with their records, and its other files.

import { html, nothing, type TemplateResult } from "lit";
import { classMap } from "lit/directives/class-map.js";

import type { BatchInfo, CellText, FileInfo, RecordInfo, SegmentLimits, SegmentPage } from "../../engine/index.js";
import { keyLabel } from "../cluster/keys.js";
import { fileSize, type Context } from "./context.js";
import { limitsOf } from "./limits.js";

/** Batches that are drawn of one segment. */
export const PAGE_BATCHES = 16;

export interface Emphasis {
  /** The batches from the first position to the second. */
  scanned?: [number, number] | undefined;
  /** The position of the batch that is open, or that a lookup has found. */
  selected?: number | undefined;
  /** The position that a lookup's index entry points to. */
  indexed?: number | undefined;
  timestamps?: boolean;
  /** The offsets in a batch that compaction has removed. */
  removed?: (batch: BatchInfo) => number[];
}

export interface Card extends Emphasis {
  file: FileInfo;
  page: SegmentPage;
  state?: "active" | "deleted" | undefined;
  /** Whether a lookup has chosen this segment, or another one. */
  chosen?: boolean | undefined;
  /** What recovery has cut from its end. */
  truncatedBytes?: number;
  note?: string;
  limits?: SegmentLimits | undefined;
}

export function segmentCard(card: Card, context: Context): TemplateResult {
  const { file, state, chosen } = card;
  const { files, text, go } = context;
  const siblings = files.filter(
    (other) => other.kind !== "log" && !other.isTemporary && other.name.startsWith(`${file.name.split(".")[0]}.`),
  );
  const [, zeros = "", rest = ""] = /^(0*)(\d.*)$/.exec(file.name) ?? ["", "", file.name];
  const name = html`<span class="zeros">${zeros}</span>${rest}`;
  return html`<section class=${classMap({ card: true, deleted: state === "deleted", chosen: chosen === true })}>
    <header>
      ${
        go
          ? html`<button class="name" @click=${() => go({ show: "file", name: file.name })}>${name}</button>`
          : html`<span class="name">${name}</span>`
      }
    </header>
    ${strip(card, context)}
    <footer>
      <span>${fileSize(file.size)}</span>
      ${state ? html`<span class="pill ${state}">${text[state]}</span>` : nothing}
      ${
        go && state !== "deleted"
          ? siblings
              .filter(({ kind }) => kind !== "snapshot")
              .map(
                ({ name }) =>
                  html`<button class="link" aria-label=${name} @click=${() => go({ show: "file", name })}>
                    ${name.slice(name.indexOf("."))}
                  </button>`,
              )
          : nothing
      }
    </footer>
    ${card.limits && limitsOf(card, card.limits, text)}
  </section>`;
}

/** A page of a segment's batches, and the damage that follows the last. */
export function strip(card: Card, context: Context): TemplateResult {
  const { file, page, selected, truncatedBytes } = card;
  const { text, go } = context;
  const { batches, total, skipped, previous, next, damage } = page;
  const opens = (position: number) => (): void => go?.({ show: "file", name: file.name, position });
  const more = (position: number | undefined, count: number): TemplateResult | typeof nothing =>
    position === undefined
      ? nothing
      : html`<button class="more" aria-label=${text.otherBatches(count)} ?disabled=${!go} @click=${opens(position)}>
          ⋯
        </button>`;
  const batch = (info: BatchInfo, index: number): TemplateResult =>
    html`${gap(expectedOffset(card, index), info.baseOffset)} ${batchButton(info, card, context, opens(info.position))}`;
  return html`<div class="strip">
    ${more(previous, skipped)} ${batches.map(batch)} ${more(next, total - skipped - batches.length)}
    ${
      damage
        ? html`<button
            class=${classMap({ batch: true, damaged: true, selected: (selected ?? -1) >= damage.position })}
            ?disabled=${!go}
            @click=${opens(damage.position)}
          >
            <span class="records"
              ><span class="record"><i></i><b>${text.damage[damage.kind]}</b></span></span
            >
            <span class="position">${damage.position}</span>
          </button>`
        : nothing
    }
    ${
      truncatedBytes
        ? html`<span class="batch damaged truncated">
            <span class="records"
              ><span class="record"><i></i><b>${text.truncated(fileSize(truncatedBytes))}</b></span></span
            >
            <span class="position">${file.size}</span>
          </span>`
        : nothing
    }
    ${card.note && html`<span class="nothing">${card.note}</span>`}
    ${total === 0 && !damage ? html`<span class="nothing">${text.empty}</span>` : nothing}
  </div>`;
}

/** Where a batch starts unless offsets before it were removed. A segment keeps the name of its first offset. */
function expectedOffset({ file, page: { batches, skipped } }: Card, index: number): number {
  const previous = batches[index - 1];
  return previous ? previous.lastOffset + 1 : skipped === 0 ? parseInt(file.name, 10) : NaN;
}

export const hasGap = (card: Card): boolean =>
  card.page.batches.some(
    ({ baseOffset, lastOffset, recordCount }, index) =>
      expectedOffset(card, index) < baseOffset || (recordCount > 0 && recordCount <= lastOffset - baseOffset),
  );

/** The offsets from `from` to before `to`, which have no record. */
function gap(from: number, to: number): TemplateResult | typeof nothing {
  if (!(from < to)) return nothing;
  return html`<span class="record gap"><i>${to - from > 1 ? `${from}–${to - 1}` : from}</i><b></b></span>`;
}

export function isUnflushed(batch: BatchInfo, file: FileInfo): boolean {
  return !file.isTemporary && batch.position + batch.size > file.flushed;
}

function batchButton(
  batch: BatchInfo,
  card: Card,
  { cells, details, text, go }: Context,
  open: () => void,
): TemplateResult {
  const { position, size, baseOffset, lastOffset, records, recordCount, commits, isCrcValid } = batch;
  const { scanned, timestamps } = card;
  const unflushed = isUnflushed(batch, card.file);
  const removed = card.removed?.(batch) ?? [];
  const cell = (offset: unknown, label: string, classes = {}): TemplateResult =>
    html`<span class=${classMap({ record: true, ...classes })}><i>${offset}</i><b>${label}</b></span>`;
  const content = records.flatMap((record, index) => [
    gap((records[index - 1]?.offset ?? baseOffset - 1) + 1, record.offset),
    cell(html`${record.offset}${keyTab(keyLabel(record, details))}`, label(record, cells), {
      removed: removed.includes(record.offset),
      tombstone: record.value === undefined,
    }),
  ]);
  if (commits !== undefined) content.push(cell(baseOffset, commits ? text.commit : text.abort, { control: true }));
  else if (recordCount <= 0) content.push(cell(baseOffset, text.noRecords, { control: true }));
  else if (recordCount > records.length) content.push(cell(`…${lastOffset}`, `+${recordCount - records.length}`));
  else content.push(gap((records.at(-1)?.offset ?? lastOffset) + 1, lastOffset + 1));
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
      scanned: scanned !== undefined && position >= scanned[0] && position <= scanned[1],
      selected: position === card.selected,
      indexed: position === card.indexed,
    })}
    title=${description.join(" · ")}
    ?disabled=${!go}
    @click=${open}
  >
    <span class="visually-hidden">${description.join(", ")}</span>
    <span class="records">${content}</span>
    ${timestamps ? html`<span class="time">${batch.inTimeIndex ? "◆" : ""}${batch.maxTimestamp}</span>` : nothing}
    <span class="position ${batch.inIndex ? "entry" : ""}"
      >${batch.inIndex ? "▲" : ""}${position}${isCrcValid ? "" : ` ${text.badCrc}`}</span
    >
  </button>`;
}

const keyTab = (key: string | undefined): unknown => key && html` <span class="key">${key}</span>`;

function label({ key = "null", value = "null" }: RecordInfo, cells: CellText): string {
  return { key, value, both: `${key}=${value}` }[cells];
}
