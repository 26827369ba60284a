// Decides which faults apply to the requests of the run without a fault. plan.ts puts those faults in order.
//
// - A kind is a class of faults that `--faults` selects, such as `crash`.
// - A variant is one way to inject a kind: an action with its keys, such as `crash-after` or `crash ms=500`.
// - A target is a list of requests that a fault can select, such as all Produce requests to one topic.
// - A series stands for the faults of one variant at one API, such as `crash-after` at each OffsetCommit.

import { faultApis } from "../../../pkg/steplog.js";
import { type Action, FETCHES, JOINS, type Kind, REJECTIONS } from "./fault.js";
import { type Target, type Workload, firstRequests } from "./workload.js";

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

/** The APIs that change nothing in a broker. At these, `cut-before` would have the same effect as `cut-after`. */
const READ_ONLY_APIS = /^(ApiVersions|Metadata|FindCoordinator|OffsetForLeaderEpoch|OffsetFetch|Get|List)|Describe/;

/** A fault's action and its keys, such as `["error", "error=NOT_COORDINATOR"]`. */
type Variant = [action: Action, ...keys: string[]];

const CRASHES_AT_REQUEST: Variant[] = [["crash-after"], ["crash-before"]];

export interface Series {
  api: string;
  variant: Variant;
  /** Produce has one target for each topic. Every other API has a single target. */
  targets: Target[];
  /** The variant's index among the variants of its kind and API. A lower rank is tried earlier. */
  rank: number;
}

/** The APIs whose retry can write twice or lose progress, the most likely first. The engine must be loaded. */
export const writeApis = (): string[] => faultApis("lost-response");

/** All series of one kind of fault that apply to the workload. */
export function seriesOf(kind: Kind, workload: Workload): Series[] {
  return [...seriesAfterDeliveries(kind, workload), ...seriesAtRequests(kind, workload)];
}

/** The series of crashes or shutdowns that come some time after a delivery, which is a fetch response with records. */
function seriesAfterDeliveries(kind: Kind, { requests, deliveries }: Workload): Series[] {
  if (kind !== "crash" && kind !== "shutdown") return [];
  if (deliveries === 0) return [];

  // No frame shows how long the application works on its records, so a default, a short and a long delay are tried.
  const variants: Variant[] = [[kind], [kind, "ms=5"], [kind, "ms=500"]];
  // Crashes at requests come first, because they do not depend on timing.
  const firstRank = kind === "crash" ? CRASHES_AT_REQUEST.length : 0;
  const targets = [firstRequests(deliveries)];

  const sentFetches = FETCHES.filter((api) => requests.has(api));
  return sentFetches.flatMap((api) =>
    variants.map((variant, index) => ({ api, variant, targets, rank: firstRank + index })),
  );
}

/** The series of faults that happen at a request. */
function seriesAtRequests(kind: Kind, { requests, topics }: Workload): Series[] {
  return candidateApis(kind, requests).flatMap((api) => {
    const count = requests.get(api);
    if (!count) return [];

    const targets = api === "Produce" ? topics : [firstRequests(count)];
    return variantsOf(kind, api).map((variant, rank) => ({ api, variant, targets, rank }));
  });
}

/** The APIs at which a kind of fault can happen. The list may have APIs that the command has not sent. */
function candidateApis(kind: Kind, requests: Map<string, number>): string[] {
  // A request fault applies to every API, and the writes come first.
  if (kind === "request") return [...new Set([...writeApis(), ...requests.keys()])];
  if (kind === "reject") return [...REJECTIONS.keys()];

  const joinsGroup = JOINS.some((api) => requests.has(api));
  if (kind === "rebalance" && !joinsGroup) return [];

  const sentApis = faultApis(kind).filter((api) => requests.has(api));
  // A consumer that never commits sends no writes, so its crashes and rebalances happen at its fetches.
  if (sentApis.length === 0 && (kind === "crash" || kind === "rebalance")) return FETCHES;
  return sentApis;
}

/** The variants of a kind at a request of this API, in the order of their ranks. */
function variantsOf(kind: Kind, api: string): Variant[] {
  switch (kind) {
    case "request":
      return requestFaultVariants(api);
    case "crash":
      return CRASHES_AT_REQUEST;
    case "slow":
      // At EndTxn, a late response comes first: an application may repeat a transaction whose commit gets no response.
      if (api === "EndTxn") return [["late-response"], ["slow"], ["outage"]];
      return [["slow"], ["late-response"], ["outage"]];
    default:
      // Each other kind has one action, of the same name.
      return [[kind]];
  }
}

function requestFaultVariants(api: string): Variant[] {
  const variants: Variant[] = [["cut-after"]];
  for (const [error, apis] of ERRORS) {
    if (apis.includes(api)) variants.push(["error", `error=${error}`]);
  }
  if (!READ_ONLY_APIS.test(api)) variants.push(["cut-before"]);
  return variants;
}
