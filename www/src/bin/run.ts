// `steplog run`: simulates an experiment and checks its facts, or runs Java files.

import { parseDuration, runCommand } from "../../pkg/steplog.js";
import { loadEngine } from "../engine/node.js";
import { type Command, UsageError, integer, oneOf, seedOf } from "./command.js";
import { isChapter } from "./experiment-file.js";
import { knobsOf, loadExperiment } from "./experiment.js";
import { parse } from "./options.js";
import { printOutput } from "./output.js";
import { isJava, listingsIn, runJava } from "./run-java.js";

export const run: Command = {
  notes: `After an experiment, CHAPTER.md gives the listings that are its clients.

Exit status:
  0  every fault began, and every structural fact for these knob values holds
  1  a fact does not hold, a program failed or reached the time limit, or the run is incomplete
  2  the command line or the file is invalid
  3  the run mode cannot run this experiment; --real and --bootstrap need the native binary
A Java program exits with its own status, or with 0 if it gets Ctrl-C at --until [default: 10min].`,

  async execute(args) {
    const { values, positionals } = parse("run", args);
    const { until, "time-limit": timeLimit, full = false, json = false, brokers = "1", topic: topics = [] } = values;
    const untilUs = until === undefined ? undefined : microseconds("--until", until);
    const timeLimitUs = microseconds("--time-limit", timeLimit ?? "10min");
    const knobs = knobsOf(values.knob);
    const seed = seedOf(values.seed);
    const lang = oneOf("--lang", values.lang, ["en", "zh"]);
    const given = (options: string[]): string[] =>
      options.filter((option) => option in values).map((option) => `--${option}`);

    if (isJava(positionals[0] ?? "")) {
      const others = given(["knob", "full", "json", "time-limit"]);
      return runJava(positionals, {
        brokers: integer("--brokers", brokers, 0, 2 ** 31),
        topics,
        args: values.arg ?? [],
        seed,
        untilUs,
        lang,
        others,
      });
    }

    const [name, ...files] = positionals;
    const [forJava] = given(["brokers", "topic", "arg"]);
    if (positionals.some(isChapter)) {
      const { withJavaFiles } = await import("./chapter/run.js");
      return withJavaFiles(args, lang, (replaced) => run.execute(replaced));
    }

    const extra = files.find((path) => !isJava(path));
    if (extra !== undefined) throw new UsageError((say) => say.unexpectedArgument(extra));
    if (name === undefined) throw new UsageError((say) => say.expectedExperiment("steplog run hello"));
    if (forJava !== undefined) throw new UsageError((say) => say.forJavaFiles(forJava));

    const { compiled } = loadExperiment(name, lang, listingsIn(files, lang));
    return printOutput(runCommand(compiled, knobs, seed, untilUs, timeLimitUs, full, json, lang));
  },
};

function microseconds(option: string, text: string): number {
  loadEngine();
  const us = parseDuration(text);
  if (us === undefined) throw new UsageError((say) => say.expectedDuration(`${option} ${text}`));
  return us;
}
