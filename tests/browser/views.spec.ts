// What the cluster, sequence and code views show, and how the lab fits its surroundings.
import type { Locator } from "@playwright/test";

import { PHONE, expect, moveBy, test, type Lab } from "./lab.js";

function broker(lab: Lab, id: number): Locator {
  return lab.element.locator(".card.broker").filter({ hasText: `Broker ${id}` });
}

test("replicas show their state, the high watermark and the records that differ", async ({ lab }) => {
  await lab.open("acks-and-failover", 'step="3"');
  await expect(lab.element.locator(".broker header")).toContainText(["leader", "paused", "paused"]);
  await expect(broker(lab, 1).locator(".cell.unreplicated")).toHaveText(["d", "e", "f"]);
  await expect(broker(lab, 1).locator(".highWatermark")).toHaveCSS("display", "none");
  await expect(broker(lab, 2).locator(".slot.missing")).toHaveCount(3);
  await lab.press("End");
  await expect(lab.element.locator(".broker header")).toContainText(["crashed", "leader", "in sync"]);
  await expect(broker(lab, 1).locator(".cell.lost")).toHaveText(["d", "e", "f"]);
  await expect(broker(lab, 2).locator(".cell")).toHaveText(["a", "b", "c", "g"]);
  await lab.open("high-watermark", 'step="1"');
  await expect(broker(lab, 1).locator(".highWatermark title")).toHaveText("high watermark 0");
  await lab.open("acks-1-loss", 'step="last"');
  await expect(lab.element.locator(".summary")).toContainText("leader epoch 1");
  await lab.open("min-insync-replicas", 'step="2"');
  await expect(lab.element.locator(".summary")).toContainText("ISR [1, 2]");
});

test("a log shows transaction markers, the aborted record and the last stable offset", async ({ lab }) => {
  await lab.open("transaction-visibility", 'step="last"');
  await expect(lab.element.locator(".cell.commit-marker")).toHaveAccessibleName(/^Offset 2:/);
  await expect(lab.element.locator(".cell.aborted")).toHaveAccessibleName(/^Offset 3:.*aborted$/);
  await expect(lab.element.locator(".cell.abort-marker")).toHaveAccessibleName(/^Offset 4:/);
  await expect(lab.element.locator(".lastStableOffset title")).toHaveText("last stable offset 5");
});

test("a group shows its committed offset, its lag and the records that it skipped", async ({ lab }) => {
  await lab.open("at-most-once", 'step="last"');
  await expect(lab.element.locator(".committedOffset title")).toHaveText("committed offset 5");
  await expect(lab.element.locator(".group > header")).toContainText("lag 0");
  await expect(lab.element.locator(".record.skipped")).toHaveText(["v3", "v4"]);
});

test("a gap in a long log opens", async ({ lab }) => {
  await lab.open("acks-0", 'step="last"');
  const gap = lab.element.getByRole("button", { name: /^Show offsets/ }).first();
  const [first = 0, last = 0] = (await gap.getAttribute("aria-label"))?.match(/\d+/g)?.map(Number) ?? [];
  const middle = lab.element.getByRole("button", { name: `Offset ${Math.ceil((first + last) / 2)}:` });
  await expect(middle).toHaveCount(0);
  await gap.click();
  await expect(middle).toBeVisible();
});

test("background traffic is hidden until it is asked for", async ({ lab }) => {
  // The broker is down at 10 s, and the producer keeps trying to connect.
  await lab.open("acks-1", 'view="sequence"', "lab=acks-1&v=3&at=10000000&end=1");
  const attempts = lab.element.locator(".frame").filter({ hasText: "connect (SYN)" });
  await expect(lab.element.locator(".frame").first()).toBeAttached();
  await expect(attempts).toHaveCount(0);
  await lab.element.getByLabel("Background traffic").check();
  await expect(attempts.first()).toBeAttached();
  await lab.press("b");
  await expect(attempts).toHaveCount(0);
});

