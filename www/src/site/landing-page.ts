// The script of index.html. It handles the language switch, the page's title, the address bar and the reader's
// progress. The elements leave these alone, because they are also embedded in other people's pages.

import { loadCatalog } from "../catalog/catalog.js";
import { experimentUrl, isPlayground, requestedExperiment, requestedLanguage } from "../catalog/location.js";
import { keepLabToken } from "../lab/lab-token.js";
import { siteMessages } from "../messages/site.js";
import { DEFAULT_PLAYGROUND } from "../run/attributes.js";
import { prefetchPlayground } from "./prefetch-playground.js";
import { preparePlayground } from "./prepare-playground.js";
import { trackProgress } from "./progress.js";
import "./step-index.js";
import type { StepIndex } from "./step-index.js";

/** Safari throws after 100 history changes in 30 s, and playback moves more often than that. */
const MIRROR_INTERVAL_MS = 400;

keepLabToken();
// A single HTML file, which sets `steplogFiles`, has nothing to prefetch.
if (!globalThis.steplogFiles && !isPlayground(requestedExperiment() ?? "")) prefetchPlayground(preparePlayground);

const page = document.documentElement;
const index = document.querySelector<StepIndex>("step-index");

if (index) {
  // The npm package and the single file have no book, and their index.html lacks these links.
  index.hasBook = document.querySelector("[data-book]") !== null;
  trackProgress((finished) => (index.finished = finished));
}

function changeUrl(change: (url: URL) => void): void {
  const url = new URL(location.href);
  change(url);
  history.replaceState(null, "", url);
}

async function showLanguage(): Promise<void> {
  const language = requestedLanguage();
  page.lang = language;
  index?.setAttribute("lang", language);
  document.querySelector("h1 a")?.setAttribute("href", `?lang=${language}`);
  document.querySelector("#playground")?.setAttribute("href", experimentUrl(DEFAULT_PLAYGROUND, language));
  document.title = siteMessages[language].pageTitle;

  // <step-index> reports a catalog that fails to load.
  const catalog = await loadCatalog().catch(() => undefined);
  const opened = catalog?.experiments.find(({ name }) => name === requestedExperiment());
  if (opened) document.title = `${opened.title[language]} · steplog`;
}

for (const link of document.querySelectorAll<HTMLAnchorElement>("a[hreflang]"))
  link.addEventListener("click", (event) => {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    changeUrl((url) => url.searchParams.set("lang", link.hreflang));
    void showLanguage();
    // The clicked link is now hidden, so the focus goes to the link that replaces it.
    document.querySelector<HTMLElement>(`a[hreflang].${link.hreflang}`)?.focus();
  });

document.addEventListener("step-error", () => globalThis.steplogOpening?.picture.remove());

/** The link that waits to be written into the address bar. */
let pendingLink: string | undefined;

/** Writes the lab's latest link into the address bar. */
function mirror(): void {
  changeUrl((url) => {
    url.searchParams.delete("steplog");
    url.hash = pendingLink ?? "";
  });
  pendingLink = undefined;
}

document.addEventListener("step-change", (event) => {
  const { changed, link, mode } = event.detail;
  // The playground saves its work in the browser, and its links can be too long for the address bar.
  if (mode === "playground") return;
  // The lesson that plays by itself on the front page leaves the address alone, until the reader changes it.
  if (!changed && !requestedExperiment()) return;

  if (pendingLink === undefined) setTimeout(mirror, MIRROR_INTERVAL_MS);
  pendingLink = link;
});

void showLanguage();
