// The values of a topic often start alike, so their narrow column starts where they differ.

import type { RecordRow } from "../../engine/index.js";
import { distinguishingField, valuesByPath } from "../cluster/json-label.js";
import { payloadLabel } from "./record-content.js";

/** What the column shows on a laptop. */
const VISIBLE_CHARACTERS = 16;
/** More than it shows on any screen. */
const CHARACTERS_MAX = 200;
/** The word that has the difference, or the end of a long one. */
const LAST_WORD = /[\p{L}\p{N}_-]{0,8}$/u;

/** In the order of the rows. */
export function valueLabels(rows: RecordRow[]): string[] {
  const start = (text: string): string => text.slice(0, VISIBLE_CHARACTERS);
  const entries = rows.map(({ partition, value }) => {
    const text = payloadLabel(value);
    return { text, key: `${partition.topic} ${start(text)}` };
  });
  const alike = new Map<string, Set<string>>();
  for (const { key, text } of entries) alike.set(key, (alike.get(key) ?? new Set<string>()).add(text));
  const shorteners = new Map(
    [...alike].map(([key, texts]) => [key, texts.size > 1 ? shortener([...texts].sort()) : undefined]),
  );
  return entries.map(({ key, text }) => (shorteners.get(key)?.(text) ?? text).slice(0, CHARACTERS_MAX));
}

/** For two or more different texts, which are sorted. */
function shortener(texts: string[]): (text: string) => string {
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
