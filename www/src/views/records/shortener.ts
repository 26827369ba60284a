// Shortens texts that start alike to the part in which they differ. For example, "shipped to the address 17" and
// "shipped to the address 42" become "…17" and "…42". JSON objects are shortened to the field in which they differ,
// such as "…id:7".

import { distinguishingField, valuesByPath } from "../cluster/json-label.js";

/** How many characters the record table's column shows on a laptop. */
export const VISIBLE_CHARACTERS = 16;
/**
 * Matches the last word of a common prefix, or at most its last 8 characters. That much of the prefix stays visible.
 */
const LAST_WORD = /[\p{L}\p{N}_-]{0,8}$/u;

/** Returns a function that shortens one of `texts`. They must be sorted, and at least two must differ. */
export function shortener(texts: string[]): (text: string) => string {
  const values = valuesByPath(texts);
  return (text) => {
    const field = distinguishingField(text, values);
    if (!field || field.values.size === 1) return fromDifference(text, texts);

    const { name, value } = field;
    const label = `…${name}:${value}`;
    if (label.length <= VISIBLE_CHARACTERS) return label;

    const shortValue = value.length > VISIBLE_CHARACTERS ? fromDifference(value, [...field.values].sort()) : value;
    return `${shortValue} (${name})`;
  };
}

/** The end of `text`, from the word in which the `sorted` texts begin to differ. */
function fromDifference(text: string, sorted: string[]): string {
  // The texts are sorted, so a prefix that the first and the last have in common is a prefix of all.
  const first = sorted[0] ?? "";
  const last = sorted.at(-1) ?? "";
  let common = "";
  for (const character of text) {
    if (!first.startsWith(character, common.length) || !last.startsWith(character, common.length)) break;
    common += character;
  }

  const from = common.search(LAST_WORD);
  return from > 0 ? `…${text.slice(from)}` : text;
}
