// The text of a record's details.

import type { Language } from "./language.js";
import { counted } from "./plural.js";

const en = {
  key: "Key",
  position: "Position",
  offsetIn: (offset: number, partition: string): string => `${partition}, offset ${offset}`,
  batch: "Batch",
  batchSize: (records: number, bytes: number): string => `${counted(records, "record")}, ${bytes} bytes`,
  producer: "Producer",
  sequence: (sequence: number): string => `sequence ${sequence}`,
  bytes: "Show the bytes",
  batchAt: (offset: number, partition: string): string => `The batch at offset ${offset} of ${partition}`,
  noBatch: "No broker has this batch at this instant.",
};

const zh: typeof en = {
  key: "Key",
  position: "位置",
  offsetIn: (offset, partition) => `${partition}，位移 ${offset}`,
  batch: "批次",
  batchSize: (records, bytes) => `${records} 条消息，${bytes} 字节`,
  producer: "生产者",
  sequence: (sequence) => `序列号 ${sequence}`,
  bytes: "查看字节",
  batchAt: (offset, partition) => `${partition} 位移 ${offset} 处的批次`,
  noBatch: "此时没有任何 broker 保存着这个批次。",
};

export const recordMessages: Record<Language, typeof en> = { en, zh };
