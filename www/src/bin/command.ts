// What all subcommands share: their interface, their errors with exit codes, and the parsers of option values.

import { closest, distance } from "fastest-levenshtein";

import { firstPort } from "../cluster/arguments.js";
import { LocalizedError, messageOf } from "../messages/error-message.js";
import type { Language } from "../messages/language.js";
import { type CommandMessages, commandMessages } from "./messages.js";
import { NATIVE_PACKAGE, ownVersion } from "./native.js";

export interface Command {
  /** Text for the end of the usage line, after the arguments from the table of options. */
  usageSuffix?: string;
  /** Text for the end of the command's help. */
  notes?: string;
  /** Text that follows the notes if the native binary is installed. */
  nativeNotes?: string;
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

/** Turns the errors of a call that throws only because of the user's input into usage errors. */
export function asUsage<T>(call: () => T): T {
  try {
    return call();
  } catch (cause) {
    throw new UsageError((_, language) => messageOf(cause, language), { cause });
  }
}

/** The request is valid, but this run mode does not support it. Exit code 3. */
export class UnsupportedError extends UsageError {
  override readonly exitCode = 3;
}

/** The command needs the native binary. main.ts catches this, and passes the command on if that binary is installed. */
export class NeedsNative extends UnsupportedError {
  /** The part of the command line that needs it. */
  readonly what: string;

  constructor(what: string) {
    super((say) => `${say.needsNative(what)}\n${installNative(say)}`);
    this.what = what;
  }
}

export const installNative = (say: CommandMessages): string =>
  `${say.installNative(`${NATIVE_PACKAGE}-${ownVersion()}.tgz`)}\n${say.orWithCargo}`;

/**
 * Suggests the name that is closest to `typed`. Empty if even that differs in more than about a third of its letters.
 */
export function didYouMean(typed: string, names: readonly string[], say = commandMessages.en): string {
  const nearest = closest(typed, names);
  const letterCount = typed.replace(/^-+/, "").length;
  return nearest && distance(typed, nearest) <= 1 + letterCount / 3 ? say.didYouMean(nearest) : "";
}

export function integer(option: string, text: string, min: number, max: number): number {
  if (/^\d+$/.test(text) && Number(text) >= min && Number(text) <= max) return Number(text);
  throw new UsageError(`${option} ${text}: expected a whole number from ${min} to ${max}`);
}

/** Returns the choice that `text` names, or the first choice if the option is not given. Throws for any other text. */
export function oneOf<const T extends string>(option: string, text: string | undefined, choices: readonly T[]): T {
  const found = choices.find((choice) => text === undefined || choice === text);
  if (found) return found;
  throw new UsageError(`${option} ${text}: expected ${choices.slice(0, -1).join(", ")} or ${choices.at(-1)}`);
}

/** Parses the first of `count` consecutive ports. 0 means that the system chooses free ones. */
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

/** Reads the values of a repeated `--option NAME=VALUE`, in order. */
export function pairs(option: string, texts: string[] = [], example: string): [name: string, value: string][] {
  return texts.map((text) => {
    const [, name, value = ""] = /^\s*([^=]+?)\s*=(.*)$/s.exec(text) ?? [];
    if (!name) throw new UsageError((say) => say.expectedPair(`${option} ${text}`, example));
    return [name, value.trim()];
  });
}
