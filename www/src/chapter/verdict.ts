// Judges a block by its outcome, for the page and for `steplog check`. `verdictOf`, at the end, is the entry point.
//
// - A block is skipped if it needs something that steplog lacks, or if none of its commands has run.
// - It fails if it has a problem, such as a compile error or a failed command. It also fails if the console had to
//   repair a command that bash would refuse, or if it has not printed its marked output.
// - Otherwise it passes, perhaps with caveats.
//
// The author's markup changes these rules. Marked output is the code block that is marked as the expected output, and
// an error that it shows is no problem. A block with `mustFail` needs a problem in order to pass.
//
// In an optional block (`isOptional`), a failure with a `limit` is no problem either. A limit is a message that says
// what steplog lacks, and such a command counts as left out.

import type { Checks, JavaCheck, Location, Source } from "../engine/index.js";
import { inBoth } from "../messages/error-message.js";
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
import type { LeftOut } from "./plan/commands.js";
import { AWAIT_NODES } from "./plan/steps.js";

const CTRL_C_STATUS = 130;
const LEFT_OUT_SHOWN = 3;
/** The languages that promise a POSIX shell. A block in any other language may be meant for cmd or PowerShell. */
const POSIX_SHELLS = ["sh", "bash", "zsh", "shell"];
/** What a listing throws if it parses a key, a value or a header that sample records do not have in that format. */
const PARSE_ERROR = /\b(NumberFormat|\w*IndexOutOfBounds|NullPointer)Exception\b|No enum constant/;

export interface Problem {
  text: string;
  /** The line in the block, from 1. */
  line?: number | undefined;
}

/** A command that ran only because the console repaired it, and that would not run in bash. */
export interface RepairProblem extends Problem {
  /** The command as bash needs it. */
  repaired: string | undefined;
}

/**
 * Why a pass proves less than it seems to: a consumer got no records, or only the samples that were sent for it, the
 * work was cut short, some commands were left out, or the listing was only compiled.
 */
export type Caveat = "noData" | "sampled" | "reduced" | "partial" | "onlyCompiled";

export interface Verdict {
  status: "passed" | "failed" | "skipped";
  problems: Problem[];
  repairs: RepairProblem[];
  /** Whether the block's output differs from its marked output. */
  hasOtherOutput: boolean;
  caveats: Caveat[];
  notes: string[];
}

/** What the markup says about a block. */
type Marked = Partial<Pick<Block, "language" | "mustFail" | "isOptional" | "getsSamples">> & {
  expected?: { text: string } | undefined;
};

