// Which group members read a partition.

import { partitionName } from "../../basics/partition-name.js";
import type { ClientView, PartitionView, Scene } from "../../engine/index.js";

const runningMembers = ({ clients }: Scene): ClientView[] =>
  clients.filter(({ group, status }) => group !== undefined && status === "running");

export function readersOf(partition: PartitionView, scene: Scene): ClientView[] {
  const name = partitionName(partition);
  return runningMembers(scene).filter(({ assignment }) => assignment.some((owned) => partitionName(owned) === name));
}

/**
 * The offset at which a group has stopped reading a partition, which is its committed offset. It is defined only if no
 * running member is assigned the partition now, although the group has several members and at least one of them runs.
 */
export function pausedAt(partition: PartitionView, scene: Scene): number | undefined {
  if (readersOf(partition, scene).length > 0) return undefined;
  const groups = scene.groups.filter(
    ({ id, members, protocol }) =>
      protocol !== "share" && members.length > 1 && runningMembers(scene).some(({ group }) => group === id),
  );
  const offsets = groups.flatMap((group) => group.offsets);
  return offsets.find((offset) => partitionName(offset.partition) === partitionName(partition))?.committed;
}
