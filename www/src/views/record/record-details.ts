// One record: what it holds, where it is, and the chain of events behind its state.

import { html, nothing, type TemplateResult } from "lit";

import { partitionName } from "../../basics/partition-name.js";
import type { BatchView, RecordView, Scene, Why } from "../../engine/index.js";
import { clientLabels } from "../../messages/client-labels.js";
import { clusterMessages } from "../../messages/cluster.js";
import type { Language } from "../../messages/language.js";
import { recordMessages } from "../../messages/record.js";
import { shareMessages } from "../../messages/shares.js";
import type { RunState } from "../../run/run-state.js";
import { isMarker, recordLabel, shortLabel } from "../cluster/labels.js";
import { rangeAt, stateText } from "../cluster/shares.js";
import { command } from "../commands.js";
import "../why/why-chain.js";

/** A term and its value, or nothing if there is no value. */
function row(term: string, value: unknown): TemplateResult | typeof nothing {
  if (!value) return nothing;
  return html`<dt>${term}</dt>
    <dd>${value}</dd>`;
}

export function recordDetails(
  record: RecordView,
  why: Why,
  scene: Scene,
  { timeline, position }: RunState,
  language: Language,
): TemplateResult {
  const text = recordMessages[language];
  const { key, partition, offset, mark, batch } = record;
  const label = recordLabel(record, "value");
  const markLabel = mark ? html`<span class="mark">${clusterMessages[language].marks[mark]}</span>` : nothing;

  const chain = html`<step-why
    .language=${language}
    .why=${why}
    .timeline=${timeline}
    .label=${label.startsWith("{") ? shortLabel(record, "value", scene) : label}
    .event=${position.event}
  ></step-why>`;

  const name = partition && partitionName(partition);
  const isInLog = name && offset !== undefined && offset >= 0;
  const shares = scene.partitions.find((candidate) => partitionName(candidate) === name)?.shares ?? [];
  const shareRows = shares.map((share) => {
    const range = rangeAt(share, offset);
    const state = range && stateText(range, position.us, clientLabels(timeline.lanes, language), language);
    return row(shareMessages[language].group(share.group), state);
  });

  return html`<h3><code>${label}</code> ${markLabel}</h3>
    ${why.steps.length > 0 ? chain : nothing}
    <dl class="properties">
      ${isMarker(record) ? nothing : row(text.key, key ?? "null")}
      ${isInLog ? row(text.position, text.offsetIn(offset, name)) : nothing} ${shareRows}
      ${batch ? row(text.batch, batchValue(batch, name, language)) : nothing}
      ${batch && batch.producerId >= 0 ? row(text.producer, producerValue(batch, language)) : nothing}
    </dl>`;
}

function batchValue(batch: BatchView, partition: string | undefined, language: Language): TemplateResult {
  const text = recordMessages[language];
  const facts = [text.batchSize(batch.count, batch.bytes)];
  if (batch.codec && batch.codec !== "none") facts.push(batch.codec);
  facts.push(clusterMessages[language].leaderEpoch(batch.leaderEpoch));

  const showBytes = ({ currentTarget }: Event): void => {
    if (currentTarget && partition)
      command(currentTarget, { do: "open", details: { show: "batch", partition, batch } });
  };
  return html`${facts.join(" · ")} <button class="link" @click=${showBytes}>${text.bytes}</button>`;
}

function producerValue({ producerId, producerEpoch, sequence }: BatchView, language: Language): string {
  const producer = clusterMessages[language].producerEpoch(producerId, producerEpoch);
  return sequence >= 0 ? `${producer} · ${recordMessages[language].sequence(sequence)}` : producer;
}
