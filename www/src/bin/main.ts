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

/** Each command loads on demand, since loading them all would be a tenth of a short command's time. */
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

/**
 * The error for a command that this package lacks. The native binary also accepts names such as `bin/kafka-topics.sh`.
 */
function unavailable(given: string): UsageError {
  const bare = given.replace(/^(.*[/\\])?(kafka-)?|\.(sh|bat)$/g, "");
  if (TABLE.some(({ name, builds }) => name === bare && !builds.includes("npm")))
    return new NeedsNative(`\`steplog ${given}\``);

  const names = COMMANDS.map(({ name }) => name);
  return new UsageError(`unknown command \`${given}\`${didYouMean(given, names)}. See --help.`);
}

/** Finds the last `--lang` without the parser, since errors need a language even if the arguments cannot be parsed. */
function languageOfErrors(args: string[]): Language {
  let language: string | undefined;
  for (const [index, arg] of args.entries()) {
    const value = arg === "--lang" ? args[index + 1] : /^--lang=(.*)/.exec(arg)?.[1];
    if (value !== undefined) language = value;
  }
  return language === "zh" ? "zh" : "en";
}

/** The arguments before any `--`. What follows it belongs to another program. */
const ownArguments = (args: string[]): string[] => (args.includes("--") ? args.slice(0, args.indexOf("--")) : args);

async function main([name, ...args]: string[]): Promise<number> {
  if (name === undefined) throw new UsageError(`expected a command\n\n${HELP}`);
  if (name === "help" || isHelp(name))
    return args[0] && !args[0].startsWith("-") ? main([args[0], "--help"]) : print(HELP);
  if (name === "--version" || name === "-V") return print(`steplog ${ownVersion()}`);

  const command = COMMANDS.find((known) => known.name === name);
  if (!command) throw unavailable(name);

  const handler = await HANDLERS[command.name]();
  if (ownArguments(args).some(isHelp)) return print(`${command.about}\n\n${helpOf(command.name, handler)}`);
  return handler.execute(args);
}

/** Passes the command line to the native binary, if the error asks for that and the binary is installed. */
async function handOver(error: unknown): Promise<number> {
  const binary = error instanceof NeedsNative ? nativeBinary() : undefined;
  if (!binary) throw error;

  const args = process.argv.slice(2);
  const runsChapter = args[0] === "run" && args.some(isChapter);
  if (!runsChapter) return runNative(binary, args);

  // The native binary does not read Markdown, so it gets the chapter's listings as Java files.
  const { withJavaFiles } = await import("./chapter/run.js");
  return withJavaFiles(args, languageOfErrors(args), (replaced) => runNative(binary, replaced));
}

try {
  process.exitCode = await main(process.argv.slice(2)).catch(handOver);
} catch (error) {
  console.error(`steplog: ${messageOf(error, languageOfErrors(ownArguments(process.argv.slice(2))))}`);
  process.exitCode = error instanceof UsageError ? error.exitCode : 1;
}
