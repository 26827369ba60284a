// Fetches what a button or a link needs before its click.

/** The attribute that turns prefetching off. Set it to `off` on any element around the button or the lab. */
export const PREFETCH = "data-step-prefetch";

/** How long an element must stay in view. A reader who scrolls past loads nothing, and the first lab loads first. */
const IN_VIEW_MS = 1000;
const IDLE_MS_MAX = 2000;

/** Whether the browser has opened this page in the background, ahead of a click on its link. */
export const isPrerendering = (): boolean => "prerendering" in document && document.prerendering === true;

export function mayPrefetch(element: Element): boolean {
  const value = element.closest(`[${PREFETCH}]`)?.getAttribute(PREFETCH);
  // `closest` stops at a shadow root, so the search continues at its host.
  const root = element.getRootNode();
  if (!value && root instanceof ShadowRoot) return mayPrefetch(root.host);

  const { connection } = navigator as { connection?: { saveData?: boolean } };
  return value !== "off" && !connection?.saveData;
}

/**
 * Calls `load` once `element` has stayed in view and the page is idle. A failure is reported after the click,
 * which tries again. Returns a function that cancels it.
 */
export function prefetchInView(element: Element, load: () => Promise<unknown>): () => void {
  let timer: ReturnType<typeof setTimeout> | undefined;

  const start = (): void => {
    observer.disconnect();
    const tryLoad = (): void => void load().catch(() => undefined);
    // Safari has no idle callbacks, and Chromium may never call one that has no timeout.
    if ("requestIdleCallback" in globalThis) requestIdleCallback(tryLoad, { timeout: IDLE_MS_MAX });
    else setTimeout(tryLoad);
  };

  const observer = new IntersectionObserver((entries) => {
    clearTimeout(timer);
    if (entries.at(-1)?.isIntersecting && mayPrefetch(element)) timer = setTimeout(start, IN_VIEW_MS);
  });
  observer.observe(element);

  return () => {
    clearTimeout(timer);
    observer.disconnect();
  };
}