test("Code marks the current line, and Copy gives a complete program", async ({ lab, page, context }) => {
  await context.grantPermissions(["clipboard-read", "clipboard-write"]);
  await lab.open("acks-and-failover", 'view="code" knobs="acks=all"');
  const current = lab.element.locator("step-code [aria-current=step]");
  await lab.button("Script").waitFor();
  await lab.leaveNarration();
  await lab.press("l");
  await lab.moveUntil(() => lab.button("Next").click(), current.filter({ hasText: /producer\.send\(.*"d"/ }));
  await lab.button("Script").click();
  await expect(current).toHaveText("send(orders, d)");
  await lab.button("Copy").click();
  await expect(lab.button("Copied")).toBeVisible();
  const program = await page.evaluate(() => navigator.clipboard.readText());
  expect(program).toMatch(/^import org\.apache\.kafka.*static void main.*"acks", "all".*producer\.send\(/ms);
});

test("a raw client has no Java", async ({ lab }) => {
  await lab.open("sequence-gap", 'view="code"');
  await expect(lab.element.locator("step-code")).toContainText("sends raw protocol frames");
  await expect(lab.element.locator("step-code li").first()).toBeVisible();
  for (const name of ["Java", "Copy"]) await expect(lab.button(name)).toHaveCount(0);
});

test("full screen shows two views side by side, until Escape", async ({ lab, page }) => {
  await lab.open("acks-and-failover", 'step="last"');
  const cluster = lab.element.locator(".cluster");
  const sequence = lab.element.locator("step-sequence");
  await lab.button("Full screen").click();
  for (const view of [cluster, sequence]) await expect(view).toBeInViewport({ ratio: 0.99 });
  const [left, right] = await Promise.all([cluster.boundingBox(), sequence.boundingBox()]);
  expect(right?.x).toBeGreaterThanOrEqual((left?.x ?? NaN) + (left?.width ?? NaN));
  await expect(lab.element.locator("section.lab")).toHaveCSS("height", `${await page.evaluate("innerHeight")}px`);
  await page.keyboard.press("Escape");
  await expect(sequence).toHaveCount(0);
  await expect(cluster).toBeVisible();
});

test.describe("on a phone", () => {
  test.use({ viewport: { ...PHONE, width: 360 }, hasTouch: true, isMobile: true });

  test("the chapter does not scroll sideways, and details open inside the screen", async ({ lab, page }) => {
    await page.goto("/book/en/acks.html");
    await lab.element.scrollIntoViewIfNeeded();
    await lab.button("Step 5 of 5").tap();
    await lab.element.locator(".record.lost").first().tap();
    await expect(lab.popover).toBeInViewport({ ratio: 1 });
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(360);
  });

  test("every control is at least 24 px in both directions", async ({ lab }) => {
    await lab.open("acks-and-failover", 'step="2"');
    const controls = lab.element.locator(":is(.heading, .knobs, .choices, .transport, .footer) :is(button, a)");
    const sizes = await controls.evaluateAll((all) =>
      all.map((control) => {
        const { width, height } = control.getBoundingClientRect();
        return { name: control.ariaLabel ?? control.textContent.trim(), width, height };
      }),
    );
    expect(sizes.length).toBeGreaterThan(10);
    expect(sizes.filter(({ width, height }) => Math.min(width, height) < 24)).toEqual([]);
  });
});

const BACKGROUND = { light: "rgb(255, 255, 255)", dark: "rgb(23, 27, 34)" };

test("the lab follows the book's theme", async ({ lab, page }) => {
  await page.emulateMedia({ colorScheme: "dark" });
  await page.goto("/book/en/experiments/hello.html");
  const frame = lab.element.locator("section.lab");
  await expect(frame).toHaveCSS("background-color", BACKGROUND.dark);
  await page.emulateMedia({ colorScheme: "light" });
  await expect(frame).toHaveCSS("background-color", BACKGROUND.light);
});

test("without light-dark() the colours follow the system and the theme attribute", async ({ lab, page }) => {
  // Under another name the function is as unknown to Chromium as it is to an older browser.
  let renamed = false;
  await page.route(/\.js$/, async (route) => {
    const response = await route.fetch();
    const script = await response.text();
    renamed ||= script.includes("light-dark(");
    await route.fulfill({ response, body: script.replaceAll("light-dark(", "unknown-function(") });
  });
  await lab.open("hello", 'step="last"');
  expect(renamed).toBe(true);
  for (const [colorScheme, theme, expected] of [
    ["light", "", "light"],
    ["dark", "", "dark"],
    ["dark", "light", "light"],
    ["light", "dark", "dark"],
  ] as const) {
    await page.emulateMedia({ colorScheme });
    await lab.element.evaluate((lab, theme) => lab.setAttribute("theme", theme), theme);
    await expect(lab.element.locator("section.lab")).toHaveCSS("background-color", BACKGROUND[expected]);
    await expect(lab.element.locator(".cell rect").first()).not.toHaveCSS("fill", "rgb(0, 0, 0)");
  }
});

test("a step highlights its printed lines, and ends the output with them", async ({ lab }) => {
  await lab.open("config-errors", 'step="2"');
  await expect(lab.element.locator(".output tbody tr")).toHaveCount(6);
  await expect(lab.element.locator(".output .new")).toContainText([
    "acks=1: constructed",
    "at most 5",
    "six in flight",
  ]);
});

test("a transaction that its coordinator does not know of yet is not drawn as the previous one", async ({ lab }) => {
  await lab.open("database-writes", 'step="2"');
  const card = lab.element.locator(".card.transaction header");
  await expect(card).toHaveText(/shop-0\s+begun/);
  await moveBy(lab.element, { step: "3" });
  await expect(lab.narration).toContainText("Analytics crashes");
  await expect(card).toHaveText(/shop-0\s+begun/);
  await lab.goToEnd();
  await expect(card).toHaveText(/shop-0\s+committed/);
});

test("a leader that is cut off from the cluster keeps its link to the shop, and its loss names the right link", async ({
  lab,
}) => {
  await lab.open("cut-off-leader", 'step="4"');
  await expect(lab.element.locator(".card", { hasText: "still acts as leader" }).locator("h3")).toHaveText([
    "Broker 1",
  ]);
  await expect(lab.element.locator(".wire.broken")).toHaveCount(0);

  await lab.button("Why was c lost?").click();
  await expect(lab.popover).toContainText("is lost because the link between Broker 1 and Broker 2 was cut");

  // Broker 1 appends d only after the election.
  await lab.button("d, lost without an error").click();
  await expect(lab.popover).toContainText("“d” is lost because the link between Broker 1 and Broker 2 was cut");
});
