// Reads the data files that ship with the npm package: the built-in experiments' TOML, their summaries, and the
// JSON Schema of an experiment.

import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";

import { packagedSite } from "../report/packaged-site.js";

export const SOURCES_FILE = "lessons.json";
export const SUMMARIES_FILE = "summaries.bin";
export const SCHEMA_FILE = "experiment.schema.json";

export type Sources = [name: string, text: string][];

export function readSources(): Sources {
  return JSON.parse(readFileSync(join(dirname(packagedSite), SOURCES_FILE), "utf8")) as Sources;
}

export const readSummaries = (): Buffer => readFileSync(join(dirname(packagedSite), SUMMARIES_FILE));

export const readSchema = (): string => readFileSync(join(packagedSite, SCHEMA_FILE), "utf8");
