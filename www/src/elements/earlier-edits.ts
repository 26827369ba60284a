// Finds the reader's saved edits of code blocks that the author has since changed or removed.

import { normalized, revisionOf } from "../chapter/revised-block.js";
import { CodeBlock } from "../dom/code-block.js";
import { SavedTexts } from "../lab/saved-texts.js";
import { pageChapter } from "./page-chapter.js";

/** Each block of a page needs the same comparisons, so their results are kept, by all the compared texts. */
const revisions = new Map<string, string | undefined>();

function cachedRevisionOf(earlier: string, texts: string[]): string | undefined {
  const key = [earlier, ...texts].join("\n");
  if (!revisions.has(key)) revisions.set(key, revisionOf(earlier, texts));
  return revisions.get(key);
}

/**
 * The saved edits of those texts that the page no longer has, and to which the block with the text `original` is the
 * most similar. `prefix` begins the storage key of each block of the page.
 */
export function earlierEdits(prefix: string, original: string): SavedTexts[] {
  const savedTexts = SavedTexts.keysAfter(prefix);
  savedTexts.delete(original);
  if (savedTexts.size === 0) return [];

  for (const { text } of CodeBlock.inside(document)) savedTexts.delete(normalized(text));
  if (savedTexts.size === 0) return [];

  // Only a block that has controls can offer an edit.
  const texts = pageChapter().blocks.map(({ text }) => normalized(text));
  return [...savedTexts]
    .filter((earlier) => cachedRevisionOf(earlier, texts) === original)
    .map((earlier) => new SavedTexts(prefix + earlier));
}
