// The book's texts as HTML: its chapters, with the parts of them that are generated, and a text for each experiment.
import { readFileSync } from "node:fs";
import { join } from "node:path";

import type { Part } from "../../src/bin/layout/contents.js";
import type { Language } from "../../src/messages/language.js";
import type { Experiments } from "../experiments.js";
import { root } from "../root.mjs";
import { differences } from "./differences.js";
import { experimentList } from "./experiment-list.js";
import type { Compared } from "./listings.js";
import { listingsTable } from "./listings-table.js";
import { renderMarkdown } from "./markdown.js";
import { misconceptions } from "./misconceptions.js";
import { systemDiagram } from "./system-diagram.js";

interface Data {
  experiments: Experiments;
  listings: Compared[];
  language: Language;
}

/** Returns the HTML of each text, by its URL in the book of its language. */
export function renderTexts(parts: Part[], { experiments, listings, language }: Data): Map<string, string> {
  const sourceOf = (url: string): string => `book/${language}/src/${url.replace(/\.html$/, ".md")}`;
  const urls = parts.flatMap(({ pages }) => pages.map(({ url }) => url));
  const chapters = urls.map((url) => ({ url, markdown: readFileSync(join(root, sourceOf(url)), "utf8") }));

  const list = experimentList(experiments, language);
  const insertions = {
    "<!-- system diagram -->": systemDiagram(language),
    "<!-- misconceptions -->": misconceptions(experiments, language),
    "<!-- listings -->": listingsTable(listings, language),
    "<!-- differences -->": differences(language),
    "<!-- experiments -->": list.text,
  };
  for (const [placeholder, text] of Object.entries(insertions)) {
    const [chapter, other] = chapters.filter(({ markdown }) => markdown.includes(placeholder));
    if (!chapter || other) throw new Error(`book/${language}: exactly one chapter must have ${placeholder}`);
    chapter.markdown = chapter.markdown.replace(placeholder, () => text);
  }

  const texts = new Map<string, string>();
  for (const { url, markdown } of [...chapters, ...list.pages]) {
    // The pages of the experiments have no files. Their text comes from the chapter that lists them.
    const source = sourceOf(urls.includes(url) ? url : "experiments.html");
    texts.set(url, renderMarkdown({ source, url: `book/${language}/${url}`, markdown }));
  }
  return texts;
}
