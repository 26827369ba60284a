// Renders a text of the book or the manual, as `steplog html` renders an author's chapter.
import { join } from "node:path";
import { serialize } from "parse5";

import { MarkdownFile } from "../../src/bin/chapter/markdown.js";
import { colourful } from "../../src/site/highlight-code.js";
import { linkToManual } from "../manual/urls.js";
import { root } from "../root.mjs";

export interface Source {
  /** The path in the repository from which the text's links start. */
  source: string;
  /** The page's path in the site. */
  url: string;
  markdown: string;
}

/** Returns the HTML of the text. Throws if its markup has a mistake. */
export function renderMarkdown({ source, url, markdown }: Source): string {
  const file = new MarkdownFile(join(root, source), "en", [], colourful, markdown);
  if (file.mistakes.length > 0) throw new Error(file.mistakes.join("\n"));

  return linkToManual(serialize(file.root), { source, url });
}
