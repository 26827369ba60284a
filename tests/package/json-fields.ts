/** The paths of a JSON document's values with their types, as `.facts[].name: string`. */
export function jsonFields(value: unknown, path = ""): string[] {
  if (Array.isArray(value)) return [...new Set(value.flatMap((item) => jsonFields(item, `${path}[]`)))];
  if (value === null) return [];
  if (typeof value !== "object") return [`${path}: ${typeof value}`];
  return Object.entries(value).flatMap(([key, field]) => jsonFields(field, `${path}.${key}`));
}
