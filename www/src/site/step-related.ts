// <step-related>: beside an open experiment, the other lessons of its topic and its section of the book.
//
// The lessons are the experiments that the catalog lists in order. The route is the series of lessons for beginners.
// The other experiments, such as exercises, challenges and full-size runs, belong to a lesson.

import { LitElement, css, html, nothing, type TemplateResult } from "lit";
import { property, state } from "lit/decorators.js";

import { lessonsOf, type Entry, type ListedLesson } from "../catalog/catalog.js";
import { exercisesOf } from "../catalog/curriculum.js";
import { experimentUrl } from "../catalog/location.js";
import { customElement } from "../dom/custom-element.js";
import { shared } from "../dom/theme.js";
import { catalogMessages } from "../messages/catalog.js";
import { bookUrl, loadBookSections, type BookSections } from "./book-files.js";
import { lessonLinks, listStyles, routeHeader, type Listing } from "./lesson-link.js";

const styles = css`
  nav {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(min(100%, 240px), 1fr));
    align-items: start;
    gap: 14px 24px;
  }
  header {
    padding: 6px 8px;
  }
  .links {
    display: grid;
    gap: 8px;
  }
  .links a {
    padding: 8px 12px;
    border: 1px solid var(--_line);
    border-radius: 10px;
    background: var(--_bg);
    font-weight: 550;
  }
  .links a:hover {
    border-color: var(--_accent);
  }
  .links :is(.next, .nextExercise) {
    color: var(--_accent);
  }
  .links p {
    padding: 4px 13px;
  }
`;

@customElement("step-related")
export class StepRelated extends LitElement {
  @property({ attribute: false }) listing!: Listing;
  @state() private sections: BookSections | undefined;

  static override styles = [shared, listStyles, styles];

  protected override firstUpdated(): void {
    if (!this.listing.hasBook) return;
    loadBookSections().then(
      (sections) => (this.sections = sections),
      // The header still links to the book.
      () => undefined,
    );
  }

  override render(): TemplateResult {
    const { catalog, language, opened } = this.listing;
    const text = catalogMessages[language];
    const lessons = lessonsOf(catalog);
    const entry = catalog.experiments.find(({ name }) => name === opened);
    // A twin is a variant that a lesson offers through a knob. It gets that lesson's links.
    const lesson = lessons.find(({ name }) => name === (entry?.twinOf ?? opened));
    // The lesson to which a full-size run or an exercise belongs.
    const parentLesson = lessons.find(({ name }) => name === entry?.lesson || catalog.exercises[name] === opened);
    const section = entry && this.sections?.[language][entry.name];

    // A lesson's number is its index plus 1.
    const previous = lesson && lessons[lesson.number - 2];
    const next = lesson && lessons[lesson.number];

    const named = (name: string | undefined) => catalog.experiments.find((experiment) => experiment.name === name);
    const challenge = lesson && named(catalog.challenges[lesson.name]);
    const exercise = lesson && named(catalog.exercises[lesson.name]);
    const exercises = exercisesOf(catalog, catalog.experiments);
    const exerciseIndex = exercises.findIndex((candidate) => candidate === entry);
    const nextExercise = exerciseIndex < 0 ? undefined : exercises[exerciseIndex + 1];

    const link = (
      kind: "previous" | "next" | "lessonOfRun" | "challenge" | "exercise" | "nextExercise",
      to: Entry | undefined,
    ): TemplateResult | typeof nothing =>
      to
        ? html`<a class=${kind} href=${experimentUrl(to.name, language)}>
            <small>${text[kind]}</small> ${to.title[language]}
          </a>`
        : nothing;

    return html`<nav aria-label=${text.related}>
      ${lesson ? siblings(lesson, lessons, this.listing) : nothing}
      <div class="links">
        ${link("next", next)} ${link("nextExercise", nextExercise)} ${link("challenge", challenge)}
        ${link("exercise", exercise)} ${link("lessonOfRun", parentLesson)}
        ${
          section
            ? html`<a href=${bookUrl(section.url, language)}><small>${text.readInBook}</small> ${section.title}</a>`
            : nothing
        }
        ${link("previous", previous)}
        <p><slot></slot></p>
      </div>
    </nav>`;
  }
}

/** Lists the lessons of the route if `lesson` is on it, and otherwise those of its topic. */
function siblings(lesson: ListedLesson, lessons: ListedLesson[], listing: Listing): TemplateResult {
  const { catalog, language } = listing;
  const isOnRoute = catalog.route.includes(lesson.name);
  const shown = lessons.filter(({ name, group }) =>
    isOnRoute ? catalog.route.includes(name) : group === lesson.group,
  );
  const header = isOnRoute
    ? routeHeader(listing)
    : html`<header>
        <small>${catalogMessages[language].position(lesson.number, lessons.length)}</small>
        <h3>${lesson.group.title[language]}</h3>
      </header>`;
  return html`<div>${header} ${lessonLinks(shown, { ...listing, opened: lesson.name })}</div>`;
}
