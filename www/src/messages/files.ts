// The text of the Files tab.

import type { DamageKind } from "../../pkg/steplog.js";
import type { Language } from "./language.js";
import { counted } from "./plural.js";

/** The metadata log is also on controllers, so its host is called a "node", and not a "broker". */
const METADATA_LOG = "__cluster_metadata-0";

const en = {
  replica: "Partition directory",
  onNode: (name: string, id: number): string => `${name} on ${name === METADATA_LOG ? "node" : "broker"} ${id}`,
  ownFiles: "Your files",
  file: "File",
  allFiles: (count: number): string => counted(count, "file"),
  findBy: "Look up by",
  find: { offset: "Find offset", timestamp: "Find timestamp" },
  open: "Open files…",
  openHint: "Open or drop files from a real Kafka log directory. They stay in your browser.",
  drop: "Drop a segment and its indexes here. They stay in your browser.",
  unreadable: (name: string): string =>
    `${name} could not be read. Choose the files inside a directory, not the directory.`,
  partial: (name: string, loaded: string, size: string): string =>
    `Only the first ${loaded} of ${name} (${size}) were read.`,
  noPartitions: "No broker has a partition yet.",
  noSegments: "This directory has no segments.",

  summary: (segments: number, size: string): string => `${counted(segments, "segment")}, ${size}.`,
  summaryUnflushed: (segments: number, size: string, unflushed: string): string =>
    `${counted(segments, "segment")}, ${size}, of which ${unflushed} ${unflushed === "1 B" ? "is" : "are"} not flushed.`,
  summaryTruncated: (segments: number, size: string, truncated: string): string =>
    `${counted(segments, "segment")}, ${size}. When the broker started, it truncated ${truncated} after the last valid batch.`,
  truncated: (size: string): string => `✕ ${size} truncated`,
  otherSegments: (count: number): string => `${counted(count, "more segment")} in the file list`,
  otherBatches: (count: number): string => counted(count, "more batch", "more batches"),
  active: "active",
  neverCompacted: "active: not compacted",
  rollsAt: "a write past this starts a new file",
  newestAge: "age of its newest record",
  deleted: "deleted",
  empty: "empty",
  commit: "commit",
  abort: "abort",
  noRecords: "no records",
  batch: (first: number, last: number, position: number, size: number): string =>
    `Batch with ${first === last ? `offset ${first}` : `offsets ${first} to ${last}`}, ${size} bytes at position ${position}`,
  badCrc: "CRC mismatch",
  damage: {
    incomplete: "torn batch",
    "invalid-header": "not a batch",
    "old-format": "format before Kafka 0.11",
  } satisfies Record<DamageKind, string>,
  damageAt: (what: string, position: number): string => `Reading stops at position ${position}: ${what}.`,
  legend: {
    numbers: "offset above, byte position below",
    times: "below: timestamp, byte position",
    unflushed: "not flushed",
    index: "index entry",
    timeIndex: "time index entry",
    scanned: "scanned",
    removed: "removed",
    removedByCompaction: "removed: only a key’s last value stays",
    tombstone: "deletes its key; kept for delete.retention.ms",
    gap: "offsets without a record",
  },

  lookup: {
    target: {
      offset: (value: number): string => `Looking for offset ${value}.`,
      timestamp: (value: number): string => `Looking for timestamp ${value}.`,
    },
    segment: "Segment",
    timeIndex: "Time index",
    index: "Index",
    scan: "Scan",
    baseOffset: (offset: number): string => `base offset ${offset}`,
    timeEntry: (timestamp: number, offset: number): string => `${timestamp} → offset ${offset}`,
    noTimeEntry: "no entry",
    entry: (offset: number, position: number): string => `offset ${offset} → byte ${position}`,
    noEntry: "no entry → byte 0",
    found: (scanned: number, offset: number): string => `${counted(scanned, "batch", "batches")} → offset ${offset}`,
    missing: {
      offset: (value: number): string => `Offset ${value} is outside these segments.`,
      timestamp: (value: number): string => `No record has a timestamp of ${value} or later.`,
    },
  },

  lastCompaction: "Last compaction",
  before: "Before",
  after: "After",
  notCompacted: "This replica has not been compacted recently.",

  back: "Segments",
  previous: "Previous",
  next: "Next",
  download: "Download",
  entries: "Entries",
  linkToOffset: (offset: number): string => `offset ${offset}`,
  emptyFile: "This file is empty.",
  noEntries: "This index has no entries yet.",
  preallocated: "The rest of the file is preallocated zeros.",
};

