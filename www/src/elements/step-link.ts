// <step-link knobs="acks=all" step="3">text</step-link>: text that puts a lab into a state, each time it is clicked.

import { LitElement, css, html, nothing, type TemplateResult } from "lit";
import { property, state } from "lit/decorators.js";

import { customElement } from "../dom/custom-element.js";
import { tokens } from "../dom/theme.js";
import { loadChunk } from "../engine/load.js";
import type { StepLinkElement } from "../lab/element.js";
import { messageOf } from "../messages/error-message.js";
import { languageOf } from "../messages/language.js";

@customElement("step-link")
export class StepLink extends LitElement implements StepLinkElement {
  @property() for = "";
  @property() knobs: string | undefined;
  @property() step = "";
  @property() view = "";
  @property() highlight = "";
  @state() private failure = "";

  static override styles = [
    tokens,
    css`
      a {
        padding-inline: 3px;
        border-bottom: 1px dashed;
        border-radius: 4px 4px 0 0;
        background: var(--_accent-fill);
        color: var(--_accent);
        text-decoration: none;
        box-decoration-break: clone;
      }
      a:hover {
        border-bottom-style: solid;
      }
      [role="alert"] {
        color: var(--_lost);
        overflow-wrap: anywhere;
      }
      @media print {
        a {
          all: unset;
        }
      }
    `,
  ];

  /** This is a link, because a button cannot break across lines. */
  override render(): TemplateResult {
    const failure = this.failure ? html`<span role="alert"> (${this.failure})</span>` : nothing;
    return html`<a href="#" @click=${this.#follow}><slot></slot></a>${failure}`;
  }

  readonly #follow = async (event: Event): Promise<void> => {
    event.preventDefault();
    this.failure = "";
    try {
      const { followLink } = await loadChunk(import("./follow-link.js"));
      await followLink(this);
    } catch (error) {
      this.failure = messageOf(error, languageOf(this));
    }
  };
}
