// Why a block or one of its commands does not run, and what has been prepared for it.

import { grouped } from "../basics/format.js";
import { counted } from "./plural.js";

const quoted = (names: string[], separator: string): string => names.map((name) => `\`${name}\``).join(separator);

const en = {
  template: (word: string): string => `it is a template, in which \`${word}\` stands for a value of the reader's`,
  unset: (name: string): string => `no block that runs sets the variable \`${name}\``,
  notCommand: "it is no command",
  notProgram: {
    shell: "it has shell commands. To run them, mark the block as `sh`",
    otherText: "it is not Java",
    signature: "it shows a method's signature without a body",
    excerpt: "it is an excerpt that cannot be completed to a program",
    formula: "it is a formula, and has no statement",
  },
  splitTransaction: "another listing has the rest of its transaction, and each listing runs as a process of its own",
  notRun: "Why this block has no Run",
  leftOut: (command: string, why: string): string => `Left out \`${command}\`: ${why}`,
  blockHasNoRun: "its block has no Run",
  readAsComment: "the `#` before it makes it a comment here",
  containersNotRead: "The text defines Kafka's containers, and steplog does not read that file.",
  settingNotRead: (key: string): string => `The text sets \`${key}\` for the brokers, and steplog does not apply that.`,
  reduced: (command: string): string => `steplog ran \`${command}\` with fewer records.`,
  cutShort: (limit: number): string => `steplog stopped a listing after ${grouped(limit)} sends, before its end.`,
  earlyAssignment: "A consumer got its partitions sooner than Kafka's `group.initial.rebalance.delay.ms` allows.",
  moreLeftOut: (count: number): string => `${count} more left out.`,
  address: (written: string, address: string): string => `\`${written}\` is \`${address}\` here.`,
  addedWait: (command: string): string => `steplog added \`${command}\`, so that the cluster has time to react.`,
  prepared: "Supplied: what the text assumes of the cluster",
  preparedHeading: "Prepared, because the text assumes it:",
  runCorrections: (count: number): string => `Run all ${count} corrected commands`,
  brokers: (ids: number[]): string => `${ids.length === 1 ? "Broker" : "Brokers"} ${ids.join(", ")}`,
  sendSamples: "Send sample lines",
  sentSamples: "The text gives its producer no lines, so it got samples.",
  sentGivenLines: "Its producer got the lines of the next code block.",
  supplied: (count: number, topics: string[], whySkipped: string | undefined): string => {
    const sent = `steplog sent ${counted(count, "sample record")} to ${quoted(topics, " and to ")}`;
    if (!whySkipped) return `The consumer had nothing to read, so ${sent}.`;
    return `At first the consumer received none of the earlier records. ${whySkipped} To show it at work, ${sent}.`;
  },
  readsSamples: "The sample records, such as `sample-1`, were supplied by steplog.",
  onlySetsUp: "These commands print nothing. Later blocks can use the files and variables that they have set.",
  otherFormat: (exception: string): string =>
    `no block sends it records, and it may expect another format than that of the sample records: ${exception}`,
  deleted: (topic: string): string =>
    `steplog deleted \`${topic}\` first. Kafka refuses to create a topic that exists, as this one did for earlier blocks.`,
  noTransactions: "No transaction wrote the sample records, so they do not show what `read_committed` leaves out.",
  suppliedReset:
    "steplog supplied `auto.offset.reset=earliest` in `props`. With Kafka's default, a new group skips earlier records.",
  awaits: (topics: string[]): string =>
    `A later block writes to ${quoted(topics, " and ")}. Leave this consumer running, and run that block.`,
  invalidBrokers: (list: string, countMax: number, idMax: number): string =>
    `data-step-brokers="${list}" is invalid. List up to ${countMax} different ids from 0 to ${idMax}, such as "1,2,3".`,
};

const zh: typeof en = {
  template: (word) => `这是命令模板，\`${word}\` 需要换成实际的值`,
  unset: (name) => `会运行的代码块都没有设置变量 \`${name}\``,
  notCommand: "这不是命令",
  notProgram: {
    shell: "其中是 shell 命令。如需运行，请把代码块标记为 `sh`",
    otherText: "这不是 Java 代码",
    signature: "这是方法签名，没有方法体",
    excerpt: "这是代码节选，无法补全为程序",
    formula: "这是公式，不含语句",
  },
  splitTransaction: "事务的其余部分在另一段代码中，而每段代码都作为独立的进程运行",
  notRun: "为什么不能运行",
  leftOut: (command, why) => `未运行 \`${command}\`：${why}`,
  blockHasNoRun: "它所在的代码块不能运行",
  readAsComment: "前面的 `#` 使它在这里成了注释",
  containersNotRead: "正文定义了 Kafka 容器，而 steplog 不读取这个文件。",
  settingNotRead: (key) => `正文为 broker 设置了 \`${key}\`，而 steplog 没有应用它。`,
  reduced: (command) => `steplog 运行 \`${command}\` 时减少了消息数量。`,
  cutShort: (limit) => `一段 Java 代码发送 ${grouped(limit)} 次后仍未结束，已被 steplog 停止。`,
  earlyAssignment: "一个消费者分到分区的时间，早于 Kafka 的 `group.initial.rebalance.delay.ms` 所允许的时间。",
  moreLeftOut: (count) => `另有 ${count} 条未运行。`,
  address: (written, address) => `\`${written}\` 已替换为 \`${address}\`。`,
  addedWait: (command) => `steplog 添加了 \`${command}\`，让集群有时间做出反应。`,
  prepared: "已补全：正文假定集群中已有的内容",
  preparedHeading: "已按正文的假定预先准备：",
  runCorrections: (count) => `运行全部 ${count} 条修正后的命令`,
  brokers: (ids) => `broker ${ids.join("、")}`,
  sendSamples: "发送示例消息",
  sentSamples: "正文没有给出生产者的输入，已输入示例消息。",
  sentGivenLines: "生产者的输入取自下一个代码块。",
  supplied: (count, topics, whySkipped) => {
    const sent = `steplog 向 ${quoted(topics, "、")} ${topics.length > 1 ? "各" : ""}发送了 ${count} 条示例消息`;
    if (!whySkipped) return `消费者没有消息可读，因此 ${sent}。`;
    return `消费者起初没有收到之前的消息。${whySkipped}为了展示它的运行，${sent}。`;
  },
  readsSamples: "`sample-1` 等示例消息由 steplog 提供。",
  onlySetsUp: "这些命令没有输出。它们写入的文件和设置的变量可供后面的代码块使用。",
  otherFormat: (exception) => `没有代码块向它发送消息，而它需要的格式可能与示例消息不同：${exception}`,
  deleted: (topic) =>
    `steplog 先删除了 \`${topic}\`。前面的代码块已经用到这个 topic，而 Kafka 会拒绝创建已存在的 topic。`,
  noTransactions: "示例消息不是事务写入的，因此看不出 `read_committed` 会略去哪些消息。",
  suppliedReset:
    "steplog 在 `props` 中补上了 `auto.offset.reset=earliest`。按 Kafka 的默认值，新的消费组会跳过之前的消息。",
  awaits: (topics) => `后面的代码块会写入 ${quoted(topics, "、")}。请让这个消费者继续运行，再运行那个代码块。`,
  invalidBrokers: (list, countMax, idMax) =>
    `data-step-brokers="${list}" 无效。请列出至多 ${countMax} 个互不相同的 id，范围是 0 到 ${idMax}，例如 "1,2,3"。`,
};

export const planMessages = { en, zh };
