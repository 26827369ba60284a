// The values of a topic often start alike, so their narrow column starts where they differ.

import type { RecordRow } from "../../engine/index.js";
import { payloadLabel } from "./record-content.js";
import { VISIBLE_CHARACTERS, shortener } from "./shortener.js";

/** More than it shows on any screen. */
const CHARACTERS_MAX = 200;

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
