// Illustrates compression in the Chart tab. It shows the last records of the first log, and marks the text that repeats
// earlier text of the same batch. A codec can replace such text by a reference.

import { html, nothing, type TemplateResult } from "lit";

import type { Scene } from "../../engine/index.js";
import type { ClusterMessages } from "../../messages/cluster.js";

/** How many records are shown at most. */
const RECORDS = 3;
/** The shortest match of LZ4 and Snappy. */
const MATCH_MIN = 4;

/** Marks the parts of `value` that also occur in `earlier`. */
function marked(value: string, earlier: string): unknown[] {
  const parts: unknown[] = [];
  let rest = value;
  while (rest) {
    // Find the longest prefix of the remaining text that occurs in `earlier`.
    let length = 0;
    while (length < rest.length && earlier.includes(rest.slice(0, length + 1))) length++;

    const isMatch = length >= MATCH_MIN;
    const [firstCharacter = ""] = rest;
    const part = isMatch ? rest.slice(0, length) : firstCharacter;
    parts.push(isMatch ? html`<mark>${part}</mark>` : part);
    rest = rest.slice(part.length);
  }
  return parts;
}

export function repeatedText({ partitions }: Scene, text: ClusterMessages): TemplateResult {
  const cells = partitions[0]?.replicas[0]?.cells ?? [];
  const batch = cells.at(-1)?.batch;
  const inLastBatch = cells.slice(-RECORDS).filter((cell) => cell?.batch?.baseOffset === batch?.baseOffset);
  const values = inLastBatch.flatMap((cell) => (cell?.value ? [cell.value] : []));
  const lines = values.map((value, index) => html`<code>${marked(value, values.slice(0, index).join("\n"))}</code>`);

  return html`<div class="repeated-text">
    <p>${lines}</p>
    <p>
      ${batch && text.batchOf(batch.count)}
      ${values.length > 1 ? html`<span><mark>${text.repeatedText}</mark>${text.storedOnce}</span>` : nothing}
    </p>
  </div>`;
}
