// Finds out which of a chapter's commands can run, and which tools they call. It enters them into a dry run: a console
// that parses commands and keeps variables and files, but has no cluster.
//
// A limit, here and in the rest of the plan, is a message that says why steplog cannot run something. In an optional
// block (`isOptional`), a command with a limit is left out, and the other commands still run. Any other block keeps all
// of its commands.
//
// A command is one line of the shell with the lines that continue it. A call is one start of a program by a command, so
// the command `seq 3 | kafka-console-producer.sh …` has two calls.

import { hereDocument, shellQuoted } from "../../basics/shell-words.js";
import type { DryLine, DryRun, Engine, ListedCall, Message } from "../../engine/index.js";
import { inBoth } from "../../messages/error-message.js";
import { planMessages } from "../../messages/plan.js";
import { withoutShellPrompt } from "../../run/prompt.js";
import {
  callsKafka,
  endsInput,
  readTranscript,
  rootTranscript,
  withoutInputPrompt,
  type PastedLine,
} from "../../run/transcript.js";
import { ASSIGNMENT, isScript, type Block, type Fence } from "../blocks.js";
import { firstLineOf, type LeftOut } from "../departures.js";
import { ADDRESS, emptyCluster } from "./cluster-file.js";
import { givenJson, givenProperties, takesJson } from "./given-files.js";
import { isOtherCommand } from "./other-commands.js";

