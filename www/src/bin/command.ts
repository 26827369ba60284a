// What the bin's commands share: their interface, the parsing of their arguments, and their errors.

import { parseArgs, type ParseArgsConfig } from "node:util";
import { closest, distance } from "fastest-levenshtein";

import { firstPort } from "../cluster/arguments.js";
import { messageOf } from "../error-message.js";

export interface Command {
  /** Its first line is the summary. */
  help: string;
  /** Resolves to the exit code. */
  execute(args: string[]): Promise<number>;
}

/** The command line or an input file is invalid. Exit code 2; any other error gives 1. */
export class UsageError extends Error {
  readonly exitCode: number = 2;
}

/** The request is valid, but this run mode does not support it. Exit code 3. */
export class UnsupportedError extends UsageError {
  override readonly exitCode = 3;
}

export const INSTALL_NATIVE =
  "Install it with Rust: `cargo install --locked --path CHECKOUT`, where CHECKOUT is a clone of steplog's repository.";

export function needsNative(what: string): UnsupportedError {
  return new UnsupportedError(`${what} needs the native steplog binary; this is the npm package.\n${INSTALL_NATIVE}`);
}

export function didYouMean(typed: string, names: readonly string[]): string {
  const nearest = closest(typed, names);
  return nearest && distance(typed, nearest) <= 1 + typed.length / 3 ? ` (did you mean \`${nearest}\`?)` : "";
}

type Options = NonNullable<ParseArgsConfig["options"]>;

/** `native` lists the options that only the native command has. */
export function parse<const T extends Options>(
  args: string[],
  { options, native = [], positionals = 0 }: { options: T; native?: string[]; positionals?: number },
): ReturnType<typeof parseArgs<{ options: T; allowPositionals: true }>> {
  for (const token of parseArgs({ args, options, strict: false, tokens: true }).tokens) {
    if (token.kind !== "option" || Object.hasOwn(options, token.name)) continue;
    if (native.includes(token.name)) throw needsNative(token.rawName);
    const known = Object.keys(options).map((name) => `--${name}`);
    throw new UsageError(`unknown option ${token.rawName}${didYouMean(token.rawName, known)}. See --help.`);
  }
  try {
    const parsed = parseArgs({ args, options, allowPositionals: true });
    const extra = parsed.positionals[positionals];
    if (extra !== undefined) throw new Error(`unexpected argument \`${extra}\`. See --help.`);
    return parsed;
  } catch (error) {
    throw new UsageError(messageOf(error));
  }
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
  throw new UsageError(`--seed ${text}: expected a whole number below 2^64`);
}

/** Reads the values of a repeated `--option NAME=VALUE`. */
export function pairs(option: string, texts: string[] = [], example: string): Record<string, string> {
  const found = new Map<string, string>();
  for (const text of texts) {
    const [, name, value = ""] = /^\s*([^=]+?)\s*=(.*)$/s.exec(text) ?? [];
    if (!name) throw new UsageError(`${option} ${text}: expected NAME=VALUE, e.g. ${example}`);
    if (found.has(name)) throw new UsageError(`${option} ${name} is given twice: choose one value`);
    found.set(name, value.trim());
  }
  return Object.fromEntries(found);
}
