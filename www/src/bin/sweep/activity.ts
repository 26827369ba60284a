// Tells from the cluster's side when a service has finished its work.

import type { WasmCluster } from "../../cluster/cluster.js";
import type { LoggedRequest } from "../../cluster/types.js";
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

/** The group id or transactional id that selects a request's coordinator. */
function coordinatorKeyOf({ group, request }: LoggedRequest): unknown {
  const { transactionalId, key, coordinatorKeys } = request ?? {};
  return group ?? transactionalId ?? key ?? [coordinatorKeys].flat()[0];
}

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
   * Whether no record was sent, no group has changed its members or offsets, and no client has failed to find its
   * coordinator, for `ms`.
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
    if (performance.now() - this.#changedAt < ms) return false;

    const consumers = engine.consumerProgress();
    // A service is not idle while a group with lag is rebalancing. That can take a whole session timeout, if a client
    // has abandoned its membership after a fault.
    const rebalancing = groups.filter(({ state, members }) => state !== "Stable" && members.length > 0);
    if (rebalancing.some(({ id }) => consumers.find(({ group }) => group === id)?.lag !== 0)) return false;

    const isFinished = groups.length > 0 && groups.every(hasCaughtUp) && consumers.every(({ lag }) => lag === 0);
    const neededMs = isFinished ? ms : UNFINISHED_FACTOR * ms;
    if (performance.now() - this.#changedAt < neededMs) return false;

    // The request log is long, so it is read only when nothing else keeps the service busy.
    const searchedAt = performance.now() - (this.#cluster.now - this.#lastCoordinatorSearch());
    this.#changedAt = Math.max(this.#changedAt, searchedAt);
    return performance.now() - this.#changedAt >= neededMs;
  }

  /**
   * The cluster's time of the last FindCoordinator request that has not led its client to the coordinator: the client's
   * next request for that group or transactional id is another FindCoordinator, or there is none yet.
   * A lookup that succeeds does not count, because a health check may make one every second.
   */
  #lastCoordinatorSearch(): number {
    const reachedNext = new Set<string>();
    for (const json of this.#cluster.loop.engine.requests({}).toReversed()) {
      const logged = JSON.parse(json) as LoggedRequest;
      const key = JSON.stringify([logged.clientId, coordinatorKeyOf(logged)]);
      if (logged.api !== "FindCoordinator") reachedNext.add(key);
      else if (!reachedNext.delete(key)) return logged.time;
    }
    return -Infinity;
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
