// The playground's frame: its panel folds and resizes, and its main button is in view with what that changes.
// `EXPERIMENTS=outbox,playground` selects the exercises, challenges and scenarios, or `all`.
import { readFileSync } from "node:fs";
import type { Locator } from "@playwright/test";

import type { Catalog } from "../../www/src/catalog/catalog.js";
import { COLUMN, axeViolations, expect, test, type Lab } from "./lab.js";
import { contentFaults } from "./picture.js";

const PLAYGROUND = 'mode="playground"';
const SCREENS = {
  laptop: { width: 1366, height: 650 },
  column: { width: COLUMN.width, height: 650 },
  phone: { width: 390, height: 664 },
};
const WORDS = {
  en: { check: "Check", cluster: "Cluster" },
  zh: { check: "检查", cluster: "集群" },
};
const HOST_HEADER_PX = 64;
const PICTURE_HEIGHT_MIN = 200;
/** Edges lie on fractions of a pixel. */
const WHOLE = { ratio: 0.99 };

const index = new URL("../../www/public/experiments/index.json", import.meta.url);
const { experiments } = JSON.parse(readFileSync(index, "utf8")) as Catalog;
/** The default scenario, a challenge with a deadline, and an exercise with a long task and a database. */
const SAMPLE = ["playground", "challenge-7-exactly-once", "outbox"];
const selection = process.env["EXPERIMENTS"];
const selected = experiments
  .filter(({ name, isExercise }) => isExercise || /^(playground|challenge-)/.test(name))
  .filter(({ name }) => selection === "all" || (selection?.split(",") ?? SAMPLE).includes(name));

test.use({ viewport: SCREENS.laptop, contextOptions: { reducedMotion: "reduce" } });

const boxOf = (part: Locator): Promise<DOMRect> =>
  part.evaluate((of) => of.getBoundingClientRect().toJSON() as DOMRect);

async function wholeSeconds({ element }: Lab): Promise<number> {
  const time = await element.locator(".clock time").innerText();
  return time.endsWith(" ms") ? 0 : Number.parseInt(time);
}

async function expectPlayWithPicture({ element }: Lab): Promise<void> {
  for (const part of [".clock .toggle", "#picture", ".card.broker h3"])
    await expect(element.locator(part).first()).toBeInViewport(WHOLE);
  expect((await boxOf(element.locator("#picture"))).height).toBeGreaterThanOrEqual(PICTURE_HEIGHT_MIN);
  // Not every picture has these: Send or Begin, a log, and a database.
  for (const part of [":is(.quick-send, .transaction-commands) button", ".brokers .cell", ".card.database"])
    for (const first of await element.locator(part).first().all()) await expect(first).toBeInViewport(WHOLE);
}

async function expectCheckWithVerdict(lab: Lab, check: Locator): Promise<void> {
  // A click would scroll to the button.
  await expect(check).toBeInViewport(WHOLE);
  await expect(lab.element.locator(".task")).toBeInViewport(WHOLE);
  await check.click();
  for (const part of [".verdict.failed b", ".faults"])
    await expect(lab.element.locator(part).first()).toBeInViewport(WHOLE);
  await expect(check).toBeInViewport(WHOLE);

  // The editor scrolls to the line that the verdict's button names.
  const buttons = await lab.element.locator(".verdict.failed button").allInnerTexts();
  const [, line = "1"] = /(?:line|第) (\d+)/.exec(buttons.join("\n")) ?? [];
  await expect(lab.element.locator(".cm-line").nth(Number(line) - 1)).toBeInViewport(WHOLE);
}

