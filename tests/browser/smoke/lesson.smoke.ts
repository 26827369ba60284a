// The landing page and one lesson in Firefox and WebKitGTK. Each test leaves a screenshot in target/playwright-smoke.
import { mkdirSync, writeFileSync } from "node:fs";
import { expect, test } from "@playwright/test";

import { layoutFaults, type LayoutRules } from "../layout.js";
import { firefox, webKit, type Browser } from "./browsers.js";

const LAB = `document.querySelector("step-index")?.shadowRoot?.querySelector("step-lab")`;
const RULES: LayoutRules = { heightMax: 680, fits: true, marksVisible: true };

const inLab = (selector: string): string => `${LAB}?.shadowRoot?.querySelector(${JSON.stringify(selector)})`;

async function click(browser: Browser, selector: string): Promise<void> {
  await browser.evaluate(`${inLab(selector)}.scrollIntoView({ block: "nearest", behavior: "instant" })`);
  const box = (await browser.evaluate(`${inLab(selector)}.getBoundingClientRect().toJSON()`)) as DOMRect;
  await browser.click(Math.round(box.x + box.width / 2), Math.round(box.y + box.height / 2));
}

async function expectText(browser: Browser, selector: string, text: string): Promise<void> {
  await expect.poll(() => browser.evaluate(`${inLab(selector)}?.textContent ?? ""`)).toContain(text);
}

for (const [name, start] of Object.entries({ Firefox: firefox, WebKitGTK: webKit }))
  test(`a lesson works in ${name}`, async ({ baseURL }, { outputDir }) => {
    mkdirSync(`${outputDir}/home`, { recursive: true });
    const browser = await start(`${outputDir}/home`);
    const style = (selector: string, property: string): Promise<unknown> =>
      browser.evaluate(`getComputedStyle(${inLab(selector)}).${property}`);
    try {
      await test.step("the landing page loads", async () => {
        await browser.open(`${baseURL}/`);
        await expectText(browser, ".cluster", "Broker 1");
        const list = `document.querySelector("step-index").shadowRoot.querySelector("step-catalog")?.shadowRoot.textContent`;
        await expect.poll(() => browser.evaluate(list)).toContain("acks and leader failover");
      });

      await test.step("every step is reached and fits", async () => {
        await browser.open(`${baseURL}/?experiment=acks-and-failover&lang=en`);
        for (const step of [1, 2, 3, 4, 5]) {
          await click(browser, ".next");
          await expectText(browser, "[aria-current=step]", String(step));
          await expect.poll(() => browser.evaluate(`${inLab(".traffic")} === null`)).toBe(true);
          await expect.poll(() => browser.evaluate(`(${layoutFaults})(${LAB}, ${JSON.stringify(RULES)})`)).toEqual([]);
        }
        await expectText(browser, ".narration", "d, e and f were acknowledged, but are lost");
      });

      await test.step("colours resolve", async () => {
        for (const [theme, background, lost] of [
          ["dark", "rgb(23, 27, 34)", "rgb(255, 141, 159)"],
          ["light", "rgb(255, 255, 255)", "rgb(185, 28, 58)"],
        ]) {
          await browser.evaluate(`${LAB}.setAttribute("theme", "${theme}")`);
          await expect.poll(() => style(".lab", "backgroundColor")).toBe(background);
          await expect.poll(() => style(".cell.lost rect", "stroke")).toBe(lost);
        }
      });

      await test.step("a knob changes the result", async () => {
        await click(browser, "[role=radio]:last-child");
        await expectText(browser, ".comparison", "lost 3 → 0");
        await expectText(browser, ".narration", "Nothing is lost");
      });

      await test.step("the lesson is exported", async () => {
        // Keeps each file in the page, and shows it for the screenshot.
        await browser.evaluate(`void (HTMLAnchorElement.prototype.click = function () {
          const image = Object.assign(new Image(500), { src: this.href, alt: this.download });
          document.body.prepend(image);
        })`);
        await click(browser, ".checks + .link");
        for (const format of ["png", "gif"]) {
          const buttons = `${inLab("step-share")}?.shadowRoot?.querySelectorAll("[aria-disabled=false]") ?? []`;
          const button = `[...${buttons}].find((button) => button.innerText === "${format.toUpperCase()}")`;
          await expect.poll(() => browser.evaluate(`${button} !== undefined`)).toBe(true);
          await browser.evaluate(`${button}.click()`);
          const width = `document.querySelector('img[alt="acks-and-failover.${format}"]')?.naturalWidth ?? 0`;
          await expect.poll(() => browser.evaluate(width), { timeout: 120_000 }).toBeGreaterThanOrEqual(720);
        }
        await browser.evaluate("scrollTo(0, 0)");
      });
    } finally {
      await browser
        .screenshot()
        .then((png) => writeFileSync(`${outputDir}/screenshot.png`, png))
        .finally(() => browser.close());
    }
  });
