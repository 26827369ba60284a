// Reads a chapter's blocks, runs them from top to bottom, and judges each. `check`, `--fix` and `--update` share this.

import { type Chapter, type Fence, type Tag, readChapter } from "../../chapter/blocks.js";
import { type Host, type Result, Runner } from "../../chapter/runner.js";
import type { Language } from "../../messages/language.js";
import { FileLabs, type Trial } from "./file-labs.js";
import { MarkdownFile, type MarkdownTag, lineOf } from "./markdown.js";
import { chapterMessages } from "./messages.js";
import {
  type BlockReport,
  type JudgedBlock,
  blockReport,
  judge,
  skippedReports,
  withUsedClassesPassed,
} from "./report.js";

export interface ReadOptions {
  /** `--marked`: only the blocks that the author has marked are run. */
  marked: boolean;
  language: Language;
}

export const chapterOf = (parts: (Fence | Tag)[], { marked }: ReadOptions): Chapter =>
  readChapter(parts, marked ? "off" : "");

/** Reads a file's blocks and labs. It adds any mistake in their markup to `file.mistakes`. */
export function readLabs(file: MarkdownFile, options: ReadOptions, trial?: Trial): FileLabs {
  const { language } = options;
  const chapter = chapterOf(file.parts, options);
  for (const { fence, reason } of chapter.unused) file.report(lineOf(fence), chapterMessages[language].unused[reason]);
  const labs = new FileLabs(file, chapter, language, trial);
  if (file.mistakes.length === 0) labs.reportInvalid();
  return labs;
}

/**
 * Reads a chapter once more, because a plan belongs to the objects of one reading. A trial is compared with the first
 * run, so it has that run's text. Without a trial, the text comes from the file, which has been rewritten.
 */
export function readAgain({ file, language }: FileLabs, options: ReadOptions, trial?: Trial): FileLabs {
  const markdown = trial && file.source.content.text;
  return readLabs(new MarkdownFile(file.path, language, [file.project.root], undefined, markdown), options, trial);
}

/** The result of running one chapter's blocks. */
export interface ChapterResult {
  judged: JudgedBlock[];
  blocks: BlockReport[];
  /** How many processes `--real` has started, and how many blocks it could not run. */
  real?: { processes: number; skipped: number };
}

/** Runs all blocks of a chapter on the clusters that `host` opens, by default simulated ones, and judges them. */
export async function runBlocks(
  labs: FileLabs,
  host: Host<MarkdownTag> = labs,
  judgeBlock = (result: Result): JudgedBlock => judge(result, labs.language),
): Promise<ChapterResult> {
  const { file, chapter, language } = labs;
  const runner = new Runner(host);
  // Use the page's language, and not that of `--lang`: it decides a listing's name, and so its random numbers.
  const results = await runner.runAll(chapter, chapter.blocks, file.textLanguage);
  await runner.finish();

  const judged = withUsedClassesPassed(results.map(judgeBlock));
  const blocks = [
    ...judged.map((block) => blockReport(file.path, block, language)),
    ...skippedReports(file.path, chapter, language),
  ];
  runner.discard();
  return { judged, blocks };
}
