// Tells a chapter from a part: a Markdown file that exists to be included, and need not work by itself.

import { realpathSync } from "node:fs";

import type { MarkdownFile } from "./markdown.js";
import type { Place } from "./source.js";

/** A blank line, a subheading or a comment. These delimit the sections that are included, and need not be included. */
const BETWEEN_SECTIONS = /^\s*(#{2,6}\s.*|<!--.*-->\s*)?$/;

/** Where a line is written. It is the same in every chapter that has that line. */
function originOf(file: MarkdownFile, { line, origin }: Place): string {
  return `${realpathSync.native(origin?.file ?? file.path)}:${origin?.line ?? line}`;
}

const textOrigins = (file: MarkdownFile): string[] =>
  file.source.lines.filter(({ text }) => !BETWEEN_SECTIONS.test(text)).map((line) => originOf(file, line));

const blockOrigins = (file: MarkdownFile): string[] =>
  file.tags.filter(({ localName }) => localName === "pre").map(({ place }) => originOf(file, place));

function includersOf(file: MarkdownFile, chapters: MarkdownFile[]): MarkdownFile[] {
  const real = realpathSync.native(file.path);
  return chapters.filter((other) => other !== file && other.source.includedFiles.has(real));
}

/**
 * The chapters that include this file, if together they have all of its text and run all of its blocks. Otherwise none.
 * A chapter that shows a file's source has its text, but not its blocks.
 */
export function chaptersWithAllOf(file: MarkdownFile, chapters: MarkdownFile[]): MarkdownFile[] {
  const includers = includersOf(file, chapters);
  if (includers.length === 0) return [];

  const haveAll = (originsOf: (file: MarkdownFile) => string[]): boolean => {
    const included = new Set(includers.flatMap(originsOf));
    return originsOf(file).every((origin) => included.has(origin));
  };
  return haveAll(textOrigins) && haveAll(blockOrigins) ? includers : [];
}

/** Whether another of the chapters includes the code block that begins in this line. */
export function isBlockIncluded(file: MarkdownFile, line: number, chapters: MarkdownFile[]): boolean {
  const origin = originOf(file, { line });
  return includersOf(file, chapters).some((includer) => blockOrigins(includer).includes(origin));
}
