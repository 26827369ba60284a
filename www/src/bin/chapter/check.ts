// Finds the chapters of `steplog check`, runs each, and reports on every code block.
//
// `checkChapters`, at the end, is the entry point. It reads all chapters, and stops if their markup has a mistake.
// Then it runs each chapter in the simulator, and with `--real` again on native processes. A block's marked output is
// the code block that the author has marked as its expected output.

import { isOptionalUnmarked, readChapter } from "../../chapter/blocks.js";
import { type Host, type Result, Runner, outcomeOf } from "../../chapter/runner.js";
import type { Language } from "../../messages/language.js";
import { UsageError } from "../command.js";
import { printable } from "../output.js";
import { realMessages } from "../real/messages.js";
import { RealLabs, checkRequirements } from "../real/real-labs.js";
import { readContents } from "./contents.js";
import { Elements } from "./elements.js";
import { FileLabs, type Trial } from "./file-labs.js";
import { fixChapters } from "./fix.js";
import { MarkdownFile, type MarkdownTag, lineOf } from "./markdown.js";
import { type ChapterMessages, chapterMessages } from "./messages.js";
import { isBlockIncluded } from "./parts.js";
import { preparationMarkup, unpreparedClusters } from "./preparation.js";
import {
  blockReport,
  countOf,
  describe,
  judge,
  skippedReports,
  summary,
  totalsOf,
  type BlockReport,
  type ElementReport,
  type JudgedBlock,
} from "./report.js";
import { type Addition, type Update, addToFile, updateFile } from "./update.js";
import { generalized } from "./variation.js";

/** The exit code if nothing has failed, but some blocks could not run on real processes. */
const EXIT_NOT_ALL_REAL = 3;
/** The seeds of the runs that show `--update` which parts of an output vary. */
const OTHER_SEEDS = [101n, 102n, 103n, 104n];

interface Options {
  /** `--marked`: only the blocks that the author has marked are run. */
  marked: boolean;
  /** `--real`: the blocks run on native processes. */
  real: boolean;
  /** `--fix`: outdated commands and Java are rewritten first. */
  fix: boolean;
  /** `--update`: marked output that differs is rewritten. */
  update: boolean;
  json: boolean;
  language: Language;
}

/** Reads a file's blocks and labs. It adds any mistake in their markup to `file.mistakes`. */
function readLabs(file: MarkdownFile, { marked, language }: Options, trial?: Trial): FileLabs {
  const chapter = readChapter(file.parts, marked ? "off" : "");
  for (const { fence, reason } of chapter.unused) file.report(lineOf(fence), chapterMessages[language].unused[reason]);
  const labs = new FileLabs(file, chapter, language, trial);
  if (file.mistakes.length === 0) labs.reportInvalid();
  return labs;
}

/** Reads a chapter from its file once more. A plan belongs to the objects of one reading. */
function readAgain({ file, language }: FileLabs, options: Options, trial?: Trial): FileLabs {
  return readLabs(new MarkdownFile(file.path, language, [file.project.root]), options, trial);
}

/** The result of running one chapter's blocks. */
interface ChapterResult {
  judged: JudgedBlock[];
  blocks: BlockReport[];
  /** How many processes `--real` has started, and how many blocks it could not run. */
  real?: { processes: number; skipped: number };
}

