// Judges a block by its outcome, for the page and for `steplog check`.

import type { Checks, JavaCheck, Location, Source } from "../engine/index.js";
import { positionText } from "../messages/java-position.js";
import { javaMessages } from "../messages/java.js";
import type { Language } from "../messages/language.js";
import { planMessages } from "../messages/plan.js";
import { verdictMessages } from "../messages/verdict.js";
import type { Block } from "./blocks.js";
import { isExpected, showsError } from "./expected-output.js";
import { SCENARIO_S, STUCK_S } from "./limits.js";
import type { CommandOutcome, Outcome, Stop } from "./outcome.js";
import { ADDRESS } from "./plan/cluster-file.js";

const CTRL_C_STATUS = 130;
const LEFT_OUT_SHOWN = 3;
/** A block in another language may be meant for cmd or PowerShell. */
const POSIX_SHELLS = ["sh", "bash", "zsh", "shell"];

export interface Problem {
  text: string;
  /** In the block, from 1. */
  line?: number | undefined;
}

/** A command has run here, and would not in bash. */
export interface RepairProblem extends Problem {
  /** The command as bash needs it. */
  repaired: string | undefined;
}

/** What a pass does not show. */
export type Caveat = "noData" | "reduced" | "partial" | "onlyCompiled";

export interface Verdict {
  status: "passed" | "failed" | "skipped";
  problems: Problem[];
  repairs: RepairProblem[];
  hasOtherOutput: boolean;
  caveats: Caveat[];
  notes: string[];
}

type Marked = Partial<Pick<Block, "language" | "mustFail" | "isOptional">> & {
  expected?: { text: string } | undefined;
};

/** Undefined if that needs no explanation. */
export function stopText(stop: Stop | undefined, language: Language): string | undefined {
  const text = verdictMessages[language].stopped;
  if (stop === undefined || stop.reason === "reader" || stop.reason === "end") return undefined;
  return stop.reason === "group"
    ? text.group(stop.group)
    : stop.reason === "sends"
      ? text.sends(stop.limit)
      : text[stop.reason];
}

/** Why a lab's run is not as its file says. */
export function labProblems({ facts, failures }: Checks, language: Language): string[] {
  const falseFacts = facts.filter(({ holds }) => holds === false);
  return [
    ...failures.map((failure) => failure[language]),
    ...falseFacts.map(({ text, value = "–", expected }) =>
      verdictMessages[language].factFails(text[language], String(value), String(expected)),
    ),
  ];
}

/** Undefined in its set-up, which follows its own lines, and in another listing. */
function ownLine(at: Location | undefined, sources: Source[] = []): number | undefined {
  return at?.source === 0 && at.line <= (sources[0]?.text.split("\n").length ?? 0) ? at.line : undefined;
}

function compileProblems({ errors, sources }: JavaCheck, language: Language): Problem[] {
  return errors.map((error) => ({
    text: `${positionText(error, sources, javaMessages[language])}: ${error.message[language]}`,
    line: ownLine(error, sources),
  }));
}

/** A sentence, and below it what it quotes. */
export const quoting = (sentence: string, ...lines: string[]): string =>
  [sentence, ...lines].join("\n").replaceAll("\n", "\n  ");

type IsShown = (error: string) => boolean;

function commandProblems(command: CommandOutcome, isShown: IsShown, language: Language): Problem[] {
  const text = verdictMessages[language];
  const { line, lastLines, hints, correction } = command;
  const failure = command.failures.find(({ error }) => error === undefined || !isShown(error));
  if (!failure) return [];
  const parts = [
    failure.error === undefined
      ? quoting(text.commandFailed(failure.status), `$ ${failure.command}`, ...lastLines)
      : quoting(text.unexpectedError, `$ ${failure.command}`, failure.error),
    ...hints.map((hint) => hint[language]),
    ...(correction ? [quoting(text.correction, correction)] : []),
  ];
  return [{ line, text: parts.join("\n") }];
}

