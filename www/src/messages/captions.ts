// The captions below the picture: one sentence for each kind of mark, which is an event on the run's timeline.
// In each entry, `m` has the mark's fields and its `MarkFacts`. The sentences for faults are in faults.ts.

import type { RecordSpan } from "../../pkg/steplog.js";
import type { Language } from "./language.js";
import type { MarkFacts, MarkTexts } from "./mark-captions.js";
import { durationOf, offsets, rangeOffsets } from "./marks.js";
import { counted } from "./plural.js";

interface CaptionMessages {
  broker: (id: string) => string;
  controller: (id: string) => string;
  unknownLane: string;
  sentenceSeparator: string;
  mark: MarkTexts;
}

const countEn = (count: number): string => counted(count, "record");

function recordsEn({ count, record, lastRecord }: MarkFacts): string {
  if (count === 1) return record ? `record ${record}` : "a record";
  if (!record || !lastRecord) return countEn(count);
  return count === 2 ? `records ${record} and ${lastRecord}` : `${count} records (${record} to ${lastRecord})`;
}

const rangeEn = (range: RecordSpan): string => `${rangeOffsets(range, "en")} of ${range.partition}`;

const en: CaptionMessages = {
  broker: (id) => `Broker ${id}`,
  controller: (id) => `Controller ${id}`,
  unknownLane: "Another node",
  sentenceSeparator: " ",
  mark: {
    "send-called": (m) => `${m.who} ${m.isReal ? "sent" : "called send() for"} ${recordsEn(m)}.`,
    ok: (m) =>
      m.offset === undefined
        ? `${m.who} ${m.isReal ? `sent ${recordsEn(m)}` : `reported ${recordsEn(m)} as sent`} without waiting for a response.`
        : `${m.who} received the acknowledgement for ${recordsEn(m)} at ${offsets.en(m.offset, m.runLastOffset)}.`,
    failed: (m) => `${m.who} reported ${recordsEn(m)} as failed${m.exception && ` with ${m.exception}`}.`,
    "waiting-for-metadata": (m) => `${m.who} is waiting for the topic's metadata.`,
    "batch-expired": (m) => `A batch of ${countEn(m.records)} expired in ${m.who} after ${durationOf(m.ms)}.`,
    "batch-retried": (m) =>
      `${m.who} is retrying a batch${m.error && ` after ${m.error}`}${m.isReal ? "" : ` (attempt ${m.attempt})`}.`,
    rebootstrapped: (m) => `${m.who} discarded its metadata and went back to the bootstrap servers.`,
    disconnected: (m) => `${m.who} lost a connection.`,
    "connection-failed": (m) =>
      `${m.who} could not connect to ${m.nodeId < 0 ? "a bootstrap server" : `node ${m.nodeId}`}.`,
    polled: (m) =>
      m.records === 0
        ? `${m.who} ${m.isReal ? "fetched" : "polled"} and received no records.`
        : `${m.who} ${m.isReal ? "fetched" : "polled"} ${countEn(m.records)}, starting at offset ${m.offset}.`,
    flushed: (m) => `${m.who} finished flush(): every earlier send has completed.`,
    closed: (m) => `${m.who} closed.`,
    configured: (m) => `${m.setting} was set for ${m.who}.`,
    appended: (m) => `${m.who} wrote ${offsets.en(m.offset, m.runLastOffset)} to ${m.partition}.`,
    "duplicate-batch": (m) =>
      `${m.who} discarded a duplicate batch, which ${m.partition} already has at offset ${m.offset}.`,
    refused: (m) => `${m.who} rejected a write to ${m.partition} with ${m.error}.`,
    "high-watermark": (m) => `The high watermark of ${m.partition} on ${m.who} moved to ${m.offset}.`,
    "log-loaded": (m) =>
      m.bytes
        ? `${m.who} recovered ${m.partition} up to log end offset ${m.logEndOffset} and removed ${m.bytes} bytes of an incomplete write.`
        : `${m.who} loaded ${m.partition} with log end offset ${m.logEndOffset}.`,
    "topic-created": (m) => `${m.who} created a topic with ${counted(m.partitions, "partition")}.`,
    "became-leader": (m) => `${m.who} became the leader of ${m.partition} in epoch ${m.leaderEpoch}.`,
    serving: (m) => `${m.who} is ready to serve requests.`,
    "connection-refused": (m) => `${m.who} closed a connection.`,
    "producer-id-assigned": (m) => `${m.who} assigned producer ID ${m.producerId}.`,
    truncated: (m) =>
      `${m.who} truncated ${m.partition}, removing ${offsets.en(m.logEndOffset, m.previousEndOffset - 1)}.`,
    "commit-marker": (m) => `${m.who} wrote a COMMIT marker to ${m.partition} at offset ${m.offset}.`,
    "abort-marker": (m) => `${m.who} wrote an ABORT marker to ${m.partition} at offset ${m.offset}.`,
    "group-state": (m) =>
      `Group ${m.group} is now in state ${m.state} (${m.inShareGroup ? "epoch" : "generation"} ${m.generation}).`,
    "member-joined": (m) => `${m.member} joined the group.`,
    "member-left": (m) => `${m.member} left the group.`,
    "session-timed-out": (m) => `${m.member} was removed from the group because its session timed out.`,
    "rebalance-timed-out": (m) => `${m.member} was removed from the group because it did not rejoin in time.`,
    "member-replaced": (m) => `A new instance replaced the static member ${m.member}.`,
    "group-full": (m) => `${m.member} was removed because the group is full.`,
    "member-assigned": (m) => `${m.member} was assigned ${m.partitions.join(", ") || "no partitions"}.`,
    "offset-committed": (m) => `The group committed offset ${m.committedOffset} for ${m.partition}.`,
    "offset-pending": (m) => `Offset ${m.committedOffset} for ${m.partition} is pending until the transaction commits.`,
    "offset-deleted": (m) => `The ${m.inShareGroup ? "start" : "committed"} offset for ${m.partition} was deleted.`,
    "transaction-state": (m) =>
      `Transaction ${m.transactionalId} is now in state ${m.state} (producer epoch ${m.producerEpoch}).`,
    "transaction-timed-out": (m) => `Transaction ${m.transactionalId} timed out after ${durationOf(m.ms)}.`,
    "coordinator-failed": (m) => `The coordinator on ${m.who} is unavailable (${m.error}).`,
    called: (m) => `${m.who} called ${m.call}.`,
    "listener-called": (m) =>
      `${m.who} ran onPartitions${m.event}() for ${m.partitions.join(", ") || "no partitions"}.`,
    acquired: (m) => `${m.member} acquired ${rangeEn(m.range)} (delivery ${m.deliveryCount}).`,
    accepted: (m) => `${m.member} accepted ${rangeEn(m.range)}.`,
    released: (m) => `${m.member} released ${rangeEn(m.range)}.`,
    rejected: (m) => `${m.member} rejected ${rangeEn(m.range)}, which the group will not deliver again.`,
    "lock-renewed": (m) => `${m.member} renewed its lock on ${rangeEn(m.range)}.`,
    "lock-expired": (m) => `The lock of ${m.member} on ${rangeEn(m.range)} expired.`,
    "share-session-closed": (m) => `The share session of ${m.member} ended, which released ${rangeEn(m.range)}.`,
    archived: (m) => `The leader archived ${rangeEn(m.range)} after ${m.deliveryCount} deliveries.`,
    "start-offset": (m) => `The start offset of share group ${m.group} in ${m.partition} moved to ${m.offset}.`,
    "call-failed": (m) => `A call by ${m.who} threw ${m.exception}.`,
    processed: (m) => `${m.who} processed ${rangeEn(m.range)}.`,
  },
};

