// What `steplog check` prints: the items of `--json`, and the same as text.
//
// `judge` adds the verdict to a block's result, `blockReport` makes a JSON item of it, and `describe` formats an item.
// A block's marked output is the code block that the author has marked as its expected output.

import { isUnlabelledListing, type Chapter, type Fence, type Skipped } from "../../chapter/blocks.js";
import { matchesAnything } from "../../chapter/expected-output.js";
import { preparedLines } from "../../chapter/plan/description.js";
import { type Result, outcomeOf } from "../../chapter/runner.js";
import { type Caveat, type Problem, type Verdict, quoting, verdictOf } from "../../chapter/verdict.js";
import type { Language } from "../../messages/language.js";
import { planMessages } from "../../messages/plan.js";
import { skipMessages } from "../../messages/skipped.js";
import { verdictMessages } from "../../messages/verdict.js";
import { printable } from "../output.js";
import { lineOf, placeIn } from "./markdown.js";
import { chapterMessages } from "./messages.js";
import { diffLines, linesOf, revisedOutput } from "./revision.js";
import type { Place } from "./source.js";
import type { Update } from "./edit-file.js";

const LINES_SHOWN = 30;

/** The text says "not checked" for "skipped". */
type Status = "passed" | "failed" | "skipped";

export interface BlockReport {
  file: string;
  /** The line of its opening fence, or of its first compile error. */
  line: number;
  /** The line of the first command or statement that has failed. */
  failedLine?: number;
  /** The block's language, such as `java`. */
  language: string;
  /** Whether it has Kafka's commands or Java. Only such a block is counted and printed. */
  isKafka: boolean;
  status: Status;
  /** Why it has failed or is not checked. */
  reasons: string[];
  notes: string[];
  caveats: Caveat[];
  /** Whether steplog has supplied anything to it or to its cluster. */
  isSupplied: boolean;
  output: string[];
  /** The brokers and commands that its plan has put before it. */
  prepared?: string[];
  /** How many records a listing has sent. */
  sent?: number;
  /** Its marked output, if it has one. */
  expected?: { line: number; output: string[]; differs: boolean; diff: string[] };
}

/** The report on a lab, a link or a figure. */
export interface ElementReport extends Pick<BlockReport, "file" | "line" | "status" | "reasons"> {
  element: string;
}

export interface JudgedBlock extends Result {
  verdict: Verdict;
  /** The change that its marked output needs, if that differs. */
  update: Update | undefined;
}

export function judge(result: Result, language: Language): JudgedBlock {
  const outcome = outcomeOf(result);
  const verdict = verdictOf(result.block, outcome, language);
  const expected = verdict.hasOtherOutput ? result.block.expected : undefined;
  const update = expected && {
    line: lineOf(expected),
    written: linesOf(expected.text),
    revised: revisedOutput(expected.text, outcome.outputs ?? []),
  };
  return { ...result, verdict, update };
}

/** A block's repairs and problems, in the order of their lines. Those without a line come last. */
function sortedProblems({ repairs, problems }: Verdict): Problem[] {
  const quoted = repairs.map(({ line, text, repaired }) => ({ line, text: repaired ? quoting(text, repaired) : text }));
  const rank = ({ line }: Problem): number => line ?? Number.MAX_SAFE_INTEGER;
  return [...quoted, ...problems].sort((a, b) => rank(a) - rank(b));
}

/**
 * A listing that only declares classes is checked by a listing that uses them. This passes it if such a listing has
 * passed.
 */
export function withUsedClassesPassed(judged: JudgedBlock[]): JudgedBlock[] {
  const passed = judged.filter(({ verdict }) => verdict.status === "passed");
  const usedTexts = passed.flatMap((result) => outcomeOf(result).check?.sources.map(({ text }) => text) ?? []);

  return judged.map((result) => {
    const { verdict } = result;
    const isOnlyCompiled = verdict.status === "skipped" && verdict.caveats.includes("onlyCompiled");
    const isUsed = isOnlyCompiled && usedTexts.includes(outcomeOf(result).check?.sources[0]?.text ?? "");
    return isUsed ? { ...result, verdict: { ...verdict, status: "passed", gaps: [] } } : result;
  });
}

