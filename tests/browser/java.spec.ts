// Java listings in a page's text, in the playground and in a lesson.
import { readFileSync } from "node:fs";
import type { Locator, Page } from "@playwright/test";

import { CSP, button, expect, replaceText, test } from "./host.js";
import { axeViolations } from "./lab.js";

const PRODUCER = `for (int i = 1; i <= 2; i++) {
    var sent = producer.send(new ProducerRecord<>("news", "<b>" + i)).get();
    System.out.println("sent " + sent);
}`;
const CONSUMER = `consumer.subscribe(List.of("news"));
while (running) {
    for (var record : consumer.poll(Duration.ofMillis(100))) handle(record);
}`;
const PLAYGROUND = '<step-lab mode="playground" experiment="playground-single"></step-lab>';
const HIDDEN_LAB = '<step-lab mode="playground" experiment="playground-single" hidden></step-lab>';

const pre = (code: string, language = "java"): string =>
  `<pre><code class="language-${language}">${code.replaceAll("&", "&amp;").replaceAll("<", "&lt;")}\n</code></pre>`;
const chapter = (...blocks: string[]): string => `<main data-step-commands>${blocks.join("")}</main>`;
const nth = (page: Page, index: number): Locator => page.locator("step-command").nth(index);
const currentLine = (within: Locator): Locator => within.locator(".listing [aria-current]");
const variable = (within: Locator, name: string): Locator => within.locator(`tr:has(th:text-is("${name}")) td`);

test("a consumer says why it waits, and then reads what a producer and a shell block wrote", async ({ host, page }) => {
  const shell = "echo typed | kafka-console-producer.sh --bootstrap-server localhost:9092 --topic news";
  await host.open(chapter(pre(CONSUMER), pre(PRODUCER), pre(shell, "sh"), pre("int unrelated = 1;")));
  const consumer = nth(page, 0);
  const producer = nth(page, 1);
  await expect(button(page, "Run")).toHaveCount(3);
  await button(consumer, "Run").click();
  await expect(consumer.locator(".closing")).toContainText("There are no records in news yet");
  await expect(consumer.locator(".hint")).toHaveCount(0);
  await button(producer, "Run").click();
  await expect(producer.locator(".stdout")).toHaveText(["sent news-0@0", "sent news-0@1"]);
  await expect(producer.getByRole("status")).toHaveText("Finished.");
  await expect(producer).toContainText("not a JVM");
  await button(nth(page, 2), "Run").click();
  await expect(consumer.locator(".stdout")).toHaveText(["news-0@0 <b>1", "news-0@1 <b>2", "news-0@2 typed"]);
  await expect(consumer.locator(".hint")).toHaveCount(0);
  expect(await axeViolations(page, "step-command")).toEqual([]);
  await button(consumer, "Stop").click();
  await expect(consumer.getByRole("status")).toHaveText("Stopped with Ctrl-C.");
  await button(consumer, "Reset the page").click();
  await expect(page.getByRole("log")).toHaveCount(0);
  await button(producer, "Run").click();
  await expect(producer.locator(".stdout").first()).toHaveText("sent news-0@0");
});

const LOOP = "while (true) for (var r : own.poll(Duration.ofSeconds(1))) System.out.println(r.topic() + r.value());";
const ownConsumer = (deserializer: string, call: string): string => `props.put("auto.offset.reset", "latest");
var own = new KafkaConsumer<>(props, new UUIDDeserializer(), new ${deserializer}Deserializer());
own.${call}; ${LOOP}`;

for (const [what, code, last] of [
  ["the supplied consumer", LOOP.replace("own", "consumer"), "samplessample-3"],
  ["a pattern", ownConsumer("Long", String.raw`subscribe(Pattern.compile("(eu|us)\\.[0-9]+-"))`), "eu.0-3"],
  ["a partition that is missing", ownConsumer("Double", 'assign(List.of(new TopicPartition("t", 2)))'), "t3.5"],
] as const)
  test(`on a lab, a button sends sample records to ${what}`, async ({ host, page }) => {
    await host.open(chapter(pre(code)) + HIDDEN_LAB);
    await button(page, "Run").click();
    await button(page, "Send sample records").click();
    await expect(page.locator(".stdout").nth(2)).toHaveText(last);
    await expect(button(page, "Send sample records")).toHaveCount(0);
    await page.getByText("Client log").click();
    await expect(page.getByText("Resetting offset for partition")).toBeVisible();
  });

