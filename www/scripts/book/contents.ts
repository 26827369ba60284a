// The book's table of contents, from SUMMARY.md.
import { readFileSync } from "node:fs";
import { join } from "node:path";

import { escape } from "../../src/basics/escape-html.js";
import type { Language } from "../../src/messages/language.js";
import { root } from "../root.mjs";

export interface Link {
  /** The page's path in the book of its language. */
  url: string;
  title: string;
}

export interface Part {
  /** The part's heading. It is empty for the first part, whose heading is the title of SUMMARY.md itself. */
  title: string;
  pages: Link[];
}

/** Matches `[Title](name.md)`, and captures the title and the name. */
const CHAPTER_LINK = /\[(.+)\]\((.+)\.md\)/g;

export function readContents(language: Language): Part[] {
  const summary = readFileSync(join(root, "book", language, "src/SUMMARY.md"), "utf8");
  const parts = summary.split(/^# /m).slice(1);
  return parts.map((part, index) => ({
    title: index === 0 ? "" : part.slice(0, part.indexOf("\n")),
    pages: [...part.matchAll(CHAPTER_LINK)].map(([, title = "", name]) => ({ url: `${name}.html`, title })),
  }));
}

interface Position {
  /** The page that is shown. */
  url: string;
  /** The relative path from that page to the book's root. */
  up: string;
  /** The entry that is expanded, and the links below it. */
  expanded: string;
  children: Link[];
}

/** Renders the table of contents as HTML, for the page at `position`. */
export function contents(parts: Part[], position: Position): string {
  const item = ({ url, title }: Link): string => {
    const current = url === position.url ? ' aria-current="page"' : "";
    const children = url === position.expanded && position.children.length > 0 ? list(position.children) : "";
    const href = url.startsWith(`${position.url}#`) ? url.slice(position.url.length) : position.up + url;
    return `<li><a href="${href}"${current}>${escape(title)}</a>${children}</li>`;
  };
  const list = (links: Link[]): string => `<ol>${links.map(item).join("")}</ol>`;

  return parts.map(({ title, pages }) => (title ? `<p>${escape(title)}</p>` : "") + list(pages)).join("");
}
