// The text that explains why a record was lost, duplicated or the like. An explanation has one sentence that gives the
// reason. Below it is the chain of events that led there, with a clause for each event, which is called a "link".

import type { CausalEvent, WhyReason, WhyStep } from "../../pkg/steplog.js";
import type { Language } from "./language.js";
import { durationOf, type TextsByType } from "./marks.js";

/** What the clause for a link is built from, besides the fields of its event. */
export interface Link extends Pick<WhyStep, "kind"> {
  /** The partition that an append went to. */
  partition: string;
  /** The name of the lane, or of a real client's card. */
  who: string;
  /** The name of the other end of a cut link. */
  peer: string;
  /** Whether the lane is a client. A frame that arrives there is the Produce response, and at a broker the request. */
  isClient: boolean;
  /** The record's quoted value. Empty if it has none. */
  value: string;
}

/** What every sentence is built from, besides its reason. */
export interface Facts extends Pick<Link, "value"> {
  /** The clause that describes the fault, such as "Broker 1 crashed". */
  fault: string;
  faultKind: WhyStep["kind"];
}

interface WhyMessages {
  /** The sentence for each reason. Backticks mark code, as in a narration. */
  cause: { [Reason in WhyReason as Reason["kind"]]: (facts: Facts & Reason) => string };
  /** The label of the toggle that shows the links which only report a request or a response in transit. */
  requests: string;
  /** The clause for the injection of a "cut-after" fault, which precedes the frame's arrival and the cut. */
  cutScheduled: string;
  link: TextsByType<CausalEvent, Link>;
  /** Replaces `link` for a real client, of which only the frames are known. */
  realLink: Partial<WhyMessages["link"]>;
}

/** The settings that have kept every follower outside the ISR from being eligible, in markup. */
function settingsAgainstEligibility({ isMinIsr1, isElrOff }: { isMinIsr1: boolean; isElrOff: boolean }): string[] {
  const settings = [];
  if (isMinIsr1) settings.push("`min.insync.replicas=1`");
  if (isElrOff) settings.push("`eligible.leader.replicas.version=0`");
  return settings;
}

const frameEn = ({ isClient }: Link): string => (isClient ? "the response" : "the request");
const recordEn = ({ value }: Pick<Link, "value">): string => value || "the record";
/** Makes the start of a sentence, such as `“a” is lost because Broker 1 crashed`. */
const becauseEn =
  (outcome: string) =>
  ({ value, fault }: Facts): string =>
    `${value || "The record"} ${outcome} because ${fault}`;
const lostEn = becauseEn("is lost");
const twiceEn = becauseEn("is in the log twice");
const repeatedEn = becauseEn("was delivered again");
const archivedEn = becauseEn("is archived");
const unflushedEn = ({ faultKind }: Facts): string =>
  faultKind === "power-cut" ? " before `flush.messages` required a flush" : "";
const resentEn = (facts: Facts): string =>
  twiceEn(facts) + (facts.faultKind === "sent-by-application" ? "" : " and sent it again after its restart");

