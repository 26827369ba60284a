// The examples of the manual and the README print what they say, and lead to the states that their pictures show.
// `npm run manual` writes the outputs that differ into the manual, and takes the pictures again.
import { appendFileSync, cpSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Page } from "@playwright/test";

import { root } from "../../www/scripts/root.mjs";
import type { Language } from "../../www/src/messages/language.js";
import { proseMessages } from "../../www/src/messages/prose.js";
import { button } from "../support/button.ts";
import { LESSON } from "../support/doc-examples.ts";
import { isWindows } from "../support/platform.mjs";
import { SAVE_DATA } from "../support/save-data.ts";
import { expect, test } from "./fixtures.ts";
import { CHECK, PICTURES, exportAnimation } from "./guide-pictures.ts";
import { Reader, hasFileSize, shows, stepsOf, write } from "./guide.ts";
import { filesBelow } from "./links.ts";

/** A chapter's text gets a margin, and the page's header must not cover it. */
const SCREENSHOT = {
  quality: 80,
  animations: "disabled",
  style: "main { padding: 1px 16px 16px } body > header { position: static !important }",
} as const;

const fileUrl = ({ directory }: Reader, file: string): string => pathToFileURL(join(directory, file)).href;

/** What a page says about the result of its last example. */
const RESULTS: Record<string, (page: Page, reader: Reader, language: Language) => Promise<void>> = {
  async "embed/tutorial.md"(page, reader, language) {
    await expect(page.locator("step-command")).toHaveCount(3);
    appendFileSync(join(reader.directory, "chapter.md"), "\n### Added\n");
    await expect(page.getByRole("heading", { name: "Added" })).toBeVisible();

    // In two columns, the lab beside a listing shows its run.
    await page.setViewportSize({ width: 1280, height: 900 });
    await page.goto(fileUrl(reader, "chapter.html"));
    const listing = page.locator("step-command[as]");
    await button(listing, proseMessages[language].run).click();
    await expect(listing.locator(".stdout")).toHaveCount(3);
    await expect(page.locator("#loss step-stage")).toBeVisible();
  },

  async "embed/exercises.md"(page, reader, language) {
    await page.goto(fileUrl(reader, "shipping.html"));
    await button(page, CHECK[language]).click();
    await expect(page.locator(".verdict.failed")).toContainText(/order-0 (was never shipped|一直没有发货)/);
  },

  async "embed/writing-lessons.md"(page, reader, language) {
    const site = join(reader.directory, "public");
    cpSync(join(reader.directory, "node_modules/steplog/dist/site"), join(site, "steplog"), { recursive: true });
    for (const file of ["mine.toml", "mine.storyboard"]) cpSync(join(reader.directory, file), join(site, file));
    const html = `<!doctype html><html lang="${language}"><meta charset="utf-8">
      <script type="module" src="steplog/step-lab.js"></script>
      <step-lab src="mine.toml" storyboard="mine.storyboard"></step-lab>
      <step-link knobs="acks=all" step="last">acks=all</step-link>`;
    writeFileSync(join(site, "index.html"), html);
    await page.goto("about:blank");
    await reader.run("npx steplog lab --site public");

    await page.addInitScript(SAVE_DATA);
    const requests: string[] = [];
    page.on("request", (request) => requests.push(request.url()));
    await page.goto(reader.url);
    await page.locator("step-link").click();
    await expect(page.locator(".narration")).toContainText("ISR");
    await expect(page.locator(".counters p")).toHaveCount(2);
    expect(requests.filter((request) => request.endsWith(".wasm"))).toEqual([]);

    // A storyboard of an earlier text is not shown.
    writeFileSync(join(site, "mine.toml"), LESSON.replaceAll('"Producer"', '"Shipping"'));
    await page.reload();
    await expect(page.locator(".card.client")).toContainText("Shipping");
  },
};

test.use({ deviceScaleFactor: 2 });

const manual = filesBelow(join(root, "docs")).filter((file) => file.endsWith(".md"));
const firstChapters = ["book/en/src/first-steps.md", "book/zh/src/first-steps.md"];

for (const file of ["README.md", "README.zh.md", ...firstChapters, ...manual.map((file) => `docs/${file}`)]) {
  const steps = stepsOf(file);
  if (steps.every(({ kind }) => kind === "save")) continue;
  const language = /\bzh\b/.test(file) ? "zh" : "en";

  // A translation has the same commands, with other words.
  test(`the examples of ${file} work`, { tag: language === "zh" ? "@long" : [] }, async ({ page }, { config }) => {
    test.skip(isWindows, "the manual's commands are for a POSIX shell");
    test.slow();
    const reader = new Reader();
    const isUpdating = config.updateSnapshots === "changed";
    const path = join(root, file);
    let markdown = readFileSync(path, "utf8");
    let growth = 0;
    try {
      for (const step of steps) {
        if (step.kind === "picture" && step.file.endsWith(".gif")) {
          if (isUpdating) await exportAnimation(step.file);
        } else if (step.kind === "picture") {
          const show = PICTURES[basename(step.file, ".webp")];
          if (!show) throw new Error(`guide-pictures.ts does not say what ${step.file} shows`);
          const shown = await show({ page, reader, language });
          if (isUpdating) await shown.screenshot({ path: step.file, ...SCREENSHOT });
        } else if (step.kind === "command") {
          const printed = await reader.run(step.command);
          const needsNewSizes = isUpdating && hasFileSize(step.output);
          if (shows(step.output, printed) && !needsNewSizes) continue;
          if (!isUpdating) expect(printed, step.command).toBe(step.output);
          const at = step.at + growth;
          markdown = markdown.slice(0, at) + printed + markdown.slice(at + step.output.length);
          growth += printed.length - step.output.length;
          writeFileSync(path, markdown);
        } else {
          write(reader.directory, step);
        }
      }
      await RESULTS[file.replace(/^docs\/(zh\/)?/, "")]?.(page, reader, language);
      // The page would log an error when the server stops.
      await page.goto("about:blank");
    } finally {
      await reader.close();
    }
  });
}

test("an ellipsis stands for a part of a line or for lines, and all else must be equal", () => {
  expect(shows("a … c\n…\nz\n", "a b c\n1\n2\nz\n")).toBe(true);
  for (const printed of ["a b\nc\n1\nz\n", "a b c\nz\n", "a b c\n1\nz\nmore\n", ""])
    expect(shows("a … c\n…\nz\n", printed), printed).toBe(false);
  expect(shows("", "error\n")).toBe(false);
});

test("a file's size stands for any size, and the rest of its line must be equal", () => {
  expect(shows("Wrote a.html (4.9 MB)\n", "Wrote a.html (980 KB)\n")).toBe(true);
  for (const printed of ["Wrote b.html (4.9 MB)\n", "Wrote a.html ()\n"])
    expect(shows("Wrote a.html (4.9 MB)\n", printed), printed).toBe(false);
});
