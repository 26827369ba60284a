// Renders the manual into a built site, with the book's renderer, layout and search.
import { cpSync, mkdtempSync, readFileSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, posix, sep } from "node:path";

import { bundleAssets } from "../book/assets.js";
import { layout } from "../book/layout.js";
import { root } from "../root.mjs";
import { manualIndex } from "../search.js";
import { writeFile } from "../write-file.js";
import { xtask } from "../xtask.js";
import { examplePages } from "./examples.js";
import { type Text, arrange } from "./pages.js";
import { TOP_PAGES, linkToManual, urlInSite } from "./urls.js";

export async function renderManual(site: string): Promise<void> {
  const files = manualFiles();
  const sources = readSources(files.filter(isPage));
  const [assets, texts] = await Promise.all([bundleAssets(join(site, "manual")), renderTexts(sources)]);

  for (const { source, url } of files.filter((file) => !isPage(file))) cpSync(join(root, source), join(site, url));

  for (const language of ["en", "zh"] as const) {
    const directory = join(site, "manual", language);
    const { parts, pages, searched } = arrange(texts, language);
    for (const page of pages)
      writeFile(join(directory, page.url), layout(page, { name: "manual", language, parts, assets }));
    writeFile(join(directory, "search.json"), JSON.stringify(manualIndex(searched)));
  }
}

interface SiteFile {
  /** The file's path in the repository. */
  source: string;
  /** The file's path in the site. */
  url: string;
}

interface Source extends SiteFile {
  markdown: string;
}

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

/** mdBook reads one directory, so the sources are copied to one. */
async function renderTexts(sources: Source[]): Promise<Text[]> {
  const scratch = mkdtempSync(join(tmpdir(), "steplog-manual-"));
  const chapter = (url: string): string => url.replace(/\.html$/, ".md");

  try {
    cpSync(join(import.meta.dirname, "book.toml"), join(scratch, "book.toml"));
    cpSync(join(root, "book/theme"), join(scratch, "theme"), { recursive: true });
    for (const { url, markdown } of sources) writeFile(join(scratch, "src", chapter(url)), markdown);
    writeFile(
      join(scratch, "src/SUMMARY.md"),
      sources.map(({ source, url }) => `- [${source}](${chapter(url)})\n`).join(""),
    );

    writeFile(join(scratch, "insertions.json"), "[]");
    await xtask("book", scratch, join(scratch, "insertions.json"), join(scratch, "out"));

    return sources.map(({ source, url }) => ({
      url,
      html: linkToManual(readFileSync(join(scratch, "out", url), "utf8"), { source, url }),
    }));
  } finally {
    rmSync(scratch, { recursive: true });
  }
}
