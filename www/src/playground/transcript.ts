// Reads pasted text as a transcript: which of its lines were typed, and which were printed.

import { KAFKA_COMMAND } from "../kafka-command.js";

/** Not one that is continued, nor one before an option that a narrow page has moved to the next line. */
const LINE_BREAK = /(?<![\\^`][ \t]*)\n(?![ \t]*--?(?!r[w-][x-])[a-z])/;
/** One that has neither a pipe nor a file for its input. `<topic>` is a placeholder. */
const PRODUCER = /^[^|]*(kafka-console-producer|\b(kcat|kafkacat)\b(?![^]*\s-l\b)[^|<]*\s-P\b)([^<]|<[^\s<>]+>)*$/;
/** The prompts that no record or output begins with. The engine removes them. */
const SHELL_PROMPT =
  /^\s*(\([\w.-]+\) )?(([$➜❯]|[\w.-]+@\S+( \S+)? ?[$#%]|([\w.-]+:)?[~/]\S* ?\$|[a-z][\w.-]*\$|(ba)?sh-[\d.]+#)(\s|$)|\[[^\]]+\] ?[$#]|(PS )?[A-Z]:\\[^>]*>)/;
/** Signs that are a prompt only if they stand before one of Kafka's commands. */
const SIGN = /^\s*([>$]|% (?![A-Z]))/;
/** The prompt of a producer, and of a continued command. */
const INPUT_PROMPT = /^\s*> ?/;
const LOG_LINE = /^>*\[\d{4}-[\d :,-]+\] (WARN|ERROR|INFO) .*\((org\.apache\.)?kafka\.[\w.$]+\)\s*$/;
/** What Kafka's tools print, and no command looks like: a sentence, a heading, a log line, offsets or a table's row. */
const PRINTED =
  /^\s*((?!(SET|REM|CD|ECHO) )(\^C)?[A-Z][A-Za-z]+[: \t]|\[\d{4}-|__\w+$|[\w.-]+:\d+:\d+$|[\w.-]+ {2,}\S+ +\d+ {2,})/;

export interface PastedLine {
  line: string;
  /** Output is not entered, unless it turns out to continue a command. Blank lines count as output. */
  kind: "input" | "record" | "output";
  /** Whether the commands above it have prompts, so that a continued line may have one too. */
  hasPrompts: boolean;
}

export const isCommand = (line: string): boolean => KAFKA_COMMAND.test(line) || SHELL_PROMPT.test(line);
export const isInterrupt = (line: string): boolean => /^>* ?\^C(%|\S*\$|\[.*\][$#])?$/.test(line.trim());
export const withoutInputPrompt = (line: string): string => line.replace(INPUT_PROMPT, "");

/** A here-document stays with its command, so that it is one action to undo. */
function linesOf(text: string): string[] {
  const rest = text.replace(/\n+$/, "").split(LINE_BREAK);
  const lines = [];
  while (rest.length > 0) {
    const marker = /<<-?\s*['"]?(\w+)/.exec(rest[0] ?? "")?.[1];
    const last = marker ? rest.findIndex((line) => line.trim() === marker) : 0;
    lines.push(rest.splice(0, Math.max(0, last) + 1).join("\n"));
  }
  return lines;
}

/** The lines below a producer. If the first has its prompt, those without one were printed. */
function records(lines: string[]): Omit<PastedLine, "hasPrompts">[] {
  const isPrinted = (line: string): boolean => /^[\s>]*$/.test(line) || LOG_LINE.test(line);
  const first = lines.find((line) => !isPrinted(line) && !line.startsWith("Warning: --"));
  const needsPrompt = INPUT_PROMPT.test(first ?? ">");
  return lines.map((line) => ({
    line,
    kind: isPrinted(line) || (needsPrompt && !INPUT_PROMPT.test(line)) ? "output" : "record",
  }));
}

/** `isProducing`: a producer is reading the terminal, so the text may begin with its records. */
export function readTranscript(text: string, isProducing: boolean): PastedLine[] {
  const rest = linesOf(text.replace(/\r\n?/g, "\n"));
  // Enter alone sends an empty record.
  if (text.trim() === "") return [{ line: rest[0] ?? "", kind: "input", hasPrompts: false }];
  const hasSigns = rest.some((line) => SIGN.test(line) && KAFKA_COMMAND.test(line));
  const read: PastedLine[] = [];
  let [hasPrompts, isBelowTool] = [false, false];
  const takeRecords = (): void => {
    const end = rest.findIndex((line) => isCommand(line) || isInterrupt(line));
    for (const record of records(rest.splice(0, end < 0 ? rest.length : end))) read.push({ ...record, hasPrompts });
  };
  if (isProducing && INPUT_PROMPT.test(text)) takeRecords();
  for (let line = rest.shift(); line !== undefined; line = rest.shift()) {
    const hasPrompt = SHELL_PROMPT.test(line) || (hasSigns && SIGN.test(line));
    // `ls bin` prints the names of tools too, but no arguments.
    const isTool = KAFKA_COMMAND.test(line) && /\s-|\.properties/.test(line) && !PRINTED.test(line);
    const looksPrinted = hasPrompts || line.trim() === "" || (isBelowTool && PRINTED.test(line));
    const kind = looksPrinted && !hasPrompt && !isTool && !isInterrupt(line) ? "output" : "input";
    read.push({ line, kind, hasPrompts });
    hasPrompts ||= hasPrompt;
    isBelowTool ||= isTool;
    if (kind === "input" && PRODUCER.test(line)) takeRecords();
  }
  return read;
}
