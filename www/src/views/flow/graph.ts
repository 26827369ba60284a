// Orders an application's flow into three columns, and finds what belongs to one of its nodes.
// Every link joins a topic to a client, so the columns are fixed and need no layout library.

import { sum } from "../../basics/sum.js";
import type { Flow, FlowClientSet, FlowKind, FlowTopic, Scope } from "../../engine/index.js";

export interface NodeId {
  kind: FlowKind | "topic";
  name: string;
}

export interface Columns {
  producers: FlowClientSet[];
  topics: FlowTopic[];
  consumers: FlowClientSet[];
}

export const isSameNode = (a: NodeId, b: NodeId | undefined): boolean => a.kind === b?.kind && a.name === b.name;

/**
 * Sorts the nodes into columns. Topics are ordered by the time of their first record, which puts the stages of a
 * pipeline in order. Clients are ordered by the mean row of their topics, so that they are drawn near them.
 */
export function columnsOf(flow: Flow): Columns {
  const used = new Set(flow.clients.flatMap(({ links }) => links.map(({ topic }) => topic)));
  // Topics without records come last, and of these the ones that a client uses come first.
  const rank = ({ name, firstUs }: FlowTopic): number => {
    const rankWithoutRecords = used.has(name) ? Number.MAX_SAFE_INTEGER - 1 : Number.MAX_SAFE_INTEGER;
    return firstUs ?? rankWithoutRecords;
  };
  const topics = flow.topics.toSorted((a, b) => rank(a) - rank(b));

  const rows = new Map(topics.map(({ name }, row) => [name, row]));
  const meanRow = ({ links }: FlowClientSet): number => {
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

/** What to draw when the reader selects a node: a topic with the clients that use it, or clients with their topics. */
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
