// Orders an application's flow into three columns, and finds what belongs to one of its nodes.
// Every link joins a topic to a client, so the columns are fixed and need no layout library.

import { sum } from "../../basics/sum.js";
import type { Flow, FlowClients, FlowKind, FlowTopic, Scope } from "../../engine/index.js";

export interface NodeId {
  kind: FlowKind | "topic";
  name: string;
}

export interface Columns {
  producers: FlowClients[];
  topics: FlowTopic[];
  consumers: FlowClients[];
}

export const isSameNode = (a: NodeId, b: NodeId | undefined): boolean => a.kind === b?.kind && a.name === b.name;

/** Topics are in the order of their first records, which is that of a pipeline. Clients are level with their topics. */
export function columnsOf(flow: Flow): Columns {
  const used = new Set(flow.clients.flatMap(({ links }) => links.map(({ topic }) => topic)));
  // Topics without records come last, and of these the ones that a client uses come first.
  const rank = ({ name, firstUs }: FlowTopic): number => firstUs ?? Number.MAX_SAFE_INTEGER - (used.has(name) ? 1 : 0);
  const topics = flow.topics.toSorted((a, b) => rank(a) - rank(b));

  const rows = new Map(topics.map(({ name }, row) => [name, row]));
  const meanRow = ({ links }: FlowClients): number => {
    const linkedRows = links.flatMap(({ topic }) => rows.get(topic) ?? []);
    return linkedRows.length > 0 ? sum(linkedRows) / linkedRows.length : topics.length;
  };
  const clients = flow.clients.toSorted((a, b) => meanRow(a) - meanRow(b));

  return {
    producers: clients.filter(({ kind }) => kind === "producer"),
    topics,
    consumers: clients.filter(({ kind }) => kind !== "producer"),
  };
}

/** A topic with the clients that use it, or clients with the topics that they use. */
export function partOf({ clients: all }: Flow, node: NodeId): { scope: Scope; cards: string[] } {
  const isTopic = node.kind === "topic";
  const clients = all.filter((client) =>
    isTopic ? client.links.some(({ topic }) => topic === node.name) : isSameNode(client, node),
  );

  return {
    scope: {
      topics: isTopic ? [node.name] : clients.flatMap(({ links }) => links.map(({ topic }) => topic)).sort(),
      groups: clients.filter(({ kind }) => kind === "group").map(({ name }) => name),
      lanes: clients.flatMap(({ lanes }) => lanes),
    },
    cards: clients.flatMap(({ cards }) => cards),
  };
}
