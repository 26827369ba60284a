// How much of a run's past the sequence diagram loads.

/** History is loaded in pages of this many beats (instants at which something is drawn). */
const PAGE_BEATS = 64;

/**
 * The instant from which the diagram is loaded: the start of the page that lies `pages` before the current one. Pages
 * start at fixed beats, so that the diagram does not shift with every beat during playback.
 */
export function pagesStartUs(beats: Float64Array, nowUs: number, pages: number): number {
  const currentBeat = beats.findLastIndex((us) => us <= nowUs);
  const firstBeat = (Math.floor(currentBeat / PAGE_BEATS) - pages) * PAGE_BEATS;
  if (firstBeat <= 0) return 0;
  return Math.max(0, beats[firstBeat] ?? 0);
}