const zh: typeof en = {
  replica: "分区目录",
  onNode: (name, id) => `${name === METADATA_LOG ? "节点" : "broker"} ${id} 的 ${name}`,
  ownFiles: "本地文件",
  file: "文件",
  allFiles: (count) => `${count} 个文件`,
  findBy: "查找方式",
  find: { offset: "查找位移", timestamp: "查找时间戳" },
  open: "打开文件…",
  openHint: "打开或拖入真实 Kafka 日志目录中的文件。文件只在浏览器中读取，不会上传。",
  drop: "把日志段及其索引拖到这里。文件不会上传。",
  unreadable: (name) => `无法读取 ${name}。请选择目录中的文件，而不是目录本身。`,
  partial: (name, loaded, size) => `${name}（${size}）只读取了前 ${loaded}。`,
  noPartitions: "broker 上还没有分区。",
  noSegments: "这个目录里没有日志段。",

  summary: (segments, size) => `${segments} 个日志段，共 ${size}。`,
  summaryUnflushed: (segments, size, unflushed) => `${segments} 个日志段，共 ${size}，其中 ${unflushed} 未刷盘。`,
  summaryTruncated: (segments, size, truncated) =>
    `${segments} 个日志段，共 ${size}。broker 启动时截掉了最后一个有效批次之后的 ${truncated}。`,
  truncated: (size) => `✕ 已截掉 ${size}`,
  otherSegments: (count) => `另有 ${count} 个日志段，见文件列表`,
  otherBatches: (count) => `另有 ${count} 个批次`,
  active: "活跃",
  neverCompacted: "活跃段不压实",
  rollsAt: "写入时超过上限就滚动",
  newestAge: "最新一条消息已保留",
  deleted: "已删除",
  empty: "空",
  commit: "提交",
  abort: "中止",
  noRecords: "无消息",
  batch: (first, last, position, size) =>
    `位移 ${first === last ? first : `${first} 到 ${last}`} 的批次，位置 ${position}，${size} 字节`,
  badCrc: "CRC 不匹配",
  damage: { incomplete: "不完整的批次", "invalid-header": "不是批次", "old-format": "Kafka 0.11 之前的格式" },
  damageAt: (what, position) => `读到位置 ${position} 为止：${what}。`,
  legend: {
    numbers: "上方是位移，下方是字节位置",
    times: "下方是时间戳和字节位置",
    unflushed: "未刷盘",
    index: "索引项",
    timeIndex: "时间索引项",
    scanned: "已扫描",
    removed: "被清除",
    removedByCompaction: "被清除：每个 key 只留最新值",
    tombstone: "删除该 key，自身保留 delete.retention.ms",
    gap: "没有消息的位移",
  },

  lookup: {
    target: { offset: (value) => `查找位移 ${value}。`, timestamp: (value) => `查找时间戳 ${value}。` },
    segment: "日志段",
    timeIndex: "时间索引",
    index: "位移索引",
    scan: "扫描",
    baseOffset: (offset) => `起始位移 ${offset}`,
    timeEntry: (timestamp, offset) => `${timestamp} → 位移 ${offset}`,
    noTimeEntry: "没有索引项",
    entry: (offset, position) => `位移 ${offset} → 位置 ${position}`,
    noEntry: "没有索引项 → 位置 0",
    found: (scanned, offset) => `${scanned} 个批次 → 位移 ${offset}`,
    missing: {
      offset: (value) => `位移 ${value} 不在这些日志段的范围内。`,
      timestamp: (value) => `没有时间戳不早于 ${value} 的消息。`,
    },
  },

  lastCompaction: "最近一次压实",
  before: "压实前",
  after: "压实后",
  notCompacted: "这个副本最近没有压实过。",

  back: "日志段",
  previous: "上一个",
  next: "下一个",
  download: "下载",
  entries: "索引项",
  linkToOffset: (offset) => `位移 ${offset}`,
  emptyFile: "这个文件是空的。",
  noEntries: "这个索引还没有索引项。",
  preallocated: "文件其余部分是预分配的零。",
};

export type FilesMessages = typeof en;
export const filesMessages: Record<Language, FilesMessages> = { en, zh };
