// The search of the landing page and of the book, with queries that a reader would type.
import type { Locator } from "@playwright/test";

import { SITE, expect, test } from "./host.js";

/** What a query must find: an experiment on the landing page, and a chapter in the book. */
type Query = [query: string, experiment: string, chapter: string];

const QUERIES: Record<"en" | "zh", Query[]> = {
  en: [
    ["kraft", "kraft-failover", "replication"],
    ["zookeeper", "kraft-failover", "replication"],
    ["ZigZag", "batch-anatomy", "log"],
    ["JoinGroup", "join-group", "consumer-groups"],
    ["data loss", "acks-and-failover", "acks"],
    ["why are my messages lost?", "acks-and-failover", "acks"],
    ["acks=all", "acks-and-failover", "acks"],
    ["duplicate messages", "idempotent-producer", "idempotence"],
    ["message ordering", "keys-and-partitions", "first-steps"],
    ["out of order", "retries-and-ordering", "idempotence"],
    ["exactly once", "exactly-once", "transactions"],
    ["consumer lag", "consumer-lag", "applications"],
    ["dead letter queue", "poison-record", "applications"],
    ["RecordDeserializationException", "poison-record", "applications"],
    ["rebalancing", "rebalance-protocols", "consumer-groups"],
    ["what is ISR", "in-sync-replicas", "replication"],
    ["high water mark", "high-watermark", "replication"],
    ["min.insync.replicas", "min-insync-replicas", "acks"],
    ["NotEnoughReplicasException", "min-insync-replicas", "acks"],
    ["CommitFailedException", "poll-interval", "consumer-groups"],
    ["reset offsets", "starting-offset", "consumer-groups"],
    ["linger.ms", "linger-and-batches", "producer"],
    ["tombstones", "compaction", "log"],
    ["fsync", "flush-and-power-cut", "log"],
    ["thread pool", "worker-threads", "applications"],
    ["delete old messages", "retention", "log"],
    ["read_committed", "isolation-level", "transactions"],
    ["outbox", "database-writes", "transactions"],
    ["消息丢失", "acks-and-failover", "acks"],
  ],
  zh: [
    ["消息丢失", "acks-and-failover", "acks"],
    ["丢消息", "acks-and-failover", "acks"],
    ["Kafka如何保证消息不丢失", "acks-and-failover", "acks"],
    ["重复消费", "at-least-once", "delivery"],
    ["消息重复", "idempotent-producer", "idempotence"],
    ["幂等性", "idempotent-producer", "idempotence"],
    ["顺序消费", "keys-and-partitions", "first-steps"],
    ["乱序", "retries-and-ordering", "idempotence"],
    ["1.2.数据乱序", "retries-and-ordering", "idempotence"],
    ["消息积压", "consumer-lag", "applications"],
    ["死信队列", "poison-record", "applications"],
    ["毒消息", "poison-record", "applications"],
    ["坏消息", "poison-record", "applications"],
    ["消息锁", "share-lock-timeout", "share-groups"],
    ["获取锁", "share-lock-timeout", "share-groups"],
    ["投递次数", "share-poison-record", "share-groups"],
    ["交付次数", "share-poison-record", "share-groups"],
    ["重平衡", "rebalance-protocols", "consumer-groups"],
    ["rebalance", "rebalance-protocols", "consumer-groups"],
    ["消费者组", "consumer-groups", "consumer-groups"],
    ["自动提交偏移量", "auto-commit", "delivery"],
    ["从头消费", "starting-offset", "consumer-groups"],
    ["精确一次", "exactly-once", "transactions"],
    ["高水位", "high-watermark", "replication"],
    ["ＩＳＲ是什么", "in-sync-replicas", "replication"],
    ["leader选举", "unclean-leader-election", "replication"],
    ["刷盘", "flush-and-power-cut", "log"],
    ["多线程消费", "worker-threads", "applications"],
    ["稀疏索引", "read-from-offset", "log"],
    ["日志压缩", "compaction", "log"],
    ["消息过期", "retention", "log"],
    ["吞吐量", "linger-and-batches", "producer"],
    ["僵尸实例", "zombie-fencing", "transactions"],
    ["kraft", "kraft-failover", "replication"],
    ["ZigZag", "batch-anatomy", "log"],
    ["JoinGroup", "join-group", "consumer-groups"],
  ],
};

const TOP = 3;

/** The URLs of the first results, one in each line. */
const top = (links: Locator): Promise<string> =>
  links.evaluateAll(
    (all: HTMLAnchorElement[], count) =>
      all
        .map(({ href }) => `${href}\n`)
        .slice(0, count)
        .join(""),
    TOP,
  );

