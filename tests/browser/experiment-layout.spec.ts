// Experiments in a 720 px column in English and on a phone in Chinese. `EXPERIMENTS=hello,acks-0` selects them, or `all`.
import { readFileSync } from "node:fs";

import type { Catalog } from "../../www/src/catalog/catalog.js";
import { COLUMN, PHONE, axeViolations, expect, moveBy, test, type Lab } from "./lab.js";
import { layoutFaults, type LayoutRules } from "./layout.js";

/** Loading a page costs more than loading an experiment, so a test opens this many in one page. */
const BATCH = 10;
const SCREENS = [
  { viewport: COLUMN, lang: "en", heightMax: 680, lessonsFit: true },
  { viewport: PHONE, lang: "zh", heightMax: 760, lessonsFit: false },
];

const index = new URL("../../www/public/experiments/index.json", import.meta.url);
const catalog = JSON.parse(readFileSync(index, "utf8")) as Catalog;
/** The empty playground has no events to move through, and an exercise always opens as a playground. */
const all = catalog.experiments.flatMap(({ name, isExercise }) =>
  isExercise || name === "playground-single" ? [] : name,
);
/** These have a fault, transactions and the largest cluster. */
const SAMPLE = ["acks-and-failover", "exactly-once", "playground-large"];
const selection = process.env["EXPERIMENTS"];
const names = selection === "all" ? all : (selection?.split(",") ?? SAMPLE);
const lessons = catalog.groups.flatMap((group) => group.lessons);

async function showView(lab: Lab, view: string): Promise<void> {
  await lab.element.evaluate((lab, view) => lab.setAttribute("view", view), view);
}

/** Visits one experiment and returns its faults. */
async function visit(lab: Lab, name: string, screen: (typeof SCREENS)[number]): Promise<string[]> {
  const { element, page } = lab;
  const isListed = lessons.includes(name);
  const anyView: LayoutRules = { heightMax: screen.heightMax, fits: false, marksVisible: false };
  const ownView: LayoutRules = { ...anyView, fits: isListed && screen.lessonsFit, marksVisible: isListed };
  const faults: string[] = [];
  const report = (where: string, found: string[]): number =>
    faults.push(...found.map((fault) => `${name}, ${where}: ${fault}`));
  const check = async (where: string): Promise<void> => {
    // Views other than the cluster load on demand, and the cluster stands in for those that wait for the engine.
    await expect(element.locator(".engine-status")).toHaveCount(0);
    await expect(element.locator("section.lab :not(:defined)")).toHaveCount(0);
    report(where, await element.evaluate(layoutFaults, ownView));
    if ((await element.locator(".cluster").count()) > 0) return;
    await showView(lab, "cluster");
    report(`${where}, cluster`, await element.evaluate(layoutFaults, anyView));
    await showView(lab, "");
  };

  // axe is slow, so each experiment gets one combination of theme and screen.
  const turn = all.indexOf(name);
  const theme = turn % 2 === 0 ? "light" : "dark";
  const runsAxe = SCREENS[Math.floor(turn / 2) % SCREENS.length] === screen;

  const { stepCount, step: first } = await moveBy(element, { experiment: name, step: "", view: "", theme });
  expect(first, name).toBe(stepCount > 0 ? 1 : undefined);
  if (isListed) expect(stepCount, name).toBeGreaterThan(0);
  await check("opening");
  if (stepCount > 0) {
    // The status names step 1 already, so there is no event to wait for.
    await element.evaluate((lab) => lab.setAttribute("step", "1"));
    await expect(element.locator('.stepper [aria-current="step"]')).toHaveText("1");
    await check("step 1");
  }
  for (let step = 2; step <= stepCount; step++) {
    expect(await moveBy(element, { step: String(step) }), name).toMatchObject({ step });
    await check(`step ${step}`);
  }
  if (stepCount === 0) {
    expect(await moveBy(element, { step: "last" }), name).toMatchObject({ atEnd: true });
    await check("end");
  }
  if (runsAxe) report(`axe, ${theme}`, await axeViolations(page, "step-lab"));

  await showView(lab, "sequence");
  await element.locator("step-sequence .scroller svg").waitFor();
  report("sequence", await element.evaluate(layoutFaults, anyView));
  await showView(lab, "");

  // An experiment in which no time passes has no middle.
  if (stepCount === 0 && (await lab.status()).us > 0) {
    const slider = element.getByRole("slider");
    await slider.fill(String(Math.floor(Number(await slider.getAttribute("max")) / 2)));
    await lab.expectStatus({ atEnd: false });
    await check("middle");
  }
  if (screen.lang === "en") report("facts", await failedFacts(lab));
  return faults;
}

async function failedFacts(lab: Lab): Promise<string[]> {
  await lab.goToEnd();
  await lab.element.locator(".footer .checks").dispatchEvent("click");
  const checks = lab.element.locator("step-checks");
  await checks.locator("h3").waitFor();
  const failed = await checks.locator("li:has(.fails), h4:text('Programs that failed') + ul li").allInnerTexts();
  const [listed, held] = await Promise.all([checks.locator(".claim").count(), checks.locator(".holds").count()]);
  return listed > 0 && held === 0 ? [...failed, "no fact is judged"] : failed;
}

test("the layout check finds each kind of fault", async ({ lab }) => {
  const rules: LayoutRules = { heightMax: 680, fits: true, marksVisible: true };
  await lab.open("acks-and-failover", 'step="last"');
  for (const [part, property, value, fault] of [
    ["section.lab", "height", "700px", "the lab is 700 px tall"],
    ["section.lab", "height", "350px", "px too tall"],
    ["section.lab", "height", "290px", "marked records are out of view"],
    ["time", "translate", "100px", "sticks out sideways"],
    [".ruler", "translate", "0 20px", '"0" overlaps "a"'],
    ["step-sequence .frame text >> nth=-1", "font-size", "90px", "overlaps"],
  ] as const) {
    if (part.startsWith("step-sequence")) await showView(lab, "sequence");
    const target = lab.element.locator(part).first();
    // A view that is still being drawn may replace the element.
    await expect(async () => {
      await target.evaluate(({ style }, [property, value]) => style.setProperty(property, value), [
        property,
        value,
      ] as const);
      expect((await lab.element.evaluate(layoutFaults, rules)).join("\n")).toContain(fault);
    }).toPass();
    await target.evaluate(({ style }, property) => style.removeProperty(property), property);
  }
});

for (const screen of SCREENS)
  test.describe(`${screen.viewport === PHONE ? "phone" : "column"}, ${screen.lang}`, () => {
    test.use({ viewport: screen.viewport, reducedMotion: "reduce" });
    for (let start = 0; start < names.length; start += BATCH) {
      const batch = names.slice(start, start + BATCH);
      test(`${batch[0]} to ${batch.at(-1)}`, async ({ lab }) => {
        test.slow();
        // Not the first of the batch, because setting an attribute to its current value loads nothing.
        await lab.open(batch[0] === "hello" ? "acks-1" : "hello", `lang="${screen.lang}"`);
        for (const name of batch)
          await test.step(name, async () => expect.soft(await visit(lab, name, screen)).toEqual([]));
      });
    }
  });
