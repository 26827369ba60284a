// The pages that are made of data: misconceptions, output listings and experiments.
import { axeViolations, expect, test } from "./lab.js";

for (const { language, myth, evidence } of [
  { language: "en", myth: /^Myth: /, evidence: "397 sends were reported as successful, and the log had 395 records." },
  { language: "zh", myth: /^误解：/, evidence: "生产者报告 397 条成功，日志里只有 395 条。" },
]) {
  test(`every misconception has recorded evidence and a lab: ${language}`, async ({ page }) => {
    await page.goto(`/book/${language}/claims.html`);
    const count = await page.locator("main h3").count();
    expect(count).toBeGreaterThanOrEqual(25);
    await expect(page.locator("main h3")).toHaveText(Array<RegExp>(count).fill(myth));
    await expect(page.locator("h3 + p + .evidence:has(b) + details[data-experiment]")).toHaveCount(count);
    await expect(page.locator("#acks-0-loses-silently + p + .evidence")).toContainText(evidence);
  });

  test(`the appendices cite no text that the reader does not have: ${language}`, async ({ page }) => {
    for (const name of ["claims", "listings"]) {
      await page.goto(`/book/${language}/${name}.html`);
      await expect(page.locator("main")).not.toContainText(/chapter(?!s\.json)|原文|教程/i);
    }
  });
}

test.describe("without script, on a phone", () => {
  test.use({ javaScriptEnabled: false, viewport: { width: 360, height: 740 } });

  for (const language of ["en", "zh"])
    test(`every listing has its experiment and two values for each figure: ${language}`, async ({ page }) => {
      await page.goto(`/book/${language}/listings.html`);
      await expect(page.locator("main table")).toHaveCount(1);
      const listings = await page.locator("main tbody").count();
      expect(listings).toBeGreaterThanOrEqual(41);
      await expect(page.locator('main tbody:has(a[href^="experiments/"]):has(th[scope="row"])')).toHaveCount(listings);
      const figures = await page.locator('main th[scope="row"]').count();
      await expect(page.locator("main td[data-label]", { hasText: /\S/ })).toHaveCount(2 * figures);
      await expect(page.locator("main tbody:has(.differs):not(:has(.note))")).toHaveCount(0);
      await expect(page.locator("#at-least-once-group tr", { hasText: "LAG" }).locator("td")).toHaveText(["2", "2"]);
      const failed = page.locator("#acks-0-result tr", { hasText: "fail" }).first();
      await expect(failed.locator("td")).toHaveText([/^\d+$/, "3–4"]);
      const cell = await page.locator("#expired-batch td[data-label]").last().boundingBox();
      expect(cell?.width).toBeGreaterThan(280);
      expect((cell?.x ?? 0) + (cell?.width ?? 0)).toBeLessThanOrEqual(360);
    });
});

test("a misconception's lab opens in its place when the reader asks for it, and not before", async ({ page }) => {
  await page.goto("/book/en/claims.html");
  await expect(page.locator("step-lab")).toHaveCount(0);
  const details = page.locator('details[data-experiment="acks-0"]');
  await details.getByText("Open the lab").click();
  await expect(details.getByRole("link", { name: "acks-0" })).toHaveAttribute("href", "experiments/acks-0.html");
  const lab = details.locator('step-lab[experiment="acks-0"]');
  await lab.scrollIntoViewIfNeeded();
  await expect(lab.getByRole("button", { name: "Play", exact: true })).toBeVisible();
  await expect(page.locator("step-lab")).toHaveCount(1);
});

test("a misconception that is opened before the book's script arrives gets its lab", async ({ page }) => {
  const details = page.locator("details[data-experiment]").first();
  await page.route("**/book/book-*.js", async (route) => {
    await details.evaluate(
      (element: HTMLDetailsElement) => new Promise((ontoggle) => Object.assign(element, { ontoggle, open: true })),
    );
    await route.continue();
  });
  await page.goto("/book/en/claims.html");
  await expect(details.locator("step-lab")).toHaveCount(1);
});

test("a misconception with commands opens a console that runs them", async ({ page }) => {
  await page.goto("/book/en/claims.html");
  const details = page.locator('details[data-mode="playground"]');
  // The text around it gets its real height in the frames after a jump.
  await details.scrollIntoViewIfNeeded();
  await details.getByText("Open the lab").click();
  const commands = await details.locator("> div > pre code").innerText();
  await details.locator("step-lab").scrollIntoViewIfNeeded();
  const entry = details.locator("step-console textarea");
  const output = details.getByRole("log");
  await entry.fill(commands.trim());
  await entry.press("Enter");
  await expect(output).toContainText("single:0:1");
});

for (const scheme of ["light", "dark"] as const)
  test(`axe finds no violation in the misconceptions and listings, ${scheme}`, async ({ page }) => {
    await page.emulateMedia({ colorScheme: scheme });
    for (const name of ["claims", "listings"]) {
      await page.goto(`/book/en/${name}.html`);
      expect(await axeViolations(page, "main"), name).toEqual([]);
    }
  });

test("on a phone of 360 px the misconceptions do not scroll sideways", async ({ page }) => {
  await page.setViewportSize({ width: 360, height: 740 });
  await page.goto("/book/en/claims.html");
  const overflow = await page.evaluate(() => document.documentElement.scrollWidth);
  expect(overflow).toBeLessThanOrEqual(360);
});

test("every experiment of the list has a page with its lab, in both languages", async ({ page, lab }) => {
  await page.goto("/book/en/experiments.html");
  const links = page.locator("main li a");
  expect(await links.count()).toBeGreaterThanOrEqual(5);
  const addresses = await links.evaluateAll((all) => all.map((link) => link.getAttribute("href")));
  for (const address of addresses) {
    const there = await page.request.get(`/book/en/${address}`);
    expect(there.ok(), address ?? "").toBe(true);
    expect((await page.request.get(`/book/zh/${address}`)).ok(), address ?? "").toBe(true);
  }
  await page.goto("/book/en/experiments/hello.html");
  await expect(lab.button("Play")).toBeVisible();
  await page.locator("header a[hreflang]").click();
  await expect(page.locator("html")).toHaveAttribute("lang", "zh");
  await expect(page.getByRole("heading", { level: 1 }).first()).not.toHaveText("");
});

test("values that are quoted from a KIP are not called recorded", async ({ lab }) => {
  await lab.open("truncation-by-high-watermark", 'step="last"');
  await lab.element.getByRole("button", { name: "How this is checked" }).click();
  await expect(lab.element.locator("step-checks")).toContainText("Expected values come from the experiment file.");
});
