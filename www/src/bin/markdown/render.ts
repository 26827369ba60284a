// Renders a chapter's Markdown as HTML. It uses markdown-it, as VitePress does, with the plugins in this folder.
// The `data-line` attributes in the result are indexes into `source.lines`.

import createMarkdown, { type MarkdownIt, type StateCore } from "markdown-it";
import cjkFriendly from "markdown-it-cjk-friendly";
import footnote from "markdown-it-footnote";

import type { Source } from "../chapter/source.js";
import { type CodePlaces, type Highlight, code } from "./code.js";
import { containers } from "./containers.js";
import { fences } from "./fences.js";
import { headings } from "./headings.js";
import { mathematics } from "./mathematics.js";
import { isMdx, mdx } from "./mdx.js";
import { prose } from "./prose.js";

/** Turns `[ ]` or `[x]` at the start of a list item into a checkbox. The item's text is its third token. */
function taskLists({ tokens }: StateCore): void {
  const checkbox = (_: string, mark: string): string =>
    `<input type="checkbox" disabled${mark === " " ? "" : " checked"}> `;
  for (const [index, token] of tokens.entries())
    if (token.type === "inline" && tokens[index - 2]?.type === "list_item_open")
      token.content = token.content.replace(/^\[([ x])\] /i, checkbox);
}

/** Moves a cell's alignment out of its `style` attribute, which a strict Content Security Policy ignores. */
function cellAlignment({ tokens }: StateCore): void {
  for (const cell of tokens.filter(({ type }) => type === "th_open" || type === "td_open")) {
    const style = cell.attrGet("style");
    if (style) cell.attrs = [["data-align", String(style).replace("text-align:", "")]];
  }
}

/** Puts each table into an element that scrolls if the table is wider than the text. */
function tableWrappers({ renderer }: MarkdownIt): void {
  renderer.rules["table_open"] = () => '<div class="table-wrapper"><table>\n';
  renderer.rules["table_close"] = () => "</table></div>\n";
}

export function render(source: Source, highlight: Highlight): { html: string; places: CodePlaces } {
  const places: CodePlaces = new Map();
  const hasJsx = isMdx(source);
  const markdown = createMarkdown({ html: true, linkify: true })
    .use(cjkFriendly)
    .use(footnote)
    .use(mathematics)
    .use(fences, source)
    .use(prose, source, hasJsx)
    .use(containers, source)
    .use(code, source, highlight, places)
    .use(tableWrappers)
    .use(headings);

  if (hasJsx) markdown.use(mdx);
  markdown.core.ruler.after("block", "task_lists", taskLists);
  markdown.core.ruler.push("cell_alignment", cellAlignment);
  // Names such as `kafka-topics.sh` and `group.id` must not become links.
  markdown.linkify.set({ fuzzyLink: false });
  // Accept every address, since the author's HTML can have any too. The default refuses an SVG in a `data:` URL.
  markdown.validateLink = () => true;

  return { html: markdown.render(source.lines.map(({ text }) => `${text}\n`).join("")), places };
}
