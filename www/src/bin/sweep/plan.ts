// Lists the faults that a sweep can try, given the requests of the run without a fault. `--runs` takes only the start
// of the list, so the list is ordered to make every prefix a useful sample.
//
// - A variant is one way to inject a kind of fault, such as `crash-after` for the kind `crash`.
// - A target is a list of requests that a fault can select, such as all Produce requests to one topic.
// - A series has the faults of one variant at one API, such as `crash-after` at each OffsetCommit.
// - A phase is the start, the middle or the end of a target. A series tries those three requests first.
// - A round is a turn in which each series of a kind gets one fault.
//
// The faults of each kind are sorted by round, and the kinds are then interleaved in the proportions of `SHARES`.

import { faultApis, spreadPoints } from "../../../pkg/steplog.js";
import { type Action, FETCHES, type Fault, JOINS, type Kind, REJECTIONS, createFault } from "./fault.js";
import { type Target, type Workload, firstRequests } from "./workload.js";

/**
 * How the kinds divide 30 runs.
 * A crash has the most variants, and a rejection reaches other code of the application for each topic.
 */
const SHARES: Record<Kind, number> = {
  request: 4,
  crash: 8,
  shutdown: 4,
  slow: 4,
  reject: 6,
  rebalance: 2,
  failover: 2,
};

/** The start, the middle and the end of a run. */
const PHASES = 3;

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

/** The APIs that change nothing in a broker, so that `cut-before` would repeat `cut-after`. */
const READS = /^(ApiVersions|Metadata|FindCoordinator|OffsetForLeaderEpoch|OffsetFetch|Get|List)|Describe/;

/** A fault's action and its keys, such as `["error", "error=NOT_COORDINATOR"]`. */
type Variant = [action: Action, ...keys: string[]];

const CRASHES_AT_REQUEST: Variant[] = [["crash-after"], ["crash-before"]];

/** One variant at each request or response of one API. */
interface Series {
  api: string;
  variant: Variant;
  /** Produce has one target for each topic. Every other API has a single target. */
  targets: Target[];
  /** The variant's place among those of its kind and API. */
  rank: number;
}

interface Planned {
  fault: Fault;
  /** A kind's faults are tried in the order of their rounds. Fractions order the faults within a round. */
  round: number;
}

/** The APIs whose retry can write twice or lose progress, the most likely first. The engine must be loaded. */
export const writes = (): string[] => faultApis("lost-response");

/** Lists the faults in the order in which they are tried. If `apis` is not empty, only those APIs get faults. */
export function planFaults(kinds: readonly Kind[], workload: Workload, apis: string[] = []): Fault[] {
  const planned = kinds.flatMap((kind) =>
    planKind(kind, workload, apis).map(({ fault, round }, index) => ({
      fault,
      // The first sort key: no kind begins its fourth round until every kind has finished three.
      pass: Math.floor(round / PHASES),
      // The second sort key: a kind with twice the share gets its turn twice as often.
      turn: index / SHARES[kind],
    })),
  );
  planned.sort((a, b) => a.pass - b.pass || a.turn - b.turn);

  // Remove duplicates. A request that writes to two topics is in the targets of both.
  return [...new Map(planned.map(({ fault }) => [fault.text, fault])).values()];
}

function planKind(kind: Kind, workload: Workload, apis: string[]): Planned[] {
  const all = [...atDeliveries(kind, workload), ...atRequests(kind, workload)];
  const selected = all.filter(({ api }) => apis.length === 0 || apis.includes(api));

  const planned: Planned[][] = [];
  let phase = 0;
  for (const series of byPriority(selected)) {
    if (kind === "request" && !writes().includes(series.api)) {
      planned.push(planOtherApi(series));
      continue;
    }

    planned.push(planSeries(series, phase));
    // Few series get a second run, so each starts in another phase than the one before it.
    if (series.targets.some((target) => target.length > 1)) phase++;
  }
  return planned.flat().sort((a, b) => a.round - b.round);
}

/** Sorts by rank, but moves the first series of each action to the front. Its API is the most likely to show harm. */
function byPriority(all: Series[]): Series[] {
  const isFirstOfAction = (series: Series): boolean =>
    series === all.find(({ variant: [action] }) => action === series.variant[0]);
  const ranked = all.toSorted((a, b) => a.rank - b.rank);
  return [...new Set([...ranked.filter(isFirstOfAction), ...ranked])];
}

/**
 * Assigns rounds to the faults of a series. The first fault of each topic is in round 0, and each later fault has a
 * round of its own. With two topics, the rounds are 0, 0.5, 1, 2, 3 and so on.
 */
