// Judges a block by its outcome, for the page and for `steplog check`. `verdictOf`, at the end, is the entry point.
//
// - A block fails if it has a problem, such as a compile error or a failed command. It also fails if the console had to
//   repair a command that bash would refuse, or if it has not printed its marked output.
// - Otherwise it is not checked ("skipped") if it has a gap: a reason why its run proves nothing about the text. Examples
//   are a command that steplog lacks, and a missed step (departures.ts).
// - Otherwise it passes. It has run as it is written, on the cluster that the text describes.
//
// The author's markup changes these rules. Marked output is the code block that is marked as the expected output, and
// an error that it shows is no problem. A block with `mustFail` needs a problem in order to pass.
//
// In an optional block (`isOptional`), a failure is no problem if steplog may have caused it: by a `limit`, which is a
// message that says what steplog lacks, or by a missed step.

import type { Checks, JavaCheck, Location, Message, Source } from "../engine/index.js";
import { inBoth } from "../messages/error-message.js";
import { positionText } from "../messages/java-position.js";
import { javaMessages } from "../messages/java.js";
import type { Language } from "../messages/language.js";
import { planMessages } from "../messages/plan.js";
import { verdictMessages } from "../messages/verdict.js";
import type { Block } from "./blocks.js";
import {
  hasOwnSupply,
  leftOutMessage,
  leftOutOf,
  missedStepOf,
  readsWithSupplied,
  sampleNamesOf,
} from "./departures.js";
import { isExpected, matchesAnything, showsError } from "./expected-output.js";
import { SCENARIO_S, STUCK_S } from "./limits.js";
import type { CommandOutcome, Outcome, Stop } from "./outcome.js";
import { ADDRESS } from "./plan/cluster-file.js";
import { AWAIT_NODES } from "./plan/steps.js";

const CTRL_C_STATUS = 130;
const LEFT_OUT_SHOWN = 3;
/** The languages that promise a POSIX shell. A block in any other language may be meant for cmd or PowerShell. */
const POSIX_SHELLS = ["sh", "bash", "zsh", "shell"];
const WINDOWS_SHELLS = ["bat", "batch", "cmd", "dos", "powershell"];
/** What a listing throws if it parses a key or a value that sample records do not have in that format. */
const PARSE_ERROR = /\b(NumberFormat|(Array|String)IndexOutOfBounds)Exception\b|No enum constant/;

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
 * What is special about a run: a consumer got no records, or the samples that were sent for it, the work was cut short,
 * some commands were left out, the listing was only compiled, or an earlier step was missed.
 */
export type Caveat = "noData" | "sampled" | "reduced" | "partial" | "onlyCompiled" | "afterMissedStep";

export interface Verdict {
  status: "passed" | "failed" | "skipped";
  problems: Problem[];
  repairs: RepairProblem[];
  /** Whether the block's output differs from its marked output. */
  hasOtherOutput: boolean;
  /** Why it is not checked, if it has not failed. */
  gaps: string[];
  /** Whether steplog has supplied anything to it or to its cluster. */
  isSupplied: boolean;
  caveats: Caveat[];
  notes: string[];
}

