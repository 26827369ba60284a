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

/** Follows the fences that are open, line by line. */
class OpenFences {
  /** The opening markers, such as three backticks, of the ordinary fence and of the `mdx-code-block`. */
  #code: string | undefined;
  #mdx: string | undefined;

  /**
   * Reads the next line. It is "code" within an ordinary fence, up to and including the closing marker.
   * It is an "mdxMarker" if it opens or closes an `mdx-code-block`.
   */
  read(text: string): "code" | "mdxMarker" | "markdown" {
    const { fence, info = "" } = FENCE.exec(text)?.groups ?? {};
    const closes = (opening: string | undefined): boolean =>
      opening !== undefined && fence?.startsWith(opening) === true && info.trim() === "";

    if (this.#code) {
      if (closes(this.#code)) this.#code = undefined;
      return "code";
    }
    if (closes(this.#mdx)) {
      this.#mdx = undefined;
      return "mdxMarker";
    }
    if (info.trim() === "mdx-code-block") {
      this.#mdx = fence;
      return "mdxMarker";
    }

    // If this line opens an ordinary fence, the lines after it are code.
    this.#code = fence;
    return "markdown";
  }
}

/** `readPartial` gives the lines of an imported Markdown file, for the line that shows it. */
export function withPlainFences(lines: Line[], readPartial: (path: string, line: Line) => Line[]): Line[] {
  const result: Line[] = [];
  const partialPaths = new Map<string, string>();
  const fences = new OpenFences();
  /** The lines before this index belong to a `<CodeBlock>` that has been converted. */
  let nextIndex = 0;

  for (const [index, line] of lines.entries()) {
    if (index < nextIndex) continue;

    const kind = fences.read(line.text);
    if (kind !== "markdown") {
      result.push(kind === "code" ? line : { ...line, text: "" });
      continue;
    }

    const { name: importedName, path: importedPath } = PARTIAL_IMPORT.exec(line.text)?.groups ?? {};
    if (importedName && importedPath) partialPaths.set(importedName, importedPath.replace(/^@site/, "@"));

    const { name = "", indent = "" } = EMPTY_COMPONENT.exec(line.text)?.groups ?? {};
    const partialPath = partialPaths.get(name);
    const codeBlock = codeBlockAt(lines, index);
    if (partialPath) {
      result.push(...readPartial(partialPath, line).map((included) => ({ ...included, text: indent + included.text })));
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

  const { start: upToBacktick = "", indent = "", props = "", code = "" } = parts;
  const language = /\blanguage=["']([\w-]+)/.exec(props)?.[1] ?? "";
  const title = /\btitle="[^"]*"/.exec(props)?.[0] ?? "";
  const codeTexts = code.replace(/\\([^])/g, (_, escaped: string) => ESCAPES[escaped] ?? escaped).split("\n");

  // Each new line is a copy of an original line with another text, so that it keeps its position in the file. The code
  // begins on the line of the backtick. An escaped line break adds a line, so the originals may run out.
  const originals = blockLines.slice(upToBacktick.split("\n").length - 1);
  const last = blockLines.at(-1) ?? first;
  const fenced = [
    { ...first, text: `${indent}${LONG_FENCE}${language} ${title}` },
    ...codeTexts.map((text, offset) => ({ ...(originals[offset] ?? last), text: indent + text })),
    { ...last, text: indent + LONG_FENCE },
  ];
  return { fenced, end };
}