for (const language of ["en", "zh"] as const) {
  test(`the landing page finds the lesson and the chapter near the top: ${language}`, async ({ page }) => {
    await page.emulateMedia({ reducedMotion: "reduce" });
    await page.goto(`/?lang=${language}`);
    await page.getByRole("searchbox").fill("acks");
    await expect(page.locator(".results")).toBeVisible();
    for (const [query, experiment, chapter] of QUERIES[language]) {
      await page.getByRole("searchbox").fill(query);
      expect.soft(await top(page.locator(".results .experiments a")), query).toContain(`experiment=${experiment}\n`);
      expect.soft(await top(page.locator(".results .sections a")), query).toContain(`/${language}/${chapter}.html`);
    }
  });

  test(`the book finds the chapter near the top: ${language}`, async ({ page }) => {
    await page.goto(`/book/${language}/experiments/hello.html`);
    await page.keyboard.press("/");
    await page.getByRole("searchbox").fill("acks");
    await expect(page.locator("dialog a").first()).toBeVisible();
    for (const [query, , chapter] of QUERIES[language]) {
      await page.getByRole("searchbox").fill(query);
      expect.soft(await top(page.locator("dialog a")), query).toContain(`/book/${language}/${chapter}.html`);
    }
  });
}

for (const [language, query, section] of [
  ["en", "why is Kafka fast?", "why-kafka-is-fast"],
  ["zh", "Kafka为什么快", "why-kafka-is-fast"],
  ["en", "zero copy", "zero-copy"],
  ["zh", "零拷贝", "zero-copy"],
] as const)
  test(`a section without a lesson is found first: ${query}`, async ({ page }) => {
    await page.goto(`/?lang=${language}`);
    await page.getByRole("searchbox").fill(query);
    await expect(page.locator(".results .sections a").first()).toHaveAttribute("href", new RegExp(`#${section}$`));
  });

test("both find a sentence of the narration, without its markup", async ({ page }) => {
  const query = "followers resume too late";
  await page.goto("/");
  await page.getByRole("searchbox").fill(query);
  const lesson = page.locator('.results a[href$="experiment=acks-and-failover"]');
  await expect(lesson).toBeVisible();
  await page.getByRole("searchbox").fill("resume failover");
  await expect(lesson).toContainText("The followers resume too late");
  await page.goto("/book/en/index.html");
  await page.keyboard.press("/");
  await page.getByRole("searchbox").fill(query);
  await expect(page.locator('dialog a[href$="acks.html#when-the-leader-fails"]')).toBeVisible();
});

test("the landing page finds names, twins and the other language, or says that it found nothing", async ({ page }) => {
  await page.goto("/");
  const search = page.getByRole("searchbox");
  const result = (name: string): Locator => page.locator(`.results a[href$="experiment=${name}"]`);
  await search.fill("REORDER-PREVENTED");
  await expect(result("reorder-prevented")).toBeVisible();
  await search.fill("自定义分区器");
  await expect(result("partitioner-class")).toBeVisible();
  await expect(result("hello")).toHaveCount(0);
  await search.fill("acks=0 socket");
  await expect(result("acks-0").locator("mark")).toHaveText("socket");
  for (const query of ["<b>zebra", "(.*[\\", "斑马"]) {
    await search.fill(query);
    await expect(page.locator(".catalog").getByRole("status")).toContainText(`Nothing matches “${query}”`);
    await expect(page.locator(".catalog a")).toHaveCount(0);
  }
});

test("the landing page fetches its index with the first query, and again after a failure", async ({ page, errors }) => {
  const requests: string[] = [];
  await page.route("**/search-en.json", (route) =>
    requests.push(route.request().url()) === 1 ? route.fulfill({ status: 503 }) : route.continue(),
  );
  await page.goto("/");
  await expect(page.locator(".topic").first()).toBeVisible();
  expect(requests).toEqual([]);
  await page.getByRole("searchbox").fill("ack");
  await expect(page.locator(".catalog").getByRole("status")).toContainText("The search could not be loaded.");
  await page.getByRole("searchbox").fill("acks");
  await expect(page.locator(".results .experiments")).toBeVisible();
  expect(errors.splice(0)).toEqual([expect.stringContaining("503")]);
});

for (const [language, label, query, section] of [
  ["en", "Search", "sparse index", "Finding a record"],
  ["zh", "搜索", "稀疏索引", "查找消息"],
] as const)
  test(`the book's search loads on demand and opens a section under a sub-path: ${language}`, async ({
    page,
    host,
  }) => {
    const fetched: string[] = [];
    page.on("request", (request) => fetched.push(request.url()));
    await page.goto(`${host.origin}${SITE}book/${language}/index.html`);
    expect(fetched.filter((url) => url.includes("search"))).toEqual([]);
    await page.getByRole("button", { name: label }).click();
    const dialog = page.getByRole("dialog", { name: label });
    await dialog.getByRole("searchbox").fill(query);
    await expect(dialog.getByRole("link").first()).toContainText(section);
    await page.keyboard.press("Enter");
    await expect(page).toHaveURL(new RegExp(`${SITE}book/${language}/log.html#.`));
    await expect(page.getByRole("heading", { name: section, exact: true })).toBeInViewport();
  });
