// What the cluster promises of the partitions that are shown: kept so far, or broken, with a link to the event that broke it.

import { LitElement, css, html, type TemplateResult } from "lit";
import { customElement, property } from "lit/decorators.js";

import { command } from "../commands.js";
import type { Meta } from "../engine.js";
import { seconds } from "../format.js";
import type { Messages } from "../messages/index.js";
import { copyStyles } from "./step-replicas.css.js";
import { copyLegend } from "./step-replicas.js";
import { shared } from "./theme.js";

@customElement("step-promises")
export class StepPromises extends LitElement {
  @property({ attribute: false }) meta!: Meta;
  /** Where the lab stands. */
  @property({ attribute: false }) event = -1;
  @property({ attribute: false }) text!: Messages;

  static override styles = [
    shared,
    copyStyles,
    css`
      :host {
        display: flex;
        flex-wrap: wrap;
        gap: 4px 24px;
        justify-content: space-between;
        font-size: 13px;
      }
      .promises {
        display: flex;
        flex-wrap: wrap;
        gap: 2px 18px;
        list-style: none;
        margin: 0;
        padding: 0;
      }
      .holds {
        color: var(--_data);
      }
      li {
        display: flex;
        gap: 0.4em;
      }
      .broken,
      .broken button {
        color: var(--_lost);
      }
      .broken button {
        font-weight: 600;
      }
    `,
  ];

  override render(): TemplateResult {
    const { text } = this;
    return html`<ul class="promises" aria-label=${text.promises}>
        ${text.promised.map((promised, promise) => this.#promise(promised, promise))}
      </ul>
      ${copyLegend(text)}`;
  }

  #promise(promised: string, promise: number): TemplateResult {
    const { text, meta } = this;
    const broken = meta.broken.find(([event, , which]) => which === promise && event <= this.event);
    if (!broken) return html`<li><span class="holds" role="img" aria-label=${text.holds}>✓</span> ${promised}</li>`;
    const [event, us, , partition, a, b, node] = broken;
    const log = meta.partitions[partition];
    const name = log ? text.log(log.topic, log.partition) : "";
    return html`<li class="broken">
      <span role="img" aria-label=${text.broken}>✗</span>
      <button class="link" @click=${() => command(this, { do: "seek-event", event, frame: -1 })}>
        ${text.brokenPromise[promise]?.(name, node, a, b)}, ${seconds(us)}
      </button>
    </li>`;
  }
}
