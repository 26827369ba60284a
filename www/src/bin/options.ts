// Parses a command's arguments by the table of options that the native binary uses too.
// crate/src/presentation/commands/mod.rs describes that table, and the fields of its entries.

import { parseArgs } from "node:util";

import TABLE from "../../../crate/src/presentation/commands/options.json";
import { UsageError, didYouMean, NeedsNative } from "./command.js";
import { hasNative } from "./native.js";

export interface Entry {
  name: string;
  value?: string;
  multiple?: boolean;
  default?: string;
  implied?: string;
  required?: boolean;
  conflicts?: string[];
  requires?: string;
  only?: string;
  help?: string;
  short?: string;
  values?: Record<string, string>;
}

type Entries = Record<string, Omit<Entry, "name">>;

// These types derive the result of `parse` from the table, so that each command's options are checked at compile time.
type Table = typeof TABLE;
export type CommandName = keyof Table["commands"];
/** The entries that the table has under one command. */
type Declared<C extends CommandName> = Table["commands"][C]["options"];
/** A command's entries, each merged with the common entry of the same name. */
type Options<C extends CommandName> = {
  [N in keyof Declared<C>]: Declared<C>[N] & (N extends keyof Table["common"] ? Table["common"][N] : unknown);
};
/** An option's value: a list if it can be repeated, a string if it takes a value, and otherwise a flag. */
type Value<E> = E extends { multiple: boolean } ? string[] : E extends { value: string } ? string : boolean;
type Given<O> = { [N in keyof O]?: Value<O[N]> };
/** The options that have a default, and so always have a value. */
type Defaults<O> = { [N in keyof O as O[N] extends { default: string } ? N : never]: Value<O[N]> };

interface Parsed<O> {
  /** The options on the command line, in their order. */
  given: Given<O>;
  /** The given options, and the defaults of the others. */
  values: Given<O> & Defaults<O>;
  positionals: string[];
}

export const isInNpm = ({ only }: Entry): boolean => only !== "native";

/** Whether this package has the entry, or can pass it on to the native binary. */
export const isAvailable = (entry: Entry): boolean => isInNpm(entry) || hasNative();

export function entriesOf(command: CommandName, kind: "arguments" | "options"): Entry[] {
  const common: Entries = TABLE.common;
  const ofCommand: Entries = TABLE.commands[command][kind];
  return Object.entries(ofCommand).map(([name, entry]) => ({ name, ...common[name], ...entry }));
}

/**
 * Parses and validates a command's arguments. `surplus` makes the error for a positional argument too many.
 * A missing one is not an error here, because each command reports that itself, with an example.
 */
export function parse<C extends CommandName>(
  command: C,
  args: string[],
  surplus = (argument: string) => new UsageError((say) => say.unexpectedArgument(argument)),
): Parsed<Options<C>> {
  const options = entriesOf(command, "options");
  const parameters = entriesOf(command, "arguments").filter(isInNpm);
  const { values: given, positionals } = read(withImpliedValues(args, options), options);
  const extra = positionals[parameters.length];
  if (extra !== undefined && !parameters.at(-1)?.multiple) throw surplus(extra);

  // How the user has written an option or a positional argument. Undefined if it is not given.
  const asGiven = (name: string): string | undefined =>
    name in given ? `--${name}` : positionals[parameters.findIndex((parameter) => parameter.name === name)];
  for (const { name, conflicts = [], requires } of options.filter(({ name }) => name in given)) {
    const other = conflicts.map(asGiven).find((text) => text !== undefined);
    if (other !== undefined) throw new UsageError((say) => say.conflict(`--${name}`, other));
    if (requires && asGiven(requires) === undefined)
      throw new UsageError((say) => say.requires(`--${name}`, `--${requires}`));
  }

  const defaults: Record<string, string | string[]> = {};
  for (const { name, default: value, multiple } of options) {
    if (value !== undefined) defaults[name] = multiple ? [value] : value;
  }
  return { given, values: { ...defaults, ...given }, positionals } as Parsed<Options<C>>;
}

/** Writes out the value of each option that is given without its optional one. Node's parser has no optional values. */
function withImpliedValues(args: string[], options: Entry[]): string[] {
  return args.map((arg, index) => {
    const implied = options.find(({ name }) => arg === `--${name}`)?.implied;
    const next = args[index + 1];
    const lacksValue = next === undefined || next.startsWith("--");
    return implied !== undefined && lacksValue ? `${arg}=${implied}` : arg;
  });
}

/** Splits the arguments into options and positional ones. Throws for an unknown option, or a wrong or missing value. */
function read(args: string[], entries: Entry[]): { values: object; positionals: string[] } {
  const options = Object.fromEntries(
    entries.map(({ name, value, multiple = false, short }) => [
      name,
      { type: value ? "string" : "boolean", multiple, ...(short && { short }) } as const,
    ]),
  );

  // Node's strict mode would reject the same mistakes as the loop below, but only with English messages.
  const parsed = parseArgs({ args, options, strict: false, tokens: true });
  for (const token of parsed.tokens) {
    if (token.kind !== "option") continue;

    const { name, rawName, value, inlineValue } = token;
    const entry = entries.find((known) => known.name === name);
    if (!entry) {
      const known = entries.filter(isAvailable).map((option) => `--${option.name}`);
      throw new UsageError((say) => say.unknownOption(rawName, didYouMean(rawName, known, say)));
    }

    if (!isInNpm(entry)) throw new NeedsNative(rawName);
    if (!entry.value && value !== undefined) throw new UsageError((say) => say.takesNoValue(rawName));
    // In `--seed --json`, Node's parser takes the next option as the value.
    const lacksValue = value === undefined || (!inlineValue && /^-./s.test(value));
    if (entry.value && lacksValue) throw new UsageError((say) => say.missingValue(`--${name}`));
  }
  return parsed;
}
