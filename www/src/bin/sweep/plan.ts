// Lists the faults for the requests of a run, in an order whose every prefix is a useful sample.

import { faultApis, spreadPoints } from "../../../pkg/steplog.js";
import { FETCHES, type Fault, JOINS, type Kind, REJECTIONS, createFault } from "./fault.js";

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
    apisOf(kind, requests)
      .filter((api) => apis.length === 0 || apis.includes(api))
      .flatMap((api) => {
        const weight = kind !== "request" || writes().includes(api) ? WRITE_WEIGHT : 1;
        const count = kind === "shutdown" && FETCHES.includes(api) ? deliveries : (requests.get(api) ?? 0);
        return actionsOn(kind, api).flatMap(([action, ...keys], variant) =>
          [...spreadPoints(count)].map((skip, index) => ({
            fault: createFault(action, api, skip === 0 ? keys : [...keys, `skip=${skip}`]),
            round: (index + 1) / weight,
            variant,
          })),
        );
      }),
  );
  const all = planned.sort((a, b) => a.round - b.round || a.variant - b.variant).map(({ fault }) => fault);
  const firstOfEachKind = kinds.flatMap((kind) => all.find((fault) => fault.kind === kind) ?? []);
  return [...new Set([...firstOfEachKind, ...all])];
}

function apisOf(kind: Kind, requests: Map<string, number>): string[] {
  if (kind === "request") return [...new Set([...writes(), ...requests.keys()])];
  if (kind === "reject") return [...REJECTIONS.keys()];
  if (kind === "rebalance" && !JOINS.some((api) => requests.has(api))) return [];
  const sent = faultApis(kind).filter((api) => requests.has(api));
  if (kind === "shutdown") return [...FETCHES.filter((api) => requests.has(api)), ...sent];
  // A consumer that never commits has no other steps.
  return sent.length > 0 || kind === "failover" || kind === "slow" ? sent : FETCHES;
}

/** Each is the first word of a fault, and its own keys. */
function actionsOn(kind: Kind, api: string): [action: string, ...keys: string[]][] {
  if (kind === "crash") return [["crash-after"], ["crash-before"]];
  // No frame shows how long the application takes for its records.
  if (kind === "shutdown" && FETCHES.includes(api)) return [[kind], [kind, "ms=5"], [kind, "ms=500"]];
  if (kind !== "request") return [[kind]];
  const errors = ERRORS.filter(([, apis]) => apis.includes(api));
  return [
    ["cut-after"],
    ...errors.map(([error]): [string, string] => ["error", `error=${error}`]),
    ...(READS.test(api) ? [] : [["cut-before"] as [string]]),
  ];
}
