// Share groups in the cluster view: below a leader's log, one row for each group with the state of each record.
// It is styled with attributes, because the style sheet is part of the first load.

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

/** In a box of 12 px: a ring, a padlock, a tick and a barred ring. */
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
const SYMBOL_SIZE = 12;
const BADGE_HEIGHT = 18;
const LOCK_LINE = 12;
const LOCK_CHARACTER = 5.3;
const LABEL_HEIGHT = 14;
const COUNT_CHARACTER = 7.5;

/** A column of the log, and the states of its records. Of a gap with locks, only those. */
interface Slot extends Column {
  x: number;
  ranges: ShareRange[];
  record: RecordView | undefined;
}

const secondsLeft = ({ untilUs }: LockView, us: number): number => Math.ceil(Math.max(0, untilUs - us) / 1e6);
const locksOf = (ranges: ShareRange[]): LockView[] =>
  ranges.flatMap(({ lock }) => lock ?? []).sort((one, other) => one.untilUs - other.untilUs);
const rangesOf = ({ partitions }: Scene): ShareRange[] =>
  partitions.flatMap(({ shares = [] }) => shares.flatMap(({ ranges }) => ranges));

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

/** `xOf` gives the position of the bar before an offset. */
export function rows(
  partition: PartitionView,
  replica: ReplicaView,
  xOf: (offset: number) => number,
  picture: Picture,
): TemplateResult[] {
  const { leader = partition.replicas[0]?.node, shares = [], columns } = partition;
  const { stripWidth } = picture.layout;
  // Inside a gap, the bar would cross a symbol.
  const barAt = (offset: number): number => xOf(columns.find(({ to }) => offset < to)?.from ?? offset);
  // Between two rows, a label reads as the heading of the lower one.
  const isLabelFirst = shares.length > 1;
  return (replica.node === leader ? shares : []).map((share) => {
    const slots = columns.map((column, index): Slot => {
      const record = replica.cells[index];
      const isDeliverable = !record || !(isMarker(record) || record.mark === "compacted");
      const ranges = share.ranges.filter(({ from, to }) => isDeliverable && from < column.to && column.from < to);
      const locked = ranges.filter(({ lock }) => lock);
      return { ...column, x: xOf(column.from) + CELL_GAP / 2, ranges: locked.length > 0 ? locked : ranges, record };
    });
    return html`<svg
      class="strip share"
      width=${stripWidth}
      height=${SHARE_ROW_HEIGHT}
      viewBox="0 0 ${stripWidth} ${SHARE_ROW_HEIGHT}"
      role="group"
      aria-label=${shareMessages[picture.text.language].group(share.group)}
    >
      <g transform="translate(0 ${isLabelFirst ? LABEL_HEIGHT : 0})">
        ${slots.map((slot) => badge(slot, share.group, picture))} ${holders(slots, picture)}
      </g>
      ${startOffset(share, isLabelFirst, barAt, picture)}
    </svg>`;
  });
}

/** `color` is that of the lines. */
function symbol(state: RecordState, x: number, y: number, color: string): SVGTemplateResult {
  return svg`<path d=${SYMBOLS[state]} transform="translate(${x} ${y})" fill="none" stroke=${color} stroke-width="1.6" stroke-linecap="round" stroke-linejoin="round" />`;
}

function toneOf({ holder }: LockView, scene: Scene): Tone {
  const member = scene.clients.find(({ name }) => name === holder);
  return member ? memberTone(member, scene) : TONES.acquired;
}

/** A row's own tone must not be inherited from its log, so an available record names its colour. */
const colorOf = (state: RecordState): string => (state === "available" ? "var(--_soft)" : "var(--tone)");

function badge(
  { from, to, x, ranges, record }: Slot,
  group: string,
  { layout, scene, text: { language }, us, labelOf }: Picture,
): SVGTemplateResult | typeof nothing {
  const [first] = ranges;
  if (!first) return nothing;
  const { state, deliveryCount, lock } = first;
  const states = [...new Set(ranges.map((range) => range.state))];
  const hasCount = states.length === 1 && ranges.every((range) => range.deliveryCount === deliveryCount);
  const count = hasCount && deliveryCount > 0 ? `×${deliveryCount}` : "";
  const left = (layout.cellWidth - states.length * SYMBOL_SIZE - count.length * COUNT_CHARACTER) / 2;
  const color = lock ? "var(--_bg)" : colorOf(state);
  const { separator, states: names } = shareMessages[language];
  const covered = offsets[language](Math.max(from, first.from), Math.min(to, ranges.at(-1)?.to ?? to) - 1);
  const label = [
    covered,
    ...(ranges.length === 1 ? [stateText(first, us, labelOf, language)] : states.map((each) => names[each])),
  ].join(separator);
  return svg`<g class=${lock ? toneOf(lock, scene) : TONES[state]} transform="translate(${x} 1)" role="img" aria-label=${label} data-state=${states.join(" ")} cursor=${record ? "pointer" : nothing} @click=${record && opens({ show: "record", record, group })}>
    <title .textContent=${label}></title>
    <rect width=${layout.cellWidth} height=${BADGE_HEIGHT} rx=${BADGE_HEIGHT / 2} fill=${lock ? "var(--tone)" : "var(--_panel)"} />
    ${states.map((each, index) => svg`<g class=${TONES[each]}>${symbol(each, left + index * SYMBOL_SIZE, 3, lock ? color : colorOf(each))}</g>`)}
    <text x=${left + SYMBOL_SIZE} y="13" fill=${color} font-size="11" font-weight=${deliveryCount > 1 ? 700 : 400}>${count}</text>
  </g>`;
}

