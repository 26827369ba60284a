// `steplog sweep`: its options, signals and exit code.

import { existsSync, statSync } from "node:fs";

import { BROKERS_HELP, CLUSTER_HELP, CLUSTER_OPTIONS, clusterOptions } from "../cluster-options.js";
import { type Command, UsageError, integer, parse } from "../command.js";
import { interrupted } from "../interrupted.js";
import { type Sweep, runSweep } from "./runs.js";

const DEFAULTS = { runs: "30", timeout: "60", reports: "steplog-sweep" };
const RUNS_MAX = 1_000_000;
const TIMEOUT_SECONDS_MAX = 86_400;
/** As a shell reports Ctrl-C. */
const INTERRUPTED = 130;
/** Those that end a process, and that Node can catch safely. A system ignores the names that it lacks. */
const SIGNALS = "INT TERM HUP QUIT BREAK ABRT ALRM VTALRM PROF USR1 USR2 XCPU XFSZ TRAP SYS IO PWR STKFLT".split(" ");

export const sweep: Command = {
  usage: `Usage: steplog sweep [OPTIONS] -- <COMMAND>...

Each run has a fresh cluster, whose addresses are in KAFKA_BOOTSTRAP_SERVERS. The first run has no fault, and must succeed.

Options:
      --runs <N>                            The most runs with a fault [default: ${DEFAULTS.runs}]
      --timeout <SECONDS>                   End a run after this time, and count it as failed [default: ${DEFAULTS.timeout}]
      --api <NAME>                          Fail only requests of this API, e.g. Produce. Can be repeated
      --reports <DIR>                       Where to save reports, which contain record values [default: ${DEFAULTS.reports}]
${BROKERS_HELP}
${CLUSTER_HELP}

It prints each fault that causes a finding or makes the command fail, and then exits with 1. So does an incomplete sweep.`,

  async execute(args) {
    const options = optionsOf(args);
    const stop = new AbortController();
    void interrupted().then(() => stop.abort());
    // The command does not get the terminal's signals, so even a second Ctrl-C must wait until it has been ended.
    for (const signal of SIGNALS) process.on(`SIG${signal}`, () => stop.abort());
    try {
      return (await runSweep({ ...options, signal: stop.signal })) ? 0 : 1;
    } catch (error) {
      if (!stop.signal.aborted) throw error;
      console.error("Interrupted.");
      return INTERRUPTED;
    }
  },
};

function optionsOf(args: string[]): Omit<Sweep, "signal"> {
  const end = args.indexOf("--");
  if (end === -1 || !args[end + 1])
    throw new UsageError("expected -- and then a command, e.g. steplog sweep -- node producer.js");
  const { values } = parse(args.slice(0, end), {
    options: {
      ...CLUSTER_OPTIONS,
      brokers: { type: "string" },
      runs: { type: "string" },
      timeout: { type: "string" },
      api: { type: "string", multiple: true },
      reports: { type: "string" },
    },
  });
  const { runs, timeout, reports, api = [] } = { ...DEFAULTS, ...values };
  if (existsSync(reports) && !statSync(reports).isDirectory())
    throw new UsageError(`--reports ${reports}: it is not a directory`);
  return {
    command: args.slice(end + 1),
    cluster: clusterOptions(values),
    apis: api,
    runsMax: integer("--runs", runs, 1, RUNS_MAX),
    timeoutMs: 1000 * integer("--timeout", timeout, 1, TIMEOUT_SECONDS_MAX),
    directory: reports,
  };
}