test("a blocked send says why and is skipped, and Share warns of a password", async ({ host, page }) => {
  const login = 'props.put("security.protocol", "SSL"); props.put("ssl.key.password", "tea");';
  await host.open(
    chapter(pre('producer.send(new ProducerRecord<>("t", 1, "k", "v"));'), pre(login + PRODUCER)) + PLAYGROUND,
  );
  const blocked = nth(page, 0);
  const secured = nth(page, 1);
  const share = page.locator("step-share");
  await button(blocked, "Run").click();
  await expect(blocked.locator(".closing")).toContainText("t has no partition 1");
  await button(blocked, "Skip 60 s").click();
  await expect(blocked.locator(".hint")).toContainText("Failed to send 1 record to t: TimeoutException");
  await button(page, "Share").click();
  await expect(share).not.toContainText("password");
  await page.keyboard.press("Escape");
  await button(secured, "Run").click();
  await expect(secured.locator(".hint")).toContainText("SSL and SASL settings were ignored");
  await button(page, "Share").click();
  await expect(share.getByRole("alert")).toContainText("password");
});

test("a listing steps forwards and backwards, in time with the picture", async ({ host, page }) => {
  await host.open(chapter(pre(PRODUCER)) + PLAYGROUND);
  const block = nth(page, 0);
  const cells = page.locator("step-lab .cell.record");
  const step = async (name: string, line: string): Promise<void> => {
    await button(block, name).click();
    await expect(currentLine(block)).toContainText(line);
  };
  await step("Step through", "for (int i");
  await expect(page.locator("main > pre")).toBeHidden();
  await expect(block.getByRole("group", { name: "Source of Listing.java" })).toBeVisible();
  await step("Step", "producer.send");
  await expect(variable(block, "i")).toHaveText("1");
  await expect(cells).toHaveCount(0);
  await step("Step", "println");
  await expect(variable(block, "sent")).toHaveText("news-0@0");
  await expect(cells).toHaveText(["<b>1"]);
  await expect(block.locator(".screen")).toContainText("It has sent 1 record so far.");
  expect(await axeViolations(page, "step-command")).toEqual([]);
  await step("Step back", "producer.send");
  await expect(cells).toHaveCount(0);

  await button(block, "Breakpoint on line 3").click();
  for (const sent of ["news-0@0", "news-0@1"]) {
    await button(block, "Continue").click();
    await expect(variable(block, "sent")).toHaveText(sent);
  }
  await expect(block.locator(".stdout")).toHaveText(["sent news-0@0"]);
  await button(block, "Stop stepping").click();
  await expect(block.getByRole("status")).toHaveText("Finished.");
  await expect(page.locator("main > pre")).toBeVisible();
});

test("stepping keeps its buttons in view and in focus, and its line while another block starts", async ({
  host,
  page,
}) => {
  await page.setViewportSize({ width: 1366, height: 400 });
  await host.open(
    chapter(pre(PRODUCER + "\n// more".repeat(15)), pre('producer.send(new ProducerRecord<>("t", "v"));')),
  );
  const stepped = nth(page, 0);
  const other = nth(page, 1);
  await button(stepped, "Step through").click();
  await expect(button(stepped, "Step")).toBeFocused();
  await expect(button(stepped, "Step")).toBeInViewport();
  await page.keyboard.press("Enter");
  await expect(currentLine(stepped)).toContainText("producer.send");
  await button(other, "Run").click();
  await expect(other.getByRole("status")).toHaveText("Paused.");
  await expect(currentLine(stepped)).toContainText("producer.send");
  await button(other, "Continue").click();
  await expect(other).toContainText("Sent 1 record to t: v");
});

test("a set-up that is only a class gets imports and a file of its own", async ({ host, page }) => {
  const setup = 'public class Topics { static List<String> all = List.of("news"); }';
  const listing = `import org.apache.kafka.clients.producer.KafkaProducer;
public class App { public static void main(String[] args) { System.out.println(Topics.all); } }`;
  await host.open(chapter(`<div data-step-setup hidden>${pre(setup)}</div>`, pre(listing)));
  await button(page, "Run").click();
  await expect(page.locator(".stdout")).toHaveText(["[news]"]);
  await button(page, "Complete file").click();
  await expect(page.getByRole("group", { name: "Topics.java" })).toContainText("import java.util.List;");
});

test("a paused program says what its call waits for", async ({ host, page }) => {
  await host.open(
    chapter(pre(`props.put("auto.offset.reset", "latest");\n${CONSUMER.replace("100", "60_000")}`), pre(PRODUCER)),
  );
  await button(nth(page, 0), "Run").click();
  await expect(page.locator(".closing")).toBeVisible();
  await button(nth(page, 0), "Step through").click();
  await expect(page.locator("step-java")).toContainText("main waits for records in poll");
  await expect(currentLine(nth(page, 0))).toContainText("consumer.poll");
});

