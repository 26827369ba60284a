// `steplog explain`: a lesson's narration on the terminal, and the mistakes in it.

import { explainCommand } from "../../pkg/steplog.js";
import { type Command, UsageError, oneOf, parse } from "./command.js";
import { EXPERIMENT_OPTIONS, KNOB_HELP, knobsOf, loadExperiment } from "./experiment.js";
import { printOutput } from "./output.js";

export const explain: Command = {
  usage: `Usage: steplog explain [OPTIONS] <NAME|FILE>

Arguments:
  <NAME|FILE>  A built-in experiment (see \`steplog list\`), or the path of an experiment file

Options:
${KNOB_HELP}
      --lang <en|zh>       The language of the lesson's text, and of errors [default: en]
      --all                Check every combination of knob values`,

  async execute(args) {
    const { values, positionals } = parse(args, {
      options: { knob: EXPERIMENT_OPTIONS.knob, lang: { type: "string" }, all: { type: "boolean" } },
      positionals: 1,
    });
    const [name] = positionals;
    if (name === undefined) throw new UsageError((say) => say.expectedExperiment("steplog explain acks-and-failover"));
    const { knob, all = false } = values;
    if (all && knob) throw new UsageError((say) => say.conflict("--all", "--knob"));
    const [knobs, lang] = [knobsOf(knob), oneOf("--lang", values.lang, ["en", "zh"])];
    return printOutput(explainCommand(loadExperiment(name, lang).compiled, knobs, name, lang, all));
  },
};
