// The scale of a code block's time slider, on which idle time takes almost no room.

import type { TimeScale } from "../playground/bars.js";

/** However long nothing happens, that takes no more of the slider than this much activity. */
export const IDLE_US_MAX = 20_000;

/** Maps `value` from one ascending list of points to another, in a straight line between two points. */
function interpolate(value: number, from: number[], to: number[]): number {
  const index = Math.max(
    0,
    from.findLastIndex((point) => point <= value),
  );
  const [fromStart = 0, fromEnd] = from.slice(index, index + 2);
  const [toStart = 0, toEnd] = to.slice(index, index + 2);
  if (fromEnd === undefined || toEnd === undefined) return toStart;

  return toStart + ((value - fromStart) * (toEnd - toStart)) / (fromEnd - fromStart);
}

/** A scale from `fromUs` to `toUs` that shortens each gap between the instants `activeUs`, which are ascending. */
export function withoutIdleTime(activeUs: number[], fromUs: number, toUs: number): TimeScale {
  const instantsUs = [fromUs, ...activeUs.filter((us) => us > fromUs && us < toUs), toUs];

  const positions: number[] = [];
  let position = 0;
  let previousUs = fromUs;
  for (const us of instantsUs) {
    position += Math.min(us - previousUs, IDLE_US_MAX);
    positions.push(position);
    previousUs = us;
  }

  return {
    positionOf: (us) => interpolate(us, instantsUs, positions),
    instantAt: (at) => Math.round(interpolate(at, positions, instantsUs)),
  };
}
