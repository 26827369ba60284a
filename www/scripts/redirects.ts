// Keeps the published URLs of the book and the manual working on a static host, as redirects.toml lists them.
import { existsSync, readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { build } from "rolldown";
import { z } from "zod";

import { escapeAttribute } from "../src/basics/escape-html.js";
import { root } from "./root.mjs";
import { inContext, parseToml } from "./toml-file.js";
import { writeFile } from "./write-file.js";

/** The script that redirects. It is in the manual's directory, because the npm package lacks the book. */
const SCRIPT = "manual/redirect.js";

const FILE = "redirects.toml";
/** The new URL of each page and anchor. All URLs are relative to the site. */
const REDIRECTS = z.record(z.string(), z.record(z.string(), z.string()));

export const readRedirects = (): z.infer<typeof REDIRECTS> =>
  inContext(FILE, () => parseToml(readFileSync(join(import.meta.dirname, FILE), "utf8"), REDIRECTS));

/** The page that replaces a removed one. Its link is for readers without scripts. */
const removedPage = (target: string): string => `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="robots" content="noindex">
<title>This page has moved</title>
</head>
<body><a href="${escapeAttribute(target)}">This page has moved. <span lang="zh">本页已迁移。</span></a></body>
</html>
`;

/** Writes the redirects of the pages in these directories of the site. */
export async function writeRedirects(site: string, ...directories: ("book" | "manual")[]): Promise<void> {
  const input = join(root, "www/src/site/book/redirect.ts");
  await build({ input, output: { file: join(site, SCRIPT), minify: true } });

  for (const [page, targets] of Object.entries(readRedirects())) {
    if (!directories.some((directory) => page.startsWith(`${directory}/`))) continue;
    const relative = (url: string): string => posix.relative(posix.dirname(page), url);
    const table = Object.fromEntries(Object.entries(targets).map(([anchor, url]) => [anchor, relative(url)]));

    const file = join(site, page);
    const pageTarget = table[""];
    const isRemoved = !existsSync(file);
    if (isRemoved !== (pageTarget !== undefined))
      throw new Error(`${FILE}: ${page} needs the key "" if it has been removed, and only then`);

    const html = pageTarget === undefined ? readFileSync(file, "utf8") : removedPage(pageTarget);
    const tags = `<meta name="redirects" content="${escapeAttribute(JSON.stringify(table))}">
<script type="module" src="${relative(SCRIPT)}"></script>
`;
    writeFile(
      file,
      html.replace("</head>", (end) => tags + end),
    );
  }
}