function repairProblems(
  { repairs, repaired, line }: CommandOutcome,
  block: Marked,
  language: Language,
): RepairProblem[] {
  const text = verdictMessages[language];
  const isMeant = (kind: (typeof repairs)[number]): boolean =>
    ((kind === "windowsContinuation" || kind === "braces") && !POSIX_SHELLS.includes(block.language ?? "")) ||
    // The plan has left out each command that needs its value. This one is a container's name or the like.
    (kind === "placeholder" && block.isOptional === true);
  const counted = repairs.filter((kind) => !isMeant(kind));
  if (counted.length === 0) return [];
  const sentence = text.notInBash(counted.map((kind) => text.repairs[kind]));
  return [{ line, repaired, text: repaired ? `${sentence} ${text.write}` : sentence }];
}

/** If its lab has facts, they decide whether a listing's failed sends and exceptions are its failure. */
function programProblems({ check, program, checks, stop }: Outcome, isShown: IsShown, language: Language): Problem[] {
  const ofLab = checks ? labProblems(checks, language) : [];
  if (!program || ofLab.length > 0 || checks?.facts.some(({ holds }) => holds)) return ofLab.map((text) => ({ text }));
  const { state } = program;
  const problems: Problem[] = program.problems.map((problem) => ({ text: problem[language] }));
  if (state.kind === "stopped")
    problems.unshift({ text: state.why[language], line: ownLine(state.at, check?.sources) });
  // A lab reports the exits that its file does not ask for.
  if (state.kind === "exited" && !checks && state.code !== 0 && !(stop && state.code === CTRL_C_STATUS))
    problems.unshift({ text: quoting(javaMessages[language].exited(state.code), ...program.exceptions.slice(-1)) });
  const exception = problems.length === 0 ? program.exceptions.find((error) => !isShown(error)) : undefined;
  return exception ? [{ text: quoting(verdictMessages[language].unexpectedError, exception) }] : problems;
}

function runProblems({ expected, mustFail }: Marked, outcome: Outcome, language: Language): Problem[] {
  const { check, commands = [], outputs = [], stall } = outcome;
  const text = verdictMessages[language];
  const isShown: IsShown = (error) =>
    expected !== undefined && !mustFail && showsError(outputs.at(-1) ?? [], expected.text, error);
  const stalls = { ...text, stuck: text.stuck(STUCK_S), labStuck: text.labStuck(SCENARIO_S) };
  return [
    ...(check?.mistakes ?? []).map((mistake) => ({ text: mistake[language] })),
    ...commands.flatMap((command) => commandProblems(command, isShown, language)),
    ...programProblems(outcome, isShown, language),
    ...(stall ? [{ text: stalls[stall], line: commands.at(-1)?.line }] : []),
  ];
}

function caveatsOf({ check, commands = [], received, stop, leftOut = [] }: Outcome): Caveat[] {
  const caveats: Caveat[] = [];
  if (received === 0 || commands.some((command) => command.received === 0)) caveats.push("noData");
  if (stop?.reason === "sends" || stop?.reason === "endless" || commands.some(({ isReduced }) => isReduced))
    caveats.push("reduced");
  if (leftOut.length > 0) caveats.push("partial");
  if (check?.errors.length === 0 && !check.canRun) caveats.push("onlyCompiled");
  return caveats;
}

/** How the commands that have run differ from those in the text. */
export function changesOf({ leftOut = [], addresses = [] }: Outcome, language: Language): string[] {
  const text = planMessages[language];
  const more = leftOut.length - LEFT_OUT_SHOWN;
  return [
    ...[...new Set(addresses)].map((address) => text.address(address, ADDRESS)),
    ...leftOut.slice(0, LEFT_OUT_SHOWN).map(({ command, why }) => text.leftOut(command, why[language])),
    ...(more > 0 ? [text.moreLeftOut(more)] : []),
  ];
}

