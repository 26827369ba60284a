// `steplog list`.

import { type Command, parse } from "./command.js";
import { readCatalog } from "./experiment.js";

export const list: Command = {
  usage: `Usage: steplog list`,

  async execute(args) {
    parse(args, { options: {}, native: ["json"] });
    const { experiments } = readCatalog();
    const width = Math.max(...experiments.map(({ name }) => name.length));
    const row = (name: string, title: string): string => `${name.padEnd(width)}   ${title}`;
    const rows = experiments.map(({ name, title }) => row(name, title.en));
    const rule = "─".repeat(Math.max(...rows.map(({ length }) => length)));
    console.log([row("name", "title"), rule, ...rows].join("\n"));
    return 0;
  },
};
