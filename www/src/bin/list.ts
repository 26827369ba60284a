// `steplog list`: the built-in experiments, or those that match some words.

import { existsSync } from "node:fs";

import words from "../../../book/search.toml";
import { isPathQuery, listCommand } from "../../pkg/steplog.js";
import { loadEngine } from "../engine/node.js";
import { type Sources, readSources, readSummaries } from "./authoring-files.js";
import { type Command, oneOf } from "./command.js";
import { fileAt } from "./experiment-file.js";
import { loadExperiment, loadJava } from "./experiment.js";
import { parse } from "./options.js";
import { printOutput } from "./output.js";

/** Loads what compiling the built-in experiments needs, and returns their sources. The engine calls this on demand. */
function prepareCompiler(): Sources {
  loadJava();
  return readSources();
}

export const list: Command = {
  async execute(args) {
    const { values, positionals } = parse("list", args);
    const query = positionals.join(" ");
    const lang = oneOf("--lang", values.lang, ["en", "zh"]);

    loadEngine();
    const compiled = isPathQuery(query, existsSync(fileAt(query))) ? loadExperiment(query, lang).compiled : undefined;
    return printOutput(
      listCommand(readSummaries(), prepareCompiler, words, query, compiled, lang, process.stdout.isTTY),
    );
  },
};