test("the debugger shows the reader's variables first, and a record's key and value", async ({ host, page }) => {
  const listing = `var order = new ProducerRecord<>("news", "k", "tea");
producer.send(order).get();
while (running) {
    var records = consumer.poll(Duration.ofMillis(100));
    for (var record : records)
        handle(record);
}`;
  await host.open(chapter(pre(listing)));
  const block = nth(page, 0);
  await button(block, "Step through").click();
  await button(block, "Breakpoint on line 6").click();
  await button(block, "Continue").click();
  await expect(variable(block, "record")).toHaveText('{key="k", value="tea", news-0@0}');
  await expect(variable(block, "records")).toHaveText('count=1 [{key="k", value="tea", news-0@0}]');
  await expect(variable(block, "order")).toHaveText('{key="k", value="tea", news}');
  await expect(block.getByRole("rowheader")).toHaveText([
    "record",
    "records",
    "order",
    "producer",
    "consumer",
    "running",
  ]);
});

test("the hint about breakpoints is shown only while there is none", async ({ host, page }) => {
  await host.open(chapter(pre('System.out.println("producer");')));
  const hint = page.getByText("to set a breakpoint");
  await button(page, "Step through").click();
  await expect(hint).toBeVisible();
  await button(page, "Breakpoint on line 1").click();
  await expect(hint).toBeHidden();
});

test("on a phone, the panel shows the newest output and the status", async ({ host, page }) => {
  await page.setViewportSize({ width: 390, height: 844 });
  await host.open(PLAYGROUND);
  const panel = page.locator("step-java-panel");
  const expectVisibleEnd = async (status: string): Promise<void> => {
    await expect(panel.getByRole("status")).toHaveText(status);
    await panel.scrollIntoViewIfNeeded();
    for (const part of [panel.getByText("line 9", { exact: true }), panel.getByRole("status")])
      await expect(part).toBeInViewport({ ratio: 0.9 });
  };
  await button(page, "+ Java program").click();
  await replaceText(
    panel.getByRole("textbox"),
    'for (int i = 0; i < 10; i++) System.out.println("line " + i);\nThread.sleep(600_000);',
  );
  await button(panel, "Run").click();
  await expectVisibleEnd("Running…");
  await button(panel, "Step through").click();
  await expectVisibleEnd("Paused.");
});

test("a listing uses hidden set-up and another block's class, and shows its complete file", async ({ host, page }) => {
  const partitioner = `public class Last implements Partitioner {
    public int partition(String topic, Object key, byte[] keyBytes, Object value, byte[] valueBytes, Cluster cluster) {
      System.out.println("choosing for " + value);
      return cluster.partitionCountForTopic(topic) - 1;
    }
    public void configure(Map<String, ?> configs) {}
    public void close() {}
  }`;
  const listing = `props.put("partitioner.class", "com.shop.Last");
try (var own = new KafkaProducer<String, String>(props)) { own.send(new ProducerRecord<>("t", order)); }`;
  const setup = `<div data-step-setup hidden>${pre('String order = "tea";')}</div>`;
  await host.open(
    chapter(
      pre(partitioner),
      `<step-command>${pre("@KafkaListener void on(String value) {}")}</step-command>`,
      setup,
      pre(listing),
    ),
  );
  await button(nth(page, 0), "Run").click();
  await expect(nth(page, 0).getByRole("status")).toContainText("no statements to run");
  await button(nth(page, 1), "Run").click();
  await expect(nth(page, 1).getByRole("alert")).toContainText(/Line 1: .*Spring.*steplog lab --listen/);
  await button(nth(page, 2), "Run").click();
  await expect(nth(page, 2).locator(".stdout").first()).toHaveText("choosing for tea");
  await button(nth(page, 2), "Complete file").click();
  await expect(page.getByRole("group", { name: "Listing.java" })).toContainText(/import .*String order.*void main/s);
  await expect(page.getByRole("group", { name: "Last.java" })).toContainText("package com.shop;");
});

test("a removed API is corrected with one click, and an edit runs", async ({ host, page }) => {
  await host.open(chapter(pre("System.out.println(consumer.poll(100).count());")));
  await button(page, "Run").click();
  await page.getByRole("button", { name: "Change it to poll(Duration.ofMillis(100))" }).click();
  await expect(page.locator(".stdout")).toHaveText(["0"]);
  await expect(page.getByRole("status")).toHaveText("Finished.");
  await page.getByRole("textbox").fill("f(); void f() { f(); }");
  await page.getByRole("textbox").press("Control+Enter");
  await expect(page.locator(".stderr").first()).toContainText("java.lang.StackOverflowError");
  await page.getByRole("textbox").fill("int a = 1;\nint b = c;");
  await button(page, "Run").click();
  await expect(page.getByRole("alert").locator("pre")).toHaveText("int b = c;");
  await expect(page.getByRole("log")).toHaveCount(0);
});

