// Where consumers read a log: a cursor at each position, and the backlog.

import { svg, type SVGTemplateResult } from "lit";

import type { GroupView, PartitionView, ReplicaView } from "../../engine/index.js";
import { fixSpacing } from "../../messages/client-labels.js";
import type { Picture } from "./cluster-view.js";
import { isMarker, partitionName } from "./labels.js";
import { memberTone } from "./tones.js";

const isRead = ({ leader, replicas }: PartitionView, { node }: ReplicaView): boolean =>
  node === leader || replicas.length === 1;

/** A consumer passes transaction markers without receiving them. */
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

/** Where each shaded range starts: at each group's committed offset, as its lag does, or else at the slowest position. */
export function backlogsOf(partition: PartitionView, replica: ReplicaView, picture: Picture): number[] {
  const { scene, details } = picture;
  if (!isRead(partition, replica) || !details.includes("positions")) return [];
  const { positions = [] } = partition;
  const starts = hasLag(picture)
    ? scene.groups
        .flatMap((group) => (isDrawn(group, picture) ? group.offsets : []))
        .filter((offset) => offset.lag && partitionName(offset.partition) === partitionName(partition))
        .flatMap(({ committed }) => committed ?? [])
    : [pastMarkers(Math.min(...positions.map(({ offset }) => offset)), replica)];
  return starts.filter((from) => from < replica.highWatermark);
}

/** Drawn below the cells. `xOf` gives the position of the bar before an offset. */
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
