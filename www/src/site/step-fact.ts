// <step-fact experiment="acks-0" name="lost">: one figure in a sentence, computed when it comes near the viewport.

import { LitElement, css, html, type PropertyValues, type TemplateResult } from "lit";
import { property, state } from "lit/decorators.js";

import { customElement } from "../custom-element.js";
import { compiledExperiment } from "../engine/assets.js";
import { loadChunk } from "../engine/load.js";
import { messageOf } from "../error-message.js";
import { builtIn } from "../lab/source.js";
import { labMessages } from "../messages/lab.js";
import { languageOf, type Language } from "../messages/language.js";
import { siteMessages } from "../messages/site.js";
import type { Facts } from "./facts.js";

const PRELOAD_MARGIN = "200px";

let facts: Facts | undefined;

async function figureOf(experiment: string, name: string, language: Language): Promise<Record<Language, string>> {
  const { name: known } = builtIn(experiment, labMessages[language]);
  const { Facts } = await loadChunk(import("./facts.js"));
  return (facts ??= new Facts(compiledExperiment)).figure(known, name, language);
}

@customElement("step-fact")
export class StepFact extends LitElement {
  @property() experiment = "";
  @property() name = "";
  /** Only triggers a render. The built-in `lang` property sets the attribute. */
  @property({ attribute: "lang" }) protected ownLanguage = "";
  @state() private seen = false;
  @state() private figure: Record<Language, string> | Error | undefined;
  #visibility: IntersectionObserver | undefined;

  static override styles = css`
    :host {
      font-variant-numeric: tabular-nums;
    }
  `;

  override connectedCallback(): void {
    super.connectedCallback();
    this.#visibility = new IntersectionObserver(
      (entries) => (this.seen ||= entries.some(({ isIntersecting }) => isIntersecting)),
      { rootMargin: PRELOAD_MARGIN },
    );
    this.#visibility.observe(this);
  }

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    this.#visibility?.disconnect();
  }

  protected override willUpdate(changed: PropertyValues): void {
    if (this.seen && ["seen", "experiment", "name"].some((name) => changed.has(name))) void this.#compute();
  }

  async #compute(): Promise<void> {
    const { experiment, name } = this;
    this.figure = undefined;
    const figure = await figureOf(experiment, name, languageOf(this)).catch((error: unknown) =>
      error instanceof Error ? error : new Error(String(error)),
    );
    if (experiment === this.experiment && name === this.name) this.figure = figure;
  }

  override render(): TemplateResult {
    const { figure } = this;
    const language = languageOf(this);
    if (figure === undefined) return html`<slot>…</slot>`;
    if (figure instanceof Error)
      return html`<span title=${messageOf(figure, language)}>${siteMessages[language].factFailed}</span>`;
    return html`<span>${figure[language]}</span>`;
  }
}
