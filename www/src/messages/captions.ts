// One complete sentence for each kind of mark. Those of faults are in faults.ts.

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

interface CaptionMessages {
  broker: (id: string) => string;
  controller: (id: string) => string;
  unknownLane: string;
  sentenceSeparator: string;
  mark: TextsByKind<MarkView["kind"], MarkFacts>;
}

const countEn = (count: number | undefined): string => (count === 1 ? "1 record" : `${count} records`);

function recordsEn({ count, record, lastRecord }: MarkFacts): string {
  if (count === 1) return record ? `record ${record}` : "a record";
  if (!record || !lastRecord) return countEn(count);
  return count === 2 ? `records ${record} and ${lastRecord}` : `${count} records (${record} to ${lastRecord})`;
}

const sharedEn =
  (text: TransitionText) =>
  (m: MarkFacts): string => {
    const { member, partition, range } = parseTransition(m.detail, "en");
    return text(member, `${range} of ${partition}`, m.deliveryCount);
  };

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
        : `${m.who} received the acknowledgement for ${recordsEn(m)} at ${offsets.en(m.offset, m.lastOffset)}.`,
    failed: (m) => `${m.who} reported ${recordsEn(m)} as failed${m.detail && ` with ${exceptionName(m.detail)}`}.`,
    "waiting-for-metadata": (m) => `${m.who} is waiting for the topic's metadata.`,
    "batch-expired": (m) => `A batch of ${countEn(m.records)} expired in ${m.who} after ${durationOf(m.ms)}.`,
    "batch-retried": (m) =>
      `${m.who} is retrying a batch${m.detail && ` after ${m.detail}`}${m.isReal ? "" : ` (attempt ${m.attempt})`}.`,
    rebootstrapped: (m) => `${m.who} discarded its metadata and went back to the bootstrap servers.`,
    disconnected: (m) => `${m.who} lost a connection.`,
    "connection-failed": (m) =>
      `${m.who} could not connect to ${m.nodeId === undefined ? "a bootstrap server" : `node ${m.nodeId}`}.`,
    polled: (m) =>
      m.records === 0
        ? `${m.who} ${m.isReal ? "fetched" : "polled"} and received no records.`
        : `${m.who} ${m.isReal ? "fetched" : "polled"} ${countEn(m.records)}, starting at offset ${m.offset}.`,
    flushed: (m) => `${m.who} finished flush(): every earlier send has completed.`,
    closed: (m) => `${m.who} closed.`,
    configured: (m) => `${m.who} now uses ${m.detail}.`,
    appended: (m) => `${m.who} wrote ${offsets.en(m.offset, m.lastOffset)} to ${m.partition}.`,
    "duplicate-batch": (m) =>
      `${m.who} discarded a duplicate batch, which ${m.partition} already has at offset ${m.offset}.`,
    refused: (m) => `${m.who} rejected a write to ${m.partition} with ${m.detail}.`,
    "high-watermark": (m) => `The high watermark of ${m.partition} on ${m.who} moved to ${m.offset}.`,
    "log-loaded": (m) =>
      m.bytes
        ? `${m.who} recovered ${m.partition} up to log end offset ${m.logEndOffset} and removed ${m.bytes} bytes of an incomplete write.`
        : `${m.who} loaded ${m.partition} with log end offset ${m.logEndOffset}.`,
    "topic-created": (m) =>
      `${m.who} created a topic with ${m.partitions} ${m.partitions === 1 ? "partition" : "partitions"}.`,
    "became-leader": (m) => `${m.who} became the leader of ${m.partition} in epoch ${m.leaderEpoch}.`,
    serving: (m) => `${m.who} is ready to serve requests.`,
    "connection-refused": (m) => `${m.who} closed a connection.`,
    "producer-id-assigned": (m) => `${m.who} assigned producer ID ${m.producerId}.`,
    truncated: (m) => `${m.who} truncated ${m.partition}, removing ${offsets.en(m.logEndOffset, lastTruncated(m))}.`,
    "commit-marker": (m) => `${m.who} wrote a COMMIT marker to ${m.partition} at offset ${m.offset}.`,
    "abort-marker": (m) => `${m.who} wrote an ABORT marker to ${m.partition} at offset ${m.offset}.`,
    "group-state": (m) => {
      const { id, state } = parseState(m.detail);
      return `Group ${id} is now in state ${state} (${m.inShareGroup ? "epoch" : "generation"} ${m.generation}).`;
    },
    "member-joined": (m) => `${m.detail} joined the group.`,
    "member-left": (m) => `${m.detail} left the group.`,
    "session-timed-out": (m) => `${m.detail} was removed from the group because its session timed out.`,
    "rebalance-timed-out": (m) => `${m.detail} was removed from the group because it did not rejoin in time.`,
    "member-replaced": (m) => `A new instance replaced the static member ${m.detail}.`,
    "group-full": (m) => `${m.detail} was removed because the group is full.`,
    "member-assigned": (m) => {
      const { name, partitions } = parsePartitions(m.detail);
      return `${name} was assigned ${partitions || "no partitions"}.`;
    },
    "offset-committed": (m) => `The group committed offset ${m.committedOffset} for ${m.detail}.`,
    "offset-pending": (m) => `Offset ${m.committedOffset} for ${m.detail} is pending until the transaction commits.`,
    "offset-deleted": (m) => `The ${m.inShareGroup ? "start" : "committed"} offset for ${m.detail} was deleted.`,
    "transaction-state": (m) => {
      const { id, state } = parseState(m.detail);
      return `Transaction ${id} is now in state ${state} (producer epoch ${m.producerEpoch}).`;
    },
    "transaction-timed-out": (m) => `Transaction ${m.detail} timed out after ${durationOf(m.ms)}.`,
    "coordinator-failed": (m) => `The coordinator on ${m.who} is unavailable (${m.detail}).`,
    called: (m) => {
      const { name, partitions } = parsePartitions(m.detail);
      return name === m.detail
        ? `${m.who} called ${name}.`
        : `${m.who} ran ${name}() for ${partitions || "no partitions"}.`;
    },
    acquired: sharedEn((member, records, count) => `${member} acquired ${records} (delivery ${count}).`),
    accepted: sharedEn((member, records) => `${member} accepted ${records}.`),
    released: sharedEn((member, records) => `${member} released ${records}.`),
    rejected: sharedEn((member, records) => `${member} rejected ${records}, which the group will not deliver again.`),
    "lock-renewed": sharedEn((member, records) => `${member} renewed its lock on ${records}.`),
    "lock-expired": sharedEn((member, records) => `The lock of ${member} on ${records} expired.`),
    "share-session-closed": sharedEn(
      (member, records) => `The share session of ${member} ended, which released ${records}.`,
    ),
    archived: sharedEn((_, records, count) => `The leader archived ${records} after ${count} deliveries.`),
    "start-offset": (m) => {
      const { id, state: partition } = parseState(m.detail);
      return `The start offset of share group ${id} in ${partition} moved to ${m.offset}.`;
    },
    "call-failed": (m) => `A call by ${m.who} threw ${exceptionName(m.detail)}.`,
    processed: (m) => {
      const { partition, first, last } = parseProcessed(m.detail);
      return `${m.who} processed ${offsets.en(first, last)} of ${partition}.`;
    },
  },
};

