// Parses the directives with which VitePress and mdBook include a file, and selects the lines that a directive names.

import { extname } from "node:path";

import { sectionAt } from "./headings.js";
import { type TextLine, anchorNamed, regionMarker, regionsNamed } from "./regions.js";

/** Either `<!-- @include: path -->` of VitePress, or `{{#include path}}` of mdBook, which a backslash can escape. */
export const INCLUDE = /(<!--\s*@include:.*?-->|\\?\{\{\s*#include\s[^}]*\}\})/;
/** VitePress' `<<< path#region{highlighted lines and language} [title]`. */
const SNIPPET = /^<<<\s*([^<\s].*?)(?<!\s)(?:#([^\s{[/]+))?(?:\s*\{([\d,-]*)\s*([\w#+-]*)[^}]*\})?(?:\s*(\[.*\]))?\s*$/;
/** VitePress' `<!-- @include: path#region{first,last} -->`. */
const COMMENT_INCLUDE = /^<!--\s*@include:\s*(.*?)(?:#([^\s{/]+?))?(?:\{(\d*),(\d*)\})?(?<!\s)\s*-->$/;
/** mdBook's `{{#include path:first:last}}`, or `{{#include path:anchor}}`. */
const MDBOOK_INCLUDE = /#include\s+([^:]*?)(?::(\d*)(?::(\d*))?|:(.*?))?(?<!\s)\s*\}\}$/;

export interface Include {
  syntax: "comment" | "snippet" | "mdBook" | "import";
  path: string;
  /** Empty for the whole file. */
  region: string;
  /** The first and last line, counted from 1 within the region. */
  range?: [number, number];
}

const rangeOf = (first: string | undefined, last: string | undefined): Pick<Include, "range"> =>
  first === undefined ? {} : { range: [Number(first) || 1, last ? Number(last) : Infinity] };

/** `directive` matches `INCLUDE`. */
export function parseInclude(directive: string): Include {
  const comment = COMMENT_INCLUDE.exec(directive);
  if (comment) {
    const [, path = "", region = "", first, last] = comment;
    return { syntax: "comment", path, region, ...rangeOf(first, last) };
  }

  // `path:5` selects only line 5, whereas `path:5:` has an empty `last`, and selects from line 5 to the end.
  const [, path = "", first, last = first, region = ""] = MDBOOK_INCLUDE.exec(directive) ?? [];
  return { syntax: "mdBook", path, region, ...rangeOf(first, last) };
}

/**
 * Parses a `<<<` line. The returned `info` is what would follow the opening fence if the code were written in place.
 */
export function parseSnippet(
  line: string,
  isFile: (path: string) => boolean,
): { include: Include; info: string } | undefined {
  const [, path, region = "", highlighted = "", language, title = ""] = SNIPPET.exec(line) ?? [];
  if (!path) return undefined;

  // Prose can begin with these signs too, as in `<<< Back`. So a snippet must name a language, have a path with a
  // folder or an extension, or name a file that exists.
  const isSnippet = Boolean(language) || /^\S*\/|\.\w+$/.test(path) || isFile(path);
  if (!isSnippet) return undefined;

  const info = `${language || extname(path).slice(1)} {${highlighted}} ${title}`;
  return { include: { syntax: "snippet", path, region }, info };
}

interface Selection<Line> {
  lines: Line[];
  /** Several regions have the name. VitePress 1 includes the first of them, and later versions all. */
  isRepeated?: boolean;
}

function selectRegion<Line extends TextLine>(
  all: Line[],
  { syntax, region: name }: Include,
): Selection<Line> | "noRegion" | "unclosedRegion" {
  if (syntax === "mdBook") {
    const lines = anchorNamed(all, name);
    return lines ? { lines } : "noRegion";
  }

  const regions = regionsNamed(all, name);
  if (regions === "unclosedRegion" || regions.length === 0) {
    // In `<!-- @include: a.md#name -->`, the name can also be that of a heading.
    const lines = syntax === "comment" ? sectionAt(all, name) : undefined;
    if (lines) return { lines };
    return regions === "unclosedRegion" ? regions : "noRegion";
  }

  // Only a snippet leaves out the markers of the regions inside it.
  const lines = regions.flatMap(({ lines, style }) =>
    syntax === "snippet" ? lines.filter(({ text }) => regionMarker(text)?.style !== style) : lines,
  );
  return { lines, isRepeated: regions.length > 1 };
}

export function selectLines<Line extends TextLine>(
  all: Line[],
  include: Include,
): Selection<Line> | "noRegion" | "unclosedRegion" | "noLines" {
  const selection = include.region ? selectRegion(all, include) : { lines: all };
  if (typeof selection === "string" || !include.range) return selection;

  const [first, last] = include.range;
  const lines = selection.lines.slice(first - 1, last);
  return lines.length > 0 ? { ...selection, lines } : "noLines";
}
