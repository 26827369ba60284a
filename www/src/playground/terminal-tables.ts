// Finds the tables in the output of Kafka's tools.

import type { TerminalView } from "../engine/index.js";

/** Matches a row of at least four headings: words in capitals between spaces, or capitalized words between tabs. */
const HEADINGS = /^(?:[A-Z#(][A-Z()_-]* +){3,}[A-Z#(][A-Z()_-]* *$|^(?:[A-Z][A-Za-z]* *\t){4,}$/;

/** The headings and rows of a table that begins at `index`. */
export function tableAt(lines: TerminalView["lines"], index: number): string[][] | undefined {
  const first = lines[index];
  if (first?.kind !== "stdout" || !HEADINGS.test(first.text)) return undefined;

  const separator = first.text.includes("\t") ? / *\t/ : / +/;
  const cellsOf = (text: string): string[] => text.trim().split(separator);
  const headings = cellsOf(first.text);

  const rows = [headings];
  for (const { kind, text } of lines.slice(index + 1)) {
    const cells = cellsOf(text);
    if (kind !== "stdout" || cells.length !== headings.length) break;
    rows.push(cells);
  }
  return rows.length > 1 ? rows : undefined;
}
