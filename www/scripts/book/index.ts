// Renders the book into book/out. mdBook renders the text of each language, of which four pages are generated.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import type { Language } from "../../src/messages/language.js";
import type { BookSections } from "../../src/site/book-files.js";
import type { Experiments } from "../experiments.js";
import { root } from "../root.mjs";
import { xtask } from "../xtask.js";
import { bundleAssets } from "./assets.js";
import { readContents } from "./contents.js";
import { differences } from "./differences.js";
import { experimentList } from "./experiment-list.js";
import { layout } from "./layout.js";
import { compareListings } from "./listings.js";
import { listingsTable } from "./listings-table.js";
import { misconceptions } from "./misconceptions.js";
import { readPages } from "./pages.js";
import { systemDiagram } from "./system-diagram.js";

const OUT = join(root, "book/out");

export async function renderBook(experiments: Experiments): Promise<void> {
  const listings = compareListings(experiments);
  const scratch = mkdtempSync(join(tmpdir(), "steplog-book-"));

  const renderText = (language: Language): Promise<void> => {
    const insertions = [
      { placeholder: "<!-- system diagram -->", text: systemDiagram(language) },
      { placeholder: "<!-- misconceptions -->", text: misconceptions(experiments, language) },
      { placeholder: "<!-- listings -->", text: listingsTable(listings, language) },
      { placeholder: "<!-- differences -->", text: differences(language) },
      { placeholder: "<!-- experiments -->", ...experimentList(experiments, language) },
    ];
    const file = join(scratch, `${language}.json`);
    writeFileSync(file, JSON.stringify(insertions));
    return xtask("book", join(root, "book", language), file, join(scratch, language));
  };

  try {
    rmSync(OUT, { recursive: true, force: true });
    const [assets] = await Promise.all([bundleAssets(OUT), renderText("en"), renderText("zh")]);

    const writePages = (language: Language): BookSections[Language] => {
      const parts = readContents(language);
      const { pages, sections } = readPages({ experiments, language, parts, directory: join(scratch, language) });

      mkdirSync(join(OUT, language, "experiments"), { recursive: true });
      for (const page of pages)
        writeFileSync(join(OUT, language, page.url), layout(page, { name: "book", language, parts, assets }));
      return sections;
    };

    const sections: BookSections = { en: writePages("en"), zh: writePages("zh") };
    writeFileSync(join(OUT, "sections.json"), JSON.stringify(sections));
  } finally {
    rmSync(scratch, { recursive: true });
  }
}
