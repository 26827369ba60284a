// `steplog html` with a chapter or a folder: writes the pages as files that need no server.

import { existsSync, lstatSync, readFileSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";

import type { Language } from "../../messages/language.js";
import { readPackagedSite } from "../../report/packaged-site.js";
import { iconUrl, sharedScript, singleFile } from "../../report/single-file.js";
import { SEARCH_SCRIPT } from "../../site/book/chapter-files.js";
import { UsageError } from "../command.js";
import { GENERATOR } from "../layout/page.js";
import { printable, writeOutput } from "../output.js";
import { Book, INDEX, type Site } from "./book.js";
import { isFolder } from "./folder.js";
import { printWarning } from "./markdown.js";
import { chapterMessages } from "./messages.js";
import { searchScript } from "./packaged-layout.js";
import { hrefFrom, pagePath } from "./page-links.js";

/** The script that a folder's pages share, since it has several megabytes. */
const SCRIPT = "steplog.js";

const iconLink = async (): Promise<string> => `<link rel="icon" href="${await iconUrl(readPackagedSite)}">`;

/** Throws if something is at this path that `steplog html` has not written. */
function checkReplaceable(path: string): void {
  const stats = lstatSync(path, { throwIfNoEntry: false });
  if (!stats) return;

  // `existsSync` is false for a link to a missing file.
  const isOurs = existsSync(path) && !stats.isDirectory() && readFileSync(path).includes(GENERATOR);
  if (!isOurs) throw new UsageError((_, language) => printable(chapterMessages[language].notOurs(path)));
}

/**
 * Writes one chapter's page, to `given` (the value of `--output`) or else beside the chapter.
 * A link to another chapter points to where the same command would write that chapter's page.
 */
export async function writeChapter(
  path: string,
  given: string | undefined,
  language: Language | undefined,
): Promise<void> {
  const output = given ?? path.replace(/\.\w+$/, ".html");
  if (given === undefined) checkReplaceable(output);

  const linked = new Set<string>();
  const addressOf = (chapter: string): string => {
    if (resolve(chapter) === resolve(path)) return basename(output);
    const address = pagePath(dirname(path), chapter);
    linked.add(join(dirname(output), address));
    return address;
  };
  const icon = await iconLink();
  const site: Site = { addressOf, start: basename(output), headOf: () => icon };
  const page = await new Book(path, language).chapterPage(path, site);

  for (const missing of [...linked].filter((other) => !existsSync(other)))
    printWarning(`${path}: ${chapterMessages[language ?? "en"].notWritten(missing)}`, language ?? "en");
  const file = await singleFile(readPackagedSite, page);
  await writeOutput(output, Buffer.from(await file.arrayBuffer()), language ?? "en");
}

/** Writes nothing unless every page can be made, and replaces only its own files. */
export async function writeFolder(folder: string, output: string, language: Language | undefined): Promise<void> {
  const say = chapterMessages[language ?? "en"];
  const isFile = existsSync(output) ? !isFolder(output) : /\.html?$/i.test(output);
  if (isFile) throw new UsageError(say.outputIsFolder(output));

  const book = new Book(folder, language);
  const addresses = new Map(book.chapters.map(({ path }) => [resolve(path), pagePath(folder, path)]));
  for (const address of [...addresses.values(), INDEX, SCRIPT, SEARCH_SCRIPT]) checkReplaceable(join(output, address));

  const addressOf = (chapter: string): string => {
    const address = addresses.get(resolve(chapter));
    if (address === undefined) throw new Error(say.outsideFolder(chapter, folder));
    return address;
  };
  const icon = await iconLink();
  const headOf = (address: string): string => `${icon}\n<script defer src="${hrefFrom(address, SCRIPT)}"></script>`;
  const site: Site = { addressOf, start: INDEX, headOf };

  await book.warnIfNothingRuns();
  const files = new Map([
    [SCRIPT, `// ${GENERATOR}\n${await sharedScript(readPackagedSite)}`],
    [SEARCH_SCRIPT, `// ${GENERATOR}\n${await searchScript(book.searchDocuments(site))}`],
  ]);
  for (const { path } of book.chapters) files.set(addressOf(path), await book.chapterPage(path, site));
  if (!book.home) files.set(INDEX, await book.listPage(site));

  for (const [address, text] of files) await writeOutput(join(output, address), text, language ?? "en");
}
