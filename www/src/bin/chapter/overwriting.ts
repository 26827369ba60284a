// `steplog check --update` changes an output that the author has written only if the text alone determines the new one.
// The author's value may be right, and the difference may come from a guess of steplog's, or from code that has not run.

import { BROKERS, SUPPLIED } from "../../chapter/attributes.js";
import { hasSuppliedMarkup, type Block, type Fence } from "../../chapter/blocks.js";
import { hasStepAmong } from "../../chapter/plan/missed-steps.js";
import { planOf } from "../../chapter/plan/plan.js";
import { outcomeOf } from "../../chapter/runner.js";
import { writtenAddresses } from "./broker-address.js";
import type { FileLabs } from "./file-labs.js";
import { MarkdownTag, lineOf } from "./markdown.js";
import { printsSameIn } from "./preparation.js";
import type { JudgedBlock } from "./report.js";
import { type ReadOptions, readAgain, runBlocks } from "./run-blocks.js";

type Refusal = "supplied" | "unrunProgram" | "severalAddresses";

const INLINE_CODE = /(?<!`)`([^`]+)`(?!`)/g;

/** Runs the chapter without the hidden markup of each cluster for which `--update` has guessed that. */
async function runWithoutGuesses(labs: FileLabs, options: ReadOptions): Promise<JudgedBlock[]> {
  const trial = readAgain(labs, options, {});
  for (const block of trial.chapter.blocks.filter(hasSuppliedMarkup)) {
    Object.assign(block, { shellSetup: [], getsSamples: false, waits: false } satisfies Partial<Block>);
    if (block.section instanceof MarkdownTag) block.section.setAttributes({ [BROKERS]: "1", [SUPPLIED]: "" });
  }
  return (await runBlocks(trial)).judged;
}

/**
 * The code blocks in a block's section that have not run, or were stopped at a limit. Any of them may be a step: a URL,
 * a query or a manifest can change a cluster, as a program can.
 */
function unrunCode({ chapter }: FileLabs, judged: JudgedBlock[], { section }: Block): Fence[] {
  const isIncomplete = ({ block, verdict: { status, caveats } }: JudgedBlock): boolean =>
    caveats.includes("reduced") || (block.language === "java" && status === "skipped" && caveats.length === 0);
  const blocks = judged.filter(isIncomplete).map(({ block }) => ({ fence: block, section: block.section }));
  const printed = chapter.skipped.filter(({ isExcluded, reason }) => !isExcluded && reason !== "empty");

  const inSection = [...blocks, ...printed].filter((code) => code.section === section);
  return inSection.map(({ fence }) => fence);
}

/** Whether a sentence before the block has a step, such as "Set `num.partitions=3`". */
async function followsInlineStep(labs: FileLabs, block: Block): Promise<boolean> {
  const earlier = labs.file.source.lines.filter(({ line }) => line < lineOf(block));
  const codes = earlier.flatMap(({ text }) => Array.from(text.matchAll(INLINE_CODE), ([, code = ""]) => code));
  return hasStepAmong(await labs.loadEngine(), codes, block);
}

async function mayDependOnUnrunCode(labs: FileLabs, judged: JudgedBlock[], result: JudgedBlock): Promise<boolean> {
  const { block } = result;
  if (await followsInlineStep(labs, block)) return true;

  const unrun = unrunCode(labs, judged, block);
  if (outcomeOf(result).stop === undefined) return unrun.some((fence) => lineOf(fence) < lineOf(block));

  // A block that runs until Ctrl-C also prints what later steps cause.
  const missedSteps = await planOf(labs, labs.chapter, block).missedSteps();
  return unrun.length > 0 || missedSteps.find() !== undefined;
}

/** Whether only steplog's guess makes one cluster of the several addresses in a block's section. */
async function mayMeanOtherCluster(labs: FileLabs, block: Block): Promise<boolean> {
  const hasOwnBrokers = block.section?.getAttribute(BROKERS) != null && !hasSuppliedMarkup(block);
  if (hasOwnBrokers || labs.labOf(block)) return false;

  const { chapter } = labs;
  const inSection = chapter.blocks.filter(({ section }) => section === block.section);
  const addresses = writtenAddresses(await labs.loadEngine(), chapter, inSection);
  const known = addresses.flatMap(({ text, isZookeeper }) => (isZookeeper ? [] : (text ?? [])));
  return new Set(known).size > 1;
}

/** Why the written output of each of `overwriting` must stay, if it must. `judged` are all blocks of the chapter. */
export async function overwriteRefusals(
  labs: FileLabs,
  judged: JudgedBlock[],
  overwriting: JudgedBlock[],
  options: ReadOptions,
): Promise<Map<Block, Refusal>> {
  const hasGuesses = overwriting.some(({ block }) => hasSuppliedMarkup(block));
  const withoutGuesses = hasGuesses ? await runWithoutGuesses(labs, options) : judged;
  // A block that fails without the guesses needs them, and so do the blocks after it.
  const firstFailure = withoutGuesses.findIndex(({ verdict }) => verdict.problems.length > 0);
  const beforeFailure = firstFailure < 0 ? withoutGuesses : withoutGuesses.slice(0, firstFailure);
  const unaided = beforeFailure.filter(({ verdict }) => !verdict.isSupplied);

  const refusals = new Map<Block, Refusal>();
  for (const result of overwriting) {
    if (!printsSameIn(unaided, result)) refusals.set(result.block, "supplied");
    else if (await mayDependOnUnrunCode(labs, judged, result)) refusals.set(result.block, "unrunProgram");
    else if (await mayMeanOtherCluster(labs, result.block)) refusals.set(result.block, "severalAddresses");
  }
  return refusals;
}
