// The manual in the site: navigation, search, a phone's width and accessibility. tests/package checks its links.
import { readFileSync } from "node:fs";
import type { Locator, Page } from "@playwright/test";

import { SITE, button, expect, test } from "./host.js";
import { axeViolations } from "./lab.js";

const link = (within: Page | Locator, name: string): Locator => within.getByRole("link", { name, exact: true });

test("under a sub-path, the landing page and the book lead to the manual, which is arranged by task", async ({
  page,
  host,
}) => {
  const site = host.origin + SITE;
  for (const start of ["", "book/en/glossary.html"]) {
    await page.goto(site + start);
    await link(page.getByRole("banner"), "Manual").click();
    await expect(page).toHaveURL(`${site}manual/en/index.html`);
  }
  const parts = [
    ...["Start", "Learn", "Write a chapter", "Test an application", "Run a broker"],
    ...["Reference for authors", "Reference for commands and APIs", "Differences from Kafka", "Internals"],
  ];
  await expect(page.locator("#contents > p")).toHaveText(["steplog manual", ...parts]);
  await link(page.locator("main"), "Export pictures").click();
  await expect(page.locator("#contents [aria-current]")).toHaveText("Export pictures");
  await page.locator("[rel=next]").click();
  await expect(page).toHaveURL(`${site}manual/en/test/your-tests.html`);
});

test("the language switch keeps a translated page, and the Chinese contents lead to the English rest", async ({
  page,
}) => {
  await page.goto("/manual/en/embed/embedding.html");
  await link(page.getByRole("banner"), "中文").click();
  await expect(page).toHaveURL("/manual/zh/embed/embedding.html");
  await link(page.locator("#contents"), "存储").click();
  await expect(page).toHaveURL("/manual/en/reference/storage.html");
  await link(page.getByRole("banner"), "中文").click();
  await expect(page).toHaveURL("/manual/zh/index.html");
});

test("under a sub-path, a link to a moved page or section leads to its new place", async ({ page, host }) => {
  const site = host.origin + SITE;
  for (const [from, to] of [
    ["manual/en/learn/console.html", "manual/en/reference/console.html"],
    ["manual/en/reference/npm.html#imports", "manual/en/reference/javascript.html#imports"],
    ["manual/zh/embed/embedding.html#事件", "manual/zh/reference/elements.html#事件"],
    ["book/en/running.html#rust", "manual/en/test/your-tests.html#rust"],
    ["manual/en/test/sweep.html#faults", "manual/en/test/sweep.html#faults"],
  ] as const) {
    await page.goto(site + from, { waitUntil: "commit" });
    await expect(page).toHaveURL(encodeURI(site + to));
    await expect(page.locator(to.includes("#") ? ":target" : "h1")).toBeInViewport();
  }
});

test("a picture is shown once, and leads to its file", async ({ page }) => {
  await page.goto("/manual/en/embed/tutorial.html");
  await expect(page.locator("main :is(img, input)")).toHaveCount(1);
  // A bare picture names no icon, so the browser asks for this one.
  await page.route("/favicon.ico", (route) => route.fulfill({ status: 204 }));
  await page.locator("main img").click();
  await expect(page).toHaveURL("/manual/images/chapter.webp");
});

test("of a terminal session, Copy takes the commands", async ({ page, context }) => {
  await context.grantPermissions(["clipboard-read", "clipboard-write"]);
  await page.goto("/manual/en/run/tools.html");
  const block = page.locator("pre", { hasText: "CURRENT-OFFSET" });
  await button(block, "Copy").click();
  await expect(button(block, "Copied")).toBeVisible();
  expect((await page.evaluate(() => navigator.clipboard.readText())).split("\n")).toEqual([
    "steplog console-consumer --bootstrap-server 127.0.0.1:9092 --topic orders \\",
    "    --group billing --from-beginning --max-messages 1",
    "steplog consumer-groups --bootstrap-server 127.0.0.1:9092 --describe --group billing",
  ]);
});

test("an example's page has its files unchanged, in colour", async ({ page }) => {
  for (const [example, file, anchor] of [
    ["vitepress", "index.md", "file-index"],
    ["html", "index.html", "file-index"],
    ["rust", "tests/failover.rs", "file-tests-failover-rs"],
  ]) {
    await page.goto(`/manual/en/examples/${example}.html`);
    const source = readFileSync(new URL(`../examples/${example}/${file}`, import.meta.url), "utf8");
    expect(await page.locator(`#${anchor} + pre code`).textContent()).toBe(source);
  }
  await expect(page.locator(".language-rs .keyword").first()).toBeVisible();
});

for (const [language, query, found] of [
  ["en", "pytest", "en/test/your-tests.html#pytest"],
  ["zh", "如何编写课程", "zh/embed/writing-lessons.html"],
  ["zh", "兼容性", "en/reference/compatibility.html"],
] as const)
  test(`the search for "${query}" leads to ${found}`, async ({ page }) => {
    await page.goto(`/manual/${language}/embed/export.html`);
    await page.keyboard.press("/");
    await page.getByRole("searchbox", { name: /manual|手册/ }).fill(query);
    await page.locator("dialog a").first().click();
    await expect(page).toHaveURL(`/manual/${found}`);
    await expect(page.locator(found.includes("#") ? ":target" : "h1")).toBeInViewport();
  });

test("on a phone, the headers and pages fit, and the contents lead to a section", async ({ page }) => {
  for (const path of [
    "",
    "book/en/glossary.html",
    "manual/zh/index.html",
    "manual/en/learn/lessons.html",
    "manual/en/reference/experiments.html",
  ]) {
    await page.goto(`/${path}`);
    for (const width of [625, 440, 410, 375, 320]) {
      await page.setViewportSize({ width, height: 740 });
      await expect.poll(() => page.evaluate(() => document.documentElement.scrollWidth), `/${path}`).toBe(width);
    }
  }
  await button(page, "Contents").click();
  await link(page.locator("#contents"), "Facts").click();
  await expect(page.locator("#facts")).toBeInViewport();
});

for (const [path, colorScheme, width] of [
  ["zh/index.html", "light", 1366],
  ["en/test/your-tests.html", "dark", 390],
] as const)
  test(`axe finds no violation in ${path}, ${colorScheme}, at ${width} px`, async ({ page }) => {
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize({ width, height: 650 });
    await page.goto(`/manual/${path}`);
    expect(await axeViolations(page, "html")).toEqual([]);
  });
