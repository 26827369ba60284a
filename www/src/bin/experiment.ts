// Finds an experiment by its name or path, as the native command does, and opens it in the wasm engine.

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";

import * as engine from "../../pkg/steplog.js";
import { JAVA_LIBRARY, mayHaveJava } from "../engine/java-library.js";
import { loadEngine } from "../engine/node.js";
import { messageOf } from "../error-message.js";
import type { Language } from "../messages/language.js";
import { packagedSite } from "../report/packaged-site.js";
import type { Catalog } from "../site/catalog.js";
import { UsageError, asUsage, didYouMean, pairs, seedOf } from "./command.js";
import { experimentName, fileAt, readExperiment } from "./experiment-file.js";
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

/** Call `loadEngine` first. */
export function loadJava(): void {
  if (hasJavaLibrary) return;
  hasJavaLibrary = true;
  const library = gunzipSync(readFileSync(join(packagedSite, JAVA_LIBRARY)));
  engine.setJavaLibrary(JSON.parse(library.toString()) as engine.JavaLibrary);
}

export function knobsOf(texts?: string[]): Record<string, string> {
  const choices = pairs("--knob", texts, "acks=all");
  const twice = choices.map(([name]) => name).find((name, index, names) => names.indexOf(name) < index);
  if (twice) throw new UsageError((say) => say.givenTwice(`--knob ${twice}`));
  return Object.fromEntries(choices);
}

export function openExperiment(nameOrPath: string, options: { knob?: string[]; seed?: string }): Experiment {
  const [knobs, seed] = [knobsOf(options.knob), seedOf(options.seed)];
  const source = loadExperiment(nameOrPath);
  try {
    return { ...source, session: new engine.Session(source.compiled, seed, knobs) };
  } catch (error) {
    throw new UsageError(`${nameOrPath}: ${messageOf(error)}`);
  }
}

function bind(compiled: Uint8Array, listings: engine.ClientListing[]): Uint8Array {
  return listings.length > 0 ? asUsage(() => engine.withListings(compiled, listings)) : compiled;
}

/** Also loads the engine. */
export function loadExperiment(
  given: string,
  language: Language = "en",
  listings: engine.ClientListing[] = [],
): Omit<Experiment, "session"> {
  loadEngine();
  const names = readCatalog().experiments.map(({ name }) => name);
  if (names.includes(given)) {
    const compiled = readFileSync(join(packagedSite, "experiments", `${given}.bin`));
    if (engine.hasJava(compiled)) loadJava();
    return { compiled: bind(compiled, listings) };
  }
  if (!/[/\\.]/.test(given) && !existsSync(given)) {
    const lacksExtension = existsSync(`${given}.toml`);
    throw new UsageError((say) =>
      say.noSuchExperiment(given, lacksExtension ? say.didYouMean(`./${given}.toml`) : didYouMean(given, names, say)),
    );
  }
  return compileFile(fileAt(given), language, listings);
}

/** Throws all of the file's errors, and prints its warnings in `language`. Call `loadEngine` first. */
export function compileFile(
  file: string,
  language: Language,
  listings: engine.ClientListing[] = [],
  toml = readExperiment(file),
): { compiled: Uint8Array; toml: string } {
  if (mayHaveJava(toml)) loadJava();
  try {
    const compiled = engine.compile(
      experimentName(file),
      file,
      toml,
      listings.map(({ client }) => client),
    );
    for (const warning of engine.warnings(compiled))
      console.error(`steplog: ${commandMessages[language].warning(warning[language])}`);
    return { compiled: bind(compiled, listings), toml };
  } catch (error) {
    const count = listings.length > 0 ? 0 : engine.diagnose(toml).filter(({ isWarning }) => !isWarning).length;
    throw new UsageError((say, lang) => (count > 1 ? `${say.errorCount(count, file)}\n` : "") + messageOf(error, lang));
  }
}
