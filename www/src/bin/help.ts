// A command's help, from the table of options.

import type { Command } from "./command.js";
import { type CommandName, type Entry, entriesOf, isInNpm } from "./options.js";

const LINE_COLUMNS = 120;

type Row = [term: string, description: string];

export function helpOf(name: CommandName, { usageSuffix, notes }: Command): string {
  const parameters = entriesOf(name, "arguments").filter(isInNpm).map(argumentRow);
  const options = entriesOf(name, "options").filter(isInNpm).flatMap(optionRows);
  const usage = [`Usage: steplog ${name} [OPTIONS]`, ...parameters.map(([term]) => term), usageSuffix];

  return [usage.join(" ").trim(), section("Arguments", parameters), section("Options", options), notes]
    .filter(Boolean)
    .join("\n\n");
}

function argumentRow({ value, required, multiple, help = "" }: Entry): Row {
  return [(required ? `<${value}>` : `[${value}]`) + (multiple ? "..." : ""), help];
}

function optionRows({ name, short, value, implied, requires, help, multiple, values = {}, ...entry }: Entry): Row[] {
  let term = short ? `-${short}, --${name}` : `    --${name}`;
  if (value) term += implied ? ` [${value}]` : ` <${value}>`;

  let description = help ?? "";
  if (requires) description = `With --${requires}: ${description}`;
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
