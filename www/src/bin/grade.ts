// `steplog grade`: checks Java files against an exercise.

import { readdirSync } from "node:fs";
import { join } from "node:path";

import { type GradedFile, type GradedFiles, gradeCommand, isJavaFile } from "../../pkg/steplog.js";
import { messageOf } from "../error-message.js";
import type { Language } from "../messages/language.js";
import { type Command, UsageError, oneOf } from "./command.js";
import { readJava } from "./experiment-file.js";
import { knobsOf, loadExperiment } from "./experiment.js";
import { parse } from "./options.js";
import { printOutput } from "./output.js";

export const grade: Command = {
  async execute(args) {
    const { values, positionals } = parse("grade", args);
    const [[name, ...paths], { json = false, starter, solution = false }] = [positionals, values];
    if (name === undefined || name.endsWith(".java") || (paths.length === 0 && !starter && !solution))
      throw new UsageError((say) => say.expectedExerciseAndFile);
    const [knobs, lang] = [knobsOf(values.knob), oneOf("--lang", values.lang, ["en", "zh"])];
    const { compiled } = loadExperiment(name, lang);
    const files = paths.map((given): GradedFiles[number] => [
      given,
      javaFiles(given).map((path) => submission(path, lang)),
    ]);
    return printOutput(gradeCommand(compiled, knobs, files, solution, json, lang));
  },
};

/** Those below a folder, without hidden ones. Any other path is returned as it is, and so is a folder that cannot be read. */
function javaFiles(path: string): string[] {
  try {
    return readdirSync(path, { withFileTypes: true })
      .filter(({ name }) => !name.startsWith("."))
      .sort((one, other) => (one.name < other.name ? -1 : 1))
      .flatMap((entry) => {
        const inner = join(path, entry.name);
        return entry.isDirectory() ? javaFiles(inner) : isJavaFile(inner, false) ? [inner] : [];
      });
  } catch {
    return [path];
  }
}

function submission(path: string, language: Language): GradedFile {
  try {
    return [path, true, readJava(path, language)];
  } catch (error) {
    return [path, false, messageOf(error, language)];
  }
}
