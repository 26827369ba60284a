// A terminal's lines, as the console and a page's code blocks show them.

import { css, html, type TemplateResult } from "lit";

import { withInlineCode } from "../dom/inline-code.js";
import type { TerminalView } from "../engine/index.js";
import type { Language } from "../messages/language.js";
import { playgroundMessages } from "../messages/playground.js";
import { tableAt } from "./terminal-tables.js";

type Line = TerminalView["lines"][number];

/** A row of a table that is aligned with spaces. */
const COLUMNS = /\S {2,}\S.* {2,}\S/;
/** What the tools print on stderr when all is well. */
const ROUTINE = /^(The consumer rebalance protocol|Processed a total|% (?!ERROR|Delivery))/;
/** A row of `Label: value` cells between tabs, as kafka-topics describes a partition. */
const LABELLED = /^\t?\w+: .*\t\w+: /;
/** A cell may wrap if it has more than `unwrapped` characters. With more than `name`, it is styled as an id. */
const CELL_LENGTH = { unwrapped: 8, name: 36 };

/** Draws a terminal's output. `run` is called with a command that the output offers, when the reader clicks it. */
export function terminalLines(lines: Line[], language: Language, run: (command: string) => void): TemplateResult[] {
  const drawn = [];
  let index = 0;
  while (index < lines.length) {
    const rows = tableAt(lines, index);
    const line = lines[index];
    if (line) drawn.push(rows ? table(rows) : terminalLine(line, language, run));
    index += rows?.length ?? 1;
  }
  return drawn;
}

function terminalLine(line: Line, language: Language, run: (command: string) => void): TemplateResult {
  const { kind } = line;
  const text = line.message?.[language] ?? line.text;
  if (kind === "offer")
    return html`<button class="offer" @click=${() => run(text)}>
      <b>${playgroundMessages[language].console.run}</b> <span>${text}</span>
    </button>`;
  if (kind === "hint") return html`<pre class="hint">${withInlineCode(text)}</pre>`;
  if (kind === "stdout" && LABELLED.test(text))
    return html`<pre class="stdout labelled">${text.split(/(?<=\t)/).map((cell) => html`<span>${cell}</span>`)}</pre>`;
  if (kind === "stderr") return html`<pre class="stderr ${ROUTINE.test(text) ? "routine" : ""}">${text}</pre>`;
  return html`<pre class="${kind} ${COLUMNS.test(text) ? "columns" : ""}">${text}</pre>`;
}

function cell(text: string): TemplateResult {
  const wraps = text.length > CELL_LENGTH.unwrapped && /\D/.test(text);
  const isId = text.length > CELL_LENGTH.name;
  return html`<td>${wraps ? html`<div class=${isId ? "id" : ""}>${text}</div>` : text}${" "}</td>`;
}

/** Draws a table whose cells wrap, so that it fits any width. Numbers and short names stay whole. */
function table([headings = [], ...rows]: string[][]): TemplateResult {
  return html`<table class="stdout">
    <tr>
      ${headings.map((heading) => html`<th>${heading}${" "}</th>`)}
    </tr>
    ${rows.map(
      (cells) =>
        html`<tr>
          ${cells.map(cell)}
        </tr>`,
    )}
  </table>`;
}

/** A terminal is dark in both themes. */
export const terminalStyles = css`
  .terminals,
  .screen {
    background: #131923;
    color: #dfe5ee;
    color-scheme: dark;
  }
  .screen {
    font: 12px/1.55 var(--_mono);
  }
  pre {
    margin: 0;
    font: inherit;
    white-space: pre-wrap;
    overflow-wrap: anywhere;
    min-height: 1.55em;
    tab-size: 8;
  }
  /* The stripes tell the rest of a long row from the next row. */
  pre.stdout:nth-child(even),
  tr:nth-child(even) {
    background: #1c2432;
  }
  /* All rows wrap at the same column, so a value stays below its heading. */
  .columns {
    white-space: break-spaces;
    line-break: anywhere;
  }
  .labelled {
    tab-size: 0;
  }
  .labelled span {
    display: inline-block;
    margin-right: 1.5ch;
  }
  table {
    border-collapse: collapse;
    font: inherit;
  }
  th,
  td {
    padding: 0 1ch 0 0;
    text-align: start;
    vertical-align: top;
  }
  th {
    color: #a8b3c4;
    font: 10px/1.3 var(--_mono);
    vertical-align: bottom;
  }
  td {
    white-space: nowrap;
  }
  td div {
    min-width: 6ch;
    max-width: 26ch;
    white-space: normal;
    overflow-wrap: anywhere;
  }
  td .id {
    min-width: 12ch;
  }
  .hint {
    color: #f2cf87;
  }
  .hint code,
  .summary code {
    padding: 0;
    background: none;
    color: #fff;
    font: inherit;
  }
  .read-only button.offer {
    display: none;
  }
  button.offer {
    display: flex;
    gap: 1ch;
    margin: 3px 0;
    padding: 3px 8px;
    border-color: #46536b;
    background: #1c2432;
    color: #dfe5ee;
    font: inherit;
    text-align: start;
  }
  .offer b {
    flex: none;
    color: #6ad6a8;
  }
  .offer span {
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }
  .command,
  .entry {
    color: #8fd0ff;
  }
  .command::before {
    content: "$ ";
  }
  .input::before {
    content: ">";
  }
  .stderr {
    color: #ffb0a8;
  }
  .routine {
    color: #a8b3c4;
  }
  .entry {
    display: flex;
    gap: 1ch;
  }
  /* A smaller font makes iOS zoom in on the field. */
  @media (pointer: coarse) {
    .entry {
      font-size: 16px;
    }
  }
`;

/** The output of one block or program. */
export const outputBoxStyles = css`
  .screen {
    margin-top: 6px;
    padding: 8px 12px;
    border-radius: 8px;
  }
  /* Reversed, so that it stays scrolled to the newest line. */
  .lines {
    display: flex;
    flex-direction: column-reverse;
    max-height: 360px;
    overflow: auto;
  }
  .screen p {
    margin: 0;
    color: #a8b3c4;
  }
`;
