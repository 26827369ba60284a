// Tells from the cluster's side when a service has finished its work.

import type { Cluster } from "../../cluster/cluster.js";

/** A service that is starting, or whose groups have lag, gets this many times as long. */
const UNFINISHED_FACTOR = 5;
/** They show progress without changing a group. */
const WRITES = ["Produce", "ShareAcknowledge"];

export class Activity {
  readonly #cluster: Cluster;
  #state = "";
  #changedAt = 0;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** A process has started, and needs time to connect. */
  reset(): void {
    this.#state = "";
  }

  /** Whether no record was sent, and no group has changed its members or offsets. Call it often. */
  isIdleFor(ms: number): boolean {
    const { engine } = this.#cluster.loop;
    const groups = engine.groups();
    const state = JSON.stringify([
      engine.requestCounts().filter(({ api }) => WRITES.includes(api)),
      groups.map(({ generation, state, offsets }) => [generation, state, offsets.map(({ committed }) => committed)]),
    ]);
    if (state !== this.#state) [this.#state, this.#changedAt] = [state, performance.now()];
    const hasCaughtUp = groups.every(
      ({ state, offsets }) =>
        state === "Stable" && offsets.some(({ lag }) => lag === 0) && offsets.every(({ lag }) => !lag),
    );
    return performance.now() - this.#changedAt >= (groups.length > 0 && hasCaughtUp ? ms : UNFINISHED_FACTOR * ms);
  }
}
