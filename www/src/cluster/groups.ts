// `Cluster.describeGroup`: the coordinator's state, read without a request.

import type { EventLoop } from "./event-loop.js";
import { KafkaError } from "./kafka-error.js";
import type { GroupDescription } from "./types.js";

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
