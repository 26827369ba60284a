// Tells a listing that is no program for steplog from a program that is wrong.

import type { CompileError, JavaCheck, Message } from "../../engine/index.js";
import { inBoth } from "../../messages/error-message.js";
import { planMessages } from "../../messages/plan.js";
import { hasKafkaCommand } from "../../run/kafka-command.js";
import { LITERAL_OR_COMMENT } from "../plain-java.js";

type Kind = keyof typeof planMessages.en.notProgram;

const STATEMENT_END = /;[\s})]*$/m;
/** A call, an assignment or the head of a block, with which a listing may begin that has lost its only semicolon. */
const JAVA_START =
  /^\s*(?!va[lr] |def |object |case class )([a-z]\w*\.\w+\(|[A-Z][\w<>, ]* \w+ = |(for|while|try) ?[({])/;
const SCALA_OR_KOTLIN = /^\s*(\w+(\[\w+\])? )*(val \w+ ?[:=]|(def|fun) \w+ ?[(:=[])/m;
/** A method or constructor without a body. Its parameters have types, unlike the arguments of a call. */
const SIGNATURE =
  /^\s*(?!(return|new|throw|else)\b)([\w.<>[\]?, ]+ \w+ ?\([^()=]*\)|[\w.]+\([\w.<>[\]?, ]*[\w>\]] \w+\))( throws [\w, ]+)? ?(;|$)/m;
const CONSTRUCTOR = /^\s*((public|protected|private) )?[A-Z]\w* ?\([^()]*\)\s*(throws [\w, ]+)?\{/m;
/** A line of dots, or text that begins within an expression or a statement. */
const CUT = /^\s*([.。·]{2,}|…+)/m;
/** A remark without a comment sign, such as that the getters are left out. */
const PROSE = /^[ \t]*\p{Script=Han}/u;
const BEGINS_WITHIN = /^\s*([.})]|(case|catch|else|finally)\b)/;
/** Its value goes nowhere, as in `hash % count`. */
const CALCULATION = /^(?=[^;=(){}]*;?\s*$).*?\w\s*[%*/+-]\s*\w/s;

/** What is in parentheses counts as one operand. */
function isFormula(code: string): boolean {
  const flatter = code.replace(/\([^()]*\)/g, "_");
  return flatter === code ? CALCULATION.test(code) : isFormula(flatter);
}

function kindOfSyntaxError(code: string, { line }: CompileError): Kind | undefined {
  const isAtError = (pattern: RegExp): boolean =>
    Array.from(code.matchAll(new RegExp(pattern, "gm"))).some(({ 0: found, index }) => {
      const lineAt = (at: number): number => code.slice(0, at).split("\n").length;
      const next = index + found.length + code.slice(index + found.length).search(/\S|$/);
      return lineAt(index) <= line && line <= lineAt(next);
    });
  if (hasKafkaCommand(code)) return "shell";
  if (SCALA_OR_KOTLIN.test(code)) return "otherText";
  if (isAtError(SIGNATURE)) return "signature";
  if (PROSE.test(code.split("\n")[line - 1] ?? "")) return "excerpt";
  if (isAtError(CONSTRUCTOR) || CUT.test(code) || BEGINS_WITHIN.test(code)) return "excerpt";
  if (!STATEMENT_END.test(code) && !JAVA_START.test(code)) return "otherText";
  return isFormula(code) ? "formula" : undefined;
}

/** Why a listing cannot run, unless that is a mistake of its author. */
export function listingLimit({ errors, causes, sources }: JavaCheck): Message | undefined {
  const [first] = errors;
  // The errors after a class that Kafka has removed only follow from that.
  if (!first || (causes[0] === "removed" && !first.correction)) return undefined;
  const limited = errors.find((_, index) => causes[index] === "unsupported" || causes[index] === "omitted");
  if (limited) return limited.message;
  const text = sources[first.source]?.text ?? "";
  const code = text.replace(LITERAL_OR_COMMENT, (found) => (found.startsWith('"') ? '""' : found.replace(/.+/g, "")));
  // A comment or dots stand for the statements that would return a value.
  const lacksBody = /(\/\/.*|\*\/|\.{3}|…|\{)\s*\}/.test(
    text
      .split("\n")
      .slice(Math.max(0, first.line - 3), first.line)
      .join("\n"),
  );
  const isExcerpt =
    causes[0] === "result" &&
    (lacksBody || (!/\bvoid\b/.test(code) && /^\s*return\b/.test(code.split("\n")[first.line - 1] ?? "")));
  const kind = causes[0] === "syntax" ? kindOfSyntaxError(code, first) : isExcerpt ? "excerpt" : undefined;
  return kind && inBoth((language) => planMessages[language].notProgram[kind]);
}

/** Undefined if the listing has both ends of a transaction, or neither. */
export function transactionHalf({ calls }: JavaCheck): "begin" | "end" | undefined {
  const begins = calls.some(({ name }) => name === "beginTransaction");
  const ends = calls.some(({ name }) => name === "commitTransaction" || name === "abortTransaction");
  return begins === ends ? undefined : begins ? "begin" : "end";
}

/** Each listing is a process of its own. A half that no other listing completes is a mistake. */
export function splitTransactionLimit(own: JavaCheck, listings: JavaCheck[]): Message | undefined {
  const halves = listings.map(transactionHalf);
  const index = listings.indexOf(own);
  const isSplit = halves[index] === "begin" ? halves.includes("end", index) : halves.slice(0, index).includes("begin");
  return isSplit ? inBoth((language) => planMessages[language].splitTransaction) : undefined;
}
