// Commands and inline files in the recorded markup of each highlighter.
import { readFileSync, readdirSync } from "node:fs";
import type { Page } from "@playwright/test";

import type { BlockEditor } from "../../www/src/elements/block-editor.js";
import { CSP, button, expect, test } from "./host.js";

const DIRECTORY = new URL("../fixtures/highlighters/", import.meta.url);
const read = (name: string): string => readFileSync(new URL(name, DIRECTORY), "utf8");

const FORMS = readdirSync(DIRECTORY)
  .filter((file) => file.endsWith(".html"))
  .map((file) => {
    const [commands = "", experiment = ""] = read(file).split("<!-- experiment -->");
    return { name: file.replace(".html", ""), commands, experiment };
  });

/** Some highlighters write a blank line as a space. */
const lines = (text: string): string[] => text.trim().split(/ *\n/);

test.beforeEach(({ host }) => {
  host.policy = `${CSP}; style-src 'unsafe-inline'`;
});

const section = (page: Page, name: string) => page.locator(`section#${name}`);

for (const [how, wrap] of [
  ["data-step-commands", (blocks: string) => `<div data-step-commands>${blocks}</div>`],
  ["<step-command>", (blocks: string) => `<step-command>${blocks}</step-command>`],
] as const)
  test(
    `${how} reads the commands as the reader sees them`,
    { tag: how === "<step-command>" ? "@long" : [] },
    async ({ host, page }) => {
      test.slow();
      await host.open(
        FORMS.map(
          ({ name, commands, experiment }) => `<section id="${name}">${wrap(commands + experiment)}</section>`,
        ).join(""),
      );
      await expect(button(page, "Run")).toHaveCount(FORMS.length);
      for (const { name } of FORMS) {
        await button(section(page, name), "Edit").dispatchEvent("click");
        const text = await section(page, name)
          .locator("step-block-editor")
          .evaluate((editor: BlockEditor) => editor.text);
        expect.soft(lines(text), name).toEqual(lines(read("commands.sh")));
      }
    },
  );

const DIFFS = readdirSync(new URL("diffs", DIRECTORY)).map((file) => ({
  name: file.replace(".html", ""),
  blocks: read(`diffs/${file}`).split("<!-- java -->"),
}));
const AFTER_DIFF = [
  ["kafka-topics.sh --bootstrap-server localhost:9092 --create --topic orders", "echo new", "echo end"],
  ["// Kafka", 'System.out.println("new");', 'System.out.println("end");'],
];
const asCommands = (blocks: string[]): string =>
  blocks.map((block) => `<step-command>${block}</step-command>`).join("");

async function editedLines(page: Page, count: number): Promise<string[][]> {
  await expect(button(page, "Edit")).toHaveCount(count);
  await button(page, "Edit").evaluateAll((buttons: HTMLElement[]) => buttons.forEach((edit) => edit.click()));
  const editors = page.locator("step-block-editor");
  await expect(editors).toHaveCount(count);
  return (await editors.evaluateAll((all: BlockEditor[]) => all.map(({ text }) => text))).map(lines);
}

test("a diff is read and run without its removed lines", async ({ host, page }) => {
  await host.open(DIFFS.map(({ name, blocks }) => `<section id="${name}">${asCommands(blocks)}</section>`).join(""));
  for (const block of await page.locator("#vitepress step-command, #prism step-command").all()) {
    await button(block, "Run").click();
    await expect(block.locator(".stdout", { hasText: /old|new|end/ })).toHaveText(["new", "end"]);
  }
  const texts = await editedLines(page, 2 * DIFFS.length);
  for (const { name } of DIFFS) expect.soft(texts.splice(0, 2), name).toEqual(AFTER_DIFF);
});

test("the signs of a diff are told apart from options and input", async ({ host, page }) => {
  const cases = [
    ["diff", "--- a/x\n+++ b/x\n@@ -1,3 +1,2 @@\n a \\\n---old \\\n --kept", "a \\\n--kept"],
    ["diff", "a\n- b\n+c", "a\nc"],
    ["sh", 'a \\\n<del>--old \\</del>\n<span class="line diff remove"></span>\n--new', "a \\\n--new"],
    ["sh", " a\n-1\n+1", "a\n-1\n+1"],
    ["", " a \\\n--kept", "a \\\n--kept"],
    ["", "a \\\n-b\n+1", "a \\\n-b\n+1"],
  ] as const;
  await host.open(asCommands(cases.map(([language, text]) => `<pre data-language="${language}">${text}</pre>`)));
  expect(await editedLines(page, cases.length)).toEqual(cases.map(([, , text]) => lines(text)));
});

test("the controls stand below the box that the highlighter draws", async ({ host, page }) => {
  await host.open(
    FORMS.map(({ name, commands }) => `<section id="${name}" data-step-commands>${commands}</section>`).join(""),
  );
  await expect(button(page, "Run")).toHaveCount(FORMS.length);
  for (const name of [
    "vitepress",
    "vitepress-numbered",
    "docusaurus",
    "expressive-code",
    "hexo-numbered",
    "prism-toolbar",
  ])
    await expect.soft(section(page, name).locator("> step-command"), name).toHaveCount(1);
});

test("commands with line numbers run", async ({ host, page }) => {
  test.slow();
  const numbered = FORMS.filter(({ name }) =>
    /^(chroma|pygments)-numbered|^(expressive-code|hexo|highlightjs|prism|vitepress)-numbered$/.test(name),
  );
  expect(numbered).not.toEqual([]);
  await host.open(
    numbered.map(({ name, commands }) => `<section id="${name}" data-step-commands>${commands}</section>`).join(""),
  );
  for (const { name } of numbered) {
    await button(section(page, name), "Run").click();
    await expect(section(page, name).getByRole("log"), name).toContainText(
      /Created topic orders\..*total of 1 messages/s,
    );
    await expect(section(page, name).locator(".stdout").last(), name).toHaveJSProperty("textContent", "tea  & <milk>");
    await button(section(page, name), "Reset the page").click();
  }
});

test("a lab reads its inline file as the reader sees it", async ({ host, page }) => {
  test.slow();
  await host.open(
    FORMS.map(({ name, experiment }) => `<step-lab id="${name}" step="last">${experiment}</step-lab>`).join(""),
  );
  for (const { name } of FORMS) {
    const lab = page.locator(`step-lab#${name}`);
    await lab.scrollIntoViewIfNeeded();
    await expect(lab.locator(".brokers .cell"), name).toHaveText(["v0", "v1", "v2"]);
  }
});
