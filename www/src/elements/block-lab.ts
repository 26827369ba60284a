// The lab on which a page's code block runs.

import type { Block } from "../chapter/blocks.js";
import { blocksOn, defaultLab } from "../chapter/labs.js";
import type { Listing } from "../chapter/listing-files.js";
import { clientListings } from "../chapter/listings.js";
import { compiledExperiment, experimentNames } from "../engine/assets.js";
import { loadJava } from "../engine/index.js";
import { languageOf } from "../messages/language.js";
import { proseMessages } from "../messages/prose.js";
import { findLab, labsAround } from "./find-lab.js";
import { pageChapter, preOf } from "./page-chapter.js";
import type { StepLab } from "./step-lab.js";

/** The lab that the block names, or else the page's default. Without any, the block gets a cluster of its own. */
export function labOf(block: Block): StepLab | undefined {
  const pre = preOf(block);
  if (block.lab) return findLab(pre, block.lab, proseMessages[languageOf(pre)]);
  return defaultLab(labsAround(pre), block);
}

/** Fetches the experiment of the block's lab, if that is built in. */
export async function fetchExperimentOf(block: Block): Promise<void> {
  const name = labOf(block)?.experiment ?? "";
  if (experimentNames.includes(name)) await compiledExperiment(name);
}

/** The page's Java listings that are clients of this lab. `withEdits` takes the reader's edits into account. */
export async function listingsOfLab(lab: Element, { withEdits }: { withEdits: boolean }): Promise<Listing[]> {
  const chapter = pageChapter(document, withEdits);
  const blocks = blocksOn(lab, chapter, labOf).filter(({ client }) => client);
  return blocks.length > 0 ? clientListings(await loadJava(), chapter, blocks) : [];
}
