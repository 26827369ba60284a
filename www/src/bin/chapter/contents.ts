// Reads the chapters that a command line names, for `check`, `html` and `lab`. It names each file that it leaves out.

import { existsSync } from "node:fs";
import { basename, dirname, relative, resolve } from "node:path";
import { unescape } from "node:querystring";

import type { Language } from "../../messages/language.js";
import { UsageError, didYouMean } from "../command.js";
import { commandMessages } from "../messages.js";
import { printable } from "../output.js";
import { findMarkdown } from "./folder.js";
import { textContent } from "./html-text.js";
import { MarkdownFile, type MarkdownTag, printWarning } from "./markdown.js";
import { chapterMessages } from "./messages.js";
import { chaptersWithAllOf } from "./parts.js";

/** A chapter as a SUMMARY.md lists it. */
export interface Entry {
  file: MarkdownFile;
  /** The text of its link. */
  name: string;
  /** The heading above it. Empty if that is the title of SUMMARY.md itself. */
  part: string;
  /** How many entries it is nested in. */
  depth: number;
}

export interface Contents {
  /** The chapters, sorted by path. A file that is only included by other chapters is not among them. */
  chapters: MarkdownFile[];
  /** The chapters that the SUMMARY.md files list, in their order. Undefined if there is no such file. */
  listed: Entry[] | undefined;
}

export const isSummary = ({ path }: MarkdownFile): boolean => basename(path) === "SUMMARY.md";

const linksOf = ({ tags }: MarkdownFile): MarkdownTag[] => tags.filter(({ localName }) => localName === "a");

/** Throws if an entry of a SUMMARY.md names no file. */
export function readContents(given: string[], language: Language): Contents {
  const { files: paths, leftOut } = findMarkdown(given);
  for (const { path, reason } of leftOut)
    printWarning(`${path}: ${chapterMessages[language].linkNotFollowed[reason]}`, language);

  const files = paths.map((path) => new MarkdownFile(path, language, given));

  // A SUMMARY.md counts only if it was found in a folder. One that is named by itself may come without its chapters.
  const summaries = files.filter((file) => isSummary(file) && !given.includes(file.path));
  const entries = summaries.flatMap((summary) => entriesOf(summary, files));
  const listed = entries.filter((entry) => entry === entries.find(({ file }) => file === entry.file));

  return { chapters: withoutParts(files), listed: summaries.length > 0 ? listed : undefined };
}

/** The heading above a link of a SUMMARY.md. A first-level heading that begins the file is its title, as in mdBook. */
function partAbove(link: MarkdownTag, { tags }: MarkdownFile): string {
  const heading = tags.slice(0, tags.indexOf(link)).findLast(({ localName }) => /^h\d$/.test(localName));
  const isTitle = heading === tags[0] && heading?.localName === "h1";
  return heading && !isTitle ? textContent(heading.element).trim() : "";
}

function depthOf({ element }: MarkdownTag): number {
  let items = 0;
  for (let node = element.parentNode; node && "tagName" in node; node = node.parentNode)
    if (node.tagName === "li") items++;

  // The innermost item is the link's own. A link before or after the list has none.
  return Math.max(items - 1, 0);
}

/** The files that a SUMMARY.md lists. */
function entriesOf(summary: MarkdownFile, files: MarkdownFile[]): Entry[] {
  const { project, source } = summary;
  const { say, language } = source;
  const entries: Entry[] = [];
  const mistakes: string[] = [];

  for (const link of linksOf(summary)) {
    const href = link.getAttribute("href") ?? "";
    const target = project.find(href);
    if (target === undefined) continue;

    const chapter = chapterAt(href, summary);
    const file = files.find(({ path }) => resolve(path) === chapter);
    if (file) {
      const name = textContent(link.element).trim();
      entries.push({ file, name, part: partAbove(link, summary), depth: depthOf(link) });
    } else if (chapter || existsSync(target)) {
      // The file exists, but is not one of the Markdown files that have been read.
      printWarning(source.describe(link.place, say.entryNotRead(unescape(href))), language);
    } else {
      const names = files.map(({ path }) => relative(dirname(summary.path), path));
      const hint = didYouMean(unescape(href), names, commandMessages[language]);
      mistakes.push(source.describe(link.place, say.noSuchEntry(unescape(href), hint)));
    }
  }

  if (mistakes.length > 0) throw new UsageError(printable(mistakes.join("\n")));
  return entries;
}

/** The absolute path of the chapter that a link names, if any. */
function chapterAt(href: string, { project }: MarkdownFile): string | undefined {
  try {
    const path = project.findChapter(href);
    return path && resolve(path);
  } catch {
    // The link names no chapter, or one that may not be published.
    return undefined;
  }
}

/**
 * Leaves out the files that exist only to be included. A file to which a link leads stays, because readers can open it.
 */
function withoutParts(files: MarkdownFile[]): MarkdownFile[] {
  if (files.every(({ source }) => source.includedFiles.size === 0)) return files;

  const linked = new Set(
    files.flatMap((file) => linksOf(file).map((link) => chapterAt(link.getAttribute("href") ?? "", file))),
  );

  let chapters = files;
  for (const file of files) {
    const includers = chaptersWithAllOf(file, chapters);
    if (includers.length === 0 || linked.has(resolve(file.path))) continue;

    chapters = chapters.filter((chapter) => chapter !== file);
    const names = includers.map(({ path }) => path);
    console.error(printable(file.source.say.partOf(file.path, names)));
  }
  return chapters;
}
