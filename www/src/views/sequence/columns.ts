// Assigns the lanes of the sequence diagram to columns, and places the column headings so that none overlaps or is cut
// off. A lane is the vertical line of one client or node, and is identified by its index in `timeline.lanes`.

import type { TimelineInfo, ShownTraffic } from "../../engine/index.js";

export interface Column {
  x: number;
  /** The lanes in the order of their activity. Clients that are never active at the same time can share a column. */
  lanes: number[];
}

interface LaneFilter {
  /** The instant at which the diagram begins, or 0 if it has the whole run. */
  sinceUs: number;
  nowUs: number;
  traffic: ShownTraffic;
  /** The lanes of the clients to draw, if not all. */
  clients: number[] | undefined;
}

export interface Heading {
  /** The heading's center. */
  x: number;
  /** Headings that would overlap go on separate rows. */
  row: number;
}

/** Clients share columns only if columns would otherwise be narrower than this. */
const MIN_COLUMN_PX = 72;
/** This width fits the longest common frame label. Margins grow only once columns are this wide. */
const WIDE_COLUMN_PX = 170;
/** The most room left outside the first and the last column for their labels. */
const MAX_MARGIN_PX = 170;
const HEADING_GAP_PX = 6;

/** A client's lane, and the time in which it is active. */
interface ActiveClient {
  lane: number;
  fromUs: number;
  toUs: number;
}

/** Puts each client into the first column in which no other is active at the same time. Returns each column's lanes. */
function shareColumns(clients: ActiveClient[]): number[][] {
  const columns: ActiveClient[][] = [];
  for (const client of clients) {
    const isApart = (other: ActiveClient): boolean => other.toUs < client.fromUs || client.toUs < other.fromUs;
    const free = columns.find((column) => column.every(isApart));
    if (free) free.push(client);
    else columns.push([client]);
  }
  return columns.map((column) => column.sort((a, b) => a.fromUs - b.fromUs).map(({ lane }) => lane));
}

/** Places the columns from left to right: the first client, the nodes, then the other clients. */
export function placeColumns(
  lanes: TimelineInfo["lanes"],
  { sinceUs, nowUs, traffic, clients: selected }: LaneFilter,
  left: number,
  right: number,
): Column[] {
  const nodes: number[][] = [];
  const clients: ActiveClient[] = [];
  for (const [lane, { kind, drawn, addedUs, spans }] of lanes.entries()) {
    const isAddedLater = addedUs > Math.max(0, nowUs);
    const isHidden = traffic === "foreground" && !drawn;
    if (isAddedLater || isHidden) continue;

    // A span is the time from the lane's first activity to its last.
    const [spanWithBackground, spanWithoutBackground] = spans;
    const span = traffic === "foreground" ? spanWithoutBackground : spanWithBackground;
    const hasEndedEarlier = sinceUs > 0 && span !== undefined && span[1] < sinceUs;
    const isSelected = !hasEndedEarlier && (selected?.includes(lane) ?? true);
    if (kind !== "client") nodes.push([lane]);
    else if (span && isSelected) clients.push({ lane, fromUs: span[0], toUs: span[1] });
  }

  const width = right - left;
  const isCrowded = width / (nodes.length + clients.length) < MIN_COLUMN_PX;
  const clientColumns = isCrowded ? shareColumns(clients) : clients.map(({ lane }) => [lane]);
  const columns = [...clientColumns.slice(0, 1), ...nodes, ...clientColumns.slice(1)];

  // The margin on each side is at least half a column. Once the columns are wide enough, it takes the spare width.
  const spare = width - (columns.length - 1) * WIDE_COLUMN_PX;
  const margin = Math.max(width / columns.length / 2, Math.min(MAX_MARGIN_PX, spare / 2));
  const step = (width - 2 * margin) / Math.max(1, columns.length - 1);
  return columns.map((column, index) => ({ x: Math.round(left + margin + step * index), lanes: column }));
}

/** One heading per column, with room for the widest name in it. */
export function placeHeadings(columns: Column[], nameWidth: (lane: number) => number, width: number): Heading[] {
  // For each row of headings, the right edge of its last heading. A heading goes into the first row that has room.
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
