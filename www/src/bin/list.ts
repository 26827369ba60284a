// `steplog list`: the built-in experiments, or those that match some words.

import { existsSync } from "node:fs";

import words from "../../../book/search.toml";
import { isPathQuery, listCommand } from "../../pkg/steplog.js";
import { loadEngine } from "../engine/node.js";
import { readSources } from "./authoring-files.js";
import { type Command, oneOf, parse } from "./command.js";
import { fileAt } from "./experiment-file.js";
import { loadExperiment, loadJava } from "./experiment.js";
import { printOutput } from "./output.js";

export const list: Command = {
  usage: `Usage: steplog list [OPTIONS] [WORDS]...

Arguments:
  [WORDS]...  Words to search for, in English or Chinese. An experiment's name or path lists only that one

Options:
      --lang <en|zh>  The language of titles and messages [default: en]`,

  async execute(args) {
    const options = { lang: { type: "string" } } as const;
    const { values, positionals } = parse(args, { options, native: ["json", "knob"], positionals: Infinity });
    const [query, lang] = [positionals.join(" "), oneOf("--lang", values.lang, ["en", "zh"])];
    loadEngine();
    loadJava();
    const compiled = isPathQuery(query, existsSync(fileAt(query))) ? loadExperiment(query, lang).compiled : undefined;
    return printOutput(listCommand(readSources(), words, query, compiled, lang, process.stdout.isTTY));
  },
};
