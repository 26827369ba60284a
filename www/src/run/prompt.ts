// The shell prompts in pasted text. The list is the engine's, and `crate/src/sh/prompt.rs` describes it.

import LIST from "../../../crate/src/sh/prompts.json";

export interface Prompted {
  prompt: string;
  command: string;
  /** A record or a line of output can begin in the same way, as `100% done` does. */
  isAmbiguous: boolean;
}

const PROMPTS = LIST.map(({ pattern, isAmbiguous = false }) => ({
  pattern: new RegExp(String.raw`^\s*(?:\([\w.-]+\) )?(?:${pattern})`),
  isAmbiguous,
}));

/** Undefined if the line has no prompt. */
export function splitAtPrompt(line: string): Prompted | undefined {
  for (const { pattern, isAmbiguous } of PROMPTS) {
    const [match, after = ""] = pattern.exec(line) ?? [];
    if (match === undefined) continue;

    const end = match.length - after.length;
    return { prompt: line.slice(0, end).trim(), command: line.slice(end).trimStart(), isAmbiguous };
  }
  return undefined;
}

/** What the console runs for this line. */
export const withoutShellPrompt = (line: string): string => splitAtPrompt(line)?.command ?? line;
