// "How this is checked": the run's results beside those recorded from Apache Kafka, and the commands that reproduce them.

import { LitElement, css, html, nothing, type TemplateResult } from "lit";
import { property } from "lit/decorators.js";

import { clientLabels, fixSpacing } from "../../client-labels.js";
import { customElement } from "../../custom-element.js";
import { experimentNames } from "../../engine/assets.js";
import type { Checks, LessonInfo, Violation, ViolationEvent } from "../../engine/index.js";
import { grouped, seconds, signed } from "../../format.js";
import { command } from "../../lab/commands.js";
import { areRecorded } from "../../lab/recorded.js";
import { checksMessages } from "../../messages/checks.js";
import type { Language } from "../../messages/language.js";
import { textOf } from "../../messages/marks.js";
import { shared } from "../../theme.js";

type Fact = Checks["facts"][number];

@customElement("step-checks")
export class StepChecks extends LitElement {
  @property({ attribute: false }) checks!: Checks;
  @property({ attribute: false }) lesson!: LessonInfo;
  @property() seed = "";
  @property() hash = "";
  @property({ attribute: false }) knobs: Record<string, string> = {};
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
      .note,
      dt {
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
      .commands dt,
      .identity {
        margin-top: 6px;
      }
      .commands dd {
        padding: 4px 8px;
        border-radius: 6px;
        background: var(--_panel);
        user-select: all;
      }
      .commands span {
        display: inline-block;
      }
    `,
  ];

  override render(): TemplateResult {
    const { lesson, checks, language } = this;
    const text = checksMessages[language];
    const labelOf = clientLabels(lesson.clients, language);
    const hidden = lesson.clients.filter(({ drawn }) => !drawn).map(({ name }) => labelOf(name));
    return html`
      <h3>${text.heading}</h3>
      <p>${lesson.about[language]}</p>
      ${hidden.length > 0 ? html`<p class="note">${fixSpacing(text.measuringClients(hidden))}</p>` : nothing}
      ${lesson.scripted ? nothing : html`<p>${text.changed}</p>`}
      ${
        checks.facts.length > 0
          ? html`<h4>${text.facts}</h4>
              <p class="note">${areRecorded(lesson, checks.facts) ? text.factsNote : text.ownFactsNote}</p>
              <ul>
                ${checks.facts.map((fact) => this.#fact(fact))}
              </ul>`
          : html`<p>${lesson.fullSize === undefined ? text.noFacts : text.smallVariant}</p>`
      }
      <slot></slot>
      ${section(
        text.violations,
        checks.violations.map(
          (violation) =>
            html`<button class="link" @click=${() => command(this, { do: "seek-event", event: violation.event })}>
                ${seconds(violation.us)}
              </button>
              ${textOf<ViolationEvent, Violation>(text.violation, violation.what, violation)}`,
        ),
      )}
      ${section(
        text.failures,
        checks.failures.map((failure) => failure[this.language]),
      )}
      <h4>${text.commands}</h4>
      <dl class="commands">${this.#commands()}</dl>
      <dl class="values identity">${term(text.seed, this.seed)} ${term(text.hash, this.hash)}</dl>
    `;
  }

  #fact(fact: Fact): TemplateResult {
    const text = checksMessages[this.language];
    return html`<li title=${fact.source ? `${text.source}: ${fact.source}` : nothing}>
      <div class="claim"><span>${fact.text[this.language]}</span>${this.#verdict(fact)}</div>
      <dl class="values">
        ${term(text.value, fact.value === undefined ? text.pending : this.#format(fact.value, fact))}
        ${fact.expected !== "" ? term(fact.kind === "timing" ? text.recorded : text.expected, this.#format(fact.expected, fact)) : nothing}
        ${fact.book === undefined ? nothing : term(text.book, this.#format(fact.book, fact))}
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

  #format(value: string | number | boolean, { unit }: Fact): string {
    const text = checksMessages[this.language];
    if (typeof value === "boolean") return value ? text.yes : text.no;
    if (typeof value === "number") return unit === "ms" ? `${grouped(value)} ms` : signed(value);
    return value === "[]" || value === "" ? text.none : value;
  }

  #commands(): TemplateResult[] {
    const { name, runModes } = this.lesson;
    const argument = experimentNames.includes(name) ? name : `${name}.toml`;
    const text = checksMessages[this.language];
    const knobs = Object.entries(this.knobs).map(([knob, value]) => `--knob ${shellQuoted(`${knob}=${value}`)}`);
    const flags = { run: `--seed ${this.seed}`, real: "--real", bootstrap: "--bootstrap localhost:9092" };
    return (["run", "real", "bootstrap"] as const)
      .filter((mode) => runModes.includes(mode))
      .map((mode) => term(text[mode], unbroken(["steplog run", shellQuoted(argument), ...knobs, flags[mode]])));
  }
}

/** Keeps each part on one line where it fits. A browser would otherwise wrap after a flag's hyphens. */
function unbroken(parts: string[]): TemplateResult {
  return html`${parts.map((part, index) => html`${index > 0 ? " " : ""}<span>${part}</span>`)}`;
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

function shellQuoted(word: string): string {
  return /^[\w.,:=/+-]+$/.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`;
}