for (const [row, { name, isExercise }] of selected.entries())
  for (const [column, [screen, viewport]] of Object.entries(SCREENS).entries()) {
    const pages = (["en", "zh"] as const).flatMap((lang) => ["site", "embedded"].map((where) => ({ lang, where })));
    // In the sample, the pages take turns.
    for (const { lang, where } of pages.filter((_, turn) => selection || turn === (row + column) % pages.length))
      test(`${name} shows its main button with what it changes: ${screen}, ${lang}, ${where}`, async ({
        lab,
        page,
      }) => {
        await page.setViewportSize(viewport);
        if (where === "site") await page.goto(`/?lang=${lang}&experiment=${name}`);
        else await lab.open(name, `${PLAYGROUND} lang="${lang}"`);
        const frame = lab.element.locator("step-playground section.lab");
        await expect(frame).toBeInViewport(WHOLE);
        expect((await boxOf(frame)).height).toBeLessThanOrEqual(viewport.height - HOST_HEADER_PX);
        expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(viewport.width);
        if (isExercise) {
          await expectCheckWithVerdict(lab, lab.button(WORDS[lang].check));
          if (screen === "phone") await lab.button(WORDS[lang].cluster).click();
        }
        // Records and a database's rows take time to arrive.
        const start = await wholeSeconds(lab);
        await lab.button("+10 s").click();
        await expect.poll(() => wholeSeconds(lab)).toBeGreaterThanOrEqual(start + 10);
        await expectPlayWithPicture(lab);
        expect(await frame.evaluate(contentFaults)).toEqual([]);
      });
  }

test("the logs have the room until a tab opens the panel, which keeps its text when folded", async ({ lab, page }) => {
  await page.goto("/?lang=en&experiment=playground");
  const brokers = lab.element.locator(".brokers");
  const entry = lab.element.locator(".entry textarea");
  const { width } = await boxOf(brokers);
  expect(width).toBeGreaterThanOrEqual(480);
  expect((await boxOf(lab.element.locator("#picture"))).height).toBeGreaterThanOrEqual(440);
  for (const tab of await lab.element.getByRole("tab").all()) await expect(tab).toBeInViewport(WHOLE);
  expect(await axeViolations(page, "step-index")).toEqual([]);

  await lab.tab("Console").click();
  await entry.fill("help");
  expect((await boxOf(brokers)).width).toBeLessThan(width);
  await lab.button("Fold the panel").click();
  await expect(entry).toBeHidden();
  expect((await boxOf(brokers)).width).toBe(width);
  await lab.button("Unfold the panel").click();
  await expect(entry).toHaveValue("help");
  await lab.button("Enlarge this panel").click();
  await expect(brokers).toBeHidden();
  await lab.button("Cluster").click();
  await expect(brokers).toBeVisible();
});

test("three brokers with two topics of three partitions fit, with their keys, and a fault is marked once", async ({
  lab,
  page,
}) => {
  await page.goto("/?lang=en&experiment=playground");
  for (const name of ["+ Partitions", "+ Topic"]) {
    await lab.button(name).click();
    await lab.popover.getByRole("spinbutton").first().fill("3");
    await lab.popover.locator(".primary").click();
    await lab.button("+10 s").click();
  }
  const picture = lab.element.locator(".cluster");
  await expect(picture.locator(".log, .tile")).toHaveCount(18);
  await expect.poll(() => picture.evaluate((of) => of.scrollHeight - of.clientHeight)).toBe(0);
  await expect(picture.locator(".cell.key-1 text")).toHaveText(["apple", "milk"]);
  await expect(picture.locator(".key.key-1 text")).toHaveText(["alice", "alice"]);
  await lab.button("Actions for Broker 2").click();
  await lab.popover.getByRole("button", { name: /^Isolate/ }).click();
  await expect(lab.element.locator(".activity")).toHaveText("Broker 2 was cut off from the network.");
  await lab.button("+10 s").click();
  await expect(picture.locator(".pill.bad")).toHaveText(["isolated"]);
  await expect(picture.locator(".card:has(.wire.broken) h3")).toHaveText(["Broker 2"]);
});

for (const screen of ["laptop", "phone"] as const)
  test(`on a ${screen}, a broker shows its countdown and its shutdown, and its logs stay`, async ({ lab, page }) => {
    await page.setViewportSize(SCREENS[screen]);
    await page.goto("/?lang=en&experiment=playground");
    const card = lab.element.locator(".card.broker").nth(1);
    const { height } = await boxOf(card.locator("header"));
    await lab.button("Actions for Broker 2").click();
    await lab.popover.getByRole("button", { name: /^Kill/ }).click();
    await expect(card.getByText(/^\d s until the election$/)).toBeInViewport(WHOLE);
    expect((await boxOf(card.locator("header"))).height).toBe(height);
    await lab.button("Actions for Broker 1").click();
    await lab.popover.getByRole("button", { name: /^Shut down/ }).click();
    await expect(lab.element.locator(".card.broker .pill.warn")).toHaveText(["shutting down"]);
  });

