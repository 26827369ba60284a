// <step-fact experiment="acks-0" name="lost">: one figure in a sentence, computed when it comes near the viewport.

import { LitElement, css, html, type PropertyValues, type TemplateResult } from "lit";
import { property, state } from "lit/decorators.js";

import { customElement } from "../dom/custom-element.js";
import { loadChunk } from "../engine/load.js";
import type { StepFactElement } from "../lab/element.js";
import { messageOf } from "../messages/error-message.js";
import { languageOf, type Language } from "../messages/language.js";
import { siteMessages } from "../messages/site.js";

const PRELOAD_MARGIN = "200px";

@customElement("step-fact")
export class StepFact extends LitElement implements StepFactElement {
  @property() experiment = "";
  @property() src = "";
  @property() for = "";
  @property() name = "";
  /** This property only triggers a render. The built-in `lang` property sets the attribute. */
  @property({ attribute: "lang" }) protected ownLanguage = "";
  @state() private seen = false;
  @state() private figure: Record<Language, string> | Error | undefined;
  #computing: Promise<unknown> | undefined;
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
    if (this.seen && ["seen", "experiment", "src", "for", "name"].some((name) => changed.has(name)))
      void this.#compute();
  }

  async #compute(): Promise<void> {
    this.figure = undefined;
    const computing = loadChunk(import("./page-facts.js"))
      .then(({ figureOf }) => figureOf(this))
      .catch((error: unknown) => (error instanceof Error ? error : new Error(String(error))));
    this.#computing = computing;

    // Meanwhile a change of the attributes may have started another computation.
    const figure = await computing;
    if (computing === this.#computing) this.figure = figure;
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
