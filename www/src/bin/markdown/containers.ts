// Boxes around text: `::: tip` of VitePress and Docusaurus, `!!! tip` of MkDocs, and `> [!TIP]` of GitHub.

import type { MarkdownIt, StateBlock, StateCore, Token } from "markdown-it";
import container from "markdown-it-container";

import type { Source } from "../chapter/source.js";
import { CODE_INDENT, asHtml, readIndented, textAt } from "./tokens.js";

const OPEN = "container_box_open";
const CLOSE = "container_box_close";
const BOXES = ["note", "info", "tip", "important", "warning", "caution", "danger", "details"];
const WITHOUT_BOX = ["code-group", "raw", "v-pre"];
/** The first line of a box of MkDocs, such as `!!! tip "Title"`. It captures the marker, the kind and the title. */
const ADMONITION = /^(!!!|\?\?\?|===)\+?(?: +([\w-]+))?(?: +"(.*)")?\s*$/;
/** What follows `:::`, such as `tip[Title]` or `details Title {open}`. */
const BOX_INFO = /^([\w-]*)(?:\[(.*)\]|\s*(.*?))(?<!\s)\s*(\{open\})?$/;

/** Reads a box of MkDocs, whose content is indented. Each of MkDocs' tabs becomes a box too. */
function admonition(state: StateBlock, start: number, end: number): boolean {
  const [, marker = "", kind, title = kind] = ADMONITION.exec(textAt(state, start)) ?? [];
  if (title === undefined) return false;

  const box = marker === "???" ? "details" : (BOXES.find((known) => known === kind) ?? "note");
  Object.assign(state.push(OPEN, "div", 1), { info: `${box} ${title}`, map: [start, start + 1] });
  readIndented(state, start + 1, end, CODE_INDENT);
  state.push(CLOSE, "div", -1);
  return true;
}

/** Turns each quotation that begins with a mark such as `[!TIP]` into a box. */
function alerts({ tokens }: StateCore): void {
  for (const [index, quote] of tokens.entries()) {
    // A quotation's tokens are blockquote_open, paragraph_open, and then the text.
    const text = tokens[index + 2];
    if (quote.type !== "blockquote_open" || text?.type !== "inline") continue;

    const [line, kind, title] = /^\[!(\w+)\](.*)/.exec(text.content) ?? [];
    if (!line) continue;
    const close = tokens.slice(index + 1).find(({ level }) => level === quote.level);
    if (!close) continue;

    Object.assign(quote, { type: OPEN, info: `${kind} ${title}` });
    close.type = CLOSE;
    text.content = text.content.slice(line.length);
  }
}

/** The HTML before and after the content of the box that this token opens. */
function boxHtml(token: Token, markdown: MarkdownIt, source: Source): { start: string; end: string } {
  const info = token.info.trim();
  const [, name = "", bracketedTitle, plainTitle, open] = BOX_INFO.exec(info) ?? [];
  const kind = name.toLowerCase();
  const line = token.map?.[0] ?? 0;
  const title = markdown.renderInline(bracketedTitle || plainTitle || name.toUpperCase(), { line });

  if (kind === "details")
    return { start: `<details class="box"${open ? " open" : ""}><summary>${title}</summary>\n`, end: "</details>\n" };
  if (WITHOUT_BOX.includes(kind)) return { start: `<div class="${kind}">\n`, end: "</div>\n" };

  if (!BOXES.includes(kind)) source.warn(source.placeOf(line), source.say.unknownContainer(info));
  return { start: `<div class="box box-${kind}"><div class="box-title">${title}</div>\n`, end: "</div>\n" };
}

export function containers(markdown: MarkdownIt, source: Source): void {
  markdown.use(container, "box", { validate: (info) => info.trim() !== "" });
  markdown.block.ruler.before("fence", "admonition", admonition);
  markdown.core.ruler.after("block", "alerts", alerts);

  markdown.core.ruler.push("boxes", ({ tokens }) => {
    const ends: string[] = [];
    for (const token of tokens) {
      if (token.type === OPEN) {
        const { start, end } = boxHtml(token, markdown, source);
        asHtml(token, start);
        ends.push(end);
      } else if (token.type === CLOSE) {
        asHtml(token, ends.pop() ?? "");
      }
    }
  });
}