test("a busy loop can be stopped, because the page stays responsive", async ({ host, page }) => {
  await host.open(chapter(pre('System.out.println("producer"); for (long i = 0; ; i++) {}')));
  await button(page, "Run").click();
  await expect(page.locator(".stdout")).toHaveText(["producer"]);
  await button(page, "Stop").click();
  await expect(page.getByRole("status")).toHaveText("Stopped with Ctrl-C.");
});

test("the playground edits a program, keeps it, and leads from a record to its line", async ({ host, page }) => {
  await host.open(PLAYGROUND);
  const panel = page.locator("step-java-panel");
  const editor = page.getByRole("textbox", { name: "App1" });
  await button(page, "+ Java program").click();
  await editor.press("Control+End");
  await editor.pressSequentially("props.getProp");
  await expect(page.getByRole("option", { name: /getProperty/ }).first()).toBeVisible();
  await editor.press("Escape");
  await expect(panel.getByRole("list")).toContainText("Line 9:");
  await page.reload();
  await page.getByRole("tab", { name: "Java" }).click();
  await expect(editor).toContainText("props.getProp");
  for (const key of ["ControlOrMeta+a", "Delete"]) await editor.press(key);
  await button(page, "+10 s").click();
  await expect(page.locator(".clock time")).toHaveText(/\d\d(\.\d+)? s/);
  await expect(editor).toHaveText("");

  await replaceText(editor, PRODUCER);
  await button(panel, "Run").click();
  await expect(panel.getByRole("status")).toHaveText("Finished.");
  await page.reload();
  await page.locator(".cell.record").first().click();
  await button(page, "App1, line 2").click();
  await expect(currentLine(panel)).toContainText("producer.send");
  await expect(variable(panel, "i")).toHaveText("1");
  await button(page, "Undo").click();
  await expect(button(panel, "Run")).toBeVisible();
});

test("a lesson's Java client follows its knob, and the Code tab has its line and variables", async ({ host, page }) => {
  host.policy = `${CSP}; style-src 'unsafe-inline'`;
  host.files.set("/lesson.toml", readFileSync(new URL("../java/java-clients.toml", import.meta.url), "utf8"));
  await host.open('<step-lab src="/lesson.toml" knobs="acks=1" step="2" view="code"></step-lab>');
  const lab = page.locator("step-lab");
  await expect(currentLine(lab)).toContainText("producer.send");
  await expect(variable(lab, "i")).toHaveText("5");
  await page.getByRole("tab", { name: "Cluster" }).click();
  await expect(lab.locator(".brokers .cell.lost")).toHaveCount(3);
});

test("a fragment shows its settings and what was supplied, and Spring gets no Run", async ({ host, page }) => {
  const foreign = ['kafkaTemplate.send("t", "v");', "KStream<String, String> fromKafka;", "GenericRecord record;"];
  await host.open(
    chapter(pre("int lingerMs = 20;"), pre('conf.put("linger.ms", lingerMs);'), ...foreign.map((code) => pre(code))),
  );
  await expect(button(page, "Run")).toHaveCount(1);
  await button(page, "Run").click();
  await expect(page.getByRole("cell")).toHaveText(["linger.ms", "lingerMs", "5"]);
  await page.getByText("Supplied: conf, lingerMs").click();
  await expect(page.getByText("// from another listing static int lingerMs = 20;")).toBeVisible();
  expect(await axeViolations(page, "step-command")).toEqual([]);
});

test("buttons repair a pasted listing, declare its names and call its method", async ({ host, page }) => {
  await host.open(chapter(pre("1 void show() { // Kafka\n2   System.out.println(“a” + kettle);\n3 }")));
  for (const label of ["Run", "Clean up the pasted text", "Add this declaration", "Run", "Call show()"])
    await button(page, label).click();
  await expect(page.locator(".stdout")).toHaveText(["akettle"]);
});

test("a listing that reads its arguments gets a field for them", async ({ host, page }) => {
  await host.open(chapter(pre("System.out.println(List.of(args)); // Kafka")));
  await button(page, "Run").click();
  await expect(page.getByRole("status")).toHaveText("Finished.");
  await page.getByLabel("Arguments of main").fill('a "b c"');
  await button(page, "Run").click();
  await expect(page.locator(".stdout")).toHaveText(["[a, b c]"]);
});

test("a link with a reader's program opens on it", async ({ page }) => {
  const act = encodeURIComponent("do.0_0.run-java/App/App.java/int cups = 2;/");
  await page.goto(
    `/embed.html?experiment=playground#lab=playground&v=3&seed=1&at=9000&mode=playground&act=${act}&end=1`,
  );
  await expect(page.locator(".cm-content")).toHaveText("int cups = 2;");
});
