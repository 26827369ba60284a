// The rules of picture.ts at every step of a lesson, and again with the knob that it suggests.
// `EXPERIMENTS=long-poll,hot-key` selects the lessons, or `all`. Either also adds each screen's other language.
import { readFileSync } from "node:fs";

import type { Catalog } from "../../www/src/catalog/catalog.js";
import { COLUMN, expect, moveBy, test, type Lab } from "./lab.js";
import { cardPlaces, contentFaults, viewFaults } from "./picture.js";

/** On a laptop, the site has a list of lessons beside the lab. */
const SCREENS = [
  { name: "laptop", viewport: { width: 1366, height: 650 }, width: 846, langs: ["zh", "en"] },
  { name: "column", viewport: { ...COLUMN, height: 650 }, width: 720, langs: ["en", "zh"] },
  { name: "phone", viewport: { width: 390, height: 664 }, width: 366, langs: ["en", "zh"] },
];
const SAMPLE = ["add-partitions", "at-least-once", "consumer-lag", "database-writes", "min-insync-replicas"];

const index = new URL("../../www/public/experiments/index.json", import.meta.url);
const lessons = (JSON.parse(readFileSync(index, "utf8")) as Catalog).groups.flatMap((group) => group.lessons);
const selection = process.env["EXPERIMENTS"];
const names = selection === "all" ? lessons : (selection?.split(",") ?? SAMPLE);

test.use({ reducedMotion: "reduce" });

/** From the lab's position, through all steps. */
async function faultsOfSteps(lab: Lab, name: string): Promise<string[]> {
  const frame = lab.element.locator(".lab");
  const faults = new Array<string>();
  const places = new Map<string, string>();
  const steps = await frame.locator(".stepper button").all();
  expect(steps.length, name).toBeGreaterThan(0);
  for (const [number, step] of [undefined, ...steps].entries()) {
    await step?.dispatchEvent("click");
    if (step) await expect(step).toHaveAttribute("aria-current", "step");
    await expect(frame.locator(".engine-status, .cluster[aria-busy]")).toHaveCount(0);
    const found = [...(await frame.evaluate(contentFaults)), ...(await frame.evaluate(viewFaults))];
    for (const [card, place] of Object.entries(await frame.evaluate(cardPlaces))) {
      const before = places.get(card) ?? place.join();
      if (before !== place.join()) found.push(`${card} moves from ${before} to ${place.join()}`);
      places.set(card, place.join());
    }
    faults.push(...found.map((fault) => `${name}, step ${number}: ${fault}`));
  }
  return faults;
}

for (const { name: screen, viewport, width, langs } of SCREENS)
  for (const lang of selection ? langs : langs.slice(0, 1))
    test(`lessons follow the picture's rules: ${screen}, ${lang}`, async ({ lab, page }) => {
      test.setTimeout(30_000 + names.length * 10_000);
      await page.setViewportSize(viewport);
      await lab.open("hello", `lang="${lang}"`);
      await lab.element.evaluate(({ style }, width) => (style.width = `${width}px`), width);
      const faults: string[] = [];
      for (const name of names) {
        await moveBy(lab.element, { experiment: name });
        faults.push(...(await faultsOfSteps(lab, name)));
        await lab.element.locator(".onward").dispatchEvent("click");
        await lab.element.locator(".comparison").waitFor();
        faults.push(...(await faultsOfSteps(lab, `${name} with its suggestion`)));
      }
      expect(faults).toEqual([]);
    });

test("the rules find each kind of fault", async ({ lab }) => {
  await lab.open("at-least-once", 'step="3"');
  const frame = lab.element.locator(".lab");
  for (const [part, property, value, fault] of [
    ["rect.backlog", "display", "none", "the lag is 2, but 0 are shaded"],
    [".excerpt .now", "height", "9px", "commitSync"],
    [".processed .chip", "max-width", "9px", '"v0" is shortened'],
    [".flow", "height", "900px", "of the picture are out of view"],
    [".next", "translate", "0 300px", "below the window"],
  ] as const) {
    await frame
      .locator(part)
      .first()
      .evaluate(({ style }, set) => Object.assign(style, set), { [property]: value, minWidth: 0 });
    expect([await frame.evaluate(contentFaults), await frame.evaluate(viewFaults)].join()).toContain(fault);
  }
  await frame
    .locator(".processed .chip")
    .first()
    .evaluate((chip) => chip.remove());
  expect(await frame.evaluate(contentFaults)).toContain('"processed" is 3, but 2 are drawn');

  await lab.open("zombie-fencing");
  await lab.element.evaluate(({ shadowRoot }) =>
    shadowRoot?.adoptedStyleSheets[0]?.insertRule("[data-part] { min-height: 0 !important }"),
  );
  expect((await faultsOfSteps(lab, "")).join()).toContain("Shop 2 moves");
});
