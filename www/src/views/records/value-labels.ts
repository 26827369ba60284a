// The values of a topic often start alike, so their narrow column starts where they differ.

import type { RecordRow } from "../../engine/index.js";
import { payloadLabel } from "./record-content.js";
import { VISIBLE_CHARACTERS, shortener } from "./shortener.js";

/** This is more than the column shows on any screen. */
const CHARACTERS_MAX = 200;

/** The label of each row's value. */
export function valueLabels(rows: RecordRow[]): string[] {
  // Values have the same key if they are of one topic, and would look the same in the column.
  const entries = rows.map(({ partition, value }) => {
    const text = payloadLabel(value);
    return { text, key: `${partition.topic} ${text.slice(0, VISIBLE_CHARACTERS)}` };
  });

  const textsByKey = new Map<string, Set<string>>();
  for (const { key, text } of entries) {
    const texts = textsByKey.get(key) ?? new Set<string>();
    texts.add(text);
    textsByKey.set(key, texts);
  }

  const shorteners = new Map<string, (text: string) => string>();
  for (const [key, texts] of textsByKey) {
    if (texts.size > 1) shorteners.set(key, shortener([...texts].sort()));
  }

  return entries.map(({ key, text }) => {
    const label = shorteners.get(key)?.(text) ?? text;
    return label.slice(0, CHARACTERS_MAX);
  });
}
