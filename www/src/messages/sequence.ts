// The sequence diagram's text. Labels are a few words; their tooltips are the sentences of captions.ts.

import type { MarkFacts } from "../captions.js";
import type { MarkView } from "../engine/index.js";
import type { TextsByKind } from "./faults.js";
import type { Language } from "./language.js";
import {
  durationOf,
  exceptionName,
  lastTruncated,
  offsets,
  parsePartitions,
  parseProcessed,
  parseState,
  parseTransition,
  type TransitionText,
} from "./marks.js";

interface SequenceMessages {
  diagram: string;
  hint: string;
  background: string;
  backgroundHint: string;
  empty: string;
  later: (span: string) => string;
  /** Prefixes a label with its partition. */
  inPartition: (partition: string, label: string) => string;
  mark: TextsByKind<MarkView["kind"], MarkFacts>;
}

/** `“a”`, `“a”, “b”` or `“a”…“f”`. Empty if the records have no values. */
function values({ count, record, lastRecord }: MarkFacts): string {
  if (count === 1) return record;
  return record && lastRecord && `${record}${count === 2 ? ", " : "…"}${lastRecord}`;
}

const recordsEn = (m: MarkFacts): string => values(m) || (m.count === 1 ? "record" : `${m.count} records`);

const sharedEn =
  (text: TransitionText) =>
  (m: MarkFacts): string => {
    const { member, partition, range } = parseTransition(m.detail, "en");
    return text(member, `${partition}: ${range}`, m.deliveryCount);
  };

const en: SequenceMessages = {
  diagram: "Sequence diagram. Time runs down. Up and Down select a frame, and Enter opens it.",
  hint: "Select an arrow to inspect it",
  background: "Background traffic",
  backgroundHint: "Heartbeats, empty fetches, metadata refreshes, connection setup and measuring clients",
  empty: "Nothing has been sent yet.",
  later: (span) => `${span} later`,
  inPartition: (partition, label) => `${partition}: ${label}`,
  mark: {
    "send-called": (m) => `send ${recordsEn(m)}`,
    ok: (m) =>
      m.offset === undefined
        ? `${recordsEn(m)} ${m.isReal ? "sent with acks=0" : "reported as sent"}`
        : `${recordsEn(m)} acknowledged, ${offsets.en(m.offset, m.lastOffset)}`,
    failed: (m) => `${recordsEn(m)} failed${m.detail && `: ${exceptionName(m.detail)}`}`,
    "waiting-for-metadata": () => "waiting for metadata",
    "batch-expired": (m) => `batch expired after ${durationOf(m.ms)}`,
    "batch-retried": (m) => `retry${m.isReal ? "" : ` ${m.attempt}`}${m.detail && ` after ${m.detail}`}`,
    rebootstrapped: () => "metadata discarded",
    disconnected: () => "disconnected",
    "connection-failed": (m) => (m.nodeId === undefined ? "cannot connect" : `cannot connect to node ${m.nodeId}`),
    polled: (m) => `${m.isReal ? "fetched" : "polled"} ${m.records === 1 ? "1 record" : `${m.records} records`}`,
    flushed: () => "flush() returned",
    closed: () => "closed",
    configured: (m) => m.detail,
    appended: (m) => `${offsets.en(m.offset, m.lastOffset)} written`,
    "duplicate-batch": (m) => `duplicate of offset ${m.offset} discarded`,
    refused: (m) => `rejected: ${m.detail}`,
    "high-watermark": (m) => `high watermark ${m.offset}`,
    "log-loaded": (m) => `log loaded, end offset ${m.logEndOffset}${m.bytes ? `, ${m.bytes} bytes truncated` : ""}`,
    "topic-created": () => "topic created",
    "became-leader": (m) => `leader in epoch ${m.leaderEpoch}`,
    serving: () => "ready",
    "connection-refused": () => "connection closed",
    "producer-id-assigned": (m) => `producer ID ${m.producerId} assigned`,
    truncated: (m) => `${offsets.en(m.logEndOffset, lastTruncated(m))} truncated`,
    "commit-marker": (m) => `COMMIT marker at offset ${m.offset}`,
    "abort-marker": (m) => `ABORT marker at offset ${m.offset}`,
    "group-state": (m) => `${m.detail}, ${m.inShareGroup ? "epoch" : "generation"} ${m.generation}`,
    "member-joined": (m) => `${m.detail} joined`,
    "member-left": (m) => `${m.detail} left`,
    "session-timed-out": (m) => `${m.detail} removed: session timeout`,
    "rebalance-timed-out": (m) => `${m.detail} removed: rebalance timeout`,
    "member-replaced": (m) => `static member ${m.detail} replaced`,
    "group-full": (m) => `${m.detail} removed: group is full`,
    "member-assigned": (m) => {
      const { name, partitions } = parsePartitions(m.detail);
      return `${name} assigned ${partitions || "no partitions"}`;
    },
    "offset-committed": (m) => `${m.detail}: offset ${m.committedOffset} committed`,
    "offset-pending": (m) => `${m.detail}: offset ${m.committedOffset} pending in transaction`,
    "offset-deleted": (m) => `${m.detail}: committed offset deleted`,
    "transaction-state": (m) => `${m.detail}, epoch ${m.producerEpoch}`,
    "transaction-timed-out": (m) => `${m.detail} timed out after ${durationOf(m.ms)}`,
    "coordinator-failed": () => "coordinator unavailable",
    called: (m) => m.detail,
    "call-failed": (m) => exceptionName(m.detail),
    processed: (m) => {
      const { partition, first, last } = parseProcessed(m.detail);
      return `${partition}: ${offsets.en(first, last)} processed`;
    },
    acquired: sharedEn((member, records, count) => `${records} acquired by ${member}, delivery ${count}`),
    accepted: sharedEn((_, records) => `${records} accepted`),
    released: sharedEn((_, records) => `${records} released`),
    rejected: sharedEn((_, records) => `${records} rejected`),
    "lock-renewed": sharedEn((_, records) => `${records}, lock renewed`),
    "lock-expired": sharedEn((_, records) => `${records}, lock expired`),
    "share-session-closed": sharedEn((_, records) => `${records} released, session closed`),
    archived: sharedEn((_, records, count) => `${records} archived after ${count} deliveries`),
    "start-offset": (m) => {
      const { id, state: partition } = parseState(m.detail);
      return `${partition}: start offset ${m.offset} of ${id}`;
    },
  },
};

