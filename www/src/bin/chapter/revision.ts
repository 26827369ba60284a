// Revises a block's marked output so that it matches what the block has printed, with as few changes as possible.
// `check` shows the result as a diff, and `--update` writes it.
//
// "Written" is what the author has in the marked output, and "printed" what the block has printed. The written lines
// that still match are kept as anchors, and only the gaps between them are replaced. Within a gap, the author's `...`
// wildcards, blank lines and column widths are kept. An abridged line is one with `...` in it, such as
// `offset ... done`. It is revised word by word in the same way, so an item below is a line or a word.
//
// `revisedOutput`, near the end, is the entry point. It calls `revise` for the lines, with `reviseLines` for each gap.
// That calls `revise` again for the words of each abridged line.

import { diffArrays } from "diff";
import { closest, distance } from "fastest-levenshtein";

import {
  INTERRUPT,
  WILDCARD,
  isExpected,
  matches,
  normalized,
  withQuotedColumns,
} from "../../chapter/expected-output.js";
import type { PrintedLine } from "../../engine/index.js";

const CONTEXT_LINES = 2;

const isWildcard = (text: string): boolean => text.trim() === WILDCARD;
const isBlank = (text: string): boolean => normalized(text) === "";
/** Whether a written item, which may have wildcards, matches a printed one. */
const fits = (pattern: string, text: string): boolean =>
  pattern.includes(WILDCARD) ? matches([{ text, isError: false }], pattern) : normalized(pattern) === normalized(text);
/** Whether fewer than half of the characters of `a` must be edited to get `b`. */
const isSimilar = (a: string, b: string): boolean => distance(normalized(a), normalized(b)) < normalized(a).length / 2;

/** Revises a list of items, which are lines or words, so that it matches what was printed. */
type Revise = (written: string[], printed: PrintedLine[]) => string[];

/** An item that is printed as it is written, with its index in each list. */
interface Anchor {
  writtenIndex: number;
  printedIndex: number;
}

/** Finds the longest sequence of written items that match printed items, in order. */
function findAnchors(written: string[], printed: PrintedLine[]): Anchor[] {
  // A wildcard or a blank item is never an anchor.
  const candidates = [...written.entries()]
    .filter(([, item]) => !isWildcard(item) && !isBlank(item))
    .map(([index]) => index);
  const comparator = (writtenIndex: number, printedIndex: number): boolean =>
    fits(written[writtenIndex] ?? "", printed[printedIndex]?.text ?? "");

  // The diff is between two lists of indexes. Each of its parts is in the first list only (`removed`), in the second
  // only (`added`), or in both. For a part in both, `value` has the items of the second list.
  const parts = diffArrays(candidates, [...printed.keys()], { comparator });

  const anchors: Anchor[] = [];
  let candidatesPassed = 0;
  for (const { added, removed, value } of parts) {
    if (added) continue;

    if (!removed) {
      for (const [offset, printedIndex] of value.entries())
        anchors.push({ writtenIndex: candidates[candidatesPassed + offset] ?? 0, printedIndex });
    }
    candidatesPassed += value.length;
  }
  return anchors;
}

/** Keeps the items that are printed as written, and lets `reviseGap` change those between them. */
function revise(written: string[], printed: PrintedLine[], reviseGap: Revise): string[] {
  // Two further anchors, outside both lists, enclose the first gap and the last.
  const end = { writtenIndex: written.length, printedIndex: printed.length };
  let previous = { writtenIndex: -1, printedIndex: -1 };
  let revised: string[] = [];
  for (const anchor of [...findAnchors(written, printed), end]) {
    const gap = written.slice(previous.writtenIndex + 1, anchor.writtenIndex);
    const printedInGap = printed.slice(previous.printedIndex + 1, anchor.printedIndex);
    revised = revised.concat(matches(printedInGap, gap.join("\n")) ? gap : reviseGap(gap, printedInGap));

    const item = written[anchor.writtenIndex];
    if (item !== undefined) revised.push(item);
    previous = anchor;
  }
  return revised;
}

/**
 * Replaces the written items with printed ones, and keeps each `...`. The number of items before the first `...` and
 * after the last stays the same: `a ... z` with the printed items `1 2 3 4` becomes `1 ... 4`.
 * An item between two wildcards becomes the printed item that is most like it.
 */
function aroundWildcards(written: string[], printed: string[]): string[] {
  const headLength = written.findIndex(isWildcard);
  if (headLength < 0) return printed;

  // The head is before the first wildcard, the tail is after the last, and the middle is the rest.
  const writtenMiddle = written.slice(headLength, written.findLastIndex(isWildcard) + 1);
  const tailLength = written.length - headLength - writtenMiddle.length;
  const tailStart = Math.max(headLength, printed.length - tailLength);

  const middle = reviseMiddle(writtenMiddle, printed.slice(headLength, tailStart));
  return [...printed.slice(0, headLength), ...middle, ...printed.slice(tailStart)];
}

/** Keeps the wildcards, and replaces the other items with printed ones, in order, for as long as any are left. */
function reviseMiddle(written: string[], printed: string[]): string[] {
  const revised = [];
  let unused = printed;
  let followsWildcard = false;
  for (const item of written) {
    if (isWildcard(item)) {
      revised.push(item);
    } else if (unused.length > 0) {
      // Only a wildcard can skip printed items.
      const replacement: string = followsWildcard ? closest(item, unused) : (unused[0] ?? "");
      revised.push(replacement);
      unused = unused.slice(unused.indexOf(replacement) + 1);
    }
    followsWildcard = isWildcard(item);
  }
  return revised;
}

