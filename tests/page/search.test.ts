// The built search indexes, with the headings of other people's tutorials as queries.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import type { BookSections } from "../../www/src/site/book-files.js";
import { Search, type SearchIndex } from "../../www/src/site/search.js";

/** Headings as tutorials word them, by the experiment that each must lead to. */
const HEADINGS: Record<"en" | "zh", Record<string, string[]>> = {
  en: {
    compaction: ["Understanding Log Compaction", "Compaction for the impatient zebra"],
    "at-least-once": ["Commits and Offsets", "Delivery Semantics"],
    "async-and-sync-sends": ["Sending Asynchronously"],
  },
  zh: {
    "interceptor-chain": ["配置拦截器"],
    "async-and-sync-sends": ["回调方法", "异步发送", "同步发送", "数据发送流程"],
    "keys-and-partitions": ["消息分区"],
    "explicit-partition": ["指定分区"],
    "sticky-partitioner": ["未指定分区"],
    "partitioner-class": ["分区器", "配置分区器"],
    "linger-and-batches": ["生产者如何提高吞吐量"],
    "recommended-producer": ["生产者配置"],
    "acks-0": ["ACK = 0", "ＡＣＫ＝０", "静默丢失"],
    "acks-and-failover": ["消息可靠性", "ACK = 1", "ACK = -1"],
    "idempotent-producer": ["去重 & 有序", "数据重试", "数据幂等性", "重复性校验"],
    "retries-and-ordering": ["数据乱序"],
    "isolation-level": ["数据事务", "事务代码"],
    "transaction-requests": ["事务发送流程", "事务提交流程"],
    "exactly-once": ["消费者事务"],
    "database-writes": ["事务的边界"],
    "at-least-once": ["传输语义", "偏移量提交"],
    "broker-check-chain": ["ACKS 校验", "内部主题校验", "序列号校验"],
    "min-insync-replicas": ["应答及副本数量"],
    "segment-roll": ["存储消息", "存储组件", "数据存储", "文件格式", "日志文件滚动"],
    "batch-anatomy": ["批次头", "数据体", "数据含义"],
    "read-from-offset": ["索引文件"],
    "time-index": ["时间索引文件"],
    "flush-and-power-cut": ["数据刷写"],
    retention: ["文件清理策略"],
    "high-watermark": ["副本同步", "HW", "LEO"],
    "follower-fetch": ["同步线程", "同步请求", "处理数据响应", "更新偏移量", "HW 的传递"],
    "follower-log-start": ["LSO"],
    "truncation-by-high-watermark": ["数据一致性"],
    "alter-partition": ["ISR 变化和传播"],
    "topics-and-offsets": ["消费消息", "消费的基本步骤"],
    "long-poll": ["消费方式：push & pull"],
    "join-group": ["调度（协调）器"],
    "partition-assignment": ["消费者分配策略"],
    "starting-offset": ["起始偏移量"],
    seek: ["指定偏移量消费", "指定时间消费"],
    "consumer-offsets-partition": ["偏移量的保存"],
  },
};

const SECTION_NUMBERS = [
  "3.1.4.",
  "## 3.1 ",
  "３．１　",
  "3. ",
  "三、",
  "（3）",
  "第 3 章 ",
  "实验三：",
  "Chapter 3: ",
];

const TOP = 3;

const json = (path: string): unknown =>
  JSON.parse(readFileSync(new URL(`../../www/dist${path}`, import.meta.url), "utf8"));

for (const language of ["en", "zh"] as const)
  test(`a tutorial's heading leads to its lab, with any numbering: ${language}`, () => {
    const experiments = new Search(json(`/experiments/search-${language}.json`) as SearchIndex);
    const book = new Search(json(`/book/${language}/search.json`) as SearchIndex);
    const sections = (json("/book/sections.json") as BookSections)[language];
    const first = (search: Search, query: string): string[] =>
      search
        .find(query)
        .slice(0, TOP)
        .map(({ id }) => id);
    for (const [name, headings] of Object.entries(HEADINGS[language])) {
      const pages = [sections[name]?.url, `experiments/${name}.html`];
      for (const heading of headings) {
        assert.ok(first(experiments, heading).includes(name), `${heading}: the experiments`);
        assert.ok(
          first(book, heading).some((id) => pages.includes(id)),
          `${heading}: the book`,
        );
      }
    }
    for (const number of SECTION_NUMBERS)
      assert.deepEqual(book.find(`${number}ACKS 校验`), book.find("ACKS 校验"), number);
    assert.ok(first(experiments, "2PC").includes("transaction-commit"));
    assert.notDeepEqual(book.find("4.3.0"), []);
  });
