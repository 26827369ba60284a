// The script of the book and the manual. Their pages can be read without it, and step-lab.js does not wait for it.

import { bookMessages } from "../../messages/book.js";
import { languageOf } from "../../messages/language.js";
import { prefetchPlayground } from "../prefetch-playground.js";
import { trackProgress } from "../progress.js";
import { addCopyButtons } from "./copy-buttons.js";
import { addLabsWhenOpened, showNearbyPictures, widenPlaygrounds } from "./labs.js";
import { printResults } from "./printed-labs.js";

const language = languageOf(document.documentElement);
const text = bookMessages[language];
const searchButton = document.querySelector<HTMLButtonElement>("button.search");
const contents = document.querySelector<HTMLElement>("#contents");

showNearbyPictures();
addLabsWhenOpened();
widenPlaygrounds();
printResults();
prefetchPlayground(async (link) => (await import("../prepare-playground.js")).preparePlayground(link));
addCopyButtons(language);

trackProgress((finished) => {
  for (const link of document.querySelectorAll<HTMLElement>("a[data-lesson]"))
    if (finished.includes(link.dataset["lesson"] ?? "")) link.dataset["finished"] = text.finished;
});

searchButton?.addEventListener("click", () => {
  const { directory = "", hint = "" } = searchButton.dataset;
  import("./search-dialog.js").then(
    ({ openSearch }) => openSearch(new URL(directory, location.href), hint, language),
    () => alert(text.searchFailed),
  );
});

contents?.addEventListener("click", ({ target }) => {
  if (target instanceof HTMLAnchorElement) contents.togglePopover(false);
});
// Scrolls the contents to this page. It waits for the first layout, so that it does not force one.
new ResizeObserver((_, observer) => {
  observer.disconnect();
  const current = contents?.querySelector<HTMLElement>("[aria-current]");
  if (contents && current) contents.scrollTop = current.offsetTop - contents.clientHeight / 2;
}).observe(document.body);

const SHORTCUTS: Record<string, string> = { "/": "button.search", ArrowLeft: "[rel=prev]", ArrowRight: "[rel=next]" };

document.addEventListener("keydown", (event) => {
  const { key, target, ctrlKey, metaKey, altKey, shiftKey } = event;
  const control = SHORTCUTS[key];
  // Some keyboards need Shift for the slash. With an arrow key, Shift selects text.
  const hasModifier = ctrlKey || metaKey || altKey || (shiftKey && key !== "/");
  if (!control || hasModifier) return;
  // These elements use the keys themselves.
  if (target instanceof Element && target.closest("step-lab, dialog, pre, .table-wrapper")) return;

  event.preventDefault();
  document.querySelector<HTMLElement>(control)?.click();
});
