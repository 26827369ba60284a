// Draws one replica's log as a strip: a row of columns under a ruler with the offsets, and bars at boundaries such as
// the high watermark. A column holds a record's cell, a gap that stands for several records, or an empty slot.
//
//      0       1               9      10       the ruler
//   [  a  ] [  b  ] [  ⋯  ] [  j  ] | [     ]   two cells, a gap, a cell, a boundary and a slot
//
// All replicas of a partition have the same columns, so `replica.cells` and `replica.gapMarks` are indexed by column.
// A mark is a notable state of a record, such as "lost". A marker is a transaction's COMMIT or ABORT record.
// `picture.details` lists the optional parts that the lesson shows. `shares` is shares.ts, once that has been loaded.

import { html, nothing, svg, type SVGTemplateResult, type TemplateResult } from "lit";

import { grouped } from "../../basics/format.js";
import { partitionName } from "../../basics/partition-name.js";
import type { Column, PartitionView, RecordView, ReplicaView, Scene } from "../../engine/index.js";
import { opens, raises } from "../commands.js";
import { boundariesOf, placeBoundaries, type Boundary, type PlacedBoundary } from "./boundaries.js";
import type { Picture } from "./cluster-view.js";
import { backlogs, cursors } from "./cursors.js";
import { keyClass, keyLabel } from "./keys.js";
import { accessibleLabel, identity, isMarker, recordsOf, shortLabel } from "./labels.js";
import { CELL_GAP, LABEL_LINE, RULER_CHARACTER, RULER_PADDING, fontSizeOf, type Layout } from "./layout.js";
import { shares } from "./load-shares.js";
import { Hop } from "./motion.js";
import { pausedAt } from "./readers.js";
import { shape } from "./shapes.js";

/** A short log is followed by empty slots up to this many columns, so that it looks like a log. */
const SLOTS = 8;
/** In a cell that is narrower than this, a transaction marker is shown as a symbol instead of a word. */
const MARKER_WORD_WIDTH = 46;
export const MARKER_SYMBOLS: Partial<Record<string, string>> = { "commit-marker": "✓", "abort-marker": "✕" };
const CROSSED_OUT: (CellState | undefined)[] = ["lost", "missed", "diverged", "aborted"];
/** The least height of a cell that has room for a second line, with the sequence number. */
const SEQUENCE_CELL_HEIGHT = 30;
/** The height of the tab above a cell, which shows the record's key. */
const TAB_HEIGHT = 14;
/** A key on its tab is not shortened to fewer characters than this. */
const KEY_COLUMNS_MIN = 3;

export type CellState = NonNullable<RecordView["mark"]> | "unreplicated" | "unread" | "unflushed";

/** How a cell is drawn, which is also its entry in the legend. */
export function cellState(
  record: RecordView,
  partition: PartitionView,
  replica: ReplicaView,
  { scene, details }: Picture,
): CellState | undefined {
  const { mark, offset = 0 } = record;
  if (mark) return mark;
  if (offset >= (replica.flushedOffset ?? Infinity)) return "unflushed";

  if (partition.replicas.length > 1) {
    // A record is unreplicated from the high watermark on. A follower learns of the high watermark later than the
    // leader, which would be confusing in a picture that does not draw high watermarks. In such a picture, a record
    // counts as replicated as soon as the high watermark of any replica has passed it.
    const compared = details.includes("high-watermarks") ? [replica] : partition.replicas;
    return compared.every(({ highWatermark }) => offset >= highWatermark) ? "unreplicated" : undefined;
  }

  // A record is unread if no member of the group reads its partition now, and the group has not committed it.
  return offset >= (pausedAt(partition, scene) ?? Infinity) ? "unread" : undefined;
}

export const markText = (state: CellState | "missing", { text, details }: Picture): string =>
  state === "unreplicated" && !details.includes("high-watermarks") ? text.notReplicated : text.marks[state];

const hasSeveralProducers = (scene: Scene): boolean =>
  new Set(recordsOf(scene).flatMap(({ batch }) => batch?.producerId ?? [])).size > 1;

