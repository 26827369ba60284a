// Draws share groups in the cluster view. Below a leader's log, each group has a row with a badge for each record,
// which shows the record's state and delivery count. Below the badges of locked records stands the member that holds
// the lock.
//
// A column of the log holds one record, or a gap that stands for several. A range is a series of adjacent offsets with
// the same state in a share group. A tone is a CSS class that sets the colour `--tone`. `us` is the scene's instant.
//
// This file loads only when needed. It styles its elements with attributes, so that the stylesheet, which every page
// loads, does not grow.

import { html, nothing, svg, type SVGTemplateResult, type TemplateResult } from "lit";

import type {
  CellText,
  ClientView,
  Column,
  LockView,
  PartitionView,
  RecordState,
  RecordView,
  ReplicaView,
  Scene,
  ShareRange,
  ShareView,
} from "../../engine/index.js";
import { fixSpacing, type LabelOf } from "../../messages/client-labels.js";
import type { Language } from "../../messages/language.js";
import { offsets } from "../../messages/marks.js";
import { shareMessages } from "../../messages/shares.js";
import { opens } from "../commands.js";
import { placeBoundaries } from "./boundaries.js";
import type { Picture } from "./cluster-view.js";
import { isMarker, partitionNames, shortLabel } from "./labels.js";
import { CELL_GAP, SHARE_ROW_HEIGHT } from "./layout.js";
import { shape } from "./shapes.js";
import { memberTone, type Tone } from "./tones.js";

export { shareMessages as messages };

/** The path data of a ring, a padlock, a tick and a barred ring, each in a box of 12 px. */
const SYMBOLS: Record<RecordState, string> = {
  available: "M2.5 6a3.5 3.5 0 1 0 7 0a3.5 3.5 0 1 0-7 0",
  acquired: "M2.5 5.5h7v5h-7zM4 5.5v-2a2 2 0 0 1 4 0v2",
  acknowledged: "M2 6.5l3 3l5-7",
  archived: "M1.5 6a4.5 4.5 0 1 0 9 0a4.5 4.5 0 1 0-9 0M3 9l6-6",
};
const TONES: Record<RecordState, Tone> = {
  available: "plain",
  acquired: "accent",
  acknowledged: "good",
  archived: "bad",
};

// Sizes in pixels.
const SYMBOL_SIZE = 12;
const BADGE_HEIGHT = 18;
/** The height of a line, and the width of a character, in the text below a lock. */
const LOCK_LINE = 12;
const LOCK_CHARACTER = 5.3;
/** The height of the start offset's label. */
const LABEL_HEIGHT = 14;
/** The width of a character in a delivery count. */
const COUNT_CHARACTER = 7.5;

/**
 * A column of the log, with the states of its records in `ranges`. If the column is a gap, which stands for several
 * records, and some of them are locked, only the locked ranges are kept.
 */
interface Slot extends Column {
  x: number;
  ranges: ShareRange[];
  record: RecordView | undefined;
}

const secondsLeft = ({ untilUs }: LockView, us: number): number => Math.ceil(Math.max(0, untilUs - us) / 1e6);
/** The locks of some ranges, with the one that expires first at the front. */
const locksOf = (ranges: ShareRange[]): LockView[] =>
  ranges.flatMap(({ lock }) => lock ?? []).sort((a, b) => a.untilUs - b.untilUs);
const rangesOf = ({ partitions }: Scene): ShareRange[] =>
  partitions.flatMap(({ shares = [] }) => shares.flatMap(({ ranges }) => ranges));

/** The range that contains an offset. Without an offset, there is none. */
export function rangeAt({ ranges }: ShareView, offset = -1): ShareRange | undefined {
  return ranges.find(({ from, to }) => from <= offset && offset < to);
}

export function stateText(
  { state, deliveryCount, lock }: ShareRange,
  us: number,
  labelOf: LabelOf,
  language: Language,
): string {
  const text = shareMessages[language];
  const name = lock ? fixSpacing(text.lock(labelOf(lock.holder), secondsLeft(lock, us))) : text.states[state];
  return name + text.separator + text.deliveryCount(deliveryCount);
}

