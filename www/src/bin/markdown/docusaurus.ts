// Rewrites the three ways in which Docusaurus shows code without a plain fence, so that `check` runs that code too:
//
// - A fence with the language `mdx-code-block` is removed, and its content stays.
// - `<Part />`, after `import Part from "./_part.md"`, is replaced by that file. Docusaurus calls it a partial.
// - A `<CodeBlock>` component becomes a fence.

import type { Line } from "../chapter/source.js";
import { FENCE } from "./fences.js";

const PARTIAL_IMPORT = /^import\s+(?<name>[A-Z]\w*)\s+from\s+["'](?<path>.+\.mdx?)["']/;
const EMPTY_COMPONENT = /^(?<indent>\s*)<(?<name>[A-Z]\w*)(\s[^<>]*)?\/>\s*$/;
/** A `<CodeBlock>` whose content is a template literal without `${…}`. Anything else needs JavaScript. */
const CODE_BLOCK =
  /^(?<start>(?<indent>[ \t]*)<CodeBlock\b(?<props>[^>]*)>\s*\{\s*`)(?<code>(?:\\[^]|\$(?!\{)|[^\\$`])*)`\s*\}\s*<\/CodeBlock>/;
const ESCAPES: Partial<Record<string, string>> = { n: "\n", t: "\t", "\n": "" };
/** Longer than any fence in the code. */
const LONG_FENCE = "~".repeat(8);

/** `readPartial` gives the lines of an imported Markdown file, for the line that shows it. */
export function withPlainFences(lines: Line[], readPartial: (path: string, line: Line) => Line[]): Line[] {
  const result: Line[] = [];
  const partials = new Map<string, string>();
  /** The markers of the ordinary fence and of the `mdx-code-block` that are open at the current line. */
  let codeFence: string | undefined;
  let mdxFence: string | undefined;
  /** The lines before this index belong to a `<CodeBlock>` that has been converted. */
  let nextIndex = 0;

  for (const [index, line] of lines.entries()) {
    if (index < nextIndex) continue;

    const { fence, info = "" } = FENCE.exec(line.text)?.groups ?? {};
    const closes = (opening: string | undefined): boolean =>
      opening !== undefined && fence?.startsWith(opening) === true && info.trim() === "";

    if (codeFence) {
      if (closes(codeFence)) codeFence = undefined;
      result.push(line);
      continue;
    }

    // Docusaurus removes the markers of an `mdx-code-block`, and reads its content as MDX.
    const closesMdx = closes(mdxFence);
    if (closesMdx || info.trim() === "mdx-code-block") {
      mdxFence = closesMdx ? undefined : fence;
      result.push({ ...line, text: "" });
      continue;
    }

    // If this line opens an ordinary fence, the lines after it are code.
    codeFence = fence;

    const imported = PARTIAL_IMPORT.exec(line.text)?.groups;
    if (imported?.["name"] && imported["path"]) partials.set(imported["name"], imported["path"].replace(/^@site/, "@"));

    const { name = "", indent = "" } = EMPTY_COMPONENT.exec(line.text)?.groups ?? {};
    const path = partials.get(name);
    const codeBlock = codeBlockAt(lines, index);
    if (path) {
      result.push(...readPartial(path, line).map((included) => ({ ...included, text: indent + included.text })));
    } else if (codeBlock) {
      result.push(...codeBlock.fenced);
      nextIndex = codeBlock.end;
    } else {
      result.push(line);
    }
  }
  return result;
}

/** A `<CodeBlock>` as the lines of a fence, and the index of the line after it. */
function codeBlockAt(lines: Line[], index: number): { fenced: Line[]; end: number } | undefined {
  const first = lines[index];
  if (!first?.text.trimStart().startsWith("<CodeBlock")) return undefined;

  const end = lines.findIndex(({ text }, at) => at >= index && text.includes("</CodeBlock>")) + 1;
  const blockLines = lines.slice(index, end);
  const parts = CODE_BLOCK.exec(blockLines.map(({ text }) => text).join("\n"))?.groups;
  if (!parts) return undefined;

  const { start = "", indent = "", props = "", code = "" } = parts;
  const language = /\blanguage=["']([\w-]+)/.exec(props)?.[1] ?? "";
  const title = /\btitle="[^"]*"/.exec(props)?.[0] ?? "";
  const texts = code.replace(/\\([^])/g, (_, escaped: string) => ESCAPES[escaped] ?? escaped).split("\n");

  const last = blockLines.at(-1) ?? first;
  // The code begins on the last line of `start`, which is the opening tag up to the backtick.
  const places = blockLines.slice(start.split("\n").length - 1);
  const fenced = [
    { ...first, text: `${indent}${LONG_FENCE}${language} ${title}` },
    ...texts.map((text, at) => ({ ...(places[at] ?? last), text: indent + text })),
    { ...last, text: indent + LONG_FENCE },
  ];
  return { fenced, end };
}
