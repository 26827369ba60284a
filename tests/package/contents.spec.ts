// What the tarball holds, and what a program gets when it imports the package.
import { createHash } from "node:crypto";
import { cpSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";

import { root } from "../../www/scripts/root.mjs";
import { expect, test } from "./fixtures.ts";
import { installed, npm, project, run, tsc } from "./project.ts";

const read = (path: string): string => readFileSync(join(installed, path), "utf8");

test("the installed command has the crate's version", async () => {
  const version = /^version = "(.*)"/m.exec(readFileSync(join(root, "Cargo.toml"), "utf8"))?.[1];
  expect((await npm(project, "exec", "--offline", "--", "steplog", "--version")).trim()).toBe(`steplog ${version}`);
});

test("the package has no dependencies, sources, tests or duplicate files", () => {
  expect(readdirSync(join(project, "node_modules")).filter((name) => !name.startsWith("."))).toEqual(["steplog"]);
  expect(readdirSync(installed).sort()).toEqual(["LICENSE", "NOTICE", "README.md", "dist", "package.json"]);
  const all = readdirSync(installed, { recursive: true, encoding: "utf8" });
  const files = all.filter((file) => statSync(join(installed, file)).isFile());
  expect(files.filter((file) => /(?<!\.d)\.ts$|\.(rs|toml|map)$/.test(file))).toEqual([]);
  const hashes = files.map((file) =>
    createHash("sha256")
      .update(readFileSync(join(installed, file)))
      .digest("hex"),
  );
  expect(files.filter((_, index) => hashes.indexOf(hashes[index] ?? "") !== index)).toEqual([]);
  expect(read("dist/site/index.html")).not.toContain("book/");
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
