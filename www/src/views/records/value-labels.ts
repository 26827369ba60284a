// Labels the values in the Records tab. The values of a topic often start alike, and the column is narrow. So values
// that would look the same are shortened to the part in which they differ.

import type { RecordRow } from "../../engine/index.js";
import { payloadLabel } from "./record-content.js";
import { VISIBLE_CHARACTERS, shortener } from "./shortener.js";

/** This is more than the column shows on any screen. */
const CHARACTERS_MAX = 200;

/** The label of each row's value. */
export function valueLabels(rows: RecordRow[]): string[] {
  // Values are in the same group if they are of one topic, and would look the same in the column.
  const entries = rows.map(({ partition, value }) => {
    const text = payloadLabel(value);
    return { text, group: `${partition.topic} ${text.slice(0, VISIBLE_CHARACTERS)}` };
  });

  const textsByGroup = new Map<string, Set<string>>();
  for (const { group, text } of entries) {
    const texts = textsByGroup.get(group) ?? new Set<string>();
    texts.add(text);
    textsByGroup.set(group, texts);
  }

  const shorteners = new Map<string, (text: string) => string>();
  for (const [group, texts] of textsByGroup) {
    if (texts.size > 1) shorteners.set(group, shortener([...texts].sort()));
  }

  return entries.map(({ group, text }) => {
    const label = shorteners.get(group)?.(text) ?? text;
    return label.slice(0, CHARACTERS_MAX);
  });
}
