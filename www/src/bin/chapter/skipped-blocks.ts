// Tells a chapter's page which of its blocks the plan skips.

import { SKIPPED } from "../../chapter/attributes.js";
import { readChapter } from "../../chapter/blocks.js";
import { planOf } from "../../chapter/plan/plan.js";
import { messageOf } from "../../messages/error-message.js";
import type { Language } from "../../messages/language.js";
import { FileLabs } from "./file-labs.js";
import { type MarkdownFile, type MarkdownTag, lineOf } from "./markdown.js";

/** Sets `data-step-skipped` on each block that cannot run. Resolves to whether the chapter has anything that can. */
export async function markSkippedBlocks(file: MarkdownFile, language: Language): Promise<boolean> {
  const chapter = readChapter(file.parts, "");
  const labs = new FileLabs(file, chapter, language);

  let canRun = file.labs.length > 0;
  for (const block of chapter.blocks) {
    try {
      const limit = await planOf(labs, chapter, block).limitOf(block);
      if (limit) (block.tags[0] as MarkdownTag).setAttributes({ [SKIPPED]: limit[language] });
      else canRun = true;
    } catch (error) {
      file.report(lineOf(block), messageOf(error, file.source.language));
    }
  }
  return canRun;
}
