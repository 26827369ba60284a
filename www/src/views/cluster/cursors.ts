// Where consumers read a log: a cursor at each position, and the backlog after it.

import { nothing, svg, type SVGTemplateResult } from "lit";

import { fixSpacing } from "../../client-labels.js";
import type { PartitionView, ReplicaView } from "../../engine/index.js";
import { memberTone } from "./card.js";
import type { Picture } from "./cluster-view.js";
import { isMarker, partitionName } from "./labels.js";

const isRead = ({ leader, replicas }: PartitionView, { node }: ReplicaView): boolean =>
  node === leader || replicas.length === 1;

/** A consumer passes transaction markers without receiving them. */
function pastMarkers(offset: number, replica: ReplicaView): number {
  const isPassed =
    offset < replica.highWatermark && replica.cells.some((cell) => cell?.offset === offset && isMarker(cell));
  return isPassed ? pastMarkers(offset + 1, replica) : offset;
}

/** The readable offsets after the slowest position. Without a reader, a group will resume at its committed offset. */
export function backlogOf(
  partition: PartitionView,
  replica: ReplicaView,
  { scene, details }: Picture,
): [from: number, to: number] | undefined {
  if (!isRead(partition, replica) || !details.includes("positions")) return undefined;
  const committed = scene.groups
    .flatMap(({ protocol, offsets }) => (protocol === "share" ? [] : offsets))
    .flatMap((offset) =>
      partitionName(offset.partition) === partitionName(partition) ? (offset.committed ?? []) : [],
    );
  const from = pastMarkers(Math.min(...(partition.positions?.map(({ offset }) => offset) ?? committed)), replica);
  return from < replica.highWatermark ? [from, replica.highWatermark] : undefined;
}

/** Drawn below the cells. `xOf` gives the position of the bar before an offset. */
export function backlog(
  partition: PartitionView,
  replica: ReplicaView,
  xOf: (offset: number) => number,
  picture: Picture,
): SVGTemplateResult | typeof nothing {
  const [from, to] = backlogOf(partition, replica, picture)?.map(xOf) ?? [];
  const { rulerHeight, cellHeight } = picture.layout;
  if (from === undefined || to === undefined) return nothing;
  return svg`<rect class="backlog" x=${from} width=${to - from} height=${rulerHeight + cellHeight + 3} rx="3" />`;
}

export function cursors(
  partition: PartitionView,
  replica: ReplicaView,
  xOf: (offset: number) => number,
  { scene, layout, text, labelOf }: Picture,
): SVGTemplateResult[] {
  const positions = ((isRead(partition, replica) && partition.positions) || []).map(({ client, offset }) => ({
    client,
    offset: pastMarkers(offset, replica),
  }));
  const half = Math.min(7, layout.rulerHeight / 2 - 0.5);
  return positions.map(({ client: name, offset }, index) => {
    const client = scene.clients.find((candidate) => candidate.name === name);
    // Cursors at one offset have one tip, and share a wider triangle.
    const x = xOf(offset);
    const together = positions.flatMap((other, at) => (xOf(other.offset) === x ? at : []));
    const width = (together.length > 1 ? 3 : 2) * half;
    const share = width / together.length;
    return svg`<path
      class="cursor ${client ? memberTone(client, scene) : ""}"
      d="M${x} ${layout.rulerHeight}l${together.indexOf(index) * share - width / 2} ${-1.8 * half}h${share}z"
      role="img"
      aria-label="${fixSpacing(text.position(labelOf(name)))}: ${offset}"
    />`;
  });
}
