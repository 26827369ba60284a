// The text of a finding, which is a problem that was detected in real clients' traffic. The page and Node both use it.
// It is plain text without markup, because it contains names that the clients chose.

import type { Finding } from "../../pkg/steplog.js";
import type { Language } from "./language.js";
import { counted } from "./plural.js";

interface Facts extends Pick<Finding, "count" | "offset" | "previousOffset" | "cause" | "transactionalId" | "error"> {
  client: string;
  group: string;
  /** The partition's name, such as `orders-0`. */
  partition: string;
}

type Texts = Record<Finding["kind"], (facts: Facts) => { title: string; evidence: string; advice: string }>;

interface FindingMessages {
  texts: Texts;
  /** The text that stands for an empty client id. */
  unnamed: string;
  /** The separator between two sentences. */
  space: string;
}

/** Describes the limit that has made the findings incomplete. */
type LimitText = (cause: Facts["cause"]) => { evidence: string; advice: string };

const limitEn: LimitText = (cause) => {
  switch (cause) {
    case "too-many-findings":
      return { evidence: "There are more than 50 of one kind.", advice: "Fix those that are listed first." };
    case "too-many-clients":
      return {
        evidence: "There are more than 100 client ids, or one has more than 32 connected producers or consumers.",
        advice: "Reuse clients, or give each test its own cluster.",
      };
    case "too-many-records":
      return {
        evidence: "A retry or an election concerns records that are no longer tracked.",
        advice: "Send fewer records.",
      };
    case "batch-too-large":
      return {
        evidence: "A batch of more than 64 MiB, decompressed, was not examined.",
        advice: "Send smaller batches.",
      };
    case "shared-client-id":
      return {
        evidence:
          "Several groups read one partition with the same client.id, and one of them skipped records, fetched them again, or fetched aborted ones. The requests do not show which.",
        advice: "Give each group's consumers their own client.id.",
      };
    default:
      return {
        evidence: "The recording stopped at its size limit, and nothing after that was checked.",
        advice: "Send less data, or use fewer replicas.",
      };
  }
};

function retryAdviceEn({ cause }: Facts): string {
  if (cause === "other-headers")
    return "The application probably sent them again itself, and idempotence does not cover that. Leave retries to an idempotent producer, or let consumers discard copies by an id that stays the same.";
  if (cause === "new-sequence")
    return "Idempotence did not apply, because the retry had another partition, producer id or epoch. Give records keys, leave retries to the producer, and wait for the first acknowledgement of each partition before sending more.";
  return "Enable idempotence (enable.idempotence=true; in kafkajs, idempotent: true), and do not send again in your own code after a timeout.";
}

function refetchReasonEn(cause: Facts["cause"]): string {
  if (!cause) return "it had committed a later offset";
  return cause === "commit-failed" ? "a commit failed" : "a member timed out";
}

function removalReasonEn(cause: Facts["cause"]): string {
  if (cause === "session-timeout") return "no heartbeat arrived in time";
  if (cause === "poll-timeout") return "it left after max.poll.interval.ms without a poll";
  return "it did not complete a rebalance in time";
}

