// Counts the consumers of a service that still poll. One whose thread has ended can remain in its group for minutes.
//
// A member counts as polling if it fetches every partition that it has, or joins its group.

import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";

import type { MemberView } from "../../../pkg/steplog.js";
import type { WasmCluster } from "../../cluster/cluster.js";
import { CurrentFetches, type Source, loggedFetches } from "./current-fetches.js";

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
  const since = (await loggedFetches(cluster)).reduce((latest, { time }) => Math.max(latest, time), 0);
  const deadline = performance.now() + waitMs;

  for (;;) {
    const found = await count(cluster, await CurrentFetches.read(cluster, since));
    if (countMissing(expected, found) === 0 || performance.now() > deadline) return found;
    await sleep(POLL_MS, undefined, { signal });
  }
}

/** Counts the consumers that poll. During a rebalance, those are the members with a pending JoinGroup request. */
async function count(cluster: WasmCluster, fetches: CurrentFetches): Promise<Consumers> {
  const groups = cluster.loop.engine.groups();
  const fetching = new Set(fetches.all.map(({ clientId }) => clientId));
  const memberClientIds = new Set(groups.flatMap(({ members }) => members.map(({ clientId }) => clientId)));

  const joins = (await cluster.requests({ api: "JoinGroup" })).filter(({ outcome }) => outcome === "pending");
  let joining = 0;
  const assigned: MemberView[] = [];
  for (const { id, state, members } of groups) {
    if (state === "PreparingRebalance") joining += joins.filter(({ group }) => group === id).length;
    else assigned.push(...members);
  }

  return {
    members: joining + (await countFetching(assigned, fetches)),
    standalone: [...fetching].filter((clientId) => !memberClientIds.has(clientId)).length,
  };
}

/**
 * Counts the members that fetch all their partitions, which includes those without any. A Fetch request names no
 * member, so members that share a client id and a partition each need a connection that fetches it.
 */
async function countFetching(members: MemberView[], fetches: CurrentFetches): Promise<number> {
  const counted: Source[] = [];
  const isFetched = async (source: Source): Promise<boolean> => {
    const others = counted.filter((other) => isDeepStrictEqual(other, source));
    return (await fetches.countConnections(source)) > others.length;
  };

  let fetching = 0;
  for (const { clientId, assignment } of members) {
    const sources = assignment.map(({ topic, partition }) => ({ clientId, topic, partition }));
    if ((await Promise.all(sources.map(isFetched))).includes(false)) continue;
    counted.push(...sources);
    fetching++;
  }
  return fetching;
}
