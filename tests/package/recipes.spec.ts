// Each recipe of docs/embed/sites.md works as printed: it gives the tutorial's chapter its Run buttons in that generator.
import { readFileSync } from "node:fs";
import { delimiter, join } from "node:path";

import { root } from "../../www/scripts/root.mjs";
import { SUB_PATH, expect, expectOutput, test } from "./fixtures.ts";
import { programsOf } from "./generators.ts";
import { stepsOf, write } from "./guide.ts";
import { newDirectory, npm, run, tarball } from "./project.ts";
import { SITES, type Site } from "./recipe-sites.ts";

const MANUAL = "docs/embed/sites.md";
const TRANSLATION = "docs/zh/embed/sites.md";
/** The recipes are the sections from the first of these to the one before the second. */
const BOUNDS = { [MANUAL]: ["VitePress", "Your own files"], [TRANSLATION]: ["VitePress", "自己的文件"] } as const;

process.env["ASTRO_TELEMETRY_DISABLED"] = "1";
process.env["NEXT_TELEMETRY_DISABLED"] = "1";
process.env["NO_UPDATE_NOTIFIER"] = "1";

/** The text of each recipe, by its heading. */
function recipesOf(page: keyof typeof BOUNDS): Map<string, string> {
  const markdown = readFileSync(join(root, page), "utf8");
  const [from, to] = BOUNDS[page].map((heading) => markdown.indexOf(`\n## ${heading}\n`));
  const sections = markdown.slice(from, to).split("\n## ").slice(1);
  return new Map(sections.map((section) => [section.slice(0, section.indexOf("\n")), section]));
}

const blocksOf = (recipe: string, language: string): string[] =>
  recipe.match(new RegExp(`(?<=^\`{3}${language}\n).*?(?=^\`{3}$)`, "gms")) ?? [];

/** What the reader of the tutorial has in this file at its end. */
function tutorialFile(file: string): string {
  const steps = stepsOf("docs/embed/tutorial.md");
  return steps.flatMap((step) => ("text" in step && step.file === file ? step.text : [])).join("\n");
}

/** Creates the author's site, and installs steplog's package in it. Returns its directory. */
async function createSite(site: Site, recipe: string): Promise<string> {
  const directory = newDirectory();
  const files = site.files({
    chapter: tutorialFile("chapter.md"),
    experiment: tutorialFile("crash.toml"),
    snippet: (language) => blocksOf(recipe, language).join(""),
  });
  for (const [file, text] of Object.entries(files)) write(directory, { kind: "save", file, text });

  await npm(directory, "install", "--prefix=.", "--prefer-offline", "--save-exact", ...(site.packages ?? []), tarball);
  await site.install?.(directory);
  return directory;
}

async function runScript(directory: string, script: string): Promise<void> {
  const path = `PATH=${programsOf(directory)}${delimiter}${process.env["PATH"]}`;
  await run(directory, "env", path, "sh", "-ec", script.replace(/PATH\/steplog-\S+\.tgz/, tarball));
}

/** Saves the recipe's files, and then runs its commands. */
async function follow(recipe: string, directory: string): Promise<void> {
  for (const step of stepsOf(MANUAL, recipe)) if (step.kind === "save") write(directory, step);
  for (const script of blocksOf(recipe, "sh")) await runScript(directory, script);
}

for (const site of SITES)
  test(`the recipe gives Run in ${site.name} @long`, async ({ page, servers }) => {
    test.slow();
    const recipe = recipesOf(MANUAL).get(site.heading ?? site.name) ?? "";
    const directory = await createSite(site, recipe);
    await follow(recipe, directory);
    if (site.build) await runScript(directory, site.build);

    const warnings: string[] = [];
    page.on("console", (message) => message.text().startsWith("steplog:") && warnings.push(message.text()));
    // A theme may ask another host for its fonts.
    await page.route(
      ({ hostname }) => hostname !== "127.0.0.1",
      (route) => route.fulfill({ body: "" }),
    );
    const url = await servers.serve(join(directory, site.output), site.hasRelativeUrls ? SUB_PATH : "/");
    await page.goto(url + site.page);

    const blocks = page.locator("step-command");
    await expect(blocks).toHaveCount(3);
    await expectOutput(blocks.nth(0), "Created topic orders.");
    await expectOutput(blocks.nth(1), "orders-0@2");
    await expectOutput(blocks.nth(2), "payments-0@2 v2");
    expect(warnings).toEqual([]);
  });

test("every recipe has a site that tests it", () => {
  expect(new Set(recipesOf(MANUAL).keys())).toEqual(new Set(SITES.map(({ name, heading }) => heading ?? name)));
});

test("the Chinese recipes have the same files and code, apart from the page's language", () => {
  const stepsIn = (page: keyof typeof BOUNDS) =>
    Array.from(recipesOf(page).values(), (recipe) => ({
      files: stepsOf(page, recipe).map((step) => "file" in step && step.file),
      code: blocksOf(recipe, "\\w+").map((code) => code.replace(/\s+lang(: |=)"[\w-]+",?/, "")),
    }));
  expect(stepsIn(TRANSLATION)).toEqual(stepsIn(MANUAL));
});
