// `steplog grade`: checks a Java file against an exercise.

import { gradeCommand } from "../../pkg/steplog.js";
import { type Command, UsageError, oneOf, parse } from "./command.js";
import { readExperiment } from "./experiment-file.js";
import { EXPERIMENT_OPTIONS, KNOB_HELP, knobsOf, loadExperiment } from "./experiment.js";
import { printOutput } from "./output.js";

const FLAG = { type: "boolean" } as const;

export const grade: Command = {
  usage: `Usage: steplog grade [OPTIONS] <EXERCISE> [FILE]

Arguments:
  <EXERCISE>  A built-in exercise (see \`steplog list exercise\`), or the path of an experiment file
  [FILE]      The Java that replaces the exercise's starter

Options:
${KNOB_HELP}
      --json               Print the verdict as JSON
      --starter            Print the task and the starter instead
      --solution           Print the explained solution instead
      --lang <en|zh>       The language of the verdict, and of errors [default: en]`,

  async execute(args) {
    const { values, positionals } = parse(args, {
      options: { knob: EXPERIMENT_OPTIONS.knob, lang: { type: "string" }, json: FLAG, starter: FLAG, solution: FLAG },
      positionals: 2,
    });
    const [[name, path], { json = false, starter, solution = false }] = [positionals, values];
    const given = [starter && "--starter", solution && "--solution", path ?? (json && "--json")];
    const [one, other] = given.filter((argument) => typeof argument === "string");
    if (one !== undefined && other !== undefined) throw new UsageError((say) => say.conflict(one, other));
    if (name === undefined || name.endsWith(".java") || (path === undefined && !starter && !solution))
      throw new UsageError((say) => say.expectedExerciseAndFile);
    const [knobs, lang] = [knobsOf(values.knob), oneOf("--lang", values.lang, ["en", "zh"])];
    const { compiled } = loadExperiment(name, lang);
    const file = path === undefined ? [] : [path, readExperiment(path)];
    return printOutput(gradeCommand(compiled, knobs, file, solution, json, lang));
  },
};
