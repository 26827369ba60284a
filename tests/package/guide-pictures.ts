// Brings the page into the state that each picture of the manual shows, after the examples above that picture have run.
import { readdirSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Locator, Page } from "@playwright/test";

import { clusterMessages } from "../../www/src/messages/cluster.js";
import { javaMessages } from "../../www/src/messages/java.js";
import { labMessages } from "../../www/src/messages/lab.js";
import type { Language } from "../../www/src/messages/language.js";
import { proseMessages } from "../../www/src/messages/prose.js";
import { button } from "../support/button.ts";
import { expect } from "./fixtures.ts";
import { type Reader, write } from "./guide.ts";
import { bin, project, run } from "./project.ts";

interface Scene {
  page: Page;
  reader: Reader;
  language: Language;
}

const NARROW = { width: 820, height: 760 };
const WIDE = { width: 1040, height: 720 };
export const CHECK = { en: "Check", zh: "检查" };
const CELLS = ["unreplicated", "missing", "lost", "duplicate", "reordered", "written", "open", "aborted"] as const;
const STORED = { en: "stored, below the high watermark", zh: "已写入，在高水位之下" };

/** `query` has the lab's attributes. */
async function openLab({ page, reader, language }: Scene, query: string, size = NARROW): Promise<Locator> {
  await reader.run("npx steplog lab");
  await page.setViewportSize(size);
  await page.goto(new URL(`embed.html?${query}&lang=${language}`, reader.url).href);
  return page.locator("step-lab");
}

async function openChapter({ page, reader }: Scene, file: string): Promise<Locator> {
  await reader.run(`npx steplog lab ${file}`);
  await page.setViewportSize(NARROW);
  await page.goto(reader.url);
  return page.locator("main");
}

async function numberParts(lab: Locator, selectors: string[]): Promise<void> {
  for (const [index, selector] of selectors.entries())
    await lab
      .locator(selector)
      .first()
      .evaluate((part, number) => {
        const { right, top } = part.getBoundingClientRect();
        const badge = Object.assign(document.createElement("b"), { textContent: String(number) });
        badge.style.cssText = `position: fixed; z-index: 9; left: ${Math.min(right - 4, innerWidth - 26)}px; top: ${top - 8}px; width: 22px;
          border-radius: 11px; background: #111; color: #fff; font: bold 14px/22px sans-serif; text-align: center`;
        document.body.append(badge);
      }, index + 1);
}

/** The lesson of each animation, by the animation's name. */
const ANIMATIONS: Record<string, string> = { lesson: "acks-and-failover", "power-loss": "unflushed-leader" };

export async function exportAnimation(file: string): Promise<void> {
  const lesson = ANIMATIONS[basename(file, ".gif")];
  if (!lesson) throw new Error(`guide-pictures.ts does not say what ${file} shows`);

  const language = basename(dirname(file)) === "zh" ? "zh" : "en";
  await run(project, "node", bin, "export", lesson, "--lang", language, "-o", file);
}

