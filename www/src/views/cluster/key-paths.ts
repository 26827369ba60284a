// Draws on a producer's card how each key selects a partition: the key, the partitioner's rule and the result.

import { html, nothing, type TemplateResult } from "lit";

import type { ClientView, KeyRule } from "../../engine/index.js";
import type { Picture } from "./cluster-view.js";
import { keyClass } from "./keys.js";
import { shortLabel } from "./labels.js";
import { shape } from "./shapes.js";

function ruleText(rule: KeyRule, { text: { keyRules } }: Picture): TemplateResult | string {
  if (rule.kind === "hash") return html`hash <span class="hash">${rule.hash}</span> % ${rule.count}`;
  return rule.kind === "hash-over" ? keyRules.hashOver(rule.partitions.join(", ")) : keyRules[rule.kind];
}

export function keyPaths({ name, keyPaths }: ClientView, picture: Picture): TemplateResult | typeof nothing {
  if (!keyPaths) return nothing;
  return html`<div class="key-paths">
    <p class="note">${picture.text.keyToPartition}</p>
    ${keyPaths.map(
      ({ key, rule, partition }, index) =>
        html`<p class="key-path" data-shape=${shape.rule(name, index)}>
          <i class="key ${keyClass({ key }, picture)}">${shortLabel({ key }, "key")}</i>
          <span>${ruleText(rule, picture)}</span> <b>→ ${partition.partition}</b>
        </p>`,
    )}
  </div>`;
}