test("the reasons below a crowded picture take the height that it leaves blank", async ({ lab, page }) => {
  await page.goto("/?lang=en&experiment=playground");
  await lab.button("+10 s").click();
  await lab.button("+ Topic").click();
  await lab.popover.locator(".primary").click();
  await lab.button("+ Partitions").click();
  await lab.popover.locator(".primary").click();
  await lab.button("+10 s").click();

  const reasons = lab.element.locator(".readout .reasons");
  await expect(reasons).toContainText("metadata.max.age.ms");
  for (const part of [reasons, lab.element.locator(".cluster")])
    await expect.poll(() => part.evaluate((of) => of.scrollHeight - of.clientHeight)).toBe(0);
});

test("on a phone, the settings of each card show their button", async ({ lab, page }) => {
  await page.setViewportSize(SCREENS.phone);
  await page.goto("/?lang=en&experiment=challenge-7-exactly-once");
  const menus = lab.element.getByRole("button", { name: /^Actions for/ });
  await expect(menus.first()).toBeVisible();
  for (const menu of await menus.all()) {
    await menu.click();
    await lab.button("Settings…").click();
    await lab.popover.getByRole("button", { name: /^\+|=/ }).first().click();
    await expect(lab.popover.locator(".primary")).toBeInViewport(WHOLE);
    await page.keyboard.press("Escape");
  }
});

for (const { screen, side, grow, shrink, orientation } of [
  { screen: "laptop", side: "width", grow: "ArrowLeft", shrink: "ArrowRight", orientation: "vertical" },
  { screen: "phone", side: "height", grow: "ArrowUp", shrink: "ArrowDown", orientation: "horizontal" },
] as const)
  test(`on a ${screen}, the pointer and the keyboard resize the panel within its limits`, async ({ lab, page }) => {
    await page.setViewportSize(SCREENS[screen]);
    await lab.open("playground", PLAYGROUND);
    const separator = lab.element.getByRole("separator");
    const panel = lab.element.getByRole("tabpanel");
    const stage = await boxOf(lab.element.locator(".stage"));
    const expectShare = async (percent: number): Promise<void> => {
      await expect(separator).toHaveAttribute("aria-valuenow", String(percent));
      if (percent === 0) return expect(panel).toBeHidden();
      expect((await boxOf(lab.element.locator(".pane.panel")))[side] / stage[side]).toBeCloseTo(percent / 100);
    };
    await expect(separator).toHaveAttribute("aria-orientation", orientation);
    for (const [dragged, percent] of [
      [0.95, 75],
      [0.2, 25],
      [0.05, 0],
      [0.6, 60],
    ] as const) {
      await separator.hover();
      await page.mouse.down();
      await page.mouse.move(stage.right - dragged * stage.width, stage.bottom - dragged * stage.height, { steps: 3 });
      await page.mouse.up();
      await expectShare(percent);
    }
    for (const [key, percent] of [
      [grow, 65],
      ["Enter", 0],
      ["Enter", 65],
      [shrink, 60],
      ["End", 75],
      [grow, 75],
      ["Home", 25],
      [shrink, 25],
    ] as const) {
      await page.keyboard.press(key);
      await expectShare(percent);
    }
  });

for (const [experiment, buttons, tab] of [
  ["playground", [/^apple$/], "Console"],
  ["playground", ["Edit as file"], "Editor"],
  ["playground", ["+ Java program"], "Java"],
  ["playground", ["+ Broker", "+10 s", "Actions for Broker 4", "Move replicas here"], "Console"],
  ["challenge-1-lag", ["Show a solution"], "History"],
  ["lose-no-order", ["Fold the panel", "Solution"], "Java"],
] as const)
  test(`“${String(buttons.at(-1))}” unfolds the panel`, async ({ lab }) => {
    await lab.open(experiment, PLAYGROUND);
    for (const name of buttons) {
      if (name === buttons.at(-1)) await expect(lab.element.getByRole("tabpanel")).toBeHidden();
      await lab.element.getByRole("button", { name }).first().click();
    }
    await expect(lab.element.getByRole("tabpanel", { name: tab })).toBeVisible();
  });