const en: WhyMessages = {
  cause: {
    "never-appended": (facts) =>
      `${lostEn(facts)}, and with \`acks=0\` the producer reports a record as sent without a response and never retries.`,
    "not-replicated": (facts) => {
      const copier = facts.leader == null ? "any follower" : `the next leader, broker ${facts.leader},`;
      return `${lostEn(facts)} before ${copier} had copied it, and with \`acks=${facts.acks}\` the acknowledgement did not wait for the followers.`;
    },
    "alone-in-isr": (facts) =>
      `${lostEn(facts)} with the only copy, and \`min.insync.replicas=1\` had let it acknowledge the record alone.`,
    "single-replica": (facts) =>
      `${lostEn(facts)}${unflushedEn(facts)}, and with \`replication.factor=1\` no other broker had a copy.`,
    "all-copies-lost": (facts) =>
      `${lostEn(facts)}${unflushedEn(facts)}, and the other copies that \`replication.factor\` provides were gone too.`,
    "unclean-election": (facts) => {
      const onlyCopy = facts.wasAlone ? " with the only copy, which `min.insync.replicas=1` allows" : "";
      const election = facts.isRequested
        ? "an administrator's `UNCLEAN` election"
        : "`unclean.leader.election.enable=true`";
      return `${lostEn(facts)}${onlyCopy}, and ${election} let broker ${facts.leader} become the leader from outside the ISR, without the record.`;
    },
    "no-eligible-follower": (facts) => {
      const elected = `${lostEn(facts)}${unflushedEn(facts)} and was then elected without the record`;
      const settings = settingsAgainstEligibility(facts);
      if (settings.length > 0)
        return `${elected}: with ${settings.join(" and ")}, no follower outside the ISR was eligible.`;
      return `${elected}: no replica was eligible after an unclean shutdown, so the controller chose the last known leader.`;
    },
    "truncated-to-high-watermark": (facts) =>
      `${lostEn(facts)}, and with the protocol rule \`truncation-by-leader-epoch\` off, the next leader, broker ${facts.leader}, had truncated its log to its high watermark.`,
    "rule-off": (facts) =>
      `${lostEn(facts)}, and with the protocol rule \`${facts.rule}\` off, broker ${facts.leader} became the leader without the record.`,
    "batch-repeated": (facts) => {
      const when = facts.faultKind === "cut" ? " before the response arrived" : "";
      const repeat = facts.faultKind === "sent-again" ? "the copy" : "the retry";
      const reason = facts.isIdempotent
        ? "despite `enable.idempotence=true` the broker no longer recognized the second copy"
        : `with \`enable.idempotence=false\` the broker cannot detect that ${repeat} is a duplicate`;
      return `${twiceEn(facts)}${when}, and ${reason}.`;
    },
    "sent-twice": (facts) => `${resentEn(facts)}, and \`enable.idempotence\` covers only a producer's own retries.`,
    "sent-twice-without-transaction": (facts) =>
      `${resentEn(facts)}, and without a \`transactional.id\` its output and its input offset are not committed together.`,
    "not-fenced": (facts) =>
      `${twiceEn(facts)}, and with a different \`transactional.id\` it did not fence ${facts.first}, which had sent the first copy.`,
    overtaken: (facts) => {
      const when = facts.wasRetried ? "before the retry" : "first";
      const setting = facts.isIdempotent
        ? "`enable.idempotence=true` allows across producer ids and epochs"
        : "`enable.idempotence=false` allows";
      const condition =
        facts.wasRetried && !facts.isIdempotent ? " when `max.in.flight.requests.per.connection` is above 1" : "";
      return `${becauseEn("is out of order")(facts)} and a later batch was appended ${when}, which ${setting}${condition}.`;
    },
    "not-committed": (facts) => {
      const setting = facts.isAutomatic
        ? "`enable.auto.commit=true`, a later `poll()` commits once `auto.commit.interval.ms` has passed"
        : "`enable.auto.commit=false`, the application decides when to commit";
      return `${repeatedEn(facts)} before the record's offset was committed: with ${setting}.`;
    },
    "transaction-not-committed": (facts) =>
      `${repeatedEn(facts)} before the transaction with the record's offset was committed, and a \`transactional.id\` prevents repeated output in Kafka, not repeated processing.`,
    "poll-interval-exceeded": (facts) =>
      `${repeatedEn(facts)} before it committed the record's offset: it had not polled within \`max.poll.interval.ms=${facts.intervalMs}\`.`,
    "no-committed-offset": (facts) =>
      `${repeatedEn(facts)}, and without an offset committed under its \`group.id\` it started at \`auto.offset.reset\`.`,
    sought: (facts) =>
      `${repeatedEn(facts)}${facts.faultKind === "sought" ? "" : " and then resumed at a position of its own choice"}, and \`seek()\` overrides any committed offset.`,
    "offset-reset": (facts) => `${repeatedEn(facts)}, and a consumer resumes at the offset of its \`group.id\`.`,
    "processed-twice": (facts) =>
      facts.faultKind === "processed"
        ? `${facts.value || "The record"} was processed twice because the program has two \`handle\` statements for it, or runs one twice.`
        : `${becauseEn("was processed twice")(facts)} and read the row again after its restart, and no \`transactional.id\` covers a database.`,
    "retried-elsewhere": (facts) =>
      `${twiceEn(facts)}, and the retry went to another partition, where even \`enable.idempotence=true\` cannot detect it.`,
    "retried-after-acknowledgement": (facts) =>
      `${twiceEn(facts)} after its acknowledgement: when one request of a send fails, some clients retry all of its records.`,
    aborted: (facts) =>
      `The transaction of ${recordEn(facts)} was aborted: the record stays in the log, and consumers with \`isolation.level=read_committed\` skip it.`,
    "fetched-again": ({ value }) =>
      `${value || "The record"} was fetched more than once. The requests do not show what the application did with each copy.`,
    "deleted-unread": (facts) =>
      `${becauseEn("was never read")(facts)}: ${facts.isRetention ? "retention" : "`deleteRecords`"} does not wait for consumers, and \`auto.offset.reset\` moves past deleted records without an error.`,
    "committed-early": (facts) => {
      const reason = facts.isAutomatic
        ? "`enable.auto.commit=true` commits whatever `poll()` has returned"
        : `the application committed its offset first, with \`enable.auto.commit=${facts.isAutoCommitOn}\``;
      return `${becauseEn("was skipped")(facts)} before processing it, and ${reason}.`;
    },
    released: (facts) =>
      `${repeatedEn(facts)}, and \`RELEASE\` makes a record available to any member of the share group.`,
    "lock-expired": (facts) =>
      `${repeatedEn(facts)}: a record that is not acknowledged within \`share.record.lock.duration.ms\` becomes available again.`,
    "share-session-closed": (facts) =>
      `${repeatedEn(facts)} before the record was acknowledged: when a share session ends, the leader releases its records without waiting for \`share.record.lock.duration.ms\`.`,
    "lock-not-stored": (facts) =>
      `${repeatedEn(facts)}, and \`__share_group_state\` stores acknowledgements but no locks.`,
    "start-offset-reset": (facts) => `${repeatedEn(facts)}, which discards the acknowledgements of its \`group.id\`.`,
    rejected: (facts) =>
      `${archivedEn(facts)}: after \`REJECT\` it stays in the log, but the share group never delivers it again.`,
    "delivery-limit": (facts) =>
      `${archivedEn(facts)}, and delivery ${facts.deliveries} was the last that \`share.delivery.count.limit\` allows.`,
  },
  requests: "Show requests and responses",
  cutScheduled: "a fault was injected: cut the connection once this frame has arrived",
  link: {
    "send-called": (link) => `${link.who} called send() for ${recordEn(link)}`,
    ok: (link) =>
      link.offset === undefined
        ? `${link.who} reported ${recordEn(link)} as sent`
        : `${link.who} reported ${recordEn(link)} as acknowledged at offset ${link.offset}`,
    failed: (link) => `${link.who} reported ${recordEn(link)} as failed${link.exception && `: ${link.exception}`}`,
    written: ({ who }) => `${who} wrote the request to its socket's send buffer`,
    "frame-sent": ({ who }) => `${who} sent the request`,
    "frame-delivered": (link) => `${frameEn(link)} reached ${link.who}`,
    "frame-lost": (link) => `${link.who} never read ${frameEn(link)} from its socket`,
    "frame-cut": (link) => `${frameEn(link)} to ${link.who} was lost with its connection`,
    appended: (link) => `${link.who} wrote ${recordEn(link)} to ${link.partition} at offset ${link.offset}`,
    "abort-marker": ({ who, offset }) => `${who} wrote the transaction's abort marker at offset ${offset}`,
    "new-leader": (link) => `${link.who} became the leader in epoch ${link.leaderEpoch} without ${recordEn(link)}`,
    timeout: ({ who, ms }) => `the batch expired in ${who} after ${durationOf(ms)}`,
    "waiting-for-metadata": ({ who }) => `${who} was waiting for the topic's metadata`,
    disconnected: ({ who }) => `the connection of ${who} was closed`,
    "request-failed": ({ error }) => `the request failed with ${error}`,
    "isr-shrank": ({ who, replicas }) =>
      `the ISR shrank to ${replicas === 1 ? `${who} alone` : `${replicas} replicas`}`,
    "leader-moved": ({ who }) => `the controller moved the leadership away from ${who}`,
    recovered: ({ who, logEndOffset, bytes }) =>
      bytes
        ? `${who} restarted and truncated a torn batch of ${bytes} bytes, so its log ends at offset ${logEndOffset}`
        : `${who} restarted with ${logEndOffset === 0 ? "an empty log" : `a log that ends at offset ${logEndOffset}`}`,
    truncated: (link) => `${link.who} truncated its log to offset ${link.logEndOffset} and removed ${recordEn(link)}`,
    "will-truncate": (link) =>
      `${link.who} will truncate its log to offset ${link.logEndOffset} and remove ${recordEn(link)}`,
    "sent-by-application": ({ who }) => `${who} called send() with the same key and value`,
    polled: (link) => `poll() returned ${recordEn(link)} to ${link.who}`,
    processed: (link) => `${link.who} processed ${recordEn(link)}`,
    committed: ({ who, committedOffset }) => `${who} stored ${committedOffset} as the group's committed offset`,
    "offset-reset": ({ offset }) =>
      `the group's committed offset was ${offset === undefined ? "deleted" : `set back to ${offset}`}`,
    sought: ({ who }) => `${who} moved its position back`,
    closed: ({ who }) => `${who} closed`,
    "left-group": ({ who }) => `${who} left its group`,
    "session-expired": ({ who }) => `the session of ${who} expired`,
    deleted: ({ who, logStartOffset }) => `${who} deleted the records before offset ${logStartOffset}`,
    "position-reset": ({ who, offset }) => `${who} continued at offset ${offset}`,
    rebalanced: ({ who }) => `a rebalance gave the partition to ${who}`,
    acquired: (link) => `${link.who} acquired ${recordEn(link)} (delivery ${link.deliveryCount})`,
    accepted: ({ who }) => `${who} accepted it`,
    released: ({ who }) => `${who} released it`,
    rejected: ({ who }) => `${who} rejected it`,
    "lock-expired": ({ who }) => `the lock of ${who} expired`,
    "share-session-closed": ({ who }) => `the share session of ${who} ended`,
    "share-state-loaded": ({ who }) => `${who} loaded the group's state as the partition's leader`,
    "start-offset-reset": ({ offset }) => `the group's start offset was set to ${offset}`,
  },
  realLink: {
    "send-called": (link) => `${link.who} put ${recordEn(link)} in a request`,
    failed: (link) =>
      `${link.who} received no acknowledgement for ${recordEn(link)}${link.exception && `: ${link.exception}`}`,
    ok: (link) =>
      link.offset === undefined
        ? `${link.who} sent ${recordEn(link)} with acks=0`
        : `${link.who} received the acknowledgement for ${recordEn(link)} at offset ${link.offset}`,
    "sent-by-application": ({ who }) => `${who} retried the record`,
    polled: (link) => `${link.who} fetched ${recordEn(link)}`,
  },
};

