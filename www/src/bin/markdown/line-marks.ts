// Reads the notations with which site generators highlight, remove or hide lines of a code block, such as
// `// [!code --]`. The notations themselves are removed, so that they are neither shown nor run.

import { isUnifiedDiff } from "../../dom/code-block.js";
import type { Line, Source } from "../chapter/source.js";

/** Shiki's marks, such as `[!code --]`, or `[!code focus:3]` for three lines. */
const NOTATION = / ?\[!code (--|\+\+|highlight|hl|focus|error|warning|word:[^\]:]+)(?::(\d+))?\]/g;
/** The comment sign that is left at the end of a line once its notation has been removed. */
const EMPTY_COMMENT = /(?<!\s)\s*(\/\/|#|(?<!\S)(--|;|REM)|\/\*\s*\*\/|<!--\s*-->)\s*$/;
/** Docusaurus' comments, each on a line of its own. */
const MAGIC_COMMENT = /^[ \t]*(?:\/\/|#|--|\/\*|<!--)[ \t]*highlight-(next-line|start|end)\s*(?:(?:\*\/|-->)\s*)?$/;
/** Line numbers after the fence, such as `{1,3-5}`. In such a block, Docusaurus does not read its comments. */
const LINE_NUMBERS = /\{[\d,-]+\}/;

export interface MarkedLine extends Line {
  /** The HTML element that wraps the line: "del", "ins" or "mark". */
  element?: string | undefined;
  /** It runs, but is not shown. */
  isHidden?: boolean;
}

/**
 * The language in the text after an opening fence. `java {1}` gives "java", and `diff lang="java"` gives "diff-java".
 */
export function languageOf(info: string): string {
  const language = /^(?:\{\s*\.)?([\w+#-]+)/.exec(info)?.[1]?.toLowerCase().replace(/-vue$/, "") ?? "";
  const changed = language === "diff" && /\blang="(\w+)"/.exec(info)?.[1];
  return changed ? `diff-${changed}` : language;
}

export function markLines(lines: Line[], info: string, { project }: Source): MarkedLine[] {
  let marked = readNotation(lines, info);
  if (!LINE_NUMBERS.test(info)) marked = readMagicComments(marked);

  const prefix = /\bhidelines=([^\s,]+)/.exec(info)?.[1] ?? project.hiddenLinePrefixes[languageOf(info)];
  return typeof prefix === "string" ? marked.map((line) => hideByPrefix(line, prefix)) : marked;
}

/** The element that marks a line by its number, as `{1,3-5}`, `del={2}` or `ins={3}` after the fence ask. */
function elementByNumber(info: string, number: number): string | undefined {
  for (const [, element = "mark", ranges = ""] of info.matchAll(/(?:(del|ins)=|(?<!=))\{([\d, -]+)\}/g))
    for (const range of ranges.split(",")) {
      const [first = 0, last = first] = range.split("-").map(Number);
      if (first <= number && number <= last) return element;
    }
  return undefined;
}

const MARK_ELEMENTS = ["del", "ins", "mark"] as const;

function elementOfNotation(kind: string): (typeof MARK_ELEMENTS)[number] {
  if (kind === "--") return "del";
  return kind === "++" ? "ins" : "mark";
}

/** Removes the notation, and marks the lines that it means. On a line of its own, it marks what follows. */
function readNotation(lines: Line[], info: string): MarkedLine[] {
  const isDiff = isUnifiedDiff(lines.map(({ text }) => text).join("\n"), languageOf(info) || "text");
  /** How many more lines each element marks. */
  const remaining = { del: 0, ins: 0, mark: 0 };

  const marked: MarkedLine[] = [];
  for (const [index, line] of lines.entries()) {
    const notations = [...line.text.matchAll(NOTATION)];
    for (const [, kind = "", count = 1] of notations) {
      // `[!code word:send]` highlights a word, and so marks no line.
      if (!kind.startsWith("word:")) remaining[elementOfNotation(kind)] = Number(count);
    }

    const text = notations.length > 0 ? line.text.replace(NOTATION, "").replace(EMPTY_COMMENT, "") : line.text;
    if (notations.length > 0 && text.trim() === "") continue;
    if (isDiff && /^[-+]/.test(text)) remaining[text.startsWith("-") ? "del" : "ins"] = 1;

    const element = MARK_ELEMENTS.find((name) => remaining[name] > 0) ?? elementByNumber(info, index + 1);
    marked.push({ ...line, text, element });
    for (const name of MARK_ELEMENTS) remaining[name]--;
  }
  return marked;
}

function readMagicComments(lines: MarkedLine[]): MarkedLine[] {
  const kept: MarkedLine[] = [];
  let linesToMark = 0;
  for (const line of lines) {
    const directive = MAGIC_COMMENT.exec(line.text)?.[1];
    if (directive === "start") linesToMark = Infinity;
    else if (directive === "end") linesToMark = 0;
    else if (directive === "next-line") linesToMark = Math.max(linesToMark, 1);
    else if (linesToMark > 0) {
      linesToMark--;
      kept.push({ ...line, element: line.element ?? "mark" });
    } else kept.push(line);
  }
  return kept;
}

/** Hides a line that begins with the prefix, as mdBook does. */
function hideByPrefix(line: MarkedLine, prefix: string): MarkedLine {
  if (!line.text.trimStart().startsWith(prefix)) return line;
  return { ...line, text: line.text.replace(prefix, ""), isHidden: true };
}
