// The live view and its report, with kafkajs as the reader's application and the npm command as the host.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { pathToFileURL } from "node:url";
import type { Locator, Page } from "@playwright/test";
import kafkajs, { type Kafka, type Message } from "kafkajs";

import { root } from "../../www/scripts/root.mjs";
import { button, expect, test as base } from "./host.js";
import { PHONE, axeViolations } from "./lab.js";

const COMMAND = "lab --listen 0 --port 0 --topic orders:1:3 --set group.initial.rebalance.delay.ms=0";

interface Live {
  url: string;
  brokers: string[];
  client(clientId: string): Kafka;
  /** From a new producer without idempotence. */
  send(clientId: string, ...values: string[]): Promise<void>;
  stop(): Promise<unknown>;
}

const test = base.extend<{ live: Live }>({
  live: async ({ page }, use) => {
    const child = spawn(process.execPath, [join(root, "dist/bin.js"), ...COMMAND.split(" ")], {
      stdio: ["ignore", "pipe", "inherit"],
    });
    const exited = once(child, "exit");
    let output = "";
    for await (const line of createInterface({ input: child.stdout })) {
      output += `${line}\n`;
      if (line.startsWith("ready ")) break;
    }
    const live: Live = {
      url: /http:\S+/.exec(output)?.[0] ?? "",
      brokers: /^ready (.*)/m.exec(output)?.[1]?.split(",") ?? [],
      client: (clientId) =>
        new kafkajs.Kafka({
          clientId,
          brokers: live.brokers,
          connectionTimeout: 60_000,
          logLevel: kafkajs.logLevel.NOTHING,
        }),
      async send(clientId, ...values) {
        const producer = live.client(clientId).producer();
        await producer.connect();
        const messages = values.map((value) => ({ value }));
        await producer.send({ topic: "orders", messages }).finally(() => producer.disconnect());
      },
      stop: () => (child.kill(), exited),
    };
    await use(live);
    await page.close();
    await live.stop();
  },
});

const card = (page: Page, name: string): Locator =>
  page.locator(".card").filter({ has: page.getByRole("heading", { name, exact: true }) });
const count = (page: Page, client: string, name: string): Locator =>
  card(page, client).locator(`[data-count="${name}"] b`);
const tab = (page: Page, name: string): Locator => page.getByRole("tab", { name });
const expectStatus = (page: Page, status: string): Promise<void> =>
  expect(page.locator(".host-status")).toHaveAttribute("data-status", status);

/** Removes the errors that the browser logs for requests that a test makes fail. */
function ignore(errors: string[], pattern: RegExp): void {
  errors.splice(0, errors.length, ...errors.filter((error) => !pattern.test(error)));
}

test("a lost response duplicates a record, and a report that is saved after the host's exit explains it", async ({
  page,
  live,
  errors,
}, info) => {
  const dialog = page.getByRole("dialog");
  const duplicate = page.locator(".brokers .record.duplicate").first();
  await page.goto(live.url);
  await expect(page.locator(".banner")).toContainText(`bootstrap.servers=${live.brokers[0]}`);
  await live.send("shop", "tea");
  await expect(count(page, "shop", "acknowledged")).toHaveText("1");
  await expect(page.locator(".banner")).toBeHidden();

  await button(page, "Actions for shop").click();
  await button(dialog, "Fail a request…").click();
  await expect(dialog.getByLabel("client.id")).toHaveValue("shop");
  await button(dialog, "Inject").click();
  await expect(page.locator(".fault")).toContainText("0 hits");
  await live.send("shop", "milk");
  await expect(page.locator(".fault")).toContainText("1 hit · ended");
  await expect(count(page, "shop", "acknowledged")).toHaveText("2");
  await expect(count(page, "shop", "sent")).toHaveText("2");
  await duplicate.click();
  await expect(dialog).toContainText("“milk” is in the log twice because the connection was cut");
  await expect(dialog).not.toContainText("send()");
  await page.keyboard.press("Escape");

  await page.getByRole("slider").press("Home");
  await expect(duplicate).toBeHidden();
  await tab(page, "Findings (1)").click();
  await page.locator('.finding[data-kind="duplicate"] button').click();
  await expect(duplicate).toBeVisible();
  await live.send("shop", "jam");
  await expectStatus(page, "past");
  await button(page, "Back to now").click();
  await expect(count(page, "shop", "acknowledged")).toHaveText("3");
  expect(await page.evaluate(() => Object.keys(localStorage))).toEqual(["steplog:lab-token"]);

  await expect(page.locator("step-live")).toHaveAttribute("data-works-offline");
  await live.stop();
  await expect(page.getByRole("alert")).toContainText("steplog has exited");
  await tab(page, "Files").click();
  await expect(page.locator("step-files")).toContainText("00000.log");
  await button(page, "Save report…").click();
  await expect(dialog).toContainText("contains record values");
  const [file] = await Promise.all([page.waitForEvent("download"), button(dialog, "Download").click()]);
  await file.saveAs(info.outputPath("report.html"));

  await page.goto(pathToFileURL(info.outputPath("report.html")).href);
  ignore(errors, /net::ERR_/);
  await expect(page.locator(".finding")).toHaveAttribute("aria-current", "true");
  await expect(duplicate).toBeVisible();
  await expect(page.locator(".toolbar")).toContainText("contains record values");
  await expect(page.getByRole("button", { name: /Actions for|Fail a|Undo|\+/ })).toHaveCount(0);
  await button(page, "Go to the end").click();
  await expect(count(page, "shop", "acknowledged")).toHaveText("3");
  expect(await axeViolations(page, "step-live")).toEqual([]);
  const [lesson] = await Promise.all([
    page.waitForEvent("popup"),
    page.getByRole("link", { name: "Open the lesson" }).click(),
  ]);
  await expect(lesson.locator("step-lab .narration")).toBeVisible();
});

