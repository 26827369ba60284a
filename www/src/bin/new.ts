// `steplog new`: writes a small lesson to start from, as the native command does.

import { writeFileSync } from "node:fs";

import en from "../../../crate/src/native/cli/new/en.toml";
import zh from "../../../crate/src/native/cli/new/zh.toml";
import { messageOf } from "../error-message.js";
import { type Command, UsageError, oneOf, parse } from "./command.js";

export const newCommand: Command = {
  usage: `Usage: steplog new [OPTIONS] <NAME>

Arguments:
  <NAME>  The lesson's name or path. The file is NAME.toml

Options:
      --lang <en|zh>  The language of its texts and comments [default: en]`,

  async execute(args) {
    const { values, positionals } = parse(args, { options: { lang: { type: "string" } }, positionals: 1 });
    const stem = positionals[0]?.replace(/\.toml$/, "") ?? "";
    if (/(^|[/\\])$/.test(stem)) throw new UsageError("expected the lesson's name, e.g. `steplog new my-lesson`");
    const path = `${stem}.toml`;
    const lesson = { en, zh }[oneOf("--lang", values.lang, ["en", "zh"])];
    try {
      writeFileSync(path, lesson, { flag: "wx" });
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "EEXIST")
        throw new UsageError(`${path} already exists: choose another name`);
      throw new Error(`cannot write ${path}: ${messageOf(error)}`, { cause: error });
    }
    console.log(`Wrote ${path}. To see it while you edit it: npx steplog lab --watch ${path}`);
    return 0;
  },
};
