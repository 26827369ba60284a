// The cluster view: producers, brokers and consumers from left to right, or from top to bottom on a narrow screen.
// A pure function of the scene, so the book can render it at build time.

import { html, nothing, type TemplateResult } from "lit";

import type { CellText, ClientView, CodeView, Scene } from "../../engine/index.js";
import type { ClusterMessages } from "../../messages/cluster.js";
import { boundariesOf } from "./boundaries.js";
import { brokers } from "./brokers.js";
import { consumers, listsOf, producers } from "./clients.js";
import { moveFocus } from "./focus.js";
import type { Layout } from "./layout.js";
import { cellState, MARKER_SYMBOLS } from "./log-strip.js";

export interface Picture {
  scene: Scene;
  layout: Layout;
  cells: CellText;
  text: ClusterMessages;
  /** The program of the scene's one application, if it has one. */
  code: CodeView | undefined;
}

const CODE_LINE = 17;
const CODE_PADDING = 24;
const CODE_LINES = { min: 4, max: 9 };

/** The client whose order of calls is the lesson: the only one that processes records. */
export function application({ clients }: Scene): ClientView | undefined {
  const found = clients.filter(({ processed }) => processed !== undefined);
  return found.length === 1 ? found[0] : undefined;
}

export function clusterView(picture: Picture): TemplateResult {
  const { scene, layout, text } = picture;
  const left = scene.clients.filter(({ role }) => role !== "consumer");
  const right = scene.clients.filter(({ role }) => role === "consumer");
  const hasRight = right.length > 0 || scene.database.length > 0;
  return html`<div
    class="cluster ${layout.density}"
    role="group"
    tabindex="0"
    aria-label=${text.label}
    @keydown=${moveFocus}
  >
    <div class="flow">
      ${left.length > 0 ? html`<div class="side producers ${hasRight ? "" : "alone"}">${producers(left, picture)}</div>` : nothing}
      <div class="brokers">${brokers(picture)} ${codeExcerpt(picture)}</div>
      ${hasRight ? html`<div class="side consumers ${left.length > 0 ? "" : "alone"}">${consumers(right, picture)}</div>` : nothing}
    </div>
    ${legend(picture)}
  </div>`;
}

/** The lines around the application's current one, where the logs leave room for them. */
function codeExcerpt({ scene, layout, code, text }: Picture): TemplateResult | typeof nothing {
  const count = Math.min(CODE_LINES.max, Math.floor((layout.spare - CODE_PADDING) / CODE_LINE));
  const client = application(scene);
  if (!code?.java || !client || count < CODE_LINES.min) return nothing;
  const { lines, lineOf } = code.java;
  const current = client.line === undefined ? -1 : (lineOf[client.line] ?? -1);
  const centre = current >= 0 ? current : client.status === "idle" ? (lineOf[0] ?? 0) : lines.length;
  const first = Math.max(0, Math.min(centre - Math.floor(count / 2), lines.length - count));
  return html`<div class="excerpt" role="group" aria-label=${text.codeOf(client.name)}>
    ${lines.slice(first, first + count).map((line, at) => html`<pre class=${first + at === current ? "now" : ""}>${line}</pre>`)}
  </div>`;
}

/** Explains only what is in the picture now. */
function legend({ scene, layout, text }: Picture): TemplateResult {
  const logs = scene.partitions.flatMap((partition) => partition.replicas.map((replica) => ({ partition, replica })));
  const inLogs = logs.flatMap(({ partition, replica }) =>
    replica.cells.map((record) => record && cellState(record, partition, replica)),
  );
  const inClients = scene.clients
    .flatMap(listsOf)
    .flatMap(([, { items }]) => items.map((item) => ("record" in item ? item.record.mark : item.mark)));
  const states = new Set([...inLogs, ...inClients].filter((state) => state !== undefined));
  const unlabelled = layout.labelLines > 0 ? [] : logs;
  const bars = unlabelled.flatMap(({ partition, replica }) => boundariesOf(partition, replica, scene.groups, text));
  return html`<p class="legend">
    ${[...states].map(
      (state) =>
        html`<span
          ><i class="chip ${state}" aria-hidden="true">${MARKER_SYMBOLS[state] ?? ""}</i>${text.marks[state]}</span
        >`,
    )}
    ${[...new Set(bars.map(({ kind }) => kind))].map((kind) => html`<span><i class="bar ${kind}"></i>${text[kind]}</span>`)}
  </p>`;
}
