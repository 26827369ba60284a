// Decides why a listing does not compile. It may be no complete program at all, such as an excerpt, a signature or
// Scala, or it may need something that steplog lacks. Such a listing is skipped. Otherwise its author has made a
// mistake, and it fails.

import type { CompileError, JavaCheck, Message } from "../../engine/index.js";
import { inBoth } from "../../messages/error-message.js";
import { planMessages } from "../../messages/plan.js";
import { hasKafkaCommand } from "../../run/kafka-command.js";
import { LITERAL_OR_COMMENT } from "../plain-java.js";

type Kind = keyof typeof planMessages.en.notProgram;

const STATEMENT_END = /;[\s})]*$/m;
/** The start of a Java statement, such as `producer.send(` or `for (`. It identifies Java that has no semicolon. */
const JAVA_START =
  /^\s*(?!va[lr] |def |object |case class )([a-z]\w*\.\w+\(|[A-Z][\w<>, ]* \w+ = |(for|while|try) ?[({])/;
const SCALA_OR_KOTLIN = /^\s*(\w+(\[\w+\])? )*(val \w+ ?[:=]|(def|fun) \w+ ?[(:=[])/m;
/** A method or constructor without a body. Its parameters have types, unlike the arguments of a call. */
const SIGNATURE =
  /^\s*(?!(return|new|throw|else)\b)([\w.<>[\]?, ]+ \w+ ?\([^()=]*\)|[\w.]+\([\w.<>[\]?, ]*[\w>\]] \w+\))( throws [\w, ]+)? ?(;|$)/m;
const CONSTRUCTOR = /^\s*((public|protected|private) )?[A-Z]\w* ?\([^()]*\)\s*(throws [\w, ]+)?\{/m;
/** A line of dots, which stands for code that is left out. */
const CUT = /^\s*([.。·]{2,}|…+)/m;
/** A line of Chinese prose without a comment sign, such as a remark that the getters are left out. */
const PROSE = /^[ \t]*\p{Script=Han}/u;
/** Code that begins within an expression or a statement. */
const BEGINS_WITHIN = /^\s*([.})]|(case|catch|else|finally)\b)/;
/** An expression whose value goes nowhere, as in `hash % count`. */
const CALCULATION = /^(?=[^;=(){}]*;?\s*$).*?\w\s*[%*/+-]\s*\w/s;
/** The left side of a formula such as `partition = hash % count`, which has neither a type nor a semicolon. */
const FORMULA_NAME = /^\s*\w+ ?=(?=[^;]*$)/;
/** A block that is empty, or ends with a comment or dots, which stand for the statements that would return a value. */
const OMITTED_BODY = /(\/\/.*|\*\/|\.{3}|…|\{)\s*\}/;
/** How many lines, up to that of the error, are searched for an omitted body. */
const OMITTED_BODY_LINES = 3;

/** Whether the code is only a calculation. What is in parentheses counts as one operand. */
function isFormula(code: string): boolean {
  const flatter = code.replace(FORMULA_NAME, "").replace(/\([^()]*\)/g, "_");
  return flatter === code ? CALCULATION.test(code) : isFormula(flatter);
}

const lineNumberAt = (code: string, offset: number): number => code.slice(0, offset).split("\n").length;

/** Whether the pattern matches at this line. A match extends to the next token, where its error may be reported. */
function matchesAtLine(pattern: RegExp, code: string, line: number): boolean {
  for (const { 0: found, index } of code.matchAll(new RegExp(pattern, "gm"))) {
    const end = index + found.length;
    const nextToken = end + code.slice(end).search(/\S|$/);
    if (lineNumberAt(code, index) <= line && line <= lineNumberAt(code, nextToken)) return true;
  }
  return false;
}

/** Guesses what a listing with a syntax error really is. Undefined if it looks like Java with a mistake. */
function kindOfSyntaxError(code: string, { line }: CompileError): Kind | undefined {
  if (hasKafkaCommand(code)) return "shell";
  if (SCALA_OR_KOTLIN.test(code)) return "otherText";
  if (matchesAtLine(SIGNATURE, code, line)) return "signature";
  if (PROSE.test(code.split("\n")[line - 1] ?? "")) return "excerpt";
  if (matchesAtLine(CONSTRUCTOR, code, line) || CUT.test(code) || BEGINS_WITHIN.test(code)) return "excerpt";
  if (!STATEMENT_END.test(code) && !JAVA_START.test(code)) return "otherText";
  return isFormula(code) ? "formula" : undefined;
}

/** Empties the string literals and removes the comments. Each line keeps its number. */
const codeOf = (text: string): string =>
  text.replace(LITERAL_OR_COMMENT, (found) => (found.startsWith('"') ? '""' : found.replace(/.+/g, "")));

/** Whether an error about a method's result only shows that the listing is a part of a method. */
function isPartOfMethod(text: string, { line }: CompileError): boolean {
  // A method lacks its `return`, because the author has left out its body.
  const linesAtError = text.split("\n").slice(Math.max(0, line - OMITTED_BODY_LINES), line);
  if (OMITTED_BODY.test(linesAtError.join("\n"))) return true;

  // A `return` has no method to return from. With `void` in the listing, it may be a mistake in such a method instead.
  const code = codeOf(text);
  const isReturn = /^\s*return\b/.test(code.split("\n")[line - 1] ?? "");
  return isReturn && !/\bvoid\b/.test(code);
}

/** What a listing is, if its first error shows that it is no program. */
function kindOf({ errors: [first], causes: [cause], sources }: JavaCheck): Kind | undefined {
  if (!first) return undefined;

  const text = sources[first.source]?.text ?? "";
  if (cause === "syntax") return kindOfSyntaxError(codeOf(text), first);
  if (cause === "result" && isPartOfMethod(text, first)) return "excerpt";
  // The types of a formula's names are only guessed, so an error about them is not the author's.
  return isFormula(codeOf(text)) ? "formula" : undefined;
}

/** Why a listing cannot run, unless that is a mistake of its author. */
export function listingLimit(check: JavaCheck): Message | undefined {
  const { errors, causes } = check;
  const [first] = errors;
  if (!first) return undefined;

  // Using a class that Kafka has removed is a mistake, and any later errors only follow from it. If the compiler can
  // correct that use, the later errors are still examined below.
  if (causes[0] === "removed" && !first.correction) return undefined;

  const limited = errors.find((_, index) => causes[index] === "unsupported" || causes[index] === "omitted");
  if (limited) return limited.message;

  const kind = kindOf(check);
  return kind && inBoth((language) => planMessages[language].notProgram[kind]);
}

/** Whether a listing is no code to run at all, but a signature, a formula or other text. */
export function isProse(check: JavaCheck): boolean {
  const kind = kindOf(check);
  return kind === "otherText" || kind === "signature" || kind === "formula";
}

/** Which end of a transaction a listing has. Undefined if it has both, or neither. */
export function transactionHalf({ calls }: JavaCheck): "begin" | "end" | undefined {
  const begins = calls.some(({ name }) => name === "beginTransaction");
  const ends = calls.some(({ name }) => name === "commitTransaction" || name === "abortTransaction");
  if (begins === ends) return undefined;
  return begins ? "begin" : "end";
}

/**
 * A transaction that spans two listings cannot run, because each listing is a process of its own.
 * `listing` has one half of a transaction, and is among `listings`. If no other listing has the other half, that is the
 * author's mistake, and so no limit.
 */
export function splitTransactionLimit(listing: JavaCheck, listings: JavaCheck[]): Message | undefined {
  const halves = listings.map(transactionHalf);
  const index = listings.indexOf(listing);
  const endsLater = halves.includes("end", index);
  const beganEarlier = halves.slice(0, index).includes("begin");
  const isSplit = halves[index] === "begin" ? endsLater : beganEarlier;
  return isSplit ? inBoth((language) => planMessages[language].splitTransaction) : undefined;
}
