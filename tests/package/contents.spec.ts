// What the tarball holds, and what a program gets when it imports the package.
import { createHash } from "node:crypto";
import { cpSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

import { escape } from "../../www/src/basics/escape-html.js";
import { root } from "../../www/scripts/root.mjs";
import { expect, printedUrl, test } from "./fixtures.ts";
import { filesBelow } from "./links.ts";
import { bin, installed, newDirectory, npm, project, run, steplog, tsc } from "./project.ts";

const read = (path: string): string => readFileSync(join(installed, path), "utf8");

test("the installed command has the crate's version", async () => {
  const version = /^version = "(.*)"/m.exec(readFileSync(join(root, "Cargo.toml"), "utf8"))?.[1];
  expect((await npm(project, "exec", "--offline", "--", "steplog", "--version")).trim()).toBe(`steplog ${version}`);
});

test("the package has no dependencies, and its build has no sources or duplicate files", () => {
  expect(readdirSync(join(project, "node_modules")).filter((name) => !name.startsWith("."))).toEqual(["steplog"]);
  expect(readdirSync(installed).sort()).toEqual([
    ...[
      "ARCHITECTURE.md",
      "CHANGELOG.md",
      "CHANGELOG.zh.md",
      "CONTRIBUTING.md",
      "LICENSE",
      "NOTICE",
      "README.md",
      "README.zh.md",
    ],
    ...["dist", "docs", "package.json", "testing", "tests"],
  ]);
  const files = filesBelow(installed).filter((file) => file.startsWith("dist/"));
  // `steplog new --from` copies the lessons.
  expect(files.filter((file) => /(?<!\.d)\.ts$|\.(rs|map)$|^(?!dist\/lessons\/).*\.toml$/.test(file))).toEqual([]);
  const hashes = files.map((file) =>
    createHash("sha256")
      .update(readFileSync(join(installed, file)))
      .digest("hex"),
  );
  expect(files.filter((_, index) => hashes.indexOf(hashes[index] ?? "") !== index)).toEqual([]);
  expect(read("dist/site/index.html")).not.toContain("book/");
});

test("the package has the manual's sources, the test helpers and the examples, without their runner or build output", async () => {
  const listed = await run(root, "git", "ls-files", "-zco", "--exclude-standard", "docs", "testing", "tests/examples");
  const wanted = listed.split("\0").filter((file) => !/^$|\.gitignore$|examples\/run\.ts$/.test(file));
  expect(filesBelow(installed).filter((file) => /^(docs|testing|tests)\//.test(file))).toEqual(wanted.sort());
});

test("`steplog lab` serves the manual with its search, and the schema", async ({ page, request, servers }) => {
  const site = printedUrl(await servers.start(project, bin, "lab", "--port", "0"));
  await page.goto(site);
  await page.getByRole("link", { name: "Manual" }).click();
  await page.waitForURL(/manual/);
  await expect(page.getByRole("navigation", { name: "Site" }).getByRole("link")).toHaveText([
    "Playground",
    "Manual",
    "中文",
  ]);
  await page.getByRole("button", { name: "Search" }).click();
  await page.getByRole("searchbox").fill("VitePress");
  await expect(page.locator('dialog a[href*="embed/sites.html"]').first()).toBeVisible();
  const schema = await request.get(new URL("experiment.schema.json", site).href);
  expect(await schema.json()).toHaveProperty("$schema");
});

test("the site and a single file have our licence and notice", async () => {
  const directory = newDirectory();
  await steplog(directory, "html", "hello", "-o", "lab.html");
  const file = readFileSync(join(directory, "lab.html"), "utf8");
  for (const name of ["LICENSE", "NOTICE"]) {
    const text = readFileSync(join(root, name), "utf8");
    expect(read(`dist/site/${name}.txt`)).toBe(text);
    expect(file.includes(escape(text)), name).toBe(true);
  }
});

test("the licences of bundled npm packages and Rust crates are included", () => {
  const licenses = read("dist/site/third-party-licenses.txt");
  for (const name of ["lit-html", "@codemirror/view", "fastest-levenshtein", "snap", "toml", "structured-zstd"])
    expect(licenses).toContain(`## ${name} - `);
  expect(licenses).toMatch(/licence of omggif\n\n\(c\) .*Permission is hereby granted/s);
});

test("the types compile in a strict project", async () => {
  const consumer = join(project, "consumer");
  cpSync(join(import.meta.dirname, "consumer"), consumer, { recursive: true });
  expect(await tsc(consumer)).toBe("");
});

test("a server can import the element, and find the site's files", async () => {
  const script = 'import "steplog/step-lab"; console.log(import.meta.resolve("steplog/site/embed.html"))';
  expect(await run(project, "node", "--input-type=module", "-e", script)).toContain("steplog/dist/site/embed.html");
});

test("createCluster in a page names the URL for which the host sends HTML instead of wasm", async ({
  page,
  servers,
}) => {
  await page.goto(`${await servers.serve(join(installed, "dist"))}site/favicon.svg`);
  await page.route("**/*.wasm", (route) => route.fulfill({ contentType: "text/html", body: "<!doctype html>" }));
  const started = page.evaluate('import("../browser.js").then(({ createCluster }) => createCluster())');
  await expect(started).rejects.toThrow(/http:\S+\.wasm: the server sent an HTML page/);
});
