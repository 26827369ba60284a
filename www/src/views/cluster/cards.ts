// The cards that any scene of a lesson has. Each keeps its place in the scenes that lack it.

import { html, type TemplateResult } from "lit";

import type { ClientView, NodeView, Scene } from "../../engine/index.js";
import { consumes } from "./labels.js";

export type ClientCard = Pick<ClientView, "name" | "role" | "group">;

export interface Cards {
  producers: ClientCard[];
  consumers: ClientCard[];
  /** The groups that are drawn even without a client. */
  namedGroups: string[];
  /** The ids of the nodes, brokers first. */
  nodes: number[];
  transactions: string[];
  hasDatabase: boolean;
}

export const hasQuorum = ({ nodes }: Scene): boolean => nodes.filter(({ controller }) => controller).length > 1;

export function cardsOf(scenes: Scene[], isLive: boolean, namedGroups: string[]): Cards {
  const inAnyScene = <Item>(items: (scene: Scene) => Item[]): Item[] => [...new Set(scenes.flatMap(items))];
  const nodeIds = (isDrawn: (node: NodeView, scene: Scene) => boolean): number[] =>
    inAnyScene((scene) => scene.nodes.filter((node) => isDrawn(node, scene)).map(({ id }) => id));

  const brokers = nodeIds(({ broker }) => broker);
  // A healthy dedicated controller is no part of most lessons.
  const controllers = nodeIds(
    ({ broker, status }, scene) => !broker && (isLive || status !== "running" || hasQuorum(scene)),
  );

  // Real clients that have disconnected come last, or they would push the active ones out of view.
  const latest = new Map(inAnyScene(({ clients }) => clients).map((client) => [client.name, client]));
  const rank = ({ real, status }: ClientView): number => (real !== undefined && status === "closed" ? 1 : 0);
  const clients = [...latest.values()].sort((a, b) => rank(a) - rank(b));

  const groups = inAnyScene(({ groups }) => groups.map(({ id }) => id));
  return {
    producers: clients.filter(({ role }) => !consumes(role)),
    consumers: clients.filter(({ role }) => consumes(role)),
    namedGroups: groups.filter((id) => namedGroups.includes(id)),
    nodes: [...brokers, ...controllers],
    transactions: inAnyScene(({ transactions }) => transactions.map(({ id }) => id)),
    hasDatabase: scenes.some(
      ({ database, clients }) => database.length > 0 || clients.some((client) => client.uncommittedRows.length > 0),
    ),
  };
}

/** Stands in for a part that this scene lacks. lab/part-heights.ts gives it the part's height in other scenes. */
export const placeholder = (part: string): TemplateResult => html`<div data-part=${part}></div>`;
