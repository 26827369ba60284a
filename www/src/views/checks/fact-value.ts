// Formats the value of a fact.

import { grouped, signed } from "../../basics/format.js";
import type { FactValue, FactView } from "../../engine/index.js";
import { checksMessages } from "../../messages/checks.js";
import type { Language } from "../../messages/language.js";

export function factValue(value: FactValue, { unit }: FactView, language: Language): string {
  const text = checksMessages[language];
  if (typeof value === "boolean") return value ? text.yes : text.no;
  if (typeof value === "number") return unit === "ms" ? `${grouped(value)} ms` : signed(value);
  return value === "[]" || value === "" ? text.none : value;
}
