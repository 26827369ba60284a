// `steplog new`: writes a lesson to start from, as the native command does.

import { closeSync, mkdirSync, openSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";

import en from "../../../crate/src/native/cli/new/en.toml";
import zh from "../../../crate/src/native/cli/new/zh.toml";
import * as engine from "../../pkg/steplog.js";
import { loadEngine } from "../engine/node.js";
import { readSchema, readSources } from "./authoring-files.js";
import { type Command, oneOf } from "./command.js";
import { loadJava } from "./experiment.js";
import { parse } from "./options.js";
import { printOutput } from "./output.js";

export const newCommand: Command = {
  async execute(args) {
    const { values, positionals } = parse("new", args);
    const [name = ""] = positionals;
    const lang = oneOf("--lang", values.lang, ["en", "zh"]);
    loadEngine();
    loadJava();
    return printOutput(
      engine.newCommand(readSources(), name, values.from, lang, { en, zh }[lang], readSchema(), create),
    );
  },
};

/**
 * Creates a file for the engine, and returns undefined. It never overwrites: if the path exists, it returns the text of
 * that file instead, or "" if the path is not a regular file.
 */
function create(path: string, text: string): string | undefined {
  mkdirSync(dirname(path), { recursive: true });

  let file;
  try {
    file = openSync(path, "wx");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
    return statSync(path, { throwIfNoEntry: false })?.isFile() ? readFileSync(path, "utf8") : "";
  }

  try {
    writeFileSync(file, text);
    return undefined;
  } catch (error) {
    // Remove the partial file. The next attempt would otherwise assume that the author has written it.
    rmSync(path);
    throw error;
  } finally {
    closeSync(file);
  }
}