test("the console and a broker's menu act on the present, and a client's text stays text", async ({ page, live }) => {
  const markup = '<img src=x onerror="throw 1">';
  const dialog = page.getByRole("dialog");
  await live.send(markup, markup);
  await page.goto(live.url);
  await expect(count(page, markup, "acknowledged")).toHaveText("1");
  await card(page, markup).locator(".record").click();
  await expect(dialog.locator("step-why")).toContainText(markup);
  await expect(page.locator("img")).toHaveCount(0);
  await page.keyboard.press("Escape");

  await page.getByLabel("Background traffic").check();
  await expect(page.locator("step-sequence")).toHaveJSProperty("traffic", "all");
  await page.getByLabel("Background traffic").uncheck();
  await page.locator("step-sequence .frame.produce").dispatchEvent("click");
  await expect(dialog.locator("step-bytes")).toBeVisible();
  await expect(button(dialog, "Cut after")).toBeHidden();
  await button(dialog, "Fail the next such request…").click();
  await expect(dialog.getByLabel("client.id")).toHaveValue(markup);
  await button(dialog, "Inject").click();
  await button(page, "Cancel").click();
  await expect(page.locator(".fault")).toContainText("0 hits · ended");
  await tab(page, "History").click();
  await expect(page.locator(".journal li")).toContainText(["Inject: cut-after", "Cancel: cut-after"]);

  await tab(page, "Console").click();
  const entry = page.locator("step-console .entry textarea");
  await entry.fill("inject cut-after");
  await entry.press("Enter");
  await expect(page.locator("step-console")).toContainText("the Faults tab");
  await entry.fill("kafka-console-producer.sh --bootstrap-server localhost:9092 --topic orders\ntyped");
  await entry.press("Enter");
  const values: string[] = [];
  const consumer = live.client("reader").consumer({ groupId: "billing", maxWaitTimeInMs: 200 });
  try {
    await consumer.subscribe({ topic: "orders", fromBeginning: true });
    await consumer.run({ eachMessage: ({ message }) => Promise.resolve(void values.push(String(message.value))) });
    await expect(card(page, "reader").locator(".committed")).toContainText("orders-0: 2");
    await expect(page.locator(".group .card")).toHaveCount(1);
    consumer.seek({ topic: "orders", partition: 0, offset: "1" });
    await expect(button(card(page, "reader"), "typed, fetched again")).toBeVisible();
    await expect.poll(() => values).toEqual([markup, "typed", "typed"]);
  } finally {
    await consumer.disconnect();
  }
  await expect(card(page, "reader")).toContainText("not in group billing");
  await expect(page.locator(".group .card")).toHaveCount(0);
  await expect(count(page, "reader", "received")).toHaveText("3");
  await expect(page.locator(".group > header")).toContainText("Group billing");
  await expect(page.locator("img")).toHaveCount(0);

  await page.getByRole("slider").press("Home");
  await expectStatus(page, "past");
  await button(page, "Actions for Broker 2").click();
  await dialog.getByRole("button", { name: "Back to now" }).click();
  await button(page, "Actions for Broker 2").click();
  await dialog.getByRole("button", { name: "Kill" }).click();
  await expect(card(page, "Broker 2")).toContainText("crashed");
  await expect(count(page, "reader", "received")).toHaveText("3");
  const killed = new kafkajs.Kafka({
    brokers: live.brokers.slice(1, 2),
    retry: { retries: 0 },
    logLevel: kafkajs.logLevel.NOTHING,
  });
  await expect(killed.admin().connect()).rejects.toThrow(/connection/i);
});

