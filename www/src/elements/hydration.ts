// React discards a server-rendered page, with an error, if its markup has changed before hydration.

const SERVER_RENDERED = '#__docusaurus, script[src*="/_next/"]';
/** React marks an element after its children. Next.js' app router owns the body. */
const OUTERMOST = "body, :is(#__docusaurus, #__next) > :has(pre)";
/** Counted from the start of the page's load. The host's scripts may fail, and the mark is not a public interface. */
const DEADLINE_MS = 10_000;

const isMarked = (element: Element): boolean => Object.keys(element).some((key) => key.startsWith("__reactFiber"));

export async function hostHydrated(): Promise<void> {
  if (!document.querySelector(SERVER_RENDERED)) return;
  while (performance.now() < DEADLINE_MS && ![...document.querySelectorAll(OUTERMOST)].some(isMarked))
    await new Promise(requestAnimationFrame);
}
