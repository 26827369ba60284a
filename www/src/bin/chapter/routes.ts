// `steplog lab` with a chapter or a folder. It serves those chapters, and the ones that their pages link to.
//
// An address is a path in the served site, and the empty address is the first page. A page's version is a hash of the
// modification times of its files. With `--watch`, the page polls its version, and reloads when that has changed.

import { createHash } from "node:crypto";
import { existsSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { unescape } from "node:querystring";

import { escape } from "../../basics/escape-html.js";
import { messageOf } from "../../messages/error-message.js";
import type { Language } from "../../messages/language.js";
import { SEARCH_SCRIPT } from "../../site/book/chapter-files.js";
import type { Reply, Routes } from "../site-server.js";
import { Book, type Site } from "./book.js";
import { findMarkdown } from "./folder.js";
import { searchScript } from "./packaged-layout.js";
import { hrefFrom, pagePath } from "./page-links.js";

const VERSION_PATH = "chapter-version";
/** The prefix of the chapters' addresses. It keeps a chapter from hiding a page of the site, such as embed.html. */
const PREFIX = "chapters/";
const WATCH_INTERVAL_MS = 500;

interface Served {
  html: string;
  /** The files that it was made from. */
  used: Set<string>;
  version: string;
}

/** A script that reloads the page at this address once its version has changed. */
function reloadScript(address: string, version: string): string {
  const versionUrl = `${hrefFrom(address, VERSION_PATH)}?${encodeURIComponent(address)}`;
  const reload = `fetch("${versionUrl}").then(async (it) => (await it.text()) === "${version}" || location.reload(), () => {})`;
  return `<script>setInterval(() => ${reload}, ${WATCH_INTERVAL_MS})</script>`;
}

function headOf(address: string): string {
  const icon = `<link rel="icon" href="${hrefFrom(address, "favicon.svg")}">`;
  const script = `<script type="module" src="${hrefFrom(address, "step-lab.js")}"></script>`;
  return `${icon}\n${script}`;
}

/** The pages of a chapter or a folder. Each is made again when one of its files has changed. */
class Pages {
  readonly #path: string;
  readonly #language: Language | undefined;
  /** The path of each chapter that a page has linked to, by its address. */
  readonly #chapters = new Map<string, string>();
  /** The pages that have been made, by their address. */
  readonly #pages = new Map<string, Served>();
  #book: Book;
  #bookVersion: string;

  constructor(path: string, language: Language | undefined) {
    this.#path = path;
    this.#language = language;
    this.#book = new Book(path, language);
    this.#bookVersion = this.#currentBookVersion();
  }

  /** Makes the first page, and rejects if that fails. */
  async prepare(): Promise<void> {
    await this.#book.warnIfNothingRuns();
    await this.pageAt("", (error) => {
      throw error;
    });
  }

  has(address: string): boolean {
    return address === "" || this.#chapters.has(address);
  }

  /** The version that the page at this address would have if it were made now. */
  currentVersion(address: string): string {
    return this.#versionOf(this.#pages.get(address)?.used ?? []);
  }

  /** `onError` returns the HTML that takes the place of a page that cannot be made. */
  async pageAt(address: string, onError: (error: unknown) => string): Promise<Served> {
    const known = this.#pages.get(address);
    if (known && known.version === this.#versionOf(known.used)) return known;

    const used = new Set<string>();
    let html: string;
    try {
      if (this.#bookVersion !== this.#currentBookVersion()) this.#book = new Book(this.#path, this.#language);
      this.#bookVersion = this.#currentBookVersion();
      html = await this.#render(address, used);
    } catch (error) {
      html = onError(error);
    }

    const page = { html, used, version: this.#versionOf(used) };
    this.#pages.set(address, page);
    return page;
  }

  searchScript(): Promise<string> {
    return searchScript(this.#book.searchDocuments(this.#site));
  }

  #render(address: string, used: Set<string>): Promise<string> {
    const book = this.#book;
    const chapter = this.#chapters.get(address) ?? book.home;
    return chapter ? book.chapterPage(chapter, this.#site, used) : book.listPage(this.#site);
  }

  get #site(): Site {
    return { addressOf: this.#addressOf, start: "", headOf };
  }

  /** Returns a chapter's address, and serves the chapter there from now on. */
  readonly #addressOf = (chapter: string): string => {
    const { home, folder } = this.#book;
    if (home && resolve(chapter) === resolve(home)) return "";

    // A browser would remove `..` from the address.
    const address = PREFIX + pagePath(folder, chapter).replaceAll("../", "~/");
    this.#chapters.set(address, chapter);
    return address;
  };

  /** The version of the chapters alone, without the files that they name. */
  #currentBookVersion(): string {
    return this.#versionOf([]);
  }

  /**
   * A hash of the modification times of these files. It includes all chapters of a folder, because every page lists
   * their titles.
   */
  #versionOf(used: Iterable<string>): string {
    const chapters = existsSync(this.#path) ? findMarkdown([this.#path]).files : [];
    const times = [...chapters, ...used].map((file) => [file, existsSync(file) && statSync(file).mtimeMs]);
    return createHash("sha256").update(times.join()).digest("hex");
  }
}

/** Rejects if the first page cannot be made now. Later errors are shown in a page's place. */
export async function chapterRoutes(
  path: string,
  language: Language | undefined,
  { isWatched }: { isWatched: boolean },
): Promise<Routes> {
  const pages = new Pages(path, language);
  await pages.prepare();

  const errorPage = (error: unknown): string =>
    `<!doctype html><pre role="alert">${escape(messageOf(error, language))}</pre>`;
  const reply = async (address: string): Promise<Reply> => {
    const { html, version } = await pages.pageAt(address, errorPage);
    const script = isWatched ? reloadScript(address, version) : "";
    return { status: 200, body: html + script, type: "text/html; charset=utf-8" };
  };

  return (requested, { url = "" }) => {
    if (requested === SEARCH_SCRIPT)
      return pages.searchScript().then((body) => ({ status: 200, body, type: "text/javascript; charset=utf-8" }));

    if (requested === VERSION_PATH) {
      const [, query = ""] = url.split("?");
      return { status: 200, body: pages.currentVersion(unescape(query)) };
    }

    const address = unescape(requested);
    return pages.has(address) ? reply(address) : undefined;
  };
}
