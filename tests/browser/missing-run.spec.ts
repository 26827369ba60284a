// A page whose Kafka blocks get no Run says why in the browser's console.
import type { Page } from "@playwright/test";

import { SITE, expect, test } from "./host.js";

const COMMAND = "kafka-topics.sh --bootstrap-server localhost:9092 --list";
const LISTING = 'producer.send(new ProducerRecord("rides", "ride-1"));';
const NOT_ENABLED = /^steplog: no code block has Run\. Add data-step-commands /;
const NO_LANGUAGE = /^steplog: a listing has no Run, .*pygments_lang_class/;

const pre = (code: string, language: string): string => `<pre><code class="language-${language}">${code}</code></pre>`;
const SHELL = pre(COMMAND, "sh");

/** Collects the page's warnings from now on. */
function warningsOf(page: Page): string[] {
  const warnings: string[] = [];
  page.on("console", (message) => message.type() === "warning" && warnings.push(message.text()));
  return warnings;
}

/** Resolves once steplog has looked at the page's present blocks. */
async function untilChecked(page: Page): Promise<void> {
  await page.waitForLoadState("networkidle");
  await page.evaluate(() => new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve))));
}

const PAGES: { has: string; body: string; onScript?: string; warning?: RegExp }[] = [
  { has: "a Kafka command", body: SHELL, warning: NOT_ENABLED },
  { has: "a listing", body: pre(LISTING, "java"), warning: NOT_ENABLED },
  { has: "the attribute beside its blocks", body: `<div data-step-commands></div>${SHELL}`, warning: NOT_ENABLED },
  {
    has: "no language on any block",
    body: `<pre>${COMMAND}</pre><pre>${LISTING}</pre>`,
    onScript: "data-step-commands",
    warning: NO_LANGUAGE,
  },
  { has: "only other code", body: pre("npm install kafkajs", "sh") + pre(LISTING, "js") },
  { has: "enabled blocks", body: SHELL + pre(LISTING, "java"), onScript: "data-step-commands" },
  { has: "one marked block of two", body: `<step-command>${SHELL}</step-command>${SHELL}` },
  { has: "blocks that are turned off", body: `<div data-step-commands="off">${SHELL}</div>` },
  { has: "a script that turns blocks off", body: SHELL, onScript: 'data-step-commands="off"' },
];

for (const { has, body, onScript = "", warning } of PAGES)
  test(`a page with ${has} ${warning ? "warns" : "does not warn"}`, async ({ host, page }) => {
    const warnings = warningsOf(page);
    const script = `<script type="module" src="${SITE}step-lab.js" ${onScript}></script>`;
    host.files.set("/chapter.html", `<!doctype html>${script}${body}`);
    await page.goto(`${host.origin}/chapter.html`);

    await untilChecked(page);
    await expect.poll(() => warnings).toEqual(warning ? [expect.stringMatching(warning)] : []);
  });

test("a router's pages warn too, but only once", async ({ host, page }) => {
  const warnings = warningsOf(page);
  const navigate = (): Promise<string> => page.locator("main").evaluate((main, html) => (main.innerHTML = html), SHELL);
  await host.open("<main></main>");
  await untilChecked(page);

  await navigate();
  await expect.poll(() => warnings).toHaveLength(1);

  await navigate();
  await untilChecked(page);
  expect(warnings).toEqual([expect.stringMatching(NOT_ENABLED)]);
});
