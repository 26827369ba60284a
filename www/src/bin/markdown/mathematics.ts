// A markdown-it plugin that shows a formula as its source. Otherwise Markdown would interpret its `_`, `*` and `\`.

import type { MarkdownIt, StateBlock, StateInline } from "markdown-it";

import { escape } from "../../basics/escape-html.js";
import { INTERRUPTS, pushBlock, textAt } from "./tokens.js";

/** A formula such as `$x_1$` or `$$x_1$$`. It matches neither `$5 or $6` nor `$HOME/bin:${PATH}`. */
const FORMULA = /\$\$[^$`]+\$\$(?!\w)|(?<![\w$])\$(?!\s)[^$`\n]+(?<![\s\\])\$(?![\w{($])/y;

function inlineFormula(state: StateInline, silent: boolean): boolean {
  FORMULA.lastIndex = state.pos;
  const formula = FORMULA.exec(state.src)?.[0];
  if (!formula || FORMULA.lastIndex > state.posMax) return false;

  if (!silent) state.push("math", "", 0).content = formula;
  state.pos += formula.length;
  return true;
}

/** Reads a formula of several lines between two `$$`. It cannot reach past a code fence. */
function blockFormula(state: StateBlock, start: number, end: number, silent: boolean): boolean {
  if (!/^\$\$[^$]*$/.test(textAt(state, start))) return false;

  for (let line = start + 1; line < end; line++) {
    const text = textAt(state, line);
    if (/^(```|~~~)/.test(text)) return false;
    if (!text.trimEnd().endsWith("$$")) continue;

    if (!silent) pushBlock(state, "math", start, line + 1, state.getLines(start, line + 1, state.blkIndent, false));
    return true;
  }
  return false;
}

export function mathematics(markdown: MarkdownIt): void {
  markdown.inline.ruler.after("escape", "math", inlineFormula);
  markdown.block.ruler.before("fence", "math", blockFormula, INTERRUPTS);

  markdown.renderer.rules["math"] = (tokens, index) => {
    const element = tokens[index]?.block ? "p" : "span";
    return `<${element} class="math">${escape(tokens[index]?.content ?? "")}</${element}>`;
  };
}
