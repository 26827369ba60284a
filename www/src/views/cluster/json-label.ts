// JSON objects mostly start and end alike, so a short label shows the field in which they differ.

import type { Scene } from "../../engine/index.js";

/**
 * Matches a complete scalar field at any depth, and captures its name and its string or other value. The engine cuts a
 * long value, so `JSON.parse` cannot be used.
 */
const FIELD = /"((?:[^"\\]|\\.)*)"\s*:\s*(?:"((?:[^"\\]|\\.)*)"|([\w.+-]+)(?=\s*[,}]))/g;
const ID_NAME = /(^|_)id$|I[dD]$/;

export interface Field {
  name: string;
  value: string;
  /** The distinct values that the field has in the logs. */
  values: ReadonlySet<string>;
}

/** The fields of a JSON object. Its first field stands for its type, so a `path` is equal only within one type. */
function fieldsOf(text: string): { path: string; name: string; value: string }[] {
  const matches = text.startsWith("{") ? [...text.matchAll(FIELD)] : [];
  return matches.map(([, name = "", string, other = ""], index) => ({
    path: [matches[0]?.[1], index, name].join(),
    name,
    value: string ?? other,
  }));
}

type Values = Map<string, Set<string>>;

export function valuesByPath(texts: string[]): Values {
  const values: Values = new Map();
  for (const { path, value } of [...new Set(texts)].flatMap(fieldsOf)) {
    const known = values.get(path) ?? new Set<string>();
    known.add(value);
    values.set(path, known);
  }
  return values;
}

const valuesByScene = new WeakMap<Scene, Values>();

export function valuesInLogs(scene: Scene): Values {
  const cached = valuesByScene.get(scene);
  if (cached) return cached;

  const records = scene.partitions.flatMap(({ replicas }) => replicas.flatMap(({ cells }) => cells));
  const values = valuesByPath(records.map((record) => record?.value ?? ""));
  valuesByScene.set(scene, values);
  return values;
}

/** The field with the most `known` values; among equals an id, or else the first. */
export function distinguishingField(text: string, known: Values | undefined): Field | undefined {
  const fields = fieldsOf(text).map(({ path, name, value }) => ({
    name,
    value,
    values: known?.get(path) ?? new Set([value]),
  }));

  const rank = ({ name, values }: Field): number => 2 * values.size + (ID_NAME.test(name) ? 1 : 0);
  return fields.sort((a, b) => rank(b) - rank(a))[0];
}
