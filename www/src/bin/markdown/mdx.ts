// Reads MDX without running its JavaScript.
// MDX is Markdown with JSX. Imports, comments and components' tags are left out, and the Markdown between them stays.
// Most functions here are markdown-it rules, which return whether they have matched. With `silent`, they only test.

import type { MarkdownIt, StateBlock, StateInline } from "markdown-it";

import type { Source } from "../chapter/source.js";
import { CODE_INDENT, INTERRUPTS, indentOf, lineBreaks, pushBlock, readIndented, startOf, textAt } from "./tokens.js";

const BRACES_DEPTH_MAX = 6;
/** The pattern of a `{…}` with braces nested up to this depth. */
const braces = (depth: number): string => String.raw`\{(?:[^{}]${depth > 1 ? `|${braces(depth - 1)}` : ""})*\}`;
/** A JavaScript expression in braces. */
const EXPRESSION = braces(BRACES_DEPTH_MAX);
/** An attribute with its leading space: `name`, `name="text"`, `name={value}`, or a spread such as `{...props}`. */
const ATTRIBUTE = String.raw`\s+(?:[\w:-]+(?:\s*=\s*(?:"[^"]*"|'[^']*'|${EXPRESSION}))?|${EXPRESSION})`;
/** A start tag, an end tag, or a JavaScript comment in braces. */
const TAG_OR_COMMENT = String.raw`</?[A-Za-z][\w.-]*(?:${ATTRIBUTE})*\s*/?>|\{\s*/\*(?:(?!\*/)[^])*\*/\s*\}`;
const INLINE = new RegExp(TAG_OR_COMMENT, "y");
/** Tags and comments up to the end of a line, unless they begin with a `<pre>`, a `<script>` or a `<style>`. */
const WHOLE_LINES = new RegExp(String.raw`(?!<(?:pre|script|style)\b)(?:(?:${TAG_OR_COMMENT})[ \t]*)+$`, "my");
/** The start of an import or an export. A sentence can begin with these words too, so it checks what follows. */
const IMPORT_OR_EXPORT = String.raw`import\s+(?=["'{*]|[\w$]+\s*(?:,|from\b))|export\s+(?=[{*]|(?:const|let|var|function|async|class|default)\b)`;
/** A whole import or export, which ends at a blank line outside braces. */
const MODULE_CODE = new RegExp(String.raw`(?:${IMPORT_OR_EXPORT})(?:${EXPRESSION}|.|\n(?![ \t]*$))*`, "my");

/** Docusaurus reads a `.md` file as MDX too. */
export const isMdx = ({ path, lines }: Source): boolean =>
  /\.mdx$/i.test(path) || lines.some(({ text }) => /^import .* from ["'](@(theme|site)\/|.*\.mdx?["'])/.test(text));

function matchAt(pattern: RegExp, text: string, offset: number): string | undefined {
  pattern.lastIndex = offset;
  return pattern.exec(text)?.[0];
}

/** Is called for each part that needs JavaScript, with the line of that part, counted from 0. */
type OnUnknown = (kind: "component" | "unknownOption", text: string, line: number) => void;

const onlyLineBreaks = (text: string): string => "\n".repeat(lineBreaks(text));

/** Rewrites an attribute as HTML, or leaves it out if its value is not a literal. */
function attributeAsHtml(attribute: string, line: number, onUnknown: OnUnknown): string {
  const html = attribute.replace(/^(\s+)className\b/, "$1class").replace(/=\{("[^"]*"|'[^']*'|\d+|true)\}$/, "=$1 ");
  if (!html.endsWith("}")) return html;

  onUnknown("unknownOption", html.trim().replace(/\{[^]*/, "{…}"), line);
  return onlyLineBreaks(html);
}

/** Rewrites JSX as HTML with as many lines. */
export function jsxAsHtml(jsx: string, onUnknown: OnUnknown): string {
  return jsx.replace(new RegExp(TAG_OR_COMMENT, "g"), (tag, offset: number) => {
    const line = lineBreaks(jsx.slice(0, offset));
    const isHtmlTag = /^<\/?[a-z]/.test(tag);
    if (isHtmlTag)
      return tag.replace(new RegExp(ATTRIBUTE, "g"), (attribute) => attributeAsHtml(attribute, line, onUnknown));

    const component = /^<([A-Z][\w.]*)/.exec(tag)?.[1];
    if (!component) return onlyLineBreaks(tag);
    onUnknown("component", component, line);

    // Without their labels, tabs could not be told apart.
    const label = /\s(?:label|title)="([^"<\n]*)"/.exec(tag)?.[1];
    return (label ? `<b>${label}</b> ` : "") + onlyLineBreaks(tag);
  });
}

/** Reads lines that have only JSX tags and comments. */
function jsxBlock(state: StateBlock, start: number, end: number, silent: boolean): boolean {
  const jsx = matchAt(WHOLE_LINES, state.src, startOf(state, start));
  if (!jsx || start + lineBreaks(jsx) >= end) return false;
  if (!silent) pushBlock(state, "html_block", start, start + lineBreaks(jsx) + 1, `${jsx}\n`).markup = "jsx";
  return true;
}

/** Reads a JSX tag or comment within a paragraph. */
function jsxInline(state: StateInline, silent: boolean): boolean {
  const jsx = matchAt(INLINE, state.src, state.pos);
  if (!jsx || state.pos + jsx.length > state.posMax) return false;
  if (!silent) state.push("html_inline", "", 0).content = jsx;
  state.pos += jsx.length;
  return true;
}

/** Reads indented lines as Markdown, since MDX has no indented code. */
function indented(state: StateBlock, start: number, end: number): boolean {
  if (indentOf(state, start) < CODE_INDENT) return false;

  readIndented(state, start, end, CODE_INDENT);
  return true;
}

/** Skips an import or an export at the margin. */
function moduleCode(state: StateBlock, start: number): boolean {
  if (state.level !== 0 || state.sCount[start] !== 0) return false;

  const code = matchAt(MODULE_CODE, state.src, startOf(state, start));
  if (!code) return false;

  state.line = start + lineBreaks(code) + 1;
  return true;
}

/** Reads a line that ends with `</summary>`. Markdown goes on right below it, without a blank line. */
function summary(state: StateBlock, start: number): boolean {
  const line = textAt(state, start);
  if (!/^<.*<\/summary>\s*$/.test(line)) return false;

  pushBlock(state, "html_block", start, start + 1, line);
  return true;
}

export function mdx(markdown: MarkdownIt): void {
  const { ruler } = markdown.block;
  ruler.at("indented_fence", indented);
  ruler.before("table", "module_code", moduleCode);
  ruler.before("html_block", "jsx", jsxBlock, INTERRUPTS);
  ruler.before("html_block", "summary", summary);
  markdown.inline.ruler.after("html_inline", "jsx", jsxInline);
}
