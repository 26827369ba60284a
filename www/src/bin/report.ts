// The result of `steplog run`, as text and as JSON.

import type { FactValue, FactView, LessonInfo } from "../../pkg/steplog.js";
import type { Conclusion } from "./conclusion.js";
import type { Faults } from "./findings.js";
import { printable, table } from "./table.js";

export interface Report {
  lesson: LessonInfo;
  facts: FactView[];
  /** Why the run failed, other than by a fact. */
  errors: string[];
  /** They do not change the exit status. */
  warnings: string[];
  timedOut: boolean;
  /** Only for a file whose run has ended. */
  faults: Faults | undefined;
  /** Only for a run that has ended. */
  conclusion: Conclusion | undefined;
  ok: boolean;
  elapsedMs: number;
  traceHash: string;
}

const CELL_CHARACTERS_MAX = 48;

const section = (heading: string, lines: string[] = []): string[] =>
  lines.length > 0 ? ["", heading, ...lines.map((line) => `  ${printable(line)}`)] : [];

const linesOf = (text = ""): string[] => text.match(/.+/g) ?? [];

export function textReport(report: Report, full: boolean): string {
  const { lesson, facts, conclusion, elapsedMs } = report;
  const cell = (value: FactValue | undefined, { unit }: FactView): string => {
    if (value === undefined) return "–";
    const text = `${value}${unit === "ms" && value !== "any" ? " ms" : ""}`;
    return full || text.length <= CELL_CHARACTERS_MAX ? text : `${text.slice(0, CELL_CHARACTERS_MAX)}… (see --full)`;
  };
  const verdict = ({ holds, kind }: FactView): string =>
    holds === undefined ? (kind === "timing" ? "" : "not judged") : holds ? "yes" : "NO";
  const rows = facts.map((fact) => [
    fact.name,
    fact.kind,
    cell(fact.value, fact),
    cell(fact.expected, fact),
    verdict(fact),
  ]);
  const descriptions = facts
    .filter(({ name, text }) => text.en !== name)
    .map(({ name, text }) => `${name}: ${text.en}`);
  const knobs = lesson.knobs.map(({ name, value }) => `${name}=${value}`);
  return [
    printable(lesson.title.en === lesson.experiment ? lesson.experiment : `${lesson.experiment}: ${lesson.title.en}`),
    ...(knobs.length > 0 ? [printable(`knobs ${knobs.join(", ")}`)] : []),
    `simulator, seed ${lesson.seed}, ${(elapsedMs / 1000).toFixed(3)} s of cluster time`,
    ...(rows.length > 0 ? ["", table([["fact", "kind", "value", "expected", "holds"], ...rows])] : []),
    ...section("fact descriptions", descriptions),
    ...section("counters", conclusion?.counters),
    ...section("last step", linesOf(conclusion?.lastStep)),
    ...section("about", linesOf(conclusion?.about)),
    "",
    summary(report),
  ].join("\n");
}

function summary({ facts, errors, timedOut, faults, traceHash }: Report): string {
  if (timedOut) return `FAILED: cut off at the time limit, so no fact was checked; trace ${traceHash}`;
  return [
    ...(errors.length > 0 ? ["FAILED: a program failed"] : []),
    factsSummary(facts),
    ...(faults?.neverBegan.length ? [`${faults.neverBegan.length} of ${faults.count} faults never began`] : []),
    `trace ${traceHash}`,
  ].join("; ");
}

function factsSummary(facts: FactView[]): string {
  if (facts.length === 0) return "this experiment has no facts to check";
  if (facts.every(({ kind }) => kind === "timing"))
    return "this experiment has only timing facts, which are not checked";
  const judged = facts.filter(({ holds }) => holds !== undefined);
  if (judged.length === 0) return "no structural fact is declared for these knob values";
  return `${judged.filter(({ holds }) => holds).length} of ${judged.length} structural facts hold`;
}

/**
 * The fields of the native `run --json` that the wasm engine reports exactly. It gives a list and an expected value only
 * as text, so these have fields of their own.
 */
export function jsonReport({ lesson, facts, errors, ok, elapsedMs, traceHash }: Report): string {
  const fields = JSON.stringify({
    experiment: lesson.experiment,
    knobs: Object.fromEntries(lesson.knobs.map(({ name, value }) => [name, value])),
    place: "run",
    ok,
    trace_hash: traceHash,
    elapsed_virtual_ms: elapsedMs,
    facts: facts.map(({ name, kind, value, expected, holds }) => ({
      name,
      kind,
      ...(typeof value === "string" ? { value_text: value } : { value: value ?? null }),
      expected_text: expected,
      holds: holds ?? null,
    })),
    errors,
  });
  // A seed can be too large for a JavaScript number.
  return `{"seed":${lesson.seed},${fields.slice(1)}`;
}