/** Runs all blocks of a chapter on the clusters that `host` opens, and judges them. */
async function runBlocks(
  { file, chapter, language }: FileLabs,
  host: Host<MarkdownTag>,
  judgeBlock = (result: Result): JudgedBlock => judge(result, language),
): Promise<ChapterResult> {
  const runner = new Runner(host);
  // Use the page's language, and not that of `--lang`: it decides a listing's name, and so its random numbers.
  const results = await runner.runAll(chapter, chapter.blocks, file.textLanguage);
  await runner.finish();

  const judged = results.map(judgeBlock);
  const blocks = [
    ...judged.map((block) => blockReport(file.path, block, language)),
    ...skippedReports(file.path, chapter, language),
  ];
  runner.discard();
  return { judged, blocks };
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

/** The markup that would give the chapter's clusters what their marks have switched off, in the order of the file. */
async function missingPreparation(labs: FileLabs, judged: JudgedBlock[], options: Options): Promise<Addition[]> {
  const clusters = unpreparedClusters(labs, judged);
  if (clusters.length === 0) return [];

  const trial = readAgain(labs, options, { preparesDespiteMarks: true });
  for (const block of trial.chapter.blocks) block.isOptional = isOptionalUnmarked(block);
  const prepared = await runBlocks(trial, trial);
  const additions = clusters.flatMap((blocks) => preparationMarkup(labs.chapter, blocks, prepared.judged));
  return additions.sort((a, b) => a.line - b.line);
}

/** Writes that markup into the chapter, and resolves to whether it could. */
async function writePreparation({ path, source }: MarkdownFile, additions: Addition[]): Promise<boolean> {
  const refused = await addToFile(path, additions);
  const { line } = refused ?? additions[0] ?? { line: 1 };
  console.error(
    printable(`${path}:${line}: ${refused ? source.say.preparationRefused : source.say.preparationWritten}`),
  );
  return !refused;
}

/** Puts `...` into the updates of these blocks, for whatever they print differently with another seed. */
async function generalizeUpdates(labs: FileLabs, judged: JudgedBlock[], options: Options): Promise<void> {
  if (judged.every(({ update }) => !update)) return;

  const otherRuns: JudgedBlock[] = [];
  for (const seed of OTHER_SEEDS) {
    const trial = readAgain(labs, options, { seed });
    otherRuns.push(...(await runBlocks(trial, trial)).judged);
  }

  for (const { block, update } of judged) {
    const others = otherRuns.filter(
      (other) => lineOf(other.block) === lineOf(block) && other.verdict.problems.length === 0,
    );
    if (update)
      update.revised = generalized(
        update,
        others.map((other) => outcomeOf(other).outputs ?? []),
      );
  }
}

/**
 * Runs and judges one chapter. If `--update` changes its file, the new text is checked instead.
 * `files` are all chapters that are being checked.
 */
async function checkChapter(
  labs: FileLabs,
  files: MarkdownFile[],
  options: Options,
): Promise<ChapterResult & { elements: ElementReport[]; lacksPreparation: boolean }> {
  const { file } = labs;
  // `FileLabs` is also the host of simulated clusters.
  const simulated = await runBlocks(labs, labs);

  const preparation = await missingPreparation(labs, simulated.judged, options);
  if (options.update && preparation.length > 0) {
    // Without the preparation, an update would write the outputs of another cluster than the text's.
    const update = await writePreparation(file, preparation);
    return checkChapter(readAgain(labs, options), files, { ...options, update });
  }

  const result = options.real ? await runForReal(labs, simulated.judged) : simulated;
  const { judged, blocks } = result;

  if (options.update) {
    await generalizeUpdates(labs, judged, options);
    if (await updateOutputs(file, judged, files))
      return checkChapter(readAgain(labs, options), files, { ...options, update: false });
  }

  const failed = judged.filter(({ verdict }) => verdict.problems.length > 0).map(({ block }) => block);
  return {
    ...result,
    blocks: blocks.sort((a, b) => a.line - b.line),
    elements: new Elements(labs, failed).check(),
    lacksPreparation: preparation.length > 0,
  };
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
async function updateOutputs(file: MarkdownFile, judged: JudgedBlock[], files: MarkdownFile[]): Promise<boolean> {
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
    console.error(printable(`${path}:${update.line + addedLines}: ${refusal ? say.notUpdated[refusal] : say.updated}`));
    if (!refusal) addedLines += update.revised.length - update.written.length;
  }

  // An update without a refusal has been written.
  return writeRefusals.includes(undefined);
}

/** What the author can do about a chapter's failures. */
function adviceFor(judged: JudgedBlock[], { update: isUpdating, real, language }: Options): string[] {
  const say = chapterMessages[language];
  const advice = [];
  for (const { block, verdict, update } of judged) {
    if (verdict.problems.length > 0 && !block.mustFail) advice.push(say.ifMeant);
    else if (update && !isUpdating && !real) advice.push(say.ifPrintedIsRight);
  }

  const lastFailed = judged.findLastIndex(({ verdict }) => verdict.status === "failed");
  const followsSkipped = judged.slice(0, lastFailed + 1).some(({ verdict }) => verdict.status === "skipped");
  if (followsSkipped) advice.push(say.afterSkipped);
  return advice;
}

/** Prints every block, and each element that has not passed, in the order of the file. */
function printReports(blocks: BlockReport[], elements: ElementReport[], { language, real }: Options): void {
  const listed = [...blocks, ...elements.filter(({ status }) => status !== "passed")];
  for (const report of listed.sort((a, b) => a.line - b.line))
    console.log(describe(report, language, { showsOutput: real }));
}

/** Resolves to the exit code. */
export async function checkChapters(paths: string[], options: Options): Promise<number> {
  const { json, language } = options;
  const say = chapterMessages[language];
  if (paths.length === 0) throw new UsageError(say.expectedPaths);
  if (options.real) checkRequirements();

  let files = readContents(paths, language).chapters;
  if (options.fix) {
    const unfixed = files.map((file) => readLabs(file, options));
    files = await fixChapters(unfixed, { ...options, run: (labs) => runBlocks(labs, labs) });
  }

  const chapters = files.map((file) => readLabs(file, options));
  for (const { file } of chapters) file.printWarnings();
  const mistakes = chapters.flatMap(({ file }) => file.mistakes);
  if (mistakes.length > 0) throw new UsageError(printable(mistakes.join("\n")));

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
    if (checked.lacksPreparation && !options.update) advice.add(say.lacksPreparation(labs.file.path));
    else for (const sentence of adviceFor(checked.judged, options)) advice.add(sentence);
    if (!json) printReports(checked.blocks, checked.elements, options);
  }

  if (options.real) {
    if (elements.length > 0) advice.add(realMessages[language].elementsSimulated);
    advice.add(realMessages[language].summary(real.processes, real.skipped));
  }

  const totals = totalsOf(blocks, elements);
  if (json) console.log(JSON.stringify({ ...totals, ...(options.real && { real }), blocks, elements }, undefined, 2));
  else console.log([...advice, summary(blocks, elements, language)].join("\n"));

  if (totals.failed === 0 && real.skipped > 0) return EXIT_NOT_ALL_REAL;
  if (totals.passed + totals.failed + countOf(elements, "passed") === 0) throw new UsageError(say.noBlocks);
  return totals.failed > 0 ? 1 : 0;
}
