// The page around a text of the book, the manual or an author's folder: the header, the contents, and the links to the
// adjacent pages. Its styles and scripts are in site/book.
import { escape, escapeAttribute } from "../../basics/escape-html.js";
import { bookMessages } from "../../messages/book.js";
import type { Language } from "../../messages/language.js";
import { layoutMessages } from "../../messages/layout.js";
import { type Link, type Part, type Position, contents, hrefTo, rootFrom } from "./contents.js";

/** Marks the files that `steplog html` may replace without being told to. */
export const GENERATOR = '<meta name="generator" content="steplog">';

export interface Page extends Link, Position {
  html: string;
  /** Whether a wide window keeps the space beside the text free, for a lab or for the picture of a code block. */
  hasPictures: boolean;
  previous: Link | undefined;
  next: Link | undefined;
}

/** What differs between our site and an author's. */
export interface Frame {
  language: Language;
  /** The HTML that gives the page its title, icon, styles and scripts. */
  head: string;
  bodyAttributes: string;
  /** The HTML at the start of the header, and at its end. */
  brand: string;
  links?: string;
  /** The placeholder of the search field. Without one, the page has no search. */
  searchHint: string | undefined;
  contentsTitle: string;
  parts: Part[];
}

const icon = (path: string): string => `<svg viewBox="0 0 16 16" aria-hidden="true"><path d="${path}"/></svg>`;
const MENU_ICON = icon("M2 3.5h12M2 8h12M2 12.5h12");
const SEARCH_ICON = icon("M11 11l3.5 3.5M12 7A5 5 0 1 1 2 7a5 5 0 0 1 10 0");

function searchButton({ url }: Page, { language, searchHint }: Frame): string {
  if (searchHint === undefined) return "";

  const label = `${SEARCH_ICON}<span>${bookMessages[language].search}</span><kbd aria-hidden="true">/</kbd>`;
  return `<button class="search" data-directory="${rootFrom(url) || "./"}" data-hint="${escapeAttribute(searchHint)}">${label}</button>`;
}

function adjacentLinks({ url, previous, next }: Page, language: Language): string {
  if (!previous && !next) return "";

  const text = layoutMessages[language];
  const link = (rel: "prev" | "next", to: Link | undefined): string =>
    to ? `<a rel="${rel}" href="${hrefTo(to.url, url)}"><small>${text[rel]}</small> ${escape(to.title)}</a>` : "";
  return `<nav class="turn" aria-label="${text.adjacent}">${link("prev", previous)}${link("next", next)}</nav>`;
}

/** Renders a whole HTML page. scripts/prerender.ts looks for its `</head>` and `<main>`. */
export function layout(page: Page, frame: Frame): string {
  const { language, head, bodyAttributes, brand, links = "", contentsTitle, parts } = frame;
  const text = layoutMessages[language];

  // A heading such as "Contents" keeps its anchor.
  const freeId = (id: string): string => (page.html.includes(` id="${id}"`) ? `steplog-${id}` : id);
  const contentsId = freeId("contents");
  const textId = freeId("text");

  return `<!doctype html>
<html lang="${language}"${page.hasPictures ? ' class="has-labs"' : ""}>
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
${GENERATOR}
${head}
</head>
<body ${bodyAttributes}>
<a class="skip" href="#${textId}">${text.skip}</a>
<header>
<button class="menu" popovertarget="${contentsId}" aria-label="${text.contents}">${MENU_ICON}</button>
${brand}
${searchButton(page, frame)}
${links}
</header>
<nav id="${contentsId}" class="page-contents" popover aria-label="${text.contents}"><p>${escape(contentsTitle)}</p>${contents(parts, page)}</nav>
<div id="${textId}" class="page-text">
<main>
${page.html}
</main>
${adjacentLinks(page, language)}
</div>
</body>
</html>
`;
}
