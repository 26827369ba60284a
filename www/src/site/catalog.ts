// The list of experiments, experiments/index.json: its order and its search.

import { fetchSiteFile } from "../engine/assets.js";
import type { Text } from "../engine/index.js";
import { once } from "../engine/once.js";
import type { Language } from "../messages/language.js";

/** Written by scripts/experiments.ts. */
export interface Catalog {
  groups: { title: Text; lessons: string[] }[];
  experiments: Entry[];
}

export interface Entry {
  name: string;
  title: Text;
  about: Text;
  narrated: boolean;
  /** The lesson that offers this experiment as the value of a knob. */
  twinOf: string | null;
  /** The lesson whose full-size run this is. */
  lesson: string | null;
}

export interface ListedLesson extends Entry {
  group: Text;
  /** Its place in the learning order, from 1. */
  number: number;
}

/** Characters of a summary that are shown before and after a match. */
const EXCERPT = { before: 30, after: 80 };

export const loadCatalog = once(async () => (await (await fetchSiteFile("experiments/index.json")).json()) as Catalog);

export function lessonsOf({ groups, experiments }: Catalog): ListedLesson[] {
  const lessons = groups.flatMap(({ title, lessons }) =>
    lessons.flatMap((name) => experiments.filter((entry) => entry.name === name).map((entry) => ({ entry, title }))),
  );
  return lessons.map(({ entry, title }, index) => ({ ...entry, group: title, number: index + 1 }));
}

export function searchWords(query: string): string[] {
  return query.normalize("NFKC").toLowerCase().split(/\s+/).filter(Boolean);
}

function contains(texts: string[], word: string): boolean {
  return texts.some((text) => text.normalize("NFKC").toLowerCase().includes(word));
}

export function matches({ name, title, about }: Entry, words: string[]): boolean {
  return words.every((word) => contains([name, title.en, title.zh, about.en, about.zh], word));
}

/** The part of the summary that explains a match, if the name and title do not. A summary can give away the result. */
export function excerpt(entry: Entry, words: string[], language: Language): [string, string, string] | undefined {
  const about = entry.about[language].trim();
  for (const word of words.filter((word) => !contains([entry.name, entry.title[language]], word))) {
    const start = about.toLowerCase().indexOf(word);
    if (start < 0) continue;
    const end = start + word.length;
    const before = about.slice(Math.max(0, start - EXCERPT.before), start);
    const after = about.slice(end, end + EXCERPT.after);
    return [
      before.length < start ? `…${before.replace(/^[!-~]*\s/, "")}` : before,
      about.slice(start, end),
      end + after.length < about.length ? `${after.replace(/\s[!-~]*$/, "")}…` : after,
    ];
  }
  return undefined;
}
