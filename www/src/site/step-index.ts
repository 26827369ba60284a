// <step-index>: the experiment that the URL names, or a lesson that plays by itself, above the list of all lessons.
// Its children appear beside the lesson that plays by itself. Every host loads this file, so the lists load on demand.

import { LitElement, html, nothing, type TemplateResult } from "lit";
import { property, state } from "lit/decorators.js";

import { lessonsOf, loadCatalog, type Catalog, type ListedLesson } from "../catalog/catalog.js";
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

/** The lesson that plays by itself when the URL names no experiment. */
const FEATURED = "acks-and-failover";
/** The time that a playground gets for its first frames, before the lists are rendered. */
const FIRST_FRAMES_MS = 200;
/** The longest wait for a playground, which does not start while it is off screen or its download hangs. */
const PLAYGROUND_WAIT_MS = 8000;

@customElement("step-index")
export class StepIndex extends LitElement {
  /** This property only triggers a render. The built-in `lang` property sets the attribute. */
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

  /**
   * Waits until an opened playground has started. It fills the window, and rendering the lists below would delay it.
   */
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

    const nextLesson = lessonToResume(lessons, this.finished);
    const name = experimentNames.includes(FEATURED) ? FEATURED : lessons[0]?.name;
    const start = nextLesson ? experimentUrl(nextLesson.name, language) : nothing;
    const startLabel = nextLesson && nextLesson.number > 1 ? text.resume(nextLesson.number) : text.start;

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
      ${name ? lab(name, language, { autoplay: true, next: html`<a slot="next" href=${start}>${startLabel}</a>` }) : nothing}
    </div>`;
  }

  #opened(name: string, listing: Listing | undefined, language: Language): TemplateResult {
    const isWide = isPlayground(name) || exerciseNames.includes(name);
    return html`<div class="opened ${isWide ? "playground" : this.mode}">
      ${
        isWide
          ? html`<step-lab mode="playground" experiment=${name} lang=${language}></step-lab>`
          : lab(name, language, { autoplay: false, next: listing && nextLink(name, listing, this.#showRecap) })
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

  /** Scrolls to the catalog. A link to a fragment would replace the host's route or the reader's share link. */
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

/** The first unfinished lesson after the one that was finished last. If all are finished, it is the first lesson. */
function lessonToResume(lessons: ListedLesson[], finished: string[]): ListedLesson | undefined {
  // `finished` is in the order of finishing. A name in it that is not a lesson gets the index -1.
  const indexes = finished.map((name) => lessons.findIndex((lesson) => lesson.name === name));
  const lastFinished = indexes.findLast((index) => index >= 0) ?? 0;
  // After the last lesson, the search continues from the first.
  const searchOrder = [...lessons.slice(lastFinished), ...lessons];
  return searchOrder.find(({ name }) => !finished.includes(name)) ?? lessons[0];
}

/**
 * The link at a lesson's end. On the beginner's route it leads to the next lesson, or to the recap after the last.
 * Elsewhere it leads to the lesson's challenge or exercise, if it has one, and otherwise to the next lesson.
 */
function nextLink(name: string, { catalog, language }: Listing, showRecap: () => void): TemplateResult {
  const text = siteMessages[language];
  if (recapAfter(catalog, name)) return html`<button slot="next" @click=${showRecap}>${text.recap}</button>`;

  const link = (experiment: string, label: string): TemplateResult =>
    html`<a slot="next" href=${experimentUrl(experiment, language)}>${label}</a>`;

  if (!catalog.route.includes(name)) {
    const challenge = catalog.challenges[name];
    if (challenge) return link(challenge, text.challenge);
    const exercise = catalog.exercises[name];
    if (exercise) return link(exercise, text.exercise);
  }

  const lessons = lessonsOf(catalog);
  const current = lessons.find((lesson) => lesson.name === name);
  // Numbers count from 1, so a lesson's number is the index of the next lesson.
  const next = current && lessons[current.number];
  return next ? link(next.name, text.nextLesson) : link(DEFAULT_PLAYGROUND, text.playground);
}

function lab(
  name: string,
  language: Language,
  { autoplay, next }: { autoplay: boolean; next: unknown },
): TemplateResult {
  return html`<step-lab experiment=${name} lang=${language} ?autoplay=${autoplay}>
    <div class="placeholder">${labMessages[language].loading}</div>
    ${next}
  </step-lab>`;
}
