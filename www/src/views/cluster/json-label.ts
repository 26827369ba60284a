// JSON objects mostly start and end alike, so a short label shows the field in which they differ.

import type { Scene } from "../../engine/index.js";

/** The engine cuts a long value, so it cannot be parsed. This matches its complete scalar fields, at any depth. */
const FIELD = /"((?:[^"\\]|\\.)*)"\s*:\s*(?:"((?:[^"\\]|\\.)*)"|([\w.+-]+)(?=\s*[,}]))/g;
const ID_NAME = /(^|_)id$|I[dD]$/;

export interface Field {
  name: string;
  value: string;
  /** Its distinct values in the logs. */
  values: ReadonlySet<string>;
}

/** An object's first field stands for its type, so a `path` is equal only among objects of one type. */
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
  for (const { path, value } of [...new Set(texts)].flatMap(fieldsOf))
    values.set(path, (values.get(path) ?? new Set<string>()).add(value));
  return values;
}

const valuesByScene = new WeakMap<Scene, Values>();

export function valuesInLogs(scene: Scene): Values {
  let values = valuesByScene.get(scene);
  if (values) return values;
  const records = scene.partitions.flatMap(({ replicas }) => replicas.flatMap(({ cells }) => cells));
  valuesByScene.set(scene, (values = valuesByPath(records.map((record) => record?.value ?? ""))));
  return values;
}

/** The field with the most `known` values; among equals an id, or else the first. */
export function distinguishingField(text: string, known: Values | undefined): Field | undefined {
  const fields = fieldsOf(text).map(({ path, name, value }) => ({
    name,
    value,
    values: known?.get(path) ?? new Set([value]),
  }));
  const rank = ({ name, values }: Field): number => 2 * values.size + Number(ID_NAME.test(name));
  return fields.sort((one, other) => rank(other) - rank(one))[0];
}
