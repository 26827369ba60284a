// Waits until React has hydrated the page that embeds steplog. If the markup of a server-rendered page changes before
// that, React discards the page with an error.

/** Recognizes a page of Docusaurus or Next.js. */
const SERVER_RENDERED = '#__docusaurus, script[src*="/_next/"]';
/**
 * The outermost elements that React may own. With Next.js' app router, that is the body. React marks an element as
 * hydrated after its children, so a mark on one of these means that the code blocks are done.
 */
const OUTERMOST = "body, :is(#__docusaurus, #__next) > :has(pre)";
/**
 * When the wait ends in any case, counted from the start of the page's load. The mark may never come: the page's
 * scripts can fail, and it is not a public interface of React.
 */
const DEADLINE_MS = 10_000;

const isMarked = (element: Element): boolean => Object.keys(element).some((key) => key.startsWith("__reactFiber"));

export async function hostHydrated(): Promise<void> {
  if (!document.querySelector(SERVER_RENDERED)) return;
  while (performance.now() < DEADLINE_MS && ![...document.querySelectorAll(OUTERMOST)].some(isMarked))
    await new Promise(requestAnimationFrame);
}
