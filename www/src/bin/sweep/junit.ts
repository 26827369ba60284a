// A sweep's result as JUnit XML, with one test case for each run.

import { lstatSync, readFileSync, rmSync, statSync, truncateSync } from "node:fs";

import { escapeAttribute } from "../../basics/escape-html.js";
import { replaceFile } from "../../files/replace-file.js";
import { messageOf } from "../../messages/error-message.js";
import { UsageError } from "../command.js";
import { type RunResult, describe, headingOf } from "./result.js";
import type { Summary } from "./runs.js";

const JUNIT_START = /^\s*(<\?xml[^>]*>\s*)?<testsuites?\b/;

/**
 * Removes an earlier result, which a CI server would publish.
 * Any other file stays, because the command line may be mistyped.
 */
export function discardJunit(path: string): void {
  try {
    if (!statSync(path, { throwIfNoEntry: false })?.isFile() || !JUNIT_START.test(readFileSync(path, "utf8"))) return;
    if (lstatSync(path).isSymbolicLink()) truncateSync(path);
    else rmSync(path);
  } catch (cause) {
    throw new UsageError(`--junit ${path}: ${messageOf(cause)}`, { cause });
  }
}

/** `sweepName` is part of each case's name, because a CI server merges cases of the same name. */
export async function saveJunit(path: string, summary: Summary, sweepName: string): Promise<void> {
  try {
    await replaceFile(path, junitXml(summary, sweepName));
  } catch (cause) {
    throw new UsageError(`--junit: ${messageOf(cause)}`, { cause });
  }
}

/** Escapes a text, and replaces the characters that XML cannot express at all. */
const text = (value: string): string =>
  escapeAttribute(value.replace(/(?![\t\n])[\p{Cc}\p{Cs}\ufffe\uffff]/gu, "\ufffd"));

function testCase(name: string, kind: string, seconds: number, content: string): string {
  const attributes = `classname="steplog.sweep.${kind}" name="${text(name)}" time="${seconds.toFixed(3)}"`;
  return `    <testcase ${attributes}>${content}</testcase>\n`;
}

/** Whether the run's fault matched no request, and so tested nothing. */
const isSkipped = ({ fault, hit, passed }: RunResult): boolean => passed && fault !== null && !hit;

function contentOf(run: RunResult): string {
  if (run.passed) return isSkipped(run) ? '<skipped message="It matched no request."/>' : "";

  const element = run.incomplete ? "error" : "failure";
  return `<${element} message="${text(run.problems[0] ?? "")}">${text(describe(run).join("\n"))}</${element}>`;
}

function caseOf(run: RunResult, sweepName: string): string {
  return testCase(`${run.fault ?? headingOf(run)} (${sweepName})`, run.kind ?? "baseline", run.seconds, contentOf(run));
}

function junitXml({ runs, incomplete }: Summary, sweepName: string): string {
  const cases = runs.map((run) => caseOf(run, sweepName));
  if (incomplete)
    cases.push(
      testCase(`The sweep is complete (${sweepName})`, "summary", 0, `<error message="${text(incomplete)}"/>`),
    );

  const counts = {
    tests: cases.length,
    failures: runs.filter((run) => !run.passed && !run.incomplete).length,
    errors: runs.filter((run) => run.incomplete).length + (incomplete ? 1 : 0),
    skipped: runs.filter(isSkipped).length,
    time: runs.reduce((sum, { seconds }) => sum + seconds, 0).toFixed(3),
  };

  const attributes = Object.entries(counts).map(([name, value]) => `${name}="${value}"`);
  return `<?xml version="1.0" encoding="UTF-8"?>
<testsuites>
  <testsuite name="steplog sweep" ${attributes.join(" ")}>
${cases.join("")}  </testsuite>
</testsuites>
`;
}
