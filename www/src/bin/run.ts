// `steplog run`: simulates an experiment and checks its facts, or runs Java files.

import { runCommand } from "../../pkg/steplog.js";
import { type Command, UsageError, integer, oneOf, parse, seedOf } from "./command.js";
import { EXPERIMENT_HELP, EXPERIMENT_OPTIONS, knobsOf, loadExperiment } from "./experiment.js";
import { printOutput } from "./output.js";
import { hasJavaFile, runJava } from "./run-java.js";

const UNIT_US: Record<string, number> = { us: 1, ms: 1e3, s: 1e6, min: 60e6, h: 3600e6 };

export const run: Command = {
  usage: `Usage: steplog run [OPTIONS] <NAME|FILE> [FILE.java]...

Arguments:
  <NAME|FILE>     A built-in experiment (see \`steplog list\`), or the path of an experiment file or a Java file
  [FILE.java]...  More Java files. Each file with a \`main\` is a process

Options:
${EXPERIMENT_HELP}
      --until <TIME>       Stop at this cluster time, e.g. 3.2s. If the programs have not finished, no fact is checked
      --time-limit <TIME>  Fail if the programs have not finished after this much cluster time [default: 10min]
      --brokers <N>        For Java files: the number of brokers [default: 1]
      --topic <NAME[:PARTITIONS[:REPLICAS]]>
                           For Java files: create this topic first. Can be repeated
      --full               Do not shorten long values and lists
      --json               Print the report as one JSON document
      --lang <en|zh>       The language of errors and warnings [default: en]

Exit status:
  0  every structural fact holds
  1  a fact does not hold, or a program failed or reached the time limit
  2  the command line or the file is invalid
  3  the run mode cannot run this experiment; --real and --bootstrap need the native binary
A Java program exits with its own status, or with 0 if it gets Ctrl-C at --until [default: 10min].`,

  async execute(args) {
    const { values, positionals } = parse(args, {
      options: {
        ...EXPERIMENT_OPTIONS,
        until: { type: "string" },
        "time-limit": { type: "string" },
        full: { type: "boolean" },
        json: { type: "boolean" },
        lang: { type: "string" },
        brokers: { type: "string" },
        topic: { type: "string", multiple: true },
      },
      native: ["real", "bootstrap", "on"],
      positionals: Infinity,
    });
    const { until, "time-limit": timeLimit, full = false, json = false, brokers = "1", topic: topics = [] } = values;
    if (until !== undefined && timeLimit !== undefined)
      throw new UsageError((say) => say.conflict("--until", "--time-limit"));
    const untilUs = until === undefined ? undefined : microseconds("--until", until);
    const timeLimitUs = microseconds("--time-limit", timeLimit ?? "10min");
    const [knobs, seed] = [knobsOf(values.knob), seedOf(values.seed)];
    const lang = oneOf("--lang", values.lang, ["en", "zh"]);
    const given = (options: string[]): string[] => options.flatMap((option) => (option in values ? `--${option}` : []));
    if (hasJavaFile(positionals)) {
      const others = given(["knob", "full", "json", "time-limit"]);
      return runJava(positionals, {
        brokers: integer("--brokers", brokers, 0, 2 ** 31),
        topics,
        seed,
        untilUs,
        lang,
        others,
      });
    }
    const [[name, extra], [forJava]] = [positionals, given(["brokers", "topic"])];
    if (extra !== undefined) throw new UsageError((say) => say.unexpectedArgument(extra));
    if (name === undefined) throw new UsageError((say) => say.expectedExperiment("steplog run hello"));
    if (forJava !== undefined) throw new UsageError((say) => say.forJavaFiles(forJava));
    const { compiled } = loadExperiment(name, lang);
    return printOutput(runCommand(compiled, knobs, seed, untilUs, timeLimitUs, full, json, lang));
  },
};

/** Unlike the engine's parser, this accepts any precision and size, as release 0.2.0 did. */
function microseconds(option: string, text: string): number {
  const [, amount, unit = ""] = /^(\d+(?:\.\d+)?) ?(us|ms|s|min|h)$/.exec(text) ?? [];
  if (!amount) throw new UsageError((say) => say.expectedDuration(`${option} ${text}`));
  return Math.round(Number(amount) * (UNIT_US[unit] ?? 1));
}
