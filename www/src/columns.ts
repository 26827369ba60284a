// Which lanes of the diagram stand in one column. In: the lanes with the time in which each takes part. Out: columns, left to right.
// Clients that wait for each other take turns in one column, so that a run with many of them stays readable on a phone; and as all
// of the run is known, no column moves while it plays.

import type { LaneMeta } from "./engine.js";

/** Lanes by index, in the order of their turns. */
export type Column = readonly number[];

/** The first client, the servers, then the clients that found no free turn in a column before them. */
export function columnsOf(lanes: readonly LaneMeta[], fold: boolean): Column[] {
  const servers = lanes.flatMap(({ kind }, lane) => (kind === "server" ? [[lane]] : []));
  const turns = lanes
    .flatMap(({ kind, spans }, lane) => {
      const span = spans[fold ? 1 : 0];
      return kind === "client" && span ? [{ lane, from: span[0], to: span[1] }] : [];
    })
    // The first client is the story's own: it stands first, even if another one began before it.
    .sort((a, b) => Number(b.lane === 0) - Number(a.lane === 0) || a.from - b.from);
  const columns: (typeof turns)[] = [];
  for (const turn of turns) {
    const free = columns.find((column) => column.every(({ from, to }) => to < turn.from || turn.to < from));
    if (free) free.push(turn);
    else columns.push([turn]);
  }
  const clients = columns.map((column) => column.sort((a, b) => a.from - b.from).map(({ lane }) => lane));
  return [...clients.slice(0, 1), ...servers, ...clients.slice(1)];
}
