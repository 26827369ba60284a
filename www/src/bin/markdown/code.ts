// A markdown-it plugin that renders code blocks, with their titles and tabs. Besides fences, it reads VitePress'
// snippets: a line such as `<<< src/Main.java` shows that file as a code block.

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
/** The languages of diagrams that other generators draw. */
const DRAWN = /^(mermaid|plantuml|puml)$/;
/** Other generators' options after a fence, such as `{code-cell}` or `file=Main.java`. */
const FOREIGN_OPTION = /^\{[a-z][\w-]*\}|^admonish|\b(file=\S+|del=["'/]\S+)/;

/** The lines that a `<<<` includes, with the name of their file. */
interface Snippet {
  lines: Line[];
  name: string;
}

/** A `::: code-group`, whose blocks are shown as tabs. */
interface CodeGroup {
  level: number;
  name: string;
  tabCount: number;
}

function codeHtml(lines: MarkedLine[], language: string, highlight: Highlight): string {
  const coloured = highlight(lines.map(({ text }) => text).join("\n"), language.replace(/^diff-/, "")).split("\n");
  const marked = lines.map(({ element, isHidden }, index) => {
    const html = element ? `<${element}>${coloured[index]}</${element}>` : coloured[index];
    return isHidden ? `<span hidden>${html}\n</span>` : `${html}\n`;
  });

  const attributes = language ? ` class="language-${escapeAttribute(language)}"` : "";
  return `<code${attributes}>${marked.join("") || "\n"}</code>`;
}

/** Warns of other generators' syntax in a code block, which steplog shows as it is written. */
function warnOfUnread(lines: Line[], info: string, place: Place, source: Source): void {
  const { say } = source;
  const language = languageOf(info);
  if (DRAWN.test(language)) source.warn(place, say.diagram(language));
  if (/^(math|katex)$/.test(language)) source.warn(place, say.mathematics);

  const option = FOREIGN_OPTION.exec(info)?.[0];
  if (option) source.warn(place, say.unknownOption(option));

  for (const line of lines) {
    const found = FOREIGN_INCLUDE.exec(line.text) ?? /\[!code .*?\]/.exec(line.text);
    if (found) source.warn(line, say.notUnderstood(found[0].trim()));
  }
}

/** Adds the rule that reads a `<<<`. Returns the map in which the rule puts each snippet. */
function addSnippetRule(markdown: MarkdownIt, source: Source): Map<Token, Snippet> {
  const snippets = new Map<Token, Snippet>();
  const isFile = (path: string): boolean => existsSync(source.project.findIncluded({ path, syntax: "snippet" })[0]);

  markdown.block.ruler.before("fence", "snippet", (state, start) => {
    const snippet = parseSnippet(textAt(state, start), isFile);
    const included = snippet && source.snippet(snippet.include, source.placeOf(start));
    if (!included) return false;

    // `dedent` drops a leading line break. So the text gets one, and an empty first line of the file stays.
    const texts = dedent(included.map(({ text }) => `\n${text}`).join("")).split("\n");
    const lines = included.map((line, index) => ({ ...line, text: texts[index] ?? "" }));
    const token = pushBlock(state, "snippet", start, start + 1);
    token.info = snippet.info;
    snippets.set(token, { lines, name: basename(snippet.include.path) });
    return true;
  });
  return snippets;
}

/** The lines of a fence or an indented block that begins at the line `start`, each with its place. */
function linesOf({ type, content }: Token, start: number, source: Source): Line[] {
  const first = type === "fence" ? start + 1 : start;
  return content.split("\n", lineBreaks(content)).map((text, index) => ({ ...source.placeOf(first + index), text }));
}

/** Docusaurus writes `title="…"` after a fence, and VitePress `[…]`. */
const titleIn = (info: string): string | undefined =>
  /\btitle=(["'])(.*?)\1/.exec(info)?.[2] ?? /(?<!=)\[(.*)\]/.exec(info)?.[1];

/** Adds a tab to a group, and returns its HTML. The first tab is selected. */
function addTab(group: CodeGroup, label: string, pre: string): string {
  const checked = group.tabCount === 0 ? " checked" : "";
  group.tabCount++;
  return `<label><input type="radio" name="${group.name}"${checked}>${escape(label)}</label><div>${pre}</div>`;
}

/** The plugin. It replaces each code block's token with HTML, and records the places of its lines in `places`. */
export function code(markdown: MarkdownIt, source: Source, highlight: Highlight, places: CodePlaces): void {
  const snippets = addSnippetRule(markdown, source);

  markdown.core.ruler.push("code", ({ tokens }) => {
    let group: CodeGroup | undefined;
    for (const token of tokens) {
      const start = token.map?.[0] ?? 0;
      const info = token.info.trim();
      // A group ends at its closing token, which is the next token at the group's own level.
      const opensGroup = token.nesting > 0 && /^code-group\b/.test(info);
      if (opensGroup) group = { level: token.level, name: `tabs-${start}`, tabCount: 0 };
      else if (token.level === group?.level) group = undefined;
      if (!/^(fence|code_block|snippet)$/.test(token.type)) continue;

      const snippet = snippets.get(token);
      const lines = markLines(snippet?.lines ?? linesOf(token, start, source), info, source);
      warnOfUnread(lines, info, source.placeOf(start), source);
      places.set(start, lines);

      const language = languageOf(info);
      const pre = `<pre data-line="${start}">${codeHtml(lines, language, highlight)}</pre>\n`;
      const title = titleIn(info);
      // A block directly inside a code group becomes one of its tabs.
      if (group?.level === token.level - 1)
        asHtml(token, addTab(group, title || snippet?.name || language || "text", pre));
      else asHtml(token, title ? `<div class="code-title">${escape(title)}</div>${pre}` : pre);
    }
  });
}