function recordsZh({ count, record, lastRecord }: MarkFacts): string {
  if (count === 1) return record ? `消息${record}` : "一条消息";
  if (!record || !lastRecord) return ` ${count} 条消息`;
  return count === 2 ? `消息${record}和${lastRecord}` : `${record}到${lastRecord}共 ${count} 条消息`;
}

const rangeZh = (range: RecordSpan): string => `${range.partition} 中${rangeOffsets(range, "zh")} 的消息`;

const groupZh = (m: MarkFacts): string => (m.inShareGroup ? "共享组" : "消费组");

const zh: CaptionMessages = {
  broker: (id) => `Broker ${id}`,
  controller: (id) => `控制器 ${id}`,
  unknownLane: "其他节点",
  sentenceSeparator: "",
  mark: {
    "send-called": (m) => `${m.who} ${m.isReal ? "" : "调用 send() "}发送${recordsZh(m)}。`,
    ok: (m) =>
      m.offset === undefined
        ? `${m.who} 不等待响应，直接${m.isReal ? `发出${recordsZh(m)}` : `报告${recordsZh(m)}发送成功`}。`
        : `${m.who} 收到${recordsZh(m)}的确认，${offsets.zh(m.offset, m.runLastOffset)}。`,
    failed: (m) => `${m.who} 报告${recordsZh(m)}发送失败${m.exception && `，异常为 ${m.exception}`}。`,
    "waiting-for-metadata": (m) => `${m.who} 正在等待 topic 的元数据。`,
    "batch-expired": (m) => `${m.who} 的一个批次（${m.records} 条消息）等待 ${durationOf(m.ms)} 后过期。`,
    "batch-retried": (m) =>
      `${m.who} ${m.error && `遇到 ${m.error}，`}正在重试批次${m.isReal ? "" : `（第 ${m.attempt} 次）`}。`,
    rebootstrapped: (m) => `${m.who} 丢弃元数据，重新连接 bootstrap 地址。`,
    disconnected: (m) => `${m.who} 的一个连接已断开。`,
    "connection-failed": (m) => `${m.who} 无法连接${m.nodeId < 0 ? " bootstrap 地址" : `节点 ${m.nodeId}`}。`,
    polled: (m) =>
      m.records === 0 ? `${m.who} 没有拉取到消息。` : `${m.who} 从位移 ${m.offset} 开始拉取到 ${m.records} 条消息。`,
    flushed: (m) => `${m.who} 的 flush() 返回，此前的发送都已有结果。`,
    closed: (m) => `${m.who} 已关闭。`,
    configured: (m) => `${m.who} 的配置改为 ${m.setting}。`,
    appended: (m) => `${m.who} 把消息写入 ${m.partition}，${offsets.zh(m.offset, m.runLastOffset)}。`,
    "duplicate-batch": (m) => `${m.who} 丢弃了重复的批次，它已写在 ${m.partition} 的位移 ${m.offset} 处。`,
    refused: (m) => `${m.who} 拒绝写入 ${m.partition}，返回 ${m.error}。`,
    "high-watermark": (m) => `${m.who} 上 ${m.partition} 的高水位变为 ${m.offset}。`,
    "log-loaded": (m) =>
      `${m.who} 加载了 ${m.partition}，日志末端位移为 ${m.logEndOffset}${m.bytes ? `，并截掉了未写完的 ${m.bytes} 字节` : ""}。`,
    "topic-created": (m) => `${m.who} 创建了一个有 ${m.partitions} 个分区的 topic。`,
    "became-leader": (m) => `${m.who} 成为 ${m.partition} 的 leader，纪元为 ${m.leaderEpoch}。`,
    serving: (m) => `${m.who} 已就绪，开始处理请求。`,
    "connection-refused": (m) => `${m.who} 关闭了一个连接。`,
    "producer-id-assigned": (m) => `${m.who} 分配了生产者 ID ${m.producerId}。`,
    truncated: (m) =>
      `${m.who} 截断 ${m.partition} 的日志，删除了${offsets.zh(m.logEndOffset, m.previousEndOffset - 1)}。`,
    "commit-marker": (m) => `${m.who} 在 ${m.partition} 的位移 ${m.offset} 处写入 COMMIT 标记。`,
    "abort-marker": (m) => `${m.who} 在 ${m.partition} 的位移 ${m.offset} 处写入 ABORT 标记。`,
    "group-state": (m) =>
      `${groupZh(m)} ${m.group} 进入 ${m.state} 状态（${m.inShareGroup ? `纪元 ${m.generation}` : `第 ${m.generation} 代`}）。`,
    "member-joined": (m) => `${m.member} 加入${groupZh(m)}。`,
    "member-left": (m) => `${m.member} 离开${groupZh(m)}。`,
    "session-timed-out": (m) => `${m.member} 会话超时，被移出${groupZh(m)}。`,
    "rebalance-timed-out": (m) => `${m.member} 没有在再均衡超时前重新加入，被移出消费组。`,
    "member-replaced": (m) => `静态成员 ${m.member} 被新实例取代。`,
    "group-full": (m) => `消费组已满，${m.member} 被移出。`,
    "member-assigned": (m) =>
      m.partitions.length > 0 ? `${m.member} 分配到 ${m.partitions.join("、")}。` : `${m.member} 没有分配到分区。`,
    "offset-committed": (m) => `消费组提交了 ${m.partition} 的位移 ${m.committedOffset}。`,
    "offset-pending": (m) => `${m.partition} 的位移 ${m.committedOffset} 要等事务提交后才生效。`,
    "offset-deleted": (m) => `${m.partition} 的${m.inShareGroup ? "起始" : "已提交"}位移被删除。`,
    "transaction-state": (m) => `事务 ${m.transactionalId} 进入 ${m.state} 状态（生产者纪元 ${m.producerEpoch}）。`,
    "transaction-timed-out": (m) => `事务 ${m.transactionalId} 在 ${durationOf(m.ms)} 后超时。`,
    "coordinator-failed": (m) => `${m.who} 上的协调器不可用（${m.error}）。`,
    called: (m) => `${m.who} 调用 ${m.call}。`,
    "listener-called": (m) =>
      `${m.who} 执行回调 onPartitions${m.event}()，${m.partitions.length > 0 ? `分区为 ${m.partitions.join("、")}` : "分区列表为空"}。`,
    acquired: (m) => `${m.member} 获取了 ${rangeZh(m.range)}（第 ${m.deliveryCount} 次投递）。`,
    accepted: (m) => `${m.member} 接受了 ${rangeZh(m.range)}。`,
    released: (m) => `${m.member} 释放了 ${rangeZh(m.range)}。`,
    rejected: (m) => `${m.member} 拒绝了 ${rangeZh(m.range)}，共享组不会再投递。`,
    "lock-renewed": (m) => `${m.member} 为 ${rangeZh(m.range)}续期。`,
    "lock-expired": (m) => `${m.member} 对 ${rangeZh(m.range)}的消息锁过期。`,
    "share-session-closed": (m) => `${m.member} 的共享会话结束，${rangeZh(m.range)}被释放。`,
    archived: (m) => `${rangeZh(m.range)}投递 ${m.deliveryCount} 次后被归档。`,
    "start-offset": (m) => `共享组 ${m.group} 在 ${m.partition} 的起始位移变为 ${m.offset}。`,
    "call-failed": (m) => `${m.who} 的调用抛出 ${m.exception}。`,
    processed: (m) => `${m.who} 处理了 ${rangeZh(m.range)}。`,
  },
};

export const captionMessages: Record<Language, CaptionMessages> = { en, zh };
