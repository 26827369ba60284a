// Reads pasted text as a terminal session, and decides which of its lines were typed and which were printed:
//
//   $ kafka-console-producer.sh --topic t     a command
//   >hello                                    a record for the producer
//   >^C                                       a key that ends the input
//   Processed a total of 1 messages           output, which must not be entered
//
// A "key" is Ctrl-C, Ctrl-D or Ctrl-Z, either as the terminal echoes it or as an author names it. The "shell prompt"
// stands before a command, and the "input prompt", `>`, before a record or the rest of a continued command.
//
// `readTranscript`, near the end of this file, has these steps:
//
// 1. If the text is Markdown, only its code blocks are kept (`fencedCode`).
// 2. The text is split into lines. A continued command or a here-document stays one line (`linesOf`).
// 3. The whole text decides which ambiguous signs, such as `%`, are its shell prompts (`promptTestFor`).
// 4. `TranscriptReader` gives each line its kind, from first to last. After a command that starts a producer, the lines
//    are records, up to a key or the next command.
//
// All of this is heuristic, since tutorials write sessions in many ways.

import { hasKafkaCommand } from "./kafka-command.js";
import { splitAtPrompt, withoutShellPrompt } from "./prompt.js";

/**
 * A line break that ends a command. It does not follow a continuation character, and the next line does not begin with
 * an option such as `--topic`, which a narrow page may have wrapped. A file mode such as `-rw-r--r--` is no option.
 */
