// A lesson: its steps, prediction and knobs, with a pointer and with the keyboard.
import type { Locator, Page } from "@playwright/test";

import { button } from "./host.js";
import { COLUMN, PHONE, expect, test } from "./lab.js";

/** Five steps. With acks=1 the leader acknowledges d, e and f, and crashes with the only copy. */
const LESSON = "acks-and-failover";

// Each Next then moves one step. storyboard.spec.ts has the motion between steps.
test.use({ reducedMotion: "reduce" });

test("a lesson opens before its first step, and the reader causes each step", async ({ lab }) => {
  await lab.open(LESSON);
  const cells = lab.element.locator('[data-shape="card 1"] .cell');
  await expect(cells).toHaveCount(0);
  await lab.button("Send a, b, c").click();
  await expect(cells).toHaveText(["a", "b", "c"]);
  await lab.button("Back").click();
  await expect(cells).toHaveCount(0);
  for (const name of ["Send a, b, c", "Pause brokers 2, 3", "Send d, e, f"]) await lab.button(name).click();
  await expect(lab.next).toHaveText("Crash broker 1");
  await lab.element.getByRole("heading", { name: "Broker 2" }).click();
  await lab.expectStatus({ step: 3 });
  await lab.element.getByRole("heading", { name: "Broker 1" }).click();
  await expect(lab.element.locator('[data-shape="card 1"]')).toContainText("crashed");
});

test("a Java program is started first, and its own exit is not the reader's crash", async ({ lab }) => {
  await lab.open("poison-record");
  for (const name of ["Send 4 records", "Start Ledger", "Next"]) await lab.button(name).click();
  await expect(lab.next).toHaveText("Restart Ledger");
});

test("the link to the scene before the first step opens that scene", async ({ lab, page }) => {
  await lab.open(LESSON);
  const { link } = await lab.status();
  await lab.button("Send a, b, c").click();
  await lab.expectStatus({ link: link.replace("step=0", "step=1") });
  await page.evaluate((hash) => (location.hash = hash), link);
  await page.reload();
  await expect(lab.next).toHaveText("Send a, b, c");
});

test("on a phone, a lesson ends with its cure and then with what the page offers", async ({ lab, page, host }) => {
  await page.setViewportSize(PHONE);
  await host.open(`<step-lab experiment="${LESSON}" step="last"><a slot="next" href="on.html">Go on</a></step-lab>`);
  await page.locator("[slot=next]").evaluate(({ style }: HTMLElement) => (style.background = "none"));
  const link = page.getByRole("link", { name: "Go on" });
  await expect(lab.button("Try “acks=all”")).toBeInViewport({ ratio: 1 });
  await expect(link).toBeHidden();
  await page.emulateMedia({ reducedMotion: "reduce" });
  await lab.button("Try “acks=all”").click();
  for (const step of [1, 2, 3, 4]) {
    await lab.expectStatus({ step, knobs: { acks: "all" } });
    await lab.next.click();
  }
  await expect(lab.comparison).toContainText("lost 3 → 0");
  await link.dispatchEvent("click", { detail: 2 });
  await expect(link, "a burst of clicks stops here").toBeInViewport({ ratio: 1 });
  await expect(link).not.toHaveCSS("background-color", "rgba(0, 0, 0, 0)");
});

test("the first lesson counts a record as sent before it is acknowledged", async ({ lab }) => {
  await lab.open("topics-and-offsets", 'step="5"');
  expect([await lab.count("sent"), await lab.count("in the log")]).toEqual([4, 4]);
});

test("the first lesson shows its other controls at its last step", async ({ lab }) => {
  await lab.open("topics-and-offsets");
  for (const control of [lab.tab("Sequence"), lab.knob("the end"), lab.button("Share")])
    await expect(control).toBeHidden();
  await lab.press("End");
  await lab.button("Back").click();
  for (const control of [lab.tab("Sequence"), lab.knob("the end"), lab.button("Share")])
    await expect(control).toBeVisible();
});

for (const viewport of [COLUMN, PHONE, { width: 1000, height: 650 }])
  test(`at ${viewport.width} px, a why reads forwards and covers no card`, async ({ lab, page }) => {
    await page.setViewportSize(viewport);
    await lab.open("consumer-lag", 'knobs="retention=short" step="last"');
    await lab.button("Why was b1 never read?").click();
    await expect(lab.popover).toContainText("retention does not wait for consumers");
    await expect(lab.popover.getByRole("listitem")).toContainText([
      "called send()",
      "wrote",
      "acknowledged",
      "deleted the records before offset",
      "continued at offset",
    ]);
    const [why, picture] = await Promise.all([
      lab.popover.boundingBox(),
      lab.element.locator(".cluster").boundingBox(),
    ]);
    if (!why || !picture) throw new Error("both must be visible");
    expect(why.x >= picture.x + picture.width - 1 || why.y >= picture.y + picture.height - 1).toBe(true);
  });

