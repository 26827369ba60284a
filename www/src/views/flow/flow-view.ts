// An application from left to right: producers, topics, and groups with their members folded.

import { LitElement, html, nothing, svg, type TemplateResult } from "lit";
import { property, state } from "lit/decorators.js";
import { repeat } from "lit/directives/repeat.js";

import { grouped } from "../../basics/format.js";
import { sum } from "../../basics/sum.js";
import { customElement } from "../../dom/custom-element.js";
import { shortName } from "../../dom/short-name.js";
import { shared } from "../../dom/theme.js";
import type { Flow, FlowClients, FlowLink, FlowTopic } from "../../engine/index.js";
import { applicationMessages } from "../../messages/application.js";
import { clusterMessages } from "../../messages/cluster.js";
import type { Language } from "../../messages/language.js";
import { pill } from "../cluster/card.js";
import { clusterStyles } from "../cluster/cluster.css.js";
import { requests } from "../playground-commands.js";
import { flowStyles } from "./flow.css.js";
import { columnsOf, isSameNode, type NodeId } from "./graph.js";

/** Enough for `-repartition` or `-retry-1000`. */
const NAME_END_CHARACTERS = 12;
const SETTLED_STATES: FlowClients["state"][] = [undefined, "Stable", "Empty", "Dead"];

interface NodeContent {
  facts: string[];
  pills: unknown[];
  /** The lines of its tooltip. */
  details: string[];
  /** Beside its name. */
  lag?: unknown;
}

@customElement("step-flow")
export class StepFlow extends LitElement {
  @property({ attribute: false }) flow!: Flow;
  @property() language: Language = "en";
  /** The node with the pointer or the focus. Its links stand out. */
  @state() private pointed: NodeId | undefined;

  static override styles = [shared, clusterStyles, flowStyles];

  override render(): TemplateResult {
    const { columns } = applicationMessages[this.language].flow;
    const { producers, topics, consumers } = columnsOf(this.flow);
    const clients = (column: FlowClients[]): unknown =>
      repeat(
        column,
        ({ kind, name }) => `${kind} ${name}`,
        (node) => this.#clients(node),
      );
    return html`<div class="application">
      <h3 id="producers">${columns.producers}</h3>
      <ul aria-labelledby="producers">
        ${clients(producers)}
      </ul>
      ${this.#links(producers, topics)}
      <h3 id="topics">${columns.topics}</h3>
      <ul aria-labelledby="topics">
        ${repeat(
          topics,
          ({ name }) => name,
          (topic) => this.#topic(topic),
        )}
      </ul>
      ${this.#links(consumers, topics)}
      <h3 id="consumers">${columns.consumers}</h3>
      <ul aria-labelledby="consumers">
        ${clients(consumers)}
      </ul>
    </div>`;
  }

  /** The nodes of a column share its height equally, so a link's ends follow from their indices. */
  #links(clients: FlowClients[], topics: FlowTopic[]): TemplateResult {
    const { pointed } = this;
    const link = (node: FlowClients, index: number, { topic, records, rate }: FlowLink): unknown => {
      const row = topics.findIndex(({ name }) => name === topic);
      if (row < 0) return nothing;
      const ends = [(index + 0.5) / clients.length, (row + 0.5) / topics.length];
      const [from, to] = node.kind === "producer" ? ends : ends.toReversed();
      const isPointed = isSameNode(node, pointed) || isSameNode({ kind: "topic", name: topic }, pointed);
      const activity = rate > 0 ? "active" : records > 0 ? "" : "unused";
      return svg`<path class="${activity} ${pointed && !isPointed ? "faint" : ""}" d="M0 ${from}C.5 ${from} .5 ${to} 1 ${to}" />`;
    };
    return html`<div class="links">
      <svg viewBox="0 0 1 1" preserveAspectRatio="none" aria-hidden="true">
        ${clients.map((node, index) => node.links.map((own) => link(node, index, own)))}
      </svg>
    </div>`;
  }

  #topic({ name, partitions, offline, records, rate, deleted }: FlowTopic): TemplateResult {
    const text = applicationMessages[this.language].flow;
    const facts =
      deleted > 0
        ? [text.written(records), text.deleted(deleted)]
        : [text.records(records), text.partitions(partitions)];
    const pills = [this.#rate(rate), offline > 0 ? pill(text.offline(offline), "bad") : nothing];
    return this.#node({ kind: "topic", name }, { facts, pills, details: [text.partitions(partitions)] });
  }

  #clients(node: FlowClients): TemplateResult {
    const text = applicationMessages[this.language].flow;
    const cluster = clusterMessages[this.language];
    const { kind, active, state, error, links } = node;
    const count = kind === "producer" ? text.sent : text.fetched;
    const records = sum(links.map((link) => link.records));
    const lags = links.flatMap(({ lag }) => lag ?? []);
    const facts = [
      count(records),
      ...(kind === "group" ? [text.members(active)] : active === 1 ? [] : [text.connected(active)]),
      ...(kind === "consumer" ? [text.noGroup] : []),
    ];
    const pills = [
      this.#rate(sum(links.map(({ rate }) => rate))),
      SETTLED_STATES.includes(state) ? nothing : pill(cluster.rebalancing, "warn"),
      error ? pill(error, "bad") : nothing,
    ];
    const byTopic = links.map(({ topic, records, lag }) =>
      [topic, count(records), ...(lag === undefined ? [] : [cluster.lag(lag)])].join(" · "),
    );
    const noCommit = kind === "group" && records > 0 ? pill(text.noCommit, "plain") : nothing;
    const lag =
      lags.length > 0 ? pill(cluster.lag(sum(lags)), sum(lags) > 0 ? "warn" : "good", cluster.terms.lag) : noCommit;
    return this.#node(node, { facts, pills, details: byTopic, lag });
  }

  #rate(rate: number): unknown {
    const number = rate < 10 ? rate.toFixed(1) : grouped(Math.round(rate));
    return rate > 0 ? pill(applicationMessages[this.language].flow.rate(number), "accent") : nothing;
  }

  #node({ kind, name }: NodeId, { facts, pills, details, lag }: NodeContent): TemplateResult {
    const point = () => (this.pointed = { kind, name });
    const leave = () => (this.pointed = undefined);
    const notes = facts.map((fact, index) => html`<span>${fact}${index < facts.length - 1 ? " ·" : ""}</span> `);
    return html`<li>
      <button
        class="node ${kind}"
        title=${[name, ...details].join("\n")}
        @click=${requests({ do: "show-picture", picture: { kind, name } })}
        @pointerenter=${point}
        @pointerleave=${leave}
        @focus=${point}
        @blur=${leave}
      >
        <span class="title"><b>${shortName(name, NAME_END_CHARACTERS)}</b> ${lag}</span>
        <span class="facts"><span class="note">${notes}</span> ${pills}</span>
      </button>
    </li>`;
  }
}
