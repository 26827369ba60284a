// "How this is checked": the run's results beside those recorded from Apache Kafka, and the commands that reproduce
// them.

import { LitElement, css, html, nothing, type TemplateResult } from "lit";
import { property } from "lit/decorators.js";
import { guard } from "lit/directives/guard.js";
import { until } from "lit/directives/until.js";

import { seconds } from "../../basics/format.js";
import type { TextFile } from "../../chapter/listing-files.js";
import { customElement } from "../../dom/custom-element.js";
import { shared } from "../../dom/theme.js";
import { loadEngine } from "../../engine/index.js";
import type { Checks, LessonInfo, Session, ViolationView, ViolationKind } from "../../engine/index.js";
import { loadChunk } from "../../engine/load.js";
import { checksMessages } from "../../messages/checks.js";
import { clientLabels, fixSpacing } from "../../messages/client-labels.js";
import { messageOf } from "../../messages/error-message.js";
import { PUNCTUATION, type Language } from "../../messages/language.js";
import { textOf } from "../../messages/marks.js";
import { command } from "../commands.js";
import { factValue } from "./fact-value.js";
import { areRecorded } from "./recorded.js";

type Fact = Checks["facts"][number];

@customElement("step-checks")
export class StepChecks extends LitElement {
  @property({ attribute: false }) checks!: Checks;
  @property({ attribute: false }) lesson!: LessonInfo;
  @property({ attribute: false }) session!: Session;
  @property() seed = "";
  @property() hash = "";
  @property({ attribute: false }) files: Promise<TextFile[]> | undefined;
  @property() language: Language = "en";

  static override styles = [
    shared,
    css`
      :host {
        font-size: 13px;
        overflow-wrap: anywhere;
      }
      h3 {
        margin: 0;
        padding-inline-end: 32px;
        font: 600 14px/1.5 var(--_sans);
        color: var(--_ink);
      }
      h4 {
        margin: 14px 0 0;
        font-size: 13px;
      }
      p {
        margin: 4px 0 0;
      }
      ul {
        margin: 4px 0 0;
        padding: 0;
        list-style: none;
      }
      li {
        padding: 4px 0;
        border-top: 1px solid var(--_line);
      }
      .note {
        font-size: 12px;
        color: var(--_soft);
      }
      .claim {
        display: flex;
        justify-content: space-between;
        align-items: baseline;
        gap: 12px;
      }
      .verdict {
        flex: none;
        font-size: 12px;
        color: var(--_soft);
      }
      .holds {
        color: var(--_data);
      }
      .fails {
        font-weight: 600;
        color: var(--_lost);
      }
      dl,
      dd {
        margin: 0;
      }
      dt {
        font-size: 12px;
        color: var(--_soft);
      }
      dd {
        font: 12px/1.5 var(--_mono);
      }
      .values {
        display: flex;
        flex-wrap: wrap;
        gap: 0 16px;
      }
      .values dt,
      .values dd {
        display: inline;
      }
      .identity {
        margin-top: 6px;
      }
    `,
  ];

  override render(): TemplateResult {
    const { lesson, checks, language } = this;
    const text = checksMessages[language];
    const labelOf = clientLabels(lesson.clients, language);
    const hidden = lesson.clients.filter(({ drawn }) => !drawn).map(({ name }) => labelOf(name));
    const violations = checks.violations.map((violation) => this.#violation(violation));
    const failures = checks.failures.map((failure) => failure[language]);

    return html`
      <h3>${text.heading}</h3>
      <p>${lesson.about[language]}</p>
      ${hidden.length > 0 ? html`<p class="note">${fixSpacing(text.measuringClients(hidden))}</p>` : nothing}
      ${lesson.scripted ? nothing : html`<p>${text.changed}</p>`} ${this.#facts()}
      <slot></slot>
      ${section(text.violations, violations)} ${section(text.failures, failures)}
      <h4>${text.commands}</h4>
      ${guard([this.session, JSON.stringify(lesson), language], () => until(this.#steps()))}
      <dl class="values identity">${term(text.seed, this.seed)} ${term(text.hash, this.hash)}</dl>
    `;
  }

  #facts(): TemplateResult {
    const { lesson, checks } = this;
    const text = checksMessages[this.language];
    if (checks.facts.length === 0)
      return html`<p>${lesson.fullSize === undefined ? text.noFacts : text.smallVariant}</p>`;

    return html`<h4>${text.facts}</h4>
      <p class="note">${areRecorded(lesson, checks.facts) ? text.factsNote : text.ownFactsNote}</p>
      <ul>
        ${checks.facts.map((fact) => this.#fact(fact))}
      </ul>`;
  }

  #violation(violation: ViolationView): TemplateResult {
    const text = checksMessages[this.language];
    return html`<button class="link" @click=${() => command(this, { do: "seek-event", event: violation.event })}>
        ${seconds(violation.us)}
      </button>
      ${textOf<ViolationKind, ViolationView>(text.violation, violation.what, violation)}`;
  }

  /** Loads and draws the instructions for repeating this run on the reader's own machine. */
  async #steps(): Promise<TemplateResult> {
    const { lesson, language } = this;
    try {
      const [{ planOfLab }, files = []] = await Promise.all([loadChunk(import("./real-steps.js")), this.files]);
      const run = { subject: { lesson, files }, plan: await planOfLab(await loadEngine(), this.session) };
      return html`<step-real-steps .run=${run} .language=${language}></step-real-steps>`;
    } catch (error) {
      return html`<p role="alert">${messageOf(error, language)}</p>`;
    }
  }

  #fact(fact: Fact): TemplateResult {
    const { language } = this;
    const text = checksMessages[language];
    const source = fact.source ? `${text.source}${PUNCTUATION[language].colon}${fact.source}` : nothing;
    const value = fact.value === undefined ? text.pending : factValue(fact.value, fact, language);
    const expectedLabel = fact.kind === "timing" ? text.recorded : text.expected;

    return html`<li title=${source}>
      <div class="claim"><span>${fact.text[language]}</span>${this.#verdict(fact)}</div>
      <dl class="values">
        ${term(text.value, value)}
        ${fact.expected === "" ? nothing : term(expectedLabel, factValue(fact.expected, fact, language))}
        ${fact.book === undefined ? nothing : term(text.book, factValue(fact.book, fact, language))}
      </dl>
    </li>`;
  }

  #verdict({ holds, kind, value }: Fact): TemplateResult | typeof nothing {
    const text = checksMessages[this.language];
    if (holds === true) return html`<span class="verdict holds">✓ ${text.holds}</span>`;
    if (holds === false) return html`<span class="verdict fails">✗ ${text.fails}</span>`;
    if (value === undefined) return nothing;
    return html`<span class="verdict">${kind === "timing" ? text.timing : text.notJudged}</span>`;
  }
}

function term(name: string, value: TemplateResult | string): TemplateResult {
  return html`<div>
    <dt>${name}</dt>
    <dd>${value}</dd>
  </div>`;
}

/** A list under a heading, or nothing if it is empty. */
function section(heading: string, items: (TemplateResult | string)[]): TemplateResult | typeof nothing {
  if (items.length === 0) return nothing;
  return html`<h4>${heading}</h4>
    <ul>
      ${items.map((item) => html`<li>${item}</li>`)}
    </ul>`;
}