test("a prediction gets its verdict at the last step, and not before", async ({ lab }) => {
  await lab.open(LESSON, 'step="2"');
  const verdict = lab.narration.locator(".verdict");
  await lab.button("Yes").click();
  await expect(lab.button("Yes")).toHaveAttribute("aria-pressed", "true");
  await lab.next.click();
  await lab.expectStatus({ step: 3 });
  await expect(verdict).toHaveCount(0);
  await lab.button("Step 5 of 5").click();
  await expect(verdict).toHaveText("Will billing ever receive d, e and f? You predicted Yes. The answer is No.");

  await lab.button("Step 2 of 5").click();
  await lab.knob("all").click();
  await lab.expectStatus({ step: 2, knobs: { acks: "all" } });
  await expect(lab.comparison, "it would answer the question").not.toContainText("lost");
  await expect(lab.button("Yes")).toHaveAttribute("aria-pressed", "false");
  await lab.button("Yes").click();
  await lab.press("End");
  await expect(verdict).toContainText("Your prediction was right: Yes.");
});

test("a knob shows before and after, and changes the narration", async ({ lab }) => {
  await lab.open(LESSON, 'step="last"');
  await expect(lab.element.locator(".producers .record.lost")).toHaveText(["d", "e", "f"]);
  await expect(lab.narration.locator(".verdict")).toHaveCount(0);
  await lab.knob("all").click();
  await expect(lab.comparison).toContainText("acks=1 → acks=all");
  await expect(lab.comparison).toContainText("lost 3 → 0");
  await expect(lab.narration).toContainText("Nothing is lost");
  await expect(lab.element.locator(".record.lost")).toHaveCount(0);
  await lab.button("Restart").click();
  await lab.expectStatus({ step: 1, knobs: { acks: "all" } });
});

test("an experiment without steps opens on its question, and answers it at the end", async ({ lab }) => {
  await lab.open("isr-shrink-expand");
  await expect(lab.narration).toContainText("Broker 3 is about to pause");
  await expect(lab.narration.locator(".about, .aside")).toHaveCount(0);
  await lab.goToEnd();
  await expect(lab.narration.locator(".about")).toBeVisible();
  await expect(lab.narration.locator(".aside b")).toHaveText([/^\[?1, 2\]?$/, /^\[?1, 2, 3\]?$/]);
});

async function tabTo(page: Page, target: Locator, key = "Tab"): Promise<void> {
  const PRESSES_MAX = 30;
  for (let press = 0; press < PRESSES_MAX; press++) {
    if (await target.evaluate((element) => element.matches(":focus"))) return;
    await page.keyboard.press(key);
  }
  await expect(target).toBeFocused();
}

test("a whole lesson works by keyboard alone", async ({ lab, page }) => {
  const { keyboard } = page;
  await lab.open(LESSON);
  await tabTo(page, lab.next);
  await keyboard.press("Enter");
  await keyboard.press("Enter");
  await tabTo(page, lab.button("No"), "Shift+Tab");
  await keyboard.press("Space");
  for (const step of [3, 4, 5]) {
    await keyboard.press("ArrowRight");
    await lab.expectStatus({ step });
  }
  await expect(lab.narration).toContainText("Your prediction was right");

  await tabTo(page, lab.element.locator(".cluster"), "Shift+Tab");
  const focused = lab.element.locator(".record:focus");
  await keyboard.press("ArrowDown");
  await keyboard.press("ArrowDown");
  await expect(focused).toHaveAccessibleName("Offset 0: a");
  await keyboard.press("ArrowRight");
  await keyboard.press("Enter");
  await expect(lab.popover).toBeFocused();
  await expect(lab.popover).toContainText("orders-0, offset 1");
  await keyboard.press("Escape");
  await expect(lab.popover).toBeHidden();
  await expect(focused).toHaveAccessibleName("Offset 1: b");

  await tabTo(page, lab.knob("1"), "Shift+Tab");
  await keyboard.press("ArrowRight");
  await expect(lab.counter("lost")).toHaveText("0");
  await expect(lab.knob("all")).toBeFocused();

  await tabTo(page, lab.tab("Cluster"), "Shift+Tab");
  await keyboard.press("ArrowRight");
  await tabTo(page, lab.element.getByRole("listbox"));
  await keyboard.press("ArrowUp");
  await keyboard.press("Enter");
  await expect(lab.popover).toBeFocused();
  await expect(lab.popover.locator("step-frame")).toBeVisible();
  await keyboard.press("Escape");
  await keyboard.press("Home");
  await lab.expectStatus({ step: 1 });
});

