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
  const term = [short ? `-${short}, ` : "    ", `--${name}`, value && (implied ? ` [${value}]` : ` <${value}>`)];
  const description = [
    requires && `With --${requires}: `,
    help,
    multiple ? ". Can be repeated" : "",
    entry.default && ` [default: ${entry.default}]`,
  ];
  return [
    [term.join(""), description.join("")],
    ...Object.entries(values).map(([choice, about]): Row => [" ".repeat(8) + choice, about]),
  ];
}

function section(title: string, rows: Row[]): string | undefined {
  if (rows.length === 0) return undefined;
  const indent = 4 + Math.max(...rows.map(([term]) => term.length));
  const line = new RegExp(`\\S.{0,${LINE_COLUMNS - indent - 1}}(?<!default:)(?= |$)`, "g");
  const wrapped = (text: string): string => (text.match(line) ?? []).join(`\n${" ".repeat(indent)}`);
  return [`${title}:`, ...rows.map(([term, description]) => `  ${term}`.padEnd(indent) + wrapped(description))].join(
    "\n",
  );
}
