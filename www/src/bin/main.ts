#!/usr/bin/env node
// The npm package's `steplog` command. It runs the wasm engine, and has the native command's exit codes.

import TABLE from "../../../crate/src/commands/commands.json";
import { messageOf } from "../messages/error-message.js";
import type { Language } from "../messages/language.js";
import { type Command, UsageError, didYouMean, NeedsNative, installNative } from "./command.js";
import { isChapter } from "./experiment-file.js";
import { helpOf } from "./help.js";
import { commandMessages } from "./messages.js";
import { nativeBinary, ownVersion, runNative } from "./native.js";
import type { CommandName } from "./options.js";

/** Loading them all would be a tenth of a short command's time. */
const HANDLERS: Record<CommandName, () => Promise<Command>> = {
  broker: async () => (await import("./broker.js")).broker,
  check: async () => (await import("./check.js")).check,
  explain: async () => (await import("./explain.js")).explain,
  export: async () => (await import("./export.js")).exportCommand,
  grade: async () => (await import("./grade.js")).grade,
  html: async () => (await import("./html.js")).html,
  lab: async () => (await import("./lab.js")).lab,
  list: async () => (await import("./list.js")).list,
  new: async () => (await import("./new.js")).newCommand,
  run: async () => (await import("./run.js")).run,
  sweep: async () => (await import("./sweep/sweep.js")).sweep,
};

const COMMANDS = TABLE.filter(({ builds }) => builds.includes("npm")).map(({ name, about, npmAbout = about }) => ({
  name: name as CommandName,
  about: npmAbout,
}));

const HELP = `A Kafka you can step through (the npm package, which runs on WebAssembly)

Usage: steplog <COMMAND>

Commands:
${COMMANDS.map(({ name, about }) => `  ${name.padEnd(9)}${about}`).join("\n")}

Options:
  -h, --help     Print help, also after a command
  -V, --version  Print version

The native binary also keeps data in files, runs real processes, and has Kafka's command-line tools.
Once it is installed, this command has those too.
${installNative(commandMessages.en)}`;

const isHelp = (arg: string): boolean => arg === "--help" || arg === "-h";

function print(text: string): number {
  console.log(text);
  return 0;
}

/** The native binary also accepts the names of Kafka's scripts, such as `bin/kafka-topics.sh`. */
function unavailable(given: string): UsageError {
  const bare = given.replace(/^(.*[/\\])?(kafka-)?|\.(sh|bat)$/g, "");
  if (TABLE.some(({ name, builds }) => name === bare && !builds.includes("npm")))
    return new NeedsNative(`\`steplog ${given}\``);
  const names = COMMANDS.map(({ name }) => name);
  return new UsageError(`unknown command \`${given}\`${didYouMean(given, names)}. See --help.`);
}

/** It is needed even if the arguments cannot be parsed. */
function languageOfErrors(args: string[]): Language {
  const values = args.flatMap(
    (arg, index) => (arg === "--lang" ? args[index + 1] : /^--lang=(.*)/.exec(arg)?.[1]) ?? [],
  );
  return values.at(-1) === "zh" ? "zh" : "en";
}

/** What follows `--` belongs to another program. */
const ownOf = (args: string[]): string[] => (args.includes("--") ? args.slice(0, args.indexOf("--")) : args);

async function main([name, ...args]: string[]): Promise<number> {
  if (name === undefined) throw new UsageError(`expected a command\n\n${HELP}`);
  if (name === "help" || isHelp(name))
    return args[0] && !args[0].startsWith("-") ? main([args[0], "--help"]) : print(HELP);
  if (name === "--version" || name === "-V") return print(`steplog ${ownVersion()}`);
  const command = COMMANDS.find((known) => known.name === name);
  if (!command) throw unavailable(name);
  const handler = await HANDLERS[command.name]();
  return ownOf(args).some(isHelp)
    ? print(`${command.about}\n\n${helpOf(command.name, handler)}`)
    : handler.execute(args);
}

async function handOver(error: unknown): Promise<number> {
  const binary = error instanceof NeedsNative && nativeBinary();
  const args = process.argv.slice(2);
  if (!binary) throw error;
  if (args[0] !== "run" || !args.some(isChapter)) return runNative(binary, args);
  return (await import("./chapter/run.js")).withJavaFiles(args, languageOfErrors(args), (args) =>
    runNative(binary, args),
  );
}

try {
  process.exitCode = await main(process.argv.slice(2)).catch(handOver);
} catch (error) {
  console.error(`steplog: ${messageOf(error, languageOfErrors(ownOf(process.argv.slice(2))))}`);
  process.exitCode = error instanceof UsageError ? error.exitCode : 1;
}
