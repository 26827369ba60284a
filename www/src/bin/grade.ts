// `steplog grade`: checks Java files against an exercise.

import { isUtf8 } from "node:buffer";
import { lstatSync, readdirSync } from "node:fs";
import { join, sep } from "node:path";

import { type GradedFiles, type SubmittedFile, gradeCommand } from "../../pkg/steplog.js";
import { messageOf } from "../messages/error-message.js";
import type { Language } from "../messages/language.js";
import { type Command, UsageError, oneOf } from "./command.js";
import { readTextFile } from "./experiment-file.js";
import { knobsOf, loadExperiment } from "./experiment.js";
import { requireKind } from "./file-kind.js";
import { parse } from "./options.js";
import { printOutput } from "./output.js";

export const grade: Command = {
  async execute(args) {
    const { values, positionals } = parse("grade", args);
    const [name, ...paths] = positionals;
    const { json = false, starter, solution = false } = values;
    const hasPrograms = paths.length > 0 || starter || solution;
    if (name === undefined || /\.java$/i.test(name) || !hasPrograms)
      throw new UsageError((say) => say.expectedExerciseAndFile);

    const knobs = knobsOf(values.knob);
    const lang = oneOf("--lang", values.lang, ["en", "zh"]);
    const { compiled } = loadExperiment(name, lang);

    const files = paths.map((given): GradedFiles[number] => [given, submissions(given, Buffer.from(given), lang)]);
    return printOutput(gradeCommand(compiled, knobs, files, solution, json, lang));
  },
};

/**
 * The submissions at a path: every entry below it if it is a folder. A file, or a folder that cannot be listed, is read
 * as Java. `folder` is the path for display, and `bytes` is the same path for the system. They can differ, because a
 * ZIP file from Windows can leave names that are not UTF-8.
 */
function submissions(folder: string, bytes: Buffer, language: Language): SubmittedFile[] {
  let names;
  try {
    names = readdirSync(bytes, "buffer");
  } catch {
    return [read(folder, bytes, language)];
  }

  if (names.length === 0) return [{ path: folder, content: "emptyFolder" }];
  return names.sort(Buffer.compare).flatMap((name) => {
    const path = join(folder, String(name));
    const entry = Buffer.concat([bytes, Buffer.from(sep), name]);
    if (String(name).startsWith(".")) return { path, content: "hidden" };
    if (isFolder(entry)) return submissions(path, entry, language);
    return /\.java$/i.test(path) ? read(path, entry, language) : { path, content: "other" };
  });
}

function isFolder(path: Buffer): boolean {
  try {
    return lstatSync(path).isDirectory();
  } catch {
    // An entry that cannot be examined is treated as a file, so that it still gets its row in the results.
    return false;
  }
}

function read(path: string, bytes: Buffer, language: Language): SubmittedFile {
  try {
    requireKind(path, "java");
    return { path, content: { java: readTextFile(isUtf8(bytes) ? path : bytes) } };
  } catch (error) {
    return { path, content: { unreadable: messageOf(error, language) } };
  }
}
