#!/usr/bin/env node
// The npm package's `steplog` command. It runs the wasm engine, and has the native command's exit codes.

import TABLE from "../../../crate/src/presentation/commands/commands.json";
import { messageOf } from "../messages/error-message.js";
import type { Language } from "../messages/language.js";
import { type Command, UsageError, didYouMean, NeedsNative } from "./command.js";
import { isChapter } from "./experiment-file.js";
import { helpOf, overview } from "./help.js";
import { hasNative, nativeBinary, ownVersion, runNative } from "./native.js";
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

const isOwnCommand = (name: string): name is CommandName => Object.hasOwn(HANDLERS, name);

const isHelp = (arg: string): boolean => arg === "--help" || arg === "-h";

function print(text: string): number {
  console.log(text);
  return 0;
}

/**
 * The error for a command that this package lacks. The native binary also accepts names such as `bin/kafka-topics.sh`.
 */
async function unavailable(given: string): Promise<UsageError> {
  const bare = given.replace(/^(.*[/\\])?(kafka-)?|\.(sh|bat)$/g, "");
  if (TABLE.some(({ name, builds }) => name === bare && !builds.includes("npm")))
    return new NeedsNative(`\`steplog ${given}\``);

  const { unexpectedFile } = await import("./file-kind.js");
  const names = hasNative() ? TABLE.map(({ name }) => name) : Object.keys(HANDLERS);
  return (
    unexpectedFile(given) ?? new UsageError(`unknown command \`${given}\`${didYouMean(given, names)}. See --help.`)
  );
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
  if (name === undefined) throw new UsageError(`expected a command\n\n${overview()}`);
  if (name === "help" || isHelp(name))
    return args[0] && !args[0].startsWith("-") ? main([args[0], "--help"]) : print(overview());
  if (name === "--version" || name === "-V") return print(`steplog ${ownVersion()}`);

  if (!isOwnCommand(name)) throw await unavailable(name);

  const handler = await HANDLERS[name]();
  if (ownArguments(args).some(isHelp)) return print(helpOf(name, handler));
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
