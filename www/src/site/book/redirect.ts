// Follows a link to a page or a section that has moved. scripts/redirects.ts adds it to the pages that need it.

const table = document.querySelector<HTMLMetaElement>('meta[name="redirects"]')?.content ?? "{}";
const targets = new Map(Object.entries(JSON.parse(table) as Record<string, string>));

function follow(): void {
  const anchor = [...targets.keys()].find((name) => location.hash.slice(1) === encodeURI(name));
  // The empty key has the target of a page that has been removed.
  const target = targets.get(anchor ?? "");
  if (target) location.replace(target);
}

follow();
addEventListener("hashchange", follow);

export {};
