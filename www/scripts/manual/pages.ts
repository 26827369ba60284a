// Turns the rendered texts into the manual of one language. Its front page gives the order.
import { posix } from "node:path";

import { escapeAttribute } from "../../src/basics/escape-html.js";
import type { Link, Part } from "../../src/bin/layout/contents.js";
import { plainText, textContent } from "../../src/bin/layout/plain-text.js";
import { labelProseTables } from "../../src/bin/layout/prose-tables.js";
import { sectionsOf, subsectionsOf } from "../../src/bin/layout/sections.js";
import { layoutMessages } from "../../src/messages/layout.js";
import type { Language } from "../../src/messages/language.js";
import type { SitePage } from "../book/site-page.js";

const FRONT_PAGE = "index.html";
const EXAMPLE_LIST = "examples/index.html";

interface Text {
  url: string;
  html: string;
}

interface Manual {
  parts: Part[];
  pages: SitePage[];
  /** The pages that the contents list, in either language, with their titles there. */
  searched: (Text & Link)[];
}

/**
 * Arranges the manual. The URLs in `all` are relative to the site, and those in the result to this language's manual.
 */
export function arrange(all: Text[], language: Language): Manual {
  const texts = new Map(all.map(({ url, html }) => [posix.relative(`manual/${language}`, url), html]));
  const otherLanguage = language === "en" ? "zh" : "en";

  const listed = partsOf(texts.get(FRONT_PAGE) ?? "");
  const parts = [{ title: "", pages: [{ url: FRONT_PAGE, title: layoutMessages[language].overview }] }, ...listed];
  const order = parts.flatMap(({ pages }) => pages).filter(({ url }) => isInThisLanguage(url));
  const examples = listedLinks(texts.get(EXAMPLE_LIST) ?? "").map((link) => ({ ...link, url: `examples/${link.url}` }));

  const page = ([url, html]: [string, string]): SitePage => {
    const subsections = url === FRONT_PAGE ? [] : subsectionsOf(url, html);
    const isExample = url.startsWith("examples/");
    const at = order.findIndex((link) => link.url === url);
    return {
      url,
      title: sectionsOf(url, html)[0]?.title ?? url,
      html: url === FRONT_PAGE ? asCards(html) : formatPage(html, language),
      expanded: isExample ? EXAMPLE_LIST : url,
      children: isExample ? examples : subsections,
      previous: order[at - 1],
      next: at < 0 ? undefined : order[at + 1],
      inOtherLanguage: texts.has(`../${otherLanguage}/${url}`) ? url : FRONT_PAGE,
    };
  };

  return {
    parts,
    pages: [...texts].filter(([url]) => isInThisLanguage(url)).map(page),
    searched: listed.flatMap(({ pages }) => pages.map((link) => ({ ...link, html: texts.get(link.url) ?? "" }))),
  };
}

const isInThisLanguage = (url: string): boolean => !url.startsWith("../");

function formatPage(html: string, language: Language): string {
  return scrollable(labelProseTables(listCommands(linkPictures(html)), language));
}

const partsOf = (frontPage: string): Part[] =>
  sectionsOf(FRONT_PAGE, frontPage)
    .slice(1)
    .map(({ title, html }) => ({ title, pages: listedLinks(html) }));

const listedLinks = (html: string): Link[] =>
  [...html.matchAll(/<li><a href="([^"]+)">(.*?)<\/a>/g)].map(([, url = "", title = ""]) => ({
    url,
    title: plainText(title),
  }));

/** Links each picture to its file, which shows it at full size. */
const linkPictures = (html: string): string => html.replace(/<img src="([^"]+)"[^>]*>/g, '<a href="$1">$&</a>');

/** Captures the command that follows a prompt, with its continuation lines. */
const COMMANDS = /^\$ ((?:.*\\\n)*.*)/gm;

/** Lists the commands of each terminal session in an attribute, so that its Copy button copies only them. */
const listCommands = (html: string): string =>
  html.replace(/(<code class="language-console[^"]*")>(.*?)(?=<\/code>)/gs, (_, tag: string, session: string) => {
    const commands = Array.from(textContent(session).matchAll(COMMANDS), ([, command]) => command).join("\n");
    return `${tag} data-commands="${escapeAttribute(commands)}">${session}`;
  });

function asCards(frontPage: string): string {
  const [introduction, ...parts] = frontPage.split(/(?=<h2 )/);
  return `${introduction}<div class="parts">${parts.map((part) => `<section>${part}</section>`).join("")}</div>`;
}

/** Makes code blocks and tables focusable, because the keyboard can scroll a wide block only if it has the focus. */
const scrollable = (html: string): string =>
  html.replace(/<pre><code[^>]*|<div class="table-wrapper"/g, '$& tabindex="0"');
