// Moving through a run event by event, and playing it.
import { expect, test, type Lab } from "./lab.js";

/** Where the lab is, as far as a reader can tell. */
async function position(lab: Lab): Promise<string> {
  const line = await lab.element.locator("step-code [aria-current]").allInnerTexts();
  return [(await lab.status()).us, await lab.narration.innerText(), ...line].join(" | ");
}

test("a step of each kind moves on, and the same step back returns", async ({ lab }) => {
  await lab.open("isr-shrink-expand", 'view="code"');
  for (const [key, kind] of Object.entries({ e: "event", f: "frame", l: "line", m: "moment" })) {
    await lab.press(key);
    await expect(lab.element.getByLabel("Step by")).toHaveValue(kind);
    await lab.button("Next").click();
    const first = await position(lab);
    await lab.button("Next").click();
    await expect.poll(() => position(lab), `a second ${kind}`).not.toBe(first);
    await lab.button("Back").click();
    await expect.poll(() => position(lab), `back one ${kind}`).toBe(first);
  }
});

for (const [lang, leave, story] of [
  ["en", "Step by event", /joined the group.*committed offset 5.*processed.*crashed.*session timed out/s],
  ["zh", "逐个事件查看", /加入.*位移 5.*处理.*崩溃.*会话超时/s],
] as const)
  test(`the key events of at-most-once are the commit, the processing and the crash (${lang})`, async ({ lab }) => {
    await lab.open("at-most-once", `lang="${lang}"`);
    await lab.leaveNarration(leave);
    await lab.press("Home");
    await lab.press("m");
    const captions: string[] = [];
    while (!(await lab.status()).atEnd) {
      await lab.page.keyboard.press("ArrowRight");
      captions.push(await lab.narration.innerText());
    }
    expect(captions.join("\n")).toMatch(story);
  });

test("leaving the narration keeps the position, and returning finds the step", async ({ lab }) => {
  await lab.open("acks-and-failover", 'step="3"');
  const { us } = await lab.status();
  await lab.leaveNarration();
  await lab.expectStatus({ step: undefined, us });
  await lab.button("Next").click();
  await lab.button("Back to the lesson").click();
  await lab.expectStatus({ step: 3, us });
});

test("a run stays paused until Play, and stops at Pause", async ({ lab, page }) => {
  await page.clock.install();
  await lab.open("isr-shrink-expand");
  await page.clock.runFor(500);
  await lab.expectStatus({ us: 950_000 });
  await expect(lab.narration).toHaveAttribute("aria-live", "polite");
  await lab.press("Home");
  await lab.element.getByRole("slider").fill("1");
  const { us: start } = await lab.status();
  await lab.button("Play").click();
  await expect(lab.narration).toHaveAttribute("aria-live", "off");
  await expect.poll(async () => (await lab.status()).us).toBeGreaterThan(start);
  await lab.press("Space");
  await expect(lab.button("Play")).toBeVisible();
  const { us: paused } = await lab.status();
  await page.clock.runFor(500);
  await lab.expectStatus({ us: paused, atEnd: false });
});

test("a lesson plays to its last step and stops", async ({ lab, page }) => {
  await page.clock.install();
  await lab.open("acks-and-failover", 'step="4"');
  await lab.button("Play").click();
  await expect(lab.button("Pause")).toBeVisible();
  await page.clock.runFor(10_000);
  await lab.expectStatus({ step: 5 });
  await expect(lab.button("Play")).toBeVisible();
});

test("the slider reaches both ends of the run", async ({ lab }) => {
  await lab.open("isr-shrink-expand", 'step="last"');
  const slider = lab.element.getByRole("slider", { name: "Position in the run" });
  await slider.press("Home");
  await lab.expectStatus({ us: 0 });
  await slider.click();
  await expect.poll(async () => (await lab.status()).us).toBeGreaterThan(0);
  await lab.expectStatus({ atEnd: false });
  await slider.press("End");
  await lab.expectStatus({ atEnd: true });
});
