// `steplog sweep`: its options, signals and exit code.

import { createHash } from "node:crypto";
import { existsSync, statSync } from "node:fs";
import { basename } from "node:path";
import { parseArgs } from "node:util";

import { shellQuoted } from "../../basics/shell-words.js";
import { clusterOptions, listenOptions } from "../cluster-options.js";
import { type Command, UsageError, integer, oneOf } from "../command.js";
import { interrupted } from "../interrupted.js";
import { parse } from "../options.js";
import { type Fault, KINDS, type Kind, parseFault, parseKind } from "./fault.js";
import { discardJunit, saveJunit } from "./junit.js";
import { runSweep } from "./runs.js";
import type { Sweep } from "./settings.js";
import { HARM_KINDS } from "./verdict.js";

/** The default of `--brokers` in a sweep with failovers. */
const FAILOVER_BROKERS = "3";
/** The options that choose the runs or the output, and so are not needed to repeat a run. */
const NOT_REPEATED = ["faults", "runs", "api", "only", "json", "junit"];
const NAME_CHARACTERS_MAX = 60;
const RUNS_MAX = 1_000_000;
const TIMEOUT_SECONDS_MAX = 86_400;
/** The longest hold of a request. */
const DELAY_SECONDS_MAX = 3_600;
/** The exit code with which a shell reports Ctrl-C. */
const INTERRUPTED = 130;
/** The signals that end a process, and that Node can catch safely. A system ignores the names that it lacks. */
const SIGNALS = "INT TERM HUP QUIT BREAK ABRT ALRM VTALRM PROF USR1 USR2 XCPU XFSZ TRAP SYS IO PWR STKFLT".split(" ");

export const sweep: Command = {
  usageSuffix: "-- <COMMAND>...",
  notes: `Each run has a fresh cluster, whose addresses are in KAFKA_BOOTSTRAP_SERVERS. The first run has no fault, and must succeed.
STEPLOG_INSTANCE is 0, or 1 in the second instance of a rebalance.

A run fails if the command or the check does, or if it shows harm, such as a lost record or a stopped consumer.
The sweep prints each such run, and then exits with 1. So does an incomplete sweep.`,

  async execute(args) {
    // The JUnit file of an earlier sweep is removed before the options are validated, so that an error leaves none.
    const earlier = parseArgs({ args, options: { junit: { type: "string" } }, strict: false }).values.junit;
    if (typeof earlier === "string") discardJunit(earlier);
    const { json, junit, ...options } = optionsOf(args);

    const stop = new AbortController();
    void interrupted().then(() => stop.abort());
    // The command does not get the terminal's signals, so even a second Ctrl-C must wait until it has been ended.
    for (const signal of SIGNALS) process.on(`SIG${signal}`, () => stop.abort());

    try {
      const summary = await runSweep({ ...options, signal: stop.signal }, json ? console.error : console.log);
      if (json) console.log(JSON.stringify(summary, null, 2));
      if (junit !== undefined) await saveJunit(junit, summary, nameOf(options.command, args, junit));
      return summary.passed ? 0 : 1;
    } catch (error) {
      if (!stop.signal.aborted) throw error;
      console.error("Interrupted.");
      return INTERRUPTED;
    }
  },
};

/**
 * The sweep's name in JUnit XML: the start of the command, and a hash of all arguments.
 * The hash leaves out the directory of the XML file, which often differs between builds.
 */
function nameOf(command: string[], args: string[], junit: string): string {
  const hash = createHash("sha256").update(JSON.stringify(args.map((arg) => arg.replace(junit, basename(junit)))));
  const start = command
    .map((word) => basename(word))
    .join(" ")
    .slice(0, NAME_CHARACTERS_MAX);
  return `${start}, ${hash.digest("hex").slice(0, 8)}`;
}