function slotsOf(share: ShareView, columns: Column[], replica: ReplicaView, xOf: (offset: number) => number): Slot[] {
  return columns.map((column, index) => {
    const record = replica.cells[index];
    const isDeliverable = !record || !(isMarker(record) || record.mark === "compacted");
    const ranges = isDeliverable ? share.ranges.filter(({ from, to }) => from < column.to && column.from < to) : [];
    const locked = ranges.filter(({ lock }) => lock);
    return { ...column, x: xOf(column.from) + CELL_GAP / 2, ranges: locked.length > 0 ? locked : ranges, record };
  });
}

/** A row for each share group, if the replica is the leader. `xOf` gives the position of the bar before an offset. */
export function rows(
  partition: PartitionView,
  replica: ReplicaView,
  xOf: (offset: number) => number,
  picture: Picture,
): TemplateResult[] {
  const { leader = partition.replicas[0]?.node, shares = [], columns } = partition;
  if (replica.node !== leader) return [];

  const { stripWidth } = picture.layout;
  // If the start offset is inside a gap, its bar would cross the gap's badge, so it is drawn before the gap.
  const barAt = (offset: number): number => xOf(columns.find(({ to }) => offset < to)?.from ?? offset);
  // The label of a row's start offset is usually below the row. With several groups, a label between two rows would be
  // read as the heading of the lower row, so each label then stands above its own.
  const labelPosition = shares.length > 1 ? "above" : "below";

  return shares.map((share) => {
    const slots = slotsOf(share, columns, replica, xOf);

    return html`<svg
      class="strip share"
      width=${stripWidth}
      height=${SHARE_ROW_HEIGHT}
      viewBox="0 0 ${stripWidth} ${SHARE_ROW_HEIGHT}"
      role="group"
      aria-label=${shareMessages[picture.text.language].group(share.group)}
    >
      <g transform="translate(0 ${labelPosition === "above" ? LABEL_HEIGHT : 0})">
        ${slots.map((slot) => badge(slot, share.group, picture))} ${holders(slots, picture)}
      </g>
      ${startOffset(share, labelPosition, barAt, picture)}
    </svg>`;
  });
}

/** Draws a state's symbol with lines of this colour. */
function symbol(state: RecordState, x: number, y: number, color: string): SVGTemplateResult {
  return svg`<path
    d=${SYMBOLS[state]}
    transform="translate(${x} ${y})"
    fill="none"
    stroke=${color}
    stroke-width="1.6"
    stroke-linecap="round"
    stroke-linejoin="round"
  />`;
}

function toneOf({ holder }: LockView, scene: Scene): Tone {
  const member = scene.clients.find(({ name }) => name === holder);
  return member ? memberTone(member, scene) : TONES.acquired;
}

/** The colour of a state's symbol. An available record has no tone, and must not inherit that of its log. */
const colorOf = (state: RecordState): string => (state === "available" ? "var(--_soft)" : "var(--tone)");

/** The tooltip of a badge, which names the offsets and their states. `first` is the first of the slot's ranges. */
function badgeLabel({ from, to, ranges }: Slot, first: ShareRange, picture: Picture): string {
  const { us, labelOf } = picture;
  const { language } = picture.text;
  const text = shareMessages[language];
  const firstOffset = Math.max(from, first.from);
  const lastOffset = Math.min(to, ranges.at(-1)?.to ?? to) - 1;

  // A single range is described in full, with its lock and its delivery count.
  const descriptions =
    ranges.length === 1
      ? [stateText(first, us, labelOf, language)]
      : distinctStates(ranges).map((state) => text.states[state]);
  return [offsets[language](firstOffset, lastOffset), ...descriptions].join(text.separator);
}

const distinctStates = (ranges: ShareRange[]): RecordState[] => [...new Set(ranges.map(({ state }) => state))];

