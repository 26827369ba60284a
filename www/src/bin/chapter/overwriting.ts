// `steplog check --update` changes an output that the author has written only if the text alone determines the new one.
// The author's value may be right, and the difference may come from a guess of steplog's, or from code that has not run.

import { BROKERS, SUPPLIED } from "../../chapter/attributes.js";
import { hasSuppliedMarkup, type Block, type Fence, type Skipped } from "../../chapter/blocks.js";
import { withStepTest } from "../../chapter/plan/missed-steps.js";
import { planOf } from "../../chapter/plan/plan.js";
import { outcomeOf } from "../../chapter/runner.js";
import type { Engine } from "../../engine/index.js";
import { writtenAddresses } from "./broker-address.js";
import type { FileLabs } from "./file-labs.js";
import { textContent } from "./html-text.js";
import { MarkdownTag, lineOf } from "./markdown.js";
import { printsSameIn } from "./preparation.js";
import type { JudgedBlock } from "./report.js";
import { type ReadOptions, readAgain, runBlocks } from "./run-blocks.js";

type Refusal = "supplied" | "unrunProgram" | "severalAddresses" | "note";

/** The start of a remark such as `# the leader`, `// 三条` or `<- lost`. */
const NOTE = /(^|\s)((#|\/\/|<-+)[ \p{sc=Han}]|←)/u;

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

/** The line of the first piece of inline code that is a step, as in "Set `num.partitions=3`". */
function lineOfFirstInlineStep(engine: Engine, { file }: FileLabs): number {
  const codes = file.tags.filter(({ localName }) => localName === "code");
  const fences = codes.map((tag): Fence => ({ text: textContent(tag.element), language: "prose", tags: [tag] }));
  const first = withStepTest(engine, (isStep) => fences.find(isStep));
  return first ? lineOf(first) : Infinity;
}

function excludedSteps(engine: Engine, { chapter }: FileLabs): Skipped[] {
  return withStepTest(engine, (isStep) =>
    chapter.skipped.filter(({ isExcluded, fence }) => isExcluded && isStep(fence)),
  );
}

/** Whether one of the excluded `steps` precedes this block, and no set-up since then provides its effect. */
function followsExcludedStep({ chapter: { blocks, java } }: FileLabs, steps: Skipped[], block: Block): boolean {
  const hasSetup = (other: Block): boolean =>
    other.shellSetup.length > 0 || java.some(({ fence, setup }) => fence === other && setup?.length);
  const lastSetUp = blocks.findLast((other) => lineOf(other) <= lineOf(block) && hasSetup(other));
  const firstLine = lastSetUp ? lineOf(lastSetUp) : 0;

  const lines = steps.filter(({ section }) => section === block.section).map(({ fence }) => lineOf(fence));
  return lines.some((line) => line > firstLine && line < lineOf(block));
}

/** Whether an update would delete a remark that the author has put among the printed lines. */
const dropsNote = ({ update }: JudgedBlock): boolean =>
  update !== undefined &&
  update.written.some((line) => NOTE.test(line)) &&
  !update.revised.some((line) => NOTE.test(line));

async function mayDependOnUnrunCode(labs: FileLabs, judged: JudgedBlock[], result: JudgedBlock): Promise<boolean> {
  const { block } = result;
  const unrun = unrunCode(labs, judged, block);
  if (outcomeOf(result).stop === undefined) return unrun.some((fence) => lineOf(fence) < lineOf(block));

  // A block that runs until Ctrl-C also prints what later steps cause.
  const missedSteps = await planOf(labs, labs.chapter, block).missedSteps();
  return unrun.length > 0 || missedSteps.find() !== undefined;
}

/** The sections in which only steplog's guess makes one cluster of several addresses. */
function sectionsWithSeveralAddresses(engine: Engine, { chapter }: FileLabs, blocks: Block[]): Block["section"][] {
  return [...new Set(blocks.map(({ section }) => section))].filter((section) => {
    const inSection = chapter.blocks.filter((block) => block.section === section);
    const addresses = writtenAddresses(engine, chapter, inSection);
    const known = addresses.flatMap(({ text, isZookeeper }) => (isZookeeper ? [] : (text ?? [])));
    return new Set(known).size > 1;
  });
}

function hasGuessedCluster(labs: FileLabs, block: Block): boolean {
  const hasOwnBrokers = block.section?.getAttribute(BROKERS) != null && !hasSuppliedMarkup(block);
  return !hasOwnBrokers && !labs.labOf(block);
}

/** Why the written output of each of `overwriting` must stay, if it must. `judged` are all blocks of the chapter. */
export async function overwriteRefusals(
  labs: FileLabs,
  judged: JudgedBlock[],
  overwriting: JudgedBlock[],
  options: ReadOptions,
): Promise<Map<Block, Refusal>> {
  if (overwriting.length === 0) return new Map();

  const hasGuesses = overwriting.some(({ block }) => hasSuppliedMarkup(block));
  const withoutGuesses = hasGuesses ? await runWithoutGuesses(labs, options) : judged;
  // A block that fails without the guesses needs them, and so do the blocks after it.
  const firstFailure = withoutGuesses.findIndex(({ verdict }) => verdict.problems.length > 0);
  const beforeFailure = firstFailure < 0 ? withoutGuesses : withoutGuesses.slice(0, firstFailure);
  const unaided = beforeFailure.filter(({ verdict }) => !verdict.isSupplied);

  const engine = await labs.loadEngine();
  const inlineStepLine = lineOfFirstInlineStep(engine, labs);
  const excluded = excludedSteps(engine, labs);
  const guessed = overwriting.map(({ block }) => block).filter((block) => hasGuessedCluster(labs, block));
  const ambiguous = sectionsWithSeveralAddresses(engine, labs, guessed);

  const refusals = new Map<Block, Refusal>();
  for (const result of overwriting) {
    const { block } = result;
    if (!printsSameIn(unaided, result)) refusals.set(block, "supplied");
    else if (inlineStepLine < lineOf(block)) refusals.set(block, "unrunProgram");
    else if (followsExcludedStep(labs, excluded, block)) refusals.set(block, "unrunProgram");
    else if (await mayDependOnUnrunCode(labs, judged, result)) refusals.set(block, "unrunProgram");
    else if (guessed.includes(block) && ambiguous.includes(block.section)) refusals.set(block, "severalAddresses");
    else if (dropsNote(result)) refusals.set(block, "note");
  }
  return refusals;
}