/** By the picture's name. Each resolves to the element that the picture shows. */
export const PICTURES: Record<string, (scene: Scene) => Promise<Locator>> = {
  async cluster(scene) {
    const lab = await openLab(scene, "experiment=acks-and-failover&step=3", { ...NARROW, height: 620 });
    await expect(lab.locator(".cluster:not([aria-busy]) .brokers .cell").first()).toBeVisible();
    await numberParts(lab, [
      ".knob",
      ".card.client",
      ".brokers .card",
      ".counters p:last-of-type",
      ".narration",
      ".primary",
    ]);
    return lab;
  },

  /** No lesson has all kinds of cell, so they are put into a lesson's own legend. */
  async cells(scene) {
    const lab = await openLab(scene, "experiment=acks-and-failover&step=3");
    const { marks } = clusterMessages[scene.language];
    const legend = lab.locator(".cluster:not([aria-busy]) .legend");
    const entries = [["", STORED[scene.language]], ...CELLS.map((state) => [state, marks[state]])];
    await legend.evaluate((element, entries) => {
      const copy = Object.assign(element.cloneNode() as HTMLElement, { id: "cells" });
      copy.innerHTML = entries.map(([state, text]) => `<span><i class="chip ${state}"></i>${text}</span>`).join("");
      copy.style.cssText = `position: fixed; z-index: 9; inset: 0 auto auto 0; height: auto; zoom: 1.25; padding: 12px;
        display: grid; grid-template-columns: repeat(3, auto); gap: 10px 20px; justify-items: start; background: #fff`;
      element.after(copy);
    }, entries);
    return lab.locator("#cells");
  },

  async files(scene) {
    const lab = await openLab(scene, "experiment=segment-roll&step=last&view=files", { ...NARROW, height: 620 });
    await expect(lab.locator("step-files")).toContainText(".log");
    return lab;
  },

  async playground(scene) {
    const lab = await openLab(scene, "mode=playground", WIDE);
    await expect(lab.locator("step-playground .brokers .cell").first()).toBeVisible();
    await expect(lab.locator(".card.client").last()).toContainText(/apple|bread|milk|tea/);
    return lab;
  },

  async stepping(scene) {
    const { page, reader, language } = scene;
    const listing = `var record = new ProducerRecord<String, String>("orders", "tea");
var metadata = producer.send(record).get();
System.out.println(metadata.offset());`;
    const title = { en: "Sending", zh: "发送一条消息" }[language];
    write(reader.directory, { kind: "save", file: "send.md", text: `# ${title}\n\n\`\`\`java\n${listing}\n\`\`\`\n` });
    const chapter = await openChapter(scene, `send.md --lang ${language}`);
    const text = javaMessages[language];
    await button(page, text.stepThrough).click();
    for (let line = 1; line < 3; line++) await button(page, text.step).click();
    await expect(page.locator("step-java")).toContainText("orders-0@0");
    await expect(page.locator("step-stage .brokers .cell")).toHaveText("tea");
    return chapter;
  },

  async exercise(scene) {
    const lab = await openLab(scene, "experiment=lose-no-order", WIDE);
    await button(lab, CHECK[scene.language]).click();
    await expect(lab.locator(".verdict.failed")).toContainText("order-2");
    return lab;
  },

  async chapter({ page, reader, language }) {
    await page.setViewportSize(NARROW);
    await page.goto(reader.url);
    for (const [index, output] of ["Created topic orders.", "orders-0@2"].entries()) {
      const block = page.locator("step-command").nth(index);
      await button(block, proseMessages[language].run).click();
      await expect(block.locator(".stdout").last()).toHaveText(output);
    }
    await expect(page.locator("step-stage .brokers .cell")).toHaveText(["tea", "milk", "jam"]);
    return page.locator("main");
  },

  async failover(scene) {
    const { language } = scene;
    const blocks = (await openChapter(scene, `failover.md --lang ${language}`)).locator("step-command");
    for (const [index, output] of ["Created topic orders.", "orders-0@2", "Leader: 2"].entries()) {
      const block = blocks.nth(index);
      await button(block, proseMessages[language].run).click();
      await expect(block.getByRole("log")).toContainText(output);
    }
    await expect(blocks.last().locator("step-stage .brokers .card")).toHaveCount(3);
    return blocks.last();
  },

  async embedded(scene) {
    const chapter = await openChapter(scene, "acks.md");
    await chapter.locator("step-link").first().click();
    await expect(chapter.locator("step-lab .lost").first()).toBeVisible();
    return chapter;
  },

  async lesson({ page, reader, language }) {
    await page.setViewportSize({ ...NARROW, height: 680 });
    await page.goto(reader.url);
    const lab = page.locator("step-lab");
    await expect(button(lab, labMessages[language].moreSettings)).toBeVisible();
    await lab.locator("section.lab").press("End");
    await expect(lab.locator(".narration")).toContainText("3");
    return lab;
  },

  async live({ page, reader }) {
    await page.setViewportSize(WIDE);
    await page.goto(reader.url);
    await button(page, "Fail a request…").click();
    await button(page, "Inject").click();
    await expect(page.locator(".fault")).toContainText("0 hits");
    await reader.run("echo tea | kcat -P -E -b 127.0.0.1:9092 -t orders");
    await page.getByRole("tab", { name: "Findings (1)" }).click();
    await expect(page.locator('.finding[data-kind="duplicate"]')).toBeVisible();
    return page.locator("step-live");
  },

  async sweep({ page, reader }) {
    const reports = join(reader.directory, "steplog-sweep");
    const report = readdirSync(reports).find((file) => /^crash-after.*\.html$/.test(file)) ?? "";
    await page.setViewportSize(WIDE);
    await page.goto(pathToFileURL(join(reports, report)).href);
    await expect(page.locator("step-live")).toContainText("was billed 0 times");
    await expect(page.locator("step-live .cluster .cell").first()).toBeVisible();
    return page.locator("step-live");
  },
};
