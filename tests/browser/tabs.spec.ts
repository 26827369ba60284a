// What the browser saves of a playground: the work of every tab, and every branch.
import type { BrowserContext, Locator, Page } from "@playwright/test";

import { button, expect, test } from "./host.js";

const PLAYGROUND = "/?lang=en&experiment=playground";

const linkWith = (value: string): string =>
  `/?lang=en#lab=playground&v=3&seed=1&at=900000&mode=playground&act=do.0_0.send/Producer/orders/value=${value}&end=1`;

const actions = (page: Page): Locator => page.locator(".journal li:has(time)");
const saved = (page: Page): Locator => page.locator(".journal .saved li");

test.use({ reducedMotion: "reduce" });

async function openTab(context: BrowserContext, url = PLAYGROUND): Promise<Page> {
  const page = await context.newPage();
  await page.goto(url);
  await showHistory(page);
  return page;
}

const showHistory = (page: Page): Promise<void> => page.getByRole("tab", { name: "History" }).click();

async function send(page: Page, value: string): Promise<void> {
  const field = page.getByPlaceholder("key: value");
  await field.fill(`bob: ${value}`);
  await field.press("Enter");
  await expect(actions(page).last()).toContainText(value);
}

/** Leaves the page first, so that its `pagehide` has ended. */
async function close(...pages: Page[]): Promise<void> {
  for (const page of pages) {
    await page.goto("about:blank");
    await page.close();
  }
}

async function openSaved(page: Page, label: string, expected: RegExp[]): Promise<void> {
  await saved(page).getByRole("button", { name: label }).click();
  await expect(saved(page).filter({ hasText: label })).toHaveCount(0);
  await showHistory(page);
  await expect(actions(page)).toHaveText(expected);
}

test("closing an older tab leaves the work of a newer one", async ({ context }) => {
  const older = await openTab(context);
  await send(older, "figs");
  const newer = await openTab(context);
  await send(newer, "plums");
  await close(newer, older);

  const later = await openTab(context);
  await expect(actions(later)).toHaveText([/figs/, /plums/]);
  await expect(saved(later)).toHaveCount(0);
});

test("a link that opens the reader's own later work says so, and offers the shared run", async ({ context }) => {
  const page = await openTab(context, linkWith("figs"));
  await button(page, "Scenarios").click();
  await button(page, "Start over").click();
  await expect(actions(page)).toHaveCount(0);
  await close(page);

  const later = await openTab(context, linkWith("figs"));
  await button(later, "Open the shared run").click();
  await expect(button(later, "figs").first()).toBeVisible();
  await expect(button(later, "Open the shared run")).toHaveCount(0);
});

test("two tabs that were both used keep their work, also after Start over in one", async ({ context }) => {
  const one = await openTab(context);
  const other = await openTab(context);
  await send(one, "figs");
  await send(other, "plums");
  await send(one, "tea");
  await close(one);
  await button(other, "Scenarios").click();
  await button(other, "Start over").click();
  await expect(actions(other)).toHaveCount(0);
  await close(other);

  const later = await openTab(context);
  await expect(saved(later)).toHaveText([/tea \(2 actions\)/, /plums \(1 action\)/]);
  await openSaved(later, "plums", [/plums/]);
  await openSaved(later, "tea", [/figs/, /tea/]);
  await button(saved(later), "Delete").dblclick();
  await later.reload();
  await showHistory(later);
  await expect(saved(later), "the second click has restored it").toHaveText([/plums/]);
  await button(saved(later), "Delete").click();
  await expect(button(saved(later), "Restore")).toBeVisible();
  await later.reload();
  await showHistory(later);
  await expect(actions(later)).toHaveText([/figs/, /tea/]);
  await expect(saved(later)).toHaveCount(0);
});

test("a reload keeps every branch, but not an action that was undone", async ({ context }) => {
  const page = await openTab(context);
  for (const value of ["figs", "plums"]) {
    await button(page, "+10 s").click();
    await send(page, value);
  }
  await actions(page).first().getByRole("button").click();
  for (const value of ["tea", "milk"]) await send(page, value);
  await button(page, "Undo").click();
  await expect(actions(page)).toHaveText([/figs/, /tea/]);

  await page.reload();
  await showHistory(page);
  await expect(actions(page)).toHaveText([/figs/, /tea/]);
  await expect(saved(page)).toHaveText([/plums \(2 actions\)/]);
  await openSaved(page, "plums", [/figs/, /plums/]);
  await expect(saved(page)).toHaveText([/tea \(2 actions\)/]);
});

test("the work on one share link does not replace that on another", async ({ context }) => {
  for (const value of ["figs", "plums"]) {
    const page = await openTab(context, linkWith(value));
    await send(page, `more ${value}`);
    await close(page);
  }
  await expect(actions(await openTab(context, linkWith("figs")))).toHaveText([/figs/, /more figs/]);
});

test("the work that a tab of an earlier release saves is kept", async ({ context }) => {
  const page = await openTab(context);
  const link = linkWith("figs").split("#")[1] ?? "";
  await page.evaluate((text) => localStorage.setItem("steplog:/:playground", text), link);
  await send(page, "plums");
  await openSaved(page, "Earlier work", [/figs/]);
});

test("two tabs keep their edits of one code block", async ({ context, host, page }) => {
  await host.open('<step-command><pre><code class="language-sh">echo a</code></pre></step-command>');
  const other = await context.newPage();
  await other.goto(page.url());
  for (const tab of [page, other]) await button(tab, "Edit").click();
  await page.getByRole("textbox").fill("echo one");
  await other.getByRole("textbox").fill("echo other");
  await close(other);

  await page.reload();
  await expect(page.getByRole("textbox")).toHaveText("echo other");
  await button(page, "Restore my edit").click();
  await expect(page.getByRole("textbox")).toHaveText("echo one");
});
