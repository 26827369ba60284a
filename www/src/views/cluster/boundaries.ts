// The offsets that are marked on a log, such as the high watermark. Each such boundary is drawn as a vertical bar with
// a label below the log. This file selects the boundaries, and places their labels so that none overlap.

import { partitionName } from "../../basics/partition-name.js";
import type { PartitionView, ReplicaView } from "../../engine/index.js";
import type { Picture } from "./cluster-view.js";
import { columnsOf } from "./labels.js";

export type BoundaryKind =
  "highWatermark" | "lastStableOffset" | "logStartOffset" | "committedOffset" | "pendingOffset";

export interface Boundary {
  kind: BoundaryKind;
  offset: number;
  label: string;
  /** A hidden boundary has no label, and shows only while a link in the page's text highlights it. */
  isHidden?: boolean;
}

export interface PlacedBoundary extends Boundary {
  /** The bar's position, in pixels from the left edge of the log. */
  x: number;
  /** The label's line below the log, from 0. */
  line: number;
  /** The label's left edge. */
  left: number;
  width: number;
}

/** The width of one character of a label, in pixels. */
const LABEL_CHARACTER = 6.4;
const LABEL_GAP = 4;
/** The distance between bars at the same offset. */
const BAR_GAP = 3;

/** The boundary at an offset, labelled with `name` and that offset. The list is empty if there is no offset. */
function boundaryAt(kind: BoundaryKind, offset: number | undefined, name: string): Boundary[] {
  return offset === undefined ? [] : [{ kind, offset, label: `${name} ${offset}`, isHidden: false }];
}

/** The boundaries on one replica's log. */
export function boundariesOf(partition: PartitionView, replica: ReplicaView, picture: Picture): Boundary[] {
  const { text } = picture;
  const boundaries: Boundary[] = [];

  const isReplicated = partition.replicas.length > 1;
  if (replica.logStart > 0) boundaries.push(...boundaryAt("logStartOffset", replica.logStart, text.logStartOffset));
  if (isReplicated) boundaries.push(...highWatermarkOf(replica, picture));
  // The remaining offsets concern consumers, which read from the leader.
  if (isReplicated && replica.node !== partition.leader) return boundaries;

  boundaries.push(...boundaryAt("lastStableOffset", partition.lastStableOffset, text.lastStableOffset));
  if (picture.details.includes("committed-offsets")) boundaries.push(...groupBoundaries(partition, picture));
  return boundaries;
}

/** A replica's high watermark. It is hidden in a lesson that does not show high watermarks. */
function highWatermarkOf({ highWatermark }: ReplicaView, { details, text }: Picture): Boundary[] {
  const boundaries = boundaryAt("highWatermark", highWatermark, text.highWatermark);
  if (details.includes("high-watermarks")) return boundaries;
  return boundaries.map((boundary) => ({ ...boundary, label: "", isHidden: true }));
}

/** The committed and the pending offset of each consumer group. Share groups are drawn by shares.ts. */
function groupBoundaries(partition: PartitionView, { scene: { groups }, text, live }: Picture): Boundary[] {
  const consumerGroups = groups.filter(({ protocol }) => protocol !== "share");
  return consumerGroups.flatMap(({ id, offsets }) => {
    const progress = offsets.find((offset) => partitionName(offset.partition) === partitionName(partition));

    // If there are several groups, the label says whose committed offset it is.
    const nameWithGroup = live ? `${id} ${text.committedBy}` : id;
    const committedName = groups.length > 1 ? nameWithGroup : text.committedOffset;
    return [
      ...boundaryAt("committedOffset", progress?.committed, committedName),
      ...boundaryAt("pendingOffset", progress?.pending, text.pendingOffset),
    ];
  });
}

/**
 * The possible left edges of a label: on either side of its bar. If neither fits into the log's width, the nearest that
 * does.
 */
function candidateLefts(barX: number, width: number, stripWidth: number): number[] {
  const before = barX - LABEL_GAP - width;
  const after = barX + LABEL_GAP;
  const inside = [before, after].filter((left) => left >= 0 && left + width <= stripWidth);
  return inside.length > 0 ? inside : [Math.max(0, Math.min(after, stripWidth - width))];
}

/** The highest line on which a label covers none of those `placed`, and the first of `lefts` that is free there. */
function firstFreePosition(lefts: number[], width: number, placed: PlacedBoundary[]): { line: number; left: number } {
  const isClearOf = (other: PlacedBoundary, left: number): boolean =>
    left + width + LABEL_GAP < other.left || left > other.left + other.width;

  // The loop ends at the first empty line at the latest.
  for (let line = 0; ; line++) {
    const neighbours = placed.filter((other) => other.line === line);
    const left = lefts.find((candidate) => neighbours.every((other) => isClearOf(other, candidate)));
    if (left !== undefined) return { line, left };
  }
}

/** Puts each label beside its bar, on the first line where it covers no other label. */
export function placeBoundaries(
  boundaries: Boundary[],
  xOf: (offset: number) => number,
  stripWidth: number,
): PlacedBoundary[] {
  const sorted = boundaries.filter(({ isHidden }) => !isHidden).toSorted((a, b) => a.offset - b.offset);
  // Bars that would coincide are drawn side by side.
  const bars = sorted.map((boundary, index) => {
    const x = xOf(boundary.offset);
    const earlierAtX = sorted.slice(0, index).filter(({ offset }) => xOf(offset) === x).length;
    return { ...boundary, x: x + earlierAtX * BAR_GAP };
  });

  const placed: PlacedBoundary[] = [];
  for (const bar of bars) {
    const width = Math.min(stripWidth, columnsOf(bar.label) * LABEL_CHARACTER);
    const lefts = candidateLefts(bar.x, width, stripWidth);
    const { line, left } = firstFreePosition(lefts, width, placed);
    placed.push({ ...bar, width, line, left });
  }

  // A hidden boundary has a bar, but no label to place.
  const hidden = boundaries.filter(({ isHidden }) => isHidden);
  return [...placed, ...hidden.map((bar) => ({ ...bar, x: xOf(bar.offset), line: 0, left: 0, width: 0 }))];
}
