// A page's blocks as one chapter: listings in labs, crashes, set-up, order, and the picture.
import { readFileSync } from "node:fs";
import type { Locator, Page } from "@playwright/test";

import { COMMITS_FIRST, COMMITS_LAST, CRASH_LAB, tool } from "../support/chapters.js";
import { button, expect, pre, replaceText, test } from "./host.js";

test.use({ viewport: { width: 1366, height: 650 } });

const chapter = (...parts: string[]): string => `<main data-step-commands>${parts.join("")}</main>`;
const nth = (page: Page, index: number): Locator => page.locator("step-command").nth(index);
const handled = (...offsets: number[]): string[] => offsets.map((offset) => `t-0@${offset} v${offset}`);
const FILL = pre(`printf 'v0\\nv1\\n' | ${tool("console-producer", "--topic t")}`, "sh");

async function expectSteppingInView(page: Page, block: Locator): Promise<void> {
  const current = block.locator(".listing [aria-current] .gutter");
  for (const part of [current, block.locator(".listing"), button(block, "Step"), page.locator("step-stage .brokers")])
    await expect(part).toBeInViewport({ ratio: 0.99 });
  const wholeLines = await block.locator(".listing").evaluate((listing) => {
    const { top, bottom } = listing.getBoundingClientRect();
    return [...listing.querySelectorAll("li")]
      .map((line) => line.getBoundingClientRect())
      .filter((line) => line.top >= top && line.bottom <= bottom).length;
  });
  expect(wholeLines).toBeGreaterThanOrEqual(11);
}

test("a listing meets its lab's crash and knobs, with the reader's edit, which the files have too", async ({
  host,
  page,
}) => {
  host.files.set("/crash.toml", CRASH_LAB);
  await host.open(`<p data-step-download="/steplog-0.7.0.tgz"></p>
    <step-fact for="crash" name="handled"></step-fact><step-lab src="/crash.toml"></step-lab>
    <step-command for="crash" as="Ledger">${pre(COMMITS_FIRST, "java")}</step-command>
    <step-command for="crash">${pre(tool("consumer-groups", "--describe --group my-group"), "sh")}</step-command>`);
  const listing = nth(page, 0);
  const query = nth(page, 1);
  const result = page.locator("step-scenario-result [role=status]");
  await expect(page.locator("step-fact")).toHaveText("3");
  await button(listing, "Run").click();
  await expect(result).toHaveText("handled: 3 ✓ matches");
  await expect(listing.locator(".stdout")).toHaveText(handled(0, 1, 2));
  await button(query, "Run").click();
  await expect(query.getByRole("log")).toContainText(/t\s*0\s*5\s*5\s*0/);
  await button(listing, "Edit").click();
  await replaceText(listing.getByRole("textbox"), COMMITS_LAST);
  await expect(result).toHaveCount(0);
  await button(listing, "Run").click();
  await expect(listing.locator(".stdout")).toHaveText(handled(0, 1, 2, 0, 1, 2, 3, 4));
  await listing.getByRole("radio", { name: "2" }).click();
  await expect(result).toContainText("never began");
  await button(listing, "Run for real").click();
  await expect(listing.locator("step-real-steps")).toContainText(
    "steplog run crash.toml Ledger.java --knob batch=2 --real",
  );
  const [download] = await Promise.all([
    page.waitForEvent("download"),
    button(listing, "Download Ledger.java").click(),
  ]);
  expect(readFileSync(await download.path(), "utf8")).toBe(COMMITS_LAST);
});

test("without a lab, a stepped listing crashes at its line, starts again, and loses its broker", async ({
  host,
  page,
}) => {
  // Without a lab, the group's first rebalance takes 3 s.
  const listing = "// …\n".repeat(30) + COMMITS_LAST.replace("ofSeconds(3)", "ofSeconds(4)");
  await host.open(chapter(`<div data-step-setup hidden>${FILL}</div>`, pre(listing, "java")));
  const block = nth(page, 0);
  const line = page.locator(".listing [aria-current]");
  await button(block, "Step through").click();
  await button(block, "Breakpoint on line 35").click();
  await button(block, "Continue").click();
  await button(block, "Crash at this line").click();
  await button(block, "Start it again 60 s later").click();
  await expect(line).toContainText("subscribe");
  await button(block, "Continue").click();
  await expect(block.locator(".stdout")).toHaveText(handled(0, 1, 0, 1));
  await expectSteppingInView(page, block);
  await block.locator(".brokers .more").click();
  await block.getByRole("button", { name: /^Kill/ }).click();
  await expect(block.locator(".brokers")).toContainText(/crashed|down|killed/);
  await expect(line).toContainText("commitSync");
});

