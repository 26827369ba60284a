// The banner of a challenge. tests/simulation/view/challenges.rs plays every solution.
import { axeViolations, expect, test } from "./lab.js";

test("a challenge is solved by the reader, and the next one by its solution", async ({ lab, page }) => {
  await lab.open("challenge-2-process-twice", 'mode="playground"');
  const banner = lab.element.locator(".challenge");
  const status = banner.getByRole("status");
  await expect(banner).toContainText("process the same order");
  await lab.button("Hint").click();
  await expect(banner).toContainText("Billing commits every 30 seconds");

  await lab.button("+10 s").click();
  await expect(status).toBeEmpty();
  await lab.button("Actions for Billing").click();
  await lab.popover.getByRole("button", { name: "Restart" }).click();
  await lab.button("+10 s").click();
  await expect(status).toContainText("Solved. A consumer resumes at the committed offset");
  expect(await axeViolations(page, "step-lab")).toEqual([]);
  await lab.button("Undo").click();
  await expect(status).toBeEmpty();

  await lab.button("Next challenge").click();
  await expect(banner).toContainText("Ledger cannot read");
  await lab.button("Show a solution").click();
  await expect(lab.element.locator(".journal")).toContainText("Send tea");
  await lab.button("+10 s").click();
  await expect(status).toContainText("last stable offset");
});

test("a timed challenge opens paused and says so", async ({ lab }) => {
  await lab.open("challenge-6-loss-with-acks-1", 'mode="playground"');
  await expect(lab.button("Pause")).toBeVisible();
  await lab.button("Next challenge").click();
  const status = lab.element.locator(".challenge").getByRole("status");
  await expect(status).toContainText("time is paused");
  await lab.button("Play").click();
  await expect(status).toBeEmpty();
});

test("challenges 9 and 10 follow 8, and are solved in the shop's settings", async ({ lab }) => {
  await lab.open("challenge-8-loss-with-acks-all", 'mode="playground"');
  const banner = lab.element.locator(".challenge");
  const solveNext = async (task: string, settings: string[]): Promise<void> => {
    await lab.button("Next challenge").click();
    await expect(banner).toContainText(task);
    // An action starts the clock. At the lowest speed, the deadline is hours away.
    await lab.element.getByRole("combobox", { name: "Speed" }).selectOption({ index: 0 });
    for (const setting of settings) {
      await lab.button("Actions for Shop").click();
      await lab.popover.getByRole("button", { name: "Settings…" }).click();
      await lab.popover.locator("#key").fill(setting);
      await lab.popover.getByRole("button", { name: "From here on" }).click();
    }
    for (let skip = 0; skip < 4; skip++) await lab.button("+10 s").click();
    await expect(banner.getByRole("status")).toContainText("Solved.");
  };
  await solveNext("40 orders", ["linger.ms=500", "compression.type=zstd"]);
  await expect(lab.counter("B in the log")).toHaveText(/^1\s\d{3}$/);
  await solveNext("three orders", ["acks=all", "delivery.timeout.ms=10000"]);
});

test("a new consumer joins the challenge's group, also before that has a member", async ({ lab, page }) => {
  await page.emulateMedia({ reducedMotion: "reduce" });
  await lab.open("challenge-1-lag", 'mode="playground"');
  await lab.button("+ Consumer").click();
  await expect(lab.popover.locator('input[name="group"]')).toHaveValue("billing");
});

test("a solved challenge stays solved after a later failure, and after a reload", async ({ lab, page }) => {
  await lab.open("challenge-5-rolling-restart", 'mode="playground"');
  const status = lab.element.locator(".challenge").getByRole("status");
  await lab.button("Show a solution").click();
  await lab.button("+60 s").click();
  await expect(status).toContainText("Solved");

  for (const broker of [1, 2]) {
    await lab.button(`Actions for Broker ${broker}`).click();
    await lab.popover.getByRole("button", { name: "Kill" }).click();
  }
  await lab.button("+60 s").click();
  await page.reload();
  await expect(status).toContainText("Solved");
});

test("a failed challenge says why, and starts again", async ({ lab }) => {
  await lab.open("challenge-5-rolling-restart", 'mode="playground"');
  const status = lab.element.locator(".challenge").getByRole("status");
  await lab.button("Actions for Broker 1").click();
  await lab.popover.getByRole("button", { name: "Kill" }).click();
  await lab.button("+10 s").click();
  await expect(status).toContainText("A send failed");
  await lab.button("Try again").click();
  await lab.button("+10 s").click();
  await expect(status).toBeEmpty();
});
