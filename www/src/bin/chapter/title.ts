// A chapter's title, from its front matter or its headings.

import { parse } from "node:path";

import { textContent } from "./html-text.js";
import type { MarkdownFile } from "./markdown.js";

/**
 * `needsHeading` says that the page must add the title as an `<h1>`, because only the front matter has it.
 * A single `<h1>` in the text already serves as the title. Several are taken as the headings of sections.
 */
export function titleOf({ path, source, tags }: MarkdownFile): { title: string; needsHeading: boolean } {
  const headings = tags
    .filter(({ localName }) => localName === "h1")
    .map(({ element }) => textContent(element).trim())
    .filter(Boolean);

  const title = source.frontMatter?.title;
  if (title) return { title, needsHeading: headings.length !== 1 && headings[0] !== title };

  if (source.frontMatter?.isValid === false) source.warn({ line: 1 }, source.say.invalidFrontMatter);
  return { title: headings[0] ?? parse(path).name, needsHeading: false };
}
