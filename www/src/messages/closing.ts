// The closing sentences of a run, which run/closing selects. Those that describe one mark are in captions.ts.

import type { Language } from "./language.js";
import { counted, nounFor } from "./plural.js";

/** A number of records. It is a lower bound if some could not be counted. */
export interface Amount {
  count: number;
  isAtLeast?: boolean;
}

/** A list names at most this many partitions or topics. Any more are counted instead. */
const NAMES_MAX = 3;

function listEn(items: string[]): string {
  return items.length > 1 ? `${items.slice(0, -1).join(", ")} and ${items.at(-1)}` : items.join("");
}

const namesEn = (names: string[], noun: string): string =>
  names.length > NAMES_MAX ? counted(names.length, noun) : listEn(names);

const recordsEn = ({ count, isAtLeast }: Amount): string => (isAtLeast ? "at least " : "") + counted(count, "record");

const numberEn = ({ count, isAtLeast }: Amount): string => `${isAtLeast ? "at least " : ""}${count}`;

const code = (text: string): string => `\`${text}\``;

const were = (count: number): string => (count === 1 ? "was" : "were");

const en = {
  list: listEn,
  separator: " ",

  // ---- a fault, and what came of it ----
  responseLost: (api: string, client: string): string => `The ${api} response to ${client} was lost.`,
  requestLost: (api: string, client: string): string => `A ${api} request from ${client} was lost.`,
  // A queued batch may never be sent, as when its partition has gone.
  retried: (who: string, times: number, error: string): string =>
    `${who} ${times === 1 ? "queued the batch for a retry" : `queued ${times} retries`}${error && ` after ${error}`}.`,
  discarded: (who: string, batches: number): string =>
    `${who} discarded ${batches === 1 ? "the duplicate" : `${batches} duplicate batches`}.`,
  duplicates: (count: number): string =>
    `${counted(count, "record")} ${were(count)} stored again, as ${count === 1 ? "a duplicate" : "duplicates"}.`,
  lost: (count: number): string =>
    `${counted(count, "record")} ${were(count)} reported as sent, but ${were(count)} lost.`,
  skipped: (count: number): string => `${counted(count, "record")} ${were(count)} never processed.`,
  // A record that is processed three times counts twice. The picture's counter also has the repeats of earlier actions.
  repeated: (count: number): string =>
    count === 1 ? "1 record was processed again." : `Records were then processed again ${count} times.`,
  receivedAgain: (who: string, count: number): string => `${who} received ${counted(count, "record")} again.`,
  resumesAtCommit: "The group resumes there, whether or not the earlier records were processed.",
  cutShort: (count: number): string => `${counted(count, "send")} had no acknowledgement yet.`,
  notYetCommitted: (who: string): string => `${who} had not committed any offset by then.`,
  harmless: "No record was lost or duplicated.",
  minimumCapped: (topic: string, minimum: number, replicas: number): string =>
    `Topic ${topic} accepted the write with ${counted(replicas, "replica")}, because Kafka caps \`min.insync.replicas=${minimum}\` at the number of replicas.`,
  linksCut: (who: string, count: number): string => `${count} network links of ${who} were cut.`,
  restarted: (who: string): string => `${who} started again.`,
  elected: (brokers: string[], partitions: string[]): string =>
    `${listEn(brokers)} became the ${brokers.length > 1 ? "leaders" : "leader"} of ${namesEn(partitions, "partition")}.`,
  leaderless: (partitions: string[]): string => `No running broker leads ${namesEn(partitions, "partition")}.`,

  // ---- why something did not happen ----
  down: (brokers: string[]): string => `${listEn(brokers)} ${brokers.length > 1 ? "are" : "is"} down.`,
  failed: (who: string, amount: Amount, exception: string): string =>
    `${who} failed to send ${recordsEn(amount)}${exception && `, with ${exception}`}.`,
  receivedNothing: (who: string, hasEnded: boolean): string =>
    hasEnded ? `${who} received no records.` : `${who} has received no records yet.`,
  unacknowledged: (who: string, count: number): string =>
    `${who} has no acknowledgement for ${counted(count, "record")}.`,
  wroteNothing: (who: string, hasEnded: boolean): string =>
    hasEnded ? `${who} wrote no records.` : `${who} has written no records yet.`,
  notCommitted: (who: string): string => `${who} committed no offset.`,
  transactionOpen: (id: string): string => `Transaction ${id} is still open.`,

  // ---- the effect ----
  wrote: (who: string, amount: Amount, topics: string[], partitions: string[]): string =>
    `${who} wrote ${recordsEn(amount)} to ${partitions.length > 1 && topics.length === 1 ? `${partitions.length} partitions of ` : ""}${namesEn(topics, "topic")}.`,
  wroteAborted: (who: string, amount: Amount, topics: string[]): string =>
    `The ${recordsEn(amount)} that ${who} wrote to ${namesEn(topics, "topic")} ${were(amount.count)} aborted, and \`read_committed\` consumers skip ${amount.count === 1 ? "it" : "them"}.`,
  received: (who: string, amount: Amount, topics: string[]): string =>
    `${who} received ${recordsEn(amount)}${topics.length > 0 ? ` from ${namesEn(topics, "topic")}` : ""}.`,
  producers: (count: number): string => `The ${count} producers`,
  theConsumers: "The consumers",
  receivedInAll: (consumers: number, amount: Amount): string =>
    `${consumers} consumers received ${recordsEn(amount)} in all.`,
  committed: (group: string, offsets: [partition: string, offset: number][], lag: Amount): string => {
    const each = offsets.map(([partition, offset]) => `${offset} for ${partition}`);
    const what = offsets.length > NAMES_MAX ? `offsets for ${offsets.length} partitions` : `offset ${listEn(each)}`;
    return `Group ${group} has now committed ${what}${lag.count > 0 ? `, and its lag is ${numberEn(lag)}` : ""}.`;
  },
  lagBefore: (lag: Amount): string =>
    lag.count > 0 || lag.isAtLeast ? `Before that, its lag was ${numberEn(lag)}.` : "Before that, it had no lag.",
  offsetsUnchanged: "The group already had those offsets.",
  dryRun: "This was a dry run, so the group's offsets have not changed. `--execute` applies the new ones.",
  beyondEnd: (partitions: string[]): string =>
    `The offset for ${namesEn(partitions, "partition")} is beyond the end of the log, so \`auto.offset.reset\` decides where the next consumer starts.`,
  offsetsDeleted: (partitions: string[]): string =>
    `The group's offsets for ${namesEn(partitions, "partition")} were deleted.`,
  assigned: (group: string, members: [who: string, partitions: string[]][]): string => {
    if (members.length > NAMES_MAX) return `Group ${group} divided its partitions among ${members.length} members.`;
    const each = members.map(([who, partitions]) => `${namesEn(partitions, "partition") || "nothing"} to ${who}`);
    return `Group ${group} assigned ${each.join(", and ")}.`;
  },
  acknowledged: (who: string, counts: [how: "accepted" | "released" | "rejected", count: number][]): string =>
    `${who} ${listEn(counts.map(([how, count]) => `${how} ${counted(count, "record")}`))}.`,
  archived: (count: number): string =>
    `${counted(count, "record")} reached the delivery limit, and ${were(count)} archived.`,
  transactions: (id: string, commits: number, aborts: number): string => {
    if (commits + aborts === 1) return `Transaction ${id} was ${commits > 0 ? "committed" : "aborted"}.`;
    const results = [
      commits > 0 && `${commits} ${were(commits)} committed`,
      aborts > 0 && `${aborts} ${were(aborts)} aborted`,
    ];
    return `Of the transactions of ${id}, ${results.filter(Boolean).join(" and ")}.`;
  },
  topicCreated: (topic: string, partitions: number, replicas: number): string =>
    `Topic ${topic} was created with ${counted(partitions, "partition")} and replication factor ${replicas}.`,
  settingsOverridden: (settings: string[]): string =>
    `It overrides the broker's defaults with ${listEn(settings.map(code))}.`,
  topicsCreated: (topics: string[]): string => `The topics ${listEn(topics)} were created.`,
  topicGrown: (topic: string, before: number, now: number): string =>
    `Topic ${topic} now has ${now} partitions instead of ${before}.`,
  settingsSet: (topic: string, settings: string[]): string => `Topic ${topic} now has ${listEn(settings.map(code))}.`,
  settingsRemoved: (topic: string, keys: string[]): string =>
    `Topic ${topic} no longer overrides ${listEn(keys.map(code))}, so the broker's default applies.`,
  topicsDeleted: (topics: string[]): string =>
    topics.length > 1 ? `The topics ${listEn(topics)} were deleted.` : `Topic ${topics.join()} was deleted.`,
  topicAutoCreated: (topic: string, partitions: number): string =>
    `Topic ${topic} did not exist, so it was created automatically, with ${counted(partitions, "partition")}.`,
  groupDeleted: (group: string): string => `Group ${group} was deleted, with its offsets.`,
  logStart: (partition: string, offset: number): string => `The log of ${partition} now starts at offset ${offset}.`,
  reassigned: (partition: string, brokers: number[]): string =>
    `${partition} was reassigned to ${nounFor(brokers.length, "broker")} ${listEn(brokers.map(String))}.`,
  settingsAccepted:
    "The change of settings was accepted. It is stored in the cluster's metadata, and needs no restart.",
  topicDescribed: (topic: string, partitions: number, replicas: number, leaders: number[]): string =>
    `Topic ${topic} has ${counted(partitions, "partition")} with ${counted(replicas, "replica")}${partitions > 1 ? " each" : ""}, led by ${nounFor(leaders.length, "broker")} ${listEn(leaders.map(String))}.`,
  inSync: "All replicas are in sync, so each ISR lists them all.",
  outOfSync: (partitions: string[]): string =>
    `Not all replicas of ${namesEn(partitions, "partition")} are in sync with a leader.`,
  lagging: (group: string, lag: number, members: number): string =>
    `Group ${group} has a lag of ${lag}: its committed offsets are ${counted(lag, "record")} behind the end of the log${members > 0 ? "" : ", and it has no member that could catch up"}.`,
  caughtUp: (group: string, members: number): string =>
    `Group ${group} has no lag, because ${members > 0 ? "it still has a running consumer, which has committed" : "it has committed"} the end of the log.`,
  partialLag: (group: string, lag: number, uncommitted: string[]): string =>
    `Group ${group} has a lag of ${lag} where it has committed. It has committed no offset for ${namesEn(uncommitted, "partition")}, whose records that lag leaves out.`,
  topicBack: "A running client asked for the topic, so it was created again automatically.",
  noTopics: "The cluster has no user topics.",
  noOverrides: "No topic overrides a setting, so each has the broker's defaults.",
  noGroups: "The cluster has no groups.",
  leadersArePreferred: "Every partition was already led by its preferred replica, so no leader changed.",
  allInSync: "No partition matches the command's filter. Each has a leader, and all its replicas are in sync.",
};

