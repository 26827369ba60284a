// `steplog run` for Java files. Standard output is only the programs'.

import { statSync, writeSync } from "node:fs";

import { type ClientListing, checkJavaArguments, fileListings, isJavaFile, runJavaCommand } from "../../pkg/steplog.js";
import { loadEngine } from "../engine/node.js";
import type { Language } from "../messages/language.js";
import { asUsage } from "./command.js";
import { readTextFile } from "./experiment-file.js";
import { loadJava } from "./experiment.js";
import { printOutput, printable } from "./output.js";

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

export function isJava(path: string): boolean {
  loadEngine();
  return isJavaFile(path, statSync(path, { throwIfNoEntry: false })?.isDirectory() ?? false);
}

function readFiles(paths: string[]): [string, string][] {
  loadJava();
  return paths.map((path) => [path, readTextFile(path)]);
}

export function runJava(paths: string[], { seed, lang, others, ...cluster }: JavaOptions): number {
  asUsage(() => checkJavaArguments(paths, others));
  return printOutput(runJavaCommand({ files: readFiles(paths), ...cluster }, seed, lang, print));
}

/** Reads the Java files that follow an experiment, as the programs of its clients. */
export function listingsIn(paths: string[], language: Language): ClientListing[] {
  if (paths.length === 0) return [];
  const { listings, notes } = asUsage(() => fileListings(readFiles(paths)));
  for (const note of notes) console.error(`steplog: ${printable(note[language])}`);
  return listings;
}

/** Prints at once, and ignores a closed pipe. The engine blocks the event loop, so a stream would hold all output. */
function print(text: string, isError: boolean): void {
  const bytes = Buffer.from(text);
  let written = 0;
  while (written < bytes.length)
    try {
      written += writeSync(isError ? 2 : 1, bytes, written);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EAGAIN") return;
    }
}
