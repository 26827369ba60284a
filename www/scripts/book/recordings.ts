// Finds values in the recordings of Apache Kafka. A source is `FILE#POINTER`, where `{a,b}` stands for each of the
// choices and `*` for every element of an array.
import { readFileSync } from "node:fs";
import { join } from "node:path";

import { root } from "../root.mjs";
import { inContext } from "../toml-file.js";

const FACTS = "tests/oracle/facts";

/** Every text that a pattern with `{a,b}` stands for, the first brace changing slowest. */
export function choices(pattern: string): string[] {
  const [, before, list, after] = /^(.*?)\{(.*?)\}(.*)$/.exec(pattern) ?? [];
  if (list === undefined) return [pattern];
  return list.split(",").flatMap((choice) => choices(`${before}${choice}${after}`));
}

/** The value at a JSON pointer, or undefined. */
export function valueAt(json: unknown, pointer: string): unknown {
  let value = json;
  for (const escapedKey of pointer.split("/").slice(1)) {
    const key = escapedKey.replaceAll("~1", "/").replaceAll("~0", "~");
    if (typeof value !== "object" || value === null || !Object.hasOwn(value, key)) return undefined;
    value = Reflect.get(value, key);
  }
  return value;
}

/** Finds one value for each element that `*` stands for. Choices become an array. A missing value is undefined. */
function find(json: unknown, pointer: string): unknown[] {
  const [, before, after = ""] = /^(.*?)\/\*(.*)$/.exec(pointer) ?? [];

  if (before !== undefined) {
    const elements = valueAt(json, before);
    return Array.isArray(elements) ? elements.flatMap((element) => find(element, after)) : [undefined];
  }

  const values = choices(pointer).map((choice) => valueAt(json, choice));
  return values.length === 1 || values.includes(undefined) ? values : [values];
}

export function readRecording(file: string): unknown {
  return inContext(`${FACTS}/${file}`, () => JSON.parse(readFileSync(join(root, FACTS, file), "utf8")) as unknown);
}

/** The value that all recorded runs have, or the range of their numbers. */
export function recorded(source: string): string {
  const [file = "", pointer] = source.split("#");
  if (pointer === undefined) throw new Error(`${source} is not FILE#POINTER`);

  const runs = find(readRecording(file), pointer);
  if (runs.length === 0 || runs.includes(undefined)) throw new Error(`${source} points at nothing`);

  if (new Set(runs.map((run) => JSON.stringify(run))).size === 1) return cell(runs[0]);
  if (runs.every((run) => typeof run === "number")) return `${Math.min(...runs)}–${Math.max(...runs)}`;
  throw new Error(`${source} differs between the runs: point at one of them`);
}

/** Formats a value for a table cell. A list of words or numbers is one line. Other lists have a line for each item. */
export function cell(value: unknown): string {
  if (value === null) return "";
  if (typeof value === "string") return value;
  if (!Array.isArray(value)) return JSON.stringify(value);

  const items = value.map(cell);
  return items.join(items.some((item) => /\s/.test(item)) ? "\n" : ", ");
}
