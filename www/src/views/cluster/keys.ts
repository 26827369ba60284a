// The labels and colours of keys.

import type { LessonInfo, RecordView, Scene } from "../../engine/index.js";
import type { Picture } from "./cluster-view.js";
import { recordsOf, shortLabel } from "./labels.js";

/** The number of key colours in theme.ts. */
const KEY_COLORS = 5;
const KEY_COLUMNS_MAX = 8;

/** The label of a record's key, which is drawn above its cell. Undefined if it has no key, or keys are not drawn. */
export function keyLabel({ key }: RecordView, details: LessonInfo["details"], columns = Infinity): string | undefined {
  if (!key || !details.includes("keys")) return undefined;
  return shortLabel({ key }, "key", undefined, Math.min(columns, KEY_COLUMNS_MAX));
}

/**
 * Appends a scene's new keys to the `known` ones, in the order in which they were sent. A key's index is its colour, so
 * known keys keep theirs. The list ends when all colours are taken.
 */
export function withKeysOf(scene: Scene, { cells, details }: LessonInfo, known: string[]): string[] {
  const drawsKeys = cells !== "value" || details.includes("keys");
  if (!drawsKeys || known.length === KEY_COLORS) return known;

  const records = recordsOf(scene).sort((a, b) => (a.record ?? 0) - (b.record ?? 0));
  const keys = records.flatMap(({ key }) => (key ? [key] : []));
  return [...new Set([...known, ...keys])].slice(0, KEY_COLORS);
}

/** The CSS class of a key's colour. A key that is not among `keys` gets one of their colours, chosen by a hash. */
export function keyClass({ key }: { key?: string | undefined }, { keys }: Pick<Picture, "keys">): string {
  if (!key || keys.length === 0) return "";

  const hash = [...key].reduce((sum, character) => sum + character.charCodeAt(0), 0);
  const colour = keys.includes(key) ? keys.indexOf(key) : hash % KEY_COLORS;
  return `key-${colour + 1}`;
}
