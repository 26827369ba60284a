// The question before the answer: the reader guesses, runs to the end, and sees the guess beside what happened. An answer stands
// where its guess was typed, so that the rest of the page stays where it is.

import { LitElement, css, html, nothing, type TemplateResult } from "lit";
import { customElement, property } from "lit/decorators.js";

import { command } from "../commands.js";
import type { Fact, FactMeta, Question } from "../engine.js";
import { isRight } from "../guess.js";
import type { Language, Messages } from "../messages/index.js";
import { factText } from "./step-facts.js";
import { shared } from "./theme.js";

@customElement("step-question")
export class StepQuestion extends LitElement {
  @property({ attribute: false }) question!: Question;
  @property({ attribute: false }) metas!: FactMeta[];
  /** How the run ended, once its end was seen: it stays when the reader steps back. */
  @property({ attribute: false }) answers: Fact[] | undefined;
  /** As typed, by the fact's name; undefined until the reader has answered. What was left empty is not among them. */
  @property({ attribute: false }) guesses: Record<string, string> | undefined;
  /** A record whose fate explains the answer; −1 if there is none. */
  @property({ attribute: false }) telling = -1;
  @property({ attribute: false }) text!: Messages;
  @property() language: Language = "en";

  static override styles = [
    shared,
    css`
      p {
        margin: 0;
        max-width: 96ch;
        text-wrap: pretty;
      }
      :host([language="zh"]) p {
        max-width: 52em;
      }
      form,
      .answer {
        display: flex;
        flex-wrap: wrap;
        gap: 8px 24px;
        align-items: end;
        margin-top: 8px;
      }
      dl {
        display: contents;
      }
      label,
      dl > div {
        display: grid;
        gap: 2px;
        color: var(--_soft);
      }
      dd {
        display: flex;
        flex-wrap: wrap;
        gap: 0 12px;
        align-items: center;
        min-height: 34px;
        margin: 0;
        font-variant-numeric: tabular-nums;
        overflow-wrap: anywhere;
      }
      dd b {
        color: var(--_ink);
        font-size: 17px;
      }
      input {
        width: 7em;
        min-height: 34px;
        padding: 3px 8px;
        border: 1px solid var(--_soft);
        border-radius: 6px;
        background: var(--_bg);
        color: var(--_ink);
        font-variant-numeric: tabular-nums;
      }
      input.text {
        width: 13em;
      }
      button {
        min-height: 34px;
      }
      .answer p {
        flex-basis: 100%;
      }
      .off {
        color: var(--_lost);
        font-weight: 600;
      }
      .hit {
        color: var(--_data);
        font-weight: 600;
      }
    `,
  ];

  override render(): TemplateResult {
    const { question, text, language } = this;
    return html`
      <p><strong>${this.answers ? text.asked : text.ask}: </strong>${question.text[language]}</p>
      ${this.answers ? this.#answer(this.answers, this.guesses ?? {}) : this.#form()}
    `;
  }

  /** What is asked, as the question puts it: a fact's own text may give the answer away. */
  #asked(): { label: string; meta: FactMeta }[] {
    return this.question.asks.flatMap(({ label, fact }) => {
      const meta = this.metas.find(({ name }) => name === fact);
      return meta ? [{ label: label[this.language], meta }] : [];
    });
  }

  #form(): TemplateResult {
    return html`<form @submit=${this.#submit}>
      ${this.#asked().map(
        ({ label, meta }) =>
          html`<label
            >${label}
            <input
              class=${meta.unit}
              name=${meta.name}
              inputmode=${needsAllKeys(meta) ? "text" : "numeric"}
              autocomplete="off"
              aria-label=${this.text.guessOf(label)}
              .value=${this.guesses?.[meta.name] ?? ""}
          /></label>`,
      )}
      <button class="main">${this.text.runToEnd}</button>
    </form>`;
  }

  #answer(answers: Fact[], guesses: Record<string, string>): TemplateResult {
    const { text, telling } = this;
    const rows = this.#asked().map(({ label, meta }) => {
      const value = answers.find((fact) => fact.name === meta.name)?.value ?? null;
      const guess = guesses[meta.name];
      const hit = guess === undefined ? undefined : isRight(guess, value, meta.expected);
      return { label, meta, value, guess, hit, exact: guess === undefined || isRight(guess, value) };
    });
    return html`<div class="answer">
      <dl>
        ${rows.map(
          ({ label, meta, value, guess, hit }) =>
            html`<div>
              <dt>${label}</dt>
              <dd title=${factText(value, meta, text)}>
                <b>${shortly(factText(value, meta, text))}</b>
                ${hit === undefined ? nothing : html`<span class=${hit ? "hit" : "off"}>${hit ? "✓" : "✗"} ${text.yours(guess ?? "")}</span>`}
                ${meta.book === null ? nothing : html`<span>${text.inBook(factText(meta.book, meta, text))}</span>`}
              </dd>
            </div>`,
        )}
      </dl>
      ${
        telling < 0
          ? nothing
          : html`<button @click=${() => command(this, { do: "switch", branch: 0, record: telling })}>
              ${text.seeWhy(telling)}
            </button>`
      }
      <p role="status">${this.#verdict(rows)}</p>
    </div>`;
  }

  #verdict(rows: { hit: boolean | undefined; exact: boolean }[]): string {
    const { text } = this;
    const hits = rows.flatMap(({ hit }) => hit ?? []);
    if (hits.length === 0) return text.noGuess;
    if (!hits.every(Boolean)) return text.notAsGuessed(this.telling >= 0);
    return rows.every(({ exact }) => exact) ? text.allRight : `${text.allRight} ${text.aboutRight}`;
  }

  #submit(event: SubmitEvent): void {
    event.preventDefault();
    const guesses: Record<string, string> = {};
    for (const input of this.renderRoot.querySelectorAll("input")) {
      const guess = input.value.trim();
      if (guess !== "") guesses[input.name] = guess;
    }
    command(this, { do: "guess", guesses });
  }
}

/** An exception by its class: its message stands among the facts. */
function shortly(value: string): string {
  return value.replace(/^(\w+Exception): .*$/s, "$1");
}

/** A phone's keypad has digits only: no word, no list, no minus sign. */
function needsAllKeys({ unit, expected }: FactMeta): boolean {
  return unit === "text" || (expected ?? "").includes("-");
}
