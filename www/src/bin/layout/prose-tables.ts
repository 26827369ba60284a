// On a phone, a table of prose shows each row as a block, so its cells need labels. Markdown cannot write those.
import { escapeAttribute } from "../../basics/escape-html.js";
import type { Language } from "../../messages/language.js";
import { plainText } from "./plain-text.js";

/** A table whose cells are no longer than this is a table of figures, and keeps its columns on a phone. */
const FIGURE_LENGTH_MAX = 14;

/** A table that is written in HTML may lack a header, or have cells that span columns. */
const MARKDOWN_TABLE = /(?<=<div class="table-wrapper">)<table>.*?<\/table>/gs;

const cellsOf = (row: string): string[] => (row.match(/<t[dh]\b.*?<\/t[dh]>/gs) ?? []).map(plainText);

export function labelProseTables(page: string, language: Language): string {
  const colon = language === "zh" ? "：" : ":";
  return page.replace(MARKDOWN_TABLE, (table) => {
    const [header = [], ...rows] = (table.match(/<tr>.*?<\/tr>/gs) ?? []).map(cellsOf);
    const hasOnlyFigures = rows.every((row) => row.slice(1).every((cell) => cell.length <= FIGURE_LENGTH_MAX));
    if (hasOnlyFigures) return table;

    let cells = 0;
    return table.replace("<table>", '<table class="prose">').replace(/<td\b/g, (start) => {
      const column = cells++ % header.length;
      return column === 0 ? start : `${start} data-label="${escapeAttribute(`${header[column]}${colon}`)}"`;
    });
  });
}
