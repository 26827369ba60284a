// Turns the texts that mdBook has rendered into the manual of one language. Its front page gives the order.
import { posix } from "node:path";

import { escapeAttribute } from "../../src/basics/escape-html.js";
import { bookMessages } from "../../src/messages/book.js";
import type { Language } from "../../src/messages/language.js";
import { highlightBlocks } from "../book/code-blocks.js";
import type { Link, Part } from "../book/contents.js";
import { plainText, textContent } from "../book/html.js";
import type { Page } from "../book/layout.js";
import { labelProseTables } from "../book/prose-tables.js";
import { sectionsOf } from "../book/sections.js";

const FRONT_PAGE = "index.html";
const EXAMPLE_LIST = "examples/index.html";

export interface Text {
  url: string;
  html: string;
}

interface Manual {
  parts: Part[];
  pages: Page[];
  /** The pages that the contents list, in either language, with their titles there. */
  searched: (Text & Link)[];
}

/** The URLs of `all` are relative to the site, and those of the result to the manual of this language. */
export function arrange(all: Text[], language: Language): Manual {
  const texts = new Map(all.map(({ url, html }) => [posix.relative(`manual/${language}`, url), html]));
  const isOwn = (url: string): boolean => !url.startsWith("../");
  const listed = partsOf(texts.get(FRONT_PAGE) ?? "");
  const parts = [{ title: "", pages: [{ url: FRONT_PAGE, title: bookMessages[language].overview }] }, ...listed];
  const order = parts.flatMap(({ pages }) => pages).filter(({ url }) => isOwn(url));
  const examples = listedLinks(texts.get(EXAMPLE_LIST) ?? "").map((link) => ({ ...link, url: `examples/${link.url}` }));

  const page = ([url, html]: [string, string]): Page => {
    const sections = sectionsOf(url, html);
    const at = order.findIndex((link) => link.url === url);
    return {
      url,
      title: sections[0]?.title ?? url,
      html:
        url === FRONT_PAGE
          ? asCards(html)
          : scrollable(labelProseTables(listCommands(highlightBlocks(linkPictures(html))), language)),
      ...(url.startsWith("examples/")
        ? { expanded: EXAMPLE_LIST, children: examples }
        : { expanded: url, children: url === FRONT_PAGE ? [] : sections.filter(({ level }) => level === 2) }),
      previous: order[at - 1],
      next: at < 0 ? undefined : order[at + 1],
      inOtherLanguage: texts.has(`../${language === "en" ? "zh" : "en"}/${url}`) ? url : FRONT_PAGE,
    };
  };
  return {
    parts,
    pages: [...texts].filter(([url]) => isOwn(url)).map(page),
    searched: listed.flatMap(({ pages }) => pages.map((link) => ({ ...link, html: texts.get(link.url) ?? "" }))),
  };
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

/** mdBook puts a picture twice into a checkbox's label, for a zoom that needs its own theme. A link enlarges it too. */
const linkPictures = (html: string): string =>
  html.replace(/<label class="checkbox-label">.*?(<img src="([^"]+)"[^>]*>).*?<\/label>/gs, '<a href="$2">$1</a>');

/** What follows a prompt, with its continued lines. */
const COMMANDS = /^\$ ((?:.*\\\n)*.*)/gm;

/** The Copy button of a terminal session takes only these. */
const listCommands = (html: string): string =>
  html.replace(/(<code class="language-console[^"]*")>(.*?)(?=<\/code>)/gs, (_, tag: string, session: string) => {
    const commands = Array.from(textContent(session).matchAll(COMMANDS), ([, command]) => command).join("\n");
    return `${tag} data-commands="${escapeAttribute(commands)}">${session}`;
  });

function asCards(frontPage: string): string {
  const [introduction, ...parts] = frontPage.split(/(?=<h2 )/);
  return `${introduction}<div class="parts">${parts.map((part) => `<section>${part}</section>`).join("")}</div>`;
}

/** The keyboard can scroll a wide block only if it takes the focus. */
const scrollable = (html: string): string =>
  html.replace(/<pre><code[^>]*|<div class="table-wrapper"/g, '$& tabindex="0"');