const namesZh = (names: string[], noun: string): string =>
  names.length > NAMES_MAX ? `${names.length} 个${noun}` : names.join("、");

const recordsZh = ({ count, isAtLeast }: Amount): string => `${isAtLeast ? "至少" : ""} ${count} 条消息`;

const ACKNOWLEDGED_ZH = { accepted: "接受", released: "释放", rejected: "拒绝" };

const zh: typeof en = {
  list: (items) => items.join("、"),
  separator: "",

  responseLost: (api, client) => `发给 ${client} 的 ${api} 响应丢失。`,
  requestLost: (api, client) => `${client} 的一个 ${api} 请求丢失。`,
  retried: (who, times, error) =>
    `${who} ${error && `遇到 ${error}，`}${times === 1 ? "把这个批次放回队列等待重试" : `安排了 ${times} 次重试`}。`,
  discarded: (who, batches) => `${who} 丢弃了${batches === 1 ? "" : ` ${batches} 个`}重复的批次。`,
  duplicates: (count) => `日志中多了 ${count} 条重复消息。`,
  lost: (count) => `${count} 条消息已报告发送成功，却丢失了。`,
  skipped: (count) => `${count} 条消息从未被处理。`,
  repeated: (count) => (count === 1 ? "1 条消息被重复处理。" : `随后消息被重复处理了 ${count} 次。`),
  receivedAgain: (who, count) => `${who} 再次收到了 ${count} 条消息。`,
  resumesAtCommit: "消费组会从那里继续，无论之前的消息是否已经处理完。",
  cutShort: (count) => `当时还有 ${count} 次发送没有得到确认。`,
  notYetCommitted: (who) => `${who} 此前没有提交过位移。`,
  harmless: "没有消息丢失或重复。",
  minimumCapped: (topic, minimum, replicas) =>
    `topic ${topic} 只有 ${replicas} 个副本，却接受了写入：\`min.insync.replicas=${minimum}\` 实际生效的值不会超过副本数。`,
  linksCut: (who, count) => `${who} 的 ${count} 条网络链路中断。`,
  restarted: (who) => `${who} 已重新启动。`,
  elected: (brokers, partitions) => `${brokers.join("、")} 成为 ${namesZh(partitions, "分区")} 的 leader。`,
  leaderless: (partitions) => `${namesZh(partitions, "分区")} 没有可用的 leader。`,

  down: (brokers) => `${brokers.join("、")} 没有在运行。`,
  failed: (who, amount, exception) => `${who} 有${recordsZh(amount)}发送失败${exception && `，异常为 ${exception}`}。`,
  receivedNothing: (who, hasEnded) => `${who} ${hasEnded ? "" : "还"}没有收到消息。`,
  unacknowledged: (who, count) => `${who} 有 ${count} 条消息没有得到确认。`,
  wroteNothing: (who, hasEnded) => `${who} ${hasEnded ? "" : "还"}没有写入消息。`,
  notCommitted: (who) => `${who} 没有提交位移。`,
  transactionOpen: (id) => `事务 ${id} 尚未结束。`,

  wrote: (who, amount, topics, partitions) =>
    `${who} 向 ${namesZh(topics, " topic")} ${partitions.length > 1 && topics.length === 1 ? `的 ${partitions.length} 个分区` : ""}写入了${recordsZh(amount)}。`,
  wroteAborted: (who, amount, topics) =>
    `${who} 向 ${namesZh(topics, " topic")} 写入的${recordsZh(amount)}所在的事务已中止，\`read_committed\` 的消费者读不到。`,
  received: (who, amount, topics) =>
    `${who} ${topics.length > 0 ? `从 ${namesZh(topics, " topic")} ` : ""}收到${recordsZh(amount)}。`,
  producers: (count) => `${count} 个生产者共`,
  theConsumers: "这些消费者",
  receivedInAll: (consumers, amount) => `${consumers} 个消费者共收到${recordsZh(amount)}。`,
  committed: (group, offsets, lag) => {
    const each = offsets.map(([partition, offset]) => `${partition} 的位移 ${offset}`);
    const what = offsets.length > NAMES_MAX ? `${offsets.length} 个分区的位移` : each.join("、");
    return `消费组 ${group} 现已提交 ${what}${lag.count > 0 ? `，积压${recordsZh(lag)}` : ""}。`;
  },
  lagBefore: (lag) => (lag.count > 0 || lag.isAtLeast ? `此前它积压${recordsZh(lag)}。` : "此前它没有积压。"),
  offsetsUnchanged: "消费组的位移原本就是这些值。",
  dryRun: "这只是试运行，消费组的位移没有改变。加上 `--execute` 才会应用新的位移。",
  beyondEnd: (partitions) =>
    `${namesZh(partitions, "分区")} 的位移超出了日志末尾，因此下一个消费者从哪里开始由 \`auto.offset.reset\` 决定。`,
  offsetsDeleted: (partitions) => `消费组在 ${namesZh(partitions, "分区")} 上的位移已删除。`,
  assigned: (group, members) => {
    if (members.length > NAMES_MAX) return `消费组 ${group} 把分区分配给了 ${members.length} 个成员。`;
    const each = members.map(([who, partitions]) =>
      partitions.length > 0 ? `${who} 分配到 ${namesZh(partitions, "分区")}` : `${who} 没有分配到分区`,
    );
    return `消费组 ${group} 中，${each.join("，")}。`;
  },
  acknowledged: (who, counts) =>
    `${who} ${counts.map(([how, count]) => `${ACKNOWLEDGED_ZH[how]}了 ${count} 条消息`).join("，")}。`,
  archived: (count) => `${count} 条消息达到投递次数上限，已被归档。`,
  transactions: (id, commits, aborts) => {
    if (commits + aborts === 1) return `事务 ${id} 已${commits > 0 ? "提交" : "中止"}。`;
    const results = [commits > 0 && `${commits} 个已提交`, aborts > 0 && `${aborts} 个已中止`];
    return `${id} 的事务中，${results.filter(Boolean).join("，")}。`;
  },
  topicCreated: (topic, partitions, replicas) =>
    `已创建 topic ${topic}，有 ${partitions} 个分区，副本数为 ${replicas}。`,
  settingsOverridden: (settings) => `它用 ${settings.map(code).join("、")} 覆盖了 broker 的默认值。`,
  topicsCreated: (topics) => `已创建 topic ${topics.join("、")}。`,
  topicGrown: (topic, before, now) => `topic ${topic} 的分区从 ${before} 个增加到 ${now} 个。`,
  settingsSet: (topic, settings) => `topic ${topic} 的配置改为 ${settings.map(code).join("、")}。`,
  settingsRemoved: (topic, keys) => `topic ${topic} 不再覆盖 ${keys.map(code).join("、")}，改用 broker 的默认值。`,
  topicsDeleted: (topics) => `已删除 topic ${topics.join("、")}。`,
  topicAutoCreated: (topic, partitions) => `topic ${topic} 原本不存在，已自动创建，有 ${partitions} 个分区。`,
  groupDeleted: (group) => `消费组 ${group} 及其位移已删除。`,
  logStart: (partition, offset) => `${partition} 的日志起始位移变为 ${offset}。`,
  reassigned: (partition, brokers) => `${partition} 被重新分配到 broker ${brokers.join("、")}。`,
  settingsAccepted: "配置变更已被接受。变更保存在集群元数据中，不需要重启。",
  topicDescribed: (topic, partitions, replicas, leaders) =>
    `topic ${topic} 有 ${partitions} 个分区，副本数为 ${replicas}，leader 在 broker ${leaders.join("、")} 上。`,
  inSync: "所有副本都保持同步，因此都在 ISR 中。",
  outOfSync: (partitions) => `${namesZh(partitions, "分区")} 有副本没有与 leader 保持同步。`,
  lagging: (group, lag, members) =>
    `消费组 ${group} 积压 ${lag} 条：已提交的位移比日志末尾落后 ${lag} 条消息${members > 0 ? "" : "，而且没有成员在消费"}。`,
  caughtUp: (group, members) =>
    `消费组 ${group} 没有积压，因为${members > 0 ? "它的消费者仍在运行，已读完全部消息并提交了位移" : "它提交的位移已到日志末尾"}。`,
  partialLag: (group, lag, uncommitted) =>
    `消费组 ${group} 在已提交位移的分区上积压 ${lag} 条。它在 ${namesZh(uncommitted, "分区")} 上没有提交过位移，那里的消息不计入积压。`,
  topicBack: "仍在运行的客户端请求了这个 topic，因此它又被自动创建。",
  noTopics: "集群中没有用户创建的 topic。",
  noOverrides: "没有 topic 覆盖任何配置，因此都使用 broker 的默认值。",
  noGroups: "集群中没有消费组。",
  leadersArePreferred: "每个分区的 leader 本来就是它的优先副本，因此 leader 没有变化。",
  allInSync: "没有分区符合命令的筛选条件。每个分区都有 leader，且所有副本都在 ISR 中。",
};

export type ClosingMessages = typeof en;

export const closingMessages: Record<Language, ClosingMessages> = { en, zh };
