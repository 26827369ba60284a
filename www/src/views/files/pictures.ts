// The pictures of a directory: its segments, a lookup in them, and the segments before and after a compaction.

import { html, nothing, type TemplateResult } from "lit";

import { sum } from "../../basics/sum.js";
import type { BatchInfo, Directory, FileInfo, Lookup, ReplicaDirectory } from "../../engine/index.js";
import type { FilesMessages } from "../../messages/files.js";
import { fileSize, isSegment, type Context, type Mode } from "./context.js";
import { hasGap, PAGE_BATCHES, isUnflushed, segmentCard, type Card } from "./segment.js";

/** The file list leads to the others. */
const CARDS_MAX = 6;

export function segmentsPicture(context: Context, position: number, replica?: ReplicaDirectory): TemplateResult {
  const { truncatedBytes = 0, limits } = replica ?? {};
  const { files, text } = context;
  const segments = files.filter(isSegment);
  const size = fileSize(sum(segments.map(({ size }) => size)));
  const unflushed = sum(segments.map(({ size, flushed }) => size - flushed));
  let sentence = text.summary(segments.length, size);
  if (unflushed > 0) sentence = text.summaryUnflushed(segments.length, size, fileSize(unflushed));
  // Compaction also leaves .deleted files, but those repeat offsets that the log still has.
  const start = segments[0]?.baseOffset ?? 0;
  const deleted = files.filter(({ name, baseOffset }) => name.endsWith(".log.deleted") && baseOffset < start);
  const cards = [...deleted, ...segments]
    .slice(-CARDS_MAX)
    .map((file) => ({ ...card(file, position, context), limits, ...(file === segments.at(-1) && { truncatedBytes }) }));
  if (truncatedBytes > 0) sentence = text.summaryTruncated(segments.length, size, fileSize(truncatedBytes));
  return html`<p class="sentence">${segments.length > 0 ? sentence : text.noSegments}</p>
    ${picture(cards, context)} ${legend(cards, text)}`;
}

export function lookupPicture(mode: Extract<Mode, { show: "lookup" }>, context: Context): TemplateResult {
  const { directory, files, text } = context;
  const { by, value, steps: limit = Infinity } = mode;
  const lookup = by === "offset" ? directory.findOffset(value) : directory.findTimestamp(value);
  const steps = lookup ? lookupSteps(lookup, by === "timestamp", text) : [];
  const segments = files.filter(isSegment);
  const index = segments.findIndex(({ name }) => name === lookup?.segment);
  const first = Math.max(0, Math.min(index - 1, segments.length - CARDS_MAX));
  const cards = segments.slice(first, first + CARDS_MAX).map((file): Card => {
    const found = file.name === lookup?.segment && limit > 0 ? lookup.found.position : undefined;
    const plain = { ...card(file, found ?? 0, context), timestamps: by === "timestamp" };
    if (found === undefined) return plain;
    const indexed = lookup?.indexEntry?.position;
    return {
      ...plain,
      chosen: true,
      ...(limit >= steps.length - 1 && { indexed }),
      ...(limit >= steps.length && { scanned: [indexed ?? 0, found], selected: found }),
    };
  });
  const heading =
    lookup && limit > 0
      ? html`<ol class="steps" aria-label=${text.lookup.target[by](value)}>
          ${steps.map(
            ([name, result], step) =>
              html`<li class=${step < limit ? "reached" : ""}>
                <b>${step + 1}. ${name}</b> ${step < limit ? result : "?"}
              </li>`,
          )}
        </ol>`
      : html`<p class="sentence">${text.lookup[lookup ? "target" : "missing"][by](value)}</p>`;
  return html`<div class="lookup" role="status">${heading}</div>
    ${picture(cards, context)} ${legend(cards, text)}`;
}

function lookupSteps(lookup: Lookup, byTime: boolean, { lookup: text }: FilesMessages): [string, string][] {
  const { baseOffset, timeIndexEntry: time, indexEntry: entry, scanned, found } = lookup;
  const timeStep: [string, string] = [
    text.timeIndex,
    time ? text.timeEntry(time.timestamp, time.offset) : text.noTimeEntry,
  ];
  return [
    [text.segment, text.baseOffset(baseOffset)],
    ...(byTime ? [timeStep] : []),
    [text.index, entry ? text.entry(entry.offset, entry.position) : text.noEntry],
    [text.scan, text.found(scanned, found.offset)],
  ];
}