/** The sequence number that a cell shows, if any. With several producers, it begins with the producer id. */
export function sequenceOf({ batch }: RecordView, { scene, details, layout }: Picture): string | undefined {
  const isShown = details.includes("sequence-numbers") && layout.cellHeight >= SEQUENCE_CELL_HEIGHT;
  if (!isShown || !batch || batch.sequence < 0) return undefined;

  const producer = hasSeveralProducers(scene) ? `id${batch.producerId}` : "";
  return `${producer}#${batch.sequence}`;
}

export function leaderLogEnd({ replicas, leader }: PartitionView): number {
  return replicas.find(({ node }) => node === leader)?.logEnd ?? 0;
}

/** The partition's columns, followed by empty slots if the log is short. */
function paddedColumns({ columns }: PartitionView, replica: ReplicaView, layout: Layout): Column[] {
  const end = columns.at(-1)?.to ?? replica.logEnd;
  const count = Math.max(0, Math.min(SLOTS, layout.columns) - columns.length);
  const slots = Array.from({ length: count }, (_, index) => ({ from: end + index, to: end + index + 1 }));
  return [...columns, ...slots];
}

/** How many columns lie before an offset. An offset inside a gap is at the middle of that gap. */
function columnsBefore(offset: number, columns: Column[]): number {
  const index = columns.findIndex(({ to }) => offset < to);
  const column = columns[index];
  if (!column) return columns.length;
  return offset > column.from ? index + 0.5 : index;
}

/** Draws a replica's strip. Below it, there may be rows for share groups, and a line about a rejected batch. */
export function logStrip(partition: PartitionView, replica: ReplicaView, picture: Picture): TemplateResult {
  const { layout, text } = picture;
  const columns = paddedColumns(partition, replica, layout);
  const xOf = (offset: number): number => CELL_GAP / 2 + columnPitch(layout) * columnsBefore(offset, columns);
  const strip = stripSvg(partition, replica, columns, xOf, picture);

  const rejection = replica.node === partition.leader ? partition.rejection : undefined;
  if (!partition.shares && !rejection) return strip;

  const isDuplicate = rejection?.duplicateOf !== undefined;
  const rejectionText = rejection && text.rejected(rejection.sequence, isDuplicate);
  return html`<div class="strip">
    ${strip}${shares?.rows(partition, replica, xOf, picture)}
    ${rejection ? html`<p class="rejection">✕ ${rejectionText}</p>` : nothing}
  </div>`;
}

/** The distance from one column to the next, in pixels. */
const columnPitch = ({ cellWidth }: Layout): number => cellWidth + CELL_GAP;

/** Draws the strip itself. `xOf` gives the position of the space before an offset, where a bar would stand. */
function stripSvg(
  partition: PartitionView,
  replica: ReplicaView,
  columns: Column[],
  xOf: (offset: number) => number,
  picture: Picture,
): TemplateResult {
  const { layout, text } = picture;
  const { cellHeight, rulerHeight, stripWidth } = layout;

  // A committed offset can lie among deleted records. A bar without its label would then claim the first column's offset.
  const isDrawable = ({ offset }: Boundary): boolean => layout.labelLines > 0 || offset >= (columns[0]?.from ?? 0);
  const boundaries = placeBoundaries(boundariesOf(partition, replica, picture).filter(isDrawable), xOf, stripWidth);
  // If the labels of the boundaries need more lines than the layout has reserved, the strip grows.
  const usedLines = Math.max(layout.labelLines, ...boundaries.map(({ line }) => line + 1));
  const labelsHeight = layout.labelLines > 0 ? usedLines * LABEL_LINE : 0;
  const height = rulerHeight + cellHeight + layout.sizesHeight + labelsHeight + 2;

  const drawColumn = (column: Column, index: number): SVGTemplateResult =>
    svg`<g transform="translate(${CELL_GAP + index * columnPitch(layout)} ${rulerHeight})">
      ${column.to - column.from === 1 ? ruler(column.from, replica.cells[index], picture) : nothing}
      ${columnContent(column, index, partition, replica, picture)}
    </g>`;
  // A sample is a picture that is rendered only to be measured. The content is a function so that a sample can skip it.
  const content = (): unknown[] => [
    backlogs(partition, replica, xOf, picture),
    layout.sizesHeight ? batchSizes(replica, xOf, layout) : nothing,
    columns.map(drawColumn),
    boundaries.map((placed) => boundary(placed, layout)),
    cursors(partition, replica, xOf, picture),
  ];

  return html`<svg
    class="strip"
    data-shape=${shape.partition(partition)}
    font-size=${layout.fontSize}
    width=${stripWidth}
    height=${height}
    viewBox="0 0 ${stripWidth} ${height}"
    role="group"
    aria-label=${text.log(partitionName(partition), replica.node)}
  >
    ${picture.isSample ? nothing : content()}
  </svg>`;
}

