// Renders the book into a built site, in both languages.
import { join } from "node:path";

import type { Language } from "../../src/messages/language.js";
import type { BookSections } from "../../src/site/book-files.js";
import type { Experiments } from "../experiments.js";
import { writeFile } from "../write-file.js";
import { bundleAssets } from "./assets.js";
import { compareListings } from "./listings.js";
import { arrange } from "./pages.js";
import { sitePage } from "./site-page.js";
import { readSummary } from "./summary.js";
import { renderTexts } from "./texts.js";

export async function renderBook(experiments: Experiments, site: string): Promise<void> {
  const directory = join(site, "book");
  const assets = await bundleAssets(directory);
  const listings = compareListings(experiments);

  const writePages = (language: Language): BookSections[Language] => {
    const parts = readSummary(language);
    const texts = renderTexts(parts, { experiments, listings, language });
    const { pages, sections } = arrange({ experiments, language, parts, texts });

    for (const page of pages)
      writeFile(join(directory, language, page.url), sitePage(page, { name: "book", language, parts, assets }));
    return sections;
  };

  const sections: BookSections = { en: writePages("en"), zh: writePages("zh") };
  writeFile(join(directory, "sections.json"), JSON.stringify(sections));
}
