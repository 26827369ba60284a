// A few lines of the application's program below the logs, where the order of processing and committing is the lesson.

import { html, nothing, type TemplateResult } from "lit";

import type { ClientView, Scene } from "../../engine/index.js";
import { fixSpacing } from "../../messages/client-labels.js";
import type { Picture } from "./cluster-view.js";
import { columnsOf } from "./labels.js";

/** These follow cluster.css.ts. */
const ROW_HEIGHT = 16;
const FRAME_HEIGHT = 44;
const CHARACTER = 7.05;
const ROWS = { min: 4, max: 11 };
/** Comments, and lines that only coordinate the experiment. */
const BOOKKEEPING = /^\s*(#|\/\/|$|reach |wait |use |subscribe|print )/;

/** What a crash comes between. */
const DECIDING = /\b(commit\w*|handle)\b(?![."])|\bdb\.(insert|put|update)/;

/** The only group member that processes records. */
export function application({ clients }: Scene): ClientView | undefined {
  const found = clients.filter(({ processed }) => processed !== undefined);
  return found.length === 1 && found[0]?.group !== undefined ? found[0] : undefined;
}

/** How many rows are drawn. A long line takes several. */
function rowsOf({ layout, details, program = [] }: Picture): number {
  const room = Math.min(ROWS.max, Math.floor((layout.spare - FRAME_HEIGHT) / ROW_HEIGHT));
  return details.includes("program") &&
    program.some((line) => /commit|crash/.test(line) || details.includes("auto-commit")) &&
    room >= ROWS.min
    ? room
    : 0;
}

export const excerptHeight = (picture: Picture): number =>
  rowsOf(picture) && FRAME_HEIGHT + rowsOf(picture) * ROW_HEIGHT;

export function excerpt(picture: Picture): TemplateResult | typeof nothing {
  const { scene, program = [], text, labelOf } = picture;
  const room = rowsOf(picture);
  const client = application(scene);
  if (!client || room === 0) return nothing;
  // What follows a restart repeats what precedes it.
  const restart = program.findIndex((line) => line.startsWith("restart"));
  const lines = program
    .map((line, number) => ({ line, number }))
    .filter(
      ({ line, number }) =>
        (restart < 0 || number <= restart) && (!BOOKKEEPING.test(line) || fillsBlock(program, number)),
    );
  const crashLine = picture.crashLine ?? (client.status === "crashed" ? client.line : undefined);
  const current = lines.findLastIndex(({ number }) => number <= (crashLine ?? client.line ?? -1));
  const columns = Math.floor((picture.layout.stripWidth + picture.layout.nameWidth) / CHARACTER);
  // Four spaces for each level become two.
  const isDeep = !program.some((line) => /^ {2}\S/.test(line));
  const wrapped = lines.map(({ line }) => wrap(isDeep ? line.replace(/^( +)\1/, "$1") : line, columns));
  const deciding =
    crashLine === undefined ? [] : lines.flatMap(({ line }, index) => (DECIDING.test(line) ? index : []));
  const shown = linesInView(wrapped, Math.max(0, current), deciding, room);
  const emptyRows = Math.max(0, Math.min(room, wrapped.flat().length) - shown.flatMap((at) => wrapped[at]).length);
  const mark = crashLine === undefined ? "now" : "now crash";
  const line = (at: number, index: number): TemplateResult =>
    html`<pre class="${at === current ? mark : ""} ${index > 0 && !shown.includes(at - 1) ? "after-gap" : ""}">
${wrapped[at]?.map((row, index) => html`${index > 0 ? html`<br />` : nothing}${row}`)}</pre>`;
  const name = labelOf(client.name);
  return html`<div class="excerpt">
    <p class="note">${fixSpacing(crashLine === undefined ? text.codeOf(name) : text.crashOf(name))}</p>
    ${shown.map(line)}
    <svg width="1" height=${emptyRows * ROW_HEIGHT} aria-hidden="true"></svg>
  </div>`;
}

/** In their order: the current line, the `deciding` ones that fit, and then the current one's neighbours. */
function linesInView(wrapped: string[][], current: number, deciding: number[], room: number): number[] {
  const shown = new Set([current]);
  const add = (at: number): boolean => {
    const fits = at in wrapped && [...new Set([...shown, at])].flatMap((one) => wrapped[one]).length <= room;
    if (fits) shown.add(at);
    return fits;
  };
  deciding.toSorted((one, other) => Math.abs(one - current) - Math.abs(other - current)).forEach(add);
  for (let tries = room, first = current, last = current; tries > 0; tries--) {
    if (add(first - 1)) first--;
    if (add(last + 1)) last++;
  }
  return [...shown].sort((one, other) => one - other);
}

/** After a space or a parenthesis, or before a member's dot. */
function wrap(line: string, columns: number): string[] {
  const indent = " ".repeat(Math.max(0, line.search(/\S/)) + 2);
  const rows = [""];
  for (const part of line.split(/(?<=\S |\((?!\)))|(?=\.[a-z])/)) {
    const row = rows.pop() ?? "";
    rows.push(...(row && columnsOf((row + part).trimEnd()) > columns ? [row, indent + part] : [row + part]));
  }
  return rows;
}

/** Whether this is the first line of a block that has only bookkeeping. Without it, the block would look empty. */
function fillsBlock(program: string[], number: number): boolean {
  const indent = (line = ""): number => line.search(/\S/);
  const head = program[number - 1] ?? "";
  const next = program.slice(number).find((line) => !BOOKKEEPING.test(line));
  return /[:：]$/.test(head) && !BOOKKEEPING.test(head) && indent(next) <= indent(head);
}
