// A lesson in a list: its number or check mark, and its title.

import { css, html, nothing, type TemplateResult } from "lit";

import type { Catalog, ListedLesson } from "../catalog/catalog.js";
import { experimentUrl } from "../catalog/location.js";
import { catalogMessages } from "../messages/catalog.js";
import type { Language } from "../messages/language.js";

/** What the landing page's lists are drawn from. */
export interface Listing {
  catalog: Catalog;
  language: Language;
  /** The experiment that is open. */
  opened: string | undefined;
  finished: string[];
  hasBook: boolean;
}

export const checkMark = (label: string): TemplateResult =>
  html`<span class="number finished" role="img" aria-label=${label}>✓</span>`;

export function lessonLinks(lessons: ListedLesson[], { language, opened, finished }: Listing): TemplateResult {
  const mark = checkMark(catalogMessages[language].finished);
  return html`<ol class="lessons">
    ${lessons.map(
      ({ name, number, title }) =>
        html`<li>
          <a href=${experimentUrl(name, language)} aria-current=${name === opened ? "page" : nothing}>
            ${finished.includes(name) ? mark : html`<span class="number">${number}</span>`}
            <span class="title">${title[language]}</span>
          </a>
        </li>`,
    )}
  </ol>`;
}

export function routeHeader({ catalog: { route }, language, finished }: Listing): TemplateResult {
  const text = catalogMessages[language];
  const done = route.filter((name) => finished.includes(name)).length;
  return html`<header>
    <h3>${text.route}</h3>
    <small>${done > 0 ? text.progress(done, route.length) : text.routeNote(route.length)}</small>
    <progress max=${route.length} value=${done} aria-label=${text.route}></progress>
  </header>`;
}

/** The styles of a list of lessons, and the defaults of the elements that show such lists. */
export const listStyles = css`
  p,
  h2,
  ol,
  ul,
  pre,
  figure {
    margin: 0;
    padding: 0;
    list-style: none;
  }
  a {
    color: inherit;
    text-decoration: none;
  }
  small {
    display: block;
    color: var(--_soft);
    font-size: 13px;
    font-weight: 400;
  }
  header h3 {
    font-size: 16px;
    font-weight: 650;
  }
  progress {
    display: block;
    width: 100%;
    accent-color: var(--_data);
  }
  .lessons a {
    display: flex;
    align-items: start;
    gap: 10px;
    padding: 5px 8px;
    border-radius: 8px;
    line-height: 22px;
    overflow-wrap: anywhere;
  }
  .lessons a:is(:hover, [aria-current]) {
    background: var(--_accent-fill);
    color: var(--_accent);
  }
  .number {
    flex: none;
    width: 22px;
    height: 22px;
    border: 1px solid var(--_lane);
    border-radius: 50%;
    color: var(--_soft);
    font: 11px/20px var(--_sans);
    text-align: center;
  }
  [aria-current] .number {
    border-color: var(--_accent);
    background: var(--_accent);
    color: var(--_on-accent);
  }
  .number.finished {
    border-color: var(--_data);
    background: var(--_data);
    color: var(--_bg);
  }
`;
