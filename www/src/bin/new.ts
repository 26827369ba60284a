// `steplog new`: writes a lesson to start from, as the native command does.

import { mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";

import en from "../../../crate/src/native/cli/new/en.toml";
import zh from "../../../crate/src/native/cli/new/zh.toml";
import * as engine from "../../pkg/steplog.js";
import { loadEngine } from "../engine/node.js";
import { readSchema, readSources } from "./authoring-files.js";
import { type Command, oneOf, parse } from "./command.js";
import { loadJava } from "./experiment.js";
import { printOutput } from "./output.js";

export const newCommand: Command = {
  usage: `Usage: steplog new [OPTIONS] <NAME>

Arguments:
  <NAME>  The lesson's name or path. The file is NAME.toml

Options:
      --from <LESSON>  Copy this built-in lesson (see \`steplog list\`), with its narration in both languages
      --lang <en|zh>   The language of messages, and without --from, of the lesson [default: en]`,

  async execute(args) {
    const options = { from: { type: "string" }, lang: { type: "string" } } as const;
    const { values, positionals } = parse(args, { options, positionals: 1 });
    const [name = ""] = positionals;
    const lang = oneOf("--lang", values.lang, ["en", "zh"]);
    loadEngine();
    loadJava();
    return printOutput(
      engine.newCommand(readSources(), name, values.from, lang, { en, zh }[lang], readSchema(), create),
    );
  },
};

/** If the file exists, returns its text instead, or an empty one. */
function create(path: string, text: string): string | undefined {
  mkdirSync(dirname(path), { recursive: true });
  try {
    writeFileSync(path, text, { flag: "wx" });
    return undefined;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
    return statSync(path, { throwIfNoEntry: false })?.isFile() ? readFileSync(path, "utf8") : "";
  }
}
