// Boxes around text: `::: tip` of VitePress and Docusaurus, `!!! tip` of MkDocs, and `> [!TIP]` of GitHub.

import type { MarkdownIt, StateBlock, StateCore } from "markdown-it";
import container from "markdown-it-container";

import type { Source } from "../chapter/source.js";
import { CODE_INDENT, asHtml, readIndented, textAt } from "./tokens.js";

const OPEN = "container_box_open";
const CLOSE = "container_box_close";
const BOXES = ["note", "info", "tip", "important", "warning", "caution", "danger", "details"];
const WITHOUT_BOX = ["code-group", "raw", "v-pre"];

/** The content is indented. Each of MkDocs' tabs becomes a box too. */
function admonition(state: StateBlock, start: number, end: number): boolean {
  const [, marker = "", kind, title = kind] =
    /^(!!!|\?\?\?|===)\+?(?: +([\w-]+))?(?: +"(.*)")?\s*$/.exec(textAt(state, start)) ?? [];
  if (title === undefined) return false;
  const box = marker === "???" ? "details" : (BOXES.find((known) => known === kind) ?? "note");
  Object.assign(state.push(OPEN, "div", 1), { info: `${box} ${title}`, map: [start, start + 1] });
  readIndented(state, start + 1, end, CODE_INDENT);
  state.push(CLOSE, "div", -1);
  return true;
}

function alerts({ tokens }: StateCore): void {
  for (const [index, quote] of tokens.entries()) {
    const text = tokens[index + 2];
    if (quote.type !== "blockquote_open" || text?.type !== "inline") continue;
    const [line, kind, title] = /^\[!(\w+)\](.*)/.exec(text.content) ?? [];
    const close = line && tokens.find(({ level }, at) => at > index && level === quote.level);
    if (!close) continue;
    Object.assign(quote, { type: OPEN, info: `${kind} ${title}` });
    close.type = CLOSE;
    text.content = text.content.slice(line.length);
  }
}

export function containers(markdown: MarkdownIt, source: Source): void {
  markdown.use(container, "box", { validate: (info) => info.trim() !== "" });
  markdown.block.ruler.before("fence", "admonition", admonition);
  markdown.core.ruler.after("block", "alerts", alerts);
  markdown.core.ruler.push("boxes", ({ tokens }) => {
    const ends: string[] = [];
    for (const token of tokens) {
      if (token.type === CLOSE) asHtml(token, ends.pop() ?? "");
      if (token.type !== OPEN) continue;
      const [, name = "", bracketed, plain, open] =
        /^([\w-]*)(?:\[(.*)\]|\s*(.*?))(?<!\s)\s*(\{open\})?$/.exec(token.info.trim()) ?? [];
      const kind = name.toLowerCase();
      const line = token.map?.[0] ?? 0;
      const title = markdown.renderInline(bracketed || plain || name.toUpperCase(), { line });
      ends.push(kind === "details" ? "</details>\n" : "</div>\n");
      if (kind === "details") asHtml(token, `<details class="box"${open ? " open" : ""}><summary>${title}</summary>\n`);
      else if (WITHOUT_BOX.includes(kind)) asHtml(token, `<div class="${kind}">\n`);
      else {
        if (!BOXES.includes(kind)) source.warn(source.placeOf(line), source.say.unknownContainer(token.info.trim()));
        asHtml(token, `<div class="box box-${kind}"><div class="box-title">${title}</div>\n`);
      }
    }
  });
}