/** The words of a line, each with the space in front of it. */
const wordsOf = (line: string): string[] => line.match(/\s*\S+/g) ?? [];
const textsOf = (printed: PrintedLine[]): string[] => printed.map(({ text }) => text);

/** Revises a written line that has `...` in it, word by word. If that fails, it returns the printed line. */
function reviseWords(pattern: string, line: string): string {
  const words = wordsOf(line).map((text) => ({ text, isError: false }));
  const revised = revise(wordsOf(pattern), words, (gap, found) => aroundWildcards(gap, textsOf(found))).join("");
  return fits(revised, line) ? revised : line;
}

/** Gives a printed line the author's `^C`, or the widths of the columns in the author's table. */
function inLayoutOf(written: string, line: string): string {
  const ctrlC = INTERRUPT.exec(written)?.[0];
  if (ctrlC) return ctrlC + line;

  const cells = written.match(/\S+ */g) ?? [];
  const words = line.trim().split(/\s+/);
  const isSameTable = line.includes("  ") && cells.length === words.length;
  if (!isSameTable) return line;

  const padded = words.map((word, index) => `${word} `.padEnd(cells[index]?.length ?? 0));
  return padded.join("").trimEnd();
}

/** Puts `lines` in the places of the gap's lines, so that the author's blank lines stay where they are. */
function withBlankLinesOf(gap: string[], lines: string[]): string[] {
  const last = gap.findLastIndex((line) => !isBlank(line));
  if (last < 0) return [...lines, ...gap];

  const unplaced = [...lines];
  const result: string[] = [];
  for (const [index, line] of gap.entries()) {
    if (isBlank(line)) {
      result.push(line);
      continue;
    }

    // Each written line is replaced by one new line, and the last by all that remain.
    const count = index === last ? unplaced.length : 1;
    for (const replacement of unplaced.splice(0, count)) result.push(replacement);
  }
  return result;
}

/** Gives the new lines of a gap the style of its written lines: their wildcards, `^C` and column widths. */
function inStyleOf(written: string[], lines: string[]): string[] {
  const abridged = written.filter((line) => line.includes(WILDCARD) && !isWildcard(line));
  const correspondByPosition = lines.length === written.length;

  return lines.map((line, index) => {
    const model = correspondByPosition ? written[index] : abridged.find((other) => isSimilar(line, other));
    if (model === undefined) return line;
    return abridged.includes(model) ? reviseWords(model, line) : inLayoutOf(model, line);
  });
}

/** Revises a gap between two anchor lines. */
function reviseLines(gap: string[], printed: PrintedLine[]): string[] {
  const written = gap.filter((line) => !isBlank(line));
  // A line of standard error is kept only if the author had written a similar line.
  const quoted = printed
    .filter(({ text, isError }) => !isError || written.some((line) => isSimilar(line, text)))
    .map(({ text }) => text.trimEnd());

  const lines = aroundWildcards(written, quoted);
  return withBlankLinesOf(gap, inStyleOf(written, lines));
}

export const linesOf = (expected: string): string[] =>
  expected.trim() === "" ? [] : expected.replace(/\n$/, "").split("\n");

/** Revises the marked output to match one output. If that fails, it returns all of standard output. */
function revisedFor(expected: string, output: PrintedLine[]): string[] {
  const printed = withQuotedColumns(output, expected).filter(({ text }) => !isBlank(text));
  const revised = revise(linesOf(expected), printed, reviseLines);
  return isExpected(output, revised.join("\n")) ? revised : textsOf(output.filter(({ isError }) => !isError));
}

/**
 * `outputs` are what the block had printed at several times. This revises the marked output to match the one that needs
 * the fewest changes, and prefers the latest of equals.
 */
export function revisedOutput(expected: string, outputs: PrintedLine[][]): string[] {
  const written = linesOf(expected);
  let best: string[] = [];
  let fewestChanges = Infinity;
  for (const output of outputs) {
    const lines = revisedFor(expected, output);
    const kept = lines.filter((line) => written.includes(line)).length;
    // An empty revision is chosen only if there is no other. The count of changes ignores the order of the lines.
    const changes = lines.every(isBlank) ? Infinity : Math.max(lines.length, written.length) - kept;
    if (changes > fewestChanges) continue;

    best = lines;
    fewestChanges = changes;
  }
  return best;
}

function signOf({ added, removed }: { added: boolean; removed: boolean }): string {
  if (added) return "+";
  return removed ? "-" : " ";
}

/** The lines as `diff -u` marks them. `@@` stands for those that are far from a change. */
export function diffLines(written: string[], revised: string[]): string[] {
  const lines = diffArrays(written, revised).flatMap((part) =>
    part.value.map((text) => ({ text, sign: signOf(part) })),
  );
  const isNearChange = (index: number): boolean =>
    lines.slice(Math.max(0, index - CONTEXT_LINES), index + CONTEXT_LINES + 1).some(({ sign }) => sign !== " ");

  const shown = [];
  for (const [index, { sign, text }] of lines.entries()) {
    if (isNearChange(index)) shown.push(`${sign} ${text}`);
    else if (index > 0 && isNearChange(index - 1)) shown.push("@@");
  }
  return shown;
}
