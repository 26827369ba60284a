// `steplog check --update`: writes down what the plan prepares, once a chapter's first mark has switched that off.
//
// A trial run prepares the chapter in spite of its marks. What it has supplied becomes markup that readers do not see:
// the list of brokers, set-ups, and attributes around the blocks. The list also shows that this has been done, and its
// `data-step-supplied` that the markup is a guess.

import { isDeepStrictEqual } from "node:util";

import { SUPPLIED, WRAPPER } from "../../chapter/attributes.js";
import type { Block, Chapter, Tag } from "../../chapter/blocks.js";
import { leftOutOf, missedStepOf } from "../../chapter/departures.js";
import { brokersMarkup, setupMarkup } from "../../chapter/markup.js";
import { commandsOf } from "../../chapter/plan/description.js";
import { planOf } from "../../chapter/plan/plan.js";
import { outcomeOf } from "../../chapter/runner.js";
import type { FileLabs } from "./file-labs.js";
import { MarkdownTag, lineOf } from "./markdown.js";
import type { JudgedBlock } from "./report.js";
import type { Addition } from "./edit-file.js";

/** An author leaves a mark empty for `--update` to fill in. */
export const hasEmptyMark = ({ block }: Pick<JudgedBlock, "block">): boolean => block.expected?.text.trim() === "";

const hasFailed = ({ verdict }: JudgedBlock): boolean => verdict.status === "failed";

/** The blocks of each cluster whose marks have switched off its preparation, and which may be missing that. */
export function unpreparedClusters(labs: FileLabs, judged: JudgedBlock[]): JudgedBlock[][] {
  const clusters = new Map<Tag | undefined, JudgedBlock[]>();
  for (const result of judged) {
    const { block } = result;
    // A block that names a lab which the chapter lacks has no plan.
    if (block.lab || !planOf(labs, labs.chapter, block).isSwitchedOffByMarks) continue;
    clusters.set(block.section, [...(clusters.get(block.section) ?? []), result]);
  }
  return [...clusters.values()].filter((blocks) => blocks.some((block) => hasFailed(block) || hasEmptyMark(block)));
}

/** The line in which a block begins, with its set-ups and the markup around them. */
function firstLineOf(block: Block, { fences }: Chapter): number {
  const fence = block.shellSetup[0] ?? block;
  // A wrapper that has an earlier block too is not this block's.
  const isOwn = (tag: MarkdownTag): boolean => fences.find(({ tags }) => tags.includes(tag)) === fence;
  const wrappers = fence.tags.filter((tag) => tag instanceof MarkdownTag).filter((tag) => tag.isWrapper && isOwn(tag));
  return wrappers.at(-1)?.line ?? lineOf(fence);
}

/** The lines of an element, and the blank line that Markdown needs after it. */
const linesFor = (markup: string): string[] => [...markup.split("\n"), ""];

/**
 * Whether a block has passed only because it was optional: something in it was filled in, read anew or not needed.
 * Only the author may leave out a Kafka command, or a step that could change the cluster.
 */
function needsLeniency(result: JudgedBlock): boolean {
  const { block, job } = result;
  const outcome = outcomeOf(result);
  const leftOut = leftOutOf(outcome);
  if (!block.isOptional || leftOut.some(({ isForKafka, mayChangeCluster }) => isForKafka || mayChangeCluster))
    return false;

  const isAdapted = job?.block.plan?.commands?.isAdapted ?? false;
  const hasPlaceholder = outcome.commands?.some(({ repairs }) => repairs.includes("placeholder")) ?? false;
  return isAdapted || hasPlaceholder || leftOut.length > 0;
}

/** Whether a block's marked output cannot be compared, because of a missed step. */
export function isMarkedAfterMissedStep(result: JudgedBlock): boolean {
  const outcome = outcomeOf(result);
  return result.block.expected !== undefined && (outcome.missedStep ?? missedStepOf(outcome)) !== undefined;
}

/** The attributes that give a block what it has had in the trial. `written` is the block as the chapter has it. */
function attributesFor(result: JudgedBlock, written: Block): string[] {
  const { hasSamples, hasGivenLines, supplies = [], readsSamples, hasAddedWait } = outcomeOf(result);
  // A listing that cannot parse the sample records is skipped only if they are known to be samples.
  const isSkippedForSamples = readsSamples && result.verdict.status === "skipped";
  const needsSamples = hasSamples || hasGivenLines || supplies.length > 0 || isSkippedForSamples;

  const attributes = [];
  if (needsSamples && !written.getsSamples) attributes.push(WRAPPER.samples);
  if (hasAddedWait && !written.waits) attributes.push(WRAPPER.waits);
  if (needsLeniency(result) && !written.isOptional) attributes.push(WRAPPER.optional);
  return attributes;
}

/** Whether a block has printed the same in two runs. `others` are all blocks of the second. */
export function printsSameIn(others: JudgedBlock[], result: JudgedBlock): boolean {
  const other = others.find(({ block }) => lineOf(block) === lineOf(result.block));
  return other !== undefined && isDeepStrictEqual(outcomeOf(other).outputs, outcomeOf(result).outputs);
}

/**
 * Whether the author has written an output for a block, and the trial's guesses make the block print something else.
 * Either a guess is wrong, or the text has a mistake, such as a wrong topic. Neither must be hidden.
 */
export function isContradicted(trial: JudgedBlock, unprepared: JudgedBlock[]): boolean {
  // A cluster's first block also has the steps that later ones need. They may not affect what it prints.
  return trial.verdict.hasOtherOutput && !hasEmptyMark(trial) && !printsSameIn(unprepared, trial);
}

/**
 * The markup for one cluster, given its blocks as they have run with and without preparation. It is empty if nothing
 * was supplied, or if the author's results rely on the lack of it.
 */
export function preparationMarkup(chapter: Chapter, unprepared: JudgedBlock[], trial: JudgedBlock[]): Addition[] {
  const pairs = unprepared.flatMap((before) => {
    const after = trial.find(({ block }) => lineOf(block) === lineOf(before.block));
    return after ? { before, after } : [];
  });
  const breaksBlock = pairs.some(
    ({ before, after }) => before.verdict.status === "passed" && !hasEmptyMark(before) && hasFailed(after),
  );
  const [first] = pairs;
  if (breaksBlock || !first) return [];

  const additions = new Map<number, Addition>();
  const additionAt = (line: number): Addition => {
    const addition = additions.get(line) ?? { line, before: [] };
    additions.set(line, addition);
    return addition;
  };

  for (const { before, after } of pairs) {
    const { block } = before;
    const commands = commandsOf(after.prepared?.own ?? []);
    if (commands.length > 0)
      additionAt(firstLineOf(block, chapter)).before.push(...linesFor(setupMarkup(commands.join("\n"))));

    const attributes = attributesFor(after, block);
    if (attributes.length > 0) additionAt(lineOf(block)).wrapper = attributes;
  }

  const [brokers = [1]] = pairs.map(({ after }) => after.prepared?.brokers).filter(Boolean);
  if (brokers.join() === "1" && additions.size === 0) return [];

  const isGuess = pairs.some(({ after }) => after.verdict.isSupplied);
  const list = brokersMarkup(brokers, { [SUPPLIED]: isGuess ? "" : undefined });
  additionAt(firstLineOf(first.before.block, chapter)).before.unshift(...linesFor(list));
  return [...additions.values()];
}
