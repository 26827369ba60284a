// Shortens texts that start alike to the part in which they differ.

import { distinguishingField, valuesByPath } from "../cluster/json-label.js";

/** What the record table's column shows on a laptop. */
export const VISIBLE_CHARACTERS = 16;
/** The word that has the difference, or the end of a long one. */
const LAST_WORD = /[\p{L}\p{N}_-]{0,8}$/u;

/** For two or more different texts, which are sorted. */
export function shortener(texts: string[]): (text: string) => string {
  const values = valuesByPath(texts);
  return (text) => {
    const field = distinguishingField(text, values);
    if (!field || field.values.size === 1) return fromDifference(text, texts);
    const { name, value } = field;
    const label = `…${name}:${value}`;
    if (label.length <= VISIBLE_CHARACTERS) return label;
    return `${value.length > VISIBLE_CHARACTERS ? fromDifference(value, [...field.values].sort()) : value} (${name})`;
  };
}

/** What the first and the last of `sorted` have in common, all have. */
function fromDifference(text: string, sorted: string[]): string {
  let common = "";
  for (const character of text) {
    if (!sorted[0]?.startsWith(character, common.length) || !sorted.at(-1)?.startsWith(character, common.length)) break;
    common += character;
  }
  const from = common.search(LAST_WORD);
  return from > 0 ? `…${text.slice(from)}` : text;
}
