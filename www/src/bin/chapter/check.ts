// Finds the chapters of `steplog check`, runs each, and reports on every code block.

import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";

import { readChapter } from "../../chapter/blocks.js";
import { type Result, runBlocks } from "../../chapter/runner.js";
import type { Language } from "../../messages/language.js";
import { proseMessages } from "../../messages/prose.js";
import { UsageError } from "../command.js";
import { isChapter } from "../experiment-file.js";
import { printable } from "../output.js";
import { Clusters } from "./clusters.js";
import { MarkdownFile, lineOf } from "./markdown.js";
import { chapterMessages } from "./messages.js";

const LINES_SHOWN = 30;

interface Options {
  marked: boolean;
  json: boolean;
  language: Language;
}

/** An item of `--json`. */
export interface BlockReport {
  file: string;
  /** Of its opening fence, or of its first compile error. */
  line: number;
  language: string;
  status: "passed" | "failed" | "skipped";
  /** Why it has failed or was skipped. */
  reasons: string[];
  notes: string[];
  output: string[];
  sent?: number;
  expected?: { line: number; output: string[]; differs: boolean };
}

function chaptersAt(path: string): string[] {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (!stats) throw new UsageError((say) => say.unreadable(path, say.noSuchFile));
  if (!stats.isDirectory() && !isChapter(path))
    throw new UsageError((_, language) => chapterMessages[language].notChapter(path));
  if (!stats.isDirectory()) return [path];
  const entries = readdirSync(path, { withFileTypes: true }).filter(({ name }) => !/^(\.|node_modules$)/.test(name));
  const names = entries.flatMap((entry) => (entry.isDirectory() || isChapter(entry.name) ? entry.name : []));
  return names.sort().flatMap((name) => chaptersAt(join(path, name)));
}

function reportOf(file: string, result: Result, otherOutput: string): BlockReport {
  const { block, printed, sent, notes, compileError, hasOtherOutput } = result;
  const problems = [...result.problems, ...(hasOtherOutput ? [otherOutput] : [])];
  const { expected, language = "" } = block;
  return {
    file,
    line: lineOf(block) + (compileError?.line ?? 0),
    language,
    status: problems.length > 0 ? "failed" : "passed",
    reasons: problems,
    notes,
    output: printed.map(({ text }) => text),
    ...(language === "java" && { sent: sent ?? 0 }),
    ...(expected && {
      expected: {
        line: lineOf(expected),
        output: expected.text.trimEnd().split("\n"),
        differs: hasOtherOutput === true,
      },
    }),
  };
}

async function checkChapter(file: MarkdownFile, clusters: Clusters): Promise<BlockReport[]> {
  const { chapter, language } = clusters;
  const results = await runBlocks(clusters, chapter.blocks).finally(() => clusters.close());
  const skipped = chapter.skipped.map(({ fence, reason }): BlockReport => ({
    ...{ file: file.path, line: lineOf(fence), language: fence.language ?? "", status: "skipped" },
    ...{ reasons: [chapterMessages[language].skipped[reason]], notes: [], output: [] },
  }));
  return [
    ...results.map((result) => reportOf(file.path, result, proseMessages[language].otherOutput)),
    ...skipped,
  ].sort((a, b) => a.line - b.line);
}

function describe({ file, line, status, reasons, notes, output, expected }: BlockReport, language: Language): string {
  const say = chapterMessages[language];
  const quoted = (heading: string, lines: string[]): string[] => [
    heading,
    ...(lines.length > 0 ? lines.slice(0, LINES_SHOWN) : [say.nothing]).map((line) => `  ${line}`),
    ...(lines.length > LINES_SHOWN ? [`  ${say.omitted(lines.length - LINES_SHOWN)}`] : []),
  ];
  const details = [...reasons, ...notes];
  if (expected?.differs) details.push(...quoted(say.expected(`${file}:${expected.line}`), expected.output));
  if (status === "failed" && (expected || output.length > 0)) details.push(...quoted(say.printed, output));
  const text = [`${file}:${line}`, say.status[status], details.join("\n")].filter(Boolean).join(": ");
  return printable(text.replaceAll("\n", "\n    "));
}

/** Resolves to the exit code. */
export async function checkChapters(paths: string[], { marked, json, language }: Options): Promise<number> {
  const say = chapterMessages[language];
  if (paths.length === 0) throw new UsageError(say.expectedPaths);
  const chapters = [...new Set(paths.flatMap(chaptersAt))].map((path) => {
    const file = new MarkdownFile(path, language);
    const chapter = readChapter(file.parts, marked ? "off" : "");
    for (const { fence, reason } of chapter.unused) file.report(lineOf(fence), say.unused[reason]);
    const clusters = new Clusters(file, chapter, language);
    if (file.mistakes.length === 0) clusters.checkLabs();
    return { file, clusters };
  });
  const mistakes = chapters.flatMap(({ file }) => file.mistakes);
  if (mistakes.length > 0) throw new UsageError(printable(mistakes.join("\n")));
  const blocks: BlockReport[] = [];
  for (const { file, clusters } of chapters)
    for (const block of await checkChapter(file, clusters)) {
      blocks.push(block);
      if (!json) console.log(describe(block, language));
    }
  const count = (wanted: BlockReport["status"]): number => blocks.filter(({ status }) => status === wanted).length;
  const [passed, failed, skipped] = [count("passed"), count("failed"), count("skipped")];
  if (failed > 0 && !json) console.log(say.ifMeant);
  const compared = blocks.filter(({ status, expected }) => status === "passed" && expected).length;
  console.log(
    json
      ? JSON.stringify({ passed, failed, skipped, blocks }, undefined, 2)
      : say.summary(passed, compared, failed, skipped),
  );
  if (passed + failed === 0) throw new UsageError(say.noBlocks);
  return failed > 0 ? 1 : 0;
}
