// Chooses the field by which a record with a long JSON value is labelled. JSON values mostly start and end alike, so
// the label shows the field in which they differ: `id` for `{"type":"order","id":7}` and `{"type":"order","id":8}`.

import type { Scene } from "../../engine/index.js";

/**
 * Matches a complete field with a scalar value, at any depth. It captures the name, and then either a string value or
 * another value, such as a number. The engine truncates long values, so `JSON.parse` cannot be used.
 */
const FIELD = /"((?:[^"\\]|\\.)*)"\s*:\s*(?:"((?:[^"\\]|\\.)*)"|([\w.+-]+)(?=\s*[,}]))/g;
/** Matches names such as `id`, `order_id` and `orderId`. */
const ID_NAME = /(^|_)id$|I[dD]$/;

export interface Field {
  name: string;
  value: string;
  /** The distinct values that the field has in the logs. */
  values: ReadonlySet<string>;
}

/**
 * The fields of a JSON object. `path` identifies a field across records. It consists of the name of the object's first
 * field, which tells kinds of object apart, and of the field's own index and name.
 */
function fieldsOf(text: string): { path: string; name: string; value: string }[] {
  const matches = text.startsWith("{") ? [...text.matchAll(FIELD)] : [];
  return matches.map(([, name = "", string, other = ""], index) => ({
    path: [matches[0]?.[1], index, name].join(),
    name,
    value: string ?? other,
  }));
}

/** The distinct values of each field, by its path. */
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

/**
 * The field of `text` that has the most distinct values in `known`. Among equals, a field named like an id wins, and
 * otherwise the first.
 */
export function distinguishingField(text: string, known: Values | undefined): Field | undefined {
  const fields = fieldsOf(text).map(({ path, name, value }) => ({
    name,
    value,
    values: known?.get(path) ?? new Set([value]),
  }));

  // The count is doubled, so that the bonus for an id only breaks ties.
  const rank = ({ name, values }: Field): number => 2 * values.size + (ID_NAME.test(name) ? 1 : 0);
  return fields.sort((a, b) => rank(b) - rank(a))[0];
}
