// Faults on one frame, and the runs that they start. The producer of acks-1 is not idempotent, so a retry duplicates.
import type { Locator } from "@playwright/test";

import { expect, test, type Lab } from "./lab.js";

const EXPERIMENT = "acks-1";

test.beforeEach("open the sequence view before the crash", async ({ lab }) => {
  await lab.open(EXPERIMENT, 'view="sequence"', `lab=${EXPERIMENT}&v=3&at=1000000&end=1`);
});

/** Records in the log beyond those that were acknowledged. The totals themselves depend on timing. */
async function extraRecords(lab: Lab): Promise<number> {
  return (await lab.count("in the log")) - (await lab.count("acknowledged"));
}

function frames(lab: Lab, classes: string): Locator {
  return lab.element.locator(`step-sequence .frame.${classes}`);
}

async function inject(lab: Lab, fault: string): Promise<void> {
  await frames(lab, "produce.delivered").last().locator("text").first().click();
  await lab.button(fault).click();
  await expect(lab.popover).toBeHidden();
}

async function stepFrames(lab: Lab, count: number): Promise<void> {
  await lab.press("f");
  for (let step = 0; step < count; step++) await lab.page.keyboard.press("ArrowRight");
}

test("a delayed frame arrives a second late", async ({ lab }) => {
  await inject(lab, "Delay");
  await expect(lab.comparison).toContainText("Produce request delayed");
  await expect(lab.narration).toContainText("delaying a frame from Shop by 1.00 s");
  const { us } = await lab.status();
  const id = await frames(lab, "produce.in-flight").getAttribute("id");
  await lab.moveUntil(() => stepFrames(lab, 1), lab.element.locator(`#${id}.delivered`));
  expect(((await lab.status()).us - us) / 1e6).toBeCloseTo(1, 1);
});

test("a cut before a request loses it, and the retry writes its record once", async ({ lab }) => {
  await inject(lab, "Cut before");
  await expect(lab.comparison).toContainText("connection cut before Produce request");
  await stepFrames(lab, 3);
  await expect(frames(lab, "produce.lost").locator(".cross")).toBeVisible();
  await lab.goToEnd();
  expect(await extraRecords(lab)).toBe(0);
  await expect(lab.counter("lost")).toHaveText("0");
});

test("a cut after a request writes its record twice, and a link opens that run", async ({ lab }) => {
  await inject(lab, "Cut after");
  await lab.goToEnd();
  await expect(lab.comparison).toContainText(new RegExp(`in the log \\d+ → ${await lab.count("in the log")}`));
  expect(await extraRecords(lab)).toBe(1);
  const { link, us } = await lab.status();
  await lab.button("Share").click();
  expect(new URL(await lab.popover.getByRole("textbox", { name: "Share" }).inputValue()).hash).toBe(`#${link}`);

  await lab.open(EXPERIMENT, "", link);
  await lab.expectStatus({ us, link });
  await expect(lab.tab("Sequence")).toHaveAttribute("aria-selected", "true");
  await lab.tab("Cluster").click();
  await expect(lab.element.locator(".cell.duplicate").first()).toBeVisible();
  await lab.open(EXPERIMENT, "", link.replace(/Produce_\d+/, "Produce_9999"));
  await expect(lab.element.getByRole("status")).toContainText(/not applied: cut-after.*Produce_9999/);
  await lab.expectStatus({ changed: false });
});

test("a request that is sent twice is written twice, and a response cannot be", async ({ lab }) => {
  await frames(lab, "acknowledgement").last().locator("text").first().click();
  await expect(lab.button("Cut after")).toBeVisible();
  await expect(lab.button("Send twice")).toHaveCount(0);
  await lab.press("Escape");
  await inject(lab, "Send twice");
  await expect(lab.narration).toContainText("delivered twice");
  await lab.goToEnd();
  expect(await extraRecords(lab)).toBe(1);
});

test("a second fault adds to the first, and every run can be shown again", async ({ lab }) => {
  await inject(lab, "Send twice");
  await stepFrames(lab, 12);
  await inject(lab, "Cut after");
  const { us } = await lab.status();
  await lab.button("All runs").click();
  await expect(lab.popover.getByRole("listitem").getByRole("button")).toHaveText([
    "the original run",
    "Produce request sent twice",
    "Produce request sent twice, connection cut after Produce request",
  ]);
  await lab.press("Escape");
  await lab.switchToRun(1);
  await lab.expectStatus({ us });
  await lab.goToEnd();
  for (const run of [0, 2, 1]) {
    await lab.switchToRun(run);
    await lab.goToEnd();
    await expect.poll(() => extraRecords(lab), "each fault duplicates one record").toBe(run);
    await lab.expectStatus({ atEnd: true });
  }
});