function recordsZh({ count, record, lastRecord }: MarkFacts): string {
  if (count === 1) return record ? `消息${record}` : "一条消息";
  if (!record || !lastRecord) return ` ${count} 条消息`;
  return count === 2 ? `消息${record}和${lastRecord}` : `${record}到${lastRecord}共 ${count} 条消息`;
}

const sharedZh =
  (text: TransitionText) =>
  (m: MarkFacts): string => {
    const { member, partition, range } = parseTransition(m.detail, "zh");
    return text(member, `${partition} 中${range} 的消息`, m.deliveryCount);
  };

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
        : `${m.who} 收到${recordsZh(m)}的确认，${offsets.zh(m.offset, m.lastOffset)}。`,
    failed: (m) => `${m.who} 报告${recordsZh(m)}发送失败${m.detail && `，异常为 ${exceptionName(m.detail)}`}。`,
    "waiting-for-metadata": (m) => `${m.who} 正在等待 topic 的元数据。`,
    "batch-expired": (m) => `${m.who} 的一个批次（${m.records} 条消息）等待 ${durationOf(m.ms)} 后过期。`,
    "batch-retried": (m) =>
      `${m.who} ${m.detail && `遇到 ${m.detail}，`}正在重试批次${m.isReal ? "" : `（第 ${m.attempt} 次）`}。`,
    rebootstrapped: (m) => `${m.who} 丢弃元数据，重新连接 bootstrap 地址。`,
    disconnected: (m) => `${m.who} 的一个连接已断开。`,
    "connection-failed": (m) => `${m.who} 无法连接${m.nodeId === undefined ? " bootstrap 地址" : `节点 ${m.nodeId}`}。`,
    polled: (m) =>
      m.records === 0 ? `${m.who} 没有拉取到消息。` : `${m.who} 从位移 ${m.offset} 开始拉取到 ${m.records} 条消息。`,
    flushed: (m) => `${m.who} 的 flush() 返回，此前的发送都已有结果。`,
    closed: (m) => `${m.who} 已关闭。`,
    configured: (m) => `${m.who} 的配置改为 ${m.detail}。`,
    appended: (m) => `${m.who} 把消息写入 ${m.partition}，${offsets.zh(m.offset, m.lastOffset)}。`,
    "duplicate-batch": (m) => `${m.who} 丢弃了重复的批次，它已写在 ${m.partition} 的位移 ${m.offset} 处。`,
    refused: (m) => `${m.who} 拒绝写入 ${m.partition}，返回 ${m.detail}。`,
    "high-watermark": (m) => `${m.who} 上 ${m.partition} 的高水位变为 ${m.offset}。`,
    "log-loaded": (m) =>
      `${m.who} 加载了 ${m.partition}，日志末端位移为 ${m.logEndOffset}${m.bytes ? `，并截掉了未写完的 ${m.bytes} 字节` : ""}。`,
    "topic-created": (m) => `${m.who} 创建了一个有 ${m.partitions} 个分区的 topic。`,
    "became-leader": (m) => `${m.who} 成为 ${m.partition} 的 leader，纪元为 ${m.leaderEpoch}。`,
    serving: (m) => `${m.who} 已就绪，开始处理请求。`,
    "connection-refused": (m) => `${m.who} 关闭了一个连接。`,
    "producer-id-assigned": (m) => `${m.who} 分配了生产者 ID ${m.producerId}。`,
    truncated: (m) => `${m.who} 截断 ${m.partition} 的日志，删除了${offsets.zh(m.logEndOffset, lastTruncated(m))}。`,
    "commit-marker": (m) => `${m.who} 在 ${m.partition} 的位移 ${m.offset} 处写入 COMMIT 标记。`,
    "abort-marker": (m) => `${m.who} 在 ${m.partition} 的位移 ${m.offset} 处写入 ABORT 标记。`,
    "group-state": (m) => {
      const { id, state } = parseState(m.detail);
      return `${groupZh(m)} ${id} 进入 ${state} 状态（${m.inShareGroup ? `纪元 ${m.generation}` : `第 ${m.generation} 代`}）。`;
    },
    "member-joined": (m) => `${m.detail} 加入${groupZh(m)}。`,
    "member-left": (m) => `${m.detail} 离开${groupZh(m)}。`,
    "session-timed-out": (m) => `${m.detail} 会话超时，被移出${groupZh(m)}。`,
    "rebalance-timed-out": (m) => `${m.detail} 没有在再均衡超时前重新加入，被移出消费组。`,
    "member-replaced": (m) => `静态成员 ${m.detail} 被新实例取代。`,
    "group-full": (m) => `消费组已满，${m.detail} 被移出。`,
    "member-assigned": (m) => {
      const { name, partitions } = parsePartitions(m.detail);
      return partitions ? `${name} 分配到 ${partitions.replaceAll(", ", "、")}。` : `${name} 没有分配到分区。`;
    },
    "offset-committed": (m) => `消费组提交了 ${m.detail} 的位移 ${m.committedOffset}。`,
    "offset-pending": (m) => `${m.detail} 的位移 ${m.committedOffset} 要等事务提交后才生效。`,
    "offset-deleted": (m) => `${m.detail} 的${m.inShareGroup ? "起始" : "已提交"}位移被删除。`,
    "transaction-state": (m) => {
      const { id, state } = parseState(m.detail);
      return `事务 ${id} 进入 ${state} 状态（生产者纪元 ${m.producerEpoch}）。`;
    },
    "transaction-timed-out": (m) => `事务 ${m.detail} 在 ${durationOf(m.ms)} 后超时。`,
    "coordinator-failed": (m) => `${m.who} 上的协调器不可用（${m.detail}）。`,
    called: (m) => {
      const { name, partitions } = parsePartitions(m.detail);
      if (name === m.detail) return `${m.who} 调用 ${name}。`;
      return `${m.who} 执行回调 ${name}()，${partitions ? `分区为 ${partitions.replaceAll(", ", "、")}` : "分区列表为空"}。`;
    },
    acquired: sharedZh((member, records, count) => `${member} 获取了 ${records}（第 ${count} 次投递）。`),
    accepted: sharedZh((member, records) => `${member} 接受了 ${records}。`),
    released: sharedZh((member, records) => `${member} 释放了 ${records}。`),
    rejected: sharedZh((member, records) => `${member} 拒绝了 ${records}，共享组不会再投递。`),
    "lock-renewed": sharedZh((member, records) => `${member} 为 ${records}续期。`),
    "lock-expired": sharedZh((member, records) => `${member} 对 ${records}的消息锁过期。`),
    "share-session-closed": sharedZh((member, records) => `${member} 的共享会话结束，${records}被释放。`),
    archived: sharedZh((_, records, count) => `${records}投递 ${count} 次后被归档。`),
    "start-offset": (m) => {
      const { id, state: partition } = parseState(m.detail);
      return `共享组 ${id} 在 ${partition} 的起始位移变为 ${m.offset}。`;
    },
    "call-failed": (m) => `${m.who} 的调用抛出 ${exceptionName(m.detail)}。`,
    processed: (m) => {
      const { partition, first, last } = parseProcessed(m.detail);
      return `${m.who} 处理了 ${partition} 中${offsets.zh(first, last)} 的消息。`;
    },
  },
};

export const captionMessages: Record<Language, CaptionMessages> = { en, zh };
