// Finds an experiment by its name or path, as the native command does, and opens it in the wasm engine.

import { existsSync, readFileSync, statSync } from "node:fs";
import { basename, dirname, join, parse, resolve } from "node:path";
import { fileURLToPath } from "node:url";

import * as codecs from "../../pkg/codecs.js";
import * as engine from "../../pkg/playground.js";
import { messageOf } from "../error-message.js";
import type { Catalog } from "../site/catalog.js";
import { UsageError, didYouMean, pairs, seedOf } from "./command.js";

/** The bundle is in dist. */
export const packagedSite = fileURLToPath(new URL("site", import.meta.url));

const FILE_MIB_MAX = 4;

export const EXPERIMENT_OPTIONS = { knob: { type: "string", multiple: true }, seed: { type: "string" } } as const;

export const EXPERIMENT_HELP = `\
      --knob <NAME=VALUE>  Set one of the experiment's knobs, e.g. acks=all. Can be repeated
      --seed <SEED>        Use this random seed instead of the experiment's`;

export interface Experiment {
  session: engine.Session;
  /** The text of a file. Absent for a built-in experiment. */
  toml?: string;
}

export function readCatalog(): Catalog {
  return JSON.parse(readFileSync(join(packagedSite, "experiments/index.json"), "utf8")) as Catalog;
}

export function loadEngine(): void {
  engine.initSync({ module: readFileSync(new URL("../../pkg/playground_bg.wasm", import.meta.url)) });
  codecs.initSync({ module: readFileSync(new URL("../../pkg/codecs_bg.wasm", import.meta.url)) });
  engine.setCodecs(codecs.compress, codecs.decompress);
}

export function openExperiment(nameOrPath: string, options: { knob?: string[]; seed?: string }): Experiment {
  const [knobs, seed] = [pairs("--knob", options.knob, "acks=all"), seedOf(options.seed)];
  loadEngine();
  const { compiled, ...source } = find(nameOrPath);
  try {
    return { ...source, session: new engine.Session(compiled, seed, knobs) };
  } catch (error) {
    throw new UsageError(`${nameOrPath}: ${messageOf(error)}`);
  }
}

function find(given: string): { compiled: Uint8Array; toml?: string } {
  const names = readCatalog().experiments.map(({ name }) => name);
  if (names.includes(given)) return { compiled: readFileSync(join(packagedSite, "experiments", `${given}.bin`)) };
  if (!/[/\\.]/.test(given) && !existsSync(given)) {
    const hint = existsSync(`${given}.toml`) ? ` (did you mean \`./${given}.toml\`?)` : didYouMean(given, names);
    throw new UsageError(
      `there is no experiment \`${given}\`${hint}: see \`steplog list\`, or give the path of a file`,
    );
  }
  return compileFile(existsSync(given) && statSync(given).isDirectory() ? join(given, "experiment.toml") : given);
}

/** Throws all of the file's errors. Call `loadEngine` first. */
export function compileFile(file: string): { compiled: Uint8Array; toml: string } {
  const toml = readText(file);
  const { name } = parse(basename(file) === "experiment.toml" ? dirname(resolve(file)) : file);
  try {
    return { compiled: engine.compile(name, file, toml), toml };
  } catch (error) {
    const errors = engine.diagnose(toml).map(({ from, message }) => `${file}:${lineAndColumn(toml, from)}: ${message}`);
    throw new UsageError(
      errors.length > 1 ? `${errors.length} errors in ${file}\n${errors.join("\n")}` : messageOf(error),
    );
  }
}

function lineAndColumn(text: string, offset: number): string {
  const lines = text.slice(0, offset).split("\n");
  return `${lines.length}:${[...(lines.at(-1) ?? "")].length + 1}`;
}

/** UTF-8, or UTF-16 with a byte order mark, which Windows tools write. */
function readText(file: string): string {
  const unreadable = (why: string): UsageError => new UsageError(`cannot read ${file}: ${why}`);
  if (!existsSync(file)) throw unreadable("no such file");
  const stats = statSync(file);
  if (!stats.isFile()) throw unreadable("it is not a regular file");
  if (stats.size > FILE_MIB_MAX << 20) throw unreadable(`an experiment file can have at most ${FILE_MIB_MAX} MiB`);
  try {
    const bytes = readFileSync(file);
    const encoding = { fffe: "utf-16le", feff: "utf-16be" }[bytes.toString("hex", 0, 2)] ?? "utf-8";
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch (error) {
    throw unreadable(error instanceof TypeError ? "it is not valid UTF-8: save it as UTF-8" : messageOf(error));
  }
}
