// The sequence diagram's text. Labels are a few words; their tooltips are the sentences of captions.ts.
// In each entry of `mark`, `m` has the mark's fields and its `MarkFacts`.

import type { RecordSpan } from "../../pkg/steplog.js";
import type { Language } from "./language.js";
import type { MarkFacts, MarkTexts } from "./mark-captions.js";
import { durationOf, offsets, rangeOffsets } from "./marks.js";
import { counted } from "./plural.js";

interface SequenceMessages {
  diagram: string;
  hint: string;
  background: string;
  backgroundHint: string;
  empty: string;
  later: (span: string) => string;
  /** Prefixes a label with its partition. */
  inPartition: (partition: string, label: string) => string;
  mark: MarkTexts;
}

/** Lists the values of a run of records: `“a”`, `“a”, “b”` or `“a”…“f”`. It is empty if the records have no values. */
function values({ count, record, lastRecord }: MarkFacts): string {
  if (count === 1) return record;
  if (!record || !lastRecord) return "";
  return `${record}${count === 2 ? ", " : "…"}${lastRecord}`;
}

const recordsEn = (m: MarkFacts): string => values(m) || (m.count === 1 ? "record" : `${m.count} records`);

const rangeEn = (range: RecordSpan): string => `${range.partition}: ${rangeOffsets(range, "en")}`;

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
        : `${recordsEn(m)} acknowledged, ${offsets.en(m.offset, m.runLastOffset)}`,
    failed: (m) => `${recordsEn(m)} failed${m.exception && `: ${m.exception}`}`,
    "waiting-for-metadata": () => "waiting for metadata",
    "batch-expired": (m) => `batch expired after ${durationOf(m.ms)}`,
    "batch-retried": (m) => `retry${m.isReal ? "" : ` ${m.attempt}`}${m.error && ` after ${m.error}`}`,
    rebootstrapped: () => "metadata discarded",
    disconnected: () => "disconnected",
    "connection-failed": (m) => (m.nodeId < 0 ? "cannot connect" : `cannot connect to node ${m.nodeId}`),
    polled: (m) => `${m.isReal ? "fetched" : "polled"} ${counted(m.records, "record")}`,
    flushed: () => "flush() returned",
    closed: () => "closed",
    configured: (m) => m.setting,
    appended: (m) => `${offsets.en(m.offset, m.runLastOffset)} written`,
    "duplicate-batch": (m) => `duplicate of offset ${m.offset} discarded`,
    refused: (m) => `rejected: ${m.error}`,
    "high-watermark": (m) => `high watermark ${m.offset}`,
    "log-loaded": (m) => `log loaded, end offset ${m.logEndOffset}${m.bytes ? `, ${m.bytes} bytes truncated` : ""}`,
    "topic-created": () => "topic created",
    "became-leader": (m) => `leader in epoch ${m.leaderEpoch}`,
    serving: () => "ready",
    "connection-refused": () => "connection closed",
    "producer-id-assigned": (m) => `producer ID ${m.producerId} assigned`,
    truncated: (m) => `${offsets.en(m.logEndOffset, m.previousEndOffset - 1)} truncated`,
    "commit-marker": (m) => `COMMIT marker at offset ${m.offset}`,
    "abort-marker": (m) => `ABORT marker at offset ${m.offset}`,
    "group-state": (m) => `${m.group}: ${m.state}, ${m.inShareGroup ? "epoch" : "generation"} ${m.generation}`,
    "member-joined": (m) => `${m.member} joined`,
    "member-left": (m) => `${m.member} left`,
    "session-timed-out": (m) => `${m.member} removed: session timeout`,
    "rebalance-timed-out": (m) => `${m.member} removed: rebalance timeout`,
    "member-replaced": (m) => `static member ${m.member} replaced`,
    "group-full": (m) => `${m.member} removed: group is full`,
    "member-assigned": (m) => `${m.member} assigned ${m.partitions.join(", ") || "no partitions"}`,
    "offset-committed": (m) => `${m.partition}: offset ${m.committedOffset} committed`,
    "offset-pending": (m) => `${m.partition}: offset ${m.committedOffset} pending in transaction`,
    "offset-deleted": (m) => `${m.partition}: committed offset deleted`,
    "transaction-state": (m) => `${m.transactionalId}: ${m.state}, epoch ${m.producerEpoch}`,
    "transaction-timed-out": (m) => `${m.transactionalId} timed out after ${durationOf(m.ms)}`,
    "coordinator-failed": () => "coordinator unavailable",
    called: (m) => m.call,
    "listener-called": (m) => `onPartitions${m.event} [${m.partitions.join(", ")}]`,
    "call-failed": (m) => m.exception,
    processed: (m) => `${rangeEn(m.range)} processed`,
    acquired: (m) => `${rangeEn(m.range)} acquired by ${m.member}, delivery ${m.deliveryCount}`,
    accepted: (m) => `${rangeEn(m.range)} accepted`,
    released: (m) => `${rangeEn(m.range)} released`,
    rejected: (m) => `${rangeEn(m.range)} rejected`,
    "lock-renewed": (m) => `${rangeEn(m.range)}, lock renewed`,
    "lock-expired": (m) => `${rangeEn(m.range)}, lock expired`,
    "share-session-closed": (m) => `${rangeEn(m.range)} released, session closed`,
    archived: (m) => `${rangeEn(m.range)} archived after ${m.deliveryCount} deliveries`,
    "start-offset": (m) => `${m.partition}: start offset ${m.offset} of ${m.group}`,
  },
};

