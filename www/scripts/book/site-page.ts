// A page of our book or manual: the layout, with the site's header and its bundled files.
import { escape } from "../../src/basics/escape-html.js";
import { type Part, rootFrom } from "../../src/bin/layout/contents.js";
import { type Page, layout } from "../../src/bin/layout/page.js";
import { experimentUrl } from "../../src/catalog/location.js";
import { layoutMessages } from "../../src/messages/layout.js";
import type { Language } from "../../src/messages/language.js";
import type { Assets } from "./assets.js";

export interface SitePage extends Omit<Page, "hasPictures"> {
  /** Where the language switch leads. Default: the same URL. */
  inOtherLanguage?: string;
}

interface Volume {
  /** The volume's directory in the site. */
  name: "book" | "manual";
  language: Language;
  parts: Part[];
  assets: Assets;
}

/** Renders a whole HTML page. Only the stylesheet blocks rendering. */
export function sitePage(page: SitePage, { name, language, parts, assets }: Volume): string {
  const text = layoutMessages[language];
  const { title, searchHint } = text[name];
  const other = language === "en" ? "zh" : "en";
  const volume = `${rootFrom(page.url)}../`;
  const site = `${volume}../`;

  const head = `<title>${escape(page.title)} - ${title}</title>
<link rel="icon" href="${site}favicon.svg">
<link rel="stylesheet" href="${volume}${assets.stylesheet}">
${name === "book" ? `<script type="module" src="${site}step-lab.js" async></script>` : ""}
<script type="module" src="${volume}${assets.script}" fetchpriority="low"></script>`;
  const brand = `<a class="brand" href="${site}?lang=${language}"><img src="${site}favicon.svg" alt="" width="24" height="24">steplog</a>`;

  const volumeLink = (to: Volume["name"]): string => {
    // optional-links.ts finds the links to the book by this attribute.
    const marker = to === "book" ? " data-book" : "";
    const current = to === name ? ' aria-current="true"' : "";
    return `<a${marker} href="${site}${to}/${language}/index.html"${current}>${text[to].link}</a>`;
  };
  const links = `<nav aria-label="${text.site}">
<a href="${site}${escape(experimentUrl("playground", language))}">${text.playground}</a>
${volumeLink("book")}
${volumeLink("manual")}
<a href="${volume}${other}/${page.inOtherLanguage ?? page.url}" lang="${other}" hreflang="${other}">${layoutMessages[other].language}</a>
</nav>`;

  const bodyAttributes = `class="${page.url.startsWith("experiments/") ? "experiment" : name}"`;
  return layout(
    { ...page, hasPictures: page.html.includes('class="with-lab"') },
    { language, head, bodyAttributes, brand, links, searchHint, contentsTitle: title, parts },
  );
}
