// Gives headings their anchors, and fills in a table of contents.

import Slugger from "github-slugger";
import createMarkdown, { type MarkdownIt, type Token } from "markdown-it";

import { escape, escapeAttribute } from "../../basics/escape-html.js";
import { asHtml, htmlToken } from "./tokens.js";

const OWN_ID = /(?<!\s)\s*\{:?\s*#([^\s}]+)[^}]*\}$/;
const CONTENTS = /^(\[\[_?toc_?\]\]|@?\[toc\])$/i;

interface Heading {
  open: Token;
  children: Token[];
  text: string;
  /** The author's, or else GitHub's. Then VitePress', if that differs. */
  ids: string[];
}

const vitePressSlug = (text: string): string =>
  text
    .normalize("NFKD")
    .replace(/[\u0300-\u036f]/g, "")
    .split(/[\s!-/:-@[-`{-~“”‘’]+/)
    .filter(Boolean)
    .join("-")
    .replace(/^\d/, "_$&")
    .toLowerCase();

/** Removes each `{#id}` from the text. */
function readHeadings(tokens: Token[]): Heading[] {
  const slugger = new Slugger();
  const counts = new Map<string, number>();
  const headings = tokens.flatMap((open, index) => {
    if (open.type !== "heading_open") return [];
    const children = tokens[index + 1]?.children ?? [];
    const last = children.at(-1);
    const own = last?.type === "text" ? OWN_ID.exec(last.content) : null;
    if (last && own) last.content = last.content.slice(0, own.index);
    const text = children
      .flatMap(({ type, content }) => (/^(text|code_inline|math)$/.test(type) ? content : []))
      .join("")
      .trim();
    const slug = vitePressSlug(text);
    const count = counts.get(slug) ?? 0;
    if (!own) counts.set(slug, count + 1);
    return {
      open,
      children,
      text,
      id: own?.[1] ?? slugger.slug(text),
      alias: own ? "" : count ? `${slug}-${count}` : slug,
    };
  });
  const taken = new Set(headings.map(({ id }) => id));
  return headings.map(({ id, alias, ...rest }) => ({
    ...rest,
    ids: [id, taken.has(alias) ? "" : alias].filter(Boolean),
  }));
}

/** The lines below a heading, up to the next one of its level or a higher one. */
export function sectionAt<Line extends { text: string }>(lines: Line[], id: string): Line[] | undefined {
  const all = readHeadings(createMarkdown({ html: true }).parse(lines.map(({ text }) => text).join("\n"), {}));
  const index = all.findIndex(({ ids }) => ids.includes(id));
  const start = all[index]?.open;
  return (
    start && lines.slice(start.map?.[1], all.slice(index + 1).find(({ open }) => open.tag <= start.tag)?.open.map?.[0])
  );
}

export function headings(markdown: MarkdownIt): void {
  markdown.core.ruler.push("headings", ({ tokens }) => {
    let contents = "";
    for (const { open, children, text, ids } of readHeadings(tokens)) {
      const [id, alias] = ids;
      if (!id) continue;
      const href = `href="#${escapeAttribute(id)}"`;
      open.attrSet("id", id);
      if (alias) children.unshift(htmlToken(`<span id="${escapeAttribute(alias)}"></span>`));
      children.push(htmlToken(`<a class="anchor" ${href} aria-hidden="true" tabindex="-1"></a>`));
      if (open.tag <= "h3") contents += `<a class="contents ${open.tag}" ${href}>${escape(text)}</a>`;
    }
    for (const token of tokens) if (token.type === "inline" && CONTENTS.test(token.content)) asHtml(token, contents);
  });
}
