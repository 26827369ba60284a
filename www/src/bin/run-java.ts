// `steplog run` for Java files. Standard output is only the programs'.

import { statSync, writeSync } from "node:fs";

import { checkJavaArguments, isJavaFile, runJavaCommand } from "../../pkg/steplog.js";
import { loadEngine } from "../engine/node.js";
import { messageOf } from "../error-message.js";
import type { Language } from "../messages/language.js";
import { UsageError } from "./command.js";
import { readJava } from "./experiment-file.js";
import { loadJava } from "./experiment.js";
import { printOutput } from "./output.js";

export interface JavaOptions {
  brokers: number;
  topics: string[];
  args: string[];
  seed: bigint | undefined;
  untilUs: number | undefined;
  lang: Language;
  /** The given options that only experiments have. */
  others: string[];
}

export function hasJavaFile(paths: string[]): boolean {
  loadEngine();
  return paths.some((path) => isJavaFile(path, statSync(path, { throwIfNoEntry: false })?.isDirectory() ?? false));
}

export function runJava(paths: string[], { seed, lang, others, ...cluster }: JavaOptions): number {
  try {
    checkJavaArguments(paths, others);
  } catch (error) {
    throw new UsageError((_, language) => messageOf(error, language));
  }
  loadJava();
  const files = paths.map((path): [string, string] => [path, readJava(path, lang)]);
  return printOutput(runJavaCommand({ files, ...cluster }, seed, lang, print));
}

/** The engine blocks the event loop, so a stream would hold all output until the end. It ignores a closed pipe. */
function print(text: string, isError: boolean): void {
  const bytes = Buffer.from(text);
  for (let written = 0; written < bytes.length;)
    try {
      written += writeSync(isError ? 2 : 1, bytes, written);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EAGAIN") return;
    }
}
