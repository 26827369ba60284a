// `steplog list`.

import { type Command, parse } from "./command.js";
import { readCatalog } from "./experiment.js";
import { table } from "./table.js";

export const list: Command = {
  help: `List the built-in experiments

Usage: steplog list`,

  async execute(args) {
    parse(args, { options: {}, native: ["json"] });
    console.log(table([["name", "title"], ...readCatalog().experiments.map(({ name, title }) => [name, title.en])]));
    return 0;
  },
};
