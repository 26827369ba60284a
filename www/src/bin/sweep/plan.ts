// Puts the faults that a sweep can try in order. `--runs` takes only the start of the list, so every prefix of the list
// must be a useful sample.
//
// The input is a list of series (series.ts). A series is one variant of a fault at one API, such as `crash-after` at
// OffsetCommit. Its targets are the lists of requests that can get the fault: one for each topic at Produce, and a
// single one at any other API. The order is made in three steps:
//
// 1. Each series orders its requests. It begins with the three phases, which are the first, the middle and the last
//    request of a target. Then it takes the middle of each remaining gap.
// 2. The series of one kind of fault are interleaved in rounds. In a round, each series gets one fault.
// 3. The kinds are interleaved in the proportions of `SHARES`. A pass is three rounds, and no kind begins a pass until
//    every kind has finished the previous one.
//
// For example, these are the indexes at which the kind `crash` injects its faults, among 9 OffsetCommit requests.
// The faults are tried column by column. The second series begins in the second phase, so that even a short sweep
// reaches different requests.
//
//     pass          0        1
//     round         0  1  2  3  4  …
//     crash-after   0  4  8  2  6
//     crash-before  4  8  0  2  6

import { spreadPoints } from "../../../pkg/steplog.js";
import { type Action, type Fault, type Kind, createFault } from "./fault.js";
import { type Series, seriesOf, writeApis } from "./series.js";
import type { Workload } from "./workload.js";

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

/** A pass has one round for each phase. */
const ROUNDS_PER_PASS = 3;

interface FaultInRound {
  fault: Fault;
  /** The round's number, from 0. A fraction orders the faults within a round. */
  round: number;
}

/** Lists the faults in the order in which they are tried. If `apis` is not empty, only those APIs get faults. */
export function planFaults(kinds: readonly Kind[], workload: Workload, apis: string[] = []): Fault[] {
  const planned = kinds.flatMap((kind) =>
    planKind(kind, workload, apis).map(({ fault, round }, index) => ({
      fault,
      pass: Math.floor(round / ROUNDS_PER_PASS),
      // How much of its share the kind has used before this fault. With twice the share, it grows half as fast.
      usedShare: index / SHARES[kind],
    })),
  );
  planned.sort((a, b) => a.pass - b.pass || a.usedShare - b.usedShare);

  // Remove duplicates. A request that writes to two topics is in the targets of both.
  const faultsByText = new Map(planned.map(({ fault }) => [fault.text, fault]));
  return [...faultsByText.values()];
}

/** The faults of one kind, sorted by round. */
function planKind(kind: Kind, workload: Workload, apis: string[]): FaultInRound[] {
  const selected = seriesOf(kind, workload).filter(({ api }) => apis.length === 0 || apis.includes(api));

  const faultsBySeries: FaultInRound[][] = [];
  let firstPhase = 0;
  for (const series of sortedByPriority(selected)) {
    const isMinor = kind === "request" && !writeApis().includes(series.api);
    if (isMinor) {
      faultsBySeries.push(oncePerPass(series));
      continue;
    }

    faultsBySeries.push(oncePerRound(series, firstPhase));
    // Few series get a second run, so the next series begins in the next phase. A single request has no phases.
    const hasPhases = series.targets.some((target) => target.length > 1);
    if (hasPhases) firstPhase++;
  }
  return faultsBySeries.flat().sort((a, b) => a.round - b.round);
}

/**
 * Sorts the series by rank, but moves the first series of each action to the front.
 * That series is at the API where the action is the most likely to show harm.
 */
function sortedByPriority(allSeries: Series[]): Series[] {
  const actionOf = ({ variant: [action] }: Series): Action => action;
  const isFirstOfAction = (series: Series): boolean =>
    series === allSeries.find((other) => actionOf(other) === actionOf(series));

  const ranked = allSeries.toSorted((a, b) => a.rank - b.rank);
  return [...ranked.filter(isFirstOfAction), ...ranked.filter((series) => !isFirstOfAction(series))];
}

/**
 * Gives each fault of a series a round of its own, except that round 0 has the first fault of every target.
 * With two targets, the rounds are 0, 0.5, 1, 2, 3 and so on.
 */
function oncePerRound(series: Series, firstPhase: number): FaultInRound[] {
  const targetCount = series.targets.length;
  return faultsOf(series, firstPhase).map((fault, index) => {
    const isFirstOfTarget = index < targetCount;
    return { fault, round: isFirstOfTarget ? index / targetCount : index - targetCount + 1 };
  });
}

/**
 * Gives a series only the last round of each pass: 2, 5, 8 and so on. This is for request faults at an API that is not
 * a write, which matter less. The series begins at the API's first request, which every run has.
 */
function oncePerPass(series: Series): FaultInRound[] {
  const firstPhase = 0;
  return faultsOf(series, firstPhase).map((fault, pass) => ({ fault, round: ROUNDS_PER_PASS * (pass + 1) - 1 }));
}

/**
 * The faults of a series, in order: one for each target, then a second one for each, and so on.
 * For variety, each variant begins with another target, and each target begins in another phase.
 */
function faultsOf({ api, variant: [action, ...keys], targets, rank }: Series, firstPhase: number): Fault[] {
  const requests = rotated(targets, rank).flatMap((target, targetIndex) =>
    requestOrder(action, target.length, firstPhase + targetIndex).map((requestIndex, orderInTarget) => ({
      selector: target[requestIndex] ?? [],
      orderInTarget,
    })),
  );
  requests.sort((a, b) => a.orderInTarget - b.orderInTarget);
  return requests.map(({ selector }) => createFault(action, api, [...keys, ...selector]));
}

/**
 * The indexes of `count` requests, in the order in which they get a fault: the three phases, beginning with
 * `firstPhase`, and then the middle of each gap. For 9 requests and phase 1, the list begins with 4, 8, 0, 2, 6.
 */
function requestOrder(action: Action, count: number, firstPhase: number): number[] {
  const lastIndex = count - 1;
  const phaseIndexes = rotated([0, Math.floor(lastIndex / 2), lastIndex], firstPhase);

  // A short sweep may reject only two writes of a topic, so the second rejection is at the topic's last write.
  // That rejection also shows an error handler that goes wrong at any earlier point.
  if (action === "reject") phaseIndexes.splice(1, 0, lastIndex);

  return [...new Set([...phaseIndexes, ...spreadPoints(count)])];
}

/** Moves the first `steps` items to the end. `steps` may exceed the length. */
function rotated<T>(items: T[], steps: number): T[] {
  const start = steps % items.length;
  return [...items.slice(start), ...items.slice(0, start)];
}
