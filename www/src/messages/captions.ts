// One complete sentence for each kind of mark.

import type { MarkFacts } from "../captions.js";
import type { MarkView } from "../engine/index.js";
import { duration } from "../format.js";
import type { Language } from "./language.js";
import { exceptionName, offsets, parsePartitions, parseProcessed, parseState } from "./marks.js";

interface CaptionMessages {
  broker: (id: string) => string;
  controller: (id: string) => string;
  unknownLane: string;
  sentenceSeparator: string;
  mark: Record<MarkView["kind"], (facts: MarkFacts) => string>;
}

const countEn = (count: number): string => (count === 1 ? "1 record" : `${count} records`);

function recordsEn({ count, record, lastRecord }: MarkFacts): string {
  if (count === 1) return record ? `record ${record}` : "a record";
  if (!record || !lastRecord) return countEn(count);
  return count === 2 ? `records ${record} and ${lastRecord}` : `${count} records (${record} to ${lastRecord})`;
}

const en: CaptionMessages = {
  broker: (id) => `Broker ${id}`,
  controller: (id) => `Controller ${id}`,
  unknownLane: "Another node",
  sentenceSeparator: " ",
  mark: {
    "send-called": (m) => `${m.who} called send() for ${recordsEn(m)}.`,
    ok: (m) =>
      m.b < 0
        ? `${m.who} reported ${recordsEn(m)} as sent without waiting for a response.`
        : `${m.who} received the acknowledgement for ${recordsEn(m)} at ${offsets.en(m.b, m.lastB)}.`,
    failed: (m) => `${m.who} reported ${recordsEn(m)} as failed${m.detail && ` with ${exceptionName(m.detail)}`}.`,
    "waiting-for-metadata": (m) => `${m.who} is waiting for the topic's metadata.`,
    "batch-expired": (m) => `A batch of ${countEn(m.a)} expired in ${m.who} after ${duration(m.b * 1e3)}.`,
    "batch-retried": (m) => `${m.who} is retrying a batch${m.detail && ` after ${m.detail}`} (attempt ${m.a}).`,
    rebootstrapped: (m) => `${m.who} discarded its metadata and went back to the bootstrap servers.`,
    disconnected: (m) => `${m.who} lost a connection.`,
    "connection-failed": (m) => `${m.who} could not connect to ${m.a < 0 ? "a bootstrap server" : `node ${m.a}`}.`,
    polled: (m) =>
      m.a === 0
        ? `${m.who} polled and received no records.`
        : `${m.who} polled ${countEn(m.a)}, starting at offset ${m.b}.`,
    flushed: (m) => `${m.who} finished flush(): every earlier send has completed.`,
    closed: (m) => `${m.who} closed.`,
    configured: (m) => `${m.who} now uses ${m.detail}.`,
    appended: (m) => `${m.who} wrote ${offsets.en(m.a, m.lastB)} to ${m.partition}.`,
    "duplicate-batch": (m) =>
      `${m.who} discarded a duplicate batch, which ${m.partition} already has at offset ${m.a}.`,
    refused: (m) => `${m.who} rejected a write to ${m.partition} with ${m.detail}.`,
    "high-watermark": (m) => `The high watermark of ${m.partition} on ${m.who} moved to ${m.a}.`,
    "log-loaded": (m) =>
      m.b > 0
        ? `${m.who} recovered ${m.partition} up to log end offset ${m.a} and removed ${m.b} bytes of an incomplete write.`
        : `${m.who} loaded ${m.partition} with log end offset ${m.a}.`,
    "topic-created": (m) => `${m.who} created a topic with ${m.a} ${m.a === 1 ? "partition" : "partitions"}.`,
    "became-leader": (m) => `${m.who} became the leader of ${m.partition} in epoch ${m.a}.`,
    serving: (m) => `${m.who} is ready to serve requests.`,
    "connection-refused": (m) => `${m.who} closed a connection.`,
    "producer-id-assigned": (m) => `${m.who} assigned producer ID ${m.a}.`,
    truncated: (m) => `${m.who} truncated ${m.partition}, removing ${offsets.en(m.a, m.b - 1)}.`,
    dying: (m) => `${m.who} stopped responding, but its connections stay open.`,
    killed: (m) => `${m.who} crashed.`,
    started: (m) => `${m.who} is starting.`,
    continued: (m) => `${m.who} resumed.`,
    "shutting-down": (m) => `${m.who} began a controlled shutdown.`,
    "power-cut": (m) => `${m.who} lost power, and with it any data not flushed to disk.`,
    "disk-lost": (m) => `${m.who} lost its disk and all data on it.`,
    "link-cut": (m) => `The network between ${m.who} and ${m.peer || "another node"} was cut.`,
    "link-mended": (m) => `The network between ${m.who} and ${m.peer || "another node"} was restored.`,
    "log-dir-failed": (m) => `A log directory of ${m.who} failed.`,
    held: (m) => `The network is delaying a frame from ${m.who} by ${duration(m.a * 1e3)}.`,
    "cut-before": (m) => `The connection was cut before a frame from ${m.who} arrived.`,
    "cut-after": (m) => `The connection is cut right after a frame from ${m.who} arrives.`,
    "sent-again": (m) => `A request from ${m.who} is delivered twice.`,
    "commit-marker": (m) => `${m.who} wrote a COMMIT marker to ${m.partition} at offset ${m.a}.`,
    "abort-marker": (m) => `${m.who} wrote an ABORT marker to ${m.partition} at offset ${m.a}.`,
    "group-state": (m) => {
      const { id, state } = parseState(m.detail);
      return `Group ${id} is now in state ${state} (generation ${m.a}).`;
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
    "offset-committed": (m) => `The group committed offset ${m.a} for ${m.detail}.`,
    "offset-pending": (m) => `Offset ${m.a} for ${m.detail} is pending until the transaction commits.`,
    "offset-deleted": (m) => `The committed offset for ${m.detail} was deleted.`,
    "transaction-state": (m) => {
      const { id, state } = parseState(m.detail);
      return `Transaction ${id} is now in state ${state} (producer epoch ${m.a}).`;
    },
    "transaction-timed-out": (m) => `Transaction ${m.detail} timed out after ${duration(m.a * 1e3)}.`,
    "coordinator-failed": (m) => `The coordinator on ${m.who} is unavailable (${m.detail}).`,
    called: (m) => {
      const { name, partitions } = parsePartitions(m.detail);
      return name === m.detail
        ? `${m.who} called ${name}.`
        : `${m.who} ran ${name}() for ${partitions || "no partitions"}.`;
    },
    "call-failed": (m) => `A call by ${m.who} threw ${exceptionName(m.detail)}.`,
    processed: (m) => {
      const { partition, first, last } = parseProcessed(m.detail);
      return `${m.who} processed ${offsets.en(first, last)} of ${partition}.`;
    },
  },
};

function recordsZh({ count, record, lastRecord }: MarkFacts): string {
  if (count === 1) return record ? `记录${record}` : "一条记录";
  if (!record || !lastRecord) return ` ${count} 条记录`;
  return count === 2 ? `记录${record}和${lastRecord}` : `${record}到${lastRecord}共 ${count} 条记录`;
}

const peerZh = ({ peer }: MarkFacts): string => (peer ? ` ${peer} ` : "另一个节点");

const zh: CaptionMessages = {
  broker: (id) => `Broker ${id}`,
  controller: (id) => `控制器 ${id}`,
  unknownLane: "其他节点",
  sentenceSeparator: "",
  mark: {
    "send-called": (m) => `${m.who} 调用 send() 发送${recordsZh(m)}。`,
    ok: (m) =>
      m.b < 0
        ? `${m.who} 不等待响应，直接报告${recordsZh(m)}发送成功。`
        : `${m.who} 收到${recordsZh(m)}的确认，${offsets.zh(m.b, m.lastB)}。`,
    failed: (m) => `${m.who} 报告${recordsZh(m)}发送失败${m.detail && `，异常为 ${exceptionName(m.detail)}`}。`,
    "waiting-for-metadata": (m) => `${m.who} 正在等待 topic 的元数据。`,
    "batch-expired": (m) => `${m.who} 的一个批次（${m.a} 条记录）等待 ${duration(m.b * 1e3)} 后过期。`,
    "batch-retried": (m) => `${m.who} ${m.detail && `遇到 ${m.detail}，`}正在重试批次（第 ${m.a} 次）。`,
    rebootstrapped: (m) => `${m.who} 丢弃元数据，重新连接 bootstrap 地址。`,
    disconnected: (m) => `${m.who} 的一个连接已断开。`,
    "connection-failed": (m) => `${m.who} 无法连接${m.a < 0 ? " bootstrap 地址" : `节点 ${m.a}`}。`,
    polled: (m) => (m.a === 0 ? `${m.who} 没有拉取到记录。` : `${m.who} 从位移 ${m.b} 开始拉取到 ${m.a} 条记录。`),
    flushed: (m) => `${m.who} 的 flush() 返回，此前的发送都已有结果。`,
    closed: (m) => `${m.who} 已关闭。`,
    configured: (m) => `${m.who} 的配置改为 ${m.detail}。`,
    appended: (m) => `${m.who} 把记录写入 ${m.partition}，${offsets.zh(m.a, m.lastB)}。`,
    "duplicate-batch": (m) => `${m.who} 丢弃了重复的批次，它已写在 ${m.partition} 的位移 ${m.a} 处。`,
    refused: (m) => `${m.who} 拒绝写入 ${m.partition}，返回 ${m.detail}。`,
    "high-watermark": (m) => `${m.who} 上 ${m.partition} 的高水位变为 ${m.a}。`,
    "log-loaded": (m) =>
      `${m.who} 加载了 ${m.partition}，日志末端位移为 ${m.a}${m.b > 0 ? `，并截掉了未写完的 ${m.b} 字节` : ""}。`,
    "topic-created": (m) => `${m.who} 创建了一个有 ${m.a} 个分区的 topic。`,
    "became-leader": (m) => `${m.who} 成为 ${m.partition} 的 leader，纪元为 ${m.a}。`,
    serving: (m) => `${m.who} 已就绪，开始处理请求。`,
    "connection-refused": (m) => `${m.who} 关闭了一个连接。`,
    "producer-id-assigned": (m) => `${m.who} 分配了生产者 ID ${m.a}。`,
    truncated: (m) => `${m.who} 截断 ${m.partition} 的日志，删除了${offsets.zh(m.a, m.b - 1)}。`,
    dying: (m) => `${m.who} 停止响应，但连接没有断开。`,
    killed: (m) => `${m.who} 宕机。`,
    started: (m) => `${m.who} 正在启动。`,
    continued: (m) => `${m.who} 恢复运行。`,
    "shutting-down": (m) => `${m.who} 开始正常关闭。`,
    "power-cut": (m) => `${m.who} 断电，尚未刷盘的数据丢失。`,
    "disk-lost": (m) => `${m.who} 的磁盘损坏，数据全部丢失。`,
    "link-cut": (m) => `${m.who} 与${peerZh(m)}之间的网络中断。`,
    "link-mended": (m) => `${m.who} 与${peerZh(m)}之间的网络恢复。`,
    "log-dir-failed": (m) => `${m.who} 的一个日志目录发生故障。`,
    held: (m) => `${m.who} 发出的一帧在网络中延迟 ${duration(m.a * 1e3)}。`,
    "cut-before": (m) => `${m.who} 发出的一帧还没送达，连接就断开了。`,
    "cut-after": (m) => `${m.who} 发出的一帧送达后，连接随即断开。`,
    "sent-again": (m) => `${m.who} 的一个请求被重复送达。`,
    "commit-marker": (m) => `${m.who} 在 ${m.partition} 的位移 ${m.a} 处写入 COMMIT 标记。`,
    "abort-marker": (m) => `${m.who} 在 ${m.partition} 的位移 ${m.a} 处写入 ABORT 标记。`,
    "group-state": (m) => {
      const { id, state } = parseState(m.detail);
      return `消费组 ${id} 进入 ${state} 状态（第 ${m.a} 代）。`;
    },
    "member-joined": (m) => `${m.detail} 加入消费组。`,
    "member-left": (m) => `${m.detail} 离开消费组。`,
    "session-timed-out": (m) => `${m.detail} 会话超时，被移出消费组。`,
    "rebalance-timed-out": (m) => `${m.detail} 没有在再均衡超时前重新加入，被移出消费组。`,
    "member-replaced": (m) => `静态成员 ${m.detail} 被新实例取代。`,
    "group-full": (m) => `消费组已满，${m.detail} 被移出。`,
    "member-assigned": (m) => {
      const { name, partitions } = parsePartitions(m.detail);
      return partitions ? `${name} 分配到 ${partitions.replaceAll(", ", "、")}。` : `${name} 没有分配到分区。`;
    },
    "offset-committed": (m) => `消费组提交了 ${m.detail} 的位移 ${m.a}。`,
    "offset-pending": (m) => `${m.detail} 的位移 ${m.a} 要等事务提交后才生效。`,
    "offset-deleted": (m) => `${m.detail} 的已提交位移被删除。`,
    "transaction-state": (m) => {
      const { id, state } = parseState(m.detail);
      return `事务 ${id} 进入 ${state} 状态（生产者纪元 ${m.a}）。`;
    },
    "transaction-timed-out": (m) => `事务 ${m.detail} 在 ${duration(m.a * 1e3)} 后超时。`,
    "coordinator-failed": (m) => `${m.who} 上的协调器不可用（${m.detail}）。`,
    called: (m) => {
      const { name, partitions } = parsePartitions(m.detail);
      if (name === m.detail) return `${m.who} 调用 ${name}。`;
      return `${m.who} 执行回调 ${name}()，${partitions ? `分区为 ${partitions.replaceAll(", ", "、")}` : "分区列表为空"}。`;
    },
    "call-failed": (m) => `${m.who} 的调用抛出 ${exceptionName(m.detail)}。`,
    processed: (m) => {
      const { partition, first, last } = parseProcessed(m.detail);
      return `${m.who} 处理了 ${partition} 中${offsets.zh(first, last)} 的记录。`;
    },
  },
};

export const captionMessages: Record<Language, CaptionMessages> = { en, zh };
