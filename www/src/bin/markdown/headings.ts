// A markdown-it plugin that gives headings their anchors, and fills in a table of contents.
// A heading gets GitHub's id, and VitePress' id as an alias, so that a link that was written for either works.

import Slugger from "github-slugger";
import createMarkdown, { type MarkdownIt, type Token } from "markdown-it";

import { escape, escapeAttribute } from "../../basics/escape-html.js";
import { asHtml, htmlToken } from "./tokens.js";

/** The author's id at the end of a heading, such as `{#send}`. */
const EXPLICIT_ID = /(?<!\s)\s*\{:?\s*#([^\s}]+)[^}]*\}$/;
/** A placeholder for the table of contents, such as `[[toc]]`. */
const CONTENTS = /^(\[\[_?toc_?\]\]|@?\[toc\])$/i;

interface Heading {
  open: Token;
  children: Token[];
  text: string;
  /** The author's id, or else GitHub's. VitePress' id follows, if that differs. */
  ids: string[];
}

/** The id that VitePress gives a heading: "2. Send a record" becomes `_2-send-a-record`. */
const vitePressSlug = (text: string): string =>
  text
    .normalize("NFKD")
    .replace(/[\u0300-\u036f]/g, "")
    .split(/[\s!-/:-@[-`{-~“”‘’]+/)
    .filter(Boolean)
    .join("-")
    .replace(/^\d/, "_$&")
    .toLowerCase();

/** Removes an `{#id}` from the end of a heading, and returns the id. */
function takeExplicitId(children: Token[]): string | undefined {
  const last = children.at(-1);
  if (last?.type !== "text") return undefined;

  const match = EXPLICIT_ID.exec(last.content);
  if (!match) return undefined;

  last.content = last.content.slice(0, match.index);
  return match[1];
}

function plainText(children: Token[]): string {
  const visible = children.filter(({ type }) => /^(text|code_inline|math)$/.test(type));
  return visible
    .map(({ content }) => content)
    .join("")
    .trim();
}

/** Finds the headings and their ids. It removes each `{#id}` from the text. */
function readHeadings(tokens: Token[]): Heading[] {
  const slugger = new Slugger();
  const slugCounts = new Map<string, number>();
  const headings: (Omit<Heading, "ids"> & { id: string; alias: string })[] = [];
  for (const [index, open] of tokens.entries()) {
    if (open.type !== "heading_open") continue;

    const children = tokens[index + 1]?.children ?? [];
    const explicitId = takeExplicitId(children);
    const text = plainText(children);
    if (explicitId !== undefined) {
      headings.push({ open, children, text, id: explicitId, alias: "" });
      continue;
    }

    // VitePress numbers the repetitions of an id: `setup`, `setup-1`, `setup-2`.
    const slug = vitePressSlug(text);
    const count = slugCounts.get(slug) ?? 0;
    slugCounts.set(slug, count + 1);
    headings.push({ open, children, text, id: slugger.slug(text), alias: count > 0 ? `${slug}-${count}` : slug });
  }

  // An alias is dropped if it is the id of any heading, including its own.
  const taken = new Set(headings.map(({ id }) => id));
  return headings.map(({ id, alias, ...rest }) => {
    const ids = taken.has(alias) ? [id] : [id, alias];
    return { ...rest, ids: ids.filter(Boolean) };
  });
}

/** The lines below a heading, up to the next one of its level or a higher one. */
export function sectionAt<Line extends { text: string }>(lines: Line[], id: string): Line[] | undefined {
  const all = readHeadings(createMarkdown({ html: true }).parse(lines.map(({ text }) => text).join("\n"), {}));
  const index = all.findIndex(({ ids }) => ids.includes(id));
  const start = all[index]?.open;
  if (!start) return undefined;

  // The tags "h1" to "h6" compare as their levels do.
  const next = all.slice(index + 1).find(({ open }) => open.tag <= start.tag)?.open;
  return lines.slice(start.map?.[1], next?.map?.[0]);
}

/** The link at the end of a heading, which leads to that heading. */
export const anchorLink = (id: string): string =>
  `<a class="anchor" href="#${escapeAttribute(id)}" aria-hidden="true" tabindex="-1"></a>`;

export function headings(markdown: MarkdownIt): void {
  markdown.core.ruler.push("headings", ({ tokens }) => {
    let contents = "";
    for (const { open, children, text, ids } of readHeadings(tokens)) {
      const [id, alias] = ids;
      if (!id) continue;

      const href = `href="#${escapeAttribute(id)}"`;
      open.attrSet("id", id);
      if (alias) children.unshift(htmlToken(`<span id="${escapeAttribute(alias)}"></span>`));
      children.push(htmlToken(anchorLink(id)));
      if (open.tag <= "h3") contents += `<a class="contents ${open.tag}" ${href}>${escape(text)}</a>`;
    }

    for (const token of tokens) if (token.type === "inline" && CONTENTS.test(token.content)) asHtml(token, contents);
  });
}
