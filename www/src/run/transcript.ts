// Reads pasted text as a transcript: which of its lines were typed, and which were printed.

import { hasKafkaCommand } from "./kafka-command.js";
import { splitAtPrompt, withoutShellPrompt } from "./prompt.js";

/** Not one that is continued, nor one before an option that a narrow page has moved to the next line. */
const LINE_BREAK = /(?<![\\^`][ \t]*)\n(?![ \t]*\p{Dash}{1,2}(?!r[w-][x-])[a-z])/u;
/** One that has neither a pipe nor a file for its input. `<topic>` is a placeholder. */
const PRODUCER =
  /^[^|]*(kafka.console.producer(?=[^]*\s\p{Dash})|\b(kcat|kafkacat)\b(?![^]*\s\p{Dash}l\b)[^|<]*\s\p{Dash}P\b)([^<]|<[^\s<>]+>)*$/u;
const ROOT_PROMPT = /^\s*#\s*(?=[\w$./{}-]*kafka-[a-z.-]+\s+(-|\\|\S+\.properties))/;
/** The prompt of a producer, and of a continued command. */
const INPUT_PROMPT = /^\s*> ?/;
/** kcat prints its messages after `% `. */
const SENTENCE = /^[A-Z](?!\w*=)/;
const LOG_LINE =
  /^>*\[\d{4}-[\d :,-]+\] (WARN|ERROR|INFO) (\[Producer clientId=|.*\((org\.apache\.)?kafka\.[\w.$]+\)\s*$)/;
/** What a tool or its JVM prints before it reads. */
const STARTUP_LINE =
  /^(Warning: --|SLF4J(\(\w\))?: |log4j:WARN |(OpenJDK|Java HotSpot).* VM warning: |Picked up \w+_OPTIONS: )/;
const FENCE = /^[ \t]*```[\w-]*[ \t]*$/m;
/** What Kafka's tools print, and no command looks like: a sentence, a heading, a log line, offsets or a table's row. */
const PRINTED =
  /^\s*((?!(SET|REM|CD|ECHO) )(\^C)?[A-Z][A-Za-z]+[: \t]|\[\d{4}-|__\w+$|[\w.-]+:\d+:\d+$|[\w.-]+ {2,}\S+ +\d+ {2,})/;
/** In the syntax of a shell, or of another language that the author is used to. */
const COMMENT = /^\s*([#＃]|\/[/*]|<!--|(::|--|REM|rem)\s)/;
const HASHTAG = /^\s*#\w+(\s+#\w+)*\s*$/;
/** A step's title without a comment sign. */
const HEADING = /^\s*[(（]?\d+([)）、]|\.\D)|^[^>].*[:：]\s*$/;
/** A record can look the same, so it counts as a command only below a comment or a blank line. */
const OTHER_COMMAND =
  /^\s*((docker(.compose)?|podman|kubectl|sudo|cd|ls|ps|echo|printf|curl|vim?) |(seq|sleep|kill) [-\d$%`]|export \w+=|(cat|tail) .*[./<>]|for \w+ in |(jps|ls|exit)\s*$|\S+\.(sh|bat)\b)/;
/** As a terminal echoes the keys, and what follows them. zsh prints only `%`. Ctrl-Z is Windows' Ctrl-D. */
const ECHOED_KEY = /^(?:>* ?(?:\^[CDZ])+\s*(.*)|>+%)$/;
const REMARK = /^([#(（←]|\/\/|<-)/;
/** As an author writes them: `Ctrl-D`, `<CTRL+C>`, `(press Ctrl+C to exit)`. */
const NAMED_KEY =
  /^[>\s]*[<[(（]?((press|hit|type|use) |按下? ?|使用 ?)?(ctrl|control) ?[+\p{Dash}]? ?[cdz]\b[>\])）]?\s*((to |[#(（]|退出|结束|停止).*)?$/iu;

export interface PastedLine {
  line: string;
  /** The line in the text, if a placeholder has been replaced since. */
  written?: string;
  /**
   * Input is for whatever reads the terminal, and a command only for the shell.
   * Output is not entered, unless it turns out to continue a command. Blank lines count as output.
   */
  kind: "input" | "command" | "record" | "output";
  /** Whether the commands above it have prompts, so that a continued line may have one too. */
  hasPrompts: boolean;
}

/** Whether a line calls one of Kafka's tools, after any prompt. */
export const callsKafka = (line: string): boolean => hasKafkaCommand(line) || hasKafkaCommand(withoutShellPrompt(line));

type PromptTest = (line: string) => boolean;

/**
 * An ambiguous prompt counts if one of the lines has it before a known command.
 * `>` alone never does, because it is also the producer's.
 */
function promptTestFor(lines: string[]): PromptTest {
  const used = new Set<string>();
  for (const line of lines) {
    const { prompt = "", command = "" } = splitAtPrompt(line) ?? {};
    const isKnown = hasKafkaCommand(command) || OTHER_COMMAND.test(command);
    if (isKnown && !/^>+$/.test(prompt)) used.add(prompt);
  }

  return (line) => {
    const split = splitAtPrompt(line);
    if (!split) return false;
    return !split.isAmbiguous || (used.has(split.prompt) && !SENTENCE.test(split.command));
  };
}

const isCommand = (line: string, hasPrompt: PromptTest): boolean => callsKafka(line) || hasPrompt(line);
/** Below a consumer, any other line is one that it has printed. */
export const looksLikeCommand = ({ kind, line }: PastedLine): boolean =>
  kind === "command" ? !COMMENT.test(line) : kind === "input" && OTHER_COMMAND.test(line);
export const withoutInputPrompt = (line: string): string => line.replace(INPUT_PROMPT, "");

/** Whether a line is a key such as Ctrl-C, with at most a remark or the next prompt. */
export function endsInput(line: string): boolean {
  const [echo, after = ""] = ECHOED_KEY.exec(line.trim()) ?? [];
  if (echo === undefined) return NAMED_KEY.test(line);
  // Some prompts are only recognized with the space that follows them.
  return REMARK.test(after) || withoutShellPrompt(`${after} `).trim() === "";
}

/** Of Markdown that has a command in a code block, only the blocks. A blank line separates them. */
function fencedCode(text: string): string {
  const [before = "", ...parts] = text.split(FENCE);
  const hasPrompt = promptTestFor(text.split("\n"));
  const hasCommand = (part: string): boolean => part.split("\n").some((line) => isCommand(line, hasPrompt));
  // The copy may have begun inside a block.
  const all = hasCommand(before) ? [before, ...parts] : parts;
  const code = all
    .filter((_, index) => index % 2 === 0)
    .join("")
    .replace(/^\n/, "");
  return parts.length > 0 && hasCommand(code) && !before.includes("<<") ? code : text;
}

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

/** A terminal echoes a key without a line break, so it can share its line with the last record or the next command. */
function splitAtKey(line: string, hasPrompt: PromptTest): string[] {
  const [, before = "", key = "", after = ""] = /^(.*?)((?:\^[CDZ])+)([^]*)$/.exec(line) ?? [];
  const isAtPrompt = after.trim() === "" || hasPrompt(after);
  const isKey = key !== "" && !isCommand(before, hasPrompt) && !COMMENT.test(before) && isAtPrompt;
  return isKey && !endsInput(line) ? [before, key, after].filter((part) => part !== "") : [line];
}

/** Whether a command begins at this line. The comments above a command are part of it. */
function beginsCommand(lines: string[], index: number, hasPrompt: PromptTest): boolean {
  const line = lines[index] ?? "";
  const isRemark = (text: string | undefined): boolean =>
    text !== undefined && (text.trim() === "" || COMMENT.test(text));
  if (isCommand(line, hasPrompt) || (OTHER_COMMAND.test(line) && isRemark(lines[index - 1]))) return true;
  if (!COMMENT.test(line) && !(HEADING.test(line) && isRemark(lines[index - 1]))) return false;
  const next = lines.find((below, at) => at > index && (isCommand(below, hasPrompt) || !isRemark(below))) ?? "";
  return isCommand(next, hasPrompt) || OTHER_COMMAND.test(next);
}

/**
 * The lines below a producer. If the first has its prompt, those without one were printed.
 * Comments before the first record and after the last are the author's.
 */
function records(lines: string[]): Omit<PastedLine, "hasPrompts">[] {
  const isPrinted = (line: string): boolean => /^[\s>]*$/.test(line) || LOG_LINE.test(line) || STARTUP_LINE.test(line);
  const isRecord = (line: string): boolean => !isPrinted(line) && (!COMMENT.test(line) || HASHTAG.test(line));
  const first = lines.findIndex(isRecord);
  const last = lines.findLastIndex(isRecord);
  const needsPrompt = INPUT_PROMPT.test(lines[first] ?? "");
  return lines.map((line, index) => ({
    line,
    kind:
      index < first || index > last || isPrinted(line) || (needsPrompt && !INPUT_PROMPT.test(line))
        ? "output"
        : "record",
  }));
}

/** `isProducing`: a producer is reading the terminal, so the text may begin with its records. */
export function readTranscript(text: string, isProducing: boolean): PastedLine[] {
  const lines = linesOf(fencedCode(text.replace(/\r\n?/g, "\n")));
  // Enter alone sends an empty record.
  if (text.trim() === "") return [{ line: lines[0] ?? "", kind: "input", hasPrompts: false }];
  // The next command can share its line with a key.
  const hasShellPrompt = promptTestFor(lines.map((line) => line.replace(/^.*\^[CDZ]/, "")));
  const sharesInputPrompt = lines.some((line) => INPUT_PROMPT.test(line) && hasKafkaCommand(line));
  const read: PastedLine[] = [];
  let hasPrompts = false;
  let isBelowTool = false;
  const takeRecords = (): void => {
    let end = read.length;
    for (; end < lines.length; end++) {
      lines.splice(end, 1, ...splitAtKey(lines[end] ?? "", hasShellPrompt));
      const line = lines[end] ?? "";
      // Where `>` is the shell's prompt, and the records have none.
      const isAtShell =
        sharesInputPrompt &&
        INPUT_PROMPT.test(line) &&
        end > read.length &&
        !INPUT_PROMPT.test(lines[read.length] ?? "") &&
        OTHER_COMMAND.test(withoutInputPrompt(line));
      if (endsInput(line) || beginsCommand(lines, end, hasShellPrompt) || isAtShell) break;
    }
    for (const record of records(lines.slice(read.length, end))) read.push({ ...record, hasPrompts });
  };
  // Without a prompt or a key, the text is the reader's own data.
  const hasKey = lines.length > 1 && lines.flatMap((line) => splitAtKey(line, hasShellPrompt)).some(endsInput);
  if (isProducing && (hasKey || INPUT_PROMPT.test(text))) takeRecords();
  for (let line = lines[read.length]; line !== undefined; line = lines[read.length]) {
    const hasPrompt = hasShellPrompt(line) || (sharesInputPrompt && INPUT_PROMPT.test(line));
    // `ls bin` prints the names of tools too, but no arguments.
    const isTool = callsKafka(line) && /\s\p{Dash}|\.properties/u.test(line) && !PRINTED.test(line);
    const looksPrinted = hasPrompts || line.trim() === "" || (isBelowTool && PRINTED.test(line));
    const isOutput = looksPrinted && !hasPrompt && !isTool && !endsInput(line);
    const endsRecords = hasPrompt && read.at(-1)?.kind === "record" && !endsInput(line);
    const kind = isOutput
      ? "output"
      : endsRecords || beginsCommand(lines, read.length, hasShellPrompt)
        ? "command"
        : "input";
    read.push({ line, kind, hasPrompts });
    hasPrompts ||= hasPrompt;
    isBelowTool ||= isTool;
    if (!isOutput && PRODUCER.test(line)) takeRecords();
  }
  return read;
}

/** Where each of Kafka's commands stands behind a `#`, that is root's prompt, and no comment. Otherwise undefined. */
export function rootTranscript(text: string): PastedLine[] | undefined {
  const lines = text.split("\n");
  const tools = lines.filter((line) => hasKafkaCommand(line));
  if (tools.length === 0 || !tools.every((line) => ROOT_PROMPT.test(line))) return undefined;
  const read = readTranscript(lines.map((line) => line.replace(ROOT_PROMPT, "$ ")).join("\n"), false);
  return read.map((one) => ({ ...one, written: withoutShellPrompt(one.line) }));
}
