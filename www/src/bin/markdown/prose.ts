// A markdown-it plugin for everything outside code blocks. It gives links, images and the author's HTML a `data-line`,
// so that later errors can name their line. It also warns of other generators' syntax, which is shown as plain text.

import type { MarkdownIt, Token } from "markdown-it";
import { html } from "parse5";

import { escape } from "../../basics/escape-html.js";
import type { Source } from "../chapter/source.js";
import { jsxAsHtml } from "./mdx.js";
import { lineBreaks } from "./tokens.js";

/** The elements whose content is not shown as markup. A placeholder such as `<title>` opens one by accident. */
export const OPAQUE = "title textarea template script style xmp plaintext iframe noembed noframes noscript".split(" ");
/** The start of a tag that gets a `data-line`. */
const NUMBERED = new RegExp(
  `<(\\w+-\\w+|pre|div|img|a|link|embed|video|audio|source|${OPAQUE.join("|")})(?=[\\s>]|$)`,
  "g",
);
const SELF_CLOSING = /<(?!br\b)([a-z][\w-]*)((?:\s(?:"[^"]*"|[^<>"])*)?)\/>/gi;
/** The syntax of other generators, which is shown here as plain text. */
const FOREIGN = new RegExp(
  [
    // Liquid, Hugo, Vue and mdBook's other helpers
    /\{%.*?(%\}|$)|\{\{(?!\s*#include\s).*?(\}\}|$)/,
    // Attribute lists
    /\{(:|\s*\.[a-z]|\s*(width|height|target|style)=).*?\}/,
    // Wiki links, and a footnote without its text
    /!?\[\[(?!_?toc_?\]|\d)[^[\]]+\]\]|\[\^\d+\]/,
    // Other generators' includes, tabs and boxes
    /^(-+8<-+|:::|!!! |\/\/\/ \w|@tab |@import |@@\w|<<< *(@|\S*[./])|\[!include).*|^@$/,
  ]
    .map(({ source }) => source)
    .join("|"),
  "i",
);
const QUOTED_CHARACTERS_MAX = 60;

/** Whether a tag looks like a Vue or React component, such as `<Tabs>`, and is not an HTML element. */
const isComponent = (name: string): boolean =>
  /^[A-Z].*[a-z]/.test(name) && html.getTagID(name.toLowerCase()) === html.TAG_ID.UNKNOWN;

/** Warns of the first syntax of another generator in `text`. With `isMdx`, a JavaScript expression counts too. */
function warnOfForeign(text: string, line: number, source: Source, { isMdx = false } = {}): void {
  let found = FOREIGN.exec(text)?.[0];
  // In MDX, braces have JavaScript in them.
  if (isMdx) found ??= /\{(?!#).*?(\}|$)/.exec(text)?.[0];
  if (found) source.warn(source.placeOf(line), source.say.notUnderstood(found.slice(0, QUOTED_CHARACTERS_MAX)));
}

/** Warns of the components and other generators' syntax in one line of the author's HTML. */
function warnOfUnreadHtml(text: string, line: number, source: Source): void {
  warnOfForeign(text, line, source);
  for (const [, name = ""] of text.matchAll(/<(\w+)/g)) {
    if (isComponent(name)) source.warn(source.placeOf(line), source.say.component(name));
  }
}

/**
 * Reads a comment, a script or a style, which stays as it is. One without its end would hide the rest of the chapter.
 */
function readRawHtml({ content, block: isBlock }: Token, line: number, source: Source): string {
  const isClosed = /-->|<\/(script|style)>/.test(content);
  if (isBlock && !isClosed) {
    const [opening = ""] = content.trim().split(/\s/, 1);
    source.report(source.placeOf(line), source.say.hidesRest(opening));
  }
  // Only a script that loads a file gets a `data-line`.
  return content.replace(/^\s*<script(?=[^>]* src=)/, `$& data-line="${line}"`);
}

/**
 * Whether a tag is really a type or a placeholder, as in List<String>: it has no attributes, and no end tag anywhere.
 */
function isPlaceholder(tag: string, source: Source): boolean {
  const [, name = ""] = /^<(\w+)>$/.exec(tag) ?? [];
  return isComponent(name) && !source.lines.some(({ text }) => text.includes(`</${name}`));
}

/**
 * Writes `<Tag />` as `<Tag></Tag>`. HTML ignores the slash, and would put the rest of the chapter into the element.
 */
function withEndTags(markup: string, isMdx: boolean): string {
  return markup.replace(SELF_CLOSING, (tag, name: string, attributes: string) =>
    isMdx || isComponent(name) || name === "iframe" ? `<${name}${attributes}></${name}>` : tag,
  );
}

/** Returns the author's HTML as the page needs it, with a `data-line` on its tags. Warns of what it cannot read. */
function readHtml(token: Token, line: number, source: Source, isMdx: boolean): string {
  const { content } = token;
  const { say } = source;
  // Vue's `<script setup>` needs a build step, and is left out.
  if (/^\s*<script[^>]* setup\b[^]*<\/script>\s*$/.test(content)) {
    source.warn(source.placeOf(line), say.unknownOption("<script setup>"));
    return "";
  }
  if (/^\s*<(!--|script|style)/.test(content)) return readRawHtml(token, line, source);
  if (isPlaceholder(content, source)) return escape(content);

  const markup = isMdx
    ? jsxAsHtml(content, (kind, text, lineInJsx) => source.warn(source.placeOf(line + lineInJsx), say[kind](text)))
    : content;
  const closed = withEndTags(markup, isMdx);
  const lines = closed.split("\n");

  const hasCode = /<(pre|script|style)\b/.test(closed);
  if (!hasCode) for (const [index, text] of lines.entries()) warnOfUnreadHtml(text, line + index, source);

  return lines.map((text, index) => text.replace(NUMBERED, `$& data-line="${line + index}"`)).join("\n");
}

/** Records where each inline token is in its block's text, since markdown-it has lines only for blocks. */
function recordOffsets(markdown: MarkdownIt): Map<Token, number> {
  const offsets = new Map<Token, number>();
  markdown.inline.State = class extends markdown.inline.State {
    override push(type: string, tag: string, nesting: -1 | 0 | 1): Token {
      const token = super.push(type, tag, nesting);
      offsets.set(token, this.pos);
      return token;
    }
    override pushPending(): Token {
      const token = super.pushPending();
      offsets.set(token, this.pos);
      return token;
    }
  };
  return offsets;
}

export function prose(markdown: MarkdownIt, source: Source, isMdx: boolean): void {
  const offsets = recordOffsets(markdown);

  // `start` is the token's first line.
  const visit = (token: Token, start: number): void => {
    const { type, content } = token;
    if (type === "link_open" || type === "image") token.attrSet("data-line", String(start));
    else if (type === "math") source.warn(source.placeOf(start), source.say.mathematics);
    else if (type === "text") warnOfForeign(content, start, source, { isMdx });
    else if (type.startsWith("html_")) token.content = readHtml(token, start, source, isMdx);

    if (type !== "inline") return;

    // Find each child's line, by counting the line breaks between the previous child and this one.
    let line = start;
    let previousOffset = 0;
    for (const child of token.children ?? []) {
      const offset = Math.max(previousOffset, offsets.get(child) ?? 0);
      line += lineBreaks(content.slice(previousOffset, offset));
      previousOffset = offset;
      visit(child, line);
    }
  };

  // This runs before `text_join`, while an escaped character is still a token of its own, and so causes no warning.
  // In inline mode, markdown-it renders only the title of a box, whose line the caller passes in `env`.
  markdown.core.ruler.before("text_join", "prose", ({ tokens, inlineMode, env }) => {
    let line = inlineMode ? Number(env["line"]) : 0;
    for (const token of tokens) {
      // `map` has a token's first line and the line after its last. A token without one keeps the previous token's
      // line.
      if (token.map && !inlineMode) [line] = token.map;
      visit(token, line);
    }
  });
}
