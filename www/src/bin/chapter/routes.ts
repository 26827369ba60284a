// `steplog lab` with a chapter or a folder. It serves those chapters, and the ones that their pages link to.

import { createHash } from "node:crypto";
import { existsSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { unescape } from "node:querystring";

import { escape } from "../../basics/escape-html.js";
import { messageOf } from "../../messages/error-message.js";
import type { Language } from "../../messages/language.js";
import type { Reply, Routes } from "../site-server.js";
import { Book } from "./book.js";
import { findMarkdown } from "./folder.js";
import { hrefFrom, pagePath } from "./page-links.js";
import { pageHtml } from "./page.js";

const VERSION_PATH = "chapter-version";
/** It keeps a chapter from hiding a page of the site, such as embed.html. */
const PREFIX = "chapters/";
const WATCH_INTERVAL_MS = 500;

interface Served {
  html: string;
  /** The files that it was made from. */
  used: Set<string>;
  version: string;
}

/** Rejects if the first page cannot be made now. Later errors are shown in a page's place. */
export async function chapterRoutes(path: string, language: Language | undefined, isWatched: boolean): Promise<Routes> {
  let book = new Book(path, language);
  /** Both are by address. */
  const chapters = new Map<string, string>();
  const pages = new Map<string, Served>();

  const addressOf = (chapter: string): string => {
    if (book.home && resolve(chapter) === resolve(book.home)) return "";
    // A browser would remove `..` from the address.
    const address = PREFIX + pagePath(book.folder, chapter).replaceAll("../", "~/");
    chapters.set(address, chapter);
    return address;
  };
  const render = async (address: string, used: Set<string>): Promise<string> => {
    const chapter = chapters.get(address) ?? book.home;
    const page = chapter ? await book.chapterPage(chapter, addressOf, used) : book.listPage(addressOf);
    return pageHtml(
      page,
      `<link rel="icon" href="${hrefFrom(address, "favicon.svg")}">
<script type="module" src="${hrefFrom(address, "step-lab.js")}"></script>`,
    );
  };
  /** Every page lists the titles of a folder's chapters. */
  const versionOf = (used: Iterable<string> = []): string => {
    const files = [...(existsSync(path) ? findMarkdown([path]).files : []), ...used];
    const times = files.map((file) => [file, existsSync(file) && statSync(file).mtimeMs]);
    return createHash("sha256").update(times.join()).digest("hex");
  };
  let bookVersion = versionOf();
  const pageAt = async (address: string, onError: (error: unknown) => string): Promise<Served> => {
    const known = pages.get(address);
    if (known && known.version === versionOf(known.used)) return known;
    const used = new Set<string>();
    let html: string;
    try {
      if (bookVersion !== versionOf()) book = new Book(path, language);
      bookVersion = versionOf();
      html = await render(address, used);
    } catch (error) {
      html = onError(error);
    }
    const page = { html, used, version: versionOf(used) };
    pages.set(address, page);
    return page;
  };
  const reply = async (address: string): Promise<Reply> => {
    const { html, version } = await pageAt(
      address,
      (error) => `<!doctype html><pre role="alert">${escape(messageOf(error, language))}</pre>`,
    );
    const versionUrl = `${hrefFrom(address, VERSION_PATH)}?${encodeURIComponent(address)}`;
    const reload = `fetch("${versionUrl}").then(async (it) => (await it.text()) === "${version}" || location.reload(), () => {})`;
    const script = isWatched ? `<script>setInterval(() => ${reload}, ${WATCH_INTERVAL_MS})</script>` : "";
    return { status: 200, body: html + script, type: "text/html; charset=utf-8" };
  };

  await book.warnIfNothingRuns();
  await pageAt("", (error) => {
    throw error;
  });
  return (requested, { url = "" }) => {
    if (requested === VERSION_PATH)
      return { status: 200, body: versionOf(pages.get(unescape(url.split("?")[1] ?? ""))?.used) };
    const address = unescape(requested);
    return address === "" || chapters.has(address) ? reply(address) : undefined;
  };
}
