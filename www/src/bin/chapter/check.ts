// Finds the chapters of `steplog check`, runs each, and reports on every code block.
//
// `checkChapters`, at the end, is the entry point. It reads all chapters, and stops if their markup has a mistake.
// Then it runs each chapter in the simulator, and with `--real` again on native processes. A block's marked output is
// the code block that the author has marked as its expected output.

import { type Result, outcomeOf } from "../../chapter/runner.js";
import { UsageError } from "../command.js";
import { printable } from "../output.js";
import { realMessages } from "../real/messages.js";
import { RealLabs, checkRequirements } from "../real/real-labs.js";
import { readContents } from "./contents.js";
import { correctedCode } from "./corrected-code.js";
import { Elements } from "./elements.js";
import type { FileLabs } from "./file-labs.js";
import { fixChapters } from "./fix.js";
import type { MarkdownFile } from "./markdown.js";
import { chapterMessages } from "./messages.js";
import { hasEmptyMark, isMarkedAfterMissedStep } from "./preparation.js";
import {
  countOf,
  describe,
  judge,
  strictReport,
  summary,
  totalsOf,
  type BlockReport,
  type ElementReport,
  type JudgedBlock,
} from "./report.js";
import { type ChapterResult, type ReadOptions, readAgain, readLabs, runBlocks } from "./run-blocks.js";
import { type MissingPreparation, missingPreparation, updateOutputs, writePreparation } from "./update.js";

/** The exit code if nothing has failed, but some blocks could not run on real processes. */
const EXIT_NOT_ALL_REAL = 3;

/**
 * How often `--update` rewrites a chapter at most. A mark can decide when its consumer gets Ctrl-C, so rewriting it can
 * change what later blocks print.
 */
const UPDATES_MAX = 3;

interface Options extends ReadOptions {
  /** `--strict`: a Kafka block that is not checked fails. */
  strict: boolean;
  /** `--real`: the blocks run on native processes. */
  real: boolean;
  /** `--fix`: outdated commands and Java are rewritten first. */
  fix: boolean;
  /** `--update`: marked output that differs is rewritten. */
  update: boolean;
  json: boolean;
}

/** Runs the blocks on real processes. The results of the simulated run only decide how long to wait for each. */
async function runForReal(labs: FileLabs, simulated: JudgedBlock[]): Promise<ChapterResult> {
  const { file, language } = labs;
  const say = realMessages[language];
  const host = new RealLabs(labs, simulated);
  let skipped = 0;
  const judgeBlock = (result: Result): JudgedBlock => {
    const { block } = result;
    const unsupported = host.refusalOf(result);
    if (unsupported) skipped++;
    const judged = judge(unsupported ? { block, outcome: { unsupported } } : result, language);
    const passesSimulated = simulated.some((other) => other.block === block && other.verdict.status === "passed");
    if (judged.update && passesSimulated) judged.verdict.notes.push(say.passesSimulated);
    return judged;
  };

  console.error(printable(say.running(file.path)));
  const result = await host.withCleanup(() => runBlocks(labs, host, judgeBlock));
  return { ...result, real: { processes: host.processes, skipped } };
}

/**
 * Runs and judges one chapter. If `--update` changes its file, the new text is checked instead.
 * `files` are all chapters that are being checked. `isAuthors` says for each block whether its marked output had any text
 * before the first update.
 */
async function checkChapter(
  labs: FileLabs,
  files: MarkdownFile[],
  options: Options,
  updatesLeft = options.update ? UPDATES_MAX : 0,
  isAuthors = labs.chapter.blocks.map((block) => !hasEmptyMark({ block })),
): Promise<ChapterResult & { elements: ElementReport[]; preparation: MissingPreparation }> {
  const { file } = labs;
  const simulated = await runBlocks(labs);

  const preparation = await missingPreparation(labs, simulated.judged, options);
  if (updatesLeft > 0 && preparation.additions.length > 0) {
    // Without the preparation, an update would write the outputs of another cluster than the text's.
    const isWritten = await writePreparation(file, preparation.additions);
    return checkChapter(readAgain(labs, options), files, options, isWritten ? updatesLeft : 0, isAuthors);
  }

  const result = options.real ? await runForReal(labs, simulated.judged) : simulated;
  const { judged, blocks } = result;

  const mayUpdate = updatesLeft > 0 && preparation.contradictedLine === undefined;
  const updated = mayUpdate ? await updateOutputs(labs, judged, files, isAuthors, options) : "none";
  // After a refusal, another update would only repeat it.
  if (updated !== "none")
    return checkChapter(readAgain(labs, options), files, options, updated === "all" ? updatesLeft - 1 : 0, isAuthors);

  const failed = judged.filter(({ verdict }) => verdict.problems.length > 0).map(({ block }) => block);
  return {
    ...result,
    blocks: blocks.sort((a, b) => a.line - b.line),
    elements: new Elements(labs, failed).check(),
    preparation,
  };
}

