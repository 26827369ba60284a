// Enters a cluster's commands into a console without a cluster, to learn which of them can run and what they call.

import { hereDocument, shellQuoted } from "../../basics/shell-words.js";
import type { DryLine, DryRun, ListedCall, Message } from "../../engine/index.js";
import { inBoth } from "../../messages/error-message.js";
import { planMessages } from "../../messages/plan.js";
import { withoutShellPrompt } from "../../run/prompt.js";
import {
  callsKafka,
  endsInput,
  looksLikeCommand,
  readTranscript,
  rootTranscript,
  withoutInputPrompt,
  type PastedLine,
} from "../../run/transcript.js";
import { ASSIGNMENT, type Block, type Fence } from "../blocks.js";
import { ADDRESS } from "./cluster-file.js";
import { givenJson, givenProperties, takesJson } from "./given-files.js";

export interface Call extends ListedCall {
  /** For a producer: the block has lines for it. */
  hasRecords: boolean;
}

export interface LeftOut {
  /** Its first line. */
  command: string;
  why: Message;
}

export interface Commands {
  /** What a Run enters. */
  lines: PastedLine[];
  calls: Call[];
  leftOut: LeftOut[];
  /** The placeholders that have become the cluster's address. */
  addresses: string[];
  /** Commands that write the files whose content the text gives. */
  files: string[];
  /** Why none of it can run. */
  limit?: Message | undefined;
}

interface Entered extends DryLine {
  /** With those that continue it. */
  lines: PastedLine[];
}

export interface Surroundings {
  fences: Fence[];
  /** Its file, or its reader, may have given the console files and variables. */
  hasLab: boolean;
}

const textOf = (lines: PastedLine[]): string => lines.map(({ line }) => line).join("\n");
const isKafkas = ({ program }: ListedCall): boolean => /^(kafka-|kcat$|docker$)/.test(program);

export const isBootstrapOption = ([name]: [string, string]): boolean => name === "bootstrap-server" || name === "b";

export class CommandReader {
  readonly #console: DryRun;
  readonly #around: Surroundings;
  /** A later command may give one of these another content. */
  readonly #givenPaths = new Set<string>();

  constructor(console: DryRun, around: Surroundings) {
    this.#console = console;
    this.#around = around;
  }

  /** Call it for each block and set-up, in their order. */
  read(block: Fence & Partial<Block>): Commands {
    const commands: Commands = { lines: [], calls: [], leftOut: [], addresses: [], files: [] };
    const rest = (block.isOptional && rootTranscript(block.text)) || readTranscript(block.text, false);
    const limits: Message[] = [];
    let isWorthRunning = false;
    for (let first = rest[0]; first; first = rest[0]) {
      if (first.kind === "output" || first.kind === "record" || endsInput(first.line)) {
        commands.lines.push(...rest.splice(0, 1));
        continue;
      }
      if (withoutShellPrompt(first.line).trim() === "") {
        rest.shift();
        continue;
      }
      const entered = this.#enterCompleted(rest, block, commands);
      const isForKafka = callsKafka(textOf(entered.lines));
      const why = block.isOptional ? this.#limitOf(entered, isForKafka, commands) : undefined;
      rest.splice(0, entered.lines.length);
      if (why) {
        const isPrinted =
          commands.calls.at(-1)?.program.endsWith("-consumer") && !looksLikeCommand(first) && !isForKafka;
        if (!isPrinted) commands.leftOut.push({ command: first.line.trim().split("\n", 1).join(), why });
        if (isForKafka) limits.push(why);
        continue;
      }
      const hasRecords = rest.find(({ kind }) => kind !== "output")?.kind === "record";
      const calls = entered.calls.filter((call) => !this.#limitOfCall(call));
      commands.calls.push(...calls.map((call) => ({ ...call, hasRecords })));
      commands.lines.push(...entered.lines);
      // A wrong assignment, such as `NAME = t`, is why a later command lacks its variable.
      const isNeeded = isForKafka || first.line.search(ASSIGNMENT) >= 0;
      isWorthRunning ||= calls.some(isKafkas) || (isNeeded && (entered.hasMistake || entered.isIncomplete));
    }
    const isEmpty = commands.lines.every(({ kind }) => kind === "output");
    if (!isWorthRunning) commands.limit = limits[0] ?? (isEmpty ? commands.leftOut[0]?.why : undefined);
    return commands;
  }

  /** Enters the first line, and those that continue it. */
  #enter(all: PastedLine[]): Entered {
    for (let index = 0; ; index++) {
      const { line = "", hasPrompts } = all[index] ?? {};
      const result = this.#console.enter(index > 0 && hasPrompts ? withoutInputPrompt(line) : line);
      if (result.isIncomplete && index + 1 < all.length) continue;
      this.#console.interrupt();
      return { ...result, lines: all.slice(0, index + 1) };
    }
  }

