// Layout choices that depend on what a run contains. They use the whole run, so nothing moves while it plays.

import type { Branch, Lab, Meta } from "./engine.js";
import { Scale } from "./scale.js";

/** This many cells fit in two rows. */
const SHORT_LOG_RECORDS = 16;

function usesCoordinator(meta: Meta): boolean {
  return meta.apis.some(([, name]) => name === "FindCoordinator");
}

/** Groups and transactions have labels on almost every round trip, so they need more room. */
export function scaleOf(lab: Lab, fold: boolean): Scale {
  return new Scale(lab.beats(fold), usesCoordinator(lab.meta));
}

/** The index of the program shown beside the diagram: the first that uses a group or a transaction, else the first. */
export function mainProgram(meta: Meta): number {
  if (!usesCoordinator(meta)) return 0;
  const index = meta.programs.findIndex(({ config }) =>
    config.some(([key]) => key === "group.id" || key === "transactional.id"),
  );
  return Math.max(index, 0);
}

export function hasShortLogs(branches: readonly Branch[]): boolean {
  return branches.every(({ fates }) => fates.length <= SHORT_LOG_RECORDS);
}