const en: Texts = {
  lost: ({ count, client, partition, offset, cause }) => ({
    title: `${counted(count, cause === "acks-zero" ? "record" : "acknowledged record")} lost`,
    evidence: `${client} ${cause === "acks-zero" ? "sent a batch that was appended at" : "received an acknowledgement for"} offset ${offset} of ${partition}, but the new leader does not have that batch.`,
    advice: cause
      ? `acks=${cause === "acks-zero" ? 0 : 1} does not wait for the followers. Use acks=all with min.insync.replicas=2.`
      : "acks=all needs an in-sync replica that keeps its data. Use three replicas, min.insync.replicas=2 and unclean.leader.election.enable=false.",
  }),
  duplicate: (facts) => ({
    title: `${counted(facts.count, "record")} possibly duplicated by a retry`,
    evidence: `${facts.client} sent records after a request that had failed or had no response yet, with the ${facts.cause === "other-headers" ? "key and value" : "key, value and headers"} of ones that were already written. The first extra copy is at offset ${facts.offset} of ${facts.partition}.`,
    advice: retryAdviceEn(facts),
  }),
  reordered: (facts) => ({
    title: `${counted(facts.count, "record")} possibly reordered by a retry`,
    evidence: `A batch with the content of a failed request of ${facts.client} is at offset ${facts.offset} of ${facts.partition}, after records that were sent later.`,
    advice: retryAdviceEn(facts),
  }),
  skipped: ({ count, group, partition, offset }) => ({
    title: `${counted(count, "record")} skipped`,
    evidence: `Group ${group} committed past offset ${offset} of ${partition} without fetching it.`,
    advice:
      "Check for a reset by auto.offset.reset (as after retention), a seek, or a commit beyond the last processed offset plus one.",
  }),
  "fetched-again": ({ count, group, partition, offset, cause }) => ({
    title: `${counted(count, "record")} fetched again`,
    evidence: `Group ${group} fetched ${partition} from offset ${offset} again, after ${refetchReasonEn(cause)}.`,
    advice: cause
      ? "Uncommitted records are delivered again. Make processing idempotent, or commit offsets in a transaction, with enable.auto.commit=false."
      : "Unless you meant to replay them, look for a seek, an offset reset or a commit of an older offset.",
  }),
  "member-timed-out": ({ count, client, group, cause }) => ({
    title: `${counted(count, "member")} removed for a timeout`,
    evidence: `The coordinator removed ${client} from group ${group}, because ${removalReasonEn(cause)}.`,
    advice:
      cause === "session-timeout"
        ? "Close the consumer before exiting. If it was running, keep processing from blocking heartbeats, or raise the session timeout. A coordinator that is down also delays heartbeats."
        : "Process fewer records between polls, or raise max.poll.interval.ms.",
  }),
  "repeated-rebalances": ({ count, group }) => ({
    title: `${count} repeated rebalances`,
    evidence: `Members of group ${group} kept rejoining or being replaced.`,
    advice: "Keep consumers open, poll within max.poll.interval.ms, and set group.instance.id on those that restart.",
  }),
  "open-transaction": ({ count, transactionalId, partition, offset }) => ({
    title: `${counted(count, "open transaction")} blocked readers`,
    evidence: `A read_committed consumer could not read past offset ${offset} of ${partition}, and the transaction${
      transactionalId ? ` of ${transactionalId}` : ""
    } there was still open 10 s later.`,
    advice: "Commit or abort on every code path, and lower transaction.timeout.ms.",
  }),
  "producer-fenced": ({ count, client, transactionalId }) => ({
    title: "A producer was fenced",
    evidence: `${counted(count, "request")} of ${client} failed because of an old producer epoch.`,
    advice: `Check whether another producer uses ${
      transactionalId ? `the transactional.id ${transactionalId}` : "the same transactional.id"
    }, or a transaction exceeded transaction.timeout.ms.`,
  }),
  "one-record-per-request": ({ count, client }) => ({
    title: "One record per request",
    evidence: `${client} sent ${count} Produce requests back to back, each with one record.`,
    advice: "Send several records in one call, or send asynchronously with a higher linger.ms.",
  }),
  rejected: ({ count, client, partition, error }) => ({
    title: `${counted(count, "record")} rejected and never sent again`,
    evidence: `The leader of ${partition} responded to ${client} with ${error}, and no later request had the same key and value.`,
    advice: "Check the result of every send. Retry the record, move it to another topic, or make the operation fail.",
  }),
  "aborted-fetched": ({ count, group, partition, offset }) => ({
    title: `${counted(count, "aborted record")} delivered`,
    evidence: `Group ${group} fetched offset ${offset} of ${partition} with read_uncommitted, and that record's transaction was aborted.`,
    advice: "Set isolation.level=read_committed (in kafkajs, readUncommitted: false).",
  }),
  "never-commits": ({ group }) => ({
    title: "A group never commits",
    evidence: `Group ${group} fetched records, but committed no offset within 60 s, or before its consumer ended. After a restart it repeats or skips records.`,
    advice:
      "Commit after processing, or enable auto-commit and close the consumer. Ignore this if you store offsets elsewhere.",
  }),
  republished: ({ count, client, group, partition, offset }) => ({
    title: `${counted(count, "record")} republished without end`,
    evidence: `Group ${group} fetched offset ${offset} of ${partition}, and ${client} then sent the same key and value again. That happened at least 20 times in a row, and has not ended.`,
    advice: "Count the attempts in a header, and move the record to a dead-letter topic after the last.",
  }),
  "commit-moved-back": ({ count, group, partition, offset, previousOffset }) => ({
    title: "A committed offset moved back",
    evidence: `Group ${group} committed offset ${offset} for ${partition} after offset ${previousOffset}, and has neither corrected that nor fetched from there. Its next consumer would get ${counted(count, "record")} again.`,
    advice:
      "Do not retry a commit once a later one was sent, and commit from one place only. Ignore this if you meant to replay the records.",
  }),
  incomplete: ({ cause }) => ({ title: "The findings are incomplete", ...limitEn(cause) }),
};