  /** The same, with the address and the files that the text leaves to the reader. */
  #enterCompleted(all: PastedLine[], block: Fence & Partial<Block>, commands: Commands): Entered {
    const entered = this.#enter(all);
    const files = entered.calls.flatMap((call) => [
      ...this.#givenJson(call, block, all[0]?.line ?? ""),
      ...this.#givenProperties(call, block),
    ]);
    const addresses = entered.calls
      .flatMap(({ addressPlaceholder }) => (block.isOptional && addressPlaceholder) || [])
      .filter((address) => !(address.includes("$") && this.#around.hasLab));
    if (files.length + addresses.length === 0) return entered;
    commands.files.push(...files);
    commands.addresses.push(...addresses);
    for (const command of files) this.#console.enter(command);
    const completed = (line: string): string => addresses.reduce((text, one) => text.replaceAll(one, ADDRESS), line);
    return this.#enter(
      entered.lines.map((one) => ({ ...one, line: completed(one.line), written: one.written ?? one.line })),
    );
  }

  #givenProperties({ options, lacksFile }: ListedCall, block: Fence): string[] {
    return options.flatMap(([name, path]) => {
      const text = lacksFile && /.config$/.test(name) && givenProperties(this.#around.fences, block, path);
      return text ? `cat > ${shellQuoted(path)} ${hereDocument(text.split("\n"))}` : [];
    });
  }

  #givenJson({ options, lacksFile, placeholders }: ListedCall, block: Fence, command: string): string[] {
    const [option = "", path = ""] = options.find(([name]) => takesJson(name)) ?? [];
    // `--execute` prints the previous assignment, which is not the one to verify.
    const isRewritten = this.#givenPaths.has(path) && options.every(([name]) => name !== "verify");
    const isWanted = path && (lacksFile || isRewritten) && placeholders.length === 0;
    const json = isWanted && givenJson(this.#around.fences, block, command, option);
    if (!json) return [];
    this.#givenPaths.add(path);
    return [`echo ${shellQuoted(json)} > ${shellQuoted(path)}`];
  }

  #limitOfVariable(name: string | undefined): Message | undefined {
    if (name === undefined || this.#around.hasLab) return undefined;
    return inBoth((language) => planMessages[language].unset(name));
  }

  #limitOfCall({ placeholders: [placeholder], unsetVariable, lacksFile, limit }: ListedCall): Message | undefined {
    if (placeholder) return inBoth((language) => planMessages[language].template(placeholder));

    const unset = this.#limitOfVariable(unsetVariable);
    if (unset) return unset;

    return lacksFile && this.#around.hasLab ? undefined : limit;
  }

  /** Undefined if some of the line can run, or if it is wrong. */
  #limitOf(entered: Entered, isForKafka: boolean, { calls, leftOut }: Commands): Message | undefined {
    const limits = entered.calls.filter(isKafkas).map((call) => this.#limitOfCall(call));
    if (limits.includes(undefined)) return undefined;

    const unset = this.#limitOfVariable(entered.unsetVariable);
    if (unset && isForKafka && limits.length === 0 && !entered.limit) return unset;

    // The rest of a loop with a syntax error would run without its head.
    const isLoop = /^\s*for \w+ in /.test(withoutShellPrompt(textOf(entered.lines)));
    if (entered.isInvalid && !entered.limit && !isForKafka && !isLoop && calls.length + leftOut.length > 0)
      return inBoth((language) => planMessages[language].notCommand);
    return limits[0] ?? (this.#around.hasLab && !entered.isInvalid ? undefined : entered.limit);
  }
}
