// A chapter's title, from its front matter or its headings.

import { parse } from "node:path";

import { type MarkdownFile, textContent } from "./markdown.js";

/** It `needsHeading` if only the front matter has it. Several `<h1>` are those of sections. */
export function titleOf({ path, source, tags }: MarkdownFile): { title: string; needsHeading: boolean } {
  const top = tags.flatMap(({ localName, element }) => (localName === "h1" && textContent(element).trim()) || []);

  const title = source.frontMatter?.title;
  if (title) return { title, needsHeading: top.length !== 1 && top[0] !== title };

  if (source.frontMatter?.isValid === false) source.warn({ line: 1 }, source.say.invalidFrontMatter);
  return { title: top[0] ?? parse(path).name, needsHeading: false };
}
