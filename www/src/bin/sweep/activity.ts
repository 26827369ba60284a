// Tells from the cluster's side when a service has finished its work, and whether it still consumes.

import { setTimeout as sleep } from "node:timers/promises";

import type { Cluster } from "../../cluster/cluster.js";
import { FETCHES, JOINS } from "./fault.js";

/** A service without a group, or whose groups have lag, gets this many times as long. */
const UNFINISHED_FACTOR = 5;
/** They show progress without changing a group. */
const WRITES = ["Produce", "ShareAcknowledge"];
/** A framework may create topics or read metadata long before it sends any of these. */
const WORK = [...WRITES, ...JOINS, ...FETCHES];
const POLL_MS = 10;

export class Activity {
  readonly #cluster: Cluster;
  #state = "";
  #changedAt = 0;
  #workAtStart = 0;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** A process has started, and needs time to connect. */
  reset(): void {
    [this.#state, this.#workAtStart] = ["", this.#count(WORK)];
  }

  /** The idle time begins again. */
  touch(): void {
    this.#state = "";
  }

  /** Whether nothing has produced, fetched or joined a group since `reset`. */
  get isStarting(): boolean {
    return this.#count(WORK) === this.#workAtStart;
  }

  /** Whether no record was sent, and no group has changed its members or offsets. Call it often. */
  isIdleFor(ms: number): boolean {
    if (this.isStarting) return false;
    const { engine } = this.#cluster.loop;
    const groups = engine.groups();
    const state = JSON.stringify([
      this.#count(WRITES),
      groups.map(({ generation, state, offsets }) => [generation, state, offsets.map(({ committed }) => committed)]),
    ]);
    if (state !== this.#state) [this.#state, this.#changedAt] = [state, performance.now()];
    const idleMs = performance.now() - this.#changedAt;
    if (idleMs < ms) return false;
    const consumers = engine.consumerProgress();
    // A rebalance can wait a whole session for a member that its client has abandoned after a fault.
    const rebalancing = groups.filter(({ state, members }) => state !== "Stable" && members.length > 0);
    if (rebalancing.some(({ id }) => consumers.find(({ group }) => group === id)?.lag !== 0)) return false;
    const hasCaughtUp =
      groups.length > 0 &&
      groups.every(
        ({ state, offsets }) =>
          state === "Stable" && offsets.some(({ lag }) => lag === 0) && offsets.every(({ lag }) => !lag),
      ) &&
      consumers.every(({ lag }) => lag === 0);
    return hasCaughtUp || idleMs >= UNFINISHED_FACTOR * ms;
  }

  /**
   * Whether a consumer is waiting for records or for a rebalance, or soon asks for either. One whose thread has ended
   * can remain in its group for minutes.
   */
  async isPolling(idleMs: number, signal: AbortSignal): Promise<boolean> {
    if (this.#count(FETCHES) === 0) return false;
    const apis = [...FETCHES, "JoinGroup", "SyncGroup"];
    const sent = this.#count(apis);
    const requests = await Promise.all(apis.map((api) => this.#cluster.requests({ api })));
    if (requests.flat().some(({ outcome }) => outcome === "pending")) return true;
    const deadline = performance.now() + UNFINISHED_FACTOR * idleMs;
    while (this.#count(apis) === sent && performance.now() < deadline) await sleep(POLL_MS, undefined, { signal });
    return this.#count(apis) > sent;
  }

  #count(apis: string[]): number {
    const counts = this.#cluster.loop.engine.requestCounts();
    return counts.reduce((sum, { api, count }) => sum + (apis.includes(api) ? count : 0), 0);
  }
}
