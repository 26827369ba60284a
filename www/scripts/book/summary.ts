// The book's table of contents, from SUMMARY.md.
import { join } from "node:path";

import { readContents } from "../../src/bin/chapter/contents.js";
import { pagePath } from "../../src/bin/chapter/page-links.js";
import { type Part, inParts } from "../../src/bin/layout/contents.js";
import type { Language } from "../../src/messages/language.js";
import { root } from "../root.mjs";

export function readSummary(language: Language): Part[] {
  const folder = join(root, "book", language, "src");
  const { listed = [] } = readContents([folder], "en");
  return inParts(listed.map(({ file, name, part }) => ({ url: pagePath(folder, file.path), title: name, part })));
}
