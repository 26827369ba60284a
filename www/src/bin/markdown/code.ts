// Renders code blocks: fences, VitePress' `<<<`, and their titles and tabs.

import { existsSync } from "node:fs";
import { basename } from "node:path";
import type { MarkdownIt, Token } from "markdown-it";

import { escape, escapeAttribute } from "../../basics/escape-html.js";
import { dedent } from "../../dom/code-block.js";
import type { Line, Place, Source } from "../chapter/source.js";
import { parseSnippet } from "./includes.js";
import { type MarkedLine, languageOf, markLines } from "./line-marks.js";
import { asHtml, lineBreaks, pushBlock, textAt } from "./tokens.js";

/** Returns HTML in which no element spans two lines. */
export type Highlight = (code: string, language: string) => string;
/** The place of each line that a code block shows, by the `data-line` of its `<pre>`. */
export type CodePlaces = Map<number, Place[]>;

/** Other generators' ways to fill a block from a file. */
const FOREIGN_INCLUDE =
  /\{\{\s*#(rustdoc_include|playground)\b.*|^\s*-+8<-+.*|\{[{%][<%-]?\s*(include|readfile)(_\w+)? .*[%>]\}+/;
const DRAWN = /^(mermaid|plantuml|puml)$/;

function codeHtml(lines: MarkedLine[], language: string, highlight: Highlight): string {
  const coloured = highlight(lines.map(({ text }) => text).join("\n"), language.replace(/^diff-/, "")).split("\n");
  const marked = lines.map(({ element, isHidden }, index) => {
    const html = element ? `<${element}>${coloured[index]}</${element}>` : coloured[index];
    return isHidden ? `<span hidden>${html}\n</span>` : `${html}\n`;
  });
  return `<code${language && ` class="language-${escapeAttribute(language)}"`}>${marked.join("") || "\n"}</code>`;
}

function warnOfUnread(lines: Line[], info: string, place: Place, source: Source): void {
  const { say } = source;
  const language = languageOf(info);
  if (DRAWN.test(language)) source.warn(place, say.diagram(language));
  if (/^(math|katex)$/.test(language)) source.warn(place, say.mathematics);
  const option = /^\{[a-z][\w-]*\}|^admonish|\b(file=\S+|del=["'/]\S+)/.exec(info)?.[0];
  if (option) source.warn(place, say.unknownOption(option));
  for (const line of lines) {
    const found = FOREIGN_INCLUDE.exec(line.text) ?? /\[!code .*?\]/.exec(line.text);
    if (found) source.warn(line, say.notUnderstood(found[0].trim()));
  }
}

export function code(markdown: MarkdownIt, source: Source, highlight: Highlight, places: CodePlaces): void {
  const snippets = new Map<Token, { lines: Line[]; name: string }>();
  markdown.block.ruler.before("fence", "snippet", (state, start) => {
    const snippet = parseSnippet(textAt(state, start), (path) =>
      existsSync(source.project.findIncluded({ path, syntax: "snippet" })[0]),
    );
    const included = snippet && source.snippet(snippet.include, source.placeOf(start));
    if (!included) return false;
    const texts = dedent(included.map(({ text }) => `\n${text}`).join("")).split("\n");
    const token = Object.assign(pushBlock(state, "snippet", start, start + 1), { info: snippet.info });
    const lines = included.map((line, index) => ({ ...line, text: texts[index] ?? "" }));
    snippets.set(token, { lines, name: basename(snippet.include.path) });
    return true;
  });

  const linesOf = ({ type, content }: Token, start: number): Line[] =>
    content
      .split("\n", lineBreaks(content))
      .map((text, index) => ({ ...source.placeOf(start + index + (type === "fence" ? 1 : 0)), text }));

  markdown.core.ruler.push("code", ({ tokens }) => {
    let group: { level: number; name: string; tabs: number } | undefined;
    for (const token of tokens) {
      const start = token.map?.[0] ?? 0;
      const info = token.info.trim();
      if (token.nesting > 0 && /^code-group\b/.test(info))
        group = { level: token.level, name: `tabs-${start}`, tabs: 0 };
      else if (token.level === group?.level) group = undefined;
      if (!/^(fence|code_block|snippet)$/.test(token.type)) continue;
      const snippet = snippets.get(token);
      const lines = markLines(snippet?.lines ?? linesOf(token, start), info, source);
      const language = languageOf(info);
      warnOfUnread(lines, info, source.placeOf(start), source);
      places.set(start, lines);
      const pre = `<pre data-line="${start}">${codeHtml(lines, language, highlight)}</pre>\n`;
      const title = /\btitle=(["'])(.*?)\1/.exec(info)?.[2] ?? /(?<!=)\[(.*)\]/.exec(info)?.[1];
      if (group?.level === token.level - 1) {
        const input = `<input type="radio" name="${group.name}"${group.tabs++ ? "" : " checked"}>`;
        asHtml(
          token,
          `<label>${input}${escape(title || snippet?.name || language || "text")}</label><div>${pre}</div>`,
        );
      } else asHtml(token, title ? `<div class="code-title">${escape(title)}</div>${pre}` : pre);
    }
  });
}