/** Draws the states of a column's records, and their delivery count if they all have the same. */
function badge(slot: Slot, group: string, picture: Picture): SVGTemplateResult | typeof nothing {
  const { x, ranges, record } = slot;
  const { layout, scene } = picture;
  const [first] = ranges;
  if (!first) return nothing;

  // The states' symbols and the count, such as "×2", are centred in the badge.
  const { state, deliveryCount, lock } = first;
  const states = distinctStates(ranges);
  const hasCount = states.length === 1 && ranges.every((range) => range.deliveryCount === deliveryCount);
  const count = hasCount && deliveryCount > 0 ? `×${deliveryCount}` : "";
  const left = (layout.cellWidth - states.length * SYMBOL_SIZE - count.length * COUNT_CHARACTER) / 2;

  // A locked record's badge is filled with its holder's colour, so the symbols on it get the background colour.
  const color = lock ? "var(--_bg)" : colorOf(state);
  const symbols = states.map((shown, index) => {
    const path = symbol(shown, left + index * SYMBOL_SIZE, 3, lock ? color : colorOf(shown));
    return svg`<g class=${TONES[shown]}>${path}</g>`;
  });

  const label = badgeLabel(slot, first, picture);
  const fill = lock ? "var(--tone)" : "var(--_panel)";
  const weight = deliveryCount > 1 ? 700 : 400;
  return svg`<g
    class=${lock ? toneOf(lock, scene) : TONES[state]}
    transform="translate(${x} 1)"
    role="img"
    aria-label=${label}
    data-state=${states.join(" ")}
    cursor=${record ? "pointer" : nothing}
    @click=${record && opens({ show: "record", record, group })}
  >
    <title .textContent=${label}></title>
    <rect width=${layout.cellWidth} height=${BADGE_HEIGHT} rx=${BADGE_HEIGHT / 2} fill=${fill} />
    ${symbols}
    <text x=${left + SYMBOL_SIZE} y="13" fill=${color} font-size="11" font-weight=${weight}>${count}</text>
  </g>`;
}

/** Adjacent columns whose locks have the same holder and expire in the same second. */
interface LockSpan {
  left: number;
  right: number;
  name: string;
  seconds: number;
  tone: Tone;
}

function lockSpans(slots: Slot[], { layout, scene, us, labelOf }: Picture): LockSpan[] {
  const spans: LockSpan[] = [];
  for (const { x, ranges } of slots) {
    const locks = locksOf(ranges);
    const [earliest] = locks;
    if (!earliest) continue;

    // A gap may have several holders. They are written as "worker +2".
    const otherHolders = new Set(locks.map(({ holder }) => holder)).size - 1;
    const name = labelOf(earliest.holder) + (otherHolders > 0 ? ` +${otherHolders}` : "");
    const seconds = secondsLeft(earliest, us);
    const right = x + layout.cellWidth;

    const last = spans.at(-1);
    const continuesLast = last?.right === x - CELL_GAP && last.name === name && last.seconds === seconds;
    if (continuesLast) last.right = right;
    else spans.push({ left: x, right, name, seconds, tone: toneOf(earliest, scene) });
  }
  return spans;
}

/** Shortens a name in the same way as a record's value, to at most `columns` characters or to the default width. */
const shortened = (name: string, columns?: number): string => shortLabel({ value: name }, "value", undefined, columns);

/** Writes below each span of locks who holds them, and the time until the first expires. */
function holders(slots: Slot[], picture: Picture): SVGTemplateResult[] {
  const text = shareMessages[picture.text.language];
  return lockSpans(slots, picture).map(({ left, right, name, seconds, tone }) => {
    const columns = Math.floor((right - left + CELL_GAP) / LOCK_CHARACTER);
    const lines = [shortened(name, columns), text.seconds(seconds)].map(
      (line, index) =>
        svg`<text x=${(left + right) / 2} y=${BADGE_HEIGHT + 1 + (index + 1) * LOCK_LINE}>${line}</text>`,
    );
    const bracket = svg`<path d="M${left} ${BADGE_HEIGHT}v3H${right}v-3" fill="none" stroke="var(--tone)" />`;

    return svg`<g class="holder ${tone}" fill="var(--tone)" font-size="10" text-anchor="middle" aria-hidden="true">
      ${right - left > picture.layout.cellWidth ? bracket : nothing}
      ${lines}
    </g>`;
  });
}

