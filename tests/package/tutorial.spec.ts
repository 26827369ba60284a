// Follows the manual's tutorial for authors, in each language, from an empty directory to the published page.
import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

import { root } from "../../www/scripts/root.mjs";
import { LESSON } from "../support/doc-examples.ts";
import { isWindows } from "../support/platform.mjs";
import { SAVE_DATA } from "../support/save-data.ts";
import { type Servers, expect, printedUrl, test } from "./fixtures.ts";
import { bin, newDirectory, run, tarball } from "./project.ts";

const LABELS = {
  en: { run: "Run", result: "processes 2 records", check: "Check", verdict: "order-0 was never shipped" },
  zh: { run: "运行", result: "共处理 2 条", check: "检查", verdict: "order-0 一直没有发货" },
};

const guide = (language: string, name: string): string =>
  readFileSync(join(root, language === "en" ? "docs" : `docs/${language}`, "embed", name), "utf8");

test("the Chinese guide to lessons has the example that is tested", () => {
  expect(guide("zh", "writing-lessons.md")).toContain(LESSON);
});

/** Resolves to the URL of the last server. `fileOf` says where a block goes that is no command. */
async function follow(
  tutorial: string,
  directory: string,
  servers: Servers,
  fileOf: (kind: string, code: string) => string,
): Promise<string> {
  let url = "";
  for (const [, , kind = "", code = ""] of tutorial.matchAll(/^(`{3,})(\w+)\n(.*?)^\1$/gms)) {
    if (kind !== "sh") appendFileSync(join(directory, fileOf(kind, code)), `\n${code}`);
    else if (code.includes("Starter.java"))
      await expect(run(directory, "sh", "-ec", code)).rejects.toThrow(/order-0 (was never|一直没有)/);
    else if (!code.startsWith("npx steplog lab"))
      await run(directory, "sh", "-ec", code.replace(/PATH\S+/, `--offline ${tarball}`));
    else url = printedUrl(await servers.start(directory, bin, ...code.trim().split(" ").slice(2), "--port", "0"));
  }
  return url;
}

for (const [language, labels] of Object.entries(LABELS))
  test(`the tutorial in ${language} ends with a chapter that works`, async ({ page, servers }) => {
    test.skip(isWindows, "the tutorial's commands are for a POSIX shell");
    const directory = newDirectory();
    const fileOf = (kind: string, code: string) =>
      kind === "markdown" ? "chapter.md" : code.includes("[exercise]") ? "ship.toml" : "crash.toml";
    await page.goto(await follow(guide(language, "tutorial.md"), directory, servers, fileOf));
    await expect(page.locator("step-command")).toHaveCount(3);
    appendFileSync(join(directory, "chapter.md"), "\n### Added\n");
    await expect(page.locator("main h3")).toHaveText("Added");

    await page.goto(pathToFileURL(join(directory, "chapter.html")).href);
    const [listing, exercise] = [page.locator("step-command[as]"), page.locator("#ship")];
    await listing.getByRole("button", { name: labels.run, exact: true }).click();
    await expect(listing.locator(".stdout")).toHaveCount(3);
    await expect(page.locator("#loss step-stage")).toBeVisible();
    await exercise.scrollIntoViewIfNeeded();
    await exercise.getByRole("button", { name: labels.check, exact: true }).click();
    await expect(exercise.locator(".verdict.failed")).toContainText(labels.verdict);
  });

for (const [language, labels] of Object.entries(LABELS))
  test(`the lesson's tutorial in ${language} ends with a page that works`, async ({ page, servers }) => {
    test.skip(isWindows, "the tutorial's commands are for a POSIX shell");
    test.slow();
    const directory = newDirectory();
    const lesson = join(directory, "public/bad-record.toml");
    const fileOf = (kind: string) => (kind === "html" ? "public/index.html" : "public/bad-record.toml");
    const url = await follow(guide(language, "lesson-tutorial.md"), directory, servers, fileOf);
    expect(readFileSync(join(directory, "public/my-acks.toml"), "utf8")).toContain("[[step]]");

    await page.addInitScript(SAVE_DATA);
    const requests: string[] = [];
    page.on("request", (request) => requests.push(request.url()));
    await page.goto(url);
    const lab = page.locator("step-lab").first();
    await page.locator("step-link").click();
    await expect(lab.locator(".narration")).toContainText(labels.result);
    await expect(lab.locator(".excerpt")).toContainText(/if value == .*print .*else:/s);
    await expect(lab.locator(".counters p")).toHaveCount(2);
    expect(requests.filter((request) => request.endsWith(".wasm"))).toEqual([]);
    await expect(page.locator("img")).toHaveJSProperty("naturalWidth", 1440);
    await page.getByRole("button", { name: labels.run, exact: true }).click();
    await expect(page.locator("step-command")).toContainText("Created topic orders.");

    // A storyboard of an earlier text is not shown.
    writeFileSync(lesson, readFileSync(lesson, "utf8").replaceAll("Billing", "Shipping"));
    await page.reload();
    await expect(lab.locator(".narration")).toContainText("Shipping");
  });
