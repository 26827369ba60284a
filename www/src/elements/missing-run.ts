// Tells the author, in the browser's console, if the site's set-up leaves a page's Kafka blocks without Run.

import { ALL_BLOCKS } from "../chapter/attributes.js";
import { isUnlabelledListing, readChapter, type Chapter } from "../chapter/blocks.js";
import { pageChapter } from "./page-chapter.js";

const NOT_ENABLED = `no code block has Run. Add ${ALL_BLOCKS} to steplog's script, or to an element around the blocks.`;
const NO_LANGUAGE =
  'a listing has no Run, because no code block names its language. It needs the class "language-java". ' +
  "In MkDocs, set pygments_lang_class.";

const printed = new Set<string>();

/** Whether blocks would run if the page had `data-step-commands`, and the author has not turned them off. */
function lacksAttribute({ blocks, fences }: Chapter): boolean {
  if (blocks.length > 0 || document.querySelector(`script[${ALL_BLOCKS}]`)) return false;
  return readChapter(fences, "").blocks.length > 0;
}

/** Whether the highlighter has dropped the language of every block, although one of them is a listing. */
function lacksLanguages({ fences, skipped }: Chapter): boolean {
  return fences.every(({ language }) => !language) && skipped.some(isUnlabelledListing);
}

function warnOnce(warning: string): void {
  if (!printed.has(warning)) console.warn(`steplog: ${warning}`);
  printed.add(warning);
}

/** Call it after each change of the page. */
export function warnOfMissingRun(): void {
  const chapter = pageChapter();
  if (lacksAttribute(chapter)) warnOnce(NOT_ENABLED);
  if (lacksLanguages(chapter)) warnOnce(NO_LANGUAGE);
}
