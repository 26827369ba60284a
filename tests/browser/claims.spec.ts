// The pages that are made of data: claims, output listings and experiments.
import { axeViolations, expect, test } from "./lab.js";

for (const { address, words } of [
  { address: "/book/en/claims.html", words: ["The chapter says", "wrong", "Recorded"] },
  { address: "/book/zh/claims.html", words: ["原文", "不对", "实测值"] },
])
  test(`${address} says of each claim what was recorded`, async ({ page }) => {
    await page.goto(address);
    const claim = page.locator("#idempotence-since-2-0");
    for (const word of words) await expect(claim).toContainText(word);
    await expect(claim).toContainText("2.8.2: false");
    await expect(claim).toContainText("3.0.1: true");
  });

test("the claim that read_committed is the default is wrong, and has an experiment", async ({ page }) => {
  await page.goto("/book/en/claims.html");
  const claim = page.locator("#read-committed-is-the-default");
  await expect(claim.locator(".verdict")).toHaveText("wrong");
  await expect(claim.locator(".evidence code").first()).toHaveText("read_uncommitted");
  await expect(claim.locator("details a").first()).toHaveAttribute("href", "experiments/consumer-defaults.html");
});

test.describe("without script, on a phone", () => {
  test.use({ javaScriptEnabled: false, viewport: { width: 360, height: 740 } });

  for (const language of ["en", "zh"])
    test(`every listing has its experiment and three values for each figure: ${language}`, async ({ page }) => {
      await page.goto(`/book/${language}/listings.html`);
      await expect(page.locator("main table")).toHaveCount(1);
      const listings = await page.locator("main tbody").count();
      expect(listings).toBeGreaterThanOrEqual(41);
      await expect(page.locator('main tbody:has(a[href^="experiments/"]):has(th[scope="row"])')).toHaveCount(listings);
      const figures = await page.locator('main th[scope="row"]').count();
      await expect(page.locator("main td[data-label]", { hasText: /\S/ })).toHaveCount(3 * figures);
      await expect(page.locator("main tbody:has(.differs):not(:has(.note))")).toHaveCount(0);
      await expect(page.locator("#at-least-once-group tr", { hasText: "LAG" }).locator("td")).toHaveText([
        "2",
        "2",
        "2",
      ]);
      const failed = page.locator("#acks-0-result tr", { hasText: "fail" }).first();
      await expect(failed.locator("td")).toHaveText(["7", /^\d+$/, "3–4"]);
      const cell = await page.locator("#expired-batch td[data-label]").last().boundingBox();
      expect(cell?.width).toBeGreaterThan(280);
      expect((cell?.x ?? 0) + (cell?.width ?? 0)).toBeLessThanOrEqual(360);
    });
});

test("a claim's lab opens in its place when the reader asks for it, and not before", async ({ page }) => {
  await page.goto("/book/en/claims.html");
  await expect(page.locator("step-lab")).toHaveCount(0);
  const claim = page.locator("#acks-0-loses-silently");
  await claim.getByText("Open the experiment").click();
  const lab = claim.locator('step-lab[experiment="acks-0"]');
  await lab.scrollIntoViewIfNeeded();
  await expect(lab.getByRole("button", { name: "Play", exact: true })).toBeVisible();
  await expect(page.locator("step-lab")).toHaveCount(1);
});

for (const scheme of ["light", "dark"] as const)
  test(`axe finds no violation in the claims and listings, ${scheme}`, async ({ page }) => {
    await page.emulateMedia({ colorScheme: scheme });
    for (const name of ["claims", "listings"]) {
      await page.goto(`/book/en/${name}.html`);
      expect(await axeViolations(page, "main"), name).toEqual([]);
    }
  });

test("on a phone of 360 px the claims do not scroll sideways", async ({ page }) => {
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
  await page.locator(".languages a").click();
  await expect(page.locator("html")).toHaveAttribute("lang", "zh");
  await expect(page.getByRole("heading", { level: 1 }).first()).not.toHaveText("");
});
