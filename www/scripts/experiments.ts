// Compiles the experiments into what the page fetches from www/public/experiments: `<name>.bin` for each,
// index.json with the groups of book/lessons.toml and the experiments that run in a page, and their search indexes.
import { existsSync, mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { type CompiledExperiment, compileCatalog, setJavaLibrary, summarize } from "../pkg/steplog.js";
import { SOURCES_FILE, SUMMARIES_FILE, type Sources } from "../src/bin/authoring-files.js";
import { didYouMean } from "../src/bin/command.js";
import { experimentName, readTextFile } from "../src/bin/experiment-file.js";
import { loadEngine } from "../src/engine/node.js";
import type { Catalog, Entry } from "../src/catalog/catalog.js";
import type { Curriculum } from "../src/catalog/curriculum.js";
import { readJavaLibrary } from "./java-library.js";
import { readCurriculum } from "./lesson-groups.js";
import { root } from "./root.mjs";
import { experimentIndexes } from "./search.js";
import { inContext } from "./toml-file.js";

const GROUPS_FILE = "book/lessons.toml";

export interface Experiments extends Curriculum {
  /** The compiled experiments, by name. */
  compiled: Map<string, CompiledExperiment>;
  /** The text of each file, by name. */
  sources: Map<string, string>;
}

const fileOf = (name: string): string => join(root, "book/experiments", name, "experiment.toml");

/** Reads the built-in experiments, sorted by name with numbers in order: `challenge-10` follows `challenge-9`. */
function builtInSources(): Sources {
  return readdirSync(join(root, "book/experiments"))
    .filter((name) => existsSync(fileOf(name)))
    .sort((a, b) => a.localeCompare(b, "en", { numeric: true }))
    .map((name) => [name, readTextFile(fileOf(name))]);
}

/** Writes the files that the package's `list` and `new` read. They are outside its site, because no page loads them. */
export function copySources(dist: string): void {
  const sources = builtInSources();
  loadEngine();
  writeFileSync(join(dist, SOURCES_FILE), JSON.stringify(sources));
  writeFileSync(join(dist, SUMMARIES_FILE), summarize(sources));
}

/** Compiles the built-in experiments and `files`. A file replaces the built-in experiment of its name. */
export function compileExperiments(files: string[] = []): Experiments {
  loadEngine();
  setJavaLibrary(readJavaLibrary());

  const builtIn = builtInSources();
  const extra = files.map((file): [string, string, string] => [experimentName(file), file, readTextFile(file)]);
  const all = compileCatalog({ experiments: builtIn, files: extra });
  const sources = new Map([...builtIn, ...extra.map(([name, , text]) => [name, text] as const)]);

  const curriculum = inContext(GROUPS_FILE, () =>
    readCurriculum(readFileSync(join(root, GROUPS_FILE), "utf8"), entries(all)),
  );
  return { compiled: new Map(all.map((experiment) => [experiment.name, experiment])), ...curriculum, sources };
}

export function findExperiment({ compiled }: Experiments, name: string): CompiledExperiment {
  const found = compiled.get(name);
  if (!found) throw new Error(`there is no experiment \`${name}\`${didYouMean(name, [...compiled.keys()])}`);
  return found;
}

export function writeExperiments({ compiled, sources, ...curriculum }: Experiments): void {
  const directory = join(root, "www/public/experiments");
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory);

  for (const { name, bytes } of compiled.values()) writeFileSync(join(directory, `${name}.bin`), bytes);

  const catalog: Catalog = { ...curriculum, experiments: entries([...compiled.values()]) };
  writeFileSync(join(directory, "index.json"), JSON.stringify(catalog));
  for (const [language, index] of Object.entries(experimentIndexes(catalog, sources)))
    writeFileSync(join(directory, `search-${language}.json`), JSON.stringify(index));
}

/** The experiments that run in a page. */
export function entries(all: CompiledExperiment[]): Entry[] {
  return all
    .filter(({ runModes }) => runModes.includes("page"))
    .map(({ name, title, about, narrated, isExercise, twinOf = null }) => {
      const lesson = all.find(({ fullSize }) => fullSize === name)?.name ?? null;
      return { name, title, about, narrated, isExercise, twinOf, lesson };
    });
}
