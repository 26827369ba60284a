// Ids for the shapes of the picture, such as cards, records and logs. An element has its id in the attribute
// `data-shape`. Captions, lines and messages use the ids to find the elements that they refer to.

import { partitionName } from "../../basics/partition-name.js";
import type { RecordView, TopicPartition } from "../../engine/index.js";
import type { BoundaryKind } from "./boundaries.js";
import { identity } from "./labels.js";

export const shape = {
  /** `name` is a client's name or a node id. */
  card: (name: string | number): string => `card ${name}`,
  record: (record: RecordView): string => `record ${identity(record)}`,
  partition: (partition: TopicPartition): string => `partition ${partitionName(partition)}`,
  boundary: (kind: BoundaryKind): string => `boundary ${kind}`,
  /** A gauge or a key on a client's card. */
  rule: (client: string, id: string | number): string => `rule ${client} ${id}`,
  /** One bar of a gauge. */
  level: (client: string, setting: string): string => `level ${client} ${setting}`,
  isr: "isr",
  startOffset: "start offset",
};

export function shapesIn(root: ParentNode, name: string): Element[] {
  return [...root.querySelectorAll(`[data-shape="${CSS.escape(name)}"]`)];
}