/** `origin` is where the line that has failed is written, if the chapter includes it from another file. */
function notesOf(judged: JudgedBlock, origin: Place["origin"], language: Language): string[] {
  const { job, beside = [], verdict, update } = judged;
  const say = chapterMessages[language];
  const hasFailed = verdict.status === "failed";

  const notes = [];
  if (hasFailed && origin) notes.push(say.includedFrom(origin.file, origin.line));
  // A missed step may be why the block has failed.
  const isExplained = (gap: string): boolean => verdict.problems.some(({ text }) => text.includes(gap));
  if (hasFailed) notes.push(...verdict.gaps.filter((gap) => !isExplained(gap)));
  notes.push(...verdict.notes);

  // Another block that is still running may be why the output differs, or why this block got no records.
  const mayBeDisturbed = beside.length > 0 && (update || job?.stall || verdict.caveats.includes("noData"));
  if (mayBeDisturbed) notes.push(say.stillRunning(beside.map(lineOf)));
  return notes;
}

/** The texts of a block's problems. One on another line than the first problem begins with its own place. */
function withPlaces(problems: Problem[], file: string, block: Fence): string[] {
  const firstLine = problems[0]?.line;
  return problems.map(({ text, line }) =>
    line && line !== firstLine ? `${file}:${placeIn(block, line).line}: ${text}` : text,
  );
}

function expectedReport(expected: Fence, update: Update | undefined): NonNullable<BlockReport["expected"]> {
  return {
    line: lineOf(expected),
    output: expected.text.trimEnd().split("\n"),
    differs: update !== undefined,
    diff: update ? diffLines(update.written, update.revised) : [],
  };
}

export function blockReport(file: string, judged: JudgedBlock, language: Language): BlockReport {
  const { block, job, prepared = {}, isProse, verdict, update } = judged;
  const { status, caveats, isSupplied } = verdict;

  const { check, program } = outcomeOf(judged);
  const hasCompileErrors = Boolean(check?.errors.length);
  const problems = sortedProblems(verdict);
  // A problem's `line` counts within the block, and `placeIn` turns that into a line of the file.
  const failedLineInBlock = problems[0]?.line;
  const { line: failedLine, origin } = placeIn(block, failedLineInBlock ?? 1);

  // The report begins with the place of the first problem, and a compile error states its own position.
  const reasons = hasCompileErrors ? problems.map(({ text }) => text) : withPlaces(problems, file, block);
  if (update) reasons.push(verdictMessages[language].otherOutput);
  if (status === "skipped") reasons.push(...verdict.gaps);

  const preparation = preparedLines(prepared, language);
  return {
    file,
    line: hasCompileErrors && failedLineInBlock ? failedLine : lineOf(block),
    ...(failedLineInBlock !== undefined && { failedLine }),
    language: block.language ?? "",
    isKafka: !isProse,
    status,
    reasons,
    notes: notesOf(judged, origin, language),
    ...(preparation.length > 0 && { prepared: preparation }),
    caveats,
    isSupplied,
    output: job?.printed.map(({ text }) => text) ?? [],
    ...(block.language === "java" && { sent: program?.sent ?? 0 }),
    ...(block.expected && { expected: expectedReport(block.expected, update) }),
  };
}

function skippedReport(file: string, skipped: Skipped, language: Language): BlockReport {
  const { fence, reason } = skipped;
  return {
    file,
    line: lineOf(fence),
    language: fence.language ?? "",
    isKafka: reason === "framework" || reason === "lab" || isUnlabelledListing(skipped),
    status: "skipped",
    reasons: [skipMessages[language][reason]],
    notes: [],
    caveats: [],
    isSupplied: false,
    output: [],
  };
}

export const skippedReports = (file: string, { skipped }: Chapter, language: Language): BlockReport[] =>
  skipped.map((fence) => skippedReport(file, fence, language));

