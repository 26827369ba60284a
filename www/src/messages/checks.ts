// The text of "How this is checked".

import type { ViolationView, ViolationKind } from "../../pkg/steplog.js";
import type { Language } from "./language.js";
import type { TextsByType } from "./marks.js";
import { nounFor } from "./plural.js";

type ViolationTexts = TextsByType<ViolationKind, ViolationView>;

const en = {
  heading: "How this is checked",
  measuringClients: (names: string[]): string => `Not drawn, because they only set up or measure: ${names.join(", ")}.`,
  smallVariant:
    "Tests check this lesson's narration in the simulator, for every combination of its choices. " +
    "The full-size experiment is the one that is compared with Apache Kafka.",
  noFacts: "This experiment declares no results to compare with Apache Kafka.",
  changed: "You changed this run, so its results are not judged.",

  facts: "Results",
  factsNote: "Expected values are recorded from Apache Kafka 4.3.0.",
  ownFactsNote: "Expected values come from the experiment file.",
  value: "This run",
  expected: "Expected",
  recorded: "Recorded",
  book: "Published",
  source: "Source",
  holds: "matches",
  fails: "differs",
  timing: "depends on timing",
  notJudged: "not judged",
  pending: "not known yet",
  yes: "yes",
  no: "no",
  none: "none",

  violations: "Violated guarantees",
  violation: {
    "acknowledged-lost": ({ partition, node, offset, records }): string =>
      `${partition} lost ${records} acknowledged ${nounFor(records, "record at", "records from")} offset ${offset} when broker ${node} became the leader.`,
    "logs-differ": ({ partition, node, offset }): string =>
      `At offset ${offset} of ${partition}, broker ${node} has a different record from the one that was committed.`,
    "two-leaders": ({ partition, node, leaderEpoch }): string =>
      `Broker ${node} is a second leader of ${partition} in epoch ${leaderEpoch}.`,
  } satisfies ViolationTexts,
  failures: "Programs that failed",

  commands: "Run it yourself",
  seed: "Seed",
  hash: "Trace hash",
  download: (file: string): string => `Download ${file}`,
};

const zh: typeof en = {
  heading: "如何验证",
  measuringClients: (names) => `以下客户端只用于准备或测量，图中没有画出：${names.join("、")}。`,
  smallVariant: "本课的讲解在模拟器中经过测试，覆盖所有选项组合。与 Apache Kafka 对比的是完整规模的实验。",
  noFacts: "这个实验没有声明要与 Apache Kafka 对比的结果。",
  changed: "你修改过这次运行，因此不判定结果。",

  facts: "结果",
  factsNote: "预期值来自 Apache Kafka 4.3.0 的实测结果。",
  ownFactsNote: "预期值来自实验文件。",
  value: "本次",
  expected: "预期",
  recorded: "实测",
  book: "公开资料",
  source: "来源",
  holds: "一致",
  fails: "不一致",
  timing: "随时序变化",
  notJudged: "不判定",
  pending: "尚无结果",
  yes: "是",
  no: "否",
  none: "无",

  violations: "被违反的保证",
  violation: {
    "acknowledged-lost": ({ partition, node, offset, records }) =>
      `Broker ${node} 成为 leader 后，${partition} 从位移 ${offset} 起丢失了 ${records} 条已确认的消息。`,
    "logs-differ": ({ partition, node, offset }) =>
      `Broker ${node} 上 ${partition} 位移 ${offset} 的消息与已提交的不一致。`,
    "two-leaders": ({ partition, node, leaderEpoch }) =>
      `${partition} 在纪元 ${leaderEpoch} 出现了第二个 leader：broker ${node}。`,
  },
  failures: "运行失败的程序",

  commands: "自己运行",
  seed: "随机种子",
  hash: "Trace 哈希",
  download: (file) => `下载 ${file}`,
};

export const checksMessages: Record<Language, typeof en> = { en, zh };
