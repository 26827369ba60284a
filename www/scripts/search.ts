// Builds the search indexes that src/site/search.ts reads, in each language: of the experiments, book and manual.
//
// `experiments/search-LANG.json` has each experiment, with its narration. `book/LANG/search.json` has each section,
// with its lessons' narration, and the other experiments. `manual/LANG/search.json` has each section, and the Chinese
// one includes the untranslated pages.
import { readFileSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";

import { didYouMean } from "../src/bin/command.js";
import { type Section, searchDocuments, searchedText, sectionsOf } from "../src/bin/layout/sections.js";
import type { Language } from "../src/messages/language.js";
import type { BookSections } from "../src/site/book-files.js";
import type { Catalog } from "../src/catalog/catalog.js";
import { isChallenge } from "../src/catalog/location.js";
import type { SearchDocument, SearchIndex } from "../src/site/search.js";
import { narration } from "./narration.js";
import { root } from "./root.mjs";
import { inContext, parseToml } from "./toml-file.js";

const WORDS_FILE = "book/search.toml";

const lowerCase = z.array(z.string().lowercase());
const wordsFile = z.strictObject({
  ignored: lowerCase,
  synonyms: z.array(lowerCase),
  keywords: z.record(z.string(), z.array(z.string())),
});

/** A reader who searches wants an explanation first, and then a special case or a reference. */
const WEIGHT = { explanation: 1, other: 0.6 };

/** These appendices are references. */
const REFERENCES = ["claims.html", "listings.html", "questions.html"];

const readWords = (): z.infer<typeof wordsFile> =>
  inContext(WORDS_FILE, () => parseToml(readFileSync(join(root, WORDS_FILE), "utf8"), wordsFile));

/** Indexes the experiments. `sources` has the text of each experiment's file. */
export function experimentIndexes(catalog: Catalog, sources: Map<string, string>): Record<Language, SearchIndex> {
  const { keywords, ...words } = readWords();
  const known = [...sources.keys(), ...readdirSync(join(root, "book/en/src"))];
  const unknown = Object.keys(keywords).find((key) => !known.includes(key));
  if (unknown !== undefined)
    throw new Error(`${WORDS_FILE}: there is no experiment or chapter \`${unknown}\`${didYouMean(unknown, known)}`);

  const lessons = catalog.groups.flatMap(({ lessons }) => lessons);
  const entries = catalog.experiments.map((entry) => ({ ...entry, steps: narration(sources.get(entry.name) ?? "") }));

  const index = (language: Language, other: Language): SearchIndex => ({
    ...words,
    documents: entries.map(({ name, title, about, steps }) => ({
      id: name,
      title: title[language],
      context: "",
      keywords: [
        name,
        title[other],
        ...(keywords[name] ?? []),
        // A topic's name leads to its first lesson.
        ...catalog.groups.filter(({ lessons }) => lessons[0] === name).flatMap(({ title }) => [title.en, title.zh]),
      ],
      text: [about[language], ...steps[language]].join(" ").replace(/\s+/g, " ").trim(),
      weight: lessons.includes(name) ? WEIGHT.explanation : WEIGHT.other,
    })),
  });
  return { en: index("en", "zh"), zh: index("zh", "en") };
}

/** Indexes the book. `site` is the built site, with the book in its `book` directory and its figures filled in. */
export async function indexBook(site: string): Promise<void> {
  const { keywords, ...words } = readWords();
  const read = (path: string): string => readFileSync(join(site, path), "utf8");
  const explainingSections = JSON.parse(read("book/sections.json")) as BookSections;
  const catalog = JSON.parse(read("experiments/index.json")) as Catalog;
  const tasks = catalog.experiments
    .filter(({ name, isExercise }) => isExercise || isChallenge(name))
    .map(({ name }) => name);

  for (const language of ["en", "zh"] as const) {
    const experiments = (JSON.parse(read(`experiments/search-${language}.json`)) as SearchIndex).documents;

    const documents: SearchDocument[] = [];
    for (const page of readdirSync(join(site, "book", language)).filter(isIndexedPage)) {
      for (const section of sectionsOf(page, read(`book/${language}/${page}`))) {
        const explained = experiments.filter(({ id }) => explainingSections[language][id]?.url === section.url);
        documents.push(sectionDocument(section, { page, explained, keywords, tasks }));
      }
    }

    // A lesson is found through the section that explains it. Every other experiment is found through its own page.
    for (const document of experiments.filter(({ weight }) => weight === WEIGHT.other))
      documents.push({ ...document, id: `experiments/${document.id}.html`, context: document.id });

    const index: SearchIndex = { ...words, documents };
    writeFileSync(join(site, "book", language, "search.json"), JSON.stringify(index));
  }
}

/** The list of experiments is left out, because it has only their titles. */
const isIndexedPage = (file: string): boolean => file.endsWith(".html") && !file.startsWith("experiments.");

interface SectionContext {
  page: string;
  /** The experiments that the section explains. */
  explained: SearchDocument[];
  /** The keywords of book/search.toml, by experiment or chapter. */
  keywords: Record<string, string[]>;
  /** The names of the exercises and challenges. */
  tasks: string[];
}

function sectionDocument(
  { url, title, chapter, html }: Section,
  { page, explained, keywords, tasks }: SectionContext,
): SearchDocument {
  const lessons = explained.filter(({ weight }) => weight === WEIGHT.explanation);
  const hasOnlyTasks = explained.length > 0 && explained.every(({ id }) => tasks.includes(id));
  return {
    id: url,
    title,
    context: url === page ? "" : chapter,
    keywords: [
      ...(keywords[url.replace(/\.html$/, ".md")] ?? []),
      ...explained.flatMap(({ id }) => keywords[id] ?? []),
      ...lessons.flatMap((lesson) => [lesson.title, ...lesson.keywords]),
    ],
    text: [searchedText(html), ...lessons.map(({ text }) => text)].join(" "),
    weight: REFERENCES.includes(page) || hasOnlyTasks ? WEIGHT.other : WEIGHT.explanation,
  };
}

/** Indexes the manual. A page's `title` is the one in the contents, so that Chinese words find an untranslated page. */
export function manualIndex(pages: { url: string; title: string; html: string }[]): SearchIndex {
  const { ignored, synonyms } = readWords();
  const documents = pages.flatMap(searchDocuments).map((document) => ({
    ...document,
    // Pages in the other language, and those for maintainers, come later.
    weight: /^(\.\.|internals)\//.test(document.id) ? WEIGHT.other : WEIGHT.explanation,
  }));
  return { ignored, synonyms, documents };
}
