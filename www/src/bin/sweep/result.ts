// What a sweep prints and saves about one run. The first run is the baseline, which has no fault.
// A saved run has two files: an HTML report that replays the cluster, and a log with the command's output.

import { join } from "node:path";
import { stripVTControlCharacters } from "node:util";

import { copyRecording } from "../../cluster/recording.js";
import type { Finding } from "../../cluster/types.js";
import { replaceFile } from "../../files/replace-file.js";
import { messageOf } from "../../messages/error-message.js";
import { counted } from "../../messages/plural.js";
import { saveReport } from "../../report/save.js";
import type { HistoryEntry, RunNote } from "../../report/summary.js";
import { UsageError } from "../command.js";
import type { Kind } from "./fault.js";
import { HISTORY_REMARK, noteOf } from "./note.js";
import { type Run, tailOf } from "./run.js";
import type { Sweep } from "./settings.js";
import { type Verdict, precedesRestart } from "./verdict.js";

const AFTER_RESTART = "Idempotence does not cover what a restarted process sends again.";
const LET_CHECK_JUDGE = " If such copies are acceptable, let --check judge.";

/** An entry of `--json`'s `runs`. */
export interface RunResult {
  /** The fault's text. It is `null` in the first run, as is `kind`. */
  fault: string | null;
  kind: Kind | null;
  /** Whether the fault has happened. It has not if it matched no request. */
  hit: boolean;
  passed: boolean;
  /** It has not failed, but lacks the evidence to pass. */
  incomplete: boolean;
  restarts: number;
  /** Whether the command has exited with an error, even if it then succeeded. */
  hadError: boolean;
  written: number;
  fetched: number;
  /** What went wrong, in one sentence each. */
  problems: string[];
  /** The findings of the first run, or else those that the fault has added. */
  findings: Finding[];
  /** The kinds of harm that have failed the run. */
  harm: string[];
  /** The kinds of harm that `--allow` or the check has accepted. */
  accepted: string[];
  /** The end of the output of a check that has failed. */
  checkOutput: string | null;
  /** The history of the records around the fault, if the run has not passed. */
  history: HistoryEntry[];
  repeat: string | null;
  report: string | null;
  log: string | null;
  seconds: number;
}

export function headingOf({ fault, hit }: Pick<RunResult, "fault" | "hit">): string {
  if (fault === null) return "Without a fault";
  return hit ? fault : `Without a fault (${fault} matched no request)`;
}

function statusWord({ fault, hit, passed, incomplete }: RunResult): string {
  if (incomplete) return "incomplete";
  if (!passed) return "failed";
  return fault !== null && !hit ? "skipped" : "passed";
}

/** A run's line of status, such as "passed: 1 restart, 0 records written, 5 fetched". */
export function statusOf(run: RunResult): string {
  const { passed, restarts, hadError, written, fetched, accepted } = run;
  const counts = `${counted(restarts, "restart")}, ${counted(written, "record")} written, ${fetched} fetched`;
  const parts = [`${statusWord(run)}: ${counts}`];
  if (passed && hadError) parts.push("the command exited with an error before its last start");
  if (accepted.length > 0) parts.push(`accepted harm: ${accepted.join(", ")}`);
  return parts.join("; ");
}

/** Makes the result, and saves a report of a run that has not passed, or of a first run with any problem. */
export async function resultOf(
  sweep: Sweep,
  run: Run,
  { status, failures, findings, harm, accepted, gaps }: Verdict,
): Promise<RunResult> {
  const { fault, check, restarts, hadError, traffic, seconds } = run;
  const passed = status === "passed";
  const hasDuplicateAfterRestart = restarts > 0 && harm.includes("duplicate") && !precedesRestart("duplicate", run);
  const caveats = hasDuplicateAfterRestart ? [AFTER_RESTART + (check ? "" : LET_CHECK_JUDGE)] : [];
  const reported = findings.filter(({ kind }) => !accepted.includes(kind));
  const problems = [
    ...failures,
    ...reported.map(
      ({ kind, severity, title, detail }) => `${kind}${severity === "advice" ? " (advice)" : ""}: ${title}. ${detail}`,
    ),
    ...caveats,
    ...gaps,
  ];

  const heading = { fault: fault?.text ?? null, hit: run.isHit };
  const isReported = fault ? !passed : problems.length > 0;
  // The note lists the titles of the findings, because a long history pushes the findings themselves out of view.
  const titles = fault ? reported.map(({ title }) => `${title}.`) : [];
  const note = isReported ? noteOf(run, headingOf(heading), [...failures, ...titles, ...caveats, ...gaps]) : undefined;
  const path = note && (await save(sweep, note, run));

  return {
    ...heading,
    kind: fault?.kind ?? null,
    passed,
    incomplete: status === "incomplete",
    restarts,
    hadError,
    written: traffic.written,
    fetched: traffic.fetched,
    problems,
    findings,
    harm,
    accepted,
    checkOutput: check?.failure ? tailOf(check.output) : null,
    history: note?.history ?? [],
    repeat: fault ? sweep.repeat(fault) : null,
    report: path ? `${path}.html` : null,
    log: path ? `${path}.log` : null,
    seconds,
  };
}

/** Resolves to the path of the report and the log, without their extensions. */
async function save({ directory }: Sweep, note: RunNote, { cluster, command, check }: Run): Promise<string> {
  // The title `crash-after api=OffsetCommit skip=2` gives the name `crash-after-offsetcommit-skip-2`.
  const words = note.title.replace(/\b(api|error)=/g, "").match(/\w+/g) ?? [];
  const path = join(directory, words.join("-").toLowerCase());
  try {
    await saveReport(`${path}.html`, { ...copyRecording(cluster.loop.engine), findings: note.findings, note }, "en");
    await replaceFile(`${path}.log`, check ? `${command.output}\n--- check ---\n${check.output}` : command.output);
  } catch (cause) {
    throw new UsageError(`--reports ${directory}: ${messageOf(cause)}`, { cause });
  }
  return path;
}

/** The lines that describe a run, without its heading. */
export function describe({ problems, checkOutput, history, repeat, report, log }: RunResult): string[] {
  // The check's output follows the first problem, which is then that of the check.
  const output = checkOutput ? checkOutput.split(/\r?\n/).map((line) => `| ${line}`) : [];
  const lines = [...problems.slice(0, 1), ...output, ...problems.slice(1)];

  lines.push(...history.map(({ text }, index) => `${index + 1}. ${text}`));
  if (history.length > 0) lines.push(HISTORY_REMARK);
  if (report) lines.push(`Report: ${report}`);
  if (log) lines.push(`Output: ${log}`);
  if (repeat) lines.push(`Repeat: ${repeat}`);

  // A client id or an output may have control characters.
  return lines.map((line) => stripVTControlCharacters(line).replace(/(?!\t)\p{Cc}/gu, "\ufffd"));
}
