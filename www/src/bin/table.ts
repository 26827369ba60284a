// Text for a terminal.

/** Escapes control characters, which a user's text could use to move the cursor. */
export function printable(text: string): string {
  return text.replace(/\p{Cc}/gu, (character) => `\\u{${character.charCodeAt(0).toString(16)}}`);
}

/** The first row is the heading. */
export function table(rows: string[][]): string {
  const cells = rows.map((row) => row.map(printable));
  const widthOf = (column: number): number => Math.max(...cells.map((row) => row[column]?.length ?? 0));
  const widths = (cells[0] ?? []).map((_, column) => widthOf(column));
  const [heading = "", ...lines] = cells.map((row) => row.map((cell, at) => cell.padEnd(widths[at] ?? 0)).join("   "));
  return [heading, "─".repeat(heading.length), ...lines].map((line) => line.trimEnd()).join("\n");
}
