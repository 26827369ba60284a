// A book is what `steplog html` and `steplog lab` publish: one Markdown chapter, or a folder of them.
// This file orders the chapters, and makes their pages in the layout that our own book has.

import { basename, dirname, resolve } from "node:path";
import { serialize } from "parse5";

import { escape } from "../../basics/escape-html.js";
import { ALL_BLOCKS } from "../../chapter/attributes.js";
import { layoutMessages } from "../../messages/layout.js";
import type { Language } from "../../messages/language.js";
import { colourful } from "../../site/highlight-code.js";
import type { SearchDocument } from "../../site/search.js";
import { UsageError } from "../command.js";
import { type Link, type Part, contents, hrefTo, inParts } from "../layout/contents.js";
import { groupLabs } from "../layout/lab-sections.js";
import { type Page, layout } from "../layout/page.js";
import { labelProseTables } from "../layout/prose-tables.js";
import { searchDocuments, subsectionsOf } from "../layout/sections.js";
import { printable } from "../output.js";
import { type Entry, isSummary, readContents } from "./contents.js";
import { embedFiles } from "./embedded-files.js";
import { isFolder } from "./folder.js";
import { MarkdownFile, printWarning } from "./markdown.js";
import { chapterMessages } from "./messages.js";
import { comparePaths } from "./order.js";
import { layoutElements } from "./packaged-layout.js";
import { type AddressOf, linkChapters, pagePath, urlOf } from "./page-links.js";
import { markSkippedBlocks } from "./skipped-blocks.js";
import { titleHeading, titleOf } from "./title.js";

export const INDEX = "index.html";

/** Where the pages are published. */
export interface Site {
  addressOf: AddressOf;
  /** The address of the page that opens first. */
  start: string;
  /** The HTML that loads the icon and steplog's script, for the page at this address. */
  headOf: (address: string) => string;
}

interface Chapter extends Omit<Entry, "file"> {
  path: string;
  title: string;
  /** Its text, for the search. */
  html: string;
}

/** The chapters that get a page, in reading order. As in mdBook, a SUMMARY.md selects them. */
function publishedChapters(folder: string, language: Language): Entry[] {
  const { chapters, listed } = readContents([folder], language);
  if (!listed) {
    const sorted = chapters.toSorted((a, b) => comparePaths(a.path, b.path));
    return sorted.map((file) => ({ file, name: "", part: "", depth: 0 }));
  }

  for (const file of chapters)
    if (!listed.some((entry) => entry.file === file) && !isSummary(file))
      printWarning(`${file.path}: ${file.source.say.notListed}`, language);
  return listed;
}

export class Book {
  /** The chapters of a folder, in order. Empty for a single chapter, which has no list. */
  readonly chapters: Chapter[] = [];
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
    const entries = publishedChapters(path, language ?? "en");
    if (entries.length === 0) throw new UsageError(say.noChapters(path));

    const byPage = new Map<string, string>();
    for (const { file, ...entry } of entries) {
      const page = pagePath(path, file.path);
      const other = byPage.get(page);
      if (other) throw new UsageError(printable(say.samePage(other, file.path)));
      file.project.checkText(file.path);
      byPage.set(page, file.path);
      this.chapters.push({
        ...entry,
        path: file.path,
        title: titleOf(file, entry.name).title,
        html: serialize(file.root),
      });
    }

    this.home = byPage.get(INDEX);
    const chineseCount = entries.filter(({ file }) => file.textLanguage === "zh").length;
    if (chineseCount * 2 >= entries.length) this.#listLanguage = "zh";
  }

  /** A folder's title is that of its index.md, or else its name. */
  get #title(): string {
    return this.chapters.find(({ path }) => path === this.home)?.title ?? basename(resolve(this.folder));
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

  searchDocuments({ addressOf }: Site): SearchDocument[] {
    return this.chapters.flatMap(({ path, title, html }) => {
      // The text above a chapter's first heading is found under its title.
      const text = /^\s*<h1 id=/.test(html) ? html : titleHeading(title) + html;
      return searchDocuments({ url: urlOf(addressOf(path)), title, html: text });
    });
  }

  /** The page that lists the chapters. */
  listPage(site: Site): Promise<string> {
    const title = this.#title;
    const parts = this.#parts(site);
    const position = { url: site.start, expanded: site.start, children: [] };
    const html = `${titleHeading(title)}<nav>${contents(parts, position)}</nav>`;

    const page = { ...position, title, html, hasPictures: false, previous: undefined, next: parts[0]?.pages[0] };
    return this.#inLayout(page, site.start, this.#language ?? this.#listLanguage, site);
  }

  /** Makes a chapter's page, and prints its embedded files and warnings. It adds each file that it names to `used`. */
  async chapterPage(path: string, site: Site, used = new Set<string>()): Promise<string> {
    used.add(path);
    const file = new MarkdownFile(path, this.#language ?? "en", [this.folder], colourful);
    const { source, project } = file;
    const language = this.#language ?? file.textLanguage;

    const canRun = await markSkippedBlocks(file, language);
    try {
      embedFiles(file);
      linkChapters(file, site.addressOf);
    } finally {
      for (const named of project.named) used.add(named);
    }

    const listed = this.chapters.find((chapter) => resolve(chapter.path) === resolve(path));
    const { title, needsHeading } = titleOf(file, listed?.name);
    for (const embedded of project.read) console.error(printable(source.say.embedded(embedded)));
    for (const mistake of file.mistakes) printWarning(mistake, source.language);
    file.printWarnings();
    if (this.chapters.length === 0 && !canRun) printWarning(`${path}: ${source.say.noBlocks}`, source.language);

    const address = site.addressOf(path);
    const url = urlOf(address);
    const text = (needsHeading ? titleHeading(title) : "") + serialize(file.root);
    const page: Page = {
      url,
      title,
      html: groupLabs(labelProseTables(text, language)),
      hasPictures: canRun,
      expanded: url,
      children: subsectionsOf(url, text),
      ...this.#adjacent(url, site),
    };
    return this.#inLayout(page, address, language, site);
  }

  #parts({ addressOf }: Site): Part[] {
    return inParts(
      this.chapters.map(({ path, title, part, depth }) => ({ url: urlOf(addressOf(path)), title, part, depth })),
    );
  }

  #adjacent(url: string, site: Site): Record<"previous" | "next", Link | undefined> {
    const order = this.#parts(site).flatMap(({ pages }) => pages);
    const index = order.findIndex((link) => link.url === url);
    return { previous: order[index - 1], next: index < 0 ? undefined : order[index + 1] };
  }

  async #inLayout(page: Page, address: string, language: Language, site: Site): Promise<string> {
    const text = layoutMessages[language];
    const head = `<title>${escape(page.title)}</title>\n${await layoutElements()}\n${site.headOf(address)}`;
    const frame = { language, head, bodyAttributes: ALL_BLOCKS, contentsTitle: text.contents };

    // The contents of a single chapter are its sections, and the browser can search it.
    if (this.chapters.length === 0) {
      const brand = `<span class="title">${escape(page.title)}</span>`;
      return layout(page, { ...frame, brand, searchHint: undefined, parts: [{ title: "", pages: [page] }] });
    }

    const brand = `<a class="title" href="${hrefTo(site.start, page.url)}">${escape(this.#title)}</a>`;
    return layout(page, { ...frame, brand, searchHint: text.searchChapters, parts: this.#parts(site) });
  }
}