function optionsOf(args: string[]): Omit<Sweep, "signal"> & { json: boolean; junit: string | undefined } {
  const end = args.indexOf("--");
  if (end === -1 || !args[end + 1])
    throw new UsageError("expected -- and then a command, e.g. steplog sweep -- node producer.js");

  const { given, values } = parse("sweep", args.slice(0, end));
  const { runs, timeout, idle, delay, reports, api = [], allow = [], setup, check } = values;
  if (existsSync(reports) && !statSync(reports).isDirectory())
    throw new UsageError(`--reports ${reports}: it is not a directory`);
  for (const [option, line] of Object.entries({ setup, check }))
    if (line?.trim() === "") throw new UsageError(`--${option} is empty: expected a command`);

  const only = values.only === undefined ? undefined : parseFault(values.only);
  // Without a check, a sweep could not tell whether a restart has lost or repeated work.
  const { faults = [check === undefined ? "request" : "all"] } = values;
  const requested = only ? [only.kind] : namesIn(faults).map(parseKind);
  const kinds = [...new Set(requested.flatMap((name) => (name === "all" ? KINDS : name)))];
  // The default goes into `given`, so that the command that repeats a run has it too.
  if (kinds.includes("failover")) given.brokers ??= FAILOVER_BROKERS;

  const cluster = clusterOptions(given);
  const command = args.slice(end + 1);

  // An unavailable kind is an error only if the user has named it. Under `all`, the sweep leaves it out.
  const unavailable = unavailableKinds(cluster.brokers);
  for (const [kind, reason] of unavailable) if (requested.includes(kind)) throw new UsageError(reason);

  const repeated = argumentsToRepeat(given);

  return {
    command,
    setup,
    check,
    isService: values.service ?? false,
    isStrict: values.strict ?? false,
    allowed: namesIn(allow).map((name) => oneOf("--allow", name, HARM_KINDS)),
    idleMs: 1000 * integer("--idle", idle, 1, TIMEOUT_SECONDS_MAX),
    timeoutMs: 1000 * integer("--timeout", timeout, 1, TIMEOUT_SECONDS_MAX),
    delayMs: 1000 * integer("--delay", delay, 1, DELAY_SECONDS_MAX),
    cluster,
    addresses: listenOptions(values, cluster.brokers),
    kinds,
    unavailable,
    apis: api,
    runsMax: integer("--runs", runs, 1, RUNS_MAX),
    only,
    directory: reports,
    repeat: ({ text }: Fault) =>
      ["npx", "steplog", "sweep", ...repeated, "--only", text, "--", ...command].map(quote).join(" "),
    json: values.json ?? false,
    junit: values.junit,
  };
}

/** The names in the values of an option, each of which is a list with commas. */
const namesIn = (lists: string[]): string[] => lists.flatMap((list) => list.split(",")).map((name) => name.trim());

/** The given options that are needed to repeat a run, as arguments. */
function argumentsToRepeat(given: Record<string, string | string[] | boolean | undefined>): string[] {
  const args = [];
  for (const [name, values] of Object.entries(given)) {
    if (NOT_REPEATED.includes(name)) continue;

    for (const value of [values].flat()) {
      args.push(`--${name}`);
      if (value !== true) args.push(String(value));
    }
  }
  return args;
}

/** The kinds of fault that cannot be injected on this system or cluster, each with the reason. */
function unavailableKinds(brokers: number): Map<Kind, string> {
  const reasons = new Map<Kind, string>();
  if (process.platform === "win32")
    reasons.set("shutdown", "a shutdown needs SIGTERM, which Windows does not have. Use WSL, or --faults crash");
  if (brokers < 2) reasons.set("failover", "a failover needs a follower: pass --brokers 2 or more");
  return reasons;
}

/** Quotes a word for this system's shell. */
function quote(word: string): string {
  if (/^[\w@%+=:,./-]+$/.test(word)) return word;
  return process.platform === "win32" ? `"${word.replaceAll('"', '""')}"` : shellQuoted(word);
}