/** Below each run of columns with the same locks: who holds them, and the time until the first expires. */
function holders(slots: Slot[], { layout, scene, text, us, labelOf }: Picture): SVGTemplateResult[] {
  const runs: { left: number; right: number; name: string; seconds: number; tone: Tone }[] = [];
  for (const { x, ranges } of slots) {
    const locks = locksOf(ranges);
    if (!locks[0]) continue;
    const others = new Set(locks.map(({ holder }) => holder)).size - 1;
    const name = labelOf(locks[0].holder) + (others > 0 ? ` +${others}` : "");
    const seconds = secondsLeft(locks[0], us);
    const right = x + layout.cellWidth;
    const last = runs.at(-1);
    if (last?.right === x - CELL_GAP && last.name === name && last.seconds === seconds) last.right = right;
    else runs.push({ left: x, right, name, seconds, tone: toneOf(locks[0], scene) });
  }
  return runs.map(({ left, right, name, seconds, tone }) => {
    const columns = Math.floor((right - left + CELL_GAP) / LOCK_CHARACTER);
    const lines = [
      shortLabel({ value: name }, "value", undefined, columns),
      shareMessages[text.language].seconds(seconds),
    ];
    return svg`<g class="holder ${tone}" fill="var(--tone)" font-size="10" text-anchor="middle" aria-hidden="true">
      ${right - left > layout.cellWidth ? svg`<path d="M${left} ${BADGE_HEIGHT}v3H${right}v-3" fill="none" stroke="var(--tone)" />` : nothing}
      ${lines.map((line, index) => svg`<text x=${(left + right) / 2} y=${BADGE_HEIGHT + 1 + (index + 1) * LOCK_LINE}>${line}</text>`)}
    </g>`;
  });
}

function startOffset(
  { group, startOffset: offset }: ShareView,
  isLabelFirst: boolean,
  xOf: (offset: number) => number,
  { layout, text }: Picture,
): SVGTemplateResult[] {
  const label = shareMessages[text.language].startOffset(shortLabel({ value: group }, "value"), offset);
  return placeBoundaries([{ kind: "committedOffset", offset, label }], xOf, layout.stripWidth).map(
    ({ x, left, width }) => {
      const isBefore = left + width <= x;
      // The bar must not cross its label.
      const inset = isBefore || left >= x ? 2 : LABEL_HEIGHT;
      const [top, bottom] = isLabelFirst ? [inset, LABEL_HEIGHT + BADGE_HEIGHT] : [0, SHARE_ROW_HEIGHT - inset];
      return svg`<g class="boundary committedOffset" data-shape=${shape.startOffset}>
        <line x1=${x} x2=${x} y1=${top} y2=${bottom} />
        <text x=${isBefore ? left + width : left} y=${(isLabelFirst ? LABEL_HEIGHT : SHARE_ROW_HEIGHT) - 2} text-anchor=${isBefore ? "end" : "start"}>${label}</text>
      </g>`;
    },
  );
}

/** The states that are in the picture now. */
export function legend({ scene, layout, text: { language } }: Picture): TemplateResult {
  const text = shareMessages[language];
  const ranges = layout.tiles ? [] : rangesOf(scene);
  const states = (Object.keys(SYMBOLS) as RecordState[]).filter((state) =>
    ranges.some((range) => range.state === state),
  );
  const [limit, ...others] = new Set(
    scene.partitions.flatMap(({ shares = [] }) => shares.map((share) => share.deliveryCountLimit)),
  );
  const entry = (state: RecordState): TemplateResult =>
    html`<span class=${TONES[state]}
      ><svg width=${SYMBOL_SIZE} height=${SYMBOL_SIZE} aria-hidden="true">${symbol(state, 0, 0, colorOf(state))}</svg
      >${state === "acquired" ? text.lockLegend : text.states[state]}</span
    >`;
  return html`${states.map(entry)}${ranges.some(({ deliveryCount }) => deliveryCount > 0) ? html`<span><b>×n</b>${text.deliveries}${limit && others.length === 0 ? text.deliveryLimit(limit) : ""}</span>` : nothing}`;
}

/** On a member's card in a live run, whose locks may lie in a gap of a long log. Of a crashed one, what it blocks. */
export function held(
  { name, role, status, assignment }: ClientView,
  { scene, text, us }: Picture,
): TemplateResult | typeof nothing {
  if (role === "share-consumer" && status === "crashed" && assignment.length > 0)
    return html`<p class="note">${shareMessages[text.language].stillAssigned(partitionNames(assignment))}</p>`;
  const ranges = rangesOf(scene).filter(({ lock }) => lock?.holder === name);
  const [first] = locksOf(ranges);
  const records = ranges.reduce((sum, { from, to }) => sum + to - from, 0);
  return first
    ? html`<p class="note held">${shareMessages[text.language].holds(records, secondsLeft(first, us))}</p>`
    : nothing;
}

/** The link after a lesson's last step, to the first record that was archived or delivered again. */
export function whyLink(scene: Scene, cells: CellText, language: Language): TemplateResult | undefined {
  const text = shareMessages[language];
  for (const { shares = [], replicas } of scene.partitions)
    for (const share of shares)
      for (const record of replicas[0]?.cells ?? []) {
        const { state, deliveryCount = 0 } = rangeAt(share, record?.offset) ?? {};
        if (!record || record.mark || deliveryCount < (state === "archived" ? 1 : 2)) continue;
        const question = state === "archived" ? text.whyArchived : text.whyRedelivered;
        return html`<button class="link" @click=${opens({ show: "record", record, group: share.group })}>
          ${question(shortLabel(record, cells, scene))}
        </button>`;
      }
  return undefined;
}
