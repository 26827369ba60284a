// What the bin's commands share: their interface, the parsing of their arguments, and their errors.

import { parseArgs, type ParseArgsConfig } from "node:util";
import { closest, distance } from "fastest-levenshtein";

import { firstPort } from "../cluster/arguments.js";
import { LocalizedError, messageOf } from "../error-message.js";
import type { Language } from "../messages/language.js";
import { type CommandMessages, commandMessages } from "./messages.js";

export interface Command {
  /** Its help, after the line from the table of commands. */
  usage: string;
  /** Resolves to the exit code. */
  execute(args: string[]): Promise<number>;
}

/** The command line or an input file is invalid. Exit code 2; any other error gives 1. */
export class UsageError extends LocalizedError {
  readonly exitCode: number = 2;

  /** A string is for the commands whose errors are only in English. */
  constructor(text: string | ((messages: CommandMessages, language: Language) => string), options?: ErrorOptions) {
    super((language) => (typeof text === "string" ? text : text(commandMessages[language], language)), options);
  }
}

/** The request is valid, but this run mode does not support it. Exit code 3. */
export class UnsupportedError extends UsageError {
  override readonly exitCode = 3;
}

export function needsNative(what: string): UnsupportedError {
  return new UnsupportedError((say) => `${say.needsNative(what)}\n${say.installNative}`);
}

export function didYouMean(typed: string, names: readonly string[], say = commandMessages.en): string {
  const nearest = closest(typed, names);
  return nearest && distance(typed, nearest) <= 1 + typed.length / 3 ? say.didYouMean(nearest) : "";
}

type Options = NonNullable<ParseArgsConfig["options"]>;

/** `native` lists the options that only the native command has. */
export function parse<const T extends Options>(
  args: string[],
  { options, native = [], positionals = 0 }: { options: T; native?: string[]; positionals?: number },
): ReturnType<typeof parseArgs<{ options: T; allowPositionals: true }>> {
  for (const token of parseArgs({ args, options, strict: false, tokens: true }).tokens) {
    if (token.kind !== "option") continue;
    const { name, rawName, value, inlineValue } = token;
    if (!Object.hasOwn(options, name)) {
      if (native.includes(name)) throw needsNative(rawName);
      const known = Object.keys(options).map((option) => `--${option}`);
      throw new UsageError((say) => say.unknownOption(rawName, didYouMean(rawName, known, say)));
    }
    // Node's parser rejects these too, but only in English.
    const takesValue = options[name]?.type === "string";
    if (!takesValue && value !== undefined) throw new UsageError((say) => say.takesNoValue(rawName));
    if (takesValue && (value === undefined || (!inlineValue && /^-./s.test(value))))
      throw new UsageError((say) => say.missingValue(`--${name}`));
  }
  const parsed = parseArgs({ args, options, allowPositionals: true });
  const extra = parsed.positionals[positionals];
  if (extra !== undefined) throw new UsageError((say) => say.unexpectedArgument(extra));
  return parsed;
}

export function integer(option: string, text: string, min: number, max: number): number {
  if (/^\d+$/.test(text) && Number(text) >= min && Number(text) <= max) return Number(text);
  throw new UsageError(`${option} ${text}: expected a whole number from ${min} to ${max}`);
}

/** The first choice is the default. */
export function oneOf<const T extends string>(option: string, text: string | undefined, choices: readonly T[]): T {
  const found = choices.find((choice) => text === undefined || choice === text);
  if (found) return found;
  throw new UsageError(`${option} ${text}: expected ${choices.slice(0, -1).join(", ")} or ${choices.at(-1)}`);
}

/** The first of `count` consecutive ports, or 0. */
export function portOf(text: string, count = 1, option = "--port"): number {
  if (!/^\d+$/.test(text)) throw new UsageError(`${option} ${text}: expected a whole number from 0 to 65535`);
  try {
    return firstPort(option, Number(text), count);
  } catch (error) {
    throw new UsageError(messageOf(error));
  }
}

export function seedOf(text: string | undefined): bigint | undefined {
  if (text === undefined) return undefined;
  if (/^\d+$/.test(text) && BigInt(text) < 2n ** 64n) return BigInt(text);
  throw new UsageError((say) => say.expectedSeed(text));
}

/** Reads the values of a repeated `--option NAME=VALUE`. */
export function pairs(option: string, texts: string[] = [], example: string): Record<string, string> {
  const found = new Map<string, string>();
  for (const text of texts) {
    const [, name, value = ""] = /^\s*([^=]+?)\s*=(.*)$/s.exec(text) ?? [];
    if (!name) throw new UsageError((say) => say.expectedPair(`${option} ${text}`, example));
    if (found.has(name)) throw new UsageError((say) => say.givenTwice(`${option} ${name}`));
    found.set(name, value.trim());
  }
  return Object.fromEntries(found);
}
