// Share groups in lessons and in the playground. The lock of 30 s and the five deliveries are Kafka's defaults.
import type { Locator } from "@playwright/test";

import { PHONE, axeViolations, expect, test, type Lab } from "./lab.js";
import { layoutFaults } from "./layout.js";

const PLAYGROUND = 'mode="playground"';

const states = (lab: Lab, name: string | RegExp): Locator => lab.element.locator(".share").getByRole("img", { name });

async function addWorker(lab: Lab, fields: Record<string, string> = {}): Promise<void> {
  await lab.button("+ Share consumer").click();
  for (const [label, value] of Object.entries(fields)) await lab.popover.getByLabel(label, { exact: true }).fill(value);
  await lab.button("Add").click();
  await expect(lab.popover).toBeHidden();
}

async function choose(lab: Lab, name: string, item: string): Promise<void> {
  await lab.button(`Actions for ${name}`).click();
  await lab.popover.getByRole("button", { name: item }).click();
}

test("a lock shows its holder and its time without the engine", async ({ lab, page }) => {
  await page.route(/\.wasm/, () => undefined);
  await lab.open("share-lock-timeout", 'step="1"');
  await expect(states(lab, "offset 0, acquired by Printer 1 for 30 s more, delivery count 1")).toBeVisible();
  await expect(states(lab, "available")).toHaveCount(2);
  await expect(lab.element.locator(".holder text")).toHaveText(["Printer 1", "30 s"]);
  await expect(lab.element.locator(".share")).toContainText("start offset 0");
  expect(await axeViolations(page, "step-lab")).toEqual([]);
});

test("three locks fit on a phone, in Chinese", async ({ lab, page }) => {
  await page.setViewportSize(PHONE);
  await lab.open("share-workers", 'step="2" lang="zh"');
  await expect(lab.element.locator(".holder")).toHaveCount(3);
  await expect(lab.element.locator(".legend")).toContainText("可获取");
  expect(await lab.element.evaluate(layoutFaults, { heightMax: PHONE.height, fits: true, marksVisible: true })).toEqual(
    [],
  );
});

test("why names the delivery limit, and the sequence each release", async ({ lab }) => {
  await lab.open("share-poison-record", 'step="last"');
  await expect(states(lab, "offset 1, archived")).toHaveText(/×5/);
  await lab.button("Why is “bad” archived?").click();
  await expect(lab.popover).toContainText("delivery 5 was the last that share.delivery.count.limit allows");
  await lab.page.keyboard.press("Escape");
  await lab.tab("Sequence").click();
  await expect(lab.element.locator("step-sequence")).toContainText("ShareAcknowledge RELEASE “bad”");
});

test("with the form's defaults a share consumer works off the log, also from a link", async ({ lab }) => {
  await lab.open("playground", PLAYGROUND);
  await addWorker(lab);
  await lab.button("+10 s").click();
  await expect(states(lab, "acknowledged, delivery count 1")).toHaveCount(4);
  await lab.expectStatus({ link: expect.stringContaining("add-share-consumer") as unknown as string });
  await lab.open("playground", PLAYGROUND, (await lab.status()).link);
  await lab.button("+10 s").click();
  await expect(states(lab, "acknowledged, delivery count 1")).toHaveCount(4);
});

test("each group has a row, and a crashed member's record is delivered again", async ({ lab }) => {
  await lab.open("playground", PLAYGROUND);
  await addWorker(lab, { "Milliseconds per record": "3600000" });
  await addWorker(lab, { "Share group": "audit", "Milliseconds per record": "0" });
  await lab.button("+10 s").click();
  await expect(states(lab, "acknowledged")).toHaveCount(4);
  await choose(lab, "w1", "Crash");
  await choose(lab, "w1", "Reject records");
  await choose(lab, "w1", "Slow down");
  await lab.popover.getByLabel("Milliseconds per record").fill("0");
  await lab.button("Apply").click();
  await choose(lab, "w1", "Restart");
  // The crashed member keeps some partitions until its session times out.
  await lab.button("+60 s").click();
  await expect(states(lab, "archived")).toHaveCount(4);
  await expect(states(lab, "acknowledged")).toHaveCount(4);
  await expect(lab.element.locator(".share")).toHaveCount(4);
  await states(lab, "archived, delivery count 2").first().click();
  await expect(lab.popover).toContainText("is archived because w1 rejected it");
});

test("joining a group keeps its settings, and a crashed member's card says what it blocks", async ({ lab }) => {
  await lab.open("playground-share", PLAYGROUND);
  await lab.button("+10 s").click();
  await expect(lab.element.locator(".share")).toContainText("packers");
  await addWorker(lab);
  await lab.expectStatus({ link: expect.stringContaining("add-share-consumer") as unknown as string });
  expect((await lab.status()).link).not.toContain("lock.duration");
  await choose(lab, "Packer 1", "Crash");
  await expect(lab.element.locator(".card.client.down")).toContainText("keeps parcels-0 until its session times out");
  await lab.button("+60 s").click();
  await expect(lab.element.getByText("until its session times out")).toHaveCount(0);
});

for (const viewport of [{ width: 1366, height: 650 }, PHONE])
  test(`a new member's card scrolls into view, at a width of ${viewport.width}`, async ({ lab, page }) => {
    await page.setViewportSize(viewport);
    await lab.open("playground", PLAYGROUND);
    for (const name of ["w1", "w2", "w3"]) {
      await addWorker(lab);
      const menu = lab.button(`Actions for ${name}`);
      await expect(menu).toBeInViewport();
      // Without the pointer, as when time passes by itself.
      await lab.button("+10 s").dispatchEvent("click");
      await expect(lab.element.locator(".subscriber.group", { hasText: name })).toBeAttached();
      await expect(menu).toBeInViewport();
      const top = (locator: Locator) => locator.evaluate((element) => element.getBoundingClientRect().top);
      await expect.poll(async () => (await top(menu)) < (await top(lab.element.locator(".clock")))).toBe(true);
    }
  });
