// The cluster view: producers, brokers and consumers from left to right, or from top to bottom on a narrow screen.
// A pure function of the scene, so the book can render it at build time.

import { html, nothing, type TemplateResult } from "lit";

import { fixSpacing, type LabelOf } from "../../client-labels.js";
import type { ClientView, LessonInfo, Scene } from "../../engine/index.js";
import type { ClusterMessages } from "../../messages/cluster.js";
import { boundariesOf } from "./boundaries.js";
import { brokers } from "./brokers.js";
import { memberTone, type Card } from "./card.js";
import { consumers, listsOf, producers } from "./clients.js";
import { backlogOf } from "./cursors.js";
import { excerpt, excerptHeight } from "./excerpt.js";
import { moveFocus } from "./focus.js";
import { consumes } from "./labels.js";
import { CLIENTS_WITH_ROOM, hasWorkers, isTile, type Layout } from "./layout.js";
import { shares } from "./load-shares.js";
import { cellState, leaderLogEnd, MARKER_SYMBOLS, sequenceOf } from "./log-strip.js";

export interface Picture {
  scene: Scene;
  layout: Layout;
  cells: LessonInfo["cells"];
  details: LessonInfo["details"];
  /** The keys that have a colour, in its order. */
  keys: string[];
  text: ClusterMessages;
  labelOf: LabelOf;
  /** The scene's instant. */
  us: number;
  /** The program of the scene's one application, if it has one. */
  program?: string[];
  /** The cards whose click plays the next step, and what that does. */
  action?: { cards: string[]; label: string } | undefined;
  /** The controls that the playground adds to the cards. */
  live?: {
    openMenu(card: Card): (event: Event) => void;
    clientControls(client: ClientView): unknown;
    /** Replaces the lists of records, unless it returns undefined. */
    clientBody: ((client: ClientView, picture: Picture) => TemplateResult | undefined) | undefined;
  };
}

export function clusterView(picture: Picture): TemplateResult {
  const { scene, layout, text } = picture;
  // Real clients that have disconnected would push the active ones out of view.
  const disconnected = scene.clients.filter(({ real, status }) => real && status === "closed");
  const clients = [...scene.clients.filter((client) => !disconnected.includes(client)), ...disconnected];
  const left = clients.filter(({ role }) => !consumes(role));
  const right = clients.filter(({ role }) => consumes(role));
  const hasRight = right.length > 0 || scene.database.length > 0;
  // The playground's cards have controls, and it has less height than a lesson.
  const isCrowded = right.length > (picture.live ? 1 : CLIENTS_WITH_ROOM) || hasWorkers(scene);
  return html`<div
    class="cluster ${layout.density}"
    role="group"
    tabindex="0"
    aria-label=${text.label}
    @keydown=${moveFocus}
  >
    <svg class="space" width="1" height=${layout.height + excerptHeight(picture)} aria-hidden="true"></svg>
    <div class="drawing">
      <div class="flow">
        ${left.length > 0 ? html`<div class="side producers ${hasRight ? "" : "alone"}">${producers(left, picture)}</div>` : nothing}
        <div class="brokers">${brokers(picture)} ${excerpt(picture)}</div>
        ${hasRight ? html`<div class="side consumers ${left.length > 0 ? "" : "alone"} ${isCrowded ? "crowded" : ""}">${consumers(right, picture)}</div>` : nothing}
      </div>
      ${legend(picture)}
    </div>
  </div>`;
}

/** Explains only what is in the picture now. */
function legend(picture: Picture): TemplateResult {
  const { scene, layout, text } = picture;
  const logs = scene.partitions.flatMap((partition) =>
    partition.replicas
      .filter((replica) => !isTile(partition, replica, layout))
      .map((replica) => ({ partition, replica })),
  );
  const inLogs = logs.flatMap(({ partition, replica }) =>
    replica.cells.map((record) => record && cellState(record, partition, replica, scene)),
  );
  const inClients = scene.clients
    .flatMap(listsOf)
    .flatMap(([, { items }]) => items.map((item) => ("record" in item ? item.record.mark : item.mark)));
  const isBehind = logs.some(({ partition, replica }) => replica.logEnd < leaderLogEnd(partition));
  const missing = isBehind ? (["missing"] as const) : [];
  const states = new Set([...inLogs, ...inClients, ...missing].filter((state) => state !== undefined));
  const unlabelled = layout.labelLines > 0 ? [] : logs;
  const bars = unlabelled.flatMap(({ partition, replica }) => boundariesOf(partition, replica, picture));
  const readers = new Set(logs.flatMap(({ partition }) => partition.positions ?? []).map(({ client }) => client));
  const [reader] = readers.size === 1 ? scene.clients.filter(({ name }) => readers.has(name)) : [];
  const hasSequences = logs.some(({ replica }) => replica.cells.some((cell) => cell && sequenceOf(cell, picture)));
  return html`<p class="legend">
    ${shares?.legend(picture)} ${layout.tiles ? html`<span>${text.tileLegend}</span>` : nothing}
    ${layout.followerTiles ? html`<span>${text.followerLegend}</span>` : nothing}
    ${[...states].map(
      (state) =>
        html`<span
          ><i class="chip ${state}" aria-hidden="true">${MARKER_SYMBOLS[state] ?? ""}</i>${text.marks[state]}</span
        >`,
    )}
    ${[...new Set(bars.map(({ kind }) => kind))].map((kind) => html`<span><i class="bar ${kind}"></i>${text[kind]}</span>`)}
    ${readers.size > 0 ? html`<span><i class="cursor ${reader ? memberTone(reader, scene) : ""}" aria-hidden="true">▼</i>${fixSpacing(text.position(reader && picture.labelOf(reader.name)))}</span>` : nothing}
    ${logs.some(({ partition, replica }) => backlogOf(partition, replica, picture)) ? html`<span><i class="backlog"></i>${text.backlog}</span>` : nothing}
    ${hasSequences ? html`<span><b>#</b>${text.sequenceLegend}</span>` : nothing}
    ${scene.voters ? html`<span>${text.metadataLegend}</span>` : nothing}
  </p>`;
}
