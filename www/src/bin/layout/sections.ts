// Splits a page at its headings, for its contents and for the search.
import type { BookSection } from "../../site/book-files.js";
import type { SearchDocument } from "../../site/search.js";
import type { Link } from "./contents.js";
import { plainText } from "./plain-text.js";

export interface Section extends BookSection {
  /** The level of its heading, from 1 to 3. */
  level: number;
  /** The HTML between its heading and the next one. */
  html: string;
}

/** A heading as markdown/headings.ts writes it. The headings in a lab's picture have no link. */
const HEADING = /<h([1-3]) id="([^"]+)">((?:(?!<\/h\1>).)*?)<a class="anchor"[^>]*><\/a><\/h\1>/gs;

/** Splits `html`, which is the text of the page at the URL `page` or that whole page, at its headings. */
export function sectionsOf(page: string, html: string): Section[] {
  const headings = [...html.matchAll(HEADING)];
  const end = html.includes("</main>") ? html.indexOf("</main>") : undefined;
  const chapter = plainText(headings[0]?.[3] ?? "");

  return headings.map((match, number) => {
    const [heading, level, id, title = ""] = match;
    return {
      url: number === 0 && level === "1" ? page : `${page}#${id}`,
      chapter,
      title: plainText(title),
      level: Number(level),
      html: html.slice(match.index + heading.length, headings[number + 1]?.index ?? end),
    };
  });
}

/** The sections that the contents list below a page. */
export const subsectionsOf = (page: string, html: string): Section[] =>
  sectionsOf(page, html).filter(({ level }) => level === 2);

/** What a reader does not see as text: labs, whose pictures have every label of the player, and hidden code. */
const UNSEARCHED =
  /<(step-lab|script|style)\b.*?<\/\1>|<p class="(lesson-link|on-paper)">.*?<\/p>|<div data-step-setup.*?<\/div>/gs;

export const searchedText = (html: string): string => plainText(html.replace(UNSEARCHED, " "));

/** One document for each section of a page. The page's `title` in the contents finds its first section too. */
export function searchDocuments(page: Link & { html: string }): SearchDocument[] {
  return sectionsOf(page.url, page.html).map(({ url, title, chapter, html }) => ({
    id: url,
    title,
    context: url === page.url ? "" : chapter,
    keywords: url === page.url ? [page.title] : [],
    text: searchedText(html),
    weight: 1,
  }));
}