export const isUnchecked = ({ isKafka, status }: BlockReport): boolean => isKafka && status === "skipped";

/** `--strict`: a Kafka block that is not checked fails. */
export function strictReport(report: BlockReport, language: Language): BlockReport {
  if (!isUnchecked(report)) return report;

  const [first = "", ...others] = report.reasons;
  return { ...report, status: "failed", reasons: [`${chapterMessages[language].status.skipped}: ${first}`, ...others] };
}

function blockDetails(
  { file, status, language: blockLanguage, reasons, notes, output, expected, prepared }: BlockReport,
  language: Language,
  showsOutput: boolean,
): string[] {
  const say = chapterMessages[language];
  const omitted = (lines: string[]): string[] =>
    lines.length > LINES_SHOWN ? [say.omitted(lines.length - LINES_SHOWN)] : [];
  const quoted = (heading: string, lines: string[]): string[] => [heading, ...lines.map((line) => `  ${line}`)];

  const details = [...reasons];
  // A failed listing shows its output, but failed commands do not, because their reasons already quote it.
  const quotesOutput = status === "failed" ? blockLanguage === "java" : showsOutput;
  if (expected?.differs) {
    const diff = [...expected.diff.slice(0, LINES_SHOWN), ...omitted(expected.diff)];
    details.push(...quoted(say.diff(`${file}:${expected.line}`), diff));
  } else if (quotesOutput && output.length > 0) {
    details.push(...quoted(say.printed, [...omitted(output), ...output.slice(-LINES_SHOWN)]));
  }

  details.push(...notes);
  if (prepared) details.push(...quoted(planMessages[language].preparedHeading, prepared));
  return details;
}

/** A report as text. With `showsOutput`, a block that has passed shows its output too. */
export function describe(
  report: BlockReport | ElementReport,
  language: Language,
  { showsOutput }: { showsOutput: boolean },
): string {
  const status = chapterMessages[language].status[report.status];
  let parts: string[];
  if ("element" in report) {
    parts = [`${report.file}:${report.line}`, status, `<${report.element}>`, report.reasons.join("\n")];
  } else {
    const details = blockDetails(report, language, showsOutput);
    parts = [`${report.file}:${report.failedLine ?? report.line}`, status, details.join("\n")];
  }
  return printable(parts.filter(Boolean).join(": ").replaceAll("\n", "\n    "));
}

export const countOf = (reports: { status: Status }[], wanted: Status): number =>
  reports.filter(({ status }) => status === wanted).length;

type Totals = Record<Status | Exclude<Caveat, "afterMissedStep"> | "notChecked" | "supplied", number>;

/** `failed` includes the elements, so that it is 0 only if all is well. The caveats leave out the blocks that have failed. */
export function totalsOf(blocks: BlockReport[], elements: ElementReport[]): Totals {
  const withCaveat = (caveat: Caveat): number =>
    blocks.filter(({ status, caveats }) => status !== "failed" && caveats.includes(caveat)).length;
  return {
    passed: countOf(blocks, "passed"),
    failed: countOf([...blocks, ...elements], "failed"),
    notChecked: blocks.filter(isUnchecked).length,
    supplied: blocks.filter(({ status, isSupplied }) => status === "passed" && isSupplied).length,
    skipped: countOf(blocks, "skipped"),
    noData: withCaveat("noData"),
    sampled: withCaveat("sampled"),
    reduced: withCaveat("reduced"),
    partial: withCaveat("partial"),
    onlyCompiled: withCaveat("onlyCompiled"),
  };
}

export function summary(blocks: BlockReport[], elements: ElementReport[], language: Language): string {
  const say = chapterMessages[language];
  const { passed, failed, notChecked, supplied } = totalsOf(blocks, []);
  const compared = blocks.filter(
    ({ status, expected }) => status === "passed" && expected && !matchesAnything(expected.output),
  ).length;

  const lines = [say.summary({ passed, compared, supplied, failed, notChecked })];
  if (elements.length > 0) lines.push(say.elements(countOf(elements, "passed"), elements.length));
  return lines.join("\n");
}