test("six partitions of JSON fit a laptop, and a retry to another partition is one send", async ({ page, live }) => {
  const dialog = page.getByRole("dialog");
  const order = (serial: number): { value: string } => ({
    value: JSON.stringify({ type: "order-created", source: "checkout-service", serial, currency: "EUR" }),
  });
  const admin = live.client("shop").admin();
  await admin.createPartitions({ topicPartitions: [{ topic: "orders", count: 6 }] }).finally(() => admin.disconnect());
  await page.setViewportSize({ width: 1366, height: 650 });
  await page.goto(live.url);
  await expect(page.locator(".strip")).toHaveCount(6);
  const firstAttempts = [0, 0, 0];
  const producer = live.client("shop").producer({ createPartitioner: () => () => firstAttempts.pop() ?? 1 });
  try {
    await producer.connect();
    await producer.send({ topic: "orders", messages: [order(10)] });
    await button(page, "Fail a request…").click();
    await button(dialog, "Inject").click();
    await expect(page.locator(".fault")).toBeVisible();
    await producer.send({ topic: "orders", messages: [order(20), order(30)] });
  } finally {
    await producer.disconnect();
  }
  await expect(card(page, "shop").locator("[data-count]")).toHaveText(["sent 3", "retries 2", "acknowledged 3"]);
  await expect(card(page, "Broker 3")).toBeInViewport({ ratio: 1 });
  await expect(page.locator(".summary")).toHaveText(/orders-0, 1, 2, 3, 4, 5\s+ISR \[1, 2, 3\]/);
  const copies = page.locator(".brokers .record.duplicate");
  await expect(copies).toContainText([":20", ":30"]);
  await copies.last().click();
  await expect(dialog).toContainText("the retry went to another partition");
  await expect(dialog).toContainText("to orders-0 at offset 2");
  await expect(dialog).toContainText("to orders-1 at offset 1");
});

test("an application opens on its flow, and one order is followed across its topics", async ({ page, live }) => {
  const orders = "shop.orders.v1";
  const retries = "shop.orders.v1-retry-1000";
  const counts = "shop.counts";
  const node = (name: string): Locator => page.locator(`step-flow .node[title^="${name}\\a "]`);
  const rows = page.locator("step-records .row");
  const admin = live.client("setup").admin();
  // Its commit is in the lane of a producer to other topics.
  const audit = live.client("billing").admin();
  const shop = live.client("shop").producer();
  const billing = live.client("billing").producer();
  const value = '{"id":"order-1","cents":12345678901234567890}';
  try {
    await admin.createTopics({
      topics: [orders, retries, counts].map((topic) => ({ topic, numPartitions: 3, replicationFactor: 3 })),
    });
    await Promise.all([shop.connect(), billing.connect()]);
    const send = (producer: typeof shop, topic: string, messages: Message[]): Promise<unknown> =>
      producer.send({ topic, messages: messages.map((message) => ({ ...message, partition: 0 })) });
    await send(shop, orders, [
      { key: "order-1", value },
      { key: "order-10", value: Buffer.from("00000000070674", "hex") },
    ]);
    await send(billing, retries, [{ value, headers: { attempts: Buffer.from([0, 0, 0, 2]) } }]);
    await send(billing, counts, [{ value: "purged" }, { value: Buffer.from("000000000000002a", "hex") }]);
    // kafkajs deletes only from a topic whose metadata it has.
    await admin.fetchTopicOffsets(counts);
    await admin.deleteTopicRecords({ topic: counts, partitions: [{ partition: 0, offset: "1" }] });
    await audit.setOffsets({ groupId: "mail", topic: orders, partitions: [{ partition: 0, offset: "1" }] });
  } finally {
    await Promise.all([admin, audit, shop, billing].map((client) => client.disconnect()));
  }
  await page.setViewportSize({ width: 1366, height: 650 });
  await page.goto(live.url);
  await expect(node("mail")).toContainText("lag 1");
  await expect(node("billing")).toContainText("3 sent");
  await expect(node(counts)).toContainText("2 written · 1 deleted");
  await expect(page.locator(".counters p")).toHaveText([
    "5 acknowledged",
    "1 deleted by cleanup",
    "4 in the log",
    "1 lag",
  ]);
  await expect(rows.locator(".value")).toHaveText(["42", value, "#7 0x0674", value]);

  await node(retries).click();
  await expect(page.locator(".card.client h3")).toHaveText(["billing"]);
  await expect(count(page, "billing", "sent")).toHaveText("1");
  await expect(page.locator("step-sequence .frame.produce")).toHaveCount(1);
  await expect(page.locator("step-sequence .headings")).not.toContainText("shop");
  await expect(page.locator("step-sequence")).not.toContainText(/OffsetCommit|ListOffsets/);
  await expect(page.locator(".counters")).toBeHidden();

  await tab(page, "Flow").click();
  await node(counts).click();
  await card(page, "billing").locator(".record").first().click();
  await expect(page.getByRole("dialog")).toContainText("deleted the records before offset 1");
  await page.keyboard.press("Escape");

  await tab(page, "Flow").click();
  await rows.last().click();
  await expect(page.locator("step-records .content")).toContainText(
    /"cents": 12345678901234567890.*Committed past it\s*mail/s,
  );
  await button(page, "Find this key in all topics").click();
  await expect(rows.locator(".position")).toContainText([`${retries}-0`, `${orders}-0`]);
  await expect(rows).toHaveCount(2);
  await rows.first().click();
  await expect(page.locator("step-records dl.headers")).toContainText(/attempts\s*2\s*as int32/);
  expect(await axeViolations(page, "step-live")).toEqual([]);
  await button(page, "How it got here").click();
  await expect(page.getByRole("dialog")).toContainText(`to ${retries}-0 at offset 0`);
});

