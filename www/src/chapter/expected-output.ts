// Compares what a block has printed with the block that is marked as its output.
//
// Each line of the marked output is a pattern, in which `...` is a wildcard. A wildcard can span lines, and lines of
// standard error are optional, so a pattern may match in several ways. The matcher therefore keeps a list of all line
// indexes at which the next pattern may begin. The output matches if the last list has the index after the last line.

import type { PrintedLine } from "../engine/index.js";

export const WILDCARD = "...";

/** A terminal shows Ctrl-C, and no tool prints it. */
export const INTERRUPT = /^[ \t]*\^C/m;

/** The heading of a table's column, such as `CURRENT-OFFSET`. */
const HEADING = /^[A-Z#(][A-Z_()-]*$/;
/** One of the fields, separated by tabs, with which kafka-topics describes a partition. */
const LABEL = /^[A-Z][A-Za-z ]*:/;

/** What the JVM prints before an uncaught exception. */
const UNCAUGHT = /^Exception in thread "[^"]*" /;

/** The members of an ISR, as kafka-topics lists them. */
const ISR = /(?<=\bIsr: )\d+(,\d+)+/;

/**
 * Removes any `^C`, and collapses white space. The width of spaces must not count, since tools align their tables. Nor
 * does the order of an ISR, which is a set.
 */
export function normalized(line: string): string {
  const text = line.replace(INTERRUPT, "").trim().replace(/\s+/g, " ");
  return text.replace(ISR, (ids) => ids.split(",").sort().join());
}

/** The lines of the marked output, normalized and without blank ones. */
export const patternsOf = (expected: string): string[] => expected.split("\n").map(normalized).filter(Boolean);

/** Whether the lines of a marked output are only wildcards, so that comparing with them shows nothing. */
export const matchesAnything = (lines: string[]): boolean =>
  new Set(patternsOf(lines.join("\n"))).size === 1 && lines.some((line) => line.trim() === WILDCARD);

/** The marked output up to its Ctrl-C. Undefined if it shows no Ctrl-C. */
export const beforeInterrupt = (expected: string): string | undefined =>
  INTERRUPT.test(expected) ? expected.split(INTERRUPT)[0] : undefined;

/** The numbers from `first` to `last`, inclusive. */
const range = (first: number, last: number): number[] =>
  Array.from({ length: last + 1 - first }, (_, offset) => first + offset);

/** A place in the printed lines, up to which a pattern has matched. */
interface Position {
  row: number;
  /** The text of that line after the place. Undefined if the lines ended before a match was found. */
  rest: string | undefined;
}

/** The position after the first occurrence of `text` at or after `from`. */
function afterNext(text: string, from: Position, lines: string[]): Position {
  let { row, rest } = from;
  while (rest !== undefined && !rest.includes(text)) {
    row++;
    rest = lines[row];
  }
  return { row, rest: rest?.slice(rest.indexOf(text) + text.length) };
}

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

  // The earliest match of the prefix, and of each piece, leaves the most text for the pieces after it.
  const firstRow = starts.find((start) => lines[start]?.startsWith(prefix)) ?? lines.length;
  let position: Position = { row: firstRow, rest: lines[firstRow]?.slice(prefix.length) };
  for (const piece of pieces) position = afterNext(piece, position, lines);

  // The pattern can end at any remaining line that ends with the suffix.
  const ends = [];
  for (const end of range(position.row, lines.length)) {
    const text = end === position.row ? position.rest : lines[end];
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
  const nonBlank = printed.filter(({ text }) => normalized(text) !== "");
  const lines = nonBlank.map(({ text }) => normalized(text));

  let starts = withErrorsSkipped([0], nonBlank);
  for (const pattern of patternsOf(expected)) starts = withErrorsSkipped(endsOf(pattern, lines, starts), nonBlank);
  return starts.includes(lines.length);
}

const areHeadings = (words: string[]): boolean => words.every((word) => HEADING.test(word));

/**
 * A line of labelled fields, with only those whose labels are in `expected`. Undefined if it is another kind of line,
 * or if `expected` has fewer than two of its labels.
 */
function withQuotedFields(line: string, expected: string): string | undefined {
  // The empty field before a leading tab has no label. It counts as quoted, so the line keeps its indent.
  const isQuoted = (field: string): boolean => expected.includes(LABEL.exec(field)?.[0] ?? "");

  const fields = line.trim().split("\t");
  const hasLabels = fields.every((field) => LABEL.test(field));
  if (!hasLabels || fields.filter(isQuoted).length < 2) return undefined;
  return line.split("\t").filter(isQuoted).join("\t");
}

/** The indexes of the quoted columns in a table with these headings. Undefined if the author quotes no such table. */
function quotedColumns(printedHeadings: string[], quotedTables: string[][]): number[] | undefined {
  const quoted = quotedTables.find((headings) => headings.every((heading) => printedHeadings.includes(heading)));
  return quoted?.map((heading) => printedHeadings.indexOf(heading));
}

/**
 * An author may quote only some columns of a tool's table. This removes the other columns from the printed lines.
 * It knows tables with headings such as `CURRENT-OFFSET`, and lines of labelled fields such as `Leader: 1`.
 */
export function withQuotedColumns(printed: PrintedLine[], expected: string): PrintedLine[] {
  // The headings of each table in the marked output.
  const quotedTables = patternsOf(expected)
    .map((line) => line.split(" "))
    .filter((words) => words.length > 1 && areHeadings(words));

  /** The indexes of the columns to keep in the current table. */
  let columns: number[] | undefined;
  return printed.map(({ text, isError }) => {
    const quotedFields = withQuotedFields(text, expected);
    if (quotedFields !== undefined) return { text: quotedFields, isError };

    const cells = text.match(/\S+\s*/g) ?? [];
    const words = cells.map((cell) => cell.trim());
    // A line of headings begins a table. A blank line passes this test too, and so ends the table.
    if (areHeadings(words)) columns = quotedColumns(words, quotedTables);
    if (!columns || isError) return { text, isError };

    const kept = cells.filter((_, index) => columns?.includes(index));
    return { text: kept.join("").trimEnd(), isError };
  });
}

const withoutThreads = (printed: PrintedLine[]): PrintedLine[] =>
  printed.map((line) => ({ ...line, text: line.text.replace(UNCAUGHT, "") }));

/** Whether `expected` matches the output, or what an author quotes of it: some columns, or an exception alone. */
export const isExpected = (printed: PrintedLine[], expected: string): boolean =>
  matches(printed, expected) ||
  matches(withQuotedColumns(printed, expected), expected) ||
  matches(withoutThreads(printed), expected);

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
