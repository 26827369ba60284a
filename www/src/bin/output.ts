// Prints and writes the results of commands.

import type { CommandOutput } from "../../pkg/steplog.js";
import { replaceFile } from "../files/replace-file.js";
import type { Language } from "../messages/language.js";
import { commandMessages } from "./messages.js";

/** Prints the output of a command that the engine has run, and returns its exit code. */
export function printOutput({ stdout, stderr, status }: CommandOutput): number {
  // `console` ignores a closed pipe, unlike a stream. It adds a line break, so the text's last one is removed.
  if (stdout) console.log(stdout.slice(0, -1));
  if (stderr) console.error(stderr.slice(0, -1));
  return status;
}

/** Writes a command's result, with its directory, and says so. */
export async function writeOutput(path: string, content: string | Buffer, language: Language): Promise<void> {
  await replaceFile(path, content);

  const bytes = Buffer.byteLength(content);
  const size = bytes < 1e6 ? `${Math.ceil(bytes / 1e3)} KB` : `${(bytes / 1e6).toFixed(1)} MB`;
  console.error(commandMessages[language].wrote(path, size));
}

/** Escapes the control characters with which a user's text could drive the terminal. */
export const printable = (text: string): string =>
  text.replace(/[^\P{Cc}\n\t]/gu, (control) => `\\u{${control.charCodeAt(0).toString(16)}}`);
