// Fills the browser's cache for the playground's page. A browser that has speculation rules then also opens that page
// in the background.

/** The list of the playground's files, which scripts/preload-playground.ts writes. */
export const PLAYGROUND_FILES = "playground-files.json";

function prerender({ href }: HTMLAnchorElement): void {
  const rules = document.createElement("script");
  rules.type = "speculationrules";
  rules.textContent = JSON.stringify({ prerender: [{ urls: [href] }] });
  document.head.append(rules);

  // The prerendered page has already read the saved work. If a playground changes that work, the page is discarded.
  addEventListener("storage", () => rules.remove());
  document.addEventListener("step-change", ({ detail }) => {
    if (detail.mode === "playground") rules.remove();
  });
}

export async function preparePlayground(link: HTMLAnchorElement): Promise<void> {
  const get = (path: string): Promise<Response> => fetch(new URL(path, link.href), { priority: "low" });
  const list = await get(PLAYGROUND_FILES);
  const paths = (await list.json()) as string[];
  const missing = paths.filter((path) => performance.getEntriesByName(new URL(path, link.href).href).length === 0);
  // A body that nobody reads may not reach the cache.
  await Promise.all(missing.map(async (path) => (await get(path)).blob()));

  // Under a policy that does not allow speculation rules, the browser may report the rule as a violation.
  const policy = list.headers.get("Content-Security-Policy");
  if (policy === null || policy.includes("'inline-speculation-rules'")) prerender(link);
}
