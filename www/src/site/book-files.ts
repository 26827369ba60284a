// What the landing page knows of the book. Only a site that has the book has these files.

import { fetchSiteFile, siteUrl } from "../engine/assets.js";
import { once } from "../engine/once.js";
import type { Language } from "../messages/language.js";

export interface BookSection {
  /** The section's URL, relative to the book of its language. */
  url: string;
  chapter: string;
  title: string;
}

/** The section that explains each experiment, by the experiment's name. Written by scripts/book/index.ts. */
export type BookSections = Record<Language, Record<string, BookSection>>;

export const loadBookSections = once(
  async () => (await (await fetchSiteFile("book/sections.json")).json()) as BookSections,
);

export function bookUrl(path: string, language: Language): string {
  return siteUrl(`book/${language}/${path}`).href;
}
