// The site's labs fit the window of a small laptop, and of a phone.
import type { Locator } from "@playwright/test";

import { button, expect, test } from "./host.js";

test.use({ viewport: { width: 1366, height: 650 }, contextOptions: { reducedMotion: "reduce" } });

const HEIGHT_MIN = 580;

/** The whole lab is in the window, below the header. */
async function expectInView(lab: Locator): Promise<void> {
  await expect(lab.locator("section.lab")).toBeInViewport({ ratio: 1 });
  await expect(lab.locator(".transport")).toBeInViewport({ ratio: 1 });
  const box = await lab.boundingBox();
  const header = await lab.page().locator("body > header").boundingBox();
  expect(box?.height).toBeGreaterThanOrEqual(HEIGHT_MIN);
  expect(box?.y).toBeGreaterThanOrEqual((header?.y ?? 0) + (header?.height ?? 0));
  expect(await lab.page().evaluate(() => document.documentElement.scrollWidth)).toBe(1366);
}

for (const language of ["en", "zh"])
  for (const [name, url] of Object.entries({
    "the landing page": `/?lang=${language}`,
    "a lesson's page": `/?lang=${language}&experiment=retention`,
    "the playground's page": `/?lang=${language}&experiment=playground`,
    "the book's page of a lesson": `/book/${language}/experiments/acks-and-failover.html`,
  }))
    test(`${name} shows its whole lab without scrolling: ${language}`, async ({ page }) => {
      await page.goto(url);
      await expectInView(page.locator("step-lab"));
    });

test("a lesson that continues in the playground gets room for the console beside the cluster", async ({ page }) => {
  for (const url of ["/", "/?experiment=acks-and-failover", "/book/en/experiments/acks-and-failover.html"]) {
    await page.goto(url);
    const lab = page.locator("step-lab");
    await button(lab, "Playground").click();
    await expect(lab.locator("step-playground .stage")).toHaveCSS("flex-direction", "row");
    await expectInView(lab);
    await page.evaluate(() => localStorage.clear());
  }
});

test("a chapter's lesson and playground each fit below the header", async ({ page }) => {
  await page.goto("/book/en/first-steps.html");
  for (const lab of [page.locator("step-lab").first(), page.locator('step-lab[mode="playground"]')]) {
    await lab.evaluate((lab) => lab.scrollIntoView());
    await expectInView(lab);
  }
});

test("on a phone, Pause and the timeline stay in view with the playground's picture", async ({ page }) => {
  await page.setViewportSize({ width: 390, height: 700 });
  await page.goto("/?experiment=playground");
  await expect(page.locator("step-playground .clock")).toBeInViewport({ ratio: 0.99 });
});

test("on a phone, a lesson's page shows the caption and Next without scrolling", async ({ page }) => {
  await page.setViewportSize({ width: 390, height: 664 });
  await page.goto("/?lang=zh&experiment=topics-and-offsets");
  for (const part of ["#title", ".cluster", ".caption", ".transport .primary"])
    await expect(page.locator("section.lab").locator(part)).toBeInViewport({ ratio: 1 });
});

test("the settings form offers a common setting, and all of it is in view", async ({ page }) => {
  await page.goto("/?lang=en&experiment=challenge-7-exactly-once");
  const lab = page.locator("step-lab");
  await button(lab, "Actions for Shipping").click();
  await lab.getByRole("button", { name: /^Settings/ }).click();
  await button(lab, "+ isolation.level").click();
  await expect(lab.locator("step-settings")).toContainText("Default: read_uncommitted");
  await expect(button(lab, "From here on")).toBeInViewport({ ratio: 1 });
});

for (const viewport of [
  { width: 1366, height: 650 },
  { width: 390, height: 664 },
])
  test(`at ${viewport.width} px the cluster that a chapter's Run changes is in view`, async ({ page }) => {
    await page.setViewportSize(viewport);
    const blocks = page.locator("step-command");
    const brokers = page.locator("step-stage .brokers");
    const run = async (block: Locator, change: string): Promise<void> => {
      await button(block, "Run").evaluate((run) => run.scrollIntoView({ block: "end" }));
      await button(block, "Run").click();
      await expect(brokers).toContainText(change);
      await expect(button(block, "Run")).toBeInViewport();
      await expect(brokers).toBeInViewport({ ratio: 0.99 });
      await expect(block.locator(".screen")).toBeInViewport();
    };
    await page.goto("/book/en/first-steps.html");
    await run(blocks.first(), "orders-2");
    await run(blocks.nth(1), "milk");
    // This chapter has no playground.
    await page.goto("/book/en/acks.html");
    await run(blocks.first(), "tea");
  });