const limitZh: LimitText = (cause) => {
  switch (cause) {
    case "too-many-findings":
      return { evidence: "同一类问题超过了 50 个。", advice: "请先修复已列出的问题。" };
    case "too-many-clients":
      return {
        evidence: "client.id 超过了 100 个，或同一个 client.id 下已连接的生产者或消费者超过了 32 个。",
        advice: "请复用客户端，或让每个测试使用自己的集群。",
      };
    case "too-many-records":
      return { evidence: "一次重试或选举涉及已不再跟踪的消息。", advice: "请减少消息数量。" };
    case "batch-too-large":
      return { evidence: "一个批次解压后超过 64 MiB，没有被检查。", advice: "请减小批次。" };
    case "shared-client-id":
      return {
        evidence:
          "多个消费组用相同的 client.id 读取同一个分区，其中一个跳过了消息、重复拉取了消息，或拉取了已中止的消息，但从请求中无法确定是哪一个。",
        advice: "请为每个消费组的消费者设置不同的 client.id。",
      };
    default:
      return { evidence: "录制达到大小上限后停止，此后的内容没有被检查。", advice: "请减少数据量或副本数。" };
  }
};

function retryAdviceZh({ cause }: Facts): string {
  if (cause === "other-headers")
    return "这很可能是应用自己重发的，幂等对此无效。请把重试交给幂等生产者，或者让消费者按不变的业务 ID 去重。";
  if (cause === "new-sequence")
    return "重发时分区、生产者 ID 或纪元已经改变，幂等没有生效。请为消息设置 key，让生产者自己重试，并等每个分区的第一个批次确认后再继续发送。";
  return "请开启幂等（enable.idempotence=true；kafkajs 中为 idempotent: true），并且不要在超时后自行重发。";
}

function refetchReasonZh(cause: Facts["cause"]): string {
  if (!cause) return "提交了更大的位移";
  return cause === "commit-failed" ? "位移提交失败" : "成员超时";
}

function removalReasonZh(cause: Facts["cause"]): string {
  if (cause === "session-timeout") return "的心跳超时";
  if (cause === "poll-timeout") return "超过 max.poll.interval.ms 没有调用 poll";
  return "没有按时完成再均衡";
}

