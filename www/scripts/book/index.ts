// Renders the book, one mdBook for each language, into book/out. Four of its pages are generated.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { root } from "../../../tests/support/install.mjs";
import type { Experiments } from "../experiments.js";
import { xtask } from "../xtask.js";
import { differences } from "./differences.js";
import { experimentList } from "./experiment-list.js";
import { compareListings } from "./listings.js";
import { listingsTable } from "./listings-table.js";
import { misconceptions } from "./misconceptions.js";

export async function renderBook(experiments: Experiments): Promise<void> {
  const listings = compareListings(experiments);
  const scratch = mkdtempSync(join(tmpdir(), "steplog-book-"));
  const render = (language: "en" | "zh"): Promise<void> => {
    const insertions = [
      { placeholder: "<!-- misconceptions -->", text: misconceptions(experiments, language) },
      { placeholder: "<!-- listings -->", text: listingsTable(listings, language) },
      { placeholder: "<!-- differences -->", text: differences(language) },
      { placeholder: "<!-- experiments -->", ...experimentList(experiments, language) },
    ];
    const file = join(scratch, `${language}.json`);
    writeFileSync(file, JSON.stringify(insertions));
    return xtask("book", join(root, "book", language), file, join(root, "book/out", language));
  };
  try {
    await Promise.all([render("en"), render("zh")]);
  } finally {
    rmSync(scratch, { recursive: true });
  }
}
