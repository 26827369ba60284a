// No link, anchor or image is dead in the site, the installed package or the repository.
import { copyFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, posix } from "node:path";

import { TOP_PAGES, urlInSite } from "../../www/scripts/manual/urls.ts";
import { readRedirects } from "../../www/scripts/redirects.ts";
import { root } from "../../www/scripts/root.mjs";
import { expect, test } from "./fixtures.ts";
import { Tree } from "./links.ts";
import { installed, newDirectory, run } from "./project.ts";

const SITE = join(root, "www/dist");

/** Without the pages of the book and of the example sites, whose links have targets only once they are built. */
const MARKDOWN = /^(?!book\/\w+\/src\/|tests\/examples\/).*\.md$|\/README\.md$/;

async function repository(): Promise<Tree> {
  const files = (await run(root, "git", "ls-files", "-zco", "--exclude-standard")).split("\0");
  return new Tree(
    root,
    files.filter((file) => file && existsSync(join(root, file))),
  );
}

test("the site has no dead link", () => {
  const site = new Tree(SITE);
  for (const pages of [/^(?!steplog\.)[^/]+\.html$/, /^book\/.*\.html$/, /^manual\/.*\.html$/])
    expect.soft(site.deadLinks(pages)).toEqual([]);
});

test("every published page and anchor exists, or is redirected to one that does", () => {
  const site = new Tree(SITE);
  const redirects = readRedirects();
  const exists = (url: string): boolean => site.resolves("index.html", url);
  const lines = readFileSync(join(root, "tests/fixtures/published-urls.txt"), "utf8").trim().split("\n");
  const missing = lines.flatMap((line) => {
    const [page = "", ...anchors] = line.split(" ");
    const targets = redirects[page] ?? {};
    // The first anchor is the page's title.
    const isRedirected = (anchor: string): boolean => anchor in targets || (anchor === anchors[0] && "" in targets);
    return anchors.flatMap((anchor) =>
      exists(`${page}#${anchor}`) || isRedirected(anchor) ? [] : `${page}#${anchor}`,
    );
  });
  expect(missing, "add them to www/scripts/redirects.toml").toEqual([]);
  for (const [page, targets] of Object.entries(redirects))
    for (const [anchor, target] of Object.entries(targets)) {
      expect.soft(exists(target), target).toBe(true);
      if (anchor) expect.soft(exists(`${page}#${anchor}`), `${page}#${anchor} exists and is redirected`).toBe(false);
    }
});

test("the single file links to no other file", () => {
  const directory = newDirectory();
  copyFileSync(join(SITE, "steplog.html"), join(directory, "index.html"));
  expect(new Tree(directory).deadLinks(/\.html$/)).toEqual([]);
});

test("the installed package has no dead link", () => {
  expect.soft(new Tree(installed).deadLinks(MARKDOWN)).toEqual([]);
  expect.soft(new Tree(join(installed, "dist/site")).deadLinks(/\.html$/)).toEqual([]);
});

test("the repository's Markdown has no dead link", async () => {
  // A released chapter's absolute paths begin at its own site.
  const inReleasedChapter = /^tests\/fixtures\/release-\S+: \//;
  expect((await repository()).deadLinks(MARKDOWN).filter((link) => !inReleasedChapter.test(link))).toEqual([]);
});

test("every page of the manual that a source file names exists", async () => {
  const tree = await repository();
  // The files of earlier releases stay as they were.
  const lines = await run(root, "git", "grep", "-IF", "--untracked", "docs/", "--", ":!tests/fixtures/release-*");
  const path = /(?<=[^\w/]|\.\.\/|steplog\/)docs\/(?:README|[a-z\d/-]+)\.md(?:#[\p{L}\d_-]+)?/gu;
  const named = lines
    .split("\n")
    .flatMap((line) => (line.match(path) ?? []).map((page) => ({ file: line.split(":")[0], page })));
  expect(named).not.toEqual([]);
  expect(
    named.filter(({ page }) => !tree.resolves("README.md", page)).map(({ file, page }) => `${file}: ${page}`),
  ).toEqual([]);
});

const translationOf = (page: string): string =>
  page.startsWith("docs/") ? page.replace("docs/", "docs/zh/") : page.replace(".md", ".zh.md");

test("each page of the manual is in both tables of contents, with the anchors that it has on GitHub", async () => {
  const sources = await repository();
  const site = new Tree(SITE);
  const listedIn = (directory: string): string[] =>
    [...sources.document(`${directory}/README.md`).links].map((link) => posix.join(directory, link));
  const pages = sources.files.filter((file) => /^docs\/.*(?<!README)\.md$/.test(file) || file in TOP_PAGES);
  expect(pages).not.toEqual([]);
  for (const page of pages) {
    expect.soft(site.document(urlInSite(page) ?? "").headings, page).toEqual(sources.document(page).headings);
    expect.soft(listedIn("docs")).toContain(page.replace("docs/zh/", "docs/").replace(".zh.md", ".md"));
    const translation = translationOf(page);
    expect.soft(listedIn("docs/zh")).toContain(pages.includes(translation) ? translation : page);
  }
});

test("every page for authors has a translation, with the same sections and examples", async () => {
  const sources = await repository();
  const contents = readFileSync(join(root, "docs/README.md"), "utf8").split(/^## /m);
  const parts = contents.filter((part) => /^(Start|Learn|Write a chapter|Reference for authors)\n/.test(part));
  expect(parts).toHaveLength(4);
  const outline = (file: string) => ({
    sections: sources.document(file).headings.length,
    blocks: readFileSync(join(root, file), "utf8").match(/^`{3,}\w+$/gm),
  });
  for (const link of parts.join("").match(/(?<=\]\().+\.md/g) ?? []) {
    const page = posix.join("docs", link);
    expect.soft(outline(translationOf(page)), page).toEqual(outline(page));
  }
});

test("the check finds each kind of dead link, and fails if it has nothing to check", () => {
  const directory = newDirectory();
  mkdirSync(join(directory, "sub"));
  const files = {
    "a.md":
      "[ok](sub/b.md#--watch-选项) [ok](sub) `[code](no.md)` [x](sub/B.md) [x](sub/b.md#no) ![x][p]\n\n[p]: no.png",
    "sub/b.md": "# `--watch` 选项？",
    "index.html":
      '<a id="a" href="./?q#a"></a><a href="sub/"></a><a href="/a.md"></a><noscript><img src="../a.md"></noscript>',
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text);
  const tree = new Tree(directory);
  expect(tree.deadLinks(/\.md$/)).toEqual(["a.md: sub/B.md", "a.md: sub/b.md#no", "a.md: no.png"]);
  expect(tree.deadLinks(/\.html$/)).toEqual(["index.html: sub/", "index.html: /a.md", "index.html: ../a.md"]);
  expect(() => tree.deadLinks(/^sub/)).toThrow("has no links");
});
