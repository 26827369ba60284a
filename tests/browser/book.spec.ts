// The book: pictures and facts that are rendered at build time, the lab's place on the page, navigation, and printing.
import { readFileSync } from "node:fs";
import type { Page } from "@playwright/test";

import type { Catalog } from "../../www/src/catalog/catalog.js";
import { SAVE_DATA } from "../support/save-data.js";
import { SITE, button, expect, test, nextButton } from "./host.js";
import { axeViolations } from "./lab.js";

/** The static pictures are in closed shadow roots, which locators cannot enter. */
async function openPictures(page: Page): Promise<void> {
  await page.route(/\.html$/, async (route) => {
    const html = await (await route.fetch()).text();
    const body = html.replaceAll('shadowrootmode="closed"', 'shadowrootmode="open"');
    await route.fulfill({ contentType: "text/html", body });
  });
}

test.describe("without script", () => {
  test.use({ javaScriptEnabled: false });

  test("a lesson shows its opening picture, its steps and its last picture", async ({ page, host }) => {
    await openPictures(page);
    await page.goto(`${host.origin}${SITE}book/zh/experiments/acks-and-failover.html`);
    const opening = page.locator(".wide-lab").first();
    const end = page.locator(".wide-lab").last();
    await expect(opening.locator(".lab")).toHaveCSS("display", "flex");
    await expect(opening.locator(".brokers .card")).toHaveCount(3);
    await expect(opening.locator(".lost")).toHaveCount(0);
    await expect(end.locator(".record.lost").first()).toBeVisible();
    const steps = page.locator("noscript > ol > li");
    await expect(steps).toHaveCount(await opening.locator(".stepper li").count());
    await expect(steps.last()).toContainText(await end.locator(".narration b").first().innerText());
  });

  for (const language of ["en", "zh"])
    test(`chapter 11 leads to the manual's examples of tests: ${language}`, async ({ page }) => {
      await page.goto(`/book/${language}/running.html`);
      await page.locator("main").getByRole("link", { name: "Node", exact: true }).click();
      await expect(page).toHaveURL(/manual\/en\/test\/your-tests\.html#node$/);
      for (const code of ["await cluster.kill(", "steplog::testing::Cluster", "def test_", "void failover()"])
        await expect(page.locator("main pre", { hasText: code })).toHaveCount(1);
    });

  test("an exercise shows its task, and neither a hint nor the solution", async ({ page }) => {
    for (const url of ["delivery.html", "experiments/bill-once.html"]) {
      await page.goto(`/book/en/${url}`);
      await expect(page.getByText("Each order must have exactly one row")).toBeVisible();
      // The chapter's own ledger inserts into `processed`.
      expect(await page.content()).not.toMatch(/make the second write harmless|insertIfAbsent\((?!.{0,60}processed)/);
    }
  });

  test("the chapter has its figures", async ({ page }) => {
    await page.goto("/book/en/acks.html");
    await expect(page.locator("main")).toContainText("Of 400 records");
    await expect(page.locator('[data-fact="acks-all/lost"]')).toHaveText("0");
    await expect(page.locator("step-fact")).toHaveCount(0);
  });
});

for (const width of [1400, 390])
  test(`at ${width} px nothing shifts when the lab replaces its picture`, async ({ page }) => {
    await page.setViewportSize({ width, height: 1000 });
    await openPictures(page);
    let release = (): void => undefined;
    const released = new Promise<void>((resolve) => (release = resolve));
    await page.route(/storyboards\//, (route) => released.then(() => route.continue()));
    await page.goto("/book/en/experiments/acks-and-failover.html", { waitUntil: "domcontentloaded" });
    const boxes = (): Promise<unknown[]> =>
      Promise.all(
        ["main > pre", ".lab", ".brokers", ".narration"].map((part) =>
          page.locator(part).filter({ visible: true }).boundingBox(),
        ),
      );
    await expect(page.locator(".picture .lab").filter({ visible: true })).toBeVisible();
    const before = await boxes();
    release();
    await expect(page.locator(".picture")).toBeHidden();
    await expect.poll(boxes).toEqual(before);
  });

test("the lab is as wide as the text, and the contents do not cover it", async ({ page }) => {
  await page.goto("/book/en/acks.html");
  const lab = page.locator("step-lab").first();
  await expect(nextButton(lab)).toBeVisible();
  for (const width of [1100, 1381, 1400, 1920]) {
    await page.setViewportSize({ width, height: 900 });
    await expect(lab).toHaveCSS("width", "720px");
    const atEdges = await lab.evaluate((lab) => {
      const { left, right, top } = lab.getBoundingClientRect();
      return [left + 1, right - 1].map((x) => document.elementFromPoint(x, top + 100)?.localName);
    });
    expect(atEdges, `${width} px`).toEqual(["step-lab", "step-lab"]);
  }
});

test("on a phone, the tables and the lab's footer fit without scrolling sideways", async ({ page }) => {
  await page.setViewportSize({ width: 390, height: 800 });
  await page.goto("/book/en/idempotence.html");
  const lab = page.locator("step-lab").first();
  await lab.scrollIntoViewIfNeeded();
  await expect(button(lab, "Share")).toBeVisible();
  await expect(page.locator('td[data-label="What to use:"]').first()).toBeVisible();
  for (const part of [...(await page.locator(".table-wrapper").all()), lab.locator(".footer")])
    expect(await part.evaluate((part) => part.scrollWidth - part.clientWidth)).toBe(0);
});

test("the chapter fetches only the experiment that is in view", async ({ page }) => {
  await page.addInitScript(SAVE_DATA);
  const fetched: string[] = [];
  page.on("request", (request) => fetched.push(...(/[\w-]+\.bin$/.exec(request.url()) ?? [])));
  await page.goto("/book/en/acks.html");
  await nextButton(page.locator("step-lab").first()).click();
  expect(fetched).toEqual(["acks-and-broker-crash.bin"]);
});

test("the list has the lessons in learning order, then the exercises and every other experiment", async ({
  page,
  request,
}) => {
  const { route, groups, experiments } = (await (await request.get("/experiments/index.json")).json()) as Catalog;
  const lessons = [...route, ...groups.flatMap((group) => group.lessons).filter((name) => !route.includes(name))];
  await page.goto("/book/zh/experiments.html");
  await expect(page.locator("main h2")).toHaveText([
    "半小时入门",
    ...groups.map(({ title }) => title.zh),
    "练习",
    "更多实验",
  ]);
  await expect(page.locator("main ol li > code")).toHaveText(lessons);
  const others = await page.locator("main ul li > code").allTextContents();
  expect([...lessons, ...others]).toEqual(expect.arrayContaining(experiments.map(({ name }) => name)));
});

test("only one stylesheet blocks a chapter's rendering, and its own script is small", async ({ page, request }) => {
  await page.goto("/book/en/acks.html");
  const blocking = await page.evaluate(() =>
    performance
      .getEntriesByType("resource")
      .filter((entry) => "renderBlockingStatus" in entry && entry.renderBlockingStatus === "blocking")
      .map(({ name }) => name),
  );
  expect(blocking).toEqual([expect.stringMatching(/\.css$/)]);
  await expect(page.locator('script:not([type="module"])')).toHaveCount(0);
  const script = await page.locator('script[src*="book-"]').evaluate((script: HTMLScriptElement) => script.src);
  expect((await (await request.get(script)).body()).length).toBeLessThan(6000);
});

test("a code block is coloured, and its button copies it", async ({ page, context }) => {
  await context.grantPermissions(["clipboard-read", "clipboard-write"]);
  await page.goto("/book/en/consumer-groups.html");
  const block = page.locator("main pre:has(.language-java)").filter({ visible: true }).first();
  await expect(block.locator(".keyword").first()).toBeVisible();
  await button(block, "Copy").click();
  await expect(button(block, "Copied")).toBeVisible();
  const sample = /```java\n(Map.*?)\n```/s.exec(
    readFileSync(new URL("../../book/en/src/consumer-groups.md", import.meta.url), "utf8"),
  );
  expect(await page.evaluate(() => navigator.clipboard.readText())).toBe(sample?.[1]);
});

test("a Java listing runs with its hidden set-up, and its lesson stays beside it", async ({ page }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  await page.goto("/book/zh/applications.html");
  const listing = page.locator('step-command[for="dead-letters"]');
  await expect(listing.locator("pre:has(.language-java)").filter({ visible: true })).toHaveCount(1);
  await button(listing, "运行").click();
  await expect(listing.getByRole("log")).toContainText("dead letter from payments-0@1", { timeout: 20_000 });
  await expect(page.locator(".with-lab", { has: listing })).toHaveCSS("display", "grid");
});

test("the link to the other language opens the same section", async ({ page }) => {
  const script = page.waitForResponse(/other-language/);
  await page.goto("/book/en/consumer-groups.html#the-cost-of-a-rebalance");
  await page.evaluate((url) => import(url), (await script).url());
  await expect(page.locator("#the-cost-of-a-rebalance")).toBeInViewport();
  // Playwright would scroll before a click on the header.
  await page.locator("header a[hreflang]").dispatchEvent("click");
  await expect(page.locator("h2:target")).toHaveText(/再均衡的代价/);
  await expect(page.locator("h2:target")).toBeInViewport();
});

test("an arrow key leaves the chapter only if the reader is not working with a block", async ({ page }) => {
  await page.goto("/book/en/first-steps.html");
  const block = page.locator("step-command").first();
  await button(block, "Run").click();
  await page.keyboard.press("ArrowRight");
  await expect(block.locator(".result")).toHaveAttribute("data-status", "passed");

  await page.locator("h1").click();
  await page.keyboard.press("ArrowRight");
  await expect(page).not.toHaveURL(/first-steps/);
});

test("in the exercise on flush.ms, only the flushed order survives a power cut", async ({ page }) => {
  await page.goto("/book/en/log.html");
  const write = page.locator("step-command", { hasText: "--config flush.ms" });
  const read = page.locator("step-command", { hasText: "cached|flushed" });
  const lab = page.locator('step-lab[mode="playground"]');
  await button(write, "Run").click();
  await expect(write.getByRole("log")).toContainText("Created topic flushed.");
  await expect(button(write, "Run")).toBeEnabled({ timeout: 20_000 });
  for (const action of ["Cut power", "Start"]) {
    await button(lab, "Actions for Broker 1").click();
    await lab.getByRole("dialog").getByRole("button", { name: action }).click();
  }
  await button(read, "Run").click();
  await expect(read.getByRole("log")).toContainText(/cached:0:0\s*flushed:0:1/, { timeout: 20_000 });
});

test("an exercise's page opens its starter, and the search finds it", async ({ page }) => {
  await page.goto("/book/en/index.html");
  await button(page, "Search").click();
  await page.getByRole("searchbox").fill("exercise pause");
  await page.locator("dialog").getByRole("link", { name: "Exercise: Slow work" }).click();
  await expect(button(page, "Check")).toBeVisible();
  await expect(page.locator(".cm-content")).toContainText("handle(record)");
  await expect(page.locator(".cm-content")).not.toContainText("pause");
});

test("on a phone, the contents open from the header and lead to a section", async ({ page }) => {
  await page.setViewportSize({ width: 360, height: 740 });
  await page.goto("/book/en/replication.html");
  const contents = page.getByRole("navigation", { name: "Contents" });
  await expect(contents).toBeHidden();
  await button(page, "Contents").click();
  await contents.getByRole("link", { name: "Leader epochs" }).click();
  await expect(contents).toBeHidden();
  await expect(page.getByRole("heading", { name: "Leader epochs", exact: true })).toBeInViewport();
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(360);
});

for (const colorScheme of ["light", "dark"] as const)
  test(`axe finds no violation in a page with its search open, ${colorScheme}`, async ({ page }) => {
    await page.emulateMedia({ colorScheme });
    await page.goto("/book/en/index.html");
    expect(await axeViolations(page, "html")).toEqual([]);
    await button(page, "Search").click();
    await page.getByRole("searchbox").fill("retry");
    await expect(page.locator("dialog mark").first()).toBeVisible();
    expect(await axeViolations(page, "dialog")).toEqual([]);
  });

test("on paper a chapter has its answers, dark text and no navigation, and nothing is cut off", async ({ page }) => {
  // The width of A4 within the margins.
  await page.setViewportSize({ width: 672, height: 986 });
  await page.goto("/book/en/delivery.html");
  const answers = page.locator("main details > p");
  const task = page.locator(".on-paper", { hasText: "Make the group billing process the same order" });
  for (const part of [answers.first(), task]) await expect(part).toBeHidden();
  await page.emulateMedia({ media: "print", colorScheme: "dark" });
  for (const part of [...(await answers.all()), task]) await expect(part).toBeVisible();
  await expect(page.locator("body > header, body > nav, .turn, pre button").filter({ visible: true })).toHaveCount(0);
  await expect(page.locator("main")).toHaveCSS("color", "rgb(27, 34, 48)");
  for (const chapter of ["running", "transactions", "failures", "listings"]) {
    await page.goto(`/book/en/${chapter}.html`);
    const clipped = await page
      .locator("html, pre code, .table-wrapper")
      .evaluateAll((all) => all.filter((part) => part.scrollWidth > part.clientWidth).map((part) => part.localName));
    expect(clipped, chapter).toEqual([]);
  }
});

test("a lab prints as its result with all its steps, also if it has not loaded", async ({ page }) => {
  await page.goto("/book/en/acks.html");
  await expect(nextButton(page)).toBeVisible();
  await page.emulateMedia({ media: "print" });
  await page.evaluate(() => dispatchEvent(new Event("beforeprint")));
  const printed = page.locator('.printed:has(+ [experiment="acks-and-failover"])');
  await expect(printed.locator(".producers .record.lost")).toHaveText(["d", "e", "f"]);
  await expect(printed.getByRole("listitem")).toHaveCount(5);
  await expect(page.locator('[experiment="acks-and-failover"]')).toBeHidden();
  await page.evaluate(() => dispatchEvent(new Event("afterprint")));
  await expect(printed).toHaveCount(0);
});
