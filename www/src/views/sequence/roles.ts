// Finds each broker's role, such as leader or coordinator, for the headings of the sequence diagram.
// The roles are shown only in a lesson with several brokers.

import type { Scene } from "../../engine/index.js";
import type { ClusterMessages } from "../../messages/cluster.js";

type LaneRole = keyof ClusterMessages["laneRoles"];

function rolesOfBroker(id: number, { partitions, groups, transactions }: Scene): Set<LaneRole> {
  const roles = new Set<LaneRole>();
  for (const { leader, replicas } of partitions) {
    const replica = replicas.find(({ node }) => node === id);
    if (replica?.isStaleLeader) roles.add("staleLeader");
    else if (replica) roles.add(leader === id ? "leader" : "follower");
  }
  if ([...groups, ...transactions].some(({ coordinator }) => coordinator.node === id)) roles.add("coordinator");
  return roles;
}

/** The name of each broker's role, by node id. A broker that has several roles, or is down, is not listed. */
export function rolesOf(scene: Scene, { laneRoles }: ClusterMessages): Map<string, string> {
  const names = new Map<string, string>();
  const brokers = scene.nodes.filter(({ broker }) => broker);
  if (brokers.length <= 1) return names;

  for (const { id } of brokers.filter(({ status }) => status === "running" || status === "paused")) {
    const [role, ...others] = rolesOfBroker(id, scene);
    if (role && others.length === 0) names.set(String(id), laneRoles[role]);
  }
  return names;
}
