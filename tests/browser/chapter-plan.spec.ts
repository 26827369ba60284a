// What a reader sees of a chapter's plan.
import { tool } from "../support/chapters.js";
import { button, expect, pre, replaceText, test } from "./host.js";

const chapter = (...blocks: string[]): string =>
  `<main data-step-commands>${blocks.map((code) => pre(code, "sh")).join("")}</main>`;
const ACLS = tool("acls", "--list");

test("a skipped block says why, and gets Run back with an edit", async ({ host, page }) => {
  await host.open(chapter(ACLS));
  await page.getByText("Why this block has no Run").click();
  await expect(page.getByText("The cluster has no authorizer")).toBeVisible();
  await expect(button(page, "Run")).toHaveCount(0);
  await button(page, "Edit").click();
  await replaceText(page.getByRole("textbox"), tool("topics", "--create --topic t"));
  await button(page, "Run").click();
  await expect(page.getByRole("log")).toContainText("Created topic t.");
});

test("without prefetching, the first click finds that a block is skipped", async ({ host, page }) => {
  await host.open(`<div data-step-prefetch="off">${chapter(ACLS)}</div>`);
  await button(page, "Run").click();
  await expect(page.getByText("The cluster has no authorizer")).toBeVisible();
});

test("a Run shows what was prepared and left out, and Run for real has the same", async ({ host, page }) => {
  const describe = `${ACLS}\n${tool("topics", "--describe --topic t")}`;
  await host.open(chapter(describe, tool("topics", "--create --topic u --replication-factor 3")));
  await button(page, "Run").first().click();
  await expect(page.locator(".prepared")).toContainText(/Brokers 1, 2, 3.*--create --if-not-exists --topic t/s);
  await expect(page.getByText("Left out")).toContainText("kafka-acls");
  await button(page, "Run for real").first().click();
  await expect(page.locator("step-real-steps")).toContainText(/start broker 3.*--if-not-exists.*--describe/s);
  await expect(page.locator("step-real-steps")).not.toContainText("kafka-acls");
});

test("a block after a step that was left out runs, names that step, and does not pass", async ({ host, page }) => {
  await host.open(chapter("java -jar shop.jar", tool("topics", "--create --topic t")));
  await button(page, "Run").click();
  await expect(page.getByRole("log")).toContainText("Created topic t.");
  await expect(page.getByText("The cluster may differ from the text's")).toContainText("java -jar shop.jar");
  await expect(page.locator(".result")).toHaveAttribute("data-status", "skipped");
});

test("an outdated producer runs with one click, and offers sample lines", async ({ host, page }) => {
  const outdated = "kafka-console-producer.sh --broker-list localhost:9092 --topic t";
  await host.open(chapter(outdated, tool("get-offsets", "--topic t")));
  await button(page, "Run").first().click();
  await page.getByRole("log").getByRole("button").click();
  await button(page, "Send sample lines").click();
  await button(page, "Run").last().click();
  await expect(page.getByRole("log").last()).toContainText("t:0:3");
  await expect(page.getByRole("log").first()).toContainText("--bootstrap-server");
  await button(page, "Run for real").last().click();
  await expect(page.locator("step-real-steps")).toContainText(/console-producer.sh --bootstrap-server.*sample-1/s);
});

test("each waiting consumer gets samples from a visible producer, unless a later block writes", async ({
  host,
  page,
}) => {
  const consume = (topic: string) => tool("console-consumer", `--topic ${topic}`);
  await host.open(
    chapter(consume("a"), consume("b"), consume("c"), `echo 1 | ${tool("console-producer", "--topic c")}`),
  );

  for (const [index, topic] of ["a", "b"].entries()) {
    const block = page.locator("step-command").nth(index);
    await button(block, "Run").click();
    await expect(block.getByRole("log")).toContainText("sample-3");
    await expect(block.getByText("had nothing to read")).toContainText(`3 sample records to ${topic}`);
    await expect(page.locator("step-stage .card.producer")).toContainText("Sample records");
  }

  await button(page.locator("step-command").nth(2), "Run").click();
  await expect(page.getByText("A later block writes to")).toBeVisible();
});

test("after a block has stopped Kafka, any later block finds it started again", async ({ host, page }) => {
  const create = (topic: string) => tool("topics", `--create --topic ${topic}`);
  await host.open(chapter("kafka-server-stop.sh", create("a"), create("b")));
  const block = (index: number) => page.locator("step-command").nth(index);

  for (const [index, topic] of [
    [2, "b"],
    [1, "a"],
  ] as const) {
    await button(block(0), "Run").click();
    await expect(block(0).locator(".result")).toHaveAttribute("data-status", "passed");
    await button(block(index), "Run").click();
    await expect(block(index).getByRole("log")).toContainText(`Created topic ${topic}.`);
  }
});
