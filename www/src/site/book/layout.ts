// What a reader can do on every page that has the layout: search, turn pages with keys, and copy code.

import { bookMessages } from "../../messages/book.js";
import { languageOf } from "../../messages/language.js";
import { addCopyButtons } from "./copy-buttons.js";
import { widenPlaygrounds } from "./labs.js";
import type { LoadIndex } from "./search-dialog.js";

const SHORTCUTS: Record<string, string> = {
  "/": "header .search",
  ArrowLeft: ".turn [rel=prev]",
  ArrowRight: ".turn [rel=next]",
};
/** These elements use the keys themselves. */
const WITH_OWN_KEYS = "step-lab, dialog, pre, .table-wrapper, input, textarea, select, video, audio, [contenteditable]";
/** A reader who has just used one of these is working with a cluster, and does not mean to leave the chapter. */
const CONTROLS = "step-lab, step-link, step-command";

/** What the reader has clicked last. The focus cannot tell, because a button such as Run is replaced after its click. */
let lastClicked: EventTarget | null = null;

const isInside = (target: EventTarget | null, selector: string): boolean =>
  target instanceof Element && target.closest(selector) !== null;

export function startLayout(loadIndex: LoadIndex): void {
  widenPlaygrounds();
  addCopyButtons(languageOf(document.documentElement));
  enableSearch(loadIndex);
  enableContents();
  document.addEventListener("keydown", followShortcut);
  document.addEventListener("click", ({ target }) => (lastClicked = target), { capture: true });
}

function enableSearch(loadIndex: LoadIndex): void {
  const language = languageOf(document.documentElement);
  const button = document.querySelector<HTMLButtonElement>("header .search");
  button?.addEventListener("click", () => {
    const { directory = "", hint = "" } = button.dataset;
    import("./search-dialog.js").then(
      ({ openSearch }) => openSearch({ directory: new URL(directory, location.href), hint, language, loadIndex }),
      () => alert(bookMessages[language].searchFailed),
    );
  });
}

function enableContents(): void {
  const contents = document.querySelector<HTMLElement>(".page-contents");
  contents?.addEventListener("click", ({ target }) => {
    if (target instanceof HTMLAnchorElement) contents.togglePopover(false);
  });

  // Scrolls the contents to this page. It waits for the first layout, so that it does not force one.
  new ResizeObserver((_, observer) => {
    observer.disconnect();
    const current = contents?.querySelector<HTMLElement>("[aria-current]");
    if (contents && current) contents.scrollTop = current.offsetTop - contents.clientHeight / 2;
  }).observe(document.body);
}

function followShortcut(event: KeyboardEvent): void {
  const { key, target, ctrlKey, metaKey, altKey, shiftKey } = event;
  const selector = SHORTCUTS[key];
  // Some keyboards need Shift for the slash. With an arrow key, Shift selects text.
  const hasModifier = ctrlKey || metaKey || altKey || (shiftKey && key !== "/");
  if (!selector || hasModifier) return;
  if (isInside(target, WITH_OWN_KEYS)) return;
  if (key !== "/" && (isInside(target, CONTROLS) || isInside(lastClicked, CONTROLS))) return;

  const control = document.querySelector<HTMLElement>(selector);
  if (!control) return;

  event.preventDefault();
  control.click();
}
