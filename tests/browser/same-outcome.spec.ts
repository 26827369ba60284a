// A reader who presses Run from top to bottom gets, for every block, the outcome that `steplog check` reports.
// It takes a sample, unless CHAPTERS=all.
import { mkdirSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Locator, Page } from "@playwright/test";

import { root } from "../../www/scripts/root.mjs";
import type { BlockReport } from "../../www/src/bin/chapter/report.js";
import { checkedBlocks, steplog } from "../chapters/check.js";
import { CONCURRENT, EXAMPLES } from "../chapters/examples.js";
import { CRASH_LAB } from "../support/chapters.js";
import { expect, test } from "./host.js";
import { layoutFaults } from "./layout.js";

const isAll = process.env["CHAPTERS"] === "all";
/** How long the reader watches a block that goes on running, by the cluster's clock. A send may block for 60 s. */
const PATIENCE_S = 70;
/** Each frame then simulates as much time as a frame may. */
const FAST_CLOCK = `{
  const request = requestAnimationFrame;
  requestAnimationFrame = (callback) => request((now) => callback(now * 100));
}`;
/** `check` fails what a reader would wait for in vain. */
const NEVER_ENDS = /has not ended|every broker is down/;
/** The clock then falls behind. */
const FLOOD = /has sent \d{5} records/;
const LAPTOP = { width: 1366, height: 650 };

const statusOf = (block: Locator): Promise<string | null> => block.locator(".result").getAttribute("data-status");
const press = (block: Locator): Promise<void> => block.locator(".buttons .primary").click();

/** Ids and times depend on the instant of the click. */
const stable = (text: string): string => text.replace(/\d+:\d+:\d+,|[\w-]{20,}|\d{3,}/g, "").replace(/\s/g, "");

async function watch(page: Page, block: Locator): Promise<void> {
  const clock = async (): Promise<number> =>
    Number(/[\d.]+(?= s)/.exec((await page.locator("step-stage time").allTextContents()).join())?.[0]);
  await expect(block.locator(".result")).toHaveAttribute("data-status", /running|passed|failed|skipped/);
  const end = (await block.getAttribute("as")) ? Infinity : (await clock()) + PATIENCE_S;
  const goesOn = async (): Promise<boolean> =>
    (await statusOf(block)) !== "running" || (await clock()) > end || (await block.getByText(FLOOD).count()) > 0;
  await expect.poll(goesOn, { intervals: [100], timeout: 200_000 }).toBe(true);
}

async function expectSameOutcomes(
  page: Page,
  url: string,
  reports: BlockReport[],
  afterRun?: (block: Locator, index: number) => Promise<void>,
): Promise<void> {
  // A block that is not checked may still have run, and then has a caveat or output.
  const expected = reports.filter(
    ({ status, caveats, output }) => status !== "skipped" || caveats.length > 0 || output.length > 0,
  );
  await page.addInitScript(FAST_CLOCK);
  await page.goto(url);
  const runnable = page.locator("step-command:has(.result)");
  await expect(runnable).toHaveCount(expected.length);
  const blocks = await runnable.all();
  for (const [index, block] of blocks.entries()) {
    // A reader sees the listing before its button. The book lays it out only then.
    await block.evaluate(async (element) => {
      element.scrollIntoView({ block: "center" });
      for (let frame = 0; frame < 3; frame++) await new Promise(requestAnimationFrame);
    });
    await press(block);
    await watch(page, block);
    const samples = block.getByRole("button", { name: /Send sample lines|发送示例消息/ });
    if (await samples.isVisible()) await samples.click();
    await afterRun?.(block, index);
  }
  for (const [index, { status, reasons, caveats, output, line }] of expected.entries()) {
    const block = runnable.nth(index);
    if (NEVER_ENDS.test(reasons.join())) {
      expect(await statusOf(block), `line ${line}`).toBe("running");
      continue;
    }
    if ((await statusOf(block)) === "running") await press(block);
    // The page judges each block alone, so it does not know whether another listing has used a class.
    const inPage = caveats.includes("onlyCompiled") && status === "passed" ? "skipped" : status;
    await expect(block.locator(".result"), `line ${line}`).toHaveAttribute("data-status", inPage);
    const shown = stable((await block.getByRole("log").locator("pre, tr").allTextContents()).join("\n"));
    for (const text of output.slice(-100)) expect(shown, `line ${line}`).toContain(stable(text));
  }
}

/** The rules of the lessons. */
async function expectLayout(block: Locator, index: number): Promise<void> {
  const rules = { heightMax: LAPTOP.height, fits: true, marksVisible: true };
  const label = `block ${index + 1}`;
  // A listing that only declares classes has no run.
  if ((await block.locator(".screen").count()) === 0) return;
  for (const stage of await block.page().locator("step-stage").all())
    await expect
      .configure({ soft: true })
      .poll(() => stage.evaluate(layoutFaults, rules), { message: label, timeout: 3000 })
      .toEqual([]);
  await expect.soft(block.locator(".screen"), label).toBeInViewport({ timeout: 3000 });
}

for (const [index, example] of EXAMPLES.entries())
  if (isAll || CONCURRENT.slice(0, 2).includes(example) || index % 36 === 0)
    test(`example ${index} has the same outcomes in the page and in check`, async ({ page }, { outputDir }) => {
      mkdirSync(outputDir, { recursive: true });
      writeFileSync(join(outputDir, "a.md"), example[0]);
      writeFileSync(join(outputDir, "crash.toml"), CRASH_LAB);
      expect(steplog(outputDir, "html", "a.md").status).toBe(0);
      await expectSameOutcomes(page, pathToFileURL(join(outputDir, "a.html")).href, checkedBlocks(outputDir, "a.md"));
    });

for (const language of isAll ? ["en", "zh"] : ["en"]) {
  const source = join(root, "book", language, "src");
  const hasBlocks = (file: string): boolean =>
    file.endsWith(".md") && readFileSync(join(source, file), "utf8").includes("<step-command");
  for (const file of isAll ? readdirSync(source).filter(hasBlocks) : ["first-steps.md"])
    test(`the book's ${language}/${file} has the same outcomes in the page and in check, and its pictures fit`, async ({
      page,
    }) => {
      await page.setViewportSize(LAPTOP);
      const reports = checkedBlocks(source, file, "--marked");
      await expectSameOutcomes(page, `/book/${language}/${file.replace(".md", ".html")}`, reports, expectLayout);
    });
}
