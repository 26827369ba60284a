// Where consumers read a log: a cursor at each position, and the backlog.

import { svg, type SVGTemplateResult } from "lit";

import type { GroupView, PartitionView, ReplicaView } from "../../engine/index.js";
import { fixSpacing } from "../../messages/client-labels.js";
import type { Picture } from "./cluster-view.js";
import { isMarker, partitionName } from "./labels.js";
import { memberTone } from "./tones.js";

const isRead = ({ leader, replicas }: PartitionView, { node }: ReplicaView): boolean =>
  node === leader || replicas.length === 1;

/**
 * The first offset from `offset` on that is no transaction marker. A consumer passes markers without receiving them.
 */
function pastMarkers(offset: number, replica: ReplicaView): number {
  const isPassed =
    offset < replica.highWatermark && replica.cells.some((cell) => cell?.offset === offset && isMarker(cell));
  return isPassed ? pastMarkers(offset + 1, replica) : offset;
}

/** Whether a consumer group's lag is drawn. */
export const hasLag = (picture: Picture): boolean =>
  picture.scene.groups.some(
    (group) => isDrawn(group, picture) && group.offsets.some(({ lag }) => typeof lag === "number"),
  );

const isDrawn = ({ id, protocol }: GroupView, { scene, layout }: Picture): boolean =>
  protocol !== "share" && (layout.cards.namedGroups.includes(id) || scene.clients.some(({ group }) => group === id));

/**
 * Where each shaded range starts: at each group's committed offset, as its lag does, or else at the slowest position.
 */
export function backlogsOf(partition: PartitionView, replica: ReplicaView, picture: Picture): number[] {
  const { details } = picture;
  if (!isRead(partition, replica) || !details.includes("positions")) return [];

  const starts = hasLag(picture) ? committedOffsetsWithLag(partition, picture) : [slowestPosition(partition, replica)];
  return starts.filter((from) => from < replica.highWatermark);
}

function committedOffsetsWithLag(partition: PartitionView, picture: Picture): number[] {
  return picture.scene.groups
    .filter((group) => isDrawn(group, picture))
    .flatMap(({ offsets }) => offsets)
    .filter((offset) => offset.lag && partitionName(offset.partition) === partitionName(partition))
    .flatMap(({ committed }) => committed ?? []);
}

function slowestPosition({ positions = [] }: PartitionView, replica: ReplicaView): number {
  return pastMarkers(Math.min(...positions.map(({ offset }) => offset)), replica);
}

/** The shaded ranges, which lie behind the cells. `xOf` gives the position of the bar before an offset. */
export function backlogs(
  partition: PartitionView,
  replica: ReplicaView,
  xOf: (offset: number) => number,
  picture: Picture,
): SVGTemplateResult[] {
  const starts = backlogsOf(partition, replica, picture).map(xOf);
  const end = xOf(replica.highWatermark);
  const height = (picture.layout.rulerHeight + picture.layout.cellHeight + 3) / starts.length;
  return starts.map(
    (x, index) => svg`<rect class="backlog" x=${x} y=${index * height} width=${end - x} height=${height} rx="3" />`,
  );
}

export function cursors(
  partition: PartitionView,
  replica: ReplicaView,
  xOf: (offset: number) => number,
  { scene, layout, text, labelOf }: Picture,
): SVGTemplateResult[] {
  if (!isRead(partition, replica) || !partition.positions) return [];

  const positions = partition.positions.map(({ client, offset }) => ({ client, offset: pastMarkers(offset, replica) }));
  const halfWidth = Math.min(7, layout.rulerHeight / 2 - 0.5);
  const height = 1.8 * halfWidth;

  return positions.map((position) => {
    const { client: name, offset } = position;
    const client = scene.clients.find((candidate) => candidate.name === name);

    // A cursor is a triangle that points down. Cursors at one offset are slices of a wider triangle.
    const x = xOf(offset);
    const together = positions.filter((other) => xOf(other.offset) === x);
    const width = (together.length > 1 ? 3 : 2) * halfWidth;
    const sliceWidth = width / together.length;
    const sliceLeft = together.indexOf(position) * sliceWidth - width / 2;

    return svg`<path
      class="cursor ${client ? memberTone(client, scene) : ""}"
      d="M${x} ${layout.rulerHeight}l${sliceLeft} ${-height}h${sliceWidth}z"
      role="img"
      aria-label="${fixSpacing(text.position(labelOf(name)))}: ${offset}"
    />`;
  });
}
