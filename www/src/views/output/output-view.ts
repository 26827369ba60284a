// What the programs have printed, as a table.

import { css, html, type TemplateResult } from "lit";

import { elapsed } from "../../basics/format.js";
import type { Scene } from "../../engine/index.js";
import { labelWithName, type LabelOf } from "../../messages/client-labels.js";
import type { LabMessages } from "../../messages/lab.js";

/**
 * Draws the output, with the new lines highlighted. If a lesson's step names `lines`, which count from 1, those are
 * highlighted, and the output ends with the last of them. Otherwise the lines printed after `sinceUs` are highlighted.
 *
 * A note below the table gives the label of each client whose name occurs in the output.
 */
export function outputView(
  { output: all, clients }: Scene,
  { sinceUs, lines }: { sinceUs: number; lines: number[] | undefined },
  text: LabMessages,
  labelOf: LabelOf,
): TemplateResult {
  const output = lines ? all.slice(0, Math.max(...lines)) : all;
  const rows = output.map(({ us, text: line }, index) => {
    const isNew = lines ? lines.includes(index + 1) : us > sinceUs;
    return html`<tr class=${isNew ? "new" : ""}>
      <td>${elapsed(us)}</td>
      <td>${line}</td>
    </tr>`;
  });

  const isPrinted = (name: string): boolean => {
    const word = new RegExp(`(?<!\\w)${RegExp.escape(name)}(?!\\w)`);
    return output.some((line) => word.test(line.text));
  };
  const labeled = clients.filter(({ name }) => labelOf(name) !== name && isPrinted(name));
  const labels = labeled.map(({ name }) => labelWithName(name, labelOf)).join(" · ");

  return html`<div class="output" tabindex="0" role="group" aria-label=${text.tabs.output}>
    <div>
      <table>
        <thead>
          <tr>
            <th>${text.output.time}</th>
            <th>${text.output.line}</th>
          </tr>
        </thead>
        <tbody>
          ${rows}
        </tbody>
      </table>
      <p>${output.length === 0 ? text.output.empty : labels}</p>
    </div>
  </div>`;
}

export const outputStyles = css`
  /* A reversed column starts scrolled to its end. */
  .output {
    display: flex;
    flex-direction: column-reverse;
    height: 100%;
    padding-inline: 14px;
    overflow: auto;
    scrollbar-width: thin;
    outline-offset: -2px;
  }
  .output > div {
    margin-bottom: auto;
  }
  .output table {
    width: 100%;
    border-collapse: collapse;
    font: 13px/1.4 var(--_mono);
  }
  .output th {
    padding: 10px 8px 4px;
    color: var(--_soft);
    font: 12px var(--_sans);
    text-align: start;
  }
  .output td {
    padding: 3px 8px;
    border-top: 1px solid var(--_line);
    vertical-align: baseline;
    overflow-wrap: anywhere;
  }
  .output :is(td, th):first-child {
    width: 11ch;
    color: var(--_soft);
    font-size: 12px;
    text-align: end;
    white-space: nowrap;
  }
  .output .new {
    background: var(--_mark);
  }
  .output p {
    margin: 8px;
    color: var(--_soft);
  }
`;
