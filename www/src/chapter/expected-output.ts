// Compares what a block has printed with the block that is marked as its output.

import type { PrintedLine } from "../engine/index.js";

const WILDCARD = "...";

/** Blank lines and the width of spaces do not count, since tools align their tables. */
const normalized = (lines: string[]): string[] => lines.flatMap((line) => line.trim().replace(/\s+/g, " ") || []);

/** Both ends of a line are marked, so that the line before a wildcard must be whole. */
const marked = (line: string): string => `\r${line}\n`;

export function matches(printed: PrintedLine[], expected: string): boolean {
  const text = normalized(printed.map(({ text }) => text))
    .map(marked)
    .join("");
  const pattern = normalized(expected.split("\n")).map((line) => (line === WILDCARD ? line : marked(line)));
  const [first = "", ...pieces] = pattern.join("").split(WILDCARD);
  const last = pieces.pop();
  if (last === undefined || !text.startsWith(first)) return text === first;
  let end = first.length;
  for (const piece of pieces) {
    const start = text.indexOf(piece, end);
    if (start < 0) return false;
    end = start + piece.length;
  }
  return text.slice(end).endsWith(last);
}

/** The expected text may leave out all of standard error. */
export function isExpected(printed: PrintedLine[], expected: string): boolean {
  const streams = [printed, printed.filter(({ isError }) => !isError)];
  return streams.some((lines) => matches(lines, expected));
}
