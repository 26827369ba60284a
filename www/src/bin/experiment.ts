// Finds an experiment by its name or path, as the native command does, and opens it in the wasm engine.

import { existsSync, readFileSync, statSync } from "node:fs";
import { extname, join } from "node:path";
import { gunzipSync } from "node:zlib";

import * as engine from "../../pkg/steplog.js";
import type { Catalog } from "../catalog/catalog.js";
import { JAVA_LIBRARY, mayHaveJava } from "../engine/java-library.js";
import { loadEngine } from "../engine/node.js";
import { messageOf } from "../messages/error-message.js";
import type { Language } from "../messages/language.js";
import { packagedSite } from "../report/packaged-site.js";
import { UsageError, asUsage, didYouMean, pairs, seedOf } from "./command.js";
import { experimentName, fileAt, readTextFile } from "./experiment-file.js";
import { requireKind } from "./file-kind.js";
import { commandMessages } from "./messages.js";

export interface Experiment {
  session: engine.Session;
  compiled: Uint8Array;
  /** The text of a file. Absent for a built-in experiment. */
  toml?: string;
}

export function readCatalog(): Catalog {
  return JSON.parse(readFileSync(join(packagedSite, "experiments/index.json"), "utf8")) as Catalog;
}

let hasJavaLibrary = false;

/** Gives the engine the class library of Java programs, once. Call `loadEngine` first. */
export function loadJava(): void {
  if (hasJavaLibrary) return;
  hasJavaLibrary = true;
  const library = gunzipSync(readFileSync(join(packagedSite, JAVA_LIBRARY)));
  engine.setJavaLibrary(JSON.parse(library.toString()) as engine.JavaLibrary);
}

export function knobsOf(texts?: string[]): Record<string, string> {
  const choices = pairs("--knob", texts, "acks=all");
  const names = choices.map(([name]) => name);
  const twice = names.find((name, index) => names.indexOf(name) < index);
  if (twice) throw new UsageError((say) => say.givenTwice(`--knob ${twice}`));
  return Object.fromEntries(choices);
}

export function openExperiment(nameOrPath: string, options: { knob?: string[]; seed?: string }): Experiment {
  const knobs = knobsOf(options.knob);
  const seed = seedOf(options.seed);
  const source = loadExperiment(nameOrPath);
  try {
    return { ...source, session: new engine.Session(source.compiled, seed, knobs) };
  } catch (error) {
    throw new UsageError(`${nameOrPath}: ${messageOf(error)}`);
  }
}

/** Makes each listing the program of its client in a compiled experiment. */
function bindListings(compiled: Uint8Array, listings: engine.ClientListing[]): Uint8Array {
  return listings.length > 0 ? asUsage(() => engine.withListings(compiled, listings)) : compiled;
}

/** Loads the engine, and the experiment with this name or path. */
export function loadExperiment(
  given: string,
  language: Language = "en",
  listings: engine.ClientListing[] = [],
): Omit<Experiment, "session"> {
  loadEngine();
  const isPath = !builtInNames().includes(given) && (/[/\\.]/.test(given) || existsSync(given));
  if (!isPath) return { compiled: loadBuiltIn(given, listings) };

  try {
    return compileFile(fileAt(given), language, listings);
  } catch (error) {
    throwExplained(given, error);
  }
}

/**
 * Throws the error for a path that could not be loaded. An experiment may be in a file of any name, so the extension
 * counts only after such a failure.
 */
function throwExplained(path: string, cause: unknown): never {
  const isFile = existsSync(path) && statSync(path).isFile();
  if (!isFile || ["", ".toml"].includes(extname(path).toLowerCase())) throw cause;

  requireKind(path, "experiment");
  throw new UsageError((say, language) => `${messageOf(cause, language)}\n${say.readAsExperiment(path)}`, { cause });
}

export const builtInNames = (): string[] => readCatalog().experiments.map(({ name }) => name);

/** Loads a built-in experiment, with `listings` as the programs of its clients. Call `loadEngine` first. */
export function loadBuiltIn(name: string, listings: engine.ClientListing[] = []): Uint8Array {
  const names = builtInNames();
  if (!names.includes(name)) {
    const lacksExtension = existsSync(`${name}.toml`);
    throw new UsageError((say) =>
      say.noSuchExperiment(name, lacksExtension ? say.didYouMean(`./${name}.toml`) : didYouMean(name, names, say)),
    );
  }

  const compiled = readFileSync(join(packagedSite, "experiments", `${name}.bin`));
  if (engine.hasJava(compiled)) loadJava();
  return bindListings(compiled, listings);
}

/** Throws all of the file's errors, and prints its warnings in `language`. Call `loadEngine` first. */
export function compileFile(
  file: string,
  language: Language,
  listings: engine.ClientListing[] = [],
  toml = readTextFile(file),
): { compiled: Uint8Array; toml: string } {
  const listed = listings.map(({ client }) => client);
  const compiled = compileText(file, toml, listed);
  for (const warning of engine.warnings(compiled))
    console.error(`steplog: ${commandMessages[language].warning(warning[language])}`);
  return { compiled: bindListings(compiled, listings), toml };
}

/**
 * Compiles an experiment's TOML, and throws one error that lists all of its mistakes.
 * The `listed` clients get their programs elsewhere, and need none in the file. Call `loadEngine` first.
 */
export function compileText(file: string, toml: string, listed: string[]): Uint8Array {
  if (mayHaveJava(toml)) loadJava();
  try {
    return engine.compile(experimentName(file), file, toml, listed);
  } catch (error) {
    // `diagnose` does not take the listed clients, so its count is used only if there are none.
    const errorCount = listed.length > 0 ? 0 : engine.diagnose(toml).filter(({ isWarning }) => !isWarning).length;
    throw new UsageError((say, language) => {
      const heading = errorCount > 1 ? `${say.errorCount(errorCount, file)}\n` : "";
      return heading + messageOf(error, language);
    });
  }
}
