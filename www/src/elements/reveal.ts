// Scrolls the host page to a lab. It loads on first use.

import { documentParsed } from "../lab/inline-file.js";
import { linkTo } from "../lab/link.js";
import { labMessages } from "../messages/lab.js";
import { labsAround } from "./find-lab.js";
import { sourceOf } from "./lab-source.js";
import type { StepLab } from "./step-lab.js";

/** The space that is left between the page's header and the lab. */
const GAP_PX = 8;
/** Scrolling has ended after this many animation frames without movement. A smooth scroll may begin that late. */
const STILL_FRAMES = 4;
/** Ends the wait on a page that never comes to rest. */
const FRAMES_MAX = 120;
/** Ends the scrolling on a page that keeps growing. */
const SCROLLS_MAX = 3;
export const READER_INPUTS = ["wheel", "touchstart", "pointerdown", "keydown"];

/** The lab that was last asked to be revealed. */
let latest: Element | undefined;

/** Scrolls to the lab if it is the first that the link in the page's URL names. */
export async function revealIfLinked(lab: StepLab): Promise<void> {
  await documentParsed();
  if (!lab.isConnected || labsAround(lab).find(isLinked) !== lab) return;

  const isUndisturbed = await withoutReaderInput(Promise.all([reveal(lab, "instant"), lab.loadNow()]));
  // Meanwhile a router may have scrolled to the top, and the content above may have grown.
  if (isUndisturbed) await reveal(lab, "instant");
}

/** Waits for `task`. Returns whether the reader has left the page alone in that time. */
async function withoutReaderInput(task: Promise<unknown>): Promise<boolean> {
  const watching = new AbortController();
  for (const type of READER_INPUTS)
    addEventListener(type, () => watching.abort(), { signal: watching.signal, capture: true, passive: true });

  try {
    await task;
    return !watching.signal.aborted;
  } finally {
    watching.abort();
  }
}

function isLinked(lab: StepLab): boolean {
  try {
    return !lab.hidden && linkTo(sourceOf(lab, labMessages.en).name) !== undefined;
  } catch {
    // The lab shows this error itself.
    return false;
  }
}

/** Brings the lab into view, with its top below the host's header. */
export async function reveal(lab: Element, behavior: ScrollBehavior): Promise<void> {
  latest = lab;
  await scrollTo(lab, behavior);

  // Some headers appear only once the page has scrolled.
  const headerEdge = headerBottom(lab);
  const scrolled = lab.getBoundingClientRect();
  const coveredPx = headerEdge - scrolled.top;
  // Meanwhile the reader may have gone to another lab, or scrolled past this one.
  const isStillWanted = latest === lab && scrolled.bottom > headerEdge;
  if (coveredPx < 1 || !isStillWanted) return;

  const gapPx = headerEdge > 0 ? GAP_PX : 0;
  scrollerOf(lab).scrollBy({ top: -coveredPx - gapPx, behavior });
}

/** Text that is laid out only when it comes into view moves the lab during a scroll, so one may not be enough. */
async function scrollTo(lab: Element, behavior: ScrollBehavior): Promise<void> {
  for (let scrolls = 0; scrolls < SCROLLS_MAX; scrolls++) {
    const { top, bottom } = lab.getBoundingClientRect();
    // A lab that is in view is left alone, because inside an iframe `scrollIntoView` also scrolls the parent page.
    if (top < 0 || bottom > innerHeight + 1) lab.scrollIntoView({ block: "nearest", behavior });

    const pageHeight = document.documentElement.scrollHeight;
    const isUndisturbed = await withoutReaderInput(scrollingEnded(lab));
    const hasPageChanged = document.documentElement.scrollHeight !== pageHeight;
    if (!hasPageChanged || !isUndisturbed || latest !== lab) return;
  }
}

async function scrollingEnded(element: Element): Promise<void> {
  let previousTop = NaN;
  let stillFrames = 0;
  for (let frame = 0; frame < FRAMES_MAX && stillFrames < STILL_FRAMES; frame++) {
    await new Promise(requestAnimationFrame);
    const { top } = element.getBoundingClientRect();
    stillFrames = top === previousTop ? stillFrames + 1 : 0;
    previousTop = top;
  }
}

/** The lower edge of the fixed and sticky bars that are stacked at the top of the window, above the lab. */
function headerBottom(lab: Element): number {
  const { left, width } = lab.getBoundingClientRect();
  const barBottom = (element: Element): number => {
    const bar = withAncestors(element).find((outer) => /fixed|sticky/.test(getComputedStyle(outer).position));
    if (!bar || bar.contains(lab)) return 0;

    // A backdrop or a sidebar is no header.
    const { bottom } = bar.getBoundingClientRect();
    return bottom < innerHeight / 2 ? bottom : 0;
  };

  // Each round looks just below the bars found so far, until there is no further bar.
  let edge = 0;
  for (;;) {
    const next = Math.max(...document.elementsFromPoint(left + width / 2, edge + 1).map(barBottom));
    if (next <= edge) return edge;
    edge = next;
  }
}

function scrollerOf(lab: Element): Element | Window {
  const scrolls = (element: Element): boolean =>
    element.scrollTop > 0 && element !== document.scrollingElement && element !== lab;
  return withAncestors(lab).find(scrolls) ?? window;
}

function withAncestors(element: Element): Element[] {
  return [element, ...(element.parentElement ? withAncestors(element.parentElement) : [])];
}
