// Judges one run, and saves its report.

import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { stripVTControlCharacters } from "node:util";

import { copyRecording } from "../../cluster/recording.js";
import type { Finding } from "../../cluster/types.js";
import { messageOf } from "../../error-message.js";
import { saveReport } from "../../report/save.js";
import type { RunNote } from "../../report/summary.js";
import { UsageError } from "../command.js";
import type { Kind } from "./fault.js";
import { type Run, tailOf } from "./run.js";
import type { Sweep } from "./settings.js";

/** What a fault causes in a correct application too. The clock's jumps make sessions and transactions look long. */
const EXPECTED: Record<Kind, Finding["kind"][]> = {
  request: [],
  crash: ["open-transaction"],
  reject: ["open-transaction"],
  rebalance: ["member-timed-out", "fetched-again", "producer-fenced"],
  failover: ["member-timed-out", "fetched-again"],
};

/** What a report's reader must know beside its recording. */
const CAUSED: Record<Kind, string> = {
  request: "The sweep injected this fault.",
  reject: "The sweep made the broker refuse this request.",
  crash:
    "The sweep killed the command at this request, which Faults lists as a cut. It moved the clock ahead until the groups had removed the dead members, and started the command again.",
  rebalance:
    "At this request, which Faults lists as a hold, the sweep paused the command and started a second instance.",
  failover:
    "At this request, which Faults lists as a hold, the sweep paused the other brokers and then killed this one. It moved the clock ahead to the election.",
};

/** An entry of `--json`'s `runs`. */
export interface Verdict {
  /** `null` in the first run, as is `kind`. */
  fault: string | null;
  kind: Kind | null;
  hit: boolean;
  passed: boolean;
  /** One sentence each. */
  problems: string[];
  /** Those of the first run, or else those that the fault has added. */
  findings: Finding[];
  /** The end of the output of a check that has failed. */
  checkOutput: string | null;
  repeat: string | null;
  report: string | null;
  log: string | null;
  seconds: number;
}

export const headingOf = ({ fault, hit }: Pick<Verdict, "fault" | "hit">): string =>
  fault === null ? "Without a fault" : hit ? fault : `Without a fault (${fault} matched no request)`;

/** `known` are the findings of the first run. */
export async function judge(sweep: Sweep, run: Run, known: Finding[]): Promise<Verdict> {
  const { fault, command, check, incomplete, seconds } = run;
  const findings = fault ? addedHarm(run, fault.kind, known) : run.findings;
  const passed = check ? !check.failure : !command.failure && (!fault || findings.length === 0);
  const failures = [
    check?.failure && `The check ${check.failure}.`,
    command.failure && `The command ${command.failure}.`,
  ];
  const problems = [
    ...failures,
    ...findings.map(
      ({ kind, severity, title, detail }) => `${kind}${severity === "advice" ? " (advice)" : ""}: ${title}. ${detail}`,
    ),
    incomplete,
  ].flatMap((problem) => problem || []);
  const heading = { fault: fault?.text ?? null, hit: run.isHit };
  const isReported = fault ? !passed || (!check && incomplete) : problems.length > 0;
  const note = {
    title: headingOf(heading),
    text: [fault && run.isHit && CAUSED[fault.kind], ...failures].filter(Boolean).join(" "),
    output: stripVTControlCharacters(tailOf([check, command].find((one) => one?.failure)?.output ?? "")),
  };
  const path = isReported ? await save(sweep, note, run) : undefined;
  return {
    ...heading,
    kind: fault?.kind ?? null,
    passed,
    problems,
    findings,
    checkOutput: check?.failure ? tailOf(check.output) : null,
    repeat: fault ? sweep.repeat(fault) : null,
    report: path ? `${path}.html` : null,
    log: path ? `${path}.log` : null,
    seconds,
  };
}

/** Compares by kind, because names and offsets can differ between runs. */
function addedHarm({ findings, hadError }: Run, fault: Kind, known: Finding[]): Finding[] {
  const harm = (all: Finding[], kind: string): number =>
    all.reduce((sum, one) => sum + (one.kind === kind && one.severity === "harm" ? one.count : 0), 0);
  // A command that has exited with an error has noticed its rejected record.
  const isExpected = ({ kind }: Finding): boolean =>
    EXPECTED[fault].includes(kind) || (kind === "rejected" && hadError);
  return findings.filter(
    (one) => one.severity === "harm" && !isExpected(one) && harm(findings, one.kind) > harm(known, one.kind),
  );
}

/** Resolves to the path of the report and the log, without their extensions. */
async function save({ directory }: Sweep, note: RunNote, { cluster, command, check }: Run): Promise<string> {
  const words = note.title.replace(/\b(api|error)=/g, "").match(/\w+/g) ?? [];
  const path = join(directory, words.join("-").toLowerCase());
  try {
    await saveReport(`${path}.html`, { ...copyRecording(cluster.loop.engine), note }, "en");
    await writeFile(`${path}.log`, check ? `${command.output}\n--- check ---\n${check.output}` : command.output);
  } catch (cause) {
    throw new UsageError(`--reports ${directory}: ${messageOf(cause)}`, { cause });
  }
  return path;
}

/** Without its heading. A client id or an output may have control characters. */
export function describe({ problems, checkOutput, repeat, report, log }: Verdict): string[] {
  const [first = [], ...others] = problems;
  const output = checkOutput ? checkOutput.split(/\r?\n/).map((line) => `| ${line}`) : [];
  const links = Object.entries({ Report: report, Output: log, Repeat: repeat });
  const lines = [first, output, others, links.flatMap(([name, value]) => (value ? `${name}: ${value}` : []))].flat();
  return lines.map((line) => stripVTControlCharacters(line).replace(/(?!\t)\p{Cc}/gu, "\ufffd"));
}
