// The pictures of a directory in the Files tab: its segments, a lookup in them, and the segments before and after a
// compaction.
//
// Each picture is a list of cards, one for each segment, which segment.ts draws. A card shows one page of its segment,
// which is at most `PAGE_BATCHES` batches. A position is a byte offset in a segment file.

import { html, nothing, type TemplateResult } from "lit";

import { sum } from "../../basics/sum.js";
import type { BatchInfo, Directory, FileInfo, Lookup, ReplicaDirectory } from "../../engine/index.js";
import type { FilesMessages } from "../../messages/files.js";
import { fileSize, isSegment, type Context, type LookupKey, type Mode } from "./context.js";
import { hasGap, PAGE_BATCHES, isUnflushed, segmentCard, type Card, type Emphasis } from "./segment.js";

/** The most segments that are drawn. The file list leads to the others. */
const CARDS_MAX = 6;
/** The position that selects a segment's first page. */
const FIRST_PAGE = 0;

/** Draws the newest segments. Each shows the page of batches at `position`. */
export function segmentsPicture(context: Context, position: number, replica?: ReplicaDirectory): TemplateResult {
  const { truncatedBytes = 0, limits } = replica ?? {};
  const { files, text } = context;
  const segments = files.filter(isSegment);

  // Segments that were deleted from the start of the log are drawn too. Compaction also leaves .deleted files, but
  // those cover offsets that the log still has, and are left out.
  const start = segments[0]?.baseOffset ?? 0;
  const deleted = files.filter(({ name, baseOffset }) => name.endsWith(".log.deleted") && baseOffset < start);
  const cards = [...deleted, ...segments].slice(-CARDS_MAX).map((file): Card => {
    const isLast = file === segments.at(-1);
    return { ...card(file, position, context), limits, truncatedBytes: isLast ? truncatedBytes : 0 };
  });

  return html`<p class="sentence">${summary(segments, truncatedBytes, text)}</p>
    ${picture(cards, context)} ${legend(cards, text)}`;
}

function summary(segments: FileInfo[], truncatedBytes: number, text: FilesMessages): string {
  const count = segments.length;
  if (count === 0) return text.noSegments;

  const size = fileSize(sum(segments.map(({ size }) => size)));
  const unflushed = sum(segments.map(({ size, flushed }) => size - flushed));
  if (truncatedBytes > 0) return text.summaryTruncated(count, size, fileSize(truncatedBytes));
  if (unflushed > 0) return text.summaryUnflushed(count, size, fileSize(unflushed));
  return text.summary(count, size);
}

/** Draws how a broker finds an offset or a timestamp. A lesson can reveal the steps of that lookup one at a time. */
export function lookupPicture(mode: Extract<Mode, { show: "lookup" }>, context: Context): TemplateResult {
  const { directory, files, text } = context;
  const { by, value, steps: shownSteps = Infinity } = mode;
  const lookup = by === "offset" ? directory.findOffset(value) : directory.findTimestamp(value);
  const steps = lookup ? lookupSteps(lookup, by, text) : [];
  const hasBegun = lookup !== undefined && shownSteps > 0;

  const timestamps = by === "timestamp";
  const cards = segmentsAround(lookup?.segment, files).map((file): Card => {
    const isChosen = hasBegun && file.name === lookup.segment;
    if (!isChosen) return { ...card(file, FIRST_PAGE, context), timestamps };

    const emphasis = lookupEmphasis(lookup, steps.length - shownSteps);
    return { ...card(file, lookup.found.position, context), timestamps, chosen: true, ...emphasis };
  });

  const items = steps.map(([name, result], step) => {
    const isReached = step < shownSteps;
    return html`<li class=${isReached ? "reached" : ""}><b>${step + 1}. ${name}</b> ${isReached ? result : "?"}</li>`;
  });
  const heading = hasBegun
    ? html`<ol class="steps" aria-label=${text.lookup.target[by](value)}>
        ${items}
      </ol>`
    : html`<p class="sentence">${text.lookup[lookup ? "target" : "missing"][by](value)}</p>`;

  return html`<div class="lookup" role="status">${heading}</div>
    ${picture(cards, context)} ${legend(cards, text)}`;
}

/** The segments that a lookup draws. They start one before the chosen segment, or earlier if too few follow it. */
function segmentsAround(chosen: string | undefined, files: FileInfo[]): FileInfo[] {
  const segments = files.filter(isSegment);
  const index = segments.findIndex(({ name }) => name === chosen);
  const first = Math.max(0, Math.min(index - 1, segments.length - CARDS_MAX));
  return segments.slice(first, first + CARDS_MAX);
}

/**
 * What a lookup highlights on the chosen segment's card. Its last two steps are the offset index and the scan, and each
 * is highlighted once it is shown. `hiddenSteps` counts the steps at the end that are not shown yet.
 */
