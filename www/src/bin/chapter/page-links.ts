// The addresses of chapters' pages, and the links between them.
//
// For a single chapter, `html` points a link to `groups.md` at `groups.html`, and warns if that page does not exist
// yet.

import { relative, sep } from "node:path";
import { unescape } from "node:querystring";

import { messageOf } from "../../messages/error-message.js";
import { rootFrom } from "../layout/contents.js";
import type { MarkdownFile, MarkdownTag } from "./markdown.js";

/** The path of a chapter's page from the site's root, with forward slashes. It throws if there is no such page. */
export type AddressOf = (chapter: string) => string;

/** The path of a chapter's page, relative to a folder. */
export const pagePath = (folder: string, chapter: string): string =>
  relative(folder, chapter)
    .replaceAll(sep, "/")
    .replace(/\.\w+$/, ".html");

export const urlOf = (address: string): string => address.split("/").map(encodeURIComponent).join("/");

/** The URL of the address `to`, as the page at the address `from` must write it. */
export const hrefFrom = (from: string, to: string): string => (rootFrom(from) || "./") + urlOf(to);

/** Finds an anchor by its exact name, or else ignoring case and punctuation, in which site generators differ. */
function findAnchor(wanted: string, tags: MarkdownTag[]): string | undefined {
  if (wanted === "top" || tags.some((tag) => tag.id === wanted || tag.getAttribute("name") === wanted)) return wanted;
  const letters = (id: string): string => id.replace(/[^\p{L}\p{N}]/gu, "").toLowerCase();
  return tags.find(({ id }) => id && letters(id) === letters(wanted))?.id;
}

/** Points each link to a chapter at its page, and warns of the local links that lead nowhere. */
export function linkChapters({ path, tags, project, source }: MarkdownFile, addressOf: AddressOf): void {
  const target = (href: string): string => {
    const chapter = project.findChapter(href);
    if (chapter) return hrefFrom(addressOf(path), addressOf(chapter)) + href.replace(/^[^?#]*/, "");

    // Only a plain `#anchor` is checked. A fragment with `=` is a share link's parameters.
    if (!/^#[^=]+$/.test(href)) return href;
    const anchor = findAnchor(unescape(href.slice(1)), tags);
    if (!anchor) throw new Error(source.say.noAnchor);
    return `#${anchor}`;
  };

  for (const tag of tags) {
    const href = tag.localName === "a" ? tag.getAttribute("href") : undefined;
    if (!href) continue;
    try {
      tag.setAttributes({ href: target(href) });
    } catch (error) {
      source.warn(tag.place, source.say.deadLink(unescape(href), messageOf(error, source.language)));
    }
  }
}
