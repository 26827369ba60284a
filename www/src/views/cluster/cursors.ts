// Draws how far consumers have read a log: a cursor at each consumer's position, and a shaded range for the backlog,
// which is the records from there to the high watermark. `details` lists the optional parts that the lesson shows.

import { svg, type SVGTemplateResult } from "lit";

import { partitionName } from "../../basics/partition-name.js";
import type { GroupView, PartitionView, ReplicaView } from "../../engine/index.js";
import { fixSpacing } from "../../messages/client-labels.js";
import type { Picture } from "./cluster-view.js";
import { isMarker } from "./labels.js";
import { memberTone } from "./tones.js";

/** Whether consumers read from this replica. */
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

/** Whether a group is a consumer group that appears in the picture. Share groups are drawn by shares.ts. */
const isDrawn = ({ id, protocol }: GroupView, { scene, layout }: Picture): boolean =>
  protocol !== "share" && (layout.cards.namedGroups.includes(id) || scene.clients.some(({ group }) => group === id));

/**
 * The offsets at which a log's shaded ranges start. If lag is drawn, each group has a range from its committed offset,
 * which matches its lag. Otherwise there is one range, from the position of the slowest consumer.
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

/** The position of the slowest consumer. Without consumers it is `Infinity`, which gives no backlog. */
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
  // Several ranges are stacked, and share the height.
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
