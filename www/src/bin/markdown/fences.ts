// A markdown-it plugin that reports mistakes with code fences, after which a block is shown wrongly or not at all.
// Examples are a missing closing fence, and a missing blank line between an HTML tag and a fence.

import type { MarkdownIt, Token } from "markdown-it";

import type { Source } from "../chapter/source.js";
import { CODE_INDENT, indentOf, lineBreaks, readIndented, textAt } from "./tokens.js";

/** What precedes the content of a line: indentation, and the marks of lists and quotations. */
const INDENT = /^(?<indent>(?:[\s>]|[-+*] |\d+[.)] )*)/;

/** A line with a code fence. */
export const FENCE = new RegExp(INDENT.source + /(?<fence>`{3,}|~{3,})(?<info>[^`]*)$/.source);

/** A line that begins with an HTML tag. */
export const START_TAG = new RegExp(`${INDENT.source}<[a-z]`);

/**
 * Invisible characters, such as a zero-width or a non-breaking space, which pasting or an input method can add.
 * Markdown does not treat them as spaces, so one of them can break a fence.
 */
const INVISIBLE = /(?! )[\p{Cf}\p{Zs}]/gu;

/** A fence's text that names a language, such as `java` or `{sh}`. */
const LANGUAGE = /^\s*[\w{][^~]*$/;
/** HTML whose content is not meant to be rendered as Markdown. */
const VERBATIM_HTML = /^\s*<(!--|script|style|pre)/;
const STARTS_WITH_FENCE = /^\s*(```|~~~)/;
const STEPLOG_MARKUP = /(<\/?|data-)step-/;

/**
 * Whether a line opens a code block. It must have a language, since a fence without one may close a block instead.
 * If `marker` is given, such as three backticks, the line's fence must begin with it.
 */
function opens(line: string, marker = ""): boolean {
  const { fence, info = "" } = FENCE.exec(line)?.groups ?? {};
  return fence?.startsWith(marker) === true && LANGUAGE.test(info);
}

function checkFences({ type, content, markup, map }: Token, source: Source): void {
  if (!map) return;

  const { say } = source;
  const [start, end] = map;
  const lines = content.split("\n");
  if (type === "fence") {
    // A closed block has two more lines than its content. An opening fence in the content means that the block has
    // swallowed the next one.
    const lacksClosingLine = end - start < lineBreaks(content) + 2;
    if (lines.some((line) => opens(line, markup))) source.report(source.placeOf(start), say.unclosedFence);
    else if (lacksClosingLine) source.warn(source.placeOf(start), say.unclosedFence);
  } else if (type === "inline") {
    // A fence has been read as part of a paragraph.
    const index = lines.findIndex((line) => opens(line));
    if (index > 0) source.warn(source.placeOf(start + index), say.fenceInParagraph);
  } else if (type === "html_block" && markup !== "jsx" && !VERBATIM_HTML.test(content)) {
    // A fence directly below an HTML tag has been read as part of that HTML.
    const index = lines.findIndex((line) => STARTS_WITH_FENCE.test(line));
    if (index < 0) return;

    // Some generators need no blank line there, so it is only a warning. Steplog's own markup requires one.
    if (STEPLOG_MARKUP.test(content)) source.report(source.placeOf(start + index), say.unrenderedFence);
    else source.warn(source.placeOf(start + index), say.unrenderedFence);
  }
}

/** Warns of an invisible character in or beside a fence and its language. A title after those may have any. */
function warnOfInvisible(source: Source): void {
  for (const line of source.lines) {
    const [first] = line.text.matchAll(INVISIBLE);
    if (!first) continue;

    const visible = line.text.replace(INVISIBLE, "");
    const { indent = "", fence, info = "" } = FENCE.exec(visible)?.groups ?? {};
    // The part of the line that must have no invisible character: a fence up to the end of its language, or a `<<<`.
    const markup = fence ? indent + fence + /^\s*[\w-]*/.exec(info)?.[0] : /^\s*<<</.exec(visible)?.[0];
    if (markup === undefined || first.index > markup.length) continue;

    const codePoint = first[0].codePointAt(0) ?? 0;
    source.warn(line, source.say.invisibleInFence(`U+${codePoint.toString(16).toUpperCase().padStart(4, "0")}`));
  }
}

export function fences(markdown: MarkdownIt, source: Source): void {
  warnOfInvisible(source);

  // Hexo and MkDocs accept a fence at any indentation, where Markdown would see indented code. So if the indented lines
  // have a fence, they are read as Markdown, with a warning.
  markdown.block.ruler.before("code", "indented_fence", (state, start, end) => {
    for (let line = start; line < end && (state.isEmpty(line) || indentOf(state, line) >= CODE_INDENT); line++)
      if (opens(textAt(state, line))) {
        source.warn(source.placeOf(line), source.say.indentedFence);
        readIndented(state, start, end, CODE_INDENT);
        return true;
      }
    return false;
  });
  markdown.core.ruler.after("block", "fences", ({ tokens }) => tokens.forEach((token) => checkFences(token, source)));
}
