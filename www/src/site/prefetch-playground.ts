// Prepares the playground's page once the header's link to it is in view.

import { prefetchInView } from "../dom/prefetch.js";

/** `prepare` is `preparePlayground`. It is a parameter so that a chapter can load that module on demand. */
export function prefetchPlayground(prepare: (link: HTMLAnchorElement) => Promise<void>): void {
  const link = document.querySelector<HTMLAnchorElement>('header a[href*="experiment=playground"]');
  if (link) prefetchInView(link, () => prepare(link));
}
