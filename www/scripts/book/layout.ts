// The page around a text of the book or the manual: the site's header, the contents, and the adjacent pages.
import { escape } from "../../src/basics/escape-html.js";
import { bookMessages } from "../../src/messages/book.js";
import type { Language } from "../../src/messages/language.js";
import { experimentUrl } from "../../src/catalog/location.js";
import type { Assets } from "./assets.js";
import { type Link, type Part, contents } from "./contents.js";

export interface Page extends Link {
  html: string;
  /** The page's entry in the contents, and the links below that entry. */
  expanded: string;
  children: Link[];
  previous: Link | undefined;
  next: Link | undefined;
  /** Where the language switch leads. Default: the same URL. */
  inOtherLanguage?: string;
}

export interface Volume {
  /** The volume's directory in the site. */
  name: "book" | "manual";
  language: Language;
  parts: Part[];
  assets: Assets;
}

const icon = (path: string): string => `<svg viewBox="0 0 16 16" aria-hidden="true"><path d="${path}"/></svg>`;
const MENU_ICON = icon("M2 3.5h12M2 8h12M2 12.5h12");
const SEARCH_ICON = icon("M11 11l3.5 3.5M12 7A5 5 0 1 1 2 7a5 5 0 0 1 10 0");

/**
 * Renders a whole HTML page. prerender.ts looks for its `</head>` and `<main>`. Only the stylesheet blocks rendering.
 */
export function layout(page: Page, { name, language, parts, assets }: Volume): string {
  const text = bookMessages[language];
  const other = language === "en" ? "zh" : "en";
  const up = "../".repeat(page.url.split("/").length - 1);
  const site = `${up}../../`;

  const { title, searchHint } = text[name];

  const adjacentLink = (rel: "prev" | "next", to: Link | undefined): string =>
    to ? `<a rel="${rel}" href="${up}${to.url}"><small>${text[rel]}</small> ${escape(to.title)}</a>` : "";

  const volumeLink = (to: Volume["name"]): string => {
    // optional-links.ts finds the links to the book by this attribute.
    const marker = to === "book" ? " data-book" : "";
    const current = to === name ? ' aria-current="true"' : "";
    return `<a${marker} href="${site}${to}/${language}/index.html"${current}>${text[to].link}</a>`;
  };

  return `<!doctype html>
<html lang="${language}"${page.html.includes('class="with-lab"') ? ' class="has-labs"' : ""}>
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<meta name="generator" content="steplog">
<title>${escape(page.title)} - ${title}</title>
<link rel="icon" href="${site}favicon.svg">
<link rel="stylesheet" href="${up}../${assets.stylesheet}">
${name === "book" ? `<script type="module" src="${site}step-lab.js" async></script>` : ""}
<script type="module" src="${up}../${assets.script}" fetchpriority="low"></script>
</head>
<body class="${page.url.startsWith("experiments/") ? "experiment" : name}">
<a class="skip" href="#text">${text.skip}</a>
<header>
<button class="menu" popovertarget="contents" aria-label="${text.contents}">${MENU_ICON}</button>
<a class="brand" href="${site}?lang=${language}"><img src="${site}favicon.svg" alt="" width="24" height="24">steplog</a>
<button class="search" data-directory="${up || "./"}" data-hint="${searchHint}">${SEARCH_ICON}<span>${text.search}</span><kbd aria-hidden="true">/</kbd></button>
<nav aria-label="${text.site}">
<a href="${site}${escape(experimentUrl("playground", language))}">${text.playground}</a>
${volumeLink("book")}
${volumeLink("manual")}
<a href="${up}../${other}/${page.inOtherLanguage ?? page.url}" lang="${other}" hreflang="${other}">${bookMessages[other].language}</a>
</nav>
</header>
<nav id="contents" popover aria-label="${text.contents}"><p>${title}</p>${contents(parts, { ...page, up })}</nav>
<div id="text">
<main>
${page.html}
</main>
<nav class="turn" aria-label="${text.adjacent}">${adjacentLink("prev", page.previous)}${adjacentLink("next", page.next)}</nav>
</div>
</body>
</html>
`;
}
