// Counts the consumers of a service that still poll. One whose thread has ended can remain in its group for minutes.

import { setTimeout as sleep } from "node:timers/promises";

import type { WasmCluster } from "../../cluster/cluster.js";
import { FETCHES } from "./fault.js";

const POLL_MS = 100;

export interface Consumers {
  /** The members of all groups. */
  members: number;
  /** The client ids that fetch without being a member. */
  standalone: number;
}

export const countMembers = (cluster: WasmCluster): number =>
  cluster.loop.engine.groups().flatMap(({ members }) => members).length;

export const countMissing = (expected: Consumers, found: Consumers): number =>
  Math.max(0, expected.members - found.members) + Math.max(0, expected.standalone - found.standalone);

/** Counts the consumers that poll. It waits up to `waitMs` for the expected number. */
export async function pollingConsumers(
  cluster: WasmCluster,
  expected: Consumers,
  waitMs: number,
  signal: AbortSignal,
): Promise<Consumers> {
  const fetches = async () => (await Promise.all(FETCHES.map((api) => cluster.requests({ api })))).flat();
  const since = (await fetches()).reduce((latest, { time }) => Math.max(latest, time), 0);
  const deadline = performance.now() + waitMs;

  for (;;) {
    const current = (await fetches()).filter(({ time, outcome }) => time > since || outcome === "pending");
    const found = await count(cluster, new Set(current.map(({ clientId }) => clientId)));
    if (countMissing(expected, found) === 0 || performance.now() > deadline) return found;
    await sleep(POLL_MS, undefined, { signal });
  }
}

/**
 * Counts the consumers that poll, given the client ids that are `fetching`. A Fetch request names no group member.
 * A member without partitions counts too, and during a rebalance the members with a pending JoinGroup request count.
 */
async function count(cluster: WasmCluster, fetching: Set<string>): Promise<Consumers> {
  const joins = (await cluster.requests({ api: "JoinGroup" })).filter(({ outcome }) => outcome === "pending");
  const standalone = new Set(fetching);
  let polling = 0;
  for (const { id, state, members } of cluster.loop.engine.groups()) {
    for (const { clientId } of members) standalone.delete(clientId);
    polling +=
      state === "PreparingRebalance"
        ? joins.filter(({ group }) => group === id).length
        : members.filter(({ clientId, assignment }) => assignment.length === 0 || fetching.has(clientId)).length;
  }
  return { members: polling, standalone: standalone.size };
}
