// The shell prompts in pasted text. The list is the engine's, and `crate/src/basics/sh/prompt.rs` describes it.

import LIST from "../../../crate/src/basics/sh/prompts.json";

export interface Prompted {
  prompt: string;
  command: string;
  /** A record or a line of output can begin in the same way, as `100% done` does. */
  isAmbiguous: boolean;
}

// A prompt may follow the name of a virtual environment, as in `(base) $`.
const PROMPTS = LIST.map(({ pattern, isAmbiguous = false }) => ({
  pattern: new RegExp(String.raw`^\s*(?:\([\w.-]+\) )?(?:${pattern})`),
  isAmbiguous,
}));

/** Splits a line such as `$ ls` into its prompt and its command. Returns undefined if the line has no prompt. */
export function splitAtPrompt(line: string): Prompted | undefined {
  for (const { pattern, isAmbiguous } of PROMPTS) {
    // A pattern's capture group is text that it had to match, but that belongs to the command.
    const [match, commandStart = ""] = pattern.exec(line) ?? [];
    if (match === undefined) continue;

    const end = match.length - commandStart.length;
    return { prompt: line.slice(0, end).trim(), command: line.slice(end).trimStart(), isAmbiguous };
  }
  return undefined;
}

/** What the console runs for this line. */
export const withoutShellPrompt = (line: string): string => splitAtPrompt(line)?.command ?? line;