test("keys in a lab do not turn the book's page or open its search", async ({ lab, page }) => {
  await page.goto(`/book/en/experiments/${LESSON}.html`);
  const address = page.url();
  await lab.next.press("ArrowRight");
  await page.keyboard.press("ArrowRight");
  await lab.expectStatus({ step: 2 });
  await page.keyboard.press("ArrowLeft");
  await lab.expectStatus({ step: 1 });
  await lab.button("More settings").press("Enter");
  const field = lab.popover.locator("#key");
  await field.pressSequentially("s/?");
  await field.press("ArrowLeft");
  await expect(field).toHaveValue("s/?");
  await expect(field).toBeFocused();
  expect(page.url()).toBe(address);

  await page.keyboard.press("Escape");
  await page.locator("main h1").click({ position: { x: 700, y: 5 } });
  await page.keyboard.press("ArrowLeft");
  await expect(page, "outside the lab the key does turn the page").not.toHaveURL(address);
});

for (const reducedMotion of ["no-preference", "reduce"] as const)
  test(`between events, records ${reducedMotion === "reduce" ? "do not fly with" : "fly without"} reduced motion`, async ({
    lab,
    page,
  }) => {
    await page.emulateMedia({ reducedMotion });
    await lab.open(LESSON, 'step="2"');
    await lab.leaveNarration();
    const animated = await lab.element.evaluate(async (lab) => {
      const moved = new Promise((resolve) => lab.addEventListener("step-change", resolve, { once: true }));
      lab.shadowRoot
        ?.querySelector(".lab")
        ?.dispatchEvent(new KeyboardEvent("keydown", { key: "End", composed: true, bubbles: true }));
      await moved;
      await new Promise((resolve) => setTimeout(resolve));
      const effects = lab.shadowRoot?.getAnimations().map(({ effect }) => effect as KeyframeEffect) ?? [];
      const flights = effects.filter((effect) =>
        /translate\((?!0px, 0px)/.test(`${effect.getKeyframes()[0]?.["transform"]}`),
      );
      return { count: effects.length, flying: flights.map(({ target }) => target?.ariaLabel) };
    });
    if (reducedMotion === "reduce") expect(animated.count).toBe(0);
    else expect(animated.flying).toContain("Offset 3: g");
  });

test("two labs on one page keep their own language and position", async ({ lab, page, host }) => {
  await host.open(
    `<step-lab experiment="${LESSON}" step="1"></step-lab><p lang="zh-CN"><step-lab experiment="${LESSON}"></step-lab></p>`,
  );
  const chinese = page.locator("step-lab").last();
  await chinese.scrollIntoViewIfNeeded();
  await button(chinese, "发送 a、b、c").press("End");
  await button(chinese, "d 为什么丢了？").click();
  await expect(chinese.locator("step-why")).toContainText("因为");
  for (const part of [chinese.locator("section.lab"), chinese.locator("step-why")])
    await expect(part).not.toContainText(/\b(because|reported|the|of)\b/, { useInnerText: true });
  await expect(lab.button("Step 1 of 5")).toHaveAttribute("aria-current", "step");
  await expect(lab.narration).toContainText("Broker 1, the leader");
});

test("rapid clicks in any order leave a consistent lab", async ({ lab }) => {
  await lab.open(LESSON);
  const ROUNDS = 150;
  await lab.element.evaluate(async (lab, rounds) => {
    const controls =
      ".transport button, [role=radio], [role=tab], .footer button:not(.playground), .record, .comparison button, .history button";
    for (let round = 0; round < rounds; round++) {
      const targets = lab.shadowRoot?.querySelectorAll(controls) ?? [];
      // A prime stride visits the controls out of order. Most clicks come before the previous one has been drawn.
      targets[(round * 7919) % targets.length]?.dispatchEvent(new MouseEvent("click", { bubbles: true }));
      if (round % 3 === 0) await new Promise((resolve) => setTimeout(resolve));
    }
    for (const index of [0, 2, 1, 0, 2]) lab.shadowRoot?.querySelectorAll<HTMLElement>("[role=radio]")[index]?.click();
  }, ROUNDS);
  await lab.ready();
  await lab.press("Escape");
  await lab.knob("1").click();
  await lab.expectStatus({ knobs: { acks: "1" } });
  await lab.goToEnd();
  await expect(lab.counter("lost")).toHaveText("3");
  await expect(lab.knob("1")).toBeChecked();
});

for (const [thread, rows] of [
  ["any", [/thread 1\s+A2\s*$/, /thread 2\s+A1\s*$/]],
  ["key", [/thread 1\s+A1\s*$/, /thread 2\s+B1\s*$/]],
] as const)
  test(`a consumer's card shows what its worker threads have: ${thread}`, async ({ lab }) => {
    await lab.open("worker-threads", `knobs="thread=${thread}" step="2"`);
    await expect(lab.element.locator(".list.thread")).toContainText(rows);
  });
