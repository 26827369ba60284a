// What records and partitions are called in the picture, and how wide that is.

import type { CellText, RecordView, TopicPartition } from "../../engine/index.js";

/** A longer label loses its middle, because labels usually differ at the end. */
const LABEL_COLUMNS_MAX = 11;

export function partitionName({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`;
}

export function isMarker({ mark }: RecordView): boolean {
  return mark === "commit-marker" || mark === "abort-marker";
}

export function recordLabel({ key, value, mark }: RecordView, cells: CellText): string {
  if (mark === "commit-marker") return "COMMIT";
  if (mark === "abort-marker") return "ABORT";
  if (cells === "key") return key ?? "null";
  return cells === "both" && key !== undefined ? `${key}:${value ?? "null"}` : (value ?? "null");
}

/** Width in monospace columns: CJK characters and emoji take two. */
export function columnsOf(text: string): number {
  return [...text].reduce((sum, character) => sum + (character >= "\u2e80" ? 2 : 1), 0);
}

export function shortLabel(record: RecordView, cells: CellText, columns = LABEL_COLUMNS_MAX): string {
  const characters = [...recordLabel(record, cells)];
  let label = characters.join("");
  for (let head = columns - 3; head >= 0 && columnsOf(label) > columns; head--)
    label = `${characters.slice(0, head).join("")}…${characters.slice(-2).join("")}`;
  return label;
}

/** Equal for a record in its producer, in every replica and in its consumers. */
export function identity({ record, partition, offset }: RecordView): string {
  return record === undefined && partition ? `${partitionName(partition)}@${offset}` : String(record);
}
