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
  const parts = ["Learn", "Embed", "Test an application", "Run a broker", "Reference", "Internals"];
  await expect(page.locator("#contents > p")).toHaveText(["steplog manual", ...parts]);
  await link(page.locator("main"), "Export").click();
  await expect(page.locator("#contents [aria-current]")).toHaveText("Export");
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
  await expect(page).toHaveURL("/manual/en/run/storage.html");
  await link(page.getByRole("banner"), "中文").click();
  await expect(page).toHaveURL("/manual/zh/index.html");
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
  for (const path of ["", "book/en/glossary.html", "manual/zh/index.html", "manual/en/reference/experiments.html"]) {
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
