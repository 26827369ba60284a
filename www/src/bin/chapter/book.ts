// A book is what `steplog html` and `steplog lab` publish: one Markdown chapter, or a folder of them.
// This file orders the chapters, and makes their pages and the navigation between them.

import { basename, dirname, resolve } from "node:path";

import { escape, escapeAttribute } from "../../basics/escape-html.js";
import type { Language } from "../../messages/language.js";
import { colourful } from "../../site/highlight-code.js";
import { UsageError } from "../command.js";
import { printable } from "../output.js";
import { isSummary, readContents } from "./contents.js";
import { embedFiles } from "./embedded-files.js";
import { isFolder } from "./folder.js";
import { type AddressOf, hrefFrom, linkChapters, pagePath } from "./page-links.js";
import { MarkdownFile, printWarning } from "./markdown.js";
import { chapterMessages } from "./messages.js";
import { type Page, sections } from "./page.js";
import { markSkippedBlocks } from "./skipped-blocks.js";
import { titleOf } from "./title.js";

export const INDEX = "index.html";

/** Sorts by path, with 2 before 10. A folder's index.md or README.md comes before the other files in it. */
function sortedByName(files: MarkdownFile[]): MarkdownFile[] {
  // The path without its extension, and without a file name of "index" or "readme".
  const name = ({ path }: MarkdownFile): string => path.replace(/((?<![^/\\])(index|readme))?\.\w+$/i, "");
  return files.toSorted((a, b) => name(a).localeCompare(name(b), "en", { numeric: true }));
}

/** The chapters that get a page, in reading order. As in mdBook, a SUMMARY.md selects them. */
function publishedChapters(folder: string, language: Language): MarkdownFile[] {
  const { chapters, listed } = readContents([folder], language);
  if (!listed) return sortedByName(chapters);

  for (const file of chapters)
    if (!listed.includes(file) && !isSummary(file))
      printWarning(`${file.path}: ${file.source.say.notListed}`, language);
  return listed;
}

export class Book {
  /** The chapters of a folder, in order. Empty for a single chapter, which has no list. */
  readonly chapters: { path: string; title: string }[] = [];
  /** The chapter that opens first. If it is undefined, the list of chapters opens first. */
  readonly home: string | undefined;
  readonly folder: string;
  /** The language that the user has chosen. Without one, the text decides. */
  readonly #language: Language | undefined;
  /** The language of the list of chapters, unless the user has chosen one. It is that of most chapters. */
  readonly #listLanguage: Language = "en";

  constructor(path: string, language: Language | undefined) {
    this.folder = isFolder(path) ? path : dirname(path);
    this.#language = language;
    this.home = path;
    if (!isFolder(path)) return;

    const say = chapterMessages[language ?? "en"];
    const files = publishedChapters(path, language ?? "en");
    if (files.length === 0) throw new UsageError(say.noChapters(path));

    const byPage = new Map<string, string>();
    for (const file of files) {
      const page = pagePath(path, file.path);
      const other = byPage.get(page);
      if (other) throw new UsageError(printable(say.samePage(other, file.path)));
      file.project.checkText(file.path);
      byPage.set(page, file.path);
    }

    this.home = byPage.get(INDEX);
    this.chapters = files.map((file) => ({ path: file.path, title: titleOf(file).title }));
    const chineseCount = files.filter(({ textLanguage }) => textLanguage === "zh").length;
    if (chineseCount * 2 >= files.length) this.#listLanguage = "zh";
  }

  /** Warns if nothing in a folder can run. A single chapter's page has its own warning. */
  async warnIfNothingRuns(): Promise<void> {
    const language = this.#language ?? "en";
    for (const { path } of this.chapters) {
      const canRun = await markSkippedBlocks(new MarkdownFile(path, language, [this.folder]), language);
      if (canRun) return;
    }
    if (this.chapters.length > 0) printWarning(`${this.folder}: ${chapterMessages[language].noBlocks}`, language);
  }

  /** The page that lists the chapters. It belongs at the site's root. */
  listPage(addressOf: AddressOf): Page {
    const title = basename(resolve(this.folder));
    const main = `<h1>${escape(title)}</h1><nav>${this.#list(INDEX, addressOf)}</nav>`;
    return { title, language: this.#language ?? this.#listLanguage, main };
  }

  /** Makes a chapter's page, and prints its embedded files and warnings. It adds each file that it names to `used`. */
  async chapterPage(path: string, addressOf: AddressOf, used = new Set<string>()): Promise<Page> {
    used.add(path);
    const file = new MarkdownFile(path, this.#language ?? "en", [this.folder], colourful);
    const { source, project } = file;
    const language = this.#language ?? file.textLanguage;

    const canRun = await markSkippedBlocks(file, language);
    try {
      embedFiles(file);
      linkChapters(file, addressOf);
    } finally {
      for (const named of project.named) used.add(named);
    }

    const { title, needsHeading } = titleOf(file);
    for (const embedded of project.read) console.error(printable(source.say.embedded(embedded)));
    for (const mistake of file.mistakes) printWarning(mistake, source.language);
    file.printWarnings();
    if (this.chapters.length === 0 && !canRun) printWarning(`${path}: ${source.say.noBlocks}`, source.language);

    const text = (needsHeading ? `<h1>${escape(title)}</h1>` : "") + sections(file);
    return { title, language, main: this.#withNavigation(text, path, addressOf, language) };
  }

  /** The link to a chapter from the page at the address `from`. Empty if there is no chapter at `index`. */
  #link(index: number, from: string, addressOf: AddressOf, attributes = ""): string {
    const chapter = this.chapters[index];
    if (!chapter) return "";

    const to = addressOf(chapter.path);
    const href = escapeAttribute(hrefFrom(from, to));
    return `<a href="${href}"${to === from ? ' aria-current="page"' : attributes}>${escape(chapter.title)}</a>`;
  }

  #list(from: string, addressOf: AddressOf): string {
    return `<ul>${this.chapters.map((_, index) => `<li>${this.#link(index, from, addressOf)}</li>`).join("")}</ul>`;
  }

  #withNavigation(text: string, path: string, addressOf: AddressOf, language: Language): string {
    const index = this.chapters.findIndex((chapter) => resolve(chapter.path) === resolve(path));
    if (index < 0) return text;

    const from = addressOf(path);
    const summary = `<summary>${chapterMessages[language].chapters}</summary>`;
    const list = `<details${path === this.home ? " open" : ""}>${summary}${this.#list(from, addressOf)}</details>`;
    const neighbours =
      this.#link(index - 1, from, addressOf, ' rel="prev"') + this.#link(index + 1, from, addressOf, ' rel="next"');
    return `<nav class="chapters">${list}</nav>${text}<footer class="neighbours">${neighbours}</footer>`;
  }
}