const zh: Texts = {
  lost: ({ count, client, partition, offset, cause }) => ({
    title: `${count} 条${cause === "acks-zero" ? "" : "已确认的"}消息丢失`,
    evidence: `${client} 写入 ${partition} 位移 ${offset} 的批次已${cause === "acks-zero" ? "追加到原 leader 的日志" : "得到确认"}，但新 leader 没有这个批次。`,
    advice: cause
      ? `acks=${cause === "acks-zero" ? 0 : 1} 不等待 follower 复制。请使用 acks=all 和 min.insync.replicas=2。`
      : "acks=all 要求至少一个同步副本保住数据。请使用三个副本、min.insync.replicas=2 和 unclean.leader.election.enable=false。",
  }),
  duplicate: (facts) => ({
    title: `重试可能导致 ${facts.count} 条消息重复`,
    evidence: `${facts.client} 在请求失败或尚未得到响应时发送的消息，与已写入日志的消息有相同的 ${facts.cause === "other-headers" ? "key 和 value" : "key、value 和 header"}。第一个这样的批次在 ${facts.partition} 的位移 ${facts.offset}。`,
    advice: retryAdviceZh(facts),
  }),
  reordered: (facts) => ({
    title: `重试可能导致 ${facts.count} 条消息乱序`,
    evidence: `${facts.client} 的一个批次与此前失败的请求内容相同，它写在 ${facts.partition} 的位移 ${facts.offset}，排在更晚发送的消息之后。`,
    advice: retryAdviceZh(facts),
  }),
  skipped: ({ count, group, partition, offset }) => ({
    title: `${count} 条消息被跳过`,
    evidence: `消费组 ${group} 没有拉取 ${partition} 的位移 ${offset}，却提交了更大的位移。`,
    advice:
      "请检查是否发生了 auto.offset.reset 重置（例如消息因保留策略被删除）、调用了 seek，或者提交的位移超过了最后处理的位移加一。",
  }),
  "fetched-again": ({ count, group, partition, offset, cause }) => ({
    title: `${count} 条消息被重复拉取`,
    evidence: `${refetchReasonZh(cause)}之后，消费组 ${group} 从位移 ${offset} 重新拉取了 ${partition}。`,
    advice: cause
      ? "未提交位移的消息会再次投递。请保证处理逻辑幂等，或设置 enable.auto.commit=false 并在事务中提交位移。"
      : "如果不是有意重放，请检查是否调用了 seek、重置了位移，或提交了旧的位移。",
  }),
  "member-timed-out": ({ count, client, group, cause }) => ({
    title: `${count} 个成员因超时被移除`,
    evidence: `${client} ${removalReasonZh(cause)}，被协调器移出消费组 ${group}。`,
    advice:
      cause === "session-timeout"
        ? "退出前请关闭消费者。如果它仍在运行，请避免处理逻辑阻塞心跳，或调大会话超时。协调器宕机也会使心跳延误。"
        : "请减少两次 poll 之间处理的消息数，或调大 max.poll.interval.ms。",
  }),
  "repeated-rebalances": ({ count, group }) => ({
    title: `反复再均衡 ${count} 次`,
    evidence: `消费组 ${group} 的成员不断重新加入或被替换。`,
    advice: "请复用消费者，在 max.poll.interval.ms 内调用 poll，并为会重启的消费者设置 group.instance.id。",
  }),
  "open-transaction": ({ count, transactionalId, partition, offset }) => ({
    title: `${count} 个未结束的事务阻塞了消费者`,
    evidence: `read_committed 消费者停在 ${partition} 的位移 ${offset}，10 秒后该处的事务${
      transactionalId ? `（${transactionalId}）` : ""
    }仍未结束。`,
    advice: "请在每条代码路径上提交或中止事务，并调小 transaction.timeout.ms。",
  }),
  "producer-fenced": ({ count, client, transactionalId }) => ({
    title: "生产者被屏蔽（fenced）",
    evidence: `${client} 的 ${count} 个请求因生产者纪元过期而失败。`,
    advice: `请检查是否有其他生产者使用相同的 transactional.id${
      transactionalId ? `（${transactionalId}）` : ""
    }，或事务是否超过了 transaction.timeout.ms。`,
  }),
  "one-record-per-request": ({ count, client }) => ({
    title: "每个请求只有一条消息",
    evidence: `${client} 不间断地发送了 ${count} 个 Produce 请求，每个只有一条消息。`,
    advice: "请在一次调用中发送多条消息，或者异步发送并调大 linger.ms。",
  }),
  rejected: ({ count, client, partition, error }) => ({
    title: `${count} 条消息被拒绝后没有再发送`,
    evidence: `${partition} 的 leader 向 ${client} 返回了 ${error}，此后的请求中再没有出现相同的 key 和 value。`,
    advice: "请检查每次发送的结果：重试这条消息、把它转入其他 topic，或者让这次操作失败。",
  }),
  "aborted-fetched": ({ count, group, partition, offset }) => ({
    title: `${count} 条已中止的消息被投递`,
    evidence: `消费组 ${group} 以 read_uncommitted 拉取了 ${partition} 的位移 ${offset}，而这条消息所在的事务被中止了。`,
    advice: "请设置 isolation.level=read_committed（kafkajs 中为 readUncommitted: false）。",
  }),
  "never-commits": ({ group }) => ({
    title: "消费组从不提交位移",
    evidence: `消费组 ${group} 拉取了消息，但在 60 秒内或消费者结束前没有提交过位移。重启后它会重复或跳过消息。`,
    advice: "请在处理之后提交，或者开启自动提交并在退出前关闭消费者。如果位移保存在别处，可以忽略这一条。",
  }),
  republished: ({ count, client, group, partition, offset }) => ({
    title: `${count} 条消息被无限重新发送`,
    evidence: `消费组 ${group} 拉取 ${partition} 的位移 ${offset} 后，${client} 又发送了相同的 key 和 value。这个循环已连续出现至少 20 次，仍未结束。`,
    advice: "请在 header 中记录尝试次数，达到上限后把消息转入死信 topic。",
  }),
  "commit-moved-back": ({ count, group, partition, offset, previousOffset }) => ({
    title: "已提交的位移发生回退",
    evidence: `消费组 ${group} 提交 ${partition} 的位移 ${previousOffset} 之后又提交了位移 ${offset}，此后既没有纠正，也没有从该处重新拉取。下一个消费者会重复收到 ${count} 条消息。`,
    advice: "发出更新的提交之后，请不要再重试旧的提交，并且只在一处提交位移。如果是有意重放，可以忽略这一条。",
  }),
  incomplete: ({ cause }) => ({ title: "检查不完整", ...limitZh(cause) }),
};

