// `steplog run lab.toml chapter.md`: runs an experiment with the chapter's listings as its clients. It writes the
// listings to temporary Java files, and repeats the command with those in place of the chapter.

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";

import { type Block, readChapter } from "../../chapter/blocks.js";
import { javaFiles } from "../../chapter/listing-files.js";
import { clientListings } from "../../chapter/listings.js";
import type { Language } from "../../messages/language.js";
import { UsageError, asUsage } from "../command.js";
import { fileAt, isChapter } from "../experiment-file.js";
import { printable } from "../output.js";
import { FileLabs } from "./file-labs.js";
import { MarkdownFile, lineOf } from "./markdown.js";
import { chapterMessages } from "./messages.js";

/** Calls `run` with the chapter among the arguments replaced by its listings. */
export async function withJavaFiles(
  args: string[],
  language: Language,
  run: (args: string[]) => Promise<number>,
): Promise<number> {
  const say = chapterMessages[language];
  const index = args.findIndex(isChapter);
  const path = args[index] ?? "";
  const experiment = args[index - 1] ?? "";
  if (experiment === "" || experiment === "run" || experiment.startsWith("-"))
    throw new UsageError(say.experimentFirst(path));

  const file = new MarkdownFile(path, language);
  if (file.mistakes.length > 0) throw new UsageError(printable(file.mistakes.join("\n")));
  const chapter = readChapter(file.parts, "");
  const labs = new FileLabs(file, chapter, language);

  const isForExperiment = (block: Block): boolean => {
    const lab = block.client ? labs.labOf(block) : undefined;
    const source = lab && file.project.find(lab.src);
    return source ? resolve(source) === resolve(fileAt(experiment)) : lab?.experiment === experiment;
  };
  const blocks = asUsage(() => chapter.blocks.filter(isForExperiment));
  const compiler = await labs.loadCompiler();
  if (blocks.length === 0) throw new UsageError(say.noListing(path, experiment));

  for (const block of blocks) {
    const isFirstForClient = block === blocks.find(({ client }) => client === block.client);
    if (!isFirstForClient) console.error(`steplog: ${say.severalListings(`${path}:${lineOf(block)}`, block.client)}`);
  }

  const files = javaFiles(asUsage(() => clientListings(compiler, chapter, blocks)));
  const directory = mkdtempSync(join(tmpdir(), "steplog-listings-"));
  try {
    const pathOf = (name: string): string => join(directory, basename(name));
    for (const { name, text } of files) writeFileSync(pathOf(name), text);
    return await run(args.toSpliced(index, 1, ...files.map(({ name }) => pathOf(name))));
  } finally {
    rmSync(directory, { recursive: true });
  }
}
