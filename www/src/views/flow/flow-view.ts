// <step-flow>: an overview of an application in three columns: producers, topics and consumers. A group is one node for
// all its members. A line (link) joins each client to the topics that it uses.

import { LitElement, html, nothing, svg, type TemplateResult } from "lit";
import { property, state } from "lit/decorators.js";
import { repeat } from "lit/directives/repeat.js";

import { grouped } from "../../basics/format.js";
import { sum } from "../../basics/sum.js";
import { customElement } from "../../dom/custom-element.js";
import { shortName } from "../../dom/short-name.js";
import { shared } from "../../dom/theme.js";
import type { Flow, FlowClientSet, FlowEdge, FlowTopic } from "../../engine/index.js";
import { applicationMessages } from "../../messages/application.js";
import { clusterMessages } from "../../messages/cluster.js";
import type { Language } from "../../messages/language.js";
import { pill } from "../cluster/card.js";
import { clusterStyles } from "../cluster/cluster.css.js";
import { requests } from "../playground-commands.js";
import { flowStyles } from "./flow.css.js";
import { columnsOf, isSameNode, type NodeId } from "./graph.js";

/** How many characters a shortened name keeps of its end: enough for `-repartition` or `-retry-1000`. */
const NAME_END_CHARACTERS = 12;
/** A group in any other state is rebalancing. A node that is not a group has no state. */
const SETTLED_STATES: FlowClientSet["state"][] = [undefined, "Stable", "Empty", "Dead"];

interface NodeContent {
  /** Short phrases below the node's name, such as its number of records. */
  facts: string[];
  /** Small coloured labels after the facts. */
  pills: unknown[];
  /** The lines of the node's tooltip. */
  details: string[];
  /** The pill beside the node's name. */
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

    const clients = (column: FlowClientSet[]): unknown =>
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

  /**
   * Draws the links between a column of clients and the topics. A column's nodes share its height equally, so a node's
   * middle follows from its index. Coordinates are fractions from 0 to 1, and the SVG is stretched to fit.
   */
  #links(clients: FlowClientSet[], topics: FlowTopic[]): TemplateResult {
    const { pointed } = this;
    const link = (node: FlowClientSet, index: number, { topic, records, rate }: FlowEdge): unknown => {
      const row = topics.findIndex(({ name }) => name === topic);
      if (row < 0) return nothing;

      const clientY = (index + 0.5) / clients.length;
      const topicY = (row + 0.5) / topics.length;
      const left = node.kind === "producer" ? clientY : topicY;
      const right = node.kind === "producer" ? topicY : clientY;

      let activity = "";
      if (rate > 0) activity = "active";
      else if (records === 0) activity = "unused";
      const isPointed = isSameNode(node, pointed) || isSameNode({ kind: "topic", name: topic }, pointed);
      const emphasis = pointed && !isPointed ? "faint" : "";

      return svg`<path class="${activity} ${emphasis}" d="M0 ${left}C.5 ${left} .5 ${right} 1 ${right}" />`;
    };

    return html`<div class="links">
      <svg viewBox="0 0 1 1" preserveAspectRatio="none" aria-hidden="true">
        ${clients.map((node, index) => node.links.map((nodeLink) => link(node, index, nodeLink)))}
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

  #clients(node: FlowClientSet): TemplateResult {
    const text = applicationMessages[this.language].flow;
    const cluster = clusterMessages[this.language];
    const { kind, active, state, error, links } = node;
    const count = kind === "producer" ? text.sent : text.fetched;
    const records = sum(links.map((link) => link.records));

    const facts = [count(records)];
    if (kind === "group") facts.push(text.members(active));
    else if (active !== 1) facts.push(text.connected(active));
    if (kind === "consumer") facts.push(text.noGroup);

    const pills = [
      this.#rate(sum(links.map(({ rate }) => rate))),
      SETTLED_STATES.includes(state) ? nothing : pill(cluster.rebalancing, "warn"),
      error ? pill(error, "bad") : nothing,
    ];

    const byTopic = links.map(({ topic, records, lag }) => {
      const parts = [topic, count(records)];
      if (lag !== undefined) parts.push(cluster.lag(lag));
      return parts.join(" · ");
    });

    return this.#node(node, { facts, pills, details: byTopic, lag: this.#lag(node, records) });
  }

  #lag({ kind, links }: FlowClientSet, records: number): unknown {
    const cluster = clusterMessages[this.language];
    const lags = links.flatMap(({ lag }) => lag ?? []);
    const total = sum(lags);
    if (lags.length > 0) return pill(cluster.lag(total), total > 0 ? "warn" : "good", cluster.terms.lag);

    const hasNotCommitted = kind === "group" && records > 0;
    return hasNotCommitted ? pill(applicationMessages[this.language].flow.noCommit, "plain") : nothing;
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