/** What the author can do about a chapter's failures. */
function adviceFor(judged: JudgedBlock[], { update: isUpdating, fix, real, language }: Options): string[] {
  const say = chapterMessages[language];
  const advice = [];
  if (!fix && judged.some((block) => correctedCode(block) !== undefined)) advice.push(say.ifOutdated);

  for (const result of judged) {
    const { block, verdict, update } = result;
    if (verdict.caveats.includes("afterMissedStep") || isMarkedAfterMissedStep(result))
      advice.push(say.afterMissedStep);
    else if (verdict.problems.length > 0 && !block.mustFail) advice.push(say.ifMeant);
    else if (update && !isUpdating && !real && !verdict.isSupplied) advice.push(say.ifPrintedIsRight);
  }

  const lastFailed = judged.findLastIndex(({ verdict }) => verdict.status === "failed");
  const followsSkipped = judged.slice(0, lastFailed + 1).some((result) => outcomeOf(result).unsupported);
  if (followsSkipped) advice.push(say.afterSkipped);
  return advice;
}

/** Prints every Kafka block, and each element that has not passed, in the order of the file. */
function printReports(blocks: BlockReport[], elements: ElementReport[], { language, real }: Options): void {
  const listed = [...blocks.filter(({ isKafka }) => isKafka), ...elements.filter(({ status }) => status !== "passed")];
  for (const report of listed.sort((a, b) => a.line - b.line))
    console.log(describe(report, language, { showsOutput: real }));
}

/** Resolves to the exit code. */
export async function checkChapters(paths: string[], options: Options): Promise<number> {
  const { json, language } = options;
  const say = chapterMessages[language];
  if (paths.length === 0) throw new UsageError(say.expectedPaths);
  if (options.real) checkRequirements();

  let chapters = readContents(paths, language).chapters.map((file) => readLabs(file, options));
  for (const { file } of chapters) file.printWarnings();
  const mistakes = chapters.flatMap(({ file }) => file.mistakes);
  if (mistakes.length > 0) throw new UsageError(printable(mistakes.join("\n")));

  if (options.fix) chapters = await fixChapters(chapters, options);
  const files = chapters.map(({ file }) => file);

  const asReported = (reports: BlockReport[]): BlockReport[] =>
    options.strict ? reports.map((report) => strictReport(report, language)) : reports;

  const blocks: BlockReport[] = [];
  const elements: ElementReport[] = [];
  const advice = new Set<string>();
  const real = { processes: 0, skipped: 0 };
  for (const labs of chapters) {
    const checked = await checkChapter(labs, files, options);
    blocks.push(...checked.blocks);
    elements.push(...checked.elements);
    real.processes += checked.real?.processes ?? 0;
    real.skipped += checked.real?.skipped ?? 0;

    const { additions, contradictedLine, awaitsMissedStep } = checked.preparation;
    if (contradictedLine !== undefined) advice.add(say.contradicted(`${labs.file.path}:${contradictedLine}`));
    else if (awaitsMissedStep) advice.add(say.afterMissedStep).add(say.preparationWithheld(labs.file.path));
    else if (additions.length > 0 && !options.update) advice.add(say.lacksPreparation(labs.file.path));
    else for (const sentence of adviceFor(checked.judged, options)) advice.add(sentence);
    if (!json) printReports(asReported(checked.blocks), checked.elements, options);
  }

  if (options.real) {
    if (elements.length > 0) advice.add(realMessages[language].elementsSimulated);
    advice.add(realMessages[language].summary(real.processes, real.skipped));
  }

  const totals = totalsOf(asReported(blocks), elements);
  const result = { ...totals, ...(options.real && { real }), blocks: asReported(blocks), elements };
  if (json) console.log(JSON.stringify(result, undefined, 2));
  else console.log([...advice, summary(blocks, elements, language)].join("\n"));

  if (totals.failed === 0 && real.skipped > 0) return EXIT_NOT_ALL_REAL;
  if (totals.passed + totals.failed + countOf(elements, "passed") === 0)
    throw new UsageError(totals.notChecked > 0 ? say.nothingChecked : say.noBlocks);
  return totals.failed > 0 ? 1 : 0;
}
