// The help, from the tables of commands and options. It includes those of the native binary, if that is installed.

import COMMANDS from "../../../crate/src/presentation/commands/commands.json";
import { type Command, installNative } from "./command.js";
import { commandMessages } from "./messages.js";
import { hasNative } from "./native.js";
import { type CommandName, type Entry, entriesOf, isAvailable, isInNpm } from "./options.js";

const LINE_COLUMNS = 120;

type Row = [term: string, description: string];

const GLOBAL_OPTIONS: Row[] = [
  ["-h, --help", "Print help, also after a command"],
  ["-V, --version", "Print version"],
];

const NATIVE_SUMMARY = `The native binary also keeps data in files, runs real processes, and has Kafka's command-line tools.
Once it is installed, this command has those too.`;

/** The commands of this package, and those that only the native binary has. */
const OWN_COMMANDS = COMMANDS.filter(({ builds }) => builds.includes("npm")).map(commandRow);
const NATIVE_COMMANDS = COMMANDS.filter(({ builds }) => !builds.includes("npm")).map(commandRow);

function commandRow({ name, about, npmAbout = about }: (typeof COMMANDS)[number]): Row {
  return [name, npmAbout];
}

/** The help of `steplog` itself. */
export function overview(): string {
  const build = hasNative() ? "with the native binary" : "which runs on WebAssembly";
  const nativePart = hasNative()
    ? section("Commands of the native binary", NATIVE_COMMANDS)
    : `${NATIVE_SUMMARY}\n${installNative(commandMessages.en)}`;

  const paragraphs = [
    `A Kafka you can step through (the npm package, ${build})`,
    "Usage: steplog <COMMAND>",
    section("Commands", OWN_COMMANDS),
    section("Options", GLOBAL_OPTIONS),
    nativePart,
  ];
  return paragraphs.join("\n\n");
}

export function helpOf(name: CommandName, { usageSuffix, notes, nativeNotes }: Command): string {
  const parameters = entriesOf(name, "arguments").filter(isAvailable);
  const options = entriesOf(name, "options").filter(isAvailable);
  const usage = [`Usage: steplog ${name} [OPTIONS]`, ...parameters.map(placeholderOf), usageSuffix];

  const rowsOf = (option: Entry): Row[] => optionRows(option, options);
  const isNative = (entry: Entry): boolean => !isInNpm(entry);
  const nativeRows = [...parameters.filter(isNative).map(argumentRow), ...options.filter(isNative).flatMap(rowsOf)];

  const paragraphs = [
    new Map(OWN_COMMANDS).get(name),
    usage.join(" ").trim(),
    section("Arguments", parameters.filter(isInNpm).map(argumentRow)),
    section("Options", options.filter(isInNpm).flatMap(rowsOf)),
    section("With any of these, the native binary runs the command", nativeRows),
    notes,
    hasNative() ? nativeNotes : undefined,
  ];
  return paragraphs.filter(Boolean).join("\n\n");
}

function placeholderOf({ value, required, multiple }: Entry): string {
  return (required ? `<${value}>` : `[${value}]`) + (multiple ? "..." : "");
}

const argumentRow = (entry: Entry): Row => [placeholderOf(entry), entry.help ?? ""];

/** `options` are all options of the command. */
function optionRows(entry: Entry, options: Entry[]): Row[] {
  const { name, short, value, implied, requires, help, multiple, values = {} } = entry;
  let term = short ? `-${short}, --${name}` : `    --${name}`;
  if (value) term += implied ? ` [${value}]` : ` <${value}>`;

  let description = help ?? "";
  if (requires && options.some((option) => option.name === requires))
    description = `With --${requires}: ${description}`;
  if (multiple) description += ". Can be repeated";
  if (entry.default) description += ` [default: ${entry.default}]`;

  const choices = Object.entries(values).map(([choice, about]): Row => [" ".repeat(8) + choice, about]);
  return [[term, description], ...choices];
}

function section(title: string, rows: Row[]): string | undefined {
  if (rows.length === 0) return undefined;

  const indent = 4 + Math.max(...rows.map(([term]) => term.length));
  // Matches as many words as fit into a line. It never breaks between `default:` and its value.
  const line = new RegExp(`\\S.{0,${LINE_COLUMNS - indent - 1}}(?<!default:)(?= |$)`, "g");
  const wrapped = (text: string): string => (text.match(line) ?? []).join(`\n${" ".repeat(indent)}`);

  const lines = rows.map(([term, description]) => `  ${term}`.padEnd(indent) + wrapped(description));
  return [`${title}:`, ...lines].join("\n");
}