/** Why a block has been stopped. Undefined if that needs no explanation. */
export function stopText(stop: Stop | undefined, language: Language): string | undefined {
  if (stop === undefined) return undefined;

  const text = verdictMessages[language].stopped;
  switch (stop.reason) {
    case "reader":
    case "end":
      return undefined;
    case "group":
      return text.group(stop.group);
    case "topic":
      return text.topic(stop.topic);
    case "sends":
      return text.sends(stop.limit);
    default:
      return text[stop.reason];
  }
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

/**
 * The line of a location, if it is in the listing itself, which is source 0. Undefined in other files, and in the
 * listing's hidden set-up, whose lines are numbered after the listing's.
 */
function lineInListing(at: Location | undefined, sources: Source[] = []): number | undefined {
  if (at?.source !== 0) return undefined;

  const lineCount = sources[0]?.text.split("\n").length ?? 0;
  return at.line <= lineCount ? at.line : undefined;
}

function compileProblems({ errors, sources }: JavaCheck, language: Language): Problem[] {
  return errors.map((error) => ({
    text: `${positionText(error, sources, javaMessages[language])}: ${error.message[language]}`,
    line: lineInListing(error, sources),
  }));
}

/** A sentence, and below it what it quotes. */
export const quoting = (sentence: string, ...lines: string[]): string =>
  [sentence, ...lines].join("\n").replaceAll("\n", "\n  ");

/** Whether the marked output shows an error, which is then no failure. */
type IsShown = (error: string) => boolean;

function commandProblems(command: CommandOutcome, isShown: IsShown, language: Language): Problem[] {
  const text = verdictMessages[language];
  const { line, lastLines, hints, correction } = command;
  const failure = command.failures.find(({ error }) => error === undefined || !isShown(error));
  if (!failure) return [];

  const summary =
    failure.error === undefined
      ? quoting(text.commandFailed(failure.status), `$ ${failure.command}`, ...lastLines)
      : quoting(text.unexpectedError, `$ ${failure.command}`, failure.error);
  const parts = [summary, ...hints.map((hint) => hint[language])];
  if (correction) parts.push(quoting(text.correction, correction));
  return [{ line, text: parts.join("\n") }];
}

/** Whether the console's repair of a command points to no mistake of the author. */
export function isHarmless(repair: CommandOutcome["repairs"][number], block: Marked): boolean {
  // This syntax can be right in the shell that the block is meant for.
  if (repair === "windowsContinuation" || repair === "braces") return !POSIX_SHELLS.includes(block.language ?? "");
  // The plan has already left out each command that needs its placeholder's value.
  // So a remaining placeholder stands for something unimportant, such as a container's name.
  return repair === "placeholder" && block.isOptional === true;
}

function repairProblems(
  { repairs, repaired, line }: CommandOutcome,
  block: Marked,
  language: Language,
): RepairProblem[] {
  const counted = repairs.filter((repair) => !isHarmless(repair, block));
  if (counted.length === 0) return [];

  const text = verdictMessages[language];
  const sentence = text.notInBash(counted.map((kind) => text.repairs[kind]));
  return [{ line, repaired, text: repaired ? `${sentence} ${text.write}` : sentence }];
}

/** The problem of a program that has reached a limit or has exited with an error. Undefined for any other. */
function endingProblem({ check, program, checks, stop }: Outcome, language: Language): Problem | undefined {
  if (!program) return undefined;

  const { state } = program;
  if (state.kind === "stopped") return { text: state.why[language], line: lineInListing(state.at, check?.sources) };
  if (state.kind !== "exited") return undefined;
  // In a lab, an unexpected exit is already among the lab's failures.
  if (checks) return undefined;

  const wasInterrupted = stop !== undefined && state.code === CTRL_C_STATUS;
  if (state.code === 0 || wasInterrupted) return undefined;
  return { text: quoting(javaMessages[language].exited(state.code), ...program.exceptions.slice(-1)) };
}

/** The problems of a Java listing. Of the three sources below, only the first that has any is reported. */
function programProblems(outcome: Outcome, isShown: IsShown, language: Language): Problem[] {
  const { program, checks } = outcome;

  // 1. The lab, if the listing runs in one.
  const ofLab = checks ? labProblems(checks, language) : [];
  if (ofLab.length > 0) return ofLab.map((text) => ({ text }));
  // No fact is false here. If any has been judged, the facts decide, whatever sends or calls have failed.
  const hasTrueFact = checks?.facts.some(({ holds }) => holds);
  if (!program || hasTrueFact) return [];

  // 2. How the program has ended, and what the engine reports of it, such as failed sends.
  const ending = endingProblem(outcome, language);
  const reported = program.problems.map((problem) => ({ text: problem[language] }));
  const problems = ending ? [ending, ...reported] : reported;
  if (problems.length > 0) return problems;

  // 3. An exception that the marked output does not show.
  const exception = program.exceptions.find((error) => !isShown(error));
  return exception ? [{ text: quoting(verdictMessages[language].unexpectedError, exception) }] : [];
}

function runProblems({ expected, mustFail }: Marked, outcome: Outcome, language: Language): Problem[] {
  const { check, commands = [], outputs = [], stall } = outcome;
  const text = verdictMessages[language];
  // `outputs` has what the block had printed at several moments, and the last is the latest.
  // In a block that must fail, an error counts even if it is shown, because the block needs a problem.
  const isShown: IsShown = (error) =>
    expected !== undefined && !mustFail && showsError(outputs.at(-1) ?? [], expected.text, error);

  const problems: Problem[] = [
    ...(check?.mistakes ?? []).map((mistake) => ({ text: mistake[language] })),
    ...commands.flatMap((command) => commandProblems(command, isShown, language)),
    ...programProblems(outcome, isShown, language),
  ];
  if (stall) {
    // The messages have one text for each kind of stall. Two of them need their time limit.
    const stallTexts = { ...text, stuck: text.stuck(STUCK_S), labStuck: text.labStuck(SCENARIO_S) };
    problems.push({ text: stallTexts[stall], line: commands.at(-1)?.line });
  }
  return problems;
}

function caveatsOf({ check, commands = [], received, stop, leftOut = [], supplies = [] }: Outcome): Caveat[] {
  const caveats: Caveat[] = [];
  if (received === 0 || commands.some((command) => command.received === 0)) caveats.push("noData");
  if (supplies.length > 0) caveats.push("sampled");
  if (stop?.reason === "sends" || stop?.reason === "endless" || commands.some(({ isReduced }) => isReduced))
    caveats.push("reduced");
  if (leftOut.length > 0) caveats.push("partial");
  if (check?.errors.length === 0 && !check.canRun) caveats.push("onlyCompiled");
  return caveats;
}

/** How the commands that have run differ from those in the text. */
export function changesOf({ leftOut = [], addresses = [], hasAddedWait }: Outcome, language: Language): string[] {
  const text = planMessages[language];
  const changes = [...new Set(addresses)].map((address) => text.address(address, ADDRESS));
  for (const { command, why } of leftOut.slice(0, LEFT_OUT_SHOWN)) changes.push(text.leftOut(command, why[language]));
  if (leftOut.length > LEFT_OUT_SHOWN) changes.push(text.moreLeftOut(leftOut.length - LEFT_OUT_SHOWN));
  if (hasAddedWait) changes.push(text.addedWait(AWAIT_NODES));
  return changes;
}

/** What steplog has done that a reader could take for Kafka's doing: sample records, and the deletion of a topic. */
export function supplyNotes(outcome: Outcome, language: Language): string[] {
  const { supplies = [], lacksTransactions, deletedTopics = [] } = outcome;
  const text = planMessages[language];
  const notes = supplies.map(({ count, topics, whySkipped }) => text.supplied(count, topics, whySkipped?.[language]));
  notes.push(...deletedTopics.map(text.deleted));
  if (lacksTransactions) notes.push(text.noTransactions);
  return [...new Set(notes)];
}

/**
 * The compiler's notes, the settings that Kafka does not know, and the names for which steplog has supplied samples.
 */
function compileNotes(check: JavaCheck, language: Language): string[] {
  const notes = check.notes.map((note) => note[language]);
  for (const setting of check.settings) {
    if (!setting.isKnown) notes.push(`${setting.key}: ${setting.default[language]}`);
  }

  const samples = check.supplied.filter(({ isFromEarlier }) => !isFromEarlier).map(({ name }) => name);
  if (samples.length > 0) notes.push(verdictMessages[language].supplied(samples));
  return notes;
}

/** Whether a lab's run has had no failure, but none of its structural facts could be judged. */
function isUnjudged({ facts, failures }: Checks): boolean {
  const structural = facts.filter(({ kind }) => kind === "structural");
  return failures.length === 0 && structural.length > 0 && structural.every(({ holds }) => holds === undefined);
}

function notesOf(outcome: Outcome, caveats: Caveat[], language: Language): string[] {
  const { check, commands = [], program, checks, stop, hasSamples, hasGivenLines } = outcome;
  const text = verdictMessages[language];

  const notes = changesOf(outcome, language);
  if (hasSamples) notes.push(planMessages[language].sentSamples);
  if (hasGivenLines) notes.push(planMessages[language].sentGivenLines);
  notes.push(...supplyNotes(outcome, language));
  if (check) notes.push(...compileNotes(check, language));
  if (caveats.includes("onlyCompiled")) notes.push(text.onlyCompiled);
  if (caveats.includes("noData")) notes.push(text.receivedNothing);

  const whyStopped = stopText(stop, language);
  if (whyStopped) notes.push(whyStopped);

  // The hints of a command that has failed are part of its problem.
  const hints = commands.filter(({ failures }) => failures.length === 0).flatMap(({ hints }) => hints);
  for (const note of [...hints, ...(program?.notices ?? [])]) notes.push(note[language]);
  if (checks && isUnjudged(checks)) notes.push(text.notJudged);

  return [...new Set(notes.filter(Boolean))];
}

function skipped(...notes: string[]): Verdict {
  return { status: "skipped", problems: [], repairs: [], hasOtherOutput: false, caveats: [], notes };
}

/**
 * Some things that steplog does not support show only when a block runs. This turns such failures into commands that
 * were left out. If no Kafka command and no other failure remains, the whole block is unsupported.
 */
function withUnsupportedLeftOut(block: Marked, outcome: Outcome): Outcome {
  const { commands = [], leftOut = [], program } = outcome;
  if (program?.isUnsupported && program.state.kind === "stopped") return { unsupported: program.state.why };

  const hasReadSamples = (outcome.readsSamples || block.getsSamples) && Boolean(outcome.received);
  const parseError = hasReadSamples ? program?.exceptions.find((error) => PARSE_ERROR.test(error)) : undefined;
  if (parseError) return { unsupported: inBoth((language) => planMessages[language].otherFormat(parseError)) };

  const limited: LeftOut[] = [];
  const remaining: CommandOutcome[] = [];
  for (const command of commands) {
    for (const failure of command.failures) {
      if (failure.limit) limited.push({ command: failure.command, why: failure.limit });
    }

    const failures = command.failures.filter(({ limit }) => !limit);
    const hasOnlyLimits = command.failures.length > 0 && failures.length === 0;
    if (!hasOnlyLimits) remaining.push({ ...command, failures });
  }

  const hasRemainingResult = remaining.some(({ isForKafka, failures }) => isForKafka || failures.length > 0);
  if (limited[0] && !outcome.obstacle && !hasRemainingResult) return { unsupported: limited[0].why };
  return { ...outcome, commands: remaining, leftOut: [...leftOut, ...limited] };
}

interface Failures {
  problems: Problem[];
  /** The failure that the block is marked with, which is no problem. */
  expectedFailure?: Problem | undefined;
}

/** Finds what has gone wrong, and compares that with any failure that the block is marked with. */
function failuresOf(block: Marked, outcome: Outcome, language: Language): Failures {
  const { check, commands = [], obstacle } = outcome;
  const errors = check ? compileProblems(check, language) : [];
  if (obstacle) return { problems: [{ text: obstacle[language], line: commands.at(-1)?.line }, ...errors] };

  const compiles = errors.length === 0;
  const problems = compiles ? runProblems(block, outcome, language) : errors;
  if (!block.mustFail) return { problems };

  const text = verdictMessages[language];
  if (problems.length === 0) return { problems: [{ text: text.didNotFail }] };
  const failure = compiles ? "run" : "compile";
  if (block.mustFail === failure) return { problems: [], expectedFailure: problems[0] };

  // The block has failed, but not in the way that it is marked with.
  return { problems: compiles ? problems : [...errors, { text: text.failsToCompile }] };
}

export function verdictOf(block: Marked, rawOutcome: Outcome, language: Language): Verdict {
  const outcome = block.isOptional ? withUnsupportedLeftOut(block, rawOutcome) : rawOutcome;
  const { commands = [], outputs = [[]], obstacle, unsupported } = outcome;
  const text = verdictMessages[language];
  if (unsupported && block.isOptional && block.expected) {
    const problems = [{ text: text.notCompared(unsupported[language]) }];
    return { ...skipped(), status: "failed", problems };
  }
  if (unsupported) return skipped(unsupported[language]);

  const caveats = caveatsOf(outcome);
  const notes = notesOf(outcome, caveats, language);
  const { problems, expectedFailure } = failuresOf(block, outcome, language);
  if (expectedFailure) notes.push(text.failedAsMarked(expectedFailure.text));

  const { expected } = block;
  const repairs = commands.flatMap((command) => repairProblems(command, block, language));
  const hasOtherOutput =
    expected !== undefined && !obstacle && !outputs.some((printed) => isExpected(printed, expected.text));
  const status = problems.length > 0 || repairs.length > 0 || hasOtherOutput ? "failed" : "passed";

  // A block in which no command has run is skipped. That must not happen while its commands are still to come.
  // The page passes no `isOptional` for a running block, so that field tells the two cases apart.
  const hasEnded = block.isOptional !== undefined;
  const hasRunNothing = rawOutcome.commands?.every(({ hasRun }) => !hasRun);
  if (status === "passed" && hasEnded && hasRunNothing) return skipped(text.ranNothing, ...notes);

  return { status, problems, repairs, hasOtherOutput, caveats, notes };
}