export interface Compaction {
  before: Directory;
  after: Directory;
}

export function compactionPicture({ before, after }: Compaction, { cells, details, text }: Context): TemplateResult {
  const removed = (batch: BatchInfo): number[] => {
    const lookup = after.findOffset(batch.baseOffset);
    const kept = lookup && after.page(lookup.segment, lookup.found.position, 1).batches[0];
    // A cleaned batch lists its first records, which include every listed record that was kept.
    const offsets = batch.records.map(({ offset }) => offset);
    return offsets.filter((offset) => !kept?.records.some((record) => record.offset === offset));
  };
  const states = [before, after].map((directory) => {
    const context = { directory, files: directory.files(), cells, details, text };
    const segments = context.files.filter(isSegment).slice(0, CARDS_MAX);
    const cards = segments.map((file): Card => {
      const plain = card(file, 0, context);
      return {
        ...plain,
        ...(directory === before && { removed }),
        ...(plain.state === "active" && { note: text.neverCompacted }),
      };
    });
    return { context, cards };
  });
  return html`<div class="picture compaction" tabindex="0" role="group" aria-label=${text.lastCompaction}>
      ${states.map(
        ({ context, cards }, index) =>
          html`<h3>${index === 0 ? text.before : text.after}</h3>
            ${cardList(cards, context)}`,
      )}
    </div>
    ${legend(
      states.flatMap(({ cards }) => cards),
      text,
    )}`;
}

function card(file: FileInfo, position: number, { directory, files }: Context): Card {
  // The reader's own files do not tell which segment is active.
  const isActive = file === files.findLast(isSegment) && files.some(({ name }) => name.startsWith("../"));
  const state = file.isTemporary ? "deleted" : isActive ? "active" : undefined;
  return { file, state, page: directory.page(file.name, position, PAGE_BATCHES) };
}

function picture(cards: Card[], context: Context): TemplateResult {
  return html`<div class="picture">${cardList(cards, context)}</div>`;
}

function cardList(cards: Card[], context: Context): TemplateResult {
  const others = context.files.filter((file) => isSegment(file) && !cards.some((card) => card.file === file)).length;
  return html`<div class="cards">
    ${cards.map((card) => segmentCard(card, context))}
    ${others > 0 ? html`<p class="sentence">${context.text.otherSegments(others)}</p>` : nothing}
  </div>`;
}

/** Explains only what is drawn. */
function legend(cards: Card[], { legend: text }: FilesMessages): TemplateResult {
  const any = (test: (batch: BatchInfo, card: Card) => unknown): boolean =>
    cards.some((card) => card.page.batches.some((batch) => test(batch, card)));
  const item = (shown: boolean, kind: string, symbol: string, label: string): TemplateResult | typeof nothing =>
    shown ? html`<span><i class="sample ${kind}" aria-hidden="true">${symbol}</i>${label}</span>` : nothing;
  const hasTimes = any((_, { timestamps }) => timestamps);
  return html`<p class="legend">
    ${any(() => true) ? html`<span>${hasTimes ? text.times : text.numbers}</span>` : nothing}
    ${item(
      any((batch, { file }) => isUnflushed(batch, file)),
      "unflushed",
      "",
      text.unflushed,
    )}
    ${item(
      any(({ inIndex }) => inIndex),
      "symbol",
      "▲",
      text.index,
    )}
    ${item(hasTimes && any(({ inTimeIndex }) => inTimeIndex), "symbol", "◆", text.timeIndex)}
    ${item(
      any((_, { scanned }) => scanned),
      "scanned",
      "",
      text.scanned,
    )}
    ${item(
      any((batch, { removed }) => removed?.(batch).length),
      "removed",
      "ab",
      text.removedByCompaction,
    )}
    ${item(
      any(({ records }, { removed }) => removed && records.some(({ value }) => value === undefined)),
      "symbol",
      "null",
      text.tombstone,
    )}
    ${item(cards.some(hasGap), "gap", "", text.gap)}
  </p>`;
}