/** A record's cell, a gap that stands for several records, or an empty slot. */
function columnContent(
  { from, to }: Column,
  index: number,
  partition: PartitionView,
  replica: ReplicaView,
  picture: Picture,
): SVGTemplateResult {
  const { cellWidth, cellHeight } = picture.layout;
  const record = replica.cells[index];
  if (record?.mark === "compacted")
    return svg`<rect class="slot compacted" width=${cellWidth} height=${cellHeight} rx="5" />`;
  if (record) return cell(record, partition, replica, picture);

  const gapMark = replica.gapMarks[index];
  const spansSeveralOffsets = to - from > 1;
  const isInLog = from < replica.logEnd && to > replica.logStart;
  if (spansSeveralOffsets && (isInLog || gapMark)) return gap(partition, from, to, gapMark, picture);

  // The replica has no record here. The slot is marked as missing if the leader has one.
  const isMissing = from < leaderLogEnd(partition);
  return svg`<rect class="slot ${isMissing ? "missing" : ""}" width=${cellWidth} height=${cellHeight} rx="5" />`;
}

/** Draws what stands above a cell: its offset, and its key on a tab. */
function ruler(offset: number, record: RecordView | undefined, picture: Picture): SVGTemplateResult {
  const { cellWidth, rulerHeight } = picture.layout;
  const digits = String(offset).length;
  const freeColumns = Math.floor((cellWidth - RULER_PADDING) / RULER_CHARACTER) - digits;
  const keyColumns = Math.max(KEY_COLUMNS_MIN, freeColumns);
  const key = record && !isMarker(record) ? keyLabel(record, picture.details, keyColumns) : undefined;

  // The offset is centred above the cell, or to the left of the tab.
  let offsetX = cellWidth / 2;
  let tab: unknown = nothing;
  if (record && key) {
    const tabLeft = digits * RULER_CHARACTER + RULER_PADDING / 2 + 1;
    const tabTop = 1 - Math.min(rulerHeight, TAB_HEIGHT);
    offsetX = tabLeft / 2 + 1.5;
    // The tab's rectangle reaches behind the cell, which hides its lower corners.
    tab = svg`<g class="key ${keyClass(record, picture)}">
      <rect x=${tabLeft} y=${tabTop} width=${cellWidth - tabLeft} height=${TAB_HEIGHT + 6} rx="3" />
      <text x=${(tabLeft + cellWidth) / 2} y="-2.5">${key}</text>
    </g>`;
  }
  return svg`<text class="ruler" x=${offsetX} y="-3.5" aria-hidden="true">${offset}</text>${tab}`;
}

function sizeText(bytes: number): string {
  if (bytes < 1e4) return `${grouped(bytes)} B`;
  if (bytes < 1e6) return `${Math.round(bytes / 1e3)} kB`;
  return `${(bytes / 1e6).toFixed(1)} MB`;
}

/** A bracket below each batch, with its size. */
function batchSizes({ cells }: ReplicaView, xOf: (offset: number) => number, layout: Layout): SVGTemplateResult[] {
  const batches = cells.flatMap((cell) => cell?.batch ?? []);
  const distinct = new Map(batches.map((batch) => [batch.baseOffset, batch]));
  const y = layout.rulerHeight + layout.cellHeight + 1;

  return [...distinct.values()].map(({ baseOffset, count, bytes }) => {
    const left = xOf(baseOffset) + CELL_GAP;
    const right = xOf(baseOffset + count) - CELL_GAP;
    const size = svg`<text x=${(left + right) / 2} y=${y + 14}>${sizeText(bytes)}</text>`;
    return svg`<g class="size"><path d="M${left} ${y}v3H${right}v-3" />${size}</g>`;
  });
}

