// Tells from the cluster's side when a service has finished its work.

import type { WasmCluster } from "../../cluster/cluster.js";
import { FETCHES, JOINS } from "./fault.js";

/** A service that has lag, or has no group, must be idle for this many times `--idle` before it counts as finished. */
export const UNFINISHED_FACTOR = 5;
/** The requests that show progress without changing a group. */
const WRITES = ["Produce", "ShareAcknowledge"];
/** The requests that show that a service has started. A framework may create topics or read metadata long before. */
const WORK = [...WRITES, ...JOINS, ...FETCHES];

type Group = ReturnType<WasmCluster["loop"]["engine"]["groups"]>[number];

/** Whether a group is stable, and has committed all records of the partitions whose lag is known. */
const hasCaughtUp = ({ state, offsets }: Group): boolean =>
  state === "Stable" && offsets.some(({ lag }) => lag === 0) && offsets.every(({ lag }) => !lag);

export class Activity {
  readonly #cluster: WasmCluster;
  /** The writes and groups as they were last seen, as one string. */
  #state = "";
  #changedAt = 0;
  #workAtStart = 0;
  #fetchesAtStart = 0;

  constructor(cluster: WasmCluster) {
    this.#cluster = cluster;
  }

  /** Call this when a process has started, since it needs time to connect. */
  reset(): void {
    this.#state = "";
    this.#workAtStart = this.#count(WORK);
    this.#fetchesAtStart = this.#count(FETCHES);
  }

  /** Restarts the idle time. */
  touch(): void {
    this.#state = "";
  }

  /** Whether nothing has produced, fetched or joined a group since `reset`. */
  get isStarting(): boolean {
    return this.#count(WORK) === this.#workAtStart;
  }

  /**
   * Whether no record was sent, and no group has changed its members or offsets, for `ms`.
   * It notices changes by comparing the state with that of the previous call, so it must be called often.
   */
  isIdleFor(ms: number): boolean {
    if (this.isStarting) return false;

    const { engine } = this.#cluster.loop;
    const groups = engine.groups();
    const state = JSON.stringify([
      this.#count(WRITES),
      groups.map(({ generation, state, offsets }) => [generation, state, offsets.map(({ committed }) => committed)]),
    ]);
    if (state !== this.#state) {
      this.#state = state;
      this.#changedAt = performance.now();
    }
    const idleMs = performance.now() - this.#changedAt;
    if (idleMs < ms) return false;

    const consumers = engine.consumerProgress();
    // A service is not idle while a group with lag is rebalancing. That can take a whole session timeout, if a client
    // has abandoned its membership after a fault.
    const rebalancing = groups.filter(({ state, members }) => state !== "Stable" && members.length > 0);
    if (rebalancing.some(({ id }) => consumers.find(({ group }) => group === id)?.lag !== 0)) return false;

    const isFinished = groups.length > 0 && groups.every(hasCaughtUp) && consumers.every(({ lag }) => lag === 0);
    return isFinished || idleMs >= UNFINISHED_FACTOR * ms;
  }

  /** Whether anything has fetched since `reset`. */
  get hasFetched(): boolean {
    return this.#count(FETCHES) > this.#fetchesAtStart;
  }

  #count(apis: string[]): number {
    const counts = this.#cluster.loop.engine.requestCounts();
    return counts.reduce((sum, { api, count }) => sum + (apis.includes(api) ? count : 0), 0);
  }
}