test("the record table shows the part of a value that differs", async ({ page, live }) => {
  const json = (id: number): string => JSON.stringify({ schema: "x".repeat(300), order: { id } });
  await live.send("shop", json(17), json(18), "payment received for order-1", "payment received for order-2", "short");
  await page.goto(live.url);
  await tab(page, "Records").click();
  const values = async () => (await page.locator("step-records td.value").allInnerTexts()).sort();
  await expect.poll(values).toEqual(["short", "…id:17", "…id:18", "…order-1", "…order-2"]);
});

test("an opened record stays in view when the pause brings newer ones into the table", async ({ page, live }) => {
  const rows = page.locator("step-records .row");
  await live.send("shop", "first");
  await page.setViewportSize(PHONE);
  await page.goto(live.url);
  await tab(page, "Records").click();
  await expect(rows).toHaveCount(1);
  // A press keeps the rows in place for a second.
  await rows.evaluate((row) => setInterval(() => row.dispatchEvent(new Event("pointerdown", { bubbles: true })), 50));
  await live.send("shop", ...Array.from({ length: 40 }, () => "newer"));
  await expect(page.locator(".counters")).toContainText("41 acknowledged");
  await rows.filter({ hasText: "first" }).click();
  await expect(rows).toHaveCount(41);
  await expect(page.locator("step-records .content")).toBeInViewport();
});

test("a wrong token and a refused fault are explained, in Chinese on a phone", async ({ page, live, errors }) => {
  await page.setViewportSize(PHONE);
  await page.goto(`${live.url.replace(/token=\w/, "token=-")}&lang=zh`);
  await expect(page.getByRole("alert")).toContainText("令牌缺失或已失效");
  await page.goto(`${live.url}&lang=zh`);
  await button(page, "注入请求故障…").click();
  await page.getByLabel("API").fill("Prodce");
  await button(page, "注入").click();
  await expect(page.getByRole("alert")).toContainText("是不是 `Produce`");
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(PHONE.width);
  ignore(errors, /status of 40[01]/);
});

test("the end of a report does not keep the caption of an earlier event", async ({ page, live }, info) => {
  const caption = page.locator(".activity");
  const file = info.outputPath("report.html");
  await page.goto(live.url);
  await button(page, "Fail a request…").click();
  await button(page, "Inject").click();
  await expect(page.locator(".fault")).toContainText("0 hits");
  await button(page, "Save report…").click();
  await live.send("shop", "tea");
  const [download] = await Promise.all([page.waitForEvent("download"), page.locator(".popover .primary").click()]);
  await download.saveAs(file);
  await page.goto(pathToFileURL(file).href);
  await expect(caption).toContainText("the response is lost");
  await button(page, "Go to the end").click();
  await expect(caption).toContainText("Drag the slider to rewind");
});