const recordsZh = (m: MarkFacts): string => values(m) || `${m.count} 条消息`;

const sharedZh =
  (text: TransitionText) =>
  (m: MarkFacts): string => {
    const { member, partition, range } = parseTransition(m.detail, "zh");
    return text(member, `${partition}：${range}`, m.deliveryCount);
  };

const zh: SequenceMessages = {
  diagram: "时序图，时间自上而下。用上下方向键选择一帧，按回车键查看。",
  hint: "点击箭头查看详情",
  background: "后台流量",
  backgroundHint: "心跳、空的拉取、元数据刷新、建立连接，以及用于测量的客户端",
  empty: "还没有发送任何请求。",
  later: (span) => `${span} 后`,
  inPartition: (partition, label) => `${partition}：${label}`,
  mark: {
    "send-called": (m) => `发送 ${recordsZh(m)}`,
    ok: (m) =>
      m.offset === undefined
        ? `${recordsZh(m)}${m.isReal ? "以 acks=0 发出" : "报告发送成功"}`
        : `${recordsZh(m)}已确认，${offsets.zh(m.offset, m.lastOffset)}`,
    failed: (m) => `${recordsZh(m)}发送失败${m.detail && `：${exceptionName(m.detail)}`}`,
    "waiting-for-metadata": () => "等待元数据",
    "batch-expired": (m) => `批次在 ${durationOf(m.ms)} 后过期`,
    "batch-retried": (m) => `${m.isReal ? "" : `第 ${m.attempt} 次`}重试${m.detail && `：${m.detail}`}`,
    rebootstrapped: () => "丢弃元数据",
    disconnected: () => "连接断开",
    "connection-failed": (m) => (m.nodeId === undefined ? "连接失败" : `无法连接节点 ${m.nodeId}`),
    polled: (m) => `拉取到 ${m.records} 条消息`,
    flushed: () => "flush() 返回",
    closed: () => "已关闭",
    configured: (m) => m.detail,
    appended: (m) => `写入${offsets.zh(m.offset, m.lastOffset)}`,
    "duplicate-batch": (m) => `丢弃重复批次（位移 ${m.offset}）`,
    refused: (m) => `拒绝写入：${m.detail}`,
    "high-watermark": (m) => `高水位 ${m.offset}`,
    "log-loaded": (m) => `加载日志，末端位移 ${m.logEndOffset}${m.bytes ? `，截掉 ${m.bytes} 字节` : ""}`,
    "topic-created": () => "创建 topic",
    "became-leader": (m) => `成为 leader，纪元 ${m.leaderEpoch}`,
    serving: () => "就绪",
    "connection-refused": () => "关闭连接",
    "producer-id-assigned": (m) => `分配生产者 ID ${m.producerId}`,
    truncated: (m) => `截断${offsets.zh(m.logEndOffset, lastTruncated(m))}`,
    "commit-marker": (m) => `COMMIT 标记，位移 ${m.offset}`,
    "abort-marker": (m) => `ABORT 标记，位移 ${m.offset}`,
    "group-state": (m) => {
      const { id, state } = parseState(m.detail);
      return `${id}：${state}，${m.inShareGroup ? `纪元 ${m.generation}` : `第 ${m.generation} 代`}`;
    },
    "member-joined": (m) => `${m.detail} 加入`,
    "member-left": (m) => `${m.detail} 离开`,
    "session-timed-out": (m) => `${m.detail} 会话超时，被移出`,
    "rebalance-timed-out": (m) => `${m.detail} 再均衡超时，被移出`,
    "member-replaced": (m) => `静态成员 ${m.detail} 被取代`,
    "group-full": (m) => `消费组已满，${m.detail} 被移出`,
    "member-assigned": (m) => {
      const { name, partitions } = parsePartitions(m.detail);
      return partitions ? `${name} 分配到 ${partitions}` : `${name} 没有分配到分区`;
    },
    "offset-committed": (m) => `${m.detail}：提交位移 ${m.committedOffset}`,
    "offset-pending": (m) => `${m.detail}：位移 ${m.committedOffset} 等待事务提交`,
    "offset-deleted": (m) => `${m.detail}：删除已提交位移`,
    "transaction-state": (m) => {
      const { id, state } = parseState(m.detail);
      return `${id}：${state}，纪元 ${m.producerEpoch}`;
    },
    "transaction-timed-out": (m) => `事务 ${m.detail} 超时（${durationOf(m.ms)}）`,
    "coordinator-failed": () => "协调器不可用",
    called: (m) => m.detail,
    "call-failed": (m) => exceptionName(m.detail),
    processed: (m) => {
      const { partition, first, last } = parseProcessed(m.detail);
      return `${partition}：已处理${offsets.zh(first, last)}`;
    },
    acquired: sharedZh((member, records, count) => `${records} 由 ${member} 获取，第 ${count} 次投递`),
    accepted: sharedZh((_, records) => `${records} 被接受`),
    released: sharedZh((_, records) => `${records} 被释放`),
    rejected: sharedZh((_, records) => `${records} 被拒绝`),
    "lock-renewed": sharedZh((_, records) => `${records} 的锁续期`),
    "lock-expired": sharedZh((_, records) => `${records} 的锁过期`),
    "share-session-closed": sharedZh((_, records) => `${records} 随会话结束而释放`),
    archived: sharedZh((_, records, count) => `${records} 投递 ${count} 次后归档`),
    "start-offset": (m) => {
      const { id, state: partition } = parseState(m.detail);
      return `${partition}：${id} 的起始位移 ${m.offset}`;
    },
  },
};

export const sequenceMessages: Record<Language, SequenceMessages> = { en, zh };