const frameZh = ({ isClient }: Link): string => (isClient ? "响应" : "请求");
const recordZh = ({ value }: Pick<Link, "value">): string => (value ? `消息${value}` : "这条消息");
const becauseZh =
  (outcome: string) =>
  (facts: Facts): string =>
    `${recordZh(facts)}${outcome}，是因为${/^[A-Za-z]/.test(facts.fault) ? " " : ""}${facts.fault}`;
const lostZh = becauseZh("丢失");
const twiceZh = becauseZh("在日志中重复");
const repeatedZh = becauseZh("被重复消费");
const redeliveredZh = becauseZh("被再次投递");
const archivedZh = becauseZh("被归档");
const unflushedZh = ({ faultKind }: Facts): string =>
  faultKind === "power-cut" ? "时还没有达到 `flush.messages` 的刷盘条件" : "";
const resentZh = (facts: Facts): string =>
  twiceZh(facts) + (facts.faultKind === "sent-by-application" ? "" : "，重启后又发送了一次");

const zh: WhyMessages = {
  cause: {
    "never-appended": (facts) => `${lostZh(facts)}，而 \`acks=0\` 的生产者不等响应就报告成功，也不会重试。`,
    "not-replicated": (facts) =>
      `${lostZh(facts)}时，${facts.leader == null ? "还没有任何 follower 复制它" : `下一任 leader（broker ${facts.leader}）还没有复制它`}，而 \`acks=${facts.acks}\` 时，leader 不等 follower 复制就确认。`,
    "alone-in-isr": (facts) =>
      `${lostZh(facts)}，而 \`min.insync.replicas=1\` 允许它在只有自己这一份数据时就确认写入。`,
    "single-replica": (facts) =>
      `${lostZh(facts)}${unflushedZh(facts)}，而 \`replication.factor=1\` 意味着没有其他副本。`,
    "all-copies-lost": (facts) =>
      `${lostZh(facts)}${unflushedZh(facts)}，而 \`replication.factor\` 提供的其他副本也都已丢失这条消息。`,
    "unclean-election": (facts) => {
      const onlyCopy = facts.wasAlone ? "时只有它有这条消息（`min.insync.replicas=1` 允许这样确认）" : "";
      const election = facts.isRequested ? "管理员发起的 `UNCLEAN` 选举" : " `unclean.leader.election.enable=true` ";
      return `${lostZh(facts)}${onlyCopy}，而${election}让不在 ISR 中、也没有这条消息的 broker ${facts.leader} 成为 leader。`;
    },
    "no-eligible-follower": (facts) => {
      const elected = `${lostZh(facts)}${unflushedZh(facts)}，重启后缺少这条消息却仍当选 leader`;
      const settings = settingsAgainstEligibility(facts);
      if (settings.length > 0) return `${elected}：在 ${settings.join(" 且 ")} 时，ISR 之外的 follower 没有当选资格。`;
      return `${elected}：副本在非正常关闭后都失去了当选资格，控制器只能选择最后已知的 leader。`;
    },
    "truncated-to-high-watermark": (facts) =>
      `${lostZh(facts)}，而协议规则 \`truncation-by-leader-epoch\` 已关闭，下一任 leader（broker ${facts.leader}）此前把日志截断到了自己的高水位。`,
    "rule-off": (facts) =>
      `${lostZh(facts)}，而协议规则 \`${facts.rule}\` 已关闭，没有这条消息的 broker ${facts.leader} 得以成为 leader。`,
    "batch-repeated": (facts) => {
      const lostResponse = facts.faultKind === "cut" ? "，响应丢失" : "";
      const retry = facts.faultKind === "sent-again" ? "" : "，生产者随后重试";
      const reason = facts.isIdempotent
        ? "即使 `enable.idempotence=true`，broker 也已无法识别这个批次"
        : " `enable.idempotence=false` 时 broker 无法识别已经写入的批次";
      return `${twiceZh(facts)}${lostResponse}${retry}，而${reason}。`;
    },
    "sent-twice": (facts) => `${resentZh(facts)}，而 \`enable.idempotence\` 只对生产者自身的重试去重。`,
    "sent-twice-without-transaction": (facts) =>
      `${resentZh(facts)}，而没有 \`transactional.id\` 时，输出和输入位移不会一起提交。`,
    "not-fenced": (facts) =>
      `${twiceZh(facts)}，而它的 \`transactional.id\` 不同，没有屏蔽先发送这条消息的 ${facts.first}。`,
    overtaken: (facts) => {
      const setting = facts.isIdempotent
        ? " `enable.idempotence=true` 在不同的生产者 ID 或纪元之间"
        : " `enable.idempotence=false` ";
      const condition =
        facts.wasRetried && !facts.isIdempotent ? "在 `max.in.flight.requests.per.connection` 大于 1 时" : "";
      return `${becauseZh("乱序")(facts)}，后面的批次先写入了日志，而${setting}${condition}不保证顺序。`;
    },
    "not-committed": (facts) => {
      const setting = facts.isAutomatic
        ? "`enable.auto.commit=true` 要等 `auto.commit.interval.ms` 过后的下一次 `poll()` 才提交"
        : "`enable.auto.commit=false` 时提交由应用负责";
      return `${repeatedZh(facts)}时位移还没有提交，而 ${setting}。`;
    },
    "transaction-not-committed": (facts) =>
      `${repeatedZh(facts)}时，包含其位移的事务还没有提交，而 \`transactional.id\` 只避免 Kafka 中的输出重复，不避免重复处理。`,
    "poll-interval-exceeded": (facts) =>
      `${repeatedZh(facts)}时位移还没有提交：它没有在 \`max.poll.interval.ms=${facts.intervalMs}\` 之内再次调用 poll()。`,
    "no-committed-offset": (facts) =>
      `${repeatedZh(facts)}，而它的 \`group.id\` 下没有已提交的位移，起点由 \`auto.offset.reset\` 决定。`,
    sought: (facts) =>
      `${repeatedZh(facts)}${facts.faultKind === "sought" ? "" : "，之后应用自行指定了消费位置"}，而 \`seek()\` 优先于已提交的位移。`,
    "offset-reset": (facts) => `${repeatedZh(facts)}，而消费者总是从 \`group.id\` 对应的位移继续消费。`,
    "processed-twice": (facts) =>
      facts.faultKind === "processed"
        ? `${recordZh(facts)}被重复处理，是因为程序对它执行了两次 \`handle\`。`
        : `${becauseZh("被重复处理")(facts)}，重启后又读到了这一行，而 \`transactional.id\` 的事务不包含数据库。`,
    "retried-elsewhere": (facts) =>
      `${twiceZh(facts)}，而重试发往了另一个分区，即使 \`enable.idempotence=true\` 也无法去重。`,
    "retried-after-acknowledgement": (facts) =>
      `${twiceZh(facts)}，尽管它已被确认：一次发送中只要有一个请求失败，有些客户端就会重试全部消息。`,
    aborted: (facts) =>
      `${recordZh(facts)}所在的事务已中止：消息仍留在日志中，\`isolation.level=read_committed\` 的消费者会跳过它。`,
    "fetched-again": (facts) => `${recordZh(facts)}被拉取了不止一次。仅凭请求无法得知应用每次如何使用它。`,
    "deleted-unread": (facts) =>
      `${becauseZh("没有被读到")(facts)}：${facts.isRetention ? "过期删除" : "`deleteRecords` "}不会等待消费者，消费者按 \`auto.offset.reset\` 跳过已删除的消息，也不会报错。`,
    "committed-early": (facts) => {
      const reason = facts.isAutomatic
        ? " `enable.auto.commit=true` 会提交 `poll()` 已返回的所有消息的位移"
        : `应用（\`enable.auto.commit=${facts.isAutoCommitOn}\`）先提交了它的位移`;
      return `${becauseZh("被跳过")(facts)}时还没有处理它，而${reason}。`;
    },
    released: (facts) => `${redeliveredZh(facts)}，而 \`RELEASE\` 之后共享组的任何成员都可以再次获取它。`,
    "lock-expired": (facts) =>
      `${redeliveredZh(facts)}：在 \`share.record.lock.duration.ms\` 之内没有确认的消息会重新变为可获取。`,
    "share-session-closed": (facts) =>
      `${redeliveredZh(facts)}时消息还没有确认：共享会话一结束，leader 就释放它持有的消息，不等 \`share.record.lock.duration.ms\` 到期。`,
    "lock-not-stored": (facts) => `${redeliveredZh(facts)}，而 \`__share_group_state\` 只保存确认结果，不保存消息锁。`,
    "start-offset-reset": (facts) => `${redeliveredZh(facts)}，这个 \`group.id\` 此前的确认结果随之作废。`,
    rejected: (facts) => `${archivedZh(facts)}：\`REJECT\` 之后消息仍在日志中，但共享组不会再投递它。`,
    "delivery-limit": (facts) =>
      `${archivedZh(facts)}，而投递次数已达到 \`share.delivery.count.limit\` 允许的 ${facts.deliveries} 次。`,
  },
  requests: "显示请求和响应",
  cutScheduled: "注入故障：这一帧送达后断开连接",
  link: {
    "send-called": (link) => `${link.who} 调用 send() 发送${recordZh(link)}`,
    ok: (link) =>
      `${link.who} 报告${recordZh(link)}发送成功${link.offset === undefined ? "" : `，位移 ${link.offset}`}`,
    failed: (link) => `${link.who} 报告${recordZh(link)}发送失败${link.exception && `：${link.exception}`}`,
    written: ({ who }) => `${who} 把请求写入了 socket 发送缓冲区`,
    "frame-sent": ({ who }) => `${who} 发出了请求`,
    "frame-delivered": (link) => `${link.who} 收到了${frameZh(link)}`,
    "frame-lost": (link) => `${link.who} 没有从 socket 读取${frameZh(link)}`,
    "frame-cut": (link) => `发往 ${link.who} 的${frameZh(link)}随连接断开而丢失`,
    appended: (link) => `${link.who} 把${recordZh(link)}写入 ${link.partition}，位移 ${link.offset}`,
    "abort-marker": ({ who, offset }) => `${who} 在位移 ${offset} 处写入了事务的中止标记`,
    "new-leader": (link) => `${link.who} 成为 leader（纪元 ${link.leaderEpoch}），但它没有${recordZh(link)}`,
    timeout: ({ who, ms }) => `${who} 的批次等待 ${durationOf(ms)} 后过期`,
    "waiting-for-metadata": ({ who }) => `${who} 在等待 topic 的元数据`,
    disconnected: ({ who }) => `${who} 的连接被关闭`,
    "request-failed": ({ error }) => `请求因 ${error} 失败`,
    "isr-shrank": ({ who, replicas }) => `ISR 收缩到${replicas === 1 ? `只剩 ${who}` : ` ${replicas} 个副本`}`,
    "leader-moved": ({ who }) => `控制器把 leader 从 ${who} 切换到其他副本`,
    recovered: ({ who, logEndOffset, bytes }) =>
      bytes
        ? `${who} 重启并截断了 ${bytes} 字节的不完整批次，日志末端位移为 ${logEndOffset}`
        : `${who} 重启后${logEndOffset === 0 ? "日志为空" : `日志末端位移为 ${logEndOffset}`}`,
    truncated: (link) => `${link.who} 把日志截断到位移 ${link.logEndOffset}，删除了${recordZh(link)}`,
    "will-truncate": (link) => `${link.who} 随后会把日志截断到位移 ${link.logEndOffset}，删除${recordZh(link)}`,
    "sent-by-application": ({ who }) => `${who} 用相同的 key 和 value 调用了 send()`,
    polled: (link) => `${link.who} 的 poll() 返回了${recordZh(link)}`,
    processed: (link) => `${link.who} 处理了${recordZh(link)}`,
    committed: ({ who, committedOffset }) => `${who} 保存了消费组提交的位移 ${committedOffset}`,
    "offset-reset": ({ offset }) => `消费组已提交的位移被${offset === undefined ? "删除" : `重置为 ${offset}`}`,
    sought: ({ who }) => `${who} 回退了消费位置`,
    closed: ({ who }) => `${who} 关闭`,
    "left-group": ({ who }) => `${who} 离开消费组`,
    "session-expired": ({ who }) => `${who} 的会话超时`,
    deleted: ({ who, logStartOffset }) => `${who} 删除了位移 ${logStartOffset} 之前的消息`,
    "position-reset": ({ who, offset }) => `${who} 从位移 ${offset} 继续读取`,
    rebalanced: ({ who }) => `再均衡把分区分配给 ${who}`,
    acquired: (link) => `${link.who} 获取了${recordZh(link)}（第 ${link.deliveryCount} 次投递）`,
    accepted: ({ who }) => `${who} 接受了它`,
    released: ({ who }) => `${who} 释放了它`,
    rejected: ({ who }) => `${who} 拒绝了它`,
    "lock-expired": ({ who }) => `${who} 的消息锁过期`,
    "share-session-closed": ({ who }) => `${who} 的共享会话结束`,
    "share-state-loaded": ({ who }) => `${who} 作为分区的 leader 重新加载了共享组的状态`,
    "start-offset-reset": ({ offset }) => `共享组的起始位移被重置为 ${offset}`,
  },
  realLink: {
    "send-called": (link) => `${link.who} 把${recordZh(link)}放入请求`,
    failed: (link) => `${link.who} 没有收到${recordZh(link)}的确认${link.exception && `：${link.exception}`}`,
    ok: (link) =>
      link.offset === undefined
        ? `${link.who} 以 acks=0 发出${recordZh(link)}`
        : `${link.who} 收到${recordZh(link)}的确认，位移 ${link.offset}`,
    "sent-by-application": ({ who }) => `${who} 重试了这条消息`,
    polled: (link) => `${link.who} 拉取了${recordZh(link)}`,
  },
};

export const whyMessages: Record<Language, WhyMessages> = { en, zh };