function planSeries(series: Series, phase: number): Planned[] {
  const topics = series.targets.length;
  return faultsOf(series, phase).map((fault, index) => ({
    fault,
    round: index < topics ? index / topics : index - topics + 1,
  }));
}

/**
 * Assigns rounds to the faults at an API that is not a write. Those matter less, so they get only every third round:
 * 2, 5, 8 and so on. The series starts at the API's first request, which every run has.
 */
function planOtherApi(series: Series): Planned[] {
  return faultsOf(series, 0).map((fault, index) => ({ fault, round: PHASES * (index + 1) - 1 }));
}

/**
 * The faults of a series, in order: one for each target, then a second one for each, and so on.
 * For variety, each variant starts with another target, and each target starts in another phase.
 */
function faultsOf({ api, variant: [action, ...keys], targets, rank }: Series, phase: number): Fault[] {
  const points = rotated(targets, rank).flatMap((target, index) =>
    positions(action, target.length, phase + index).map((position, turn) => ({
      selector: target[position] ?? [],
      turn,
    })),
  );
  points.sort((a, b) => a.turn - b.turn);
  return points.map(({ selector }) => createFault(action, api, [...keys, ...selector]));
}

/**
 * The indexes of `count` requests, in the order in which they get a fault: the three phases, beginning with `phase`,
 * and then the middle of each gap. For 9 requests and phase 1, the list begins with 4, 8, 0.
 */
function positions(action: Action, count: number, phase: number): number[] {
  const last = count - 1;
  const phases = rotated([0, Math.floor(last / 2), last], phase);

  // A topic may get only two rejections, so the second is at its last write.
  // That one also shows an error handler that goes wrong at any earlier point.
  if (action === "reject") phases.splice(1, 0, last);

  return [...new Set([...phases, ...spreadPoints(count)])];
}

function rotated<T>(items: T[], steps: number): T[] {
  const first = steps % items.length;
  return [...items.slice(first), ...items.slice(0, first)];
}

/** The series of crashes or shutdowns that come some time after a fetch has delivered records. */
function atDeliveries(kind: Kind, { requests, deliveries }: Workload): Series[] {
  if ((kind !== "crash" && kind !== "shutdown") || deliveries === 0) return [];
  // No frame shows how long the application works on its records, so a default, a short and a long delay are tried.
  const variants: Variant[] = [[kind], [kind, "ms=5"], [kind, "ms=500"]];
  // Crashes at requests come first, because they do not depend on timing.
  const firstRank = kind === "crash" ? CRASHES_AT_REQUEST.length : 0;
  const targets = [firstRequests(deliveries)];
  return FETCHES.filter((api) => requests.has(api)).flatMap((api) =>
    variants.map((variant, index) => ({ api, variant, targets, rank: firstRank + index })),
  );
}

/** The series of faults that happen at a request. */
function atRequests(kind: Kind, { requests, topics }: Workload): Series[] {
  return apisOf(kind, requests).flatMap((api) => {
    const count = requests.get(api);
    if (!count) return [];

    const targets = api === "Produce" ? topics : [firstRequests(count)];
    return variantsOn(kind, api).map((variant, rank) => ({ api, variant, targets, rank }));
  });
}

function apisOf(kind: Kind, requests: Map<string, number>): string[] {
  if (kind === "request") return [...new Set([...writes(), ...requests.keys()])];
  if (kind === "reject") return [...REJECTIONS.keys()];
  if (kind === "rebalance" && !JOINS.some((api) => requests.has(api))) return [];

  const sent = faultApis(kind).filter((api) => requests.has(api));
  // A consumer that never commits sends no writes, so its crashes and rebalances happen at its fetches.
  return sent.length === 0 && (kind === "crash" || kind === "rebalance") ? FETCHES : sent;
}

function variantsOn(kind: Kind, api: string): Variant[] {
  if (kind === "crash") return CRASHES_AT_REQUEST;
  // At EndTxn, a late response comes first: an application may repeat a transaction whose commit gets no response.
  if (kind === "slow" && api === "EndTxn") return [["late-response"], ["slow"], ["outage"]];
  if (kind === "slow") return [["slow"], ["late-response"], ["outage"]];

  if (kind !== "request") return [[kind]];
  const errors = ERRORS.filter(([, apis]) => apis.includes(api));
  const variants: Variant[] = [["cut-after"], ...errors.map(([error]): Variant => ["error", `error=${error}`])];
  if (!READS.test(api)) variants.push(["cut-before"]);
  return variants;
}
