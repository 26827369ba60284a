// The first half hour, and how a lesson ends.
import type { Page } from "@playwright/test";

import type { Catalog } from "../../www/src/catalog/catalog.js";
import { expect, test } from "./lab.js";

const TERMS = [
  ...["rebalanc", "\\blag\\b", "leader", "in.sync", "high watermark", "ISR", "ELR", "eligible"],
  ...["epoch", "generation", "transaction", "marker", "last stable offset", "Ongoing", "CompleteCommit"],
].map((term) => new RegExp(term, "i"));

const routeOf = async ({ request }: Page): Promise<string[]> =>
  ((await (await request.get("/experiments/index.json")).json()) as Catalog).route;

test.beforeEach(({ page }) => page.emulateMedia({ reducedMotion: "reduce" }));

test("no step of the route draws a term that the captions have not used yet", async ({ lab, page }) => {
  test.slow();
  let captions = "";
  const early: string[] = [];
  for (const name of await routeOf(page)) {
    await lab.open(name);
    captions += await lab.narration.innerText();
    for (const [index, dot] of (await lab.element.locator(".stepper button").all()).entries()) {
      await dot.click();
      await lab.expectStatus({ step: index + 1 });
      captions += await lab.narration.innerText();
      const picture = await lab.element.locator(".cluster").innerText();
      for (const term of TERMS)
        if (term.test(picture) && !term.test(captions)) early.push(`${name}, step ${index + 1}: ${term.source}`);
    }
  }
  expect(early).toEqual([]);
});

test("the book numbers the route's lessons as the landing page does", async ({ page }) => {
  for (const [index, name] of (await routeOf(page)).entries()) {
    const text = await (await page.request.get(`/book/en/experiments/${name}.html`)).text();
    expect(/Lesson (\d+) of/.exec(text)?.[1], name).toBe(String(index + 1));
  }
});

test("Enter leads through the last lesson and its knob to a recap with a challenge", async ({ lab, page }) => {
  const route = await routeOf(page);
  await page.goto(`/?experiment=${route.at(-1)}`);
  await lab.next.focus();
  const steps = await lab.element.locator(".stepper li").count();
  for (let press = 0; press < 2 * steps; press++) {
    await expect(lab.next).toBeFocused();
    await page.keyboard.press("Enter");
    await expect(lab.element.locator(".stepper .reached")).toHaveCount((press % steps) + 1);
  }
  await expect(lab.button("Recap and challenge")).toBeFocused();
  await page.keyboard.press("ArrowLeft");
  await expect(lab.next).toBeFocused();
  await page.keyboard.press("ArrowRight");
  await lab.button("Recap and challenge").press("Enter");
  await expect(page.locator(".recap li")).toHaveCount(route.length);
  await expect(page.locator(".recap li").first()).toBeInViewport();
  await page.locator(".recap .challenge").click();
  await expect(lab.element).toHaveAttribute("experiment", "challenge-5-rolling-restart");
});

test("the main button applies the fix that the caption recommends, and does not become Restart", async ({ lab }) => {
  await lab.open("worker-threads", 'step="last"');
  await expect(lab.narration).toContainText("Try committing when the work is finished");
  await expect(lab.next).toContainText("when finished");
  await lab.next.click();
  await lab.expectStatus({ knobs: { commit: "finished" } });
  await lab.press("End");
  await expect(lab.next).toHaveText("End of lesson");
});
