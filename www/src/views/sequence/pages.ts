// How much of a run's past the sequence diagram loads.

/** History is loaded in pages of this many beats (instants at which something is drawn). */
const PAGE_BEATS = 64;

/** The instant at which the last `pages` start. Pages start at fixed beats, so what is drawn stays in place in play. */
export function pagesStartUs(beats: Float64Array, nowUs: number, pages: number): number {
  const now = beats.findLastIndex((us) => us <= nowUs);
  const first = (Math.floor(now / PAGE_BEATS) - pages) * PAGE_BEATS;
  return first > 0 ? Math.max(0, beats[first] ?? 0) : 0;
}
