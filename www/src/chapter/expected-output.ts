// Compares what a block has printed with the block that is marked as its output.

import type { PrintedLine } from "../engine/index.js";

export const WILDCARD = "...";

/** A terminal shows Ctrl-C, and no tool prints it. */
export const INTERRUPT = /^[ \t]*\^C/m;

/** The heading of a table's column, such as `CURRENT-OFFSET`. */
const HEADING = /^[A-Z#(][A-Z_()-]*$/;
/** One of the fields, separated by tabs, with which kafka-topics describes a partition. */
const LABEL = /^[A-Z][A-Za-z ]*:/;

/** Removes any `^C`, and collapses white space. The width of spaces must not count, since tools align their tables. */
export const normalized = (line: string): string => line.replace(INTERRUPT, "").trim().replace(/\s+/g, " ");

/** The lines of the marked output, normalized and without blank ones. */
export const patternsOf = (expected: string): string[] => expected.split("\n").map(normalized).filter(Boolean);

/** The marked output up to its Ctrl-C. Undefined if it shows no Ctrl-C. */
export const beforeInterrupt = (expected: string): string | undefined =>
  INTERRUPT.test(expected) ? expected.split(INTERRUPT)[0] : undefined;

/** The numbers from `first` to `last`, inclusive. */
const range = (first: number, last: number): number[] =>
  Array.from({ length: last + 1 - first }, (_, offset) => first + offset);

/**
 * Matches one pattern, which may begin at any of the line indexes in `starts`. Returns the indexes at which the next
 * pattern can then begin. Both lists are ascending. A wildcard stands for any text, even for several lines.
 */
function endsOf(pattern: string, lines: string[], starts: number[]): number[] {
  if (pattern === WILDCARD) return starts[0] === undefined ? [] : range(starts[0], lines.length);

  // The pattern `a...b...c` has the prefix `a`, the middle piece `b`, and the suffix `c`. One without dots has no
  // suffix.
  const [prefix = "", ...pieces] = pattern.split(WILDCARD);
  const suffix = pieces.pop();
  if (suffix === undefined) return starts.filter((start) => lines[start] === pattern).map((start) => start + 1);

  // Find the prefix, and then each piece. `rest` is the text of line `row` that is not matched yet.
  // The earliest match of each piece leaves the most text for the pieces after it.
  let row = starts.find((start) => lines[start]?.startsWith(prefix)) ?? lines.length;
  let rest = lines[row]?.slice(prefix.length);
  for (const piece of pieces) {
    while (rest !== undefined && !rest.includes(piece)) {
      row++;
      rest = lines[row];
    }
    rest = rest?.slice(rest.indexOf(piece) + piece.length);
  }

  // The pattern can end at any remaining line that ends with the suffix.
  const ends = [];
  for (const end of range(row, lines.length)) {
    const text = end === row ? rest : lines[end];
    if (text?.endsWith(suffix)) ends.push(end + 1);
  }
  return ends;
}

/** Adds the indexes that can be reached from `starts` by skipping lines of standard error. */
function withErrorsSkipped(starts: number[], printed: PrintedLine[]): number[] {
  const reachable = new Set<number>();
  for (const start of starts) {
    for (let index = start; !reachable.has(index); index++) {
      reachable.add(index);
      if (!printed[index]?.isError) break;
    }
  }
  return [...reachable];
}

/** Whether `expected` matches all that was printed. It may leave out any line of standard error. */
export function matches(printed: PrintedLine[], expected: string): boolean {
  const shown = printed.filter(({ text }) => normalized(text) !== "");
  const lines = shown.map(({ text }) => normalized(text));

  let starts = withErrorsSkipped([0], shown);
  for (const pattern of patternsOf(expected)) starts = withErrorsSkipped(endsOf(pattern, lines, starts), shown);
  return starts.includes(lines.length);
}

const areHeadings = (words: string[]): boolean => words.every((word) => HEADING.test(word));

/**
 * An author may quote only some columns of a tool's table. This removes the other columns from the printed lines.
 * It knows tables with headings such as `CURRENT-OFFSET`, and lines of labelled fields such as `Leader: 1`.
 */
export function withQuotedColumns(printed: PrintedLine[], expected: string): PrintedLine[] {
  const quotedHeadings = patternsOf(expected)
    .map((line) => line.split(" "))
    .filter((words) => words.length > 1 && areHeadings(words));
  // Whether the marked output has the label of a field such as `Leader: 1`. A field without a label counts as quoted.
  const isQuoted = (field: string): boolean => expected.includes(LABEL.exec(field)?.[0] ?? "");

  /** The indexes of the columns to keep in the current table. */
  let columns: number[] | undefined;
  return printed.map(({ text, isError }) => {
    const fields = text.trim().split("\t");
    const hasLabels = fields.every((field) => LABEL.test(field));
    if (hasLabels && fields.filter(isQuoted).length > 1)
      return { text: text.split("\t").filter(isQuoted).join("\t"), isError };

    const cells = text.match(/\S+\s*/g) ?? [];
    const words = cells.map((cell) => cell.trim());
    // A line of headings begins a table. A blank line passes this test too, and so ends the table.
    if (areHeadings(words)) {
      const quoted = quotedHeadings.find((headings) => headings.every((heading) => words.includes(heading)));
      columns = quoted?.map((heading) => words.indexOf(heading));
    }
    if (!columns || isError) return { text, isError };

    const kept = cells.filter((_, index) => columns?.includes(index));
    return { text: kept.join("").trimEnd(), isError };
  });
}

export const isExpected = (printed: PrintedLine[], expected: string): boolean =>
  matches(printed, expected) || matches(withQuotedColumns(printed, expected), expected);

/** Whether `expected` matches the output, and includes the first printed line that has this error. */
export function showsError(printed: PrintedLine[], expected: string, error: string): boolean {
  const errorIndex = printed.findIndex(({ text }) => text.includes(error));

  // `expected` may leave out standard error, so a line is made required by clearing its `isError`. If no line has the
  // error, all lines are required: the program may have printed a future's exception in its own words.
  const lines = printed.map((line, index) => {
    const isRequired = errorIndex < 0 || index === errorIndex;
    return isRequired ? { ...line, isError: false } : line;
  });
  return isExpected(lines, expected);
}
