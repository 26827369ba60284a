// What each broker is in a lesson that has several, for the headings of their lanes.

import type { Scene } from "../../engine/index.js";
import type { ClusterMessages } from "../../messages/cluster.js";

/** By node id. A broker that has several roles is not listed. */
export function rolesOf(
  { nodes, partitions, groups, transactions }: Scene,
  { laneRoles }: ClusterMessages,
): Map<string, string> {
  const brokers = nodes.filter(({ broker }) => broker);
  const roleOf = (id: number): [string, string][] => {
    const [role, ...others] = new Set([
      ...partitions.flatMap(({ leader, replicas }) =>
        replicas.some(({ node }) => node === id) ? laneRoles[leader === id ? "leader" : "follower"] : [],
      ),
      ...[...groups, ...transactions].flatMap(({ coordinator }) =>
        coordinator.node === id ? laneRoles.coordinator : [],
      ),
    ]);
    return role && others.length === 0 && brokers.length > 1 ? [[String(id), role]] : [];
  };
  return new Map(brokers.flatMap(({ id }) => roleOf(id)));
}
