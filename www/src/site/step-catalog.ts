// <step-catalog>: the landing page below its lab. It lists the topics with their lessons, the exercises, the
// challenges and the other experiments, or the results of a search.

import { LitElement, html, nothing, type TemplateResult } from "lit";
import { property } from "lit/decorators.js";

import { lessonsOf, type Entry, type ListedLesson } from "../catalog/catalog.js";
import { exercisesOf, recapAfter } from "../catalog/curriculum.js";
import { experimentUrl, isChallenge } from "../catalog/location.js";
import { customElement } from "../dom/custom-element.js";
import { shared } from "../dom/theme.js";
import { catalogMessages } from "../messages/catalog.js";
import { CatalogSearch } from "./catalog-search.js";
import { features } from "./features.js";
import { checkMark, lessonLinks, listStyles, routeHeader, type Listing } from "./lesson-link.js";
import { catalogStyles } from "./step-catalog.css.js";
import "./step-related.js";
import { pictureStyles, topicPicture } from "./topic-picture.js";

@customElement("step-catalog")
export class StepCatalog extends LitElement {
  @property({ attribute: false }) listing!: Listing;
  readonly #search = new CatalogSearch(this);

  static override styles = [shared, listStyles, pictureStyles, catalogStyles];

  /** Scrolls to the section that `selector` selects, or else to the top of the catalog, and focuses its first link. */
  reveal(selector?: string): void {
    // Until the catalog is revealed, off-screen sections have estimated heights, which would make the scroll miss.
    this.toggleAttribute("revealed", true);
    const section = selector === undefined ? null : this.renderRoot.querySelector(selector);
    (section ?? this.renderRoot).querySelector("a")?.focus({ preventScroll: true });
    (section ?? this).scrollIntoView();
  }

  override render(): TemplateResult {
    const { listing } = this;
    const text = catalogMessages[listing.language];
    const lessons = lessonsOf(listing.catalog);
    const exercises = exercisesOf(listing.catalog, listing.catalog.experiments);
    const challenges = listing.catalog.experiments.filter(({ name }) => isChallenge(name));
    const finished = lessons.filter(({ name }) => listing.finished.includes(name)).length;
    const results = this.#search.results(listing);
    const note = finished > 0 ? text.progress(finished, lessons.length) : text.lessonsNote(lessons.length);

    return html`<div class="bar">
        <div>
          <h2>${text.lessons}</h2>
          <p class="note" role="status">${results?.status ?? note}</p>
        </div>
        <input
          type="search"
          aria-label=${text.search}
          placeholder=${text.search}
          @input=${(event: Event) => this.#search.find((event.target as HTMLInputElement).value)}
        />
      </div>
      ${
        results?.lists ??
        html`${route(lessons, listing)} ${topics(lessons, listing)} ${tasks("exercises", exercises, listing)}
        ${tasks("challenges", challenges, listing)} ${features(listing)} ${experiments(lessons, listing)}`
      }`;
  }
}

/** The beginner's route: the lessons to take first. While its last lesson is open, its recap is shown instead. */
function route(lessons: ListedLesson[], listing: Listing): TemplateResult | typeof nothing {
  const onRoute = lessons.slice(0, listing.catalog.route.length);
  if (onRoute.length === 0) return nothing;
  return (
    recap(onRoute, listing) ??
    html`<section class="route">${routeHeader(listing)} ${lessonLinks(onRoute, listing)}</section>`
  );
}

function recap(lessons: ListedLesson[], listing: Listing): TemplateResult | undefined {
  const { catalog, language, opened } = listing;
  const ending = recapAfter(catalog, opened);
  const challenge = catalog.experiments.find(({ name }) => name === ending?.challenge);
  if (!ending || !challenge) return undefined;

  const summaries = lessons.map((lesson) => ({ ...lesson, title: ending.summaries[lesson.name] ?? lesson.title }));
  return html`<section class="route recap">
    <header><h3>${catalogMessages[language].recap}</h3></header>
    ${lessonLinks(summaries, { ...listing, opened: undefined, finished: [] })}
    <a class="challenge" href=${experimentUrl(challenge.name, language)}>${challenge.title[language]}</a>
  </section>`;
}

function topics(lessons: ListedLesson[], listing: Listing): TemplateResult {
  const { catalog, language } = listing;
  return html`<div class="tiles">
    ${catalog.groups.map(
      (group) =>
        html`<section class="tile topic">
          ${topicPicture(group.picture, language)}
          <hgroup>
            <h3>${group.title[language]}</h3>
            <p class="question">${group.question[language]}</p>
          </hgroup>
          ${lessonLinks(
            group.lessons.flatMap((name) => lessons.filter((lesson) => lesson.name === name)),
            listing,
          )}
        </section>`,
    )}
  </div>`;
}

function link({ name }: Entry, { language, opened }: Listing, content: TemplateResult): TemplateResult {
  return html`<li>
    <a href=${experimentUrl(name, language)} aria-current=${name === opened ? "page" : nothing}>${content}</a>
  </li>`;
}

function tasks(kind: "exercises" | "challenges", entries: Entry[], listing: Listing): TemplateResult | typeof nothing {
  if (entries.length === 0) return nothing;
  const { language, finished } = listing;
  const text = catalogMessages[language];
  // A card drops "Exercise:" or "Challenge:" from its title, because the heading says that.
  const card = ({ name, title, about }: Entry, index: number): TemplateResult =>
    html`${finished.includes(name) ? checkMark(text.solved) : html`<span class="number">${index + 1}</span>`}
      <b>${title[language].replace(/^.*?[:：]\s*/, "")}</b> <small>${about[language]}</small>`;
  return html`<section class="tasks ${kind}">
    <h2>${text[kind]}</h2>
    <p class="note">${text[`${kind}Note`]}</p>
    <ul>
      ${entries.map((entry, index) => link(entry, listing, card(entry, index)))}
    </ul>
  </section>`;
}

function experiments(lessons: ListedLesson[], listing: Listing): TemplateResult {
  const { catalog, language } = listing;
  const text = catalogMessages[language];
  const others = catalog.experiments.filter(
    ({ name, twinOf, isExercise }) =>
      !twinOf && !isExercise && !isChallenge(name) && !lessons.some((lesson) => lesson.name === name),
  );
  const row = ({ name, title, lesson }: Entry): TemplateResult =>
    html`${title[language]}${lesson ? text.fullSize : ""} <code>${name}</code>`;
  return html`<details class="more">
    <summary><b>${text.more}</b> <span class="note">${text.moreNote(others.length)}</span></summary>
    <ul>
      ${others.map((entry) => link(entry, listing, row(entry)))}
    </ul>
  </details>`;
}
