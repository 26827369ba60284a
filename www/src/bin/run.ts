// `steplog run`: simulates an experiment and checks its facts.

import type { FactView, Session } from "../../pkg/playground.js";
import { type Command, UnsupportedError, UsageError, parse } from "./command.js";
import { EXPERIMENT_HELP, EXPERIMENT_OPTIONS, openExperiment } from "./experiment.js";
import { type Report, jsonReport, textReport } from "./report.js";
import { printable } from "./table.js";

const UNIT_MS: Record<string, number> = { ms: 1, s: 1000, min: 60_000 };

/** The time limit is checked between slices of this many real milliseconds. */
const SLICE_MS = 20;

export const run: Command = {
  help: `Simulate an experiment and check its facts

Usage: steplog run [OPTIONS] <NAME|FILE>

Arguments:
  <NAME|FILE>  A built-in experiment (see \`steplog list\`), or the path of an experiment file

Options:
${EXPERIMENT_HELP}
      --time-limit <TIME>  Fail if the programs have not finished after this much cluster time [default: 10min]
      --full               Do not shorten long values
      --json               Print the report as one JSON document

Exit status:
  0  every structural fact holds
  1  a fact does not hold, or a program failed or reached the time limit
  2  the command line or the file is invalid
  3  the run mode cannot run this experiment; --real, --bootstrap and --until need the native binary`,

  async execute(args) {
    const { values, positionals } = parse(args, {
      options: {
        ...EXPERIMENT_OPTIONS,
        "time-limit": { type: "string" },
        full: { type: "boolean" },
        json: { type: "boolean" },
      },
      native: ["real", "bootstrap", "on", "until"],
      positionals: 1,
    });
    const [name] = positionals;
    if (name === undefined) throw new UsageError("expected an experiment's name or file, e.g. `steplog run hello`");
    const limitMs = milliseconds(values["time-limit"] ?? "10min");
    const report = simulate(openExperiment(name, values).session, limitMs);
    console.log(values.json ? jsonReport(report) : textReport(report, values.full ?? false));
    for (const error of report.errors) console.error(`steplog: ${printable(error)}`);
    return report.ok ? 0 : 1;
  },
};

function milliseconds(text: string): number {
  const [, amount, unit = ""] = /^(\d+(?:\.\d+)?) ?(ms|s|min)$/.exec(text) ?? [];
  if (!amount) throw new UsageError(`--time-limit ${text}: expected a duration, e.g. 90s or 20min`);
  return Number(amount) * (UNIT_MS[unit] ?? 1);
}

function simulate(session: Session, limitMs: number): Report {
  const lesson = session.lesson();
  if (!lesson.runModes.includes("run"))
    throw new UnsupportedError(
      `${lesson.name} does not support the run mode \`run\`, only: ${lesson.runModes.join(", ")}`,
    );
  let progress = session.work(SLICE_MS);
  while (!progress.ready || (!progress.done && progress.computedUs <= limitMs * 1000))
    progress = session.work(SLICE_MS);
  const timedOut = progress.computedUs > limitMs * 1000;
  if (timedOut) session.seek(limitMs * 1000);
  else session.seekEnd();
  const checks = session.checks();
  // The last slice may have run past the limit. What happened there must not count.
  const unjudged = ({ name, text, kind, unit, expected, source }: FactView): FactView => ({
    name,
    text,
    kind,
    unit,
    expected,
    source,
  });
  const facts = timedOut ? checks.facts.map(unjudged) : checks.facts;
  const errors = timedOut
    ? [`the run was cut off at the time limit of ${limitMs / 1000} s; if it needs longer, raise --time-limit`]
    : checks.failures.map((failure) => `client ${failure}`);
  return {
    lesson,
    facts,
    errors,
    ok: errors.length === 0 && facts.every(({ holds }) => holds !== false),
    elapsedMs: Math.floor(timedOut ? limitMs : session.position().us / 1000),
    traceHash: session.hash(),
  };
}
