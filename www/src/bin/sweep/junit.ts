// A sweep's result as JUnit XML, with one test case for each run.

import { escapeAttribute } from "../../escape-html.js";
import type { Summary } from "./runs.js";
import { type Verdict, describe, headingOf } from "./verdict.js";

/** XML cannot express these characters at all. */
const text = (value: string): string =>
  escapeAttribute(value.replace(/(?![\t\n])[\p{Cc}\p{Cs}\ufffe\uffff]/gu, "\ufffd"));

function testCase(name: string, kind: string, seconds: number, content: string): string {
  const attributes = `classname="steplog.sweep.${kind}" name="${text(name)}" time="${seconds.toFixed(3)}"`;
  return `    <testcase ${attributes}>${content}</testcase>\n`;
}

const isSkipped = ({ fault, hit, passed }: Verdict): boolean => passed && fault !== null && !hit;

function caseOf(run: Verdict): string {
  const content = !run.passed
    ? `<failure message="${text(run.problems[0] ?? "")}">${text(describe(run).join("\n"))}</failure>`
    : isSkipped(run)
      ? '<skipped message="It matched no request."/>'
      : "";
  return testCase(run.fault ?? headingOf(run), run.kind ?? "baseline", run.seconds, content);
}

export function junitXml({ runs, incomplete }: Summary): string {
  const cases = runs.map(caseOf);
  if (incomplete) cases.push(testCase("The sweep is complete", "summary", 0, `<error message="${text(incomplete)}"/>`));
  const counts = {
    tests: cases.length,
    failures: runs.filter(({ passed }) => !passed).length,
    errors: incomplete ? 1 : 0,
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