const recordsZh = (m: MarkFacts): string => values(m) || `${m.count} 条消息`;

const rangeZh = (range: RecordSpan): string => `${range.partition}：${rangeOffsets(range, "zh")}`;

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
        : `${recordsZh(m)}已确认，${offsets.zh(m.offset, m.runLastOffset)}`,
    failed: (m) => `${recordsZh(m)}发送失败${m.exception && `：${m.exception}`}`,
    "waiting-for-metadata": () => "等待元数据",
    "batch-expired": (m) => `批次在 ${durationOf(m.ms)} 后过期`,
    "batch-retried": (m) => `${m.isReal ? "" : `第 ${m.attempt} 次`}重试${m.error && `：${m.error}`}`,
    rebootstrapped: () => "丢弃元数据",
    disconnected: () => "连接断开",
    "connection-failed": (m) => (m.nodeId < 0 ? "连接失败" : `无法连接节点 ${m.nodeId}`),
    polled: (m) => `拉取到 ${m.records} 条消息`,
    flushed: () => "flush() 返回",
    closed: () => "已关闭",
    configured: (m) => m.setting,
    appended: (m) => `写入${offsets.zh(m.offset, m.runLastOffset)}`,
    "duplicate-batch": (m) => `丢弃重复批次（位移 ${m.offset}）`,
    refused: (m) => `拒绝写入：${m.error}`,
    "high-watermark": (m) => `高水位 ${m.offset}`,
    "log-loaded": (m) => `加载日志，末端位移 ${m.logEndOffset}${m.bytes ? `，截掉 ${m.bytes} 字节` : ""}`,
    "topic-created": () => "创建 topic",
    "became-leader": (m) => `成为 leader，纪元 ${m.leaderEpoch}`,
    serving: () => "就绪",
    "connection-refused": () => "关闭连接",
    "producer-id-assigned": (m) => `分配生产者 ID ${m.producerId}`,
    truncated: (m) => `截断${offsets.zh(m.logEndOffset, m.previousEndOffset - 1)}`,
    "commit-marker": (m) => `COMMIT 标记，位移 ${m.offset}`,
    "abort-marker": (m) => `ABORT 标记，位移 ${m.offset}`,
    "group-state": (m) =>
      `${m.group}：${m.state}，${m.inShareGroup ? `纪元 ${m.generation}` : `第 ${m.generation} 代`}`,
    "member-joined": (m) => `${m.member} 加入`,
    "member-left": (m) => `${m.member} 离开`,
    "session-timed-out": (m) => `${m.member} 会话超时，被移出`,
    "rebalance-timed-out": (m) => `${m.member} 再均衡超时，被移出`,
    "member-replaced": (m) => `静态成员 ${m.member} 被取代`,
    "group-full": (m) => `消费组已满，${m.member} 被移出`,
    "member-assigned": (m) =>
      m.partitions.length > 0 ? `${m.member} 分配到 ${m.partitions.join(", ")}` : `${m.member} 没有分配到分区`,
    "offset-committed": (m) => `${m.partition}：提交位移 ${m.committedOffset}`,
    "offset-pending": (m) => `${m.partition}：位移 ${m.committedOffset} 等待事务提交`,
    "offset-deleted": (m) => `${m.partition}：删除已提交位移`,
    "transaction-state": (m) => `${m.transactionalId}：${m.state}，纪元 ${m.producerEpoch}`,
    "transaction-timed-out": (m) => `事务 ${m.transactionalId} 超时（${durationOf(m.ms)}）`,
    "coordinator-failed": () => "协调器不可用",
    called: (m) => m.call,
    "listener-called": (m) => `onPartitions${m.event} [${m.partitions.join(", ")}]`,
    "call-failed": (m) => m.exception,
    processed: (m) => `${m.range.partition}：已处理${rangeOffsets(m.range, "zh")}`,
    acquired: (m) => `${rangeZh(m.range)} 由 ${m.member} 获取，第 ${m.deliveryCount} 次投递`,
    accepted: (m) => `${rangeZh(m.range)} 被接受`,
    released: (m) => `${rangeZh(m.range)} 被释放`,
    rejected: (m) => `${rangeZh(m.range)} 被拒绝`,
    "lock-renewed": (m) => `${rangeZh(m.range)} 的锁续期`,
    "lock-expired": (m) => `${rangeZh(m.range)} 的锁过期`,
    "share-session-closed": (m) => `${rangeZh(m.range)} 随会话结束而释放`,
    archived: (m) => `${rangeZh(m.range)} 投递 ${m.deliveryCount} 次后归档`,
    "start-offset": (m) => `${m.partition}：${m.group} 的起始位移 ${m.offset}`,
  },
};

export const sequenceMessages: Record<Language, SequenceMessages> = { en, zh };
