// The steps of `steplog check --update`: it writes down a chapter's preparation, and then what its blocks print.

import { WRAPPER } from "../../chapter/attributes.js";
import { isOptionalUnmarked, type Block } from "../../chapter/blocks.js";
import { matchesAnything } from "../../chapter/expected-output.js";
import { outcomeOf } from "../../chapter/runner.js";
import { printable } from "../output.js";
import { type Addition, type Proposal, addToFile, updateFile } from "./edit-file.js";
import type { FileLabs } from "./file-labs.js";
import { type MarkdownFile, lineOf } from "./markdown.js";
import type { ChapterMessages } from "./messages.js";
import { overwriteRefusals } from "./overwriting.js";
import { isBlockIncluded } from "./parts.js";
import { isContradicted, isMarkedAfterMissedStep, preparationMarkup, unpreparedClusters } from "./preparation.js";
import type { JudgedBlock } from "./report.js";
import { diffLines } from "./revision.js";
import { type ReadOptions, readAgain, runBlocks } from "./run-blocks.js";
import { generalized } from "./variation.js";

/**
 * The seeds of the runs that show `--update` which parts of an output vary. A choice between two values, such as a
 * leader among two brokers, is the same in all of them only once in 1,000 times.
 */
const OTHER_SEEDS = Array.from({ length: 10 }, (_, index) => BigInt(101 + index));

export interface MissingPreparation {
  /** The markup that would give the clusters what their marks have switched off, in the order of the file. */
  additions: Addition[];
  /** The line of a block whose marked output this markup would contradict. There are no additions then. */
  contradictedLine?: number;
  /** Whether there are no additions only because they would stand in for a missed step. */
  awaitsMissedStep?: boolean;
}

export async function missingPreparation(
  labs: FileLabs,
  judged: JudgedBlock[],
  options: ReadOptions,
): Promise<MissingPreparation> {
  const clusters = unpreparedClusters(labs, judged);
  if (clusters.length === 0) return { additions: [] };

  // Only a run shows which samples the blocks get, and whether the author's results rely on the lack of a preparation.
  const trial = readAgain(labs, options, { preparesDespiteMarks: true });
  for (const block of trial.chapter.blocks) block.isOptional = isOptionalUnmarked(block);
  const prepared = await runBlocks(trial);

  const contradicted = prepared.judged.find((result) => isContradicted(result, judged));
  if (contradicted) return { additions: [], contradictedLine: lineOf(contradicted.block) };

  const additions = clusters.flatMap((blocks) => preparationMarkup(labs.chapter, blocks, prepared.judged));
  if (prepared.judged.some(isMarkedAfterMissedStep)) return { additions: [], awaitsMissedStep: additions.length > 0 };
  return { additions: additions.sort((a, b) => a.line - b.line) };
}

/** Writes that markup into the chapter, and resolves to whether it could. */
export async function writePreparation({ path, source }: MarkdownFile, additions: Addition[]): Promise<boolean> {
  const print = (line: number, text: string): void => console.error(printable(`${path}:${line}: ${text}`));

  const refused = await addToFile(source, additions);
  if (refused) print(refused.line, source.say.preparationRefused);
  else print(additions[0]?.line ?? 1, source.say.preparationWritten);

  const isLenient = additions.some(({ wrapper }) => wrapper?.includes(WRAPPER.optional));
  if (isLenient && !refused) console.error(printable(`${path}: ${source.say.madeOptional}`));
  return !refused;
}

/** The results of the chapter's blocks with each of the other seeds. */
async function otherResults(labs: FileLabs, options: ReadOptions): Promise<JudgedBlock[]> {
  const results: JudgedBlock[] = [];
  for (const seed of OTHER_SEEDS) {
    const { judged } = await runBlocks(readAgain(labs, options, { seed }));
    results.push(...judged);
  }
  return results;
}

type Refusal = keyof ChapterMessages["notUpdated"];

/**
 * The update of each marked output that differs, with `...` for whatever its block prints differently in `others`.
 * `kept` has the blocks whose written output must stay, each with the reason.
 */
function proposalsOf(
  { file, chapter }: FileLabs,
  judged: JudgedBlock[],
  others: JudgedBlock[],
  files: MarkdownFile[],
  kept: Map<Block, Refusal>,
): Proposal<Refusal>[] {
  const code = chapter.blocks.map(({ text }) => text).join("\n");

  const proposals: Proposal<Refusal>[] = [];
  let hasAnyFailed = false;
  for (const { block, update, verdict } of judged) {
    if (verdict.problems.length > 0) hasAnyFailed = true;
    if (!update) continue;

    const otherOutputs = others
      .filter((other) => lineOf(other.block) === lineOf(block) && other.verdict.problems.length === 0)
      .map((other) => outcomeOf(other).outputs ?? []);

    let refusal: Refusal | undefined;
    if (hasAnyFailed) {
      // What a block prints after its own or an earlier failure is not what the text means to show.
      refusal = "failed";
    } else if (verdict.caveats.includes("noData") || update.revised.join("").trim() === "") {
      refusal = "empty";
    } else if (verdict.gaps.length > 0) {
      refusal = "notChecked";
    } else if (kept.has(block)) {
      refusal = kept.get(block);
    } else if (otherOutputs.length === 0) {
      refusal = "byChance";
    } else if (isBlockIncluded(file, update.line, files)) {
      // Another chapter includes this output, and it may be correct in that chapter.
      refusal = "shared";
    }
    proposals.push({ ...update, revised: generalized(update, otherOutputs, code), refusal });
  }
  return proposals;
}

/**
 * Writes what the blocks have printed into their marked output, and resolves to how many of those that differ
 * it has rewritten. `files` are all chapters that are being checked. `isAuthors` says for each block whether the author
 * has written its marked output.
 */
export async function updateOutputs(
  labs: FileLabs,
  judged: JudgedBlock[],
  files: MarkdownFile[],
  isAuthors: boolean[],
  options: ReadOptions,
): Promise<"none" | "some" | "all"> {
  if (judged.every(({ update }) => !update)) return "none";

  const { path, source } = labs.file;
  const overwriting = judged.filter(({ update }, index) => update && isAuthors[index]);
  const kept = await overwriteRefusals(labs, judged, overwriting, options);
  const proposals = proposalsOf(labs, judged, await otherResults(labs, options), files, kept);
  const results = await updateFile(source, proposals);

  for (const { line, written, revised, refusal } of results) {
    const updated = matchesAnything(revised) ? source.say.updatedToAnything : source.say.updated;
    // What the author had written stays on the screen, in case it was no output.
    const diff = written.length > 0 ? diffLines(written, revised).map((text) => `  ${text}`) : [];
    const result = refusal ? source.say.notUpdated[refusal] : [updated, ...diff].join("\n");
    console.error(printable(`${path}:${line}: ${result}`));
  }

  const refused = results.filter(({ refusal }) => refusal);
  if (refused.length === results.length) return "none";
  return refused.length > 0 ? "some" : "all";
}
