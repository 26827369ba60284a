// Translates the engine's messages to Chinese. Kafka's own messages, and any other that is not listed, stay in English.
//
// A message is split into clauses at ": ", and each is looked up by its English pattern. `$1` to `$9` stand for the
// parts that vary. Such a part is translated too, unless it is in backticks.

import { escapeRegExp } from "../../escape-regexp.js";
import { CONSOLE_HINTS } from "./console.js";
import { FILE_ERRORS } from "./file.js";
import { LIVE_ERRORS } from "./live.js";
import { PROGRAM_ERRORS } from "./program.js";
import { RUN_ERRORS } from "./run.js";
import { TOML_ERRORS } from "./toml.js";

/** A longer message quotes much of a file, and would be slow to match. */
const CHARACTERS_MAX = 1000;

/** What can follow any clause, outermost first. */
const REMARKS: Record<string, string> = {
  "$1 (this line has $2)": "$1（这一行含有$2）",
  "$1 (with $2)": "$1（当 $2 时）",
  "$1 (found `$2`, $3)": "$1（这里是 `$2`，$3）",
  "$1 (did you mean `$2`?)": "$1（是不是 `$2`？）",
};

interface Pattern {
  english: RegExp;
  chinese: string;
  /** For each part, whether it is in backticks. */
  isQuoted: boolean[];
}

function compile([english, chinese]: [string, string]): Pattern {
  const pieces = english.split(/\$\d/);
  const isQuoted = pieces.map(
    (_, index) =>
      pieces
        .slice(0, index + 1)
        .join("")
        .split("`").length %
        2 ===
      0,
  );
  const part = (index: number): string => (index === pieces.length - 1 ? "" : isQuoted[index] ? "([^`]*)" : "(.+?)");
  const source = pieces.map((piece, index) => escapeRegExp(piece) + part(index)).join("");
  return { english: new RegExp(`^${source}$`, "s"), chinese, isQuoted };
}

let patterns: Pattern[] | undefined;

function translateClause(clause: string): string {
  // The longest pattern is the most specific one.
  patterns ??= [
    ...Object.entries(REMARKS),
    ...Object.entries({
      ...FILE_ERRORS,
      ...PROGRAM_ERRORS,
      ...RUN_ERRORS,
      ...LIVE_ERRORS,
      ...TOML_ERRORS,
      ...CONSOLE_HINTS,
    }).sort(([one], [other]) => other.length - one.length),
  ].map(compile);
  for (const { english, chinese, isQuoted } of patterns) {
    const [whole, ...parts] = english.exec(clause) ?? [];
    if (whole === undefined) continue;
    return chinese.replace(/ ?\$(\d) ?/g, (placeholder, number: string, at: number) => {
      const index = Number(number) - 1;
      const text = isQuoted[index] ? (parts[index] ?? "") : translateClause(parts[index] ?? "");
      // A space stands only beside Latin text.
      const keeps = (edge: string | undefined, outer: string | undefined): string =>
        isChinese(edge) && isChinese(outer) ? "" : " ";
      const before = placeholder.startsWith(" ") ? keeps(text[0], chinese[at - 1]) : "";
      return before + text + (placeholder.endsWith(" ") ? keeps(text.at(-1), chinese[at + placeholder.length]) : "");
    });
  }
  return clause;
}

const isChinese = (text = ""): boolean => /[\p{sc=Han}（）]/u.test(text);

export function toChinese(messages: string): string {
  return messages.split("\n").map(translateLine).join("\n");
}

function translateLine(message: string): string {
  if (message.length > CHARACTERS_MAX) return message;
  const clauses = message.split(/: (?=(?:[^`]*`[^`]*`)*[^`]*$)/);
  const translated = clauses.map((clause, index) => {
    const chinese = translateClause(clause);
    return index === clauses.length - 1 ? chinese : chinese + (chinese === clause ? ": " : "：");
  });
  return translated.join("");
}
