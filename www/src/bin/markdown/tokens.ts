// Helpers for the markdown-it plugins in this folder, which read the parser's state and make its tokens.
// In that state, `bMarks` and `eMarks` have each line's start and end offset, and `tShift` the length of its
// indentation. `sCount` has each line's indentation in columns, and `blkIndent` that of the enclosing block.

import createMarkdown, { type StateBlock, type Token } from "markdown-it";

/** The options of a block rule that needs no blank line above it. */
export const INTERRUPTS = { alt: ["paragraph", "reference", "blockquote"] };
/** The indentation from which Markdown reads a line as code. */
export const CODE_INDENT = 4;

export const lineBreaks = (text: string): number => text.split("\n").length - 1;

/** How far a line is indented beyond its enclosing block. */
export const indentOf = (state: StateBlock, line: number): number => (state.sCount[line] ?? 0) - state.blkIndent;

/** The offset of a line's text, after its indentation and the marks of a list or a quotation. */
export const startOf = (state: StateBlock, line: number): number =>
  (state.bMarks[line] ?? 0) + (state.tShift[line] ?? 0);

export const textAt = (state: StateBlock, line: number): string =>
  state.src.slice(startOf(state, line), state.eMarks[line]);

/** Adds one token for the lines from `start` up to but not including `end`, and moves the parser past them. */
export function pushBlock(state: StateBlock, type: string, start: number, end: number, content = ""): Token {
  state.line = end;
  return Object.assign(state.push(type, "", 0), { content, map: [start, end] });
}

/** Reads the lines that have this further indentation as Markdown, and not as code. */
export function readIndented(state: StateBlock, start: number, end: number, indent: number): void {
  state.line = start;
  state.blkIndent += indent;
  state.md.block.tokenize(state, start, end);
  state.blkIndent -= indent;
}

/** Turns a token into one that renders as this HTML. */
export const asHtml = (token: Token, content: string): Token =>
  Object.assign(token, { type: "html_inline", content, children: null });

export const htmlToken = (content: string): Token => asHtml(new createMarkdown.Token("", "", 0), content);
