// Finds the stopped consumers that polling.ts cannot see, because their client still fetches.
//
// librdkafka fetches and sends heartbeats in the background, even if the application's thread has ended. But to rejoin
// its group, a consumer with a rebalance callback must give up its partitions in the application's poll. So the sweep
// makes the heartbeats of such members fail with an error that requires a rejoin, and waits for that.
// Without a callback, librdkafka rejoins by itself. Only a commit then shows that the application polls.

import { setTimeout as sleep } from "node:timers/promises";

import type { WasmCluster } from "../../cluster/cluster.js";
import type { LoggedRequest } from "../../cluster/types.js";
import { UNFINISHED_FACTOR } from "./activity.js";
import type { Sweep } from "./settings.js";

const POLL_MS = 100;
/** The client software names of librdkafka and its bindings, such as `confluent-kafka-python` and `node-rdkafka`. */
const LIBRDKAFKA = /rdkafka|confluent-kafka/;
/** The error that makes a member rejoin, for the heartbeat of each group protocol. */
const REJOIN_ERRORS = { Heartbeat: "REBALANCE_IN_PROGRESS", ConsumerGroupHeartbeat: "FENCED_MEMBER_EPOCH" };
const APIS = ["JoinGroup", ...Object.keys(REJOIN_ERRORS)];
const COMMITS = ["OffsetCommit", "TxnOffsetCommit"];

/** The ids of the consumer groups with a member whose fetches do not prove that it polls. */
export async function groupsToProbe(cluster: WasmCluster): Promise<string[]> {
  const handshakes = await cluster.requests({ api: "ApiVersions" });
  const fetchesInBackground = (clientId: string): boolean =>
    handshakes.some(
      (sent) => sent.clientId === clientId && LIBRDKAFKA.test(String(sent.request?.["clientSoftwareName"])),
    );

  // In a group that is rebalancing already, polling.ts has counted the members that rejoin.
  return cluster.loop.engine
    .groups()
    .filter(({ protocol, state }) => protocol !== "share" && state === "Stable")
    .filter(({ members }) => members.some(({ clientId }) => fetchesInBackground(clientId)))
    .map(({ id }) => id);
}

/** Makes the members of these groups rejoin, and counts those that do not. */
export async function countNotRejoining(
  cluster: WasmCluster,
  groups: string[],
  { idleMs, timeoutMs, signal }: Sweep,
): Promise<number> {
  const memberIds = (): string[] =>
    cluster.loop.engine.groups().flatMap(({ id, members }) => (groups.includes(id) ? members.map(({ id }) => id) : []));
  const members = memberIds();
  const since = cluster.now;
  const faults = await Promise.all(
    groups.flatMap((group) =>
      Object.entries(REJOIN_ERRORS).map(([api, error]) =>
        cluster.inject({ kind: "error", api, error, group, times: Infinity }),
      ),
    ),
  );

  try {
    for (;;) {
      await sleep(POLL_MS, undefined, { signal });
      const logged = (await Promise.all(APIS.map((api) => cluster.requests({ api })))).flat();
      const requestsOf = (id: string): LoggedRequest[] =>
        logged.filter(({ time, request }) => time >= since && request?.["memberId"] === id);
      const waiting = members.filter((id) => !requestsOf(id).some(isJoin));

      // The time of a member begins when it gets the error. One without heartbeats is removed after its session.
      const isOverdue = (id: string): boolean => {
        const failedAt = requestsOf(id).find(({ fault }) => fault === "error")?.time ?? Infinity;
        return cluster.now - failedAt > UNFINISHED_FACTOR * idleMs || !memberIds().includes(id);
      };
      if (waiting.every(isOverdue) || cluster.now - since > timeoutMs) return waiting.length;
    }
  } finally {
    await Promise.all(faults.map((fault) => fault.cancel()));
  }
}

/**
 * Whether one of these groups has not repeated a failed commit, although its rejoin has delivered those records again.
 * Its application has then stopped polling, or skips such records without a commit.
 */
export async function hasUnrepeatedCommit(cluster: WasmCluster, groups: string[]): Promise<boolean> {
  const commits = (await Promise.all(COMMITS.map((api) => cluster.requests({ api })))).flat();
  commits.sort((one, other) => one.time - other.time);

  return cluster.loop.engine.groups().some(({ id, offsets }) => {
    const hasFailed = Boolean(commits.findLast(({ group }) => group === id)?.errors.length);
    return groups.includes(id) && hasFailed && offsets.some(({ lag }) => lag !== 0);
  });
}

/** With `group.protocol=consumer`, a member joins by a heartbeat with the epoch 0. */
const isJoin = ({ api, request }: LoggedRequest): boolean => api === "JoinGroup" || request?.["memberEpoch"] === 0;