/** The end of an option that takes an address, with what separates it from its value. */
const ADDRESS_OPTION = /(?:server|zookeeper|list|\bb)[\s\\=>^`]+/;

export interface Call extends ListedCall {
  /** The text of the command that makes the call. */
  command: string;
  /** If the call is a producer: whether the block has input lines for it. */
  hasRecords: boolean;
  /** Whether no further Kafka command follows in the block. */
  isLast: boolean;
  /** The index in the block's `lines` at which its command has ended. */
  linesEnd: number;
}

/** Whether a call is a producer that reads the terminal, and has no input lines in its block. */
export const lacksInput = ({ readsTerminal, hasRecords }: Call): boolean => readsTerminal && !hasRecords;

export interface Commands {
  /** What a Run enters. */
  lines: PastedLine[];
  calls: Call[];
  leftOut: LeftOut[];
  /** The first command that could change a cluster, whether it is left out or not. */
  firstChange?: string | undefined;
  /** Whether a command fails on any cluster, as one with a typo or for an older Kafka does. */
  hasMistake: boolean;
  /** The placeholders that have become the cluster's address. */
  addresses: string[];
  /** Commands that write the files whose content the text gives. */
  files: string[];
  /** Whether it would be read differently if it were not optional: a line is left out, completed or loses a prompt. */
  isAdapted: boolean;
  /** Whether the plan has added a last line that waits. */
  hasAddedWait?: boolean | undefined;
  /** Whether the plan has added lines for a producer: samples, or those of the next code block. */
  hasSampleLines?: boolean | undefined;
  hasGivenLines?: boolean | undefined;
  /** The sample lines that the reader may send to the producer with which the block ends. */
  offeredLines?: string[] | undefined;
  /** Why none of it can run. */
  limit?: Message | undefined;
}

/** A command, with what the dry run has found out about it. */
interface Entered extends DryLine {
  /** The command's first line, and the lines that continue it. */
  lines: PastedLine[];
}

/** What one command means for the question whether its block gets a Run. */
interface CommandResult {
  /** Whether it is kept, and either calls a tool that can run or shows a mistake. */
  isWorthRunning: boolean;
  /** Why it is left out, if it is a command for Kafka. */
  kafkaLimit?: Message | undefined;
}

interface Surroundings {
  /** All code blocks of the chapter. Some of them may print the content of a file that a command needs. */
  fences: Fence[];
  /** Whether the blocks have a lab. Its file, or its reader, may have given the console files and variables. */
  hasLab: boolean;
}

const textOf = (lines: PastedLine[]): string => lines.map(({ line }) => line).join("\n");
const isKafkaTool = ({ program }: ListedCall): boolean => /^(kafka-|kcat$|docker$)/.test(program);
const isCommand = ({ kind, line }: PastedLine): boolean => kind !== "output" && kind !== "record" && !endsInput(line);

/** Whether the lines after these commands may be what their last tool reads or prints. A piped producer does neither. */
export function endsWithRecords({ calls }: Commands): boolean {
  const call = calls.at(-1);
  return call !== undefined && (call.readsTerminal || /-(consumer|perf-test)$/.test(call.program));
}

/** Whether a command has a mistake that a Run should show, even if the block calls no tool. */
function showsMistake({ hasMistake, isIncomplete, lines }: Entered, isForKafka: boolean): boolean {
  // A wrong assignment, such as `NAME = t`, is why a later command lacks its variable.
  const isAssignment = (lines[0]?.line ?? "").search(ASSIGNMENT) >= 0;
  return (isForKafka || isAssignment) && (hasMistake || isIncomplete);
}

/** Whether a line is part of a list that explains a tool's options, below the tool's bare name. */
function explainsOption({ lines }: Entered, earlier: Commands): boolean {
  const previous = earlier.lines.findLast(isCommand)?.line ?? "";
  return /^\s*-/.test(textOf(lines)) && callsKafka(previous) && !/\s-/.test(previous);
}

/** Whether a line is one of the names that the `--list` before it has printed. */
function isListedName({ lines, limit }: Entered, earlier: Commands): boolean {
  const followsList = earlier.calls.at(-1)?.options.some(([name]) => name === "list") ?? false;
  return followsList && limit !== undefined && /^\s*[\w.-]+\s*$/.test(textOf(lines));
}

/** Why a block that has nothing worth running gets no Run: a Kafka command was left out, or all commands were. */
function limitOfBlock({ lines, leftOut }: Commands, results: CommandResult[]): Message | undefined {
  const firstKafkaLimit = results.find(({ kafkaLimit }) => kafkaLimit)?.kafkaLimit;
  if (firstKafkaLimit) return firstKafkaLimit;

  const hasNoCommandLeft = lines.every(({ kind }) => kind === "output");
  return hasNoCommandLeft ? leftOut[0]?.why : undefined;
}

/** Fills in a placeholder where it is an option's address. A record on the same line may have the same text. */
const withAddressFor = (placeholder: string, line: string): string =>
  line.replace(new RegExp(`(?<=${ADDRESS_OPTION.source})${RegExp.escape(placeholder)}`, "g"), ADDRESS);

/** Whether an option gives the cluster's address. `-b` is kcat's. */
export const isBootstrapOption = ([name]: [string, string]): boolean => name === "bootstrap-server" || name === "b";

class CommandReader {
  readonly #console: DryRun;
  readonly #surroundings: Surroundings;
  /** The JSON files that the plan writes. A later command may give one of them another content. */
  readonly #givenPaths = new Set<string>();

  constructor(console: DryRun, surroundings: Surroundings) {
    this.#console = console;
    this.#surroundings = surroundings;
  }

  /**
   * Reads one block. The console keeps its state, so call this for each block and set-up in the chapter's order.
   * With `mayBeRecords`, the fence follows a tool whose records it may show.
   */
  read(block: Fence & Partial<Block>, { mayBeRecords = false } = {}): Commands {
    // An optional block may be a transcript with root's prompt, `#`, which would otherwise begin a comment.
    const asRoot = block.isOptional ? rootTranscript(block.text) : undefined;
    const unread = asRoot ?? readTranscript(block.text);

    const commands: Commands = {
      lines: [],
      calls: [],
      leftOut: [],
      hasMistake: false,
      addresses: [],
      files: [],
      isAdapted: asRoot !== undefined,
    };
    const results: CommandResult[] = [];
    while (unread[0]) {
      const first = unread[0];
      if (!isCommand(first)) {
        commands.lines.push(first);
        unread.shift();
      } else if (withoutShellPrompt(first.line).trim() === "") {
        unread.shift();
      } else {
        const isInScript = isScript(block) && !mayBeRecords && !endsWithRecords(commands);
        results.push(this.#takeCommand(unread, isOtherCommand(first, isInScript), block, commands));
      }
    }

    if (!results.some(({ isWorthRunning }) => isWorthRunning)) commands.limit = limitOfBlock(commands, results);
    return commands;
  }

  /** Removes the first command from `unread`, and records it in `commands`. */
  #takeCommand(
    unread: PastedLine[],
    looksTyped: boolean,
    block: Fence & Partial<Block>,
    commands: Commands,
  ): CommandResult {
    const entered = this.#enterCompleted(unread, block, commands);
    unread.splice(0, entered.lines.length);

    const command = textOf(entered.lines);
    const isForKafka = callsKafka(command);
    const isTyped = isForKafka || looksTyped;
    const mayChangeCluster = isTyped && !entered.isHarmless;
    if (mayChangeCluster) commands.firstChange ??= firstLineOf(command);

    const limit = block.isOptional ? this.#limitOfCommand(entered, isForKafka, commands) : undefined;
    if (limit) {
      commands.isAdapted = true;
      // Any other line is only what the tool before it has printed.
      if (isTyped || !endsWithRecords(commands))
        commands.leftOut.push({ command: firstLineOf(command), why: limit, isForKafka, mayChangeCluster });
      return { isWorthRunning: false, kafkaLimit: isForKafka ? limit : undefined };
    }

    const hasRecords = unread.find(({ kind }) => kind !== "output")?.kind === "record";
    const isLast = !unread.some((line) => isCommand(line) && callsKafka(line.line));
    const runnableCalls = entered.calls.filter((call) => !this.#limitOfCall(call));
    const linesEnd = commands.lines.push(...entered.lines);
    commands.calls.push(...runnableCalls.map((call) => ({ ...call, command, hasRecords, isLast, linesEnd })));

    const hasMistake = showsMistake(entered, isForKafka);
    commands.hasMistake ||= hasMistake || runnableCalls.some(({ isRefused }) => isRefused);
    return { isWorthRunning: runnableCalls.some(isKafkaTool) || hasMistake };
  }

  /** Enters the first line, and those that continue it. */
  #enter(lines: PastedLine[]): Entered {
    for (let index = 0; ; index++) {
      const { line = "", hasPrompts } = lines[index] ?? {};
      const result = this.#console.enter(index > 0 && hasPrompts ? withoutInputPrompt(line) : line);
      if (result.isIncomplete && index + 1 < lines.length) continue;

      // A command that is still incomplete, or that waits for input, must not take the next command as its own.
      this.#console.interrupt();
      return { ...result, lines: lines.slice(0, index + 1) };
    }
  }

  /**
   * Enters a command. If the text leaves its address or files to the reader, supplies those, records them in
   * `commands`, and enters the command again.
   */
  #enterCompleted(lines: PastedLine[], block: Fence & Partial<Block>, commands: Commands): Entered {
    const entered = this.#enter(lines);
    const files = entered.calls.flatMap((call) => [
      ...this.#commandsWritingJson(call, block, lines[0]?.line ?? ""),
      ...this.#commandsWritingProperties(call, block),
    ]);
    const addresses = block.isOptional ? this.#addressPlaceholders(entered.calls) : [];
    if (files.length === 0 && addresses.length === 0) return entered;

    commands.files.push(...files);
    commands.addresses.push(...addresses);
    commands.isAdapted ||= addresses.length > 0;
    for (const command of files) this.#console.enter(command);

    const completed = entered.lines.map((pasted) => {
      let { line } = pasted;
      for (const placeholder of addresses) line = withAddressFor(placeholder, line);
      return { ...pasted, line, written: pasted.written ?? pasted.line };
    });
    return this.#enter(completed);
  }

  #addressPlaceholders(calls: ListedCall[]): string[] {
    const placeholders = calls.flatMap(({ addressPlaceholder }) => addressPlaceholder || []);
    // A lab may have set the variable.
    return this.#surroundings.hasLab ? placeholders.filter((placeholder) => !placeholder.includes("$")) : placeholders;
  }

  /** The commands that write the properties files of a call, where the chapter prints their content. */
  #commandsWritingProperties({ options, lacksFile }: ListedCall, block: Fence): string[] {
    if (!lacksFile) return [];

    const commands = [];
    for (const [name, path] of options) {
      // These are options such as `--command-config` and `--consumer.config`, but not a bare `--config KEY=VALUE`.
      if (!/.config$/.test(name)) continue;

      const text = givenProperties(this.#surroundings.fences, block, path);
      if (text) commands.push(`cat > ${shellQuoted(path)} ${hereDocument(text.split("\n"))}`);
    }
    return commands;
  }

  /** The command that writes the JSON file of a call, if the chapter prints its content. */
  #commandsWritingJson({ options, lacksFile, placeholders }: ListedCall, block: Fence, command: string): string[] {
    const [option = "", path = ""] = options.find(([name]) => takesJson(name)) ?? [];
    if (!path || placeholders.length > 0) return [];

    // A file that the plan has written gets the text's latest JSON, except for `--verify`. The JSON just before that
    // command is the previous assignment, as `--execute` prints it, and not the one to verify.
    const isRewritten = this.#givenPaths.has(path) && options.every(([name]) => name !== "verify");
    if (!lacksFile && !isRewritten) return [];

    const json = givenJson(this.#surroundings.fences, block, command, option);
    if (!json) return [];

    this.#givenPaths.add(path);
    return [`echo ${shellQuoted(json)} > ${shellQuoted(path)}`];
  }

  #limitOfVariable(name: string | undefined): Message | undefined {
    if (name === undefined || this.#surroundings.hasLab) return undefined;
    return inBoth((language) => planMessages[language].unset(name));
  }

  #limitOfCall({ placeholders: [placeholder], unsetVariable, lacksFile, limit }: ListedCall): Message | undefined {
    if (placeholder) return inBoth((language) => planMessages[language].template(placeholder));

    const unset = this.#limitOfVariable(unsetVariable);
    if (unset) return unset;

    // A lab may provide the missing file.
    return lacksFile && this.#surroundings.hasLab ? undefined : limit;
  }

  /**
   * Why a command is left out. Undefined if some of it can run, or if it has a mistake that its Run should show.
   * `earlier` has the block's commands before this one.
   */
  #limitOfCommand(entered: Entered, isForKafka: boolean, earlier: Commands): Message | undefined {
    const callLimits = entered.calls.filter(isKafkaTool).map((call) => this.#limitOfCall(call));
    const canAnyCallRun = callLimits.includes(undefined);
    if (canAnyCallRun) return undefined;

    // The command is for Kafka, but an unset variable has kept it from calling any tool.
    const variableLimit = this.#limitOfVariable(entered.unsetVariable);
    const callsNoTool = callLimits.length === 0;
    if (variableLimit && isForKafka && callsNoTool && !entered.limit) return variableLimit;

    // Invalid text after a command is probably its output or prose. A loop is the exception: if its head were left out,
    // its body would run by itself.
    const isLoop = /^\s*for \w+ in /.test(withoutShellPrompt(textOf(entered.lines)));
    const isOtherText = entered.isInvalid && !entered.limit && !isForKafka && !isLoop;
    const followsCommand = earlier.calls.length > 0 || earlier.leftOut.length > 0;
    if ((isOtherText && followsCommand) || explainsOption(entered, earlier) || isListedName(entered, earlier))
      return inBoth((language) => planMessages[language].notCommand);

    // No call can run, so each entry of `callLimits` is a limit.
    if (callLimits[0]) return callLimits[0];
    // With a lab, only an invalid command is left out, because the lab may provide what any other command lacks.
    if (this.#surroundings.hasLab && !entered.isInvalid) return undefined;
    return entered.limit;
  }
}

/** Calls `read` with a reader that has a new console. */
export function withReader<Result>(
  engine: Engine,
  surroundings: Surroundings,
  read: (reader: CommandReader) => Result,
): Result {
  const brokerIds = [1];
  const console = new engine.DryRun(emptyCluster(engine, brokerIds));
  const result = read(new CommandReader(console, surroundings));
  console.free();
  return result;
}
