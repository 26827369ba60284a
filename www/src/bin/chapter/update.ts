// The steps of `steplog check --update`: it writes down a chapter's preparation, and then what its blocks print.

import { isOptionalUnmarked } from "../../chapter/blocks.js";
import { matchesAnything } from "../../chapter/expected-output.js";
import { outcomeOf } from "../../chapter/runner.js";
import { printable } from "../output.js";
import type { FileLabs } from "./file-labs.js";
import { type MarkdownFile, lineOf } from "./markdown.js";
import type { ChapterMessages } from "./messages.js";
import { isBlockIncluded } from "./parts.js";
import { preparationMarkup, unpreparedClusters } from "./preparation.js";
import type { JudgedBlock } from "./report.js";
import { type ReadOptions, readAgain, runBlocks } from "./run-blocks.js";
import { type Addition, type Update, addToFile, updateFile } from "./edit-file.js";
import { generalized } from "./variation.js";

/** The seeds of the runs that show `--update` which parts of an output vary. */
const OTHER_SEEDS = [101n, 102n, 103n, 104n];

/** The markup that would give the chapter's clusters what their marks have switched off, in the order of the file. */
export async function missingPreparation(
  labs: FileLabs,
  judged: JudgedBlock[],
  options: ReadOptions,
): Promise<Addition[]> {
  const clusters = unpreparedClusters(labs, judged);
  if (clusters.length === 0) return [];

  const trial = readAgain(labs, options, { preparesDespiteMarks: true });
  for (const block of trial.chapter.blocks) block.isOptional = isOptionalUnmarked(block);
  const prepared = await runBlocks(trial);
  const additions = clusters.flatMap((blocks) => preparationMarkup(labs.chapter, blocks, prepared.judged));
  return additions.sort((a, b) => a.line - b.line);
}

/** Writes that markup into the chapter, and resolves to whether it could. */
export async function writePreparation({ path, source }: MarkdownFile, additions: Addition[]): Promise<boolean> {
  const refused = await addToFile(path, additions);
  const { line } = refused ?? additions[0] ?? { line: 1 };
  console.error(
    printable(`${path}:${line}: ${refused ? source.say.preparationRefused : source.say.preparationWritten}`),
  );
  return !refused;
}

/** Puts `...` into the updates of these blocks, for whatever they print differently with another seed. */
export async function generalizeUpdates(labs: FileLabs, judged: JudgedBlock[], options: ReadOptions): Promise<void> {
  if (judged.every(({ update }) => !update)) return;

  const otherRuns: JudgedBlock[] = [];
  for (const seed of OTHER_SEEDS) {
    const trial = readAgain(labs, options, { seed });
    otherRuns.push(...(await runBlocks(trial)).judged);
  }

  const code = labs.chapter.blocks.map(({ text }) => text).join("\n");
  for (const { block, update } of judged) {
    const others = otherRuns.filter(
      (other) => lineOf(other.block) === lineOf(block) && other.verdict.problems.length === 0,
    );
    if (update)
      update.revised = generalized(
        update,
        others.map((other) => outcomeOf(other).outputs ?? []),
        code,
      );
  }
}

/** A marked output that differs from what its block has printed. */
interface StaleOutput {
  update: Update;
  /** Why it is not rewritten. Undefined if it is. */
  refusal: keyof ChapterMessages["notUpdated"] | undefined;
}

function staleOutputs(file: MarkdownFile, judged: JudgedBlock[], files: MarkdownFile[]): StaleOutput[] {
  const outputs: StaleOutput[] = [];
  let hasAnyFailed = false;
  for (const { update, verdict } of judged) {
    if (verdict.problems.length > 0) hasAnyFailed = true;
    if (!update) continue;

    const isEmpty = verdict.caveats.includes("noData") || update.revised.join("").trim() === "";
    let refusal: StaleOutput["refusal"];
    if (hasAnyFailed) {
      // What a block prints after its own or an earlier failure is not what the text means to show.
      refusal = "failed";
    } else if (isEmpty) {
      refusal = "empty";
    } else if (isBlockIncluded(file, update.line, files)) {
      // Another chapter includes this output, and it may be correct in that chapter.
      refusal = "shared";
    }
    outputs.push({ update, refusal });
  }
  return outputs;
}

/**
 * Writes what the blocks have printed into their marked output, for `--update`. Resolves to whether the file changed.
 */
export async function updateOutputs(
  file: MarkdownFile,
  judged: JudgedBlock[],
  files: MarkdownFile[],
): Promise<boolean> {
  const { path } = file;
  const { say } = file.source;
  const outputs = staleOutputs(file, judged, files);

  // Writing can refuse an update too, for example if the file is not UTF-8.
  const attempted = outputs.filter(({ refusal }) => !refusal);
  const updates = attempted.map(({ update }) => update);
  const writeRefusals = await updateFile(path, updates);
  for (const [index, output] of attempted.entries()) output.refusal = writeRefusals[index];

  // Print one line for each output. Its line number is that in the updated file, as in the report that follows.
  let addedLines = 0;
  for (const { update, refusal } of outputs) {
    const result = matchesAnything(update.revised) ? say.updatedToAnything : say.updated;
    console.error(printable(`${path}:${update.line + addedLines}: ${refusal ? say.notUpdated[refusal] : result}`));
    if (!refusal) addedLines += update.revised.length - update.written.length;
  }

  // An update without a refusal has been written.
  return writeRefusals.includes(undefined);
}
