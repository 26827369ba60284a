// The picture of a run that a reader starts from a code block.
import type { Locator, Page } from "@playwright/test";

import { tool } from "../support/chapters.js";
import { button, expect, pre, test } from "./host.js";

const sh = (...lines: string[]): string => pre(lines.join("\n"), "sh");
const chapter = (...blocks: string[]): string => `<main data-step-commands>${blocks.join("")}</main>`;
const create = (options = ""): string => tool("topics", `--create --topic t ${options}`);
const PRODUCE = `printf 'a\\nb\\nc\\n' | ${tool("console-producer", "--topic t")}`;
const CONSUME = tool("console-consumer", "--topic t --group g");
const LOOP = pre(
  "while (running) {\nfor (var r : consumer.poll(Duration.ofSeconds(1)))\nhandle(r);\nconsumer.commitSync();\n}",
  "java",
);

async function run(page: Page, index: number, status = "passed"): Promise<Locator> {
  const block = page.locator("step-command").nth(index);
  await button(block, "Run").click();
  await expect(block.locator(".result")).toHaveAttribute("data-status", status);
  return block;
}

async function stepTo(block: Locator, code: string): Promise<void> {
  await expect(async () => {
    await button(block, "Step").click();
    await expect(block.locator("step-java [aria-current]")).toContainText(code, { timeout: 300 });
  }).toPass({ intervals: [0] });
}

test("console tools are drawn, and looking back changes nothing", async ({ host, page }) => {
  await host.open(chapter(sh(create(), PRODUCE), sh(`${CONSUME} --from-beginning`)));
  await run(page, 0);
  await expect(page.locator(".card.producer .acknowledged .chip")).toHaveText(["a", "b", "c"]);
  await page.getByRole("tab", { name: "Files" }).click();
  await expect(page.locator("step-files")).toContainText(".log");
  await page.getByRole("tab", { name: "Sequence" }).click();
  await expect(page.locator("step-sequence")).toContainText("Produce");
  await page.getByRole("tab", { name: "Cluster" }).click();
  await page.getByRole("slider").press("Home");
  await expect(page.locator(".cluster .record")).toHaveCount(0);
  await run(page, 1, "running");
  await expect(page.locator(".subscribers")).toContainText(/Group g.*Console consumer.*t-0/s);
  await expect(page.locator(".card.consumer .received .chip")).toHaveText(["a", "b", "c"]);
});

test("the picture has the block's own tool, and only the two latest of other blocks", async ({ host, page }) => {
  const read = sh(tool("console-consumer", "--topic t --from-beginning"));
  await host.open(chapter(sh(create(), PRODUCE), read, read, read, read));
  await run(page, 0);
  for (const index of [1, 2, 3]) await run(page, index, "running");

  const block = await run(page, 4, "running");
  await expect(block.locator(".closing")).toContainText("Console consumer 3 received 3 records");
  await expect(page.locator(".card.consumer")).toHaveCount(3);
});

test("a card has the records of a topic that its listing reads but does not name", async ({ host, page }) => {
  const code = `consumer.subscribe(Pattern.compile("[a-z]"));
consumer.partitionsFor("other");
consumer.poll(Duration.ofSeconds(10));`;
  const listing = pre(code, "java");
  await host.open(chapter(sh(create(), PRODUCE, tool("topics", "--create --topic other")), listing));
  await run(page, 0);
  await run(page, 1);
  await expect(page.locator(".card.consumer .received .chip")).toHaveText(["a", "b", "c"]);
});

test("the picture says why a client or a log waits", async ({ host, page }) => {
  const expire = tool("configs", "--alter --topic t --add-config retention.ms=1");
  const grow = tool("topics", "--alter --topic t --partitions 3");
  await host.open(chapter(sh(create("--partitions 2"), PRODUCE), sh(CONSUME), sh(grow), sh(expire)));
  const reasons = page.locator(".reasons");
  await run(page, 0);
  await expect(reasons).toContainText("sticky partition");
  await run(page, 1, "running");
  await expect(reasons).toContainText("A new group starts at the end of the log");
  await run(page, 2);
  await expect(reasons).toContainText(/No member reads t-2.*metadata\.max\.age\.ms/s);
  await run(page, 3);
  await expect(reasons).toContainText("next retention check");
});

test("a lost response duplicates a batch of a producer without idempotence", async ({ host, page }) => {
  await host.open(chapter(sh(create()), sh(`${PRODUCE} --command-property enable.idempotence=false`)));
  await run(page, 0);
  await button(page, "Actions for Broker 1").click();
  await page.getByRole("button", { name: "Lose the next response" }).click();
  await expect(page.locator(".cluster")).toContainText("loses its next response");
  await run(page, 1);
  await expect(page.locator(".strip .record.duplicate")).toHaveCount(3);
});

test("Step reads the records of the last Run again, and a crash stays at its line", async ({ host, page }) => {
  await host.open(chapter(sh(PRODUCE), LOOP));
  await run(page, 0);
  const block = await run(page, 1, "running");
  await expect(page.locator(".cluster")).toContainText("committed offset 3");
  await button(block, "Step through").click();
  await stepTo(block, "handle(r)");
  await button(block, "Crash at this line").click();
  await expect(block.locator("step-java [aria-current]")).toContainText(/handle\(r\).*crashed here/s);
  await expect(page.locator(".card.consumer")).toContainText("crashed");
});

test("a consumer whose program ends without closing it has not crashed", async ({ host, page }) => {
  const listing = `var own = new KafkaConsumer<String, String>(props);
own.subscribe(List.of("t"));
own.poll(Duration.ofSeconds(9));`;
  await host.open(chapter(sh(PRODUCE), pre(listing, "java")));
  await run(page, 0);
  await run(page, 1);
  await expect(page.locator(".card.consumer")).toContainText("ended without close()");
  await expect(page.locator(".cluster")).not.toContainText("crashed");
});

