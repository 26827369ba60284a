// Renders the manual into a built site, with the book's renderer, layout and search.
import { cpSync, readFileSync, readdirSync } from "node:fs";
import { join, posix, sep } from "node:path";

import { bundleAssets } from "../book/assets.js";
import { type Source, renderMarkdown } from "../book/markdown.js";
import { sitePage } from "../book/site-page.js";
import { root } from "../root.mjs";
import { manualIndex } from "../search.js";
import { writeFile } from "../write-file.js";
import { examplePages } from "./examples.js";
import { arrange } from "./pages.js";
import { TOP_PAGES, urlInSite } from "./urls.js";

export async function renderManual(site: string): Promise<void> {
  const files = manualFiles();
  const sources = readSources(files.filter(isPage));
  const texts = sources.map((source) => ({ url: source.url, html: renderMarkdown(source) }));
  const assets = await bundleAssets(join(site, "manual"));

  for (const { source, url } of files.filter((file) => !isPage(file))) cpSync(join(root, source), join(site, url));

  for (const language of ["en", "zh"] as const) {
    const directory = join(site, "manual", language);
    const { parts, pages, searched } = arrange(texts, language);
    for (const page of pages)
      writeFile(join(directory, page.url), sitePage(page, { name: "manual", language, parts, assets }));
    writeFile(join(directory, "search.json"), JSON.stringify(manualIndex(searched)));
  }
}

type SiteFile = Omit<Source, "markdown">;

/** The file with its URL, as a list of one. The list is empty if the site does not show the file. */
function inSite(source: string): SiteFile[] {
  const url = urlInSite(source);
  return url ? [{ source, url }] : [];
}

/** The manual's pages and their pictures. */
function manualFiles(): SiteFile[] {
  const docs = readdirSync(join(root, "docs"), { recursive: true, encoding: "utf8" });
  return [...docs.map((file) => posix.join("docs", ...file.split(sep))), ...Object.keys(TOP_PAGES)].flatMap(inSite);
}

const isPage = ({ source }: SiteFile): boolean => source.endsWith(".md");

const readSources = (pages: SiteFile[]): Source[] => [
  ...pages.map((page) => ({ ...page, markdown: readFileSync(join(root, page.source), "utf8") })),
  ...examplePages().flatMap(([source, markdown]) => inSite(source).map((page) => ({ ...page, markdown }))),
];