test("a block that has run too early starts over, and a section has its own cluster", async ({ host, page }) => {
  const describe = pre(tool("topics", "--describe --topic t"), "sh");
  const create = pre(tool("topics", "--create --topic t --partitions 2"), "sh");
  await host.open(chapter(create, describe, "<div data-step-cluster></div>", describe, pre("docker kill kafka", "sh")));
  const startOver = button(page, "Start over and run the earlier blocks");
  await button(nth(page, 1), "Run").click();
  await startOver.click();
  await expect(nth(page, 1).getByRole("log")).toContainText("PartitionCount: 2");
  await button(nth(page, 2), "Run").click();
  await expect(nth(page, 2).getByRole("log")).toContainText("PartitionCount: 1");
  await button(nth(page, 3), "Run").click();
  await expect(nth(page, 3).getByRole("log")).toContainText("hangs for 100 ms");
  await expect(startOver).toHaveCount(0);
  await expect(page.locator("step-stage")).toHaveCount(1);
});

test("the picture below a block grows until no card is cut off", async ({ host, page }) => {
  const readers = `for (var group : List.of("a", "b", "c")) {
    props.put("group.id", group);
    var reader = new KafkaConsumer<String, String>(props);
    reader.subscribe(List.of("t"));
    while (reader.assignment().isEmpty()) reader.poll(Duration.ofSeconds(1));
  }
  System.out.println("joined");
  Thread.sleep(200_000);`;
  await host.open(chapter(`<div data-step-setup hidden>${FILL}</div>`, pre(readers, "java")));
  await button(page, "Run").click();
  await expect(page.locator(".stdout").last()).toHaveText("joined");
  const picture = page.locator("step-stage .cluster");
  await expect.poll(() => picture.evaluate((of) => of.scrollHeight - of.clientHeight)).toBe(0);
  expect((await page.locator("step-stage").boundingBox())?.height).toBeGreaterThan(264);
});

test("after a reload, a block that fails on a playground's saved work says so, and starts over", async ({
  host,
  page,
}) => {
  const playground = '<step-lab mode="playground" experiment="playground-single"></step-lab>';
  await host.open(chapter(pre(tool("topics", "--create --topic t"), "sh"), playground));
  const block = nth(page, 0);
  await button(block, "Run").click();
  await expect(block.getByRole("log")).toContainText("Created topic t.");
  await page.reload();
  await button(block, "Run").click();
  await expect(block.locator(".remark")).toContainText("kept your earlier actions");
  await button(block, "Start over and run the earlier blocks").click();
  await expect(block.getByRole("log")).toContainText("Created topic t.");

  // It says so before the first Run too.
  await page.reload();
  await expect(block.locator(".remark")).toContainText("still has your earlier actions");
  await button(block, "Start over").click();
  await expect(block.locator(".remark")).toHaveCount(0);
  await button(block, "Run").click();
  await expect(block.getByRole("log")).toContainText("Created topic t.");
});

test("a console consumer that has run too early starts over", async ({ host, page }) => {
  await host.open(chapter(FILL, pre(tool("console-consumer", "--topic t --from-beginning"), "sh")));
  await button(nth(page, 1), "Run").click();
  await button(page, "Start over and run the earlier blocks").click();
  await expect(nth(page, 1).locator(".stdout")).toHaveText(["v0", "v1"]);
});

test("the editor has line numbers, and an error at its line", async ({ host, page }) => {
  await host.open(chapter(pre("int a;\nproducer.send(1);", "java")));
  await button(page, "Edit").click();
  await page.getByRole("textbox").press("ControlOrMeta+Enter");
  await expect(page.locator(".cm-lineNumbers :visible")).toHaveText(["1", "2"]);
  await expect(page.locator("[data-error*=send]")).toHaveText("producer.send(1);");
});

test("a listing of the book is shown in the lab beside it, and agrees with its lesson", async ({ page }) => {
  await page.goto("/book/en/producer.html#custom-partitioners");
  const block = page.locator('step-command[for="partitioner"]');
  const lab = page.locator('.beside [experiment="partitioner-class"]');
  await button(block, "Step through").click();
  await button(block, "Step").click();
  await expectSteppingInView(page, block);
  await expect(lab.locator("step-stage")).toBeVisible();
  await button(block, "Continue").click();
  await expect(block.locator(".stdout").last()).toHaveText("kim: partition 2");
  await button(lab, "Back to the lab").click();
  await lab.locator(".stepper button").nth(1).click();
  await expect(lab.locator(".narration")).toContainText("kim to partition 2");
});