test("a stepped consumer gets sample records", async ({ host, page }) => {
  await host.open(chapter(LOOP));
  const block = page.locator("step-command");
  await button(block, "Step through").click();
  await stepTo(block, "handle(r)");
});

test("the lesson returns beside the text after a block, and marks the line of its crash", async ({ page }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  await page.goto("/book/en/delivery.html");
  // The lab has no facts for this variant, so the block is not checked.
  const block = await run(page, 1, "skipped");
  await expect(page.locator("step-stage .excerpt .crash")).toContainText("process");
  await page
    .getByText("Ledger books")
    .first()
    .evaluate((text) => text.scrollIntoView());
  await expect(page.locator("step-stage")).toHaveCount(0);
  await block.scrollIntoViewIfNeeded();
  await expect(page.locator("step-stage")).toBeVisible();

  await page.goto("/?lang=en&experiment=at-least-once");
  await page.getByRole("button", { name: /^Step 4 of/ }).click();
  await expect(page.locator(".excerpt .crash")).toContainText("handle");
  await expect(page.locator(".excerpt")).toContainText("commitSync");
});

test("a reader types several lines, and the producer's card has only those", async ({ host, page }) => {
  await host.open(
    chapter(sh(create(), PRODUCE, PRODUCE.replace("topic t", "topic u")), sh(tool("console-producer", "--topic t"))),
  );
  await run(page, 0);
  const block = await run(page, 1, "running");
  await block.getByRole("textbox").focus();
  for (const lines of [["one"], ["one", "two"]]) {
    await page.keyboard.type(`${lines.at(-1)}\n`);
    await expect(page.locator(".card.producer .acknowledged .chip")).toHaveText(lines);
  }
  await expect(page.locator("step-stage .counters p")).toHaveCount(0);
});

test("Sequence leaves out an idle quorum, and a log says why it exceeds retention.bytes", async ({ host, page }) => {
  await host.open(
    chapter(
      sh(create("--replication-factor 3 --config retention.bytes=10"), PRODUCE),
      sh(tool("topics", "--list"), "sleep 2", tool("topics", "--list")),
    ),
  );
  await run(page, 0);
  await expect(page.locator(".reasons")).toContainText("only whole segments");
  await button(await run(page, 1), "Show the cluster").click();
  await page.getByRole("tab", { name: "Sequence" }).click();
  await expect(page.locator("step-sequence")).toContainText(/2\.?\d* s later/);
  await expect(page.getByRole("tab", { name: "Cluster" })).toBeInViewport();
});

test("the clients of other topics are left out, and a program that has thrown says so", async ({ host, page }) => {
  const onOther = (command: string): string => command.replace("topic t", "topic u").replace("group g", "group h");
  await host.open(
    chapter(
      sh(PRODUCE, `${CONSUME} --from-beginning`),
      sh(onOther(PRODUCE), `${onOther(CONSUME)} --from-beginning`),
      pre('producer.partitionsFor("t"); Integer.parseInt("tea");', "java"),
    ),
  );
  for (const [index, partition] of ["t-0", "u-0"].entries()) {
    await run(page, index, "running");
    await expect(page.locator(".card.consumer .assignment")).toHaveText([partition]);
  }
  await run(page, 2, "failed");
  await expect(page.locator(".reasons")).toContainText("NumberFormatException");
});

test("a Run ends with a lost response and what came of it, and each sentence leads to its moment", async ({
  host,
  page,
}) => {
  await host.open(chapter(sh(create()), sh(PRODUCE), sh(`${CONSUME} --from-beginning --max-messages 3`)));
  const first = await run(page, 0);
  await button(first, "Actions for Broker 1").click();
  await page.getByRole("button", { name: /^Lose the next response/ }).click();

  const second = await run(page, 1);
  const sentences = second.locator(".closing").getByRole("button");
  const told = [
    "The Produce response to Console producer was lost.",
    "Console producer queued the batch for a retry.",
    "Broker 1 discarded the duplicate.",
  ];
  await expect(sentences).toHaveText(told);
  await page.getByRole("tab", { name: "Sequence" }).click();
  await expect(page.locator("step-sequence")).toContainText("Console producer");
  await expect(page.locator("step-sequence")).not.toContainText(/terminal-|CreateTopics/);

  // Each block tells only its own run, although all three have used one terminal.
  const third = await run(page, 2);
  await expect(third.locator(".closing")).toHaveText(
    "Console consumer received 3 records from t. Group g has now committed offset 3 for t-0.",
  );
  await expect(first.locator(".closing")).toHaveText("Topic t was created with 1 partition and replication factor 1.");

  await sentences.first().click();
  await expect(second.locator(".card.producer .chip")).toHaveText(["a", "b", "c"]);
  await expect(second.locator(".card.producer .acknowledged .chip")).toHaveCount(0);
  await expect(sentences).toHaveText(told);
});

test("a listing is credited neither with its hidden set-up, nor with a crash when it exits", async ({ host, page }) => {
  const send = (topic: string): string => pre(`producer.send(new ProducerRecord<>("${topic}", "v")).get();`, "java");
  const leavesOpen = pre(
    'new KafkaProducer<String, String>(props).send(new ProducerRecord<>("u", "v")).get();',
    "java",
  );
  await host.open(
    chapter(
      sh(create(), tool("topics", "--create --topic u")),
      `<div data-step-setup hidden>${send("t")}</div>`,
      leavesOpen,
    ),
  );
  await run(page, 0);

  const listing = await run(page, 1);
  await expect(listing.locator(".closing")).toHaveText(/^\s*Listing \d\S* wrote 1 record to u\.\s*$/);
});
