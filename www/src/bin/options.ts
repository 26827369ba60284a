// Parses a command's arguments by the table of options, which crate/src/commands/mod.rs describes.

import { parseArgs } from "node:util";

import TABLE from "../../../crate/src/commands/options.json";
import { UsageError, didYouMean, NeedsNative } from "./command.js";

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
type Table = typeof TABLE;
export type CommandName = keyof Table["commands"];
type Own<C extends CommandName> = Table["commands"][C]["options"];
type Options<C extends CommandName> = {
  [N in keyof Own<C>]: Own<C>[N] & (N extends keyof Table["common"] ? Table["common"][N] : unknown);
};
type Value<E> = E extends { multiple: boolean } ? string[] : E extends { value: string } ? string : boolean;
type Given<O> = { [N in keyof O]?: Value<O[N]> };
type Defaults<O> = { [N in keyof O as O[N] extends { default: string } ? N : never]: Value<O[N]> };

interface Parsed<O> {
  /** The options on the command line, in their order. */
  given: Given<O>;
  values: Given<O> & Defaults<O>;
  positionals: string[];
}

export const isInNpm = ({ only }: Entry): boolean => only !== "native";

export function entriesOf(command: CommandName, kind: "arguments" | "options"): Entry[] {
  const common: Entries = TABLE.common;
  const ofCommand: Entries = TABLE.commands[command][kind];
  return Object.entries(ofCommand).map(([name, entry]) => ({ name, ...common[name], ...entry }));
}

/** A command reports a missing argument itself, with an example. `surplus` is the error for one too many. */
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

function read(args: string[], entries: Entry[]): { values: object; positionals: string[] } {
  const options = Object.fromEntries(
    entries.map(({ name, value, multiple = false, short }) => [
      name,
      { type: value ? "string" : "boolean", multiple, ...(short && { short }) } as const,
    ]),
  );

  // A strict parser would reject the same, but only in English.
  const parsed = parseArgs({ args, options, strict: false, tokens: true });
  for (const token of parsed.tokens) {
    if (token.kind !== "option") continue;

    const { name, rawName, value, inlineValue } = token;
    const entry = entries.find((known) => known.name === name);
    if (!entry) {
      const known = entries.filter(isInNpm).map((option) => `--${option.name}`);
      throw new UsageError((say) => say.unknownOption(rawName, didYouMean(rawName, known, say)));
    }

    if (!isInNpm(entry)) throw new NeedsNative(rawName);
    if (!entry.value && value !== undefined) throw new UsageError((say) => say.takesNoValue(rawName));
    const lacksValue = value === undefined || (!inlineValue && /^-./s.test(value));
    if (entry.value && lacksValue) throw new UsageError((say) => say.missingValue(`--${name}`));
  }
  return parsed;
}
