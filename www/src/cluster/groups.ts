// `Cluster.describeGroup`: the coordinator's state, read without a request, and a share group's offsets.

import type { EventLoop } from "./event-loop.js";
import { KafkaError } from "./kafka-error.js";
import type { GroupDescription, GroupOffset } from "./types.js";

export function describeGroup({ engine }: EventLoop, id: string): GroupDescription {
  const group = engine.groups().find((group) => group.id === id);
  if (!group) throw new KafkaError("GroupIdNotFoundException", `Group ${id} not found.`);
  return {
    id,
    state: group.state,
    protocol: group.protocol as GroupDescription["protocol"],
    coordinator: group.coordinator.node,
    generation: group.generation,
    members: group.members.map(({ id, clientId, instanceId = null, assignment }) => ({
      id,
      clientId,
      instanceId,
      assignment,
    })),
    offsets: group.offsets.map(({ partition, committed = null, lag = null }) => ({ ...partition, committed, lag })),
  };
}

/**
 * Requests a share group's offsets, which the share coordinators have. `admin` is the client that sends the request.
 */
export async function shareOffsets(loop: EventLoop, admin: number, group: GroupDescription): Promise<GroupOffset[]> {
  const reply = await loop.call(admin, { type: "shareOffsets", group: group.id }, "shareOffsets");
  const stored = reply.offsets.map(({ offset, lag = null, ...partition }) => ({
    ...partition,
    committed: offset,
    lag,
  }));

  // A partition that is assigned but has no stored offset is listed too.
  const onlyAssigned = group.offsets.filter((one) => stored.every((other) => comparePartitions(one, other) !== 0));
  return [...stored, ...onlyAssigned].sort(comparePartitions);
}

function comparePartitions(one: GroupOffset, other: GroupOffset): number {
  if (one.topic === other.topic) return one.partition - other.partition;
  return one.topic < other.topic ? -1 : 1;
}