function notesOf(outcome: Outcome, caveats: Caveat[], language: Language): string[] {
  const { check, commands = [], program, checks, stop, hasSamples } = outcome;
  const text = verdictMessages[language];
  const samples = check?.supplied.flatMap(({ name, isFromEarlier }) => (isFromEarlier ? [] : name)) ?? [];
  const unknownKeys = check?.settings.filter(({ isKnown }) => !isKnown) ?? [];
  const hints = commands.flatMap(({ failures, hints }) => (failures.length > 0 ? [] : hints));
  const facts = checks?.failures.length === 0 ? checks.facts.filter(({ kind }) => kind === "structural") : [];
  const notes = [
    ...changesOf(outcome, language),
    hasSamples && planMessages[language].sentSamples,
    ...(check?.notes ?? []).map((note) => note[language]),
    ...unknownKeys.map((setting) => `${setting.key}: ${setting.default[language]}`),
    samples.length > 0 && text.supplied(samples),
    caveats.includes("onlyCompiled") && text.onlyCompiled,
    caveats.includes("noData") && text.receivedNothing,
    stopText(stop, language),
    ...[...hints, ...(program?.notices ?? [])].map((note) => note[language]),
    facts.length > 0 && facts.every(({ holds }) => holds === undefined) && text.notJudged,
  ];
  return [...new Set(notes.flatMap((note) => note || []))];
}

function skipped(...notes: string[]): Verdict {
  return { status: "skipped", problems: [], repairs: [], hasOtherOutput: false, caveats: [], notes };
}

/** Some limits show only when a block runs. A command that has met one counts as left out. */
function withoutLimits(outcome: Outcome): Outcome {
  const { commands = [], leftOut = [], program } = outcome;
  if (program?.isUnsupported && program.state.kind === "stopped") return { unsupported: program.state.why };
  const met = commands.flatMap(({ failures }) =>
    failures.flatMap(({ command, limit }) => (limit ? { command, why: limit } : [])),
  );
  const others = commands
    .filter(({ failures }) => failures.length === 0 || failures.some(({ limit }) => !limit))
    .map((command) => ({ ...command, failures: command.failures.filter(({ limit }) => !limit) }));
  const hasResult = outcome.obstacle ?? others.some(({ isForKafka, failures }) => isForKafka || failures.length > 0);
  if (met[0] && !hasResult) return { unsupported: met[0].why };
  return { ...outcome, commands: others, leftOut: [...leftOut, ...met] };
}

export function verdictOf(block: Marked, whole: Outcome, language: Language): Verdict {
  const outcome = block.isOptional ? withoutLimits(whole) : whole;
  const { check, commands = [], outputs = [[]], obstacle, unsupported } = outcome;
  if (unsupported) return skipped(unsupported[language]);
  const { mustFail, expected } = block;
  const text = verdictMessages[language];
  const caveats = caveatsOf(outcome);
  const notes = notesOf(outcome, caveats, language);
  const errors = check ? compileProblems(check, language) : [];
  let problems = errors.length > 0 ? errors : runProblems(block, outcome, language);
  if (obstacle) problems = [{ text: obstacle[language], line: commands.at(-1)?.line }, ...errors];
  else if (mustFail && problems.length === 0) problems = [{ text: text.didNotFail }];
  else if (mustFail === "run" && errors.length > 0) problems = [...errors, { text: text.failsToCompile }];
  else if (mustFail === (errors.length > 0 ? "compile" : "run")) {
    notes.push(...problems.slice(0, 1).map((problem) => text.failedAsMarked(problem.text)));
    problems = [];
  }
  const repairs = commands.flatMap((command) => repairProblems(command, block, language));
  const hasOtherOutput =
    expected !== undefined && !obstacle && !outputs.some((printed) => isExpected(printed, expected.text));
  const status = problems.length > 0 || repairs.length > 0 || hasOtherOutput ? "failed" : "passed";
  // The page leaves out the marks, `isOptional` among them, while a block runs and its commands are still to come.
  const hasRunNothing = block.isOptional !== undefined && whole.commands?.every(({ hasRun }) => !hasRun);
  if (status === "passed" && hasRunNothing) return skipped(text.ranNothing, ...notes);
  return { status, problems, repairs, hasOtherOutput, caveats, notes };
}
