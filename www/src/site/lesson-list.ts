// The lessons in learning order and the other experiments, filtered by a search.

import { html, nothing, type TemplateResult } from "lit";

import type { Language } from "../messages/language.js";
import { siteMessages } from "../messages/site.js";
import { excerpt, lessonsOf, matches, searchWords, type Catalog, type Entry } from "./catalog.js";
import { experimentUrl } from "./location.js";

interface ListOptions {
  language: Language;
  query: string;
  /** The experiment that is open. */
  current: string | undefined;
}

export function lessonList(catalog: Catalog, { language, query, current }: ListOptions): TemplateResult {
  const text = siteMessages[language];
  const words = searchWords(query);
  const listed = lessonsOf(catalog);
  const lessons = listed.filter((lesson) => matches(lesson, words));
  const others = catalog.experiments
    .filter(({ name, twinOf }) => (words.length > 0 || !twinOf) && !listed.some((lesson) => lesson.name === name))
    .filter((entry) => matches(entry, words));
  const count = lessons.length + others.length;

  const item = (entry: Entry & { number?: number }): TemplateResult => {
    const found = excerpt(entry, words, language);
    return html`<li>
      <a href=${experimentUrl(entry.name, language)} aria-current=${entry.name === current ? "page" : nothing}>
        ${entry.number ? html`<span class="number">${entry.number}</span>` : nothing}
        <span>
          <span class="title"
            >${entry.title[language]}${entry.lesson && !entry.number ? siteMessages[language].fullSize : ""}</span
          >
          ${entry.number ? nothing : html`<code>${entry.name}</code>`}
          ${found ? html`<small>${found[0]}<mark>${found[1]}</mark>${found[2]}</small>` : nothing}
        </span>
      </a>
    </li>`;
  };
  const group = ({ title }: Catalog["groups"][number]): TemplateResult | typeof nothing => {
    const members = lessons.filter((lesson) => lesson.group === title);
    if (members.length === 0) return nothing;
    return html`<section class="group">
      <h3>${title[language]}</h3>
      <ol>
        ${members.map(item)}
      </ol>
    </section>`;
  };
  const status = count > 0 ? text.found(count) : text.nothingFound(query.trim());
  return html`<p class="status" role="status">${words.length > 0 ? status : nothing}</p>
    ${catalog.groups.map(group)}
    ${
      others.length > 0
        ? html`<section class="more">
            <h2>${text.more}</h2>
            <p>${text.moreNote}</p>
            <ul>
              ${others.map(item)}
            </ul>
          </section>`
        : nothing
    }`;
}
