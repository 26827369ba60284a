// Draws a few lines of a consumer's program below the logs, with the current line marked. It is for lessons about the
// order of processing and committing.
//
// A line of the program can wrap into several rows. The excerpt has a fixed number of rows, and is made in three steps:
//
// 1. `relevantLines` drops the lines that say nothing about processing or committing.
// 2. `wrapLines` divides each remaining line into rows.
// 3. `linesInView` selects the lines around the current one that fit.
//
// A `programIndex` counts the lines of the whole program. Every other index of a line counts the relevant lines.

import { html, nothing, type TemplateResult } from "lit";

import type { ClientView, Scene } from "../../engine/index.js";
import { fixSpacing } from "../../messages/client-labels.js";
import type { Picture } from "./cluster-view.js";
import { columnsOf } from "./labels.js";

/** These sizes, in pixels, follow cluster.css.ts. */
const ROW_HEIGHT = 16;
const FRAME_HEIGHT = 44;
const CHARACTER_WIDTH = 7.05;
const ROWS = { min: 4, max: 11 };
/**
 * Matches comments, and lines that only coordinate the experiment. It also matches the line that builds an offset for a
 * commit, because that names the leader epoch, which only later lessons explain.
 */
const BOOKKEEPING = /^\s*(#|\/\/|$|reach |wait |use |subscribe|print |var \w+ = new OffsetAndMetadata\()/;
/**
 * Matches the lines that process a record or commit offsets. Their order decides whether a crash loses or repeats
 * records.
 */
const DECIDING = /\b(commit\w*|handle)\b(?![."])|\bdb\.(insert|put|update)/;
/** Matches where a line may wrap: after a space or an opening parenthesis, or before a member's dot. */
const WRAP_POINT = /(?<=\S |\((?!\)))|(?=\.[a-z])/;

interface Line {
  code: string;
  programIndex: number;
}

/** The client whose program is quoted: the only one that processes records, provided that it is in a group. */
export function application({ clients }: Scene): ClientView | undefined {
  const found = clients.filter(({ processed }) => processed !== undefined);
  return found.length === 1 && found[0]?.group !== undefined ? found[0] : undefined;
}

/** How many rows the excerpt has room for, or 0 if there is no excerpt. A long line takes several rows. */
function rowCapacity({ layout, details, program = [] }: Picture): number {
  // With auto-commit, a program commits without a line that says so. Any program that is not empty then qualifies.
  const isAboutCommits = program.some((code) => /commit|crash/.test(code) || details.includes("auto-commit"));
  if (!details.includes("program") || !isAboutCommits) return 0;

  const rows = Math.min(ROWS.max, Math.floor((layout.spare - FRAME_HEIGHT) / ROW_HEIGHT));
  return rows >= ROWS.min ? rows : 0;
}

export function excerptHeight(picture: Picture): number {
  const rows = rowCapacity(picture);
  return rows > 0 ? FRAME_HEIGHT + rows * ROW_HEIGHT : 0;
}

/** The lines of a program that are worth showing. */
function relevantLines(program: string[]): Line[] {
  // The lines after a restart repeat those before it, so they are left out.
  const restart = program.findIndex((code) => code.startsWith("restart"));
  const untilRestart = restart < 0 ? program : program.slice(0, restart + 1);

  return untilRestart
    .map((code, programIndex) => ({ code, programIndex }))
    .filter(({ code, programIndex }) => !BOOKKEEPING.test(code) || startsOmittedBlock(program, programIndex));
}

/** Wraps each line into rows. If the program is indented by four spaces, the indents are halved to save width. */
function wrapLines(lines: Line[], program: string[], { layout }: Picture): string[][] {
  const columns = Math.floor((layout.stripWidth + layout.nameWidth) / CHARACTER_WIDTH);
  const indentsByTwo = program.some((code) => /^ {2}\S/.test(code));
  const halveIndent = (code: string): string => code.replace(/^( +)\1/, "$1");
  return lines.map(({ code }) => wrap(indentsByTwo ? code : halveIndent(code), columns));
}

export function excerpt(picture: Picture): TemplateResult | typeof nothing {
  const { scene, program = [], text, labelOf } = picture;
  const room = rowCapacity(picture);
  const client = application(scene);
  if (!client || room === 0) return nothing;

  const lines = relevantLines(program);
  const wrapped = wrapLines(lines, program, picture);
  const crashLine = picture.crashLine ?? (client.status === "crashed" && !client.wasLeftOpen ? client.line : undefined);
  const hasCrashed = crashLine !== undefined;

  // If the program is at an omitted line, the relevant line before that one is marked. `current` is -1 if there is
  // no line to mark, and the excerpt then begins at the first line.
  const reached = crashLine ?? client.line;
  const current = lines.findLastIndex(({ programIndex }) => reached !== undefined && programIndex <= reached);
  const deciding = hasCrashed ? lines.flatMap(({ code }, index) => (DECIDING.test(code) ? index : [])) : [];
  const shown = linesInView(wrapped, Math.max(0, current), deciding, room);

  // The excerpt has the same height whichever lines are in view.
  const emptyRows = Math.max(0, Math.min(room, wrapped.flat().length) - rowCount(wrapped, shown));

  const mark = hasCrashed ? "now crash" : "now";
  const drawLine = (line: number, position: number): TemplateResult => {
    const followsGap = position > 0 && !shown.includes(line - 1);
    const rows = wrapped[line]?.map((row, index) => html`${index > 0 ? html`<br />` : nothing}${row}`);
    return html`<pre class="${line === current ? mark : ""} ${followsGap ? "after-gap" : ""}">${rows}</pre>`;
  };

  const name = labelOf(client.name);
  return html`<div class="excerpt">
    <p class="note">${fixSpacing(hasCrashed ? text.crashOf(name) : text.codeOf(name))}</p>
    ${shown.map(drawLine)}
    <svg width="1" height=${emptyRows * ROW_HEIGHT} aria-hidden="true"></svg>
  </div>`;
}

const rowCount = (wrapped: string[][], lines: number[]): number => lines.flatMap((line) => wrapped[line]).length;

/**
 * Selects the lines that fit into `room` rows, and returns their indexes in order. The current line has priority, then
 * the `deciding` lines, and then the current line's neighbours.
 */
function linesInView(wrapped: string[][], current: number, deciding: number[], room: number): number[] {
  const shown = new Set([current]);
  const fits = (line: number): boolean => {
    const exists = line in wrapped;
    return exists && rowCount(wrapped, [...new Set([...shown, line])]) <= room;
  };

  const nearestFirst = deciding.toSorted((a, b) => Math.abs(a - current) - Math.abs(b - current));
  for (const line of nearestFirst) {
    if (fits(line)) shown.add(line);
  }

  // The range around the current line grows upwards and downwards in turn.
  let above = current - 1;
  let below = current + 1;
  for (let round = 0; round < room; round++) {
    if (fits(above)) {
      shown.add(above);
      above--;
    }
    if (fits(below)) {
      shown.add(below);
      below++;
    }
  }
  return [...shown].sort((a, b) => a - b);
}

/** Divides a line into rows. Each further row is indented by two more spaces than the line. */
function wrap(line: string, columns: number): string[] {
  const indent = " ".repeat(Math.max(0, line.search(/\S/)) + 2);
  const rows: string[] = [];
  let row = "";
  for (const part of line.split(WRAP_POINT)) {
    if (row && columnsOf((row + part).trimEnd()) > columns) {
      rows.push(row);
      row = indent;
    }
    row += part;
  }
  return [...rows, row];
}

/**
 * Whether a line is the first in a block whose lines would all be omitted as bookkeeping. The block's header is the
 * line before it, and ends in a colon. Such a first line is kept, because the block would look empty otherwise.
 */
function startsOmittedBlock(program: string[], programIndex: number): boolean {
  const indent = (code = ""): number => code.search(/\S/);
  const header = program[programIndex - 1] ?? "";
  const opensBlock = /[:：]$/.test(header) && !BOOKKEEPING.test(header);

  const nextShown = program.slice(programIndex).find((code) => !BOOKKEEPING.test(code));
  const isNextOutsideBlock = indent(nextShown) <= indent(header);
  return opensBlock && isNextOutsideBlock;
}
