// The colours (tones) of nodes, replicas and consumers. A caption writes their names in the same colours.

import type { ClientView, NodeView, PartitionView, Scene, ProcessStatus } from "../../engine/index.js";

export type Tone = "plain" | "accent" | "good" | "warn" | "bad" | "violet";

const MEMBER_TONES: Tone[] = ["accent", "violet", "warn", "good"];

/** The colour that links a consumer to its partitions and its cursors. */
export function memberTone(member: ClientView, { clients }: Scene): Tone {
  // Colours are assigned in turn: first to the clients that have a group, then to consumers without one.
  const members = [
    ...clients.filter(({ group }) => group !== undefined),
    ...clients.filter(({ group, role }) => group === undefined && role === "consumer"),
  ];
  return MEMBER_TONES[members.indexOf(member) % MEMBER_TONES.length] ?? "accent";
}

/** The class of a card whose process does not run normally. */
export function troubleOf(status: ProcessStatus): "down" | "stalled" | "" {
  if (status === "paused" || status === "starting") return "stalled";
  return status === "running" || status === "idle" || status === "closed" ? "" : "down";
}

export type Role = "leader" | "inSync" | "eligible" | "outOfSync" | "adding" | "removing";
export const ROLE_TONES: Record<Role, Tone> = {
  leader: "accent",
  inSync: "good",
  eligible: "warn",
  outOfSync: "warn",
  adding: "accent",
  removing: "warn",
};

/**
 * The role of a node's replica. There is none if the partition is not replicated, or if the node is down and out of
 * sync.
 */
export function roleOf(
  { leader, isr, elr, replicas, reassignment }: PartitionView,
  { id, status }: NodeView,
): Role | undefined {
  if (replicas.length === 1) return undefined;
  if (leader === id) return "leader";
  if (reassignment?.adding.includes(id)) return "adding";
  if (reassignment?.removing.includes(id)) return "removing";
  if (isr.includes(id)) return "inSync";
  if (elr.includes(id)) return "eligible";
  return troubleOf(status) === "down" ? undefined : "outOfSync";
}

/**
 * The colour of a node's name: that of its trouble, or else of its role if it has the same role in all its partitions.
 */
export function nodeTone(node: NodeView, partitions: PartitionView[]): Tone {
  const trouble = troubleOf(node.status);
  if (trouble) return trouble === "down" ? "bad" : "warn";

  const hosted = partitions.filter(({ replicas }) => replicas.some((replica) => replica.node === node.id));
  const [role, ...others] = new Set(hosted.map((partition) => roleOf(partition, node)));
  return role && others.length === 0 ? ROLE_TONES[role] : "plain";
}