/** What the markup says about a block. */
type Marked = Partial<Pick<Block, "language" | "mustFail" | "isOptional" | "getsSamples" | "waits">> & {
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
  if (repair === "posixContinuation") return !WINDOWS_SHELLS.includes(block.language ?? "");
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
  if (!program) return [];

  // 2. How the program has ended, and what the engine reports of it, such as failed sends. No fact is false here. If
  //    any has been judged, the facts decide about the sends.
  const ending = endingProblem(outcome, language);
  const hasTrueFact = checks?.facts.some(({ holds }) => holds);
  const reported = hasTrueFact ? [] : program.problems.map((problem) => ({ text: problem[language] }));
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

function caveatsOf(outcome: Outcome): Caveat[] {
  const { check, commands = [], received, stop, supplies = [], missedStep } = outcome;
  const caveats: Caveat[] = [];
  if (received === 0 || commands.some((command) => command.received === 0)) caveats.push("noData");
  if (supplies.length > 0) caveats.push("sampled");
  if (stop?.reason === "sends" || stop?.reason === "endless" || commands.some(({ isReduced }) => isReduced))
    caveats.push("reduced");
  if (leftOutOf(outcome).length > 0) caveats.push("partial");
  if (check?.errors.length === 0 && !check.canRun) caveats.push("onlyCompiled");
  if (missedStep) caveats.push("afterMissedStep");
  return caveats;
}

/** How the commands that have run differ from those in the text. */
export function changesOf({ leftOut = [], addresses = [], hasAddedWait }: Outcome, language: Language): string[] {
  const text = planMessages[language];
  const changes = [...new Set(addresses)].map((address) => text.address(address, ADDRESS));
  for (const command of leftOut.slice(0, LEFT_OUT_SHOWN)) changes.push(leftOutMessage(command)[language]);
  if (leftOut.length > LEFT_OUT_SHOWN) changes.push(text.moreLeftOut(leftOut.length - LEFT_OUT_SHOWN));
  if (hasAddedWait) changes.push(text.addedWait(AWAIT_NODES));
  return changes;
}

/** What steplog has done that a reader could take for Kafka's doing, such as sample records or a deleted topic. */
export function supplyNotes(outcome: Outcome, language: Language): string[] {
  const { supplies = [], lacksTransactions, deletedTopics = [] } = outcome;
  const text = planMessages[language];
  const notes = supplies.map(({ count, topics, whySkipped }) => text.supplied(count, topics, whySkipped?.[language]));
  notes.push(...deletedTopics.map(text.deleted));
  if (lacksTransactions) notes.push(text.noTransactions);
  if (readsWithSupplied("props", outcome)) notes.push(text.suppliedReset);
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

  const samples = sampleNamesOf(check);
  if (samples.length > 0) notes.push(verdictMessages[language].supplied(samples));
  return notes;
}

/** Whether a lab has structural facts, of which none applies to its run. */
const isUnjudged = ({ verdict, facts }: Checks): boolean =>
  verdict === "not-checked" && facts.some(({ kind }) => kind === "structural");

function notesOf(outcome: Outcome, language: Language): string[] {
  const { check, commands = [], program, stop, hasSamples, hasGivenLines } = outcome;

  const notes = changesOf({ ...outcome, leftOut: leftOutOf(outcome) }, language);
  if (hasSamples) notes.push(planMessages[language].sentSamples);
  if (hasGivenLines) notes.push(planMessages[language].sentGivenLines);
  notes.push(...supplyNotes(outcome, language));
  if (check) notes.push(...compileNotes(check, language));

  const whyStopped = stopText(stop, language);
  if (whyStopped) notes.push(whyStopped);

  // The hints of a command that has failed are part of its problem, and one that was left out has its own note.
  const hints = commands
    .filter(({ failures, leftOut }) => failures.length === 0 && !leftOut)
    .flatMap(({ hints }) => hints);
  for (const note of [...hints, ...(program?.notices ?? [])]) notes.push(note[language]);

  return [...new Set(notes.filter(Boolean))];
}

/** Why a block's cluster is not the text's by the block's end. Undefined if it is. */
function missedStepText(outcome: Outcome, language: Language): string | undefined {
  const { missedStep } = outcome;
  return missedStep
    ? verdictMessages[language].afterMissedStep(missedStep[language])
    : missedStepOf(outcome)?.[language];
}

/** Whether the markup says what the block must do, so that a consumer without records may be its point. */
function hasExpectation({ expected, mustFail }: Marked): boolean {
  const text = expected?.text.trim() ?? "";
  return mustFail !== undefined || (text !== "" && !matchesAnything(text.split("\n")));
}

/** Why a run proves nothing about the block, apart from a missed step. */
function gapsOf(block: Marked, outcome: Outcome, caveats: Caveat[], language: Language): string[] {
  const { check, checks, commands, stop } = outcome;
  const text = verdictMessages[language];

  // Any other command that was left out is not needed, such as `tail server.log`.
  const kafkaCommands = leftOutOf(outcome).filter(({ isForKafka }) => isForKafka);
  const gaps = kafkaCommands.slice(0, LEFT_OUT_SHOWN).map((command) => leftOutMessage(command)[language]);

  // The page passes no `isOptional` for a running block, whose commands may still be to come.
  const hasEnded = block.isOptional !== undefined;
  if (hasEnded && commands?.every(({ hasRun }) => !hasRun)) gaps.push(text.ranNothing);
  if (caveats.includes("onlyCompiled")) gaps.push(text.onlyCompiled);
  if (caveats.includes("noData") && !hasExpectation(block)) gaps.push(text.receivedNothing);
  if (stop?.reason === "endless" && !check?.hasEndlessLoop) gaps.push(text.stopped.endless);
  if (checks && isUnjudged(checks)) gaps.push(text.notJudged);
  return gaps;
}

/** The exception with which a listing has failed to parse sample records. */
function formatErrorOf(block: Marked, { readsSamples, received, check, program }: Outcome): string | undefined {
  if (!(readsSamples || block.getsSamples) || !received) return undefined;

  // Sample records have no headers.
  const needsHeader = check?.calls.some(({ name }) => name === "lastHeader") ?? false;
  const isFormatError = (error: string): boolean =>
    PARSE_ERROR.test(error) || (needsHeader && error.includes("NullPointerException"));
  return program?.exceptions.find(isFormatError);
}

/** Why steplog cannot run an optional block at all, if that shows only when the block runs. */
function limitOfRun(block: Marked, outcome: Outcome): Message | undefined {
  const { commands = [], program, obstacle } = outcome;
  if (program?.isUnsupported && program.state.kind === "stopped") return program.state.why;

  const formatError = formatErrorOf(block, outcome);
  if (formatError) return inBoth((language) => planMessages[language].otherFormat(formatError));

  const hasOwnResult = ({ isForKafka, failures }: CommandOutcome): boolean =>
    failures.length > 0 ? failures.some(({ limit }) => !limit) : isForKafka;
  if (obstacle || commands.some(hasOwnResult)) return undefined;
  return commands.flatMap(({ failures }) => failures).find(({ limit }) => limit)?.limit;
}

/** The outcome of an optional block without the failures that steplog may have caused. */
function withOwnFailures(outcome: Outcome, followsMissedStep: boolean): Outcome {
  const { commands = [], hasMistake, stall } = outcome;
  const dependsOnCluster = followsMissedStep && !hasMistake && stall !== "needsInput";
  const ownCommands = commands.map((command) => ({
    ...command,
    failures: command.failures.filter(({ limit }) => !limit && !dependsOnCluster),
  }));

  if (!dependsOnCluster) return { ...outcome, commands: ownCommands };
  return { ...outcome, commands: ownCommands, program: undefined, checks: undefined, stall: undefined };
}

/** Whether a block has failed for something that steplog lacks, which is not the failure that an author means to show. */
function hasMetLimit({ check, commands = [], program }: Outcome): boolean {
  const hasLimitedCommand = commands.some(({ failures }) => failures.some(({ limit }) => limit));
  return hasLimitedCommand || program?.isUnsupported === true || check?.causes.includes("unsupported") === true;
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
  if (!block.mustFail || hasMetLimit(outcome)) return { problems };

  const text = verdictMessages[language];
  if (problems.length === 0) return { problems: [{ text: text.didNotFail }] };
  const failure = compiles ? "run" : "compile";
  if (block.mustFail === failure) return { problems: [], expectedFailure: problems[0] };

  // The block has failed, but not in the way that it is marked with.
  return { problems: compiles ? problems : [...errors, { text: text.failsToCompile }] };
}

function unsupportedVerdict({ isOptional, expected }: Marked, why: string, language: Language): Verdict {
  const verdict = {
    problems: [],
    repairs: [],
    hasOtherOutput: false,
    gaps: [],
    isSupplied: false,
    caveats: [],
    notes: [],
  };
  if (!isOptional || !expected) return { ...verdict, status: "skipped", gaps: [why] };
  return { ...verdict, status: "failed", problems: [{ text: verdictMessages[language].notCompared(why) }] };
}

export function verdictOf(block: Marked, outcome: Outcome, language: Language): Verdict {
  const { expected, isOptional } = block;
  const { commands = [], outputs = [[]], obstacle } = outcome;
  const text = verdictMessages[language];

  const unsupported = outcome.unsupported ?? (isOptional ? limitOfRun(block, outcome) : undefined);
  if (unsupported) return unsupportedVerdict(block, unsupported[language], language);

  const missedStep = missedStepText(outcome, language);
  const judged = isOptional ? withOwnFailures(outcome, missedStep !== undefined) : outcome;
  const { problems, expectedFailure } = failuresOf(block, judged, language);
  const repairs = commands.flatMap((command) => repairProblems(command, block, language));

  const isCompared = expected !== undefined && !obstacle && missedStep === undefined;
  const hasOtherOutput = isCompared && !outputs.some((printed) => isExpected(printed, expected.text));
  if (expected && missedStep && problems.length === 0) problems.push({ text: text.notCompared(missedStep) });

  const caveats = caveatsOf(outcome);
  const gaps = [...new Set([missedStep ?? [], gapsOf(block, outcome, caveats, language)].flat())];
  const notes = notesOf(outcome, language).filter((note) => !gaps.includes(note));
  if (expectedFailure) notes.push(text.failedAsMarked(expectedFailure.text));

  let status: Verdict["status"] = gaps.length > 0 ? "skipped" : "passed";
  if (problems.length > 0 || repairs.length > 0 || hasOtherOutput) status = "failed";
  const isSupplied = outcome.isSupplied === true || hasOwnSupply(block, outcome);
  return { status, problems, repairs, hasOtherOutput, gaps, isSupplied, caveats, notes };
}
