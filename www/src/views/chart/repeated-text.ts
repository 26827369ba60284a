// The last records of the first log, with the text that a codec can replace by a reference to earlier text of the batch.

import { html, nothing, type TemplateResult } from "lit";

import type { Scene } from "../../engine/index.js";
import type { ClusterMessages } from "../../messages/cluster.js";

const RECORDS = 3;
/** The shortest match of LZ4 and Snappy. */
const MATCH_MIN = 4;

function marked(value: string, earlier: string): unknown[] {
  if (!value) return [];
  let length = 0;
  while (length < value.length && earlier.includes(value.slice(0, length + 1))) length++;
  const [first = ""] = value;
  const head = length < MATCH_MIN ? first : value.slice(0, length);
  return [length < MATCH_MIN ? head : html`<mark>${head}</mark>`, ...marked(value.slice(head.length), earlier)];
}

export function repeatedText({ partitions }: Scene, text: ClusterMessages): TemplateResult {
  const cells = partitions[0]?.replicas[0]?.cells ?? [];
  const batch = cells.at(-1)?.batch;
  const values = cells
    .slice(-RECORDS)
    .flatMap((cell) => (cell?.batch?.baseOffset === batch?.baseOffset && cell?.value) || []);
  return html`<div class="repeated-text">
    <p>${values.map((value, index) => html`<code>${marked(value, values.slice(0, index).join("\n"))}</code>`)}</p>
    <p>
      ${batch && text.batchOf(batch.count)}
      ${values.length > 1 ? html`<span><mark>${text.repeatedText}</mark>${text.storedOnce}</span>` : nothing}
    </p>
  </div>`;
}
