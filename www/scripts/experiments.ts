// Compiles the experiments into what the page fetches from www/public/experiments: `<name>.bin` for each, and
// index.json with the groups of book/lessons.toml and the experiments that run in a page.
import { existsSync, mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";

import { root } from "../../tests/support/install.mjs";
import { type CompiledExperiment, compileCatalog } from "../pkg/steplog.js";
import { didYouMean } from "../src/bin/command.js";
import { experimentName, readExperiment } from "../src/bin/experiment-file.js";
import { loadEngine } from "../src/bin/experiment.js";
import type { Catalog, Entry } from "../src/site/catalog.js";
import { bilingual, inContext, parseToml } from "./toml-file.js";

const GROUPS_FILE = "book/lessons.toml";

const groupsFile = z.strictObject({
  group: z.array(z.strictObject({ title: bilingual, lessons: z.array(z.string()) })),
});

export interface Experiments {
  /** By name. */
  compiled: Map<string, CompiledExperiment>;
  groups: Catalog["groups"];
}

/** Compiles the built-in experiments and `files`. A file replaces the built-in experiment of its name. */
export function compileExperiments(files: string[] = []): Experiments {
  loadEngine();
  const fileOf = (name: string): string => join(root, "tests/experiments", name, "experiment.toml");
  const names = readdirSync(join(root, "tests/experiments")).filter((name) => existsSync(fileOf(name)));
  const all = compileCatalog({
    experiments: names.sort().map((name) => [name, readExperiment(fileOf(name))]),
    files: files.map((file) => [experimentName(file), file, readExperiment(file)]),
  });
  const groups = inContext(GROUPS_FILE, () => readGroups(readFileSync(join(root, GROUPS_FILE), "utf8"), entries(all)));
  return { compiled: new Map(all.map((experiment) => [experiment.name, experiment])), groups };
}

export function findExperiment({ compiled }: Experiments, name: string): CompiledExperiment {
  const found = compiled.get(name);
  if (!found) throw new Error(`there is no experiment \`${name}\`${didYouMean(name, [...compiled.keys()])}`);
  return found;
}

export function writeExperiments({ compiled, groups }: Experiments): void {
  const directory = join(root, "www/public/experiments");
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory);
  for (const { name, bytes } of compiled.values()) writeFileSync(join(directory, `${name}.bin`), bytes);
  const catalog: Catalog = { groups, experiments: entries([...compiled.values()]) };
  writeFileSync(join(directory, "index.json"), JSON.stringify(catalog));
}

/** The experiments that run in a page. */
export function entries(all: CompiledExperiment[]): Entry[] {
  return all
    .filter(({ runModes }) => runModes.includes("page"))
    .map(({ name, title, about, narrated, twinOf = null }) => {
      const lesson = all.find(({ fullSize }) => fullSize === name)?.name ?? null;
      return { name, title, about, narrated, twinOf, lesson };
    });
}

export function readGroups(text: string, experiments: Entry[]): Catalog["groups"] {
  const groups = parseToml(text, groupsFile).group;
  const known = experiments.map(({ name }) => name);
  const listed = new Set<string>();
  for (const { title, lessons } of groups)
    inContext(`the group "${title.en}"`, () => {
      if (lessons.length === 0) throw new Error("it has no lessons: add one, or remove the group");
      for (const name of lessons) {
        const entry = experiments.find((entry) => entry.name === name);
        if (!entry) throw new Error(`there is no experiment \`${name}\` that runs in a page${didYouMean(name, known)}`);
        if (entry.twinOf) throw new Error(`\`${name}\` is a twin: list its lesson \`${entry.twinOf}\` instead`);
        if (listed.has(name)) throw new Error(`\`${name}\` is listed twice: remove one`);
        listed.add(name);
      }
    });
  return groups;
}
