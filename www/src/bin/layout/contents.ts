// A table of contents, and the links from one of its pages to another.
import { escape, escapeAttribute } from "../../basics/escape-html.js";

export interface Link {
  /** The page's URL, relative to the directory of the first page. */
  url: string;
  title: string;
  /** How far the contents indent it. Default: 0. */
  depth?: number;
}

export interface Part {
  /** The part's heading. The first part may have none. */
  title: string;
  pages: Link[];
}

export interface Position {
  /** The page that is shown. */
  url: string;
  /** The entry that is expanded, and the links below it. */
  expanded: string;
  children: Link[];
}

/** The relative path from the page at `url` to the directory of the first page. */
export const rootFrom = (url: string): string => "../".repeat(url.split("/").length - 1);

/** The `href` of a link to `url` on the page at `from`. */
export function hrefTo(url: string, from: string): string {
  const href = url.startsWith(`${from}#`) ? url.slice(from.length) : rootFrom(from) + url;
  return escapeAttribute(href || "./");
}

/** Renders the table of contents as HTML, for the page at `position`. */
export function contents(parts: Part[], position: Position): string {
  const item = ({ url, title, depth }: Link): string => {
    const current = url === position.url ? ' aria-current="page"' : "";
    const children = url === position.expanded && position.children.length > 0 ? list(position.children) : "";
    const indentation = depth ? ` data-depth="${depth}"` : "";
    return `<li${indentation}><a href="${hrefTo(url, position.url)}"${current}>${escape(title)}</a>${children}</li>`;
  };
  const list = (links: Link[]): string => `<ol>${links.map(item).join("")}</ol>`;

  return parts.map(({ title, pages }) => (title ? `<p>${escape(title)}</p>` : "") + list(pages)).join("");
}

/** Puts consecutive entries with the same `part` into one part. */
export function inParts(entries: (Link & { part: string })[]): Part[] {
  const parts: Part[] = [];
  for (const { part, ...link } of entries) {
    const last = parts.at(-1);
    if (last?.title === part) last.pages.push(link);
    else parts.push({ title: part, pages: [link] });
  }
  return parts;
}
