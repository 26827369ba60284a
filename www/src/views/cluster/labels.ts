// What records and partitions are called in the picture, and how wide that is.

import { LIST_NAMES } from "../../basics/record-lists.js";
import { partitionName } from "../../basics/partition-name.js";
import type { CellText, ClientRole, RecordView, Scene, TopicPartition } from "../../engine/index.js";
import { distinguishingField, valuesInLogs, type Field } from "./json-label.js";

/** The default width of a label. A longer one loses its middle, because labels usually differ at the end. */
const LABEL_COLUMNS_MAX = 11;

/** `orders-0, 1, 2` for three partitions of one topic. */
export function partitionNames(partitions: TopicPartition[]): string {
  const names = partitions.map((partition, index) =>
    partitions[index - 1]?.topic === partition.topic ? partition.partition : partitionName(partition),
  );
  return names.join(", ");
}

export const consumes = (role: ClientRole): boolean => role === "consumer" || role === "share-consumer";

/** The records of a scene: those in the clients' lists, and then those in the logs. */
export function recordsOf({ clients, partitions }: Scene): RecordView[] {
  const items = clients.flatMap((client) => LIST_NAMES.flatMap((name) => client[name]?.items ?? []));
  const inClients = items.flatMap((item) => ("record" in item ? item.record : []));

  const cells = partitions.flatMap(({ replicas }) => replicas.flatMap(({ cells }) => cells));
  const inLogs = cells.flatMap((cell) => cell ?? []);
  return [...inClients, ...inLogs];
}

export function isMarker({ mark }: RecordView): boolean {
  return mark === "commit-marker" || mark === "abort-marker";
}

export function recordLabel({ key, value, mark }: RecordView, cells: CellText): string {
  if (mark === "commit-marker") return "COMMIT";
  if (mark === "abort-marker") return "ABORT";
  if (cells === "key") return key ?? "null";
  if (cells === "both" && key !== undefined) return `${key}:${value ?? "null"}`;
  return value ?? "null";
}

/** Width in monospace columns: CJK characters and emoji take two. */
export function columnsOf(text: string): number {
  return [...text].reduce((sum, character) => sum + (character >= "\u2e80" ? 2 : 1), 0);
}

/** Shortens a text to its start or its end, with an ellipsis. */
function truncate(text: string, columns: number, kept: "start" | "end"): string {
  if (columnsOf(text) <= columns) return text;

  // The ellipsis takes one column.
  const characters = kept === "start" ? [...text].slice(0, columns) : [...text].slice(-columns);
  while (characters.length > 0 && columnsOf(characters.join("")) >= columns) {
    if (kept === "start") characters.pop();
    else characters.shift();
  }

  // A leading hyphen would read as a minus sign.
  const rest = characters.join("");
  return kept === "start" ? `${rest}…` : `…${rest.replace(/^-/, "")}`;
}

/**
 * Labels a record by one JSON field, as `name:value`. If that is too long, the name is shortened and then dropped. The
 * value is shortened last, because a part of a number would be read as another number.
 */
function fieldLabel({ name, value, values }: Field, columns: number): string {
  const nameColumns = columns - columnsOf(value) - 1;
  if (nameColumns >= 2) return `${truncate(name, nameColumns, "start")}:${value}`;

  // The value keeps its start if that still tells all values of the field apart, and otherwise its end.
  const starts = new Set([...values].map((other) => truncate(other, columns, "start")));
  const startsDiffer = starts.size === values.size;
  return truncate(value, columns, startsDiffer ? "start" : "end");
}

/**
 * A record's label, shortened to at most `columns`. A long JSON value is labelled by one field, which is chosen so that
 * it differs between the records of `scene`. Any other long label loses its middle.
 */
export function shortLabel(record: RecordView, cells: CellText, scene?: Scene, columns = LABEL_COLUMNS_MAX): string {
  let label = recordLabel(record, cells);
  if (columnsOf(label) <= columns) return label;

  if (cells !== "key") {
    const field = distinguishingField(record.value ?? "", scene && valuesInLogs(scene));
    if (field) return fieldLabel(field, columns);
  }

  // The label keeps its last two characters, and as many of its first as fit: `order-123456` becomes `order-12…56`.
  // A wide character takes two columns, so the loop may have to drop further characters.
  const characters = [...label];
  const end = characters.slice(-2).join("");
  for (let head = columns - 3; head >= 0 && columnsOf(label) > columns; head--) {
    label = `${characters.slice(0, head).join("")}…${end}`;
  }
  return label;
}

/** A record's accessible name: its whole label, and the text that is drawn, which is what voice control expects. */
export function accessibleLabel(record: RecordView, cells: CellText, drawn: string): string {
  const whole = recordLabel(record, cells);
  if (isMarker(record)) return whole;
  return drawn.startsWith(whole) ? drawn : `${whole}, ${drawn}`;
}

/** A key that is equal for a record in its producer, in every replica and in its consumers. */
export function identity({ record: recordId, partition, offset }: RecordView): string {
  if (recordId === undefined && partition) return `${partitionName(partition)}@${offset}`;
  return String(recordId);
}
