// `steplog html` with a chapter or a folder: writes the pages as files that need no server.

import { existsSync, lstatSync, readFileSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";

import type { Language } from "../../messages/language.js";
import { readPackagedSite } from "../../report/packaged-site.js";
import { iconUrl, sharedScript, singleFile } from "../../report/single-file.js";
import { UsageError } from "../command.js";
import { printable, writeOutput } from "../output.js";
import { Book, INDEX } from "./book.js";
import { isFolder } from "./folder.js";
import { printWarning } from "./markdown.js";
import { chapterMessages } from "./messages.js";
import { hrefFrom, pagePath } from "./page-links.js";
import { GENERATOR, type Page, pageHtml } from "./page.js";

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
  const page = await new Book(path, language).chapterPage(path, (chapter) => {
    if (resolve(chapter) === resolve(path)) return basename(output);
    const address = pagePath(dirname(path), chapter);
    linked.add(join(dirname(output), address));
    return address;
  });

  for (const missing of [...linked].filter((other) => !existsSync(other)))
    printWarning(`${path}: ${chapterMessages[language ?? "en"].notWritten(missing)}`, language ?? "en");
  const file = await singleFile(readPackagedSite, pageHtml(page, await iconLink()));
  await writeOutput(output, Buffer.from(await file.arrayBuffer()), language ?? "en");
}

/** Writes nothing unless every page can be made, and replaces only its own files. */
export async function writeFolder(folder: string, output: string, language: Language | undefined): Promise<void> {
  const say = chapterMessages[language ?? "en"];
  const isFile = existsSync(output) ? !isFolder(output) : /\.html?$/i.test(output);
  if (isFile) throw new UsageError(say.outputIsFolder(output));

  const book = new Book(folder, language);
  const addresses = new Map(book.chapters.map(({ path }) => [resolve(path), pagePath(folder, path)]));
  for (const address of [...addresses.values(), INDEX, SCRIPT]) checkReplaceable(join(output, address));
  const addressOf = (chapter: string): string => {
    const address = addresses.get(resolve(chapter));
    if (address === undefined) throw new Error(say.outsideFolder(chapter, folder));
    return address;
  };

  await book.warnIfNothingRuns();
  const pages = new Map<string, Page>();
  for (const { path } of book.chapters) pages.set(addressOf(path), await book.chapterPage(path, addressOf));
  if (!book.home) pages.set(INDEX, book.listPage(addressOf));

  const icon = await iconLink();
  await writeOutput(join(output, SCRIPT), `// ${GENERATOR}\n${await sharedScript(readPackagedSite)}`, language ?? "en");
  for (const [address, page] of pages) {
    const head = `${icon}\n<script defer src="${hrefFrom(address, SCRIPT)}"></script>`;
    await writeOutput(join(output, address), pageHtml(page, head), language ?? "en");
  }
}
