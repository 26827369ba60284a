// Assigns lanes to columns, and places the column headings so that none overlaps or is cut off.

import type { TimelineInfo } from "../../engine/index.js";

export interface Column {
  x: number;
  /** Clients that are never active at the same time can share a column. In order of activity. */
  lanes: number[];
}

interface LaneFilter {
  nowUs: number;
  fold: boolean;
  /** The lanes of the clients to draw, if not all. */
  clients: number[] | undefined;
}

export interface Heading {
  /** The center. */
  x: number;
  /** Headings that would overlap go on separate rows. */
  row: number;
}

/** Clients share columns only if columns would otherwise be narrower than this. */
const MIN_COLUMN_PX = 72;
/** Fits the longest common frame label. Margins grow only once columns are this wide. */
const WIDE_COLUMN_PX = 170;
/** The most room left outside the first and the last column for their labels. */
const MAX_MARGIN_PX = 170;
const HEADING_GAP_PX = 6;

/** From left to right: the first client, the nodes, then the other clients. */
export function placeColumns(
  lanes: TimelineInfo["lanes"],
  { nowUs, fold, clients: selected }: LaneFilter,
  left: number,
  right: number,
): Column[] {
  const shown = lanes
    .map(({ kind, drawn, addedUs, spans }, lane) => ({ lane, kind, drawn, addedUs, span: spans[fold ? 1 : 0] }))
    .filter(({ drawn, addedUs }) => addedUs <= Math.max(0, nowUs) && (drawn || !fold))
    .filter(({ lane, kind }) => kind !== "client" || (selected?.includes(lane) ?? true));
  const nodes = shown.filter(({ kind }) => kind !== "client").map(({ lane }) => [lane]);
  const clients = shown.flatMap(({ lane, kind, span }) => (kind === "client" && span ? [{ lane, span }] : []));
  const width = right - left;
  const crowded = width / (nodes.length + clients.length) < MIN_COLUMN_PX;

  const shared: (typeof clients)[] = [];
  for (const client of clients) {
    const [from, to] = client.span;
    const free = crowded && shared.find((column) => column.every(({ span }) => span[1] < from || to < span[0]));
    if (free) free.push(client);
    else shared.push([client]);
  }
  const byStart = shared.map((column) => column.sort((a, b) => a.span[0] - b.span[0]).map(({ lane }) => lane));
  const columns = [...byStart.slice(0, 1), ...nodes, ...byStart.slice(1)];

  const spare = width - (columns.length - 1) * WIDE_COLUMN_PX;
  const margin = Math.max(width / columns.length / 2, Math.min(MAX_MARGIN_PX, spare / 2));
  const step = (width - 2 * margin) / Math.max(1, columns.length - 1);
  return columns.map((column, index) => ({ x: Math.round(left + margin + step * index), lanes: column }));
}

/** One heading per column, with room for the widest name in it. */
export function placeHeadings(columns: Column[], nameWidth: (lane: number) => number, width: number): Heading[] {
  const rowEnds: number[] = [];
  return columns.map((column) => {
    const half = Math.max(...column.lanes.map(nameWidth)) / 2;
    const x = Math.max(half + 1, Math.min(column.x, width - half - 1));
    const free = rowEnds.findIndex((end) => end + HEADING_GAP_PX <= x - half);
    const row = free < 0 ? rowEnds.length : free;
    rowEnds[row] = x + half;
    return { x, row };
  });
}
