// <step-index>: the experiment that the URL names, or a lesson that plays by itself, above the list of all lessons.
// Its children appear beside the lesson that plays by itself.

import { LitElement, html, nothing, type TemplateResult } from "lit";
import { property, state } from "lit/decorators.js";

import { customElement } from "../custom-element.js";
import { experimentNames } from "../engine/assets.js";
import { messageOf } from "../error-message.js";
import { DEFAULT_PLAYGROUND } from "../lab/source.js";
import "../lab/step-lab.js";
import { labMessages } from "../messages/lab.js";
import { languageOf, type Language } from "../messages/language.js";
import { siteMessages } from "../messages/site.js";
import { shared, tokens } from "../theme.js";
import { lessonsOf, loadCatalog, type Catalog, type Entry, type ListedLesson } from "./catalog.js";
import { lessonList } from "./lesson-list.js";
import { experimentUrl, isPlayground, requestedExperiment } from "./location.js";
import { indexStyles } from "./step-index.css.js";

const FEATURED = "acks-and-failover";

@customElement("step-index")
export class StepIndex extends LitElement {
  /** Only triggers a render. The built-in `lang` property sets the attribute. */
  @property({ attribute: "lang" }) protected ownLanguage = "";
  @state() private catalog: Catalog | undefined;
  @state() private failure = "";
  @state() private opened: string | undefined;
  @state() private query = "";

  static override styles = [tokens, shared, indexStyles];

  override connectedCallback(): void {
    super.connectedCallback();
    this.#followUrl();
    addEventListener("hashchange", this.#followUrl);
    loadCatalog().then(
      (catalog) => (this.catalog = catalog),
      (error: unknown) => (this.failure = messageOf(error, languageOf(this))),
    );
  }

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    removeEventListener("hashchange", this.#followUrl);
  }

  readonly #followUrl = (): void => {
    this.opened = requestedExperiment();
  };

  override render(): TemplateResult {
    const language = languageOf(this);
    const text = siteMessages[language];
    const { catalog, opened, query } = this;
    const lessons = catalog ? lessonsOf(catalog) : [];
    return html`${opened ? this.#opened(opened, lessons, language) : this.#featured(lessons[0], language)}
      <section class="catalog">
        <div class="bar">
          <h2>${text.lessons}</h2>
          <input
            type="search"
            aria-label=${text.search}
            placeholder=${text.search}
            @input=${(event: Event) => (this.query = (event.target as HTMLInputElement).value)}
          />
        </div>
        ${catalog ? lessonList(catalog, { language, query, current: opened }) : nothing}
        ${this.failure ? html`<p role="alert">${text.catalogFailed} ${this.failure}</p>` : nothing}
      </section>`;
  }

  #featured(first: Entry | undefined, language: Language): TemplateResult {
    const text = siteMessages[language];
    const name = experimentNames.includes(FEATURED) ? FEATURED : first?.name;
    return html`<div class="featured">
      <div class="introduction">
        <slot></slot>
        <p class="actions">
          <a class="start" href=${first ? experimentUrl(first.name, language) : nothing}>${text.start}</a>
          <a href=${experimentUrl(DEFAULT_PLAYGROUND, language)}>${text.playground}</a>
          <button @click=${this.#browse}>${text.browse}</button>
        </p>
      </div>
      ${name ? lab(name, language, true) : nothing}
    </div>`;
  }

  #opened(name: string, lessons: ListedLesson[], language: Language): TemplateResult {
    const text = siteMessages[language];
    const entry = this.catalog?.experiments.find((entry) => entry.name === name);
    const lesson = lessons.find((lesson) => lesson.name === (entry?.twinOf ?? name));
    const link = (kind: "previous" | "next" | "lessonOfRun", to: Entry | undefined): TemplateResult | typeof nothing =>
      to
        ? html`<a class=${kind} href=${experimentUrl(to.name, language)}>
            <small>${text[kind]}</small> ${to.title[language]}
          </a>`
        : nothing;
    const small = this.catalog?.experiments.find((other) => other.name === entry?.lesson);
    if (isPlayground(name))
      return html`<step-lab class="wide" mode="playground" experiment=${name} lang=${language}></step-lab>`;
    return html`<div class="opened">
      <p class="position">
        <span>
          ${lesson ? html`<b>${lesson.group[language]}</b> ${text.position(lesson.number, lessons.length)}` : nothing}
          ${entry && !lesson ? html`<b>${text.more}</b> <code>${name}</code>` : nothing}
        </span>
        <button class="link" @click=${this.#browse}>${text.browse}</button>
      </p>
      ${lab(name, language, false)}
      <nav aria-label=${text.related}>
        ${lesson ? [link("previous", lessons[lesson.number - 2]), link("next", lessons[lesson.number])] : nothing}
        ${link("lessonOfRun", small)}
      </nav>
    </div>`;
  }

  /** A link to a fragment would replace the host's route or the reader's share link. */
  readonly #browse = (): void => {
    this.renderRoot.querySelector<HTMLElement>(".catalog a")?.focus({ preventScroll: true });
    this.renderRoot.querySelector(".catalog")?.scrollIntoView();
  };
}

function lab(name: string, language: Language, autoplay: boolean): TemplateResult {
  return html`<step-lab experiment=${name} lang=${language} ?autoplay=${autoplay}>
    <div class="placeholder">${labMessages[language].loading}</div>
  </step-lab>`;
}