/** The text in a cell: a marker's word or symbol, or else the record's key or value, shortened to fit. */
function cellLabel(record: RecordView, { layout, cells, scene }: Picture): string {
  if (!isMarker(record)) return shortLabel(record, cells, scene, layout.labelColumns);

  const symbol = layout.cellWidth >= MARKER_WORD_WIDTH ? undefined : MARKER_SYMBOLS[record.mark ?? ""];
  return symbol ?? shortLabel(record, cells, scene);
}

function cell(record: RecordView, partition: PartitionView, replica: ReplicaView, picture: Picture): SVGTemplateResult {
  const { layout, cells, text } = picture;
  const { cellWidth: width, cellHeight: height } = layout;
  const state = cellState(record, partition, replica, picture);
  const label = cellLabel(record, picture);
  const sequence = sequenceOf(record, picture);
  const drawn = sequence ? `${label} ${sequence}` : label;
  const name = text.cell(record.offset ?? 0, accessibleLabel(record, cells, drawn));
  // The leader has rejected a retried batch as a duplicate of this record.
  const isRepeated = record.offset === partition.rejection?.duplicateOf;

  return svg`<g
    class="record cell ${state ?? ""} ${keyClass(record, picture)} ${isRepeated ? "repeated" : ""}"
    role="button"
    tabindex="-1"
    aria-label=${state ? `${name}, ${markText(state, picture)}` : name}
    data-shape=${shape.record(record)}
    data-record=${identity(record)}
    data-place="${replica.node} ${partition.index} ${record.offset}"
    data-hop=${replica.node === partition.leader ? Hop.Leader : Hop.Follower}
    @click=${opens({ show: "record", record })}
  >
    <rect width=${width} height=${height} rx="5" />
    ${CROSSED_OUT.includes(state) ? svg`<line x1="2" y1=${height - 2} x2=${width - 2} y2="2" />` : nothing}
    <text x=${width / 2} y=${height / 2 - (sequence ? 6 : 0)} font-size=${fontSizeOf(label, layout)}>${label}</text>
    ${sequence ? svg`<text class="sequence" x=${width / 2} y=${height / 2 + height / 4}>${sequence}</text>` : nothing}
  </g>`;
}

function gap(
  partition: PartitionView,
  from: number,
  to: number,
  mark: string | undefined,
  { layout: { cellWidth, cellHeight }, text }: Picture,
): SVGTemplateResult {
  return svg`<g
    class="record gap ${mark ?? ""}"
    role="button"
    tabindex="-1"
    aria-label=${text.gap(from, to - 1)}
    @click=${raises({ do: "open-gap", partition: partition.index, offset: Math.floor((from + to) / 2) })}
  >
    <title .textContent=${text.gap(from, to - 1)}></title>
    <rect width=${cellWidth} height=${cellHeight} rx="5" />
    <text x=${cellWidth / 2} y=${cellHeight / 2}>⋯</text>
  </g>`;
}

/** Draws a boundary, such as the high watermark: a vertical bar, and its label if the layout has lines for labels. */
function boundary({ kind, label, isHidden, x, line, left, width }: PlacedBoundary, layout: Layout): SVGTemplateResult {
  const bottom = layout.rulerHeight + layout.cellHeight + layout.sizesHeight;
  const baseline = bottom + (line + 1) * LABEL_LINE - 2;
  const isLeftOfBar = left + width <= x;
  const isBesideBar = isLeftOfBar || left >= x;
  // The bar is extended to its label only if that is on the first line and beside the bar. Otherwise it could cross a
  // label.
  const reachesLabel = layout.labelLines > 0 && line === 0 && isBesideBar;
  const barEnd = reachesLabel ? baseline + 1 : bottom - layout.sizesHeight + 2;
  const labelX = isLeftOfBar ? left + width : left;
  const labelText = svg`<text x=${labelX} y=${baseline} text-anchor=${isLeftOfBar ? "end" : "start"}>${label}</text>`;

  return svg`<g class="boundary ${kind} ${isHidden ? "on-highlight" : ""}" data-shape=${shape.boundary(kind)}>
    <title .textContent=${label}></title>
    <line x1=${x} x2=${x} y1=${layout.rulerHeight - 3} y2=${barEnd} />
    ${layout.labelLines > 0 ? labelText : nothing}
  </g>`;
}
