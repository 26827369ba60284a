// `steplog check`: runs the code blocks of Markdown chapters without a browser.

import { type Command, oneOf } from "./command.js";
import { parse } from "./options.js";

export const check: Command = {
  notes: `Exit status:
  0  every block that can run has passed
  1  a block failed, or printed something other than the block that is marked as its output
  2  the command line or a chapter's markup is invalid, or no block can run
docs/embed/code-blocks.md has the markup.`,

  async execute(args) {
    const { values, positionals } = parse("check", args);
    const { marked = false, json = false } = values;
    const language = oneOf("--lang", values.lang, ["en", "zh"]);
    return (await import("./chapter/check.js")).checkChapters(positionals, { marked, json, language });
  },
};