function lookupEmphasis({ indexEntry, found }: Lookup, hiddenSteps: number): Emphasis {
  if (hiddenSteps > 1) return {};

  const indexed = indexEntry?.position;
  if (hiddenSteps > 0) return { indexed };

  // Without an index entry, the scan starts at the beginning of the segment.
  return { indexed, scanned: { first: indexed ?? 0, last: found.position }, selected: found.position };
}

type LookupStep = [name: string, result: string];

function lookupSteps(lookup: Lookup, by: LookupKey, { lookup: text }: FilesMessages): LookupStep[] {
  const { baseOffset, timeIndexEntry: time, indexEntry: entry, scanned, found } = lookup;
  const timeStep: LookupStep = [text.timeIndex, time ? text.timeEntry(time.timestamp, time.offset) : text.noTimeEntry];
  return [
    [text.segment, text.baseOffset(baseOffset)],
    ...(by === "timestamp" ? [timeStep] : []),
    [text.index, entry ? text.entry(entry.offset, entry.position) : text.noEntry],
    [text.scan, text.found(scanned, found.offset)],
  ];
}

export interface Compaction {
  before: Directory;
  after: Directory;
}

/** The offsets of a batch from before a compaction that the directory `after` it no longer has. */
function removedOffsets(batch: BatchInfo, after: Directory): number[] {
  const lookup = after.findOffset(batch.baseOffset);
  const batchAfter = lookup && after.page(lookup.segment, lookup.found.position, 1).batches[0];

  // The engine lists only a batch's first records. Compaction only removes records, so a record that was listed before
  // and has been kept is also listed afterwards.
  const offsets = batch.records.map(({ offset }) => offset);
  return offsets.filter((offset) => !batchAfter?.records.some((record) => record.offset === offset));
}

/** Draws the first segments twice: before the compaction, with the records that it removed marked, and after it. */
export function compactionPicture({ before, after }: Compaction, { cells, details, text }: Context): TemplateResult {
  const states = [before, after].map((directory) => {
    const context = { directory, files: directory.files(), cells, details, text };
    const segments = context.files.filter(isSegment).slice(0, CARDS_MAX);
    const cards = segments.map((file) => {
      const segment = card(file, FIRST_PAGE, context);
      if (directory === before) segment.removed = (batch) => removedOffsets(batch, after);
      if (segment.state === "active") segment.note = text.neverCompacted;
      return segment;
    });
    return { heading: directory === before ? text.before : text.after, context, cards };
  });

  const sections = states.map(
    ({ heading, context, cards }) =>
      html`<h3>${heading}</h3>
        ${cardList(cards, context)}`,
  );
  const allCards = states.flatMap(({ cards }) => cards);
  return html`<div class="picture compaction" tabindex="0" role="group" aria-label=${text.lastCompaction}>
      ${sections}
    </div>
    ${legend(allCards, text)}`;
}

/** The card of a segment, with the page of batches at `position`. */
function card(file: FileInfo, position: number, { directory, files }: Context): Card {
  // The reader's own files do not tell which segment is active, so only a simulated directory has an active one. It is
  // recognized by files from the parent directory, which the reader's files never include.
  const isSimulated = files.some(({ name }) => name.startsWith("../"));

  let state: Card["state"];
  if (file.isTemporary) state = "deleted";
  else if (isSimulated && file === files.findLast(isSegment)) state = "active";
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
  const anyBatch = (test: (batch: BatchInfo, card: Card) => unknown): boolean =>
    cards.some((card) => card.page.batches.some((batch) => test(batch, card)));
  const hasBatches = cards.some(({ page }) => page.batches.length > 0);
  const hasTimes = anyBatch((_, { timestamps }) => timestamps);
  const hasUnflushed = anyBatch((batch, { file }) => isUnflushed(batch, file));
  const hasIndexed = anyBatch(({ inIndex }) => inIndex);
  const hasTimeIndexed = hasTimes && anyBatch(({ inTimeIndex }) => inTimeIndex);
  const hasScanned = anyBatch((_, { scanned }) => scanned);
  const hasRemoved = anyBatch((batch, { removed }) => removed?.(batch).length);
  const hasTombstone = anyBatch(
    ({ records }, { removed }) => removed && records.some(({ value }) => value === undefined),
  );

  const item = (kind: string, symbol: string, label: string): TemplateResult =>
    html`<span><i class="sample ${kind}" aria-hidden="true">${symbol}</i>${label}</span>`;
  return html`<p class="legend">
    ${hasBatches ? html`<span>${hasTimes ? text.times : text.numbers}</span>` : nothing}
    ${hasUnflushed ? item("unflushed", "", text.unflushed) : nothing}
    ${hasIndexed ? item("symbol", "▲", text.index) : nothing}
    ${hasTimeIndexed ? item("symbol", "◆", text.timeIndex) : nothing}
    ${hasScanned ? item("scanned", "", text.scanned) : nothing}
    ${hasRemoved ? item("removed", "ab", text.removedByCompaction) : nothing}
    ${hasTombstone ? item("symbol", "null", text.tombstone) : nothing}
    ${cards.some(hasGap) ? item("gap", "", text.gap) : nothing}
  </p>`;
}
