// A chapter's title, from its front matter, its headings or SUMMARY.md.

import { parse } from "node:path";

import { escape } from "../../basics/escape-html.js";
import { anchorLink } from "../markdown/headings.js";
import { textContent } from "./html-text.js";
import type { MarkdownFile } from "./markdown.js";

/**
 * `needsHeading` says that the page must add the title as an `<h1>`, because the text lacks it.
 * A single `<h1>` in the text already serves as the title. Several are taken as the headings of sections.
 * `listedName` is the chapter's name in the contents, for a chapter that has no title of its own.
 */
export function titleOf(
  { path, source, tags }: MarkdownFile,
  listedName = "",
): { title: string; needsHeading: boolean } {
  const headings = tags
    .filter(({ localName }) => localName === "h1")
    .map(({ element }) => textContent(element).trim())
    .filter(Boolean);

  const title = source.frontMatter?.title;
  if (title) return { title, needsHeading: headings.length !== 1 && headings[0] !== title };

  if (source.frontMatter?.isValid === false) source.warn({ line: 1 }, source.say.invalidFrontMatter);
  if (headings[0]) return { title: headings[0], needsHeading: false };
  return { title: listedName || parse(path).name, needsHeading: listedName !== "" };
}

/** The heading for a title that the text lacks. In HTML, `#top` always leads to the top of the page. */
export const titleHeading = (title: string): string => `<h1 id="top">${escape(title)}${anchorLink("top")}</h1>`;
