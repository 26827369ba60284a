// `steplog check`: runs the code blocks of Markdown chapters without a browser.

import { isFolder } from "./chapter/folder.js";
import { type Command, oneOf } from "./command.js";
import { requireKind } from "./file-kind.js";
import { parse } from "./options.js";

export const check: Command = {
  notes: `Exit status:
  0  every block that was checked has passed
  1  a block, a lab or a link failed, or with --strict, a Kafka block was not checked
  2  the command line or a chapter's markup is invalid, or nothing was checked
  3  with --real: the native package is missing, or a block runs only in the simulator
docs/reference/chapters.md says what fails, and docs/embed/real.md what --real does.`,

  async execute(args) {
    const { values, positionals } = parse("check", args);
    const { marked = false, strict = false, real = false, fix = false, update = false, json = false } = values;
    const language = oneOf("--lang", values.lang, ["en", "zh"]);
    for (const path of positionals) if (!isFolder(path)) requireKind(path, "chapter");

    return (await import("./chapter/check.js")).checkChapters(positionals, {
      marked,
      strict,
      real,
      fix,
      update,
      json,
      language,
    });
  },
};
