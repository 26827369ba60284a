// The search dialog. The index loads when the reader first opens it.

import { once } from "../../engine/once.js";
import { bookMessages } from "../../messages/book.js";
import { catalogMessages } from "../../messages/catalog.js";
import type { Language } from "../../messages/language.js";
import { Search, type Match, type SearchIndex } from "../search.js";

const RESULTS_MAX = 20;

/** `directory` has the index, and the pages that it names. */
export type LoadIndex = (directory: URL) => Promise<SearchIndex>;

interface Options {
  directory: URL;
  hint: string;
  language: Language;
  loadIndex: LoadIndex;
}

let dialog: HTMLDialogElement | undefined;

export function openSearch(options: Options): void {
  dialog ??= document.body.appendChild(createDialog(options));
  dialog.showModal();
  dialog.querySelector("input")?.select();
}

function create<Tag extends keyof HTMLElementTagNameMap>(
  tag: Tag,
  properties: Partial<HTMLElementTagNameMap[Tag]>,
  ...children: (Node | string)[]
): HTMLElementTagNameMap[Tag] {
  const element = Object.assign(document.createElement(tag), properties);
  element.append(...children);
  return element;
}

function createDialog({ directory, hint, language, loadIndex }: Options): HTMLDialogElement {
  const text = bookMessages[language];
  const input = create("input", { type: "search", placeholder: hint, ariaLabel: hint });
  const close = create("button", {}, text.close);
  const status = create("p", { role: "status" });
  const list = create("ol", {});
  const dialog = create("dialog", { ariaLabel: text.search }, create("div", {}, input, close), status, list);

  const load = once(async () => new Search(await loadIndex(directory)));

  const show = (search: Search): void => {
    const query = input.value.trim();
    const matches = search.find(query);
    const shown = matches.slice(0, RESULTS_MAX);

    const { found, nothingFound } = catalogMessages[language];
    if (query === "") status.textContent = "";
    else status.textContent = matches.length > 0 ? found(shown.length, matches.length) : nothingFound(query);
    list.replaceChildren(...shown.map((match) => result(match, directory)));
  };
  const update = (): void => void load().then(show, () => (status.textContent = text.searchFailed));
  input.addEventListener("input", update);
  update();

  dialog.addEventListener("click", ({ target }) => {
    // A click on the backdrop has the dialog itself as its target.
    const isOnLink = target instanceof Element && target.closest("a") !== null;
    if (target === dialog || target === close || isOnLink) dialog.close();
  });
  dialog.addEventListener("keydown", (event) => {
    // An input method uses these keys to choose characters.
    if (event.isComposing) return;

    // The arrow keys move between the field and the results. Enter in the field opens the first result.
    const focusable = [input, ...list.querySelectorAll("a")];
    const index = focusable.findIndex((element) => element === event.target);
    if (event.key === "Escape") dialog.close();
    else if (event.key === "Enter" && event.target === input) list.querySelector("a")?.click();
    else if (event.key === "ArrowDown") focusable[index + 1]?.focus();
    else if (event.key === "ArrowUp") focusable[index - 1]?.focus();
    else return;
    event.preventDefault();
  });
  return dialog;
}

function result({ id, title, context, excerpt }: Match, directory: URL): HTMLLIElement {
  const link = create(
    "a",
    { href: new URL(id, directory).href },
    create("small", {}, context),
    " ",
    create("b", {}, title),
  );
  if (excerpt) link.append(create("p", {}, excerpt[0], create("mark", {}, excerpt[1]), excerpt[2]));
  return create("li", {}, link);
}
