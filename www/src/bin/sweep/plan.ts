// Lists the faults for the requests of a run, in an order whose every prefix is a useful sample.

import { faultApis, spreadPoints } from "../../../pkg/steplog.js";
import { type Action, FETCHES, type Fault, JOINS, type Kind, REJECTIONS, createFault } from "./fault.js";

/** Each kind of fault on a write gets this many runs for one on another API. */
const WRITE_WEIGHT = 3;

/** What a broker responds after a partition's leader or a coordinator has moved. Every client must handle it. */
const ERRORS: [error: string, apis: string[]][] = [
  ["NOT_LEADER_OR_FOLLOWER", ["Produce", "Fetch", "ListOffsets", "ShareFetch", "ShareAcknowledge"]],
  [
    "NOT_COORDINATOR",
    [
      "OffsetCommit",
      "OffsetFetch",
      "JoinGroup",
      "SyncGroup",
      "Heartbeat",
      "ConsumerGroupHeartbeat",
      "ShareGroupHeartbeat",
    ],
  ],
  ["NOT_COORDINATOR", ["AddPartitionsToTxn", "AddOffsetsToTxn", "TxnOffsetCommit", "EndTxn"]],
  ["COORDINATOR_LOAD_IN_PROGRESS", ["InitProducerId"]],
  ["COORDINATOR_NOT_AVAILABLE", ["FindCoordinator"]],
];

/** These change nothing in a broker, so `cut-before` would repeat `cut-after`. */
const READS = /^(ApiVersions|Metadata|FindCoordinator|OffsetForLeaderEpoch|OffsetFetch|Get|List)|Describe/;

/** The first word of a fault, and its own keys. */
type Variant = [action: Action, ...keys: string[]];

const CRASHES_AT_REQUEST: Variant[] = [["crash-after"], ["crash-before"]];

/** One variant at each of `count` requests or responses. */
interface Series {
  api: string;
  count: number;
  variant: Variant;
  /** The order within a round. */
  rank: number;
}

/** APIs whose retry can write twice or lose progress, the most likely first. Needs the engine, as the plan does. */
export const writes = (): string[] => faultApis("lost-response");

/** `requests` has the number of each API's, and `deliveries` that of responses with records. With `apis`, only those get faults. */
export function planFaults(
  kinds: readonly Kind[],
  requests: Map<string, number>,
  apis: string[] = [],
  deliveries = 0,
): Fault[] {
  const planned = kinds.flatMap((kind) =>
    [...atDeliveries(kind, requests, deliveries), ...atRequests(kind, requests)]
      .filter(({ api }) => apis.length === 0 || apis.includes(api))
      .flatMap(({ api, count, variant: [action, ...keys], rank }) => {
        const weight = kind !== "request" || writes().includes(api) ? WRITE_WEIGHT : 1;
        return [...spreadPoints(count)].map((skip, index) => ({
          fault: createFault(action, api, skip === 0 ? keys : [...keys, `skip=${skip}`]),
          round: (index + 1) / weight,
          rank,
        }));
      }),
  );
  const all = planned.sort((a, b) => a.round - b.round || a.rank - b.rank).map(({ fault }) => fault);
  const firstOfEachKind = kinds.flatMap((kind) => all.find((fault) => fault.kind === kind) ?? []);
  // The first round of several kinds can exceed the default of --runs.
  const actions = kinds.length > 1 ? [...new Set(all.map(({ action }) => action))] : [];
  const firstOfEachAction = actions.flatMap((action) => all.find((fault) => fault.action === action) ?? []);
  return [...new Set([...firstOfEachKind, ...firstOfEachAction, ...all])];
}

function atDeliveries(kind: Kind, requests: Map<string, number>, count: number): Series[] {
  if (kind !== "crash" && kind !== "shutdown") return [];
  // No frame shows how long the application takes for its records.
  const variants: Variant[] = [[kind], [kind, "ms=5"], [kind, "ms=500"]];
  // Crashes at requests come first, because they do not depend on timing.
  const firstRank = kind === "crash" ? CRASHES_AT_REQUEST.length : 0;
  return FETCHES.filter((api) => requests.has(api)).flatMap((api) =>
    variants.map((variant, index) => ({ api, count, variant, rank: firstRank + index })),
  );
}

function atRequests(kind: Kind, requests: Map<string, number>): Series[] {
  return apisOf(kind, requests).flatMap((api) =>
    variantsOn(kind, api).map((variant, rank) => ({ api, count: requests.get(api) ?? 0, variant, rank })),
  );
}

function apisOf(kind: Kind, requests: Map<string, number>): string[] {
  if (kind === "request") return [...new Set([...writes(), ...requests.keys()])];
  if (kind === "reject") return [...REJECTIONS.keys()];
  if (kind === "rebalance" && !JOINS.some((api) => requests.has(api))) return [];
  const sent = faultApis(kind).filter((api) => requests.has(api));
  // A consumer that never commits has no other steps.
  return sent.length === 0 && (kind === "crash" || kind === "rebalance") ? FETCHES : sent;
}

function variantsOn(kind: Kind, api: string): Variant[] {
  if (kind === "crash") return CRASHES_AT_REQUEST;
  if (kind === "slow") return [["slow"], ["late-response"], ["outage"]];
  if (kind !== "request") return [[kind]];
  const errors = ERRORS.filter(([, apis]) => apis.includes(api));
  return [
    ["cut-after"],
    ...errors.map(([error]): Variant => ["error", `error=${error}`]),
    ...(READS.test(api) ? [] : [["cut-before"] satisfies Variant]),
  ];
}
