// `steplog grade`: checks a Java file against an exercise.

import { gradeCommand } from "../../pkg/steplog.js";
import { type Command, UsageError, oneOf } from "./command.js";
import { readExperiment } from "./experiment-file.js";
import { knobsOf, loadExperiment } from "./experiment.js";
import { parse } from "./options.js";
import { printOutput } from "./output.js";

export const grade: Command = {
  async execute(args) {
    const { values, positionals } = parse("grade", args);
    const [[name, path], { json = false, starter, solution = false }] = [positionals, values];
    if (name === undefined || name.endsWith(".java") || (path === undefined && !starter && !solution))
      throw new UsageError((say) => say.expectedExerciseAndFile);
    const [knobs, lang] = [knobsOf(values.knob), oneOf("--lang", values.lang, ["en", "zh"])];
    const { compiled } = loadExperiment(name, lang);
    const file = path === undefined ? [] : [path, readExperiment(path)];
    return printOutput(gradeCommand(compiled, knobs, file, solution, json, lang));
  },
};