/** The English texts alone. `createCluster` uses only these, so that a bundler can leave the Chinese ones out. */
export const englishFindingMessages: FindingMessages = { texts: en, unnamed: "(no client.id)", space: " " };

export const findingMessages: Record<Language, FindingMessages> = {
  en: englishFindingMessages,
  zh: { texts: zh, unnamed: "（无 client.id）", space: "" },
};

/** The name of the lesson that explains a finding. */
function lessonOf({ kind, cause }: Finding): string {
  if (cause === "new-sequence" || cause === "other-headers") return "idempotence-limits";
  return {
    // A loss has a `cause` if it is due to acks=0 or acks=1.
    lost: cause ? "acks-and-failover" : "unclean-leader-election",
    duplicate: "idempotent-producer",
    reordered: "retries-and-ordering",
    skipped: "starting-offset",
    "fetched-again": "at-least-once",
    "member-timed-out": "poll-interval",
    "repeated-rebalances": "rebalance-protocols",
    "open-transaction": "transaction-timeout",
    "producer-fenced": "zombie-fencing",
    "one-record-per-request": "async-and-sync-sends",
    rejected: "large-records",
    "aborted-fetched": "isolation-level",
    "never-commits": "at-least-once",
    republished: "retry-topics",
    "commit-moved-back": "at-least-once",
    incomplete: "",
  }[kind];
}

/** `detail` says what the frames show and what to change. `lesson` is the name of an experiment, or empty. */
export function describeFinding(
  finding: Finding,
  { texts, unnamed, space }: FindingMessages,
): { title: string; detail: string; lesson: string } {
  const { kind, client, group, partition } = finding;
  const name = partition ? `${partition.topic}-${partition.partition}` : "";
  const { title, evidence, advice } = texts[kind]({
    ...finding,
    client: client || unnamed,
    group: group ?? "",
    partition: name,
  });
  return { title: name ? `${title} (${name})` : title, detail: evidence + space + advice, lesson: lessonOf(finding) };
}

/** Sorts findings by `readingRank`, and then by time. */
export function inReadingOrder(findings: Finding[]): Finding[] {
  return findings.toSorted((a, b) => readingRank(a) - readingRank(b) || a.us - b.us);
}

/** A finding that says that the list is incomplete comes first, then harm, and then advice. */
function readingRank({ kind, severity }: Finding): number {
  if (kind === "incomplete") return 0;
  return severity === "harm" ? 1 : 2;
}

/** The label of a finding's severity. It is empty for a finding that says that the list is incomplete. */
export function severityLabel({ kind, severity }: Finding, language: Language): string {
  const labels = { harm: { en: "Harm", zh: "有害" }, advice: { en: "Advice", zh: "建议" } };
  return kind === "incomplete" ? "" : labels[severity][language];
}

/** Counts the findings, and says if more may be missing. */
export function findingsHeading(findings: Finding[], language: Language): string {
  const count = findings.filter(({ kind }) => kind !== "incomplete").length;
  const isComplete = count === findings.length;
  return language === "zh"
    ? `问题 (${count}${isComplete ? "" : "，不完整"})`
    : `Findings (${count}${isComplete ? "" : ", incomplete"})`;
}

export const noFindings: Record<Language, string> = {
  en: "No findings. Findings come from requests and responses alone. They cannot see whether the application processed what it fetched, records that never reached a broker, or effects outside Kafka.",
  zh: "未发现问题。检查只依据请求和响应，看不到应用是否处理了拉取到的消息，也看不到未到达 broker 的消息和 Kafka 之外的操作。",
};
