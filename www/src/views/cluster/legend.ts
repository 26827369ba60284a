// The legend of the cluster view. It has an entry for each symbol on the logs and on the clients' cards.
//
// A log is drawn as a row of cells, one for each record, or as a tile, which shows no records. A boundary is a vertical
// bar on a log, such as the high watermark. A cursor marks a consumer's position, and the backlog is the shaded range
// that it has yet to read. `shares` is shares.ts, or undefined until that has been loaded.

import { html, nothing, type TemplateResult } from "lit";

import type { PartitionView, RecordView, ReplicaView } from "../../engine/index.js";
import { fixSpacing } from "../../messages/client-labels.js";
import { boundariesOf } from "./boundaries.js";
import { listsOf } from "./clients.js";
import type { Picture } from "./cluster-view.js";
import { backlogsOf, hasLag } from "./cursors.js";
import { keyClass, keyLabel } from "./keys.js";
import { isTile } from "./layout.js";
import { shares } from "./load-shares.js";
import { cellState, leaderLogEnd, markText, MARKER_SYMBOLS, sequenceOf } from "./log-strip.js";
import { memberTone } from "./tones.js";

interface Log {
  partition: PartitionView;
  replica: ReplicaView;
}

/** Explains only what is in the picture now. */
export function legend(picture: Picture): TemplateResult {
  const { scene, layout, text } = picture;
  const logs = scene.partitions
    .flatMap((partition) => partition.replicas.map((replica) => ({ partition, replica })))
    .filter(({ partition, replica }) => !isTile(partition, replica, layout));
  // A column without a record has an undefined cell, which the inner `flatMap` drops.
  const cells = logs.flatMap(({ replica }) => replica.cells.flatMap((cell) => cell ?? []));
  const hasSequences = cells.some((cell) => sequenceOf(cell, picture));

  return html`<p class="legend" data-part="legend">
    ${shares?.legend(picture)} ${layout.tiles ? html`<span>${text.tileLegend}</span>` : nothing}
    ${layout.followerTiles ? html`<span>${text.followerLegend}</span>` : nothing} ${stateEntries(logs, picture)}
    ${boundaryEntries(logs, picture)} ${cursorEntry(logs, picture)} ${backlogEntry(logs, picture)}
    ${keyEntry(cells, picture)} ${hasSequences ? html`<span><b>#</b>${text.sequenceLegend}</span>` : nothing}
    ${electionRules(picture).map((rule) => html`<span>${rule}</span>`)}
    ${scene.voters ? html`<span>${text.metadataLegend}</span>` : nothing}
  </p>`;
}

/** An entry for each state of a record, in a log or in a client. */
function stateEntries(logs: Log[], picture: Picture): TemplateResult[] {
  const inLogs = logs.flatMap(({ partition, replica }) =>
    replica.cells.map((record) => record && cellState(record, partition, replica, picture)),
  );
  const inClients = picture.scene.clients
    .flatMap(listsOf)
    .flatMap(([, { items }]) => items.map((item) => ("record" in item ? item.record.mark : item.mark)));
  const isAnyBehind = logs.some(({ partition, replica }) => replica.logEnd < leaderLogEnd(partition));
  const missing = isAnyBehind ? (["missing"] as const) : [];

  const states = new Set([...inLogs, ...inClients, ...missing].filter((state) => state !== undefined));
  return [...states].map((state) => {
    const symbol = MARKER_SYMBOLS[state] ?? "";
    return html`<span><i class="chip ${state}" aria-hidden="true">${symbol}</i>${markText(state, picture)}</span>`;
  });
}

/** An entry for each kind of bar, unless the bars have labels. */
function boundaryEntries(logs: Log[], picture: Picture): TemplateResult[] {
  if (picture.layout.labelLines > 0) return [];

  const bars = logs.flatMap(({ partition, replica }) => boundariesOf(partition, replica, picture));
  const kinds = new Set(bars.filter(({ isHidden }) => !isHidden).map(({ kind }) => kind));
  return [...kinds].map((kind) => html`<span><i class="bar ${kind}"></i>${picture.text[kind]}</span>`);
}

function cursorEntry(logs: Log[], { scene, text, labelOf }: Picture): TemplateResult | typeof nothing {
  const readers = new Set(logs.flatMap(({ partition }) => partition.positions ?? []).map(({ client }) => client));
  if (readers.size === 0) return nothing;

  const onlyReader = readers.size === 1 ? scene.clients.find(({ name }) => readers.has(name)) : undefined;
  const tone = onlyReader ? memberTone(onlyReader, scene) : "";
  const label = fixSpacing(text.position(onlyReader && labelOf(onlyReader.name)));
  return html`<span><i class="cursor ${tone}" aria-hidden="true">▼</i>${label}</span>`;
}

function backlogEntry(logs: Log[], picture: Picture): TemplateResult | typeof nothing {
  const hasBacklog = logs.some(({ partition, replica }) => backlogsOf(partition, replica, picture).length > 0);
  if (!hasBacklog) return nothing;

  const { text } = picture;
  return html`<span><i class="backlog"></i>${hasLag(picture) ? text.lagLegend : text.backlog}</span>`;
}

function keyEntry(cells: RecordView[], picture: Picture): TemplateResult | typeof nothing {
  const { details, text } = picture;
  const example = cells.find((cell) => keyLabel(cell, details));
  if (!example) return nothing;

  return html`<span><i class="key ${keyClass(example, picture)}">${keyLabel(example, details)}</i>${text.key}</span>`;
}

/**
 * Notes that explain a leader election in a lesson: that the leader's log counts even if a follower's is longer, or
 * what the eligible leader replicas (ELR) are.
 */
function electionRules({ scene: { partitions, nodes }, details, text, live }: Picture): string[] {
  if (live || !details.includes("isr")) return [];

  // A leader that has recovered as the only member of the ISR may have a shorter log than another replica.
  const isLeaderBehind = partitions.some((partition) => {
    const { leader, isr, replicas } = partition;
    const hasRecoveredAlone = isr.length === 1 && nodes.some(({ id, recoveredFrom }) => id === leader && recoveredFrom);
    return hasRecoveredAlone && replicas.some(({ logEnd }) => logEnd > leaderLogEnd(partition));
  });
  if (isLeaderBehind) return [text.leaderDecides];

  return partitions.some(({ elr }) => elr.length > 0) ? [text.elrLegend] : [];
}
