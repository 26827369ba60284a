// The colours of keys. A record has one only if its label shows the key too.

import type { CellText, RecordView, Scene } from "../../engine/index.js";
import type { Picture } from "./cluster-view.js";
import { recordsOf } from "./labels.js";

/** theme.ts has them. */
const KEY_COLORS = 5;

/** Adds a scene's keys to those known, in the order in which they were sent, so that each keeps its colour. */
export function withKeysOf(scene: Scene, cells: CellText, known: string[]): string[] {
  if (known.length > KEY_COLORS) return known;
  const records = recordsOf(scene).sort((one, other) => (one.record ?? 0) - (other.record ?? 0));
  const shown = records.flatMap(({ key, value }) =>
    key && (cells !== "value" || (value !== key && value?.startsWith(key))) ? key : [],
  );
  return [...new Set([...known, ...shown])];
}

/** With more keys than colours, none has one. */
export function keyClass({ key = "" }: RecordView, { keys }: Pick<Picture, "keys">): string {
  return keys.length <= KEY_COLORS && keys.includes(key) ? `key-${keys.indexOf(key) + 1}` : "";
}
