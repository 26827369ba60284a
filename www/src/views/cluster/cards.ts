// Lists the cards that occur in any scene of a lesson. In a scene that lacks one of them, a placeholder keeps its
// space.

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

/** A live run is one that the reader controls, as in the playground. A lesson has fixed steps. */
export type RunKind = "live" | "lesson";

export const hasQuorum = ({ nodes }: Scene): boolean => nodes.filter(({ controller }) => controller).length > 1;

export function cardsOf(scenes: Scene[], runKind: RunKind, namedGroups: string[]): Cards {
  const inAnyScene = <Item>(items: (scene: Scene) => Item[]): Item[] => [...new Set(scenes.flatMap(items))];
  const nodeIds = (isDrawn: (node: NodeView, scene: Scene) => boolean): number[] =>
    inAnyScene((scene) => scene.nodes.filter((node) => isDrawn(node, scene)).map(({ id }) => id));

  const brokers = nodeIds(({ broker }) => broker);
  // Most lessons are not about the controller. So a dedicated controller is drawn only in a live run, while it is not
  // running, or if it is one of several.
  const controllers = nodeIds(
    ({ broker, status }, scene) => !broker && (runKind === "live" || status !== "running" || hasQuorum(scene)),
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

/**
 * An empty element for a card that this scene lacks. lab/part-heights.ts gives it that card's height in other scenes.
 */
export const placeholder = (part: string): TemplateResult => html`<div data-part=${part}></div>`;
