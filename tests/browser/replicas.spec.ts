// Three brokers side by side: what each has at an offset, what was promised, and where the promise broke.
import AxeBuilder from "@axe-core/playwright";
import type { Locator } from "@playwright/test";

import { Reader, expect, test } from "./reader.js";

const LOSS = "/?experiment=acks-1-loss";

test("a broken promise is named, leads to its event, and shows in one column what was told and what is there", async ({
  page,
}) => {
  const reader = await Reader.opens(page, LOSS, "acks-1-loss");
  const promises = reader.lab.locator("step-promises");
  await expect(promises.locator(".holds")).toHaveCount(3);
  await reader.runsToTheEnd();
  await expect(promises.locator(".broken")).toHaveCount(1);
  await promises.getByRole("button", { name: /acknowledged records? of orders-0 lost/ }).click();
  const logs = reader.lab.locator("step-replicas");
  const lost = logs.locator(".told .cell.lost");
  await expect(lost.first()).toBeVisible();
  await expect(logs.locator(".replica").nth(1).locator(".cell.committed").first()).toBeVisible();
  // Broker 1 has what the new leader does not.
  await expect(logs.locator(".replica").first().locator(".cell.diverging")).toHaveCount(await lost.count());
  const columns = async (cells: typeof lost): Promise<(number | undefined)[]> =>
    Promise.all((await cells.all()).map(async (cell) => (await cell.boundingBox())?.x));
  expect(await columns(lost)).toEqual(await columns(logs.locator(".replica").first().locator(".cell.diverging")));
  await lost.first().click();
  await expect(reader.lab.locator("step-why")).toContainText("became leader without it");
  await expect(reader.lab.locator("step-why")).toContainText("was killed");
});

test("elections and changes of the ISR stand above the scrubber, and each leads to its moment", async ({ page }) => {
  const reader = await Reader.opens(page, LOSS, "acks-1-loss");
  const decisions = reader.lab.getByRole("list", { name: "Elections and changes of the ISR" }).getByRole("button");
  const election = decisions.filter({ hasText: "2, 3" }).first();
  await expect(election.locator("b")).toHaveText("2");
  const at = Number(/(\d+\.\d+) s.*$/.exec((await election.getAttribute("title")) ?? "")?.[1]);
  await election.click();
  expect(Math.abs((await reader.us()) / 1e6 - at)).toBeLessThan(0.001);
  await expect(reader.lab.locator("step-replicas header")).toContainText(/broker [23] leads, epoch 1/);
});

test("a cell is filled once it is committed, outlined above the high watermark, and dashed where it is missing", async ({
  page,
}) => {
  const reader = await Reader.opens(page, "/?experiment=high-watermark", "high-watermark");
  const cells = (broker: number, look: string): Locator =>
    reader.lab
      .locator("step-replicas .replica")
      .nth(broker - 1)
      .locator(`.cell.${look}`);
  await reader.seek(1.3);
  await expect(cells(1, "above")).toHaveCount(2);
  await expect(cells(3, "missing")).toHaveCount(2);
  await expect(cells(3, "missing").first()).toHaveCSS("border-top-style", "dashed");
  const outlined = await cells(1, "above")
    .first()
    .evaluate((cell) => getComputedStyle(cell).backgroundColor);
  await reader.runsToTheEnd();
  for (const broker of [1, 2, 3]) await expect(cells(broker, "committed")).toHaveCount(3);
  await expect(cells(1, "committed").first()).not.toHaveCSS("background-color", outlined);
});

test("a partition says who is assigned, in sync, out of sync and eligible", async ({ page }) => {
  const reader = await Reader.opens(page, "/?experiment=leader-alone-lifts-hw", "leader-alone-lifts-hw");
  const decisions = reader.lab.getByRole("list", { name: "Elections and changes of the ISR" }).getByRole("button");
  await decisions.filter({ hasNotText: "," }).last().click();
  await expect(reader.lab.locator("step-replicas").last().locator(".sets > span")).toHaveText([
    "AR 1, 2, 3",
    "ISR 1",
    "OSR 2, 3",
    /^ELR [23]$/,
  ]);
});

test("a broker that stands still is paused, one that was killed is down", async ({ page }) => {
  const reader = await Reader.opens(page, LOSS, "acks-1-loss");
  const brokers = reader.lab.locator("step-replicas .replica .name i");
  await reader.seek(1);
  await expect(brokers).toHaveText(["leader", "paused", "paused"]);
  await reader.seek(2.5);
  await expect(brokers.first()).toHaveText("down");
});

test("brokers are told apart in the diagram, however little room there is", async ({ page }) => {
  const reader = await Reader.opens(page, "/?experiment=min-insync", "min-insync");
  const names = (): Promise<(string | undefined)[]> =>
    reader.lab
      .locator("step-diagram text.name")
      .evaluateAll((lanes) => lanes.slice(1, 4).map((lane) => lane.lastChild?.textContent?.trim()));
  for (const [width, brokers] of [
    [1280, ["broker 1", "broker 2", "broker 3"]],
    [360, ["1", "2", "3"]],
  ] as const) {
    await page.setViewportSize({ width, height: 800 });
    await expect.poll(names).toEqual(brokers);
  }
});

test("the keyboard moves among cells and through the offsets", async ({ page }) => {
  const reader = await Reader.opens(page, LOSS, "acks-1-loss");
  await reader.runsToTheEnd();
  const logs = reader.lab.locator("step-replicas");
  const first = logs.locator(".offsets span:not(:empty)").nth(1);
  const before = await first.innerText();
  await logs.getByRole("button", { name: "Earlier offsets" }).click();
  await expect(first).not.toHaveText(before);
  const cell = logs.locator(".replica .cell[data-at]").first();
  await cell.click();
  await cell.press("ArrowDown");
  await expect(logs.locator(".replica").nth(1).locator(".cell:focus")).toHaveCount(1);
});

for (const { address, scheme, width } of [
  { address: LOSS, scheme: "light", width: 1280 },
  { address: `${LOSS}&lang=zh`, scheme: "dark", width: 360 },
] as const)
  test(`for everybody: ${scheme}, ${width} px`, async ({ page }) => {
    test.slow();
    await page.setViewportSize({ width, height: 740 });
    await page.emulateMedia({ colorScheme: scheme });
    const reader = await Reader.opens(page, address, "acks-1-loss");
    await reader.seek(3);
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(width);
    const { violations } = await new AxeBuilder({ page }).analyze();
    expect(violations.map(({ id, nodes }) => `${id}: ${nodes[0]?.html ?? ""}`)).toEqual([]);
  });