/** Draws a group's start offset as a bar with a label, in the style of a consumer group's committed offset. */
function startOffset(
  { group, startOffset: offset }: ShareView,
  labelPosition: "above" | "below",
  xOf: (offset: number) => number,
  { layout, text }: Picture,
): SVGTemplateResult[] {
  const label = shareMessages[text.language].startOffset(shortened(group), offset);
  const placed = placeBoundaries([{ kind: "committedOffset", offset, label }], xOf, layout.stripWidth);
  const isLabelAbove = labelPosition === "above";
  const baseline = (isLabelAbove ? LABEL_HEIGHT : SHARE_ROW_HEIGHT) - 2;

  // `x` is the position of the bar. `left` and `width` belong to the label.
  return placed.map(({ x, left, width }) => {
    const isBefore = left + width <= x;
    const isBesideBar = isBefore || left >= x;
    // If the label would lie across the bar, the bar ends before the label's line.
    const inset = isBesideBar ? 2 : LABEL_HEIGHT;
    const top = isLabelAbove ? inset : 0;
    const bottom = isLabelAbove ? LABEL_HEIGHT + BADGE_HEIGHT : SHARE_ROW_HEIGHT - inset;

    return svg`<g class="boundary committedOffset" data-shape=${shape.startOffset}>
      <line x1=${x} x2=${x} y1=${top} y2=${bottom} />
      <text x=${isBefore ? left + width : left} y=${baseline} text-anchor=${isBefore ? "end" : "start"}>${label}</text>
    </g>`;
  });
}

/** The legend's entries for the states that are in the picture now. */
export function legend({ scene, layout, text: { language } }: Picture): TemplateResult {
  const text = shareMessages[language];
  const ranges = layout.tiles ? [] : rangesOf(scene);
  const states = (Object.keys(SYMBOLS) as RecordState[]).filter((state) =>
    ranges.some((range) => range.state === state),
  );
  const entries = states.map((state) => {
    const path = symbol(state, 0, 0, colorOf(state));
    const icon = html`<svg width=${SYMBOL_SIZE} height=${SYMBOL_SIZE} aria-hidden="true">${path}</svg>`;
    const label = state === "acquired" ? text.lockLegend : text.states[state];
    return html`<span class=${TONES[state]}>${icon}${label}</span>`;
  });

  // The limit of deliveries is named only if all groups have the same.
  const shares = scene.partitions.flatMap(({ shares = [] }) => shares);
  const [limit, ...otherLimits] = new Set(shares.map((share) => share.deliveryCountLimit));
  const limitText = limit && otherLimits.length === 0 ? text.deliveryLimit(limit) : "";
  const hasDeliveries = ranges.some(({ deliveryCount }) => deliveryCount > 0);

  return html`${entries}${hasDeliveries ? html`<span><b>×n</b>${text.deliveries}${limitText}</span>` : nothing}`;
}

/**
 * Draws the note on a share consumer's card: how many records it has locked, and for how much longer.
 *
 * A live run hides part of a long log, so the locks cannot always be drawn on the log itself.
 * For a crashed consumer, the note names the partitions that are still assigned to it.
 */
export function lockedRecordsNote(
  { name, role, status, assignment }: ClientView,
  { scene, text: { language }, us }: Picture,
): TemplateResult | typeof nothing {
  const text = shareMessages[language];
  if (role === "share-consumer" && status === "crashed" && assignment.length > 0) {
    return html`<p class="note">${text.stillAssigned(partitionNames(assignment))}</p>`;
  }

  const ranges = rangesOf(scene).filter(({ lock }) => lock?.holder === name);
  const [earliest] = locksOf(ranges);
  if (!earliest) return nothing;

  const records = ranges.reduce((sum, { from, to }) => sum + to - from, 0);
  return html`<p class="note held">${text.holds(records, secondsLeft(earliest, us))}</p>`;
}

/**
 * A link that asks why a record was archived or delivered again. It refers to the first such record, if there is one.
 */
export function whyLink(scene: Scene, cells: CellText, language: Language): TemplateResult | undefined {
  for (const { shares = [], replicas } of scene.partitions) {
    for (const share of shares) {
      for (const record of replicas[0]?.cells ?? []) {
        if (!record || record.mark) continue;

        const question = questionAbout(rangeAt(share, record.offset), language);
        if (!question) continue;
        return html`<button class="link" @click=${opens({ show: "record", record, group: share.group })}>
          ${question(shortLabel(record, cells, scene))}
        </button>`;
      }
    }
  }
  return undefined;
}

function questionAbout(range: ShareRange | undefined, language: Language): ((label: string) => string) | undefined {
  if (!range) return undefined;

  const text = shareMessages[language];
  if (range.state === "archived") return range.deliveryCount > 0 ? text.whyArchived : undefined;
  return range.deliveryCount > 1 ? text.whyRedelivered : undefined;
}
