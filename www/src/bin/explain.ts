// `steplog explain`: prints a lesson's narration, and any mistakes in it.

import { explainCommand } from "../../pkg/steplog.js";
import { type Command, UsageError, oneOf } from "./command.js";
import { knobsOf, loadExperiment } from "./experiment.js";
import { parse } from "./options.js";
import { printOutput } from "./output.js";

export const explain: Command = {
  async execute(args) {
    const { values, positionals } = parse("explain", args);
    const [name] = positionals;
    if (name === undefined) throw new UsageError((say) => say.expectedExperiment("steplog explain acks-and-failover"));
    const { knob, all = false } = values;
    const knobs = knobsOf(knob);
    const lang = oneOf("--lang", values.lang, ["en", "zh"]);
    return printOutput(explainCommand(loadExperiment(name, lang).compiled, knobs, name, lang, all));
  },
};
