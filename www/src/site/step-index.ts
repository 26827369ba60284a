// <step-index>: the experiment that the URL names, or a lesson that plays by itself, above the list of all lessons.
// Its children appear beside the lesson that plays by itself. Every host loads this file, so the lists load on demand.

import { LitElement, html, nothing, type TemplateResult } from "lit";
import { property, state } from "lit/decorators.js";

import { lessonsOf, loadCatalog, type Catalog } from "../catalog/catalog.js";
import { recapAfter } from "../catalog/curriculum.js";
import { experimentUrl, isPlayground, requestedExperiment } from "../catalog/location.js";
import { customElement } from "../dom/custom-element.js";
import { shared, tokens } from "../dom/theme.js";
import "../elements/step-lab.js";
import { exerciseNames, experimentNames } from "../engine/assets.js";
import { loadChunk } from "../engine/load.js";
import type { LabStatus } from "../lab/element.js";
import { messageOf } from "../messages/error-message.js";
import { labMessages } from "../messages/lab.js";
import { languageOf, type Language } from "../messages/language.js";
import { siteMessages } from "../messages/site.js";
import { DEFAULT_PLAYGROUND } from "../run/attributes.js";
import type { Listing } from "./lesson-link.js";
import type { StepCatalog } from "./step-catalog.js";
import { indexStyles, windowWide } from "./step-index.css.js";

const FEATURED = "acks-and-failover";
const FIRST_FRAMES_MS = 200;
/** A playground does not start while it is off screen, or its download hangs. */
const PLAYGROUND_WAIT_MS = 8000;

@customElement("step-index")
export class StepIndex extends LitElement {
  /** Only triggers a render. The built-in `lang` property sets the attribute. */
  @property({ attribute: "lang" }) protected ownLanguage = "";
  /** The landing page sets these two. */
  @state() hasBook = false;
  @state() finished: string[] = [];
  @state() private catalog: Catalog | undefined;
  @state() private failure = "";
  @state() private opened: string | undefined;
  /** A lesson can continue in the playground, which needs more room. */
  @state() private mode: LabStatus["mode"] = "lesson";

  static override styles = [tokens, shared, indexStyles, windowWide(".playground step-lab")];

  constructor() {
    super();
    for (const type of ["step-ready", "step-change"] as const)
      this.addEventListener(type, ({ detail }) => (this.mode = detail.mode));
  }

  override connectedCallback(): void {
    super.connectedCallback();
    this.#followUrl();
    addEventListener("hashchange", this.#followUrl);
    Promise.all([loadCatalog(), loadChunk(import("./step-catalog.js")), this.#playgroundStarted()]).then(
      ([catalog]) => (this.catalog = catalog),
      (error: unknown) => (this.failure = messageOf(error, languageOf(this))),
    );
  }

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    removeEventListener("hashchange", this.#followUrl);
  }

  /** A playground fills the window, and rendering the lists below it would delay its start. */
  async #playgroundStarted(): Promise<void> {
    if (!isPlayground(this.opened ?? "")) return;
    await new Promise((resolve) => {
      for (const type of ["step-ready", "step-error"]) this.addEventListener(type, resolve, { once: true });
      setTimeout(resolve, PLAYGROUND_WAIT_MS);
    });
    await new Promise((resolve) => setTimeout(resolve, FIRST_FRAMES_MS));
  }

  readonly #followUrl = (): void => {
    this.opened = requestedExperiment();
  };

  override render(): TemplateResult {
    const language = languageOf(this);
    const { catalog, opened, finished, hasBook } = this;
    const listing: Listing | undefined = catalog && { catalog, language, opened, finished, hasBook };
    return html`${opened ? this.#opened(opened, listing, language) : this.#featured(language)}
    ${listing ? html`<step-catalog class="catalog" .listing=${listing}></step-catalog>` : nothing}
    ${this.failure ? html`<p role="alert">${siteMessages[language].catalogFailed} ${this.failure}</p>` : nothing}`;
  }

  #featured(language: Language): TemplateResult {
    const text = siteMessages[language];
    const lessons = this.catalog ? lessonsOf(this.catalog) : [];
    // The first unfinished lesson after the one that was finished last.
    const last = this.finished
      .map((name) => lessons.findIndex((lesson) => lesson.name === name))
      .findLast((at) => at >= 0);
    const open = [...lessons.slice(last), ...lessons].find(({ name }) => !this.finished.includes(name)) ?? lessons[0];
    const name = experimentNames.includes(FEATURED) ? FEATURED : lessons[0]?.name;
    const start = open ? experimentUrl(open.name, language) : nothing;
    const startLabel = open && open.number > 1 ? text.resume(open.number) : text.start;
    return html`<div class="featured ${this.mode}">
      <div class="introduction">
        <slot></slot>
        <p class="actions">
          <a class="start" href=${start}>${startLabel}</a>
          <button @click=${this.#browse}>${text.browse}</button>
          <a href=${experimentUrl(DEFAULT_PLAYGROUND, language)}>${text.playground}</a>
          <button @click=${this.#showExercises}>${text.exercises}</button>
        </p>
      </div>
      ${name ? lab(name, language, true, html`<a slot="next" href=${start}>${startLabel}</a>`) : nothing}
    </div>`;
  }

  #opened(name: string, listing: Listing | undefined, language: Language): TemplateResult {
    const isWide = isPlayground(name) || exerciseNames.includes(name);
    return html`<div class="opened ${isWide ? "playground" : this.mode}">
      ${
        isWide
          ? html`<step-lab mode="playground" experiment=${name} lang=${language}></step-lab>`
          : lab(name, language, false, listing && onward(name, listing, this.#showRecap))
      }
      ${
        listing
          ? html`<step-related .listing=${listing}>
              <button class="link" @click=${this.#browse}>${siteMessages[language].browse}</button>
            </step-related>`
          : nothing
      }
    </div>`;
  }

  /** A link to a fragment would replace the host's route or the reader's share link. */
  readonly #browse = (): void => {
    this.renderRoot.querySelector<StepCatalog>("step-catalog")?.reveal();
  };

  readonly #showRecap = (): void => {
    this.renderRoot.querySelector<StepCatalog>("step-catalog")?.reveal(".recap");
  };

  readonly #showExercises = (): void => {
    this.renderRoot.querySelector<StepCatalog>("step-catalog")?.reveal(".exercises");
  };
}

/** The route goes on with its next lesson or its recap. Any other lesson leads to its challenge or exercise first. */
function onward(name: string, { catalog, language }: Listing, showRecap: () => void): TemplateResult {
  const text = siteMessages[language];
  const lessons = lessonsOf(catalog);
  if (recapAfter(catalog, name)) return html`<button slot="next" @click=${showRecap}>${text.recap}</button>`;
  const next = lessons[lessons.find((lesson) => lesson.name === name)?.number ?? -1]?.name;
  const tasks = [
    [catalog.challenges[name], text.challenge],
    [catalog.exercises[name], text.exercise],
  ];
  const choices = [...(catalog.route.includes(name) ? [] : tasks), [next, text.nextLesson]];
  const [to = DEFAULT_PLAYGROUND, label = text.playground] = choices.find(([to]) => to) ?? [];
  return html`<a slot="next" href=${experimentUrl(to, language)}>${label}</a>`;
}

function lab(name: string, language: Language, autoplay: boolean, next: unknown): TemplateResult {
  return html`<step-lab experiment=${name} lang=${language} ?autoplay=${autoplay}>
    <div class="placeholder">${labMessages[language].loading}</div>
    ${next}
  </step-lab>`;
}