const LINE_BREAK = /(?<![\\^`][ \t]*)\n(?![ \t]*\p{Dash}{1,2}(?!r[w-][x-])[a-z])/u;
/**
 * A `kafka-console-producer` or `kcat -P` that reads from the terminal, and not from a pipe or a file.
 * A placeholder such as `<topic>` does not count as a redirection.
 */
const PRODUCER =
  /^[^|]*(kafka.console.producer(?=[^]*\s\p{Dash})|\b(kcat|kafkacat)\b(?![^]*\s\p{Dash}l\b)[^|<]*\s\p{Dash}P\b)([^<]|<[^\s<>]+>)*$/u;
/** A `#` before a call of one of Kafka's tools. */
const ROOT_PROMPT = /^\s*#\s*(?=[\w$./{}-]*kafka-[a-z.-]+\s+(-|\\|\S+\.properties))/;
/** The prompt of a producer, and of a continued command. */
const INPUT_PROMPT = /^\s*> ?/;
/** A capital letter that does not begin `NAME=value`. It tells kcat's message `% Reached end` from a `%` prompt. */
const SENTENCE = /^[A-Z](?!\w*=)/;
/** A line of a producer's log, such as `[2024-01-01 10:00:00,000] WARN [Producer clientId=…`. */
const LOG_LINE =
  /^>*\[\d{4}-[\d :,-]+\] (WARN|ERROR|INFO) (\[Producer clientId=|.*\((org\.apache\.)?kafka\.[\w.$]+\)\s*$)/;
/** What a tool or its JVM prints before it reads. */
const STARTUP_LINE =
  /^(Warning: --|SLF4J(\(\w\))?: |log4j:WARN |(OpenJDK|Java HotSpot).* VM warning: |Picked up \w+_OPTIONS: )/;
/** The line that opens or closes a code block in Markdown. */
const FENCE = /^[ \t]*```[\w-]*[ \t]*$/m;
/** What Kafka's tools print, and no command looks like: a sentence, a heading, a log line, offsets or a table's row. */
const PRINTED =
  /^\s*((?!(SET|REM|CD|ECHO) )(\^C)?[A-Z][A-Za-z]+[: \t]|\[\d{4}-|__\w+$|[\w.-]+:\d+:\d+$|[\w.-]+ {2,}\S+ +\d+ {2,})/;
/** A comment in the syntax of a shell, or of another language that the author is used to. */
const COMMENT = /^\s*([#＃]|\/[/*]|<!--|(::|--|REM|rem)\s)/;
/** A line of hashtags, such as `#kafka #news`. It looks like a comment, but is a record. */
const HASHTAG = /^\s*#\w+(\s+#\w+)*\s*$/;
/** A step's title without a comment sign, such as `2) Read them` or `Start a consumer:`. */
const HEADING = /^\s*[(（]?\d+([)）、]|\.\D)|^[^>].*[:：]\s*$/;
/** A common command of the shell. A record can look the same, so it counts only below a comment or a blank line. */
const OTHER_COMMAND =
  /^\s*((docker(.compose)?|podman|kubectl|sudo|cd|ls|ps|echo|printf|curl|vim?) |(seq|sleep|kill) [-\d$%`]|export \w+=|(cat|tail) .*[./<>]|for \w+ in |(jps|ls|exit)\s*$|\S+\.(sh|bat)\b)/;
/**
 * A key as a terminal echoes it, such as `^C`. The group captures the rest of the line. For Ctrl-D, zsh prints only
 * `%`, and Windows uses Ctrl-Z.
 */
const ECHOED_KEY = /^(?:>* ?(?:\^[CDZ])+\s*(.*)|>+%)$/;
/** The start of an author's remark after a key, as in `^C (stop the producer)`. */
const REMARK = /^([#(（←]|\/\/|<-)/;
/** Keys as an author writes them: `Ctrl-D`, `<CTRL+C>`, `(press Ctrl+C to exit)`. */
const NAMED_KEY =
  /^[>\s]*[<[(（]?((press|hit|type|use) |按下? ?|使用 ?)?(ctrl|control) ?[+\p{Dash}]? ?[cdz]\b[>\])）]?\s*((to |[#(（]|退出|结束|停止).*)?$/iu;

export interface PastedLine {
  line: string;
  /** The line in the text, if a placeholder has been replaced since. */
  written?: string;
  /**
   * - "command": a line for the shell, which must not go to a running producer.
   * - "record": a line for a console producer.
   * - "input": a line for whatever reads the terminal, be it the shell or a producer.
   * - "output": a printed or blank line. It is not entered, unless it turns out to continue a command.
   */
  kind: "input" | "command" | "record" | "output";
  /** Whether the commands above it have prompts, so that a continued line may have one too. */
  hasPrompts: boolean;
  /** Whether it is among records that are printed without the input prompt, so that a `>` is part of the record. */
  isVerbatim?: boolean;
}

/** Whether a line calls one of Kafka's tools, after any prompt. */
export const callsKafka = (line: string): boolean => hasKafkaCommand(line) || hasKafkaCommand(withoutShellPrompt(line));

type PromptTest = (line: string) => boolean;

/**
 * Makes the test for whether a line of this text has a shell prompt. An ambiguous prompt, such as `%`, counts only if
 * some line has it before a known command. `>` alone never counts, because it is also the producer's prompt.
 */
function promptTestFor(lines: string[]): PromptTest {
  const used = new Set<string>();
  for (const line of lines) {
    const { prompt = "", command = "" } = splitAtPrompt(line) ?? {};
    const isKnownCommand = hasKafkaCommand(command) || OTHER_COMMAND.test(command);
    const isInputPrompt = /^>+$/.test(prompt);
    if (isKnownCommand && !isInputPrompt) used.add(prompt);
  }

  return (line) => {
    const split = splitAtPrompt(line);
    if (!split) return false;
    return !split.isAmbiguous || (used.has(split.prompt) && !SENTENCE.test(split.command));
  };
}

const isCommand = (line: string, hasPrompt: PromptTest): boolean => callsKafka(line) || hasPrompt(line);

/** Whether a line is surely a command. Below a consumer, any other line is one that it has printed. */
export function looksLikeCommand({ kind, line }: Pick<PastedLine, "kind" | "line">): boolean {
  if (kind === "command") return !COMMENT.test(line);
  return kind === "input" && OTHER_COMMAND.test(line);
}

export const withoutInputPrompt = (line: string): string => line.replace(INPUT_PROMPT, "");

/** What a producer receives for a line of the kind "record". */
export const recordOf = ({ line, isVerbatim }: PastedLine): string => (isVerbatim ? line : withoutInputPrompt(line));

/** Whether a line is a key such as Ctrl-C, with at most a remark or the next prompt. */
export function endsInput(line: string): boolean {
  const [echo, afterKey = ""] = ECHOED_KEY.exec(line.trim()) ?? [];
  if (echo === undefined) return NAMED_KEY.test(line);

  // Some prompts are only recognized with the space that follows them.
  const hasAtMostPrompt = withoutShellPrompt(`${afterKey} `).trim() === "";
  return REMARK.test(afterKey) || hasAtMostPrompt;
}

/** If the text is Markdown with a command in a code block, returns only the blocks. A blank line separates them. */
function fencedCode(text: string): string {
  const [beforeFirstFence = "", ...afterFences] = text.split(FENCE);
  const hasPrompt = promptTestFor(text.split("\n"));
  const hasCommand = (part: string): boolean => part.split("\n").some((line) => isCommand(line, hasPrompt));

  // Code and prose alternate between the fences. If the copy began inside a block, the text begins with code.
  const partsFromFirstCode = hasCommand(beforeFirstFence) ? [beforeFirstFence, ...afterFences] : afterFences;
  const codeParts = partsFromFirstCode.filter((_, index) => index % 2 === 0);
  const code = codeParts.join("").replace(/^\n/, "");

  // After `<<`, the fences are the content of a here-document.
  const isMarkdown = afterFences.length > 0 && hasCommand(code) && !beforeFirstFence.includes("<<");
  return isMarkdown ? code : text;
}

/** Splits a text into lines. A here-document stays with its command, so that it is one action to undo. */
function linesOf(text: string): string[] {
  const rest = text.replace(/\n+$/, "").split(LINE_BREAK);
  const lines = [];
  while (rest.length > 0) {
    // For `cat <<EOF`, the marker is `EOF`. If no later line has the marker, the command is taken alone.
    const marker = /<<-?\s*['"]?(\w+)/.exec(rest[0] ?? "")?.[1];
    const markerIndex = marker ? rest.findIndex((line) => line.trim() === marker) : -1;
    const lineCount = markerIndex < 0 ? 1 : markerIndex + 1;
    lines.push(rest.splice(0, lineCount).join("\n"));
  }
  return lines;
}

/**
 * Gives an echoed key a line of its own. A terminal echoes a key without a line break, so `>last^C$ ls` is a record,
 * a key and a command.
 */
function splitAtKey(line: string, hasPrompt: PromptTest): string[] {
  const [, before = "", key = "", after = ""] = /^(.*?)((?:\^[CDZ])+)([^]*)$/.exec(line) ?? [];
  if (key === "" || endsInput(line)) return [line];

  // Within a command or a comment, or before further text, the characters are not an echoed key.
  if (isCommand(before, hasPrompt) || COMMENT.test(before)) return [line];
  const isAtPrompt = after.trim() === "" || hasPrompt(after);
  if (!isAtPrompt) return [line];

  return [before, key, after].filter((part) => part !== "");
}

const isBlankOrComment = (line: string | undefined): boolean =>
  line !== undefined && (line.trim() === "" || COMMENT.test(line));

/** Whether a command begins at this line. The comments above a command are part of it. */
function beginsCommand(lines: string[], index: number, hasPrompt: PromptTest): boolean {
  const line = lines[index] ?? "";
  const followsGap = isBlankOrComment(lines[index - 1]);
  if (isCommand(line, hasPrompt) || (OTHER_COMMAND.test(line) && followsGap)) return true;

  // A comment or a step's title begins a command if the next line with content is a command.
  const isRemark = COMMENT.test(line) || (HEADING.test(line) && followsGap);
  if (!isRemark) return false;

  // A prompt can look like a comment's sign, so a command counts as content in any case.
  const hasContent = (below: string): boolean => isCommand(below, hasPrompt) || !isBlankOrComment(below);
  const next = lines.slice(index + 1).find(hasContent) ?? "";
  return isCommand(next, hasPrompt) || OTHER_COMMAND.test(next);
}

/**
 * Tells records from output in the lines below a producer. If the first record has the prompt `>`, then lines without
 * that prompt are output. Comments before the first record and after the last are the author's, and are not sent.
 */
function classifyProducerLines(lines: string[]): Omit<PastedLine, "hasPrompts">[] {
  const isPrinted = (line: string): boolean => /^[\s>]*$/.test(line) || LOG_LINE.test(line) || STARTUP_LINE.test(line);
  const isRecord = (line: string): boolean => !isPrinted(line) && (!COMMENT.test(line) || HASHTAG.test(line));
  const first = lines.findIndex(isRecord);
  const last = lines.findLastIndex(isRecord);
  const needsPrompt = INPUT_PROMPT.test(lines[first] ?? "");

  return lines.map((line, index) => {
    const lacksPrompt = needsPrompt && !INPUT_PROMPT.test(line);
    const isOutput = index < first || index > last || isPrinted(line) || lacksPrompt;
    return { line, kind: isOutput ? "output" : "record", isVerbatim: !needsPrompt };
  });
}

/** Gives each line of a transcript its kind, from the first to the last. */
class TranscriptReader {
  readonly #lines: string[];
  /** The lines that have their kind. So the length of this list is the index of the next line. */
  readonly #classified: PastedLine[] = [];
  readonly #hasShellPrompt: PromptTest;
  /** Whether the shell's prompt is `>`, like the producer's. */
  readonly #sharesInputPrompt: boolean;
  /** Whether any line so far has had a prompt. From then on, a line without a prompt is probably output. */
  #hasSeenPrompt = false;
  /** Whether any line so far has called one of Kafka's tools. */
  #hasSeenToolCall = false;

  constructor(lines: string[]) {
    this.#lines = lines;
    // A prompt may follow a key on the same line, as in `^C$ ls`, so the text up to the key is removed.
    this.#hasShellPrompt = promptTestFor(lines.map((line) => line.replace(/^.*\^[CDZ]/, "")));
    this.#sharesInputPrompt = lines.some((line) => INPUT_PROMPT.test(line) && hasKafkaCommand(line));
  }

  /** Whether the text has several lines, and a key such as Ctrl-C among them. */
  get hasKey(): boolean {
    const lines = this.#lines;
    return lines.length > 1 && lines.flatMap((line) => splitAtKey(line, this.#hasShellPrompt)).some(endsInput);
  }

  /** Reads the lines for a producer, up to a key or the next command. */
  readRecords(): void {
    const lines = this.#lines;
    const start = this.#classified.length;
    let end = start;
    while (end < lines.length) {
      // A key on a record's line gets a line of its own, which then ends the records.
      lines.splice(end, 1, ...splitAtKey(lines[end] ?? "", this.#hasShellPrompt));
      if (this.#endsRecords(start, end)) break;
      end++;
    }

    for (const record of classifyProducerLines(lines.slice(start, end)))
      this.#classified.push({ ...record, hasPrompts: this.#hasSeenPrompt });
  }

  /** Whether the line at `index` ends the records that begin at `start`. */
  #endsRecords(start: number, index: number): boolean {
    const line = this.#lines[index] ?? "";
    if (endsInput(line) || beginsCommand(this.#lines, index, this.#hasShellPrompt)) return true;

    // If the shell's prompt is `>` and the records have no prompt, a line such as `> ls` is the next command.
    const recordsHavePrompts = INPUT_PROMPT.test(this.#lines[start] ?? "");
    if (!this.#sharesInputPrompt || recordsHavePrompts) return false;
    return INPUT_PROMPT.test(line) && OTHER_COMMAND.test(withoutInputPrompt(line));
  }

  /** Reads the remaining lines, and returns all. */
  readToEnd(): PastedLine[] {
    while (this.#classified.length < this.#lines.length) {
      const { line, kind } = this.#readLine();
      if (kind !== "output" && PRODUCER.test(line)) this.readRecords();
    }
    return this.#classified;
  }

  /** Reads one line outside a producer's records. */
  #readLine(): PastedLine {
    const index = this.#classified.length;
    const line = this.#lines[index] ?? "";
    const hasPrompt = this.#hasShellPrompt(line) || (this.#sharesInputPrompt && INPUT_PROMPT.test(line));
    // A call needs an option or a properties file, because `ls bin` also prints the names of tools.
    const hasArgument = /\s\p{Dash}|\.properties/u.test(line);
    const isToolCall = callsKafka(line) && hasArgument && !PRINTED.test(line);

    const kind = this.#kindOf(index, { hasPrompt, isToolCall });
    const pasted = { line, kind, hasPrompts: this.#hasSeenPrompt };
    this.#classified.push(pasted);
    this.#hasSeenPrompt ||= hasPrompt;
    this.#hasSeenToolCall ||= isToolCall;
    return pasted;
  }

  #kindOf(index: number, { hasPrompt, isToolCall }: { hasPrompt: boolean; isToolCall: boolean }): PastedLine["kind"] {
    const line = this.#lines[index] ?? "";
    const isKey = endsInput(line);

    const looksTyped = hasPrompt || isToolCall || isKey;
    const looksPrinted = this.#hasSeenPrompt || line.trim() === "" || (this.#hasSeenToolCall && PRINTED.test(line));
    if (looksPrinted && !looksTyped) return "output";

    // A line with a prompt that has ended a producer's records is for the shell, even if its prompt is `>`.
    const followsRecords = this.#classified.at(-1)?.kind === "record";
    if (hasPrompt && followsRecords && !isKey) return "command";
    return beginsCommand(this.#lines, index, this.#hasShellPrompt) ? "command" : "input";
  }
}

/** `isProducing` says that a producer is reading the terminal, so that the text may begin with its records. */
export function readTranscript(text: string, isProducing = false): PastedLine[] {
  const lines = linesOf(fencedCode(text.replace(/\r\n?/g, "\n")));
  // Enter alone sends an empty record.
  if (text.trim() === "") return [{ line: lines[0] ?? "", kind: "input", hasPrompts: false }];

  const reader = new TranscriptReader(lines);
  // Several lines with a `>` prompt or a key are a copied session that begins with records. Other text is sent as it is.
  const hasInputPrompts = lines.length > 1 && INPUT_PROMPT.test(text);
  if (isProducing && (reader.hasKey || hasInputPrompts)) reader.readRecords();
  return reader.readToEnd();
}

/**
 * Reads a text in which every Kafka command follows a `#`. That sign is then root's prompt, and not a comment.
 * Returns undefined for any other text.
 */
export function rootTranscript(text: string): PastedLine[] | undefined {
  const lines = text.split("\n");
  const tools = lines.filter((line) => hasKafkaCommand(line));
  if (tools.length === 0 || !tools.every((line) => ROOT_PROMPT.test(line))) return undefined;

  const read = readTranscript(lines.map((line) => line.replace(ROOT_PROMPT, "$ ")).join("\n"));
  return read.map((pasted) => ({ ...pasted, written: withoutShellPrompt(pasted.line) }));
}
