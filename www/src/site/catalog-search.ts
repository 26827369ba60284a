// The landing page's search: it loads the indexes with the first query, and lists experiments and sections of the book.

import { html, nothing, type ReactiveControllerHost, type TemplateResult } from "lit";

import { lessonsOf } from "../catalog/catalog.js";
import { experimentUrl } from "../catalog/location.js";
import { fetchSiteFile } from "../engine/assets.js";
import { catalogMessages } from "../messages/catalog.js";
import { messageOf } from "../messages/error-message.js";
import { bookUrl } from "./book-files.js";
import type { Listing } from "./lesson-link.js";
import { Search, type Match, type SearchIndex } from "./search.js";

/** The most results in each list. On a phone the second list is below the first. */
const RESULTS_MAX = 10;

export class CatalogSearch {
  readonly #host: ReactiveControllerHost;
  /** The indexes by path. An entry is undefined while it loads, and an error if that has failed. */
  readonly #indexes = new Map<string, Search | Error | undefined>();
  #query = "";

  constructor(host: ReactiveControllerHost) {
    this.#host = host;
  }

  find(query: string): void {
    this.#query = query.trim();
    // Each new query retries the indexes that have failed to load.
    for (const [path, index] of this.#indexes) if (index instanceof Error) this.#indexes.delete(path);
    this.#host.requestUpdate();
  }

  /** The status line and the lists of results. It returns undefined without a query, and while the indexes load. */
  results({ catalog, language, hasBook }: Listing): { status: string; lists: TemplateResult | undefined } | undefined {
    if (!this.#query) return undefined;
    const text = catalogMessages[language];

    const indexes = [this.#index(`experiments/search-${language}.json`)];
    if (hasBook) {
      const book = this.#index(`book/${language}/search.json`);
      // The book's index may be missing, since `npm start` builds it last. The experiments are then searched alone.
      if (!(book instanceof Error)) indexes.push(book);
    }

    const failure = indexes.find((index) => index instanceof Error);
    if (failure) return { status: `${text.searchFailed} ${messageOf(failure, language)}`, lists: undefined };
    if (!indexes.every((index) => index instanceof Search)) return undefined;

    const [experiments = [], pages = []] = indexes.map((index) => index.find(this.#query));
    // The book's pages about experiments would repeat the first list.
    const sections = pages.filter(({ id }) => !id.startsWith("experiments/"));
    const lessons = lessonsOf(catalog);
    const experiment = (match: Match): TemplateResult => {
      const lesson = lessons.find(({ name }) => name === match.id);
      const context = lesson ? `${text.lesson(lesson.number)} · ${lesson.group.title[language]}` : match.id;
      return result(match, context, experimentUrl(match.id, language));
    };
    const section = (match: Match): TemplateResult => result(match, match.context, bookUrl(match.id, language));

    const count = experiments.length + sections.length;
    const shown = Math.min(experiments.length, RESULTS_MAX) + Math.min(sections.length, RESULTS_MAX);
    return {
      status: count > 0 ? text.found(shown, count) : text.nothingFound(this.#query),
      lists: html`<div class="results">
        ${list("experiments", text.experiments, experiments.map(experiment))}
        ${list("sections", text.inBook, sections.map(section))}
      </div>`,
    };
  }

  #index(path: string): Search | Error | undefined {
    if (!this.#indexes.has(path)) void this.#load(path);
    return this.#indexes.get(path);
  }

  async #load(path: string): Promise<void> {
    this.#indexes.set(path, undefined);
    try {
      this.#indexes.set(path, new Search((await (await fetchSiteFile(path)).json()) as SearchIndex));
    } catch (error) {
      this.#indexes.set(path, error instanceof Error ? error : new Error(String(error)));
    }
    this.#host.requestUpdate();
  }
}

function list(kind: string, title: string, items: TemplateResult[]): TemplateResult | typeof nothing {
  if (items.length === 0) return nothing;
  return html`<section class=${kind}>
    <h3>${title}</h3>
    <ol>
      ${items.slice(0, RESULTS_MAX)}
    </ol>
  </section>`;
}

function result({ title, excerpt }: Match, context: string, url: string): TemplateResult {
  return html`<li>
    <a href=${url}>
      <small>${context}</small> <b>${title}</b>
      ${excerpt ? html`<p>${excerpt[0]}<mark>${excerpt[1]}</mark>${excerpt[2]}</p>` : nothing}
    </a>
  </li>`;
}
