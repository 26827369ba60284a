// What a block shows belongs to its latest Run, and to the listing alone.
import type { Locator, Page } from "@playwright/test";

import { tool } from "../support/chapters.js";
import { button, expect, pre, replaceText, test } from "./host.js";

test.use({ viewport: { width: 1366, height: 650 } });

const SEND = 'producer.send(new ProducerRecord<>("t", "tea")).get();';
const PRINTS_THEN_COMMITS = `consumer.subscribe(List.of("t"));
for (var record : consumer.poll(Duration.ofSeconds(5))) System.out.println(record.offset() + " " + record.value());
consumer.commitSync();`;

const chapter = (...parts: string[]): string => `<main data-step-commands>${parts.join("")}</main>`;
const nth = (page: Page, index: number): Locator => page.locator("step-command:visible").nth(index);

async function runEdit(block: Locator, text: string): Promise<void> {
  await replaceText(block.getByRole("textbox"), text);
  await block.getByRole("textbox").press("ControlOrMeta+Enter");
}

test("after a crash, only the listing starts again, and its repeated record is told", async ({ host, page }) => {
  await host.open(chapter(`<div data-step-setup hidden>${pre(SEND, "java")}</div>`, pre(PRINTS_THEN_COMMITS, "java")));
  const block = nth(page, 0);
  const line = block.locator(".listing [aria-current]");
  await button(block, "Step through").click();
  await button(block, "Breakpoint on line 3").click();
  await button(block, "Continue").click();
  await expect(line).toContainText("commitSync");

  await button(block, "Crash at this line").click();
  await button(block, "Step back").click();
  await expect(line).toContainText("commitSync");
  await button(block, "Crash at this line").click();
  await button(block, "Start it again 60 s later").click();
  await expect(line).toContainText("subscribe");
  await button(block, "Stop stepping").click();

  await expect(block.locator(".closing")).toContainText("Listing 1 received 1 record again.");
  await expect(block.locator(".stdout")).toHaveText(["0 tea", "0 tea"]);
});

test("an edit that fails has none of the earlier Run's results, and is not blamed on order", async ({ host, page }) => {
  await host.open(chapter(pre(SEND, "java")));
  const block = nth(page, 0);
  await button(block, "Run").click();
  await expect(block.locator(".closing")).toContainText("wrote 1 record");

  await button(block, "Edit").click();
  await runEdit(block, `int count = ;\n${SEND}`);
  await expect(block.getByRole("alert")).toContainText("Line 1");
  await expect(page.locator(".closing, step-stage")).toHaveCount(0);

  await runEdit(block, `producer.close();\n${SEND}`);
  await expect(block.locator(".result")).toHaveAttribute("data-status", "failed");
  await expect(block.getByRole("button", { name: /^Start over/ })).toHaveCount(0);
});

test("Ctrl-Enter replaces a listing that is still running", async ({ host, page }) => {
  const loop = (word: string): string =>
    `consumer.subscribe(List.of("t"));\nSystem.out.println("${word}");\nwhile (true) consumer.poll(Duration.ofSeconds(1));`;
  await host.open(chapter(pre(loop("first"), "java")));
  const block = nth(page, 0);
  await button(block, "Run").click();
  await expect(block.locator(".stdout")).toHaveText("first");

  await button(block, "Edit").click();
  await runEdit(block, loop("second"));
  await expect(block.locator(".stdout")).toHaveText("second");
});

test("a later block offers the earlier ones before its first Run", async ({ host, page }) => {
  const create = pre(tool("topics", "--create --topic t --partitions 2"), "sh");
  await host.open(chapter(create, pre(tool("topics", "--describe --topic t"), "sh")));
  const offer = button(page, "Run with the earlier blocks");
  await expect(offer).toHaveCount(1);
  await offer.click();
  await expect(nth(page, 1).getByRole("log")).toContainText("PartitionCount: 2");
  await expect(offer).toHaveCount(0);
});

test("a lab's listing goes on after the reader has crashed it and started it again", async ({ page }) => {
  await page.goto("/book/en/delivery.html");
  const block = page.locator("step-command[as]").first();
  await button(block, "Step through").click();
  await button(block, "Breakpoint on line 6").click();
  await button(block, "Continue").click();
  await button(block, "Crash at this line").click();
  await block.getByRole("button", { name: /^Start it again/ }).click();
  await expect(block.locator(".listing [aria-current]")).toContainText("enable.auto.commit");
  await button(block, "Stop stepping").click();
  await expect(block.locator(".stdout").first()).toContainText("@0");

  // The lab's facts were measured at other moments than they name, so they return only with a Run without the crash.
  const facts = block.locator("step-scenario-result p");
  await expect(button(block, "Run")).toBeVisible();
  await expect(facts).toHaveCount(0);
  await button(block, "Run").click();
  await expect(facts.first()).toBeVisible();
});
