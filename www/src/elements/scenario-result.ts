// <step-scenario-result>: shows a lab's facts and failures below a listing that has run as one of that lab's clients.

import { LitElement, css, html, nothing, type TemplateResult } from "lit";
import { property } from "lit/decorators.js";

import { customElement } from "../dom/custom-element.js";
import { shared } from "../dom/theme.js";
import type { Checks } from "../engine/index.js";
import { checksMessages } from "../messages/checks.js";
import { PUNCTUATION, type Language } from "../messages/language.js";
import { proseMessages } from "../messages/prose.js";
import { factValue } from "../views/checks/fact-value.js";

@customElement("step-scenario-result")
export class ScenarioResult extends LitElement {
  /** The lab's checks, once the scenario has ended. */
  @property({ attribute: false }) checks: Checks | undefined;
  /** Whether the listing still has the text that has run. */
  @property({ attribute: false }) isCurrent = true;
  /** Whether the reader has edited the listing. A fact that differs from the expected value is then no failure. */
  @property({ attribute: false }) isEdited = false;
  @property() language: Language = "en";

  static override styles = [
    shared,
    css`
      :host {
        margin-top: 6px;
        font-size: 13px;
      }
      p {
        margin: 2px 0;
      }
      .fails {
        color: var(--_lost);
      }
    `,
  ];

  override render(): unknown {
    const { language } = this;
    if (!this.isCurrent) return nothing;

    const { facts = [], failures = [] } = this.checks ?? {};
    return html`<div role="status">
      ${failures.map((failure) => html`<p class="fails">${failure[language]}</p>`)}
      ${facts.map((fact) => this.#fact(fact))}
    </div>`;
  }

  #fact(fact: Checks["facts"][number]): TemplateResult {
    const { language } = this;
    const { value = "–" } = fact;
    const fails = fact.holds === false && !this.isEdited;
    return html`<p class=${fails ? "fails" : ""}>
      ${fact.text[language]}${PUNCTUATION[language].colon}<b>${factValue(value, fact, language)}</b>
      ${this.#verdict(fact)}
    </p>`;
  }

  #verdict(fact: Checks["facts"][number]): unknown {
    if (fact.holds === undefined) return nothing;

    const { language } = this;
    const text = checksMessages[language];
    if (fact.holds) return this.isEdited ? nothing : `✓ ${text.holds}`;

    const expected = factValue(fact.expected, fact, language);
    if (this.isEdited) return proseMessages[language].beforeEdit(expected);
    return `✗ ${text.expected}${PUNCTUATION[language].colon}${expected}`;
  }
}
