// The crate's documented API stays small. docs/reference/compatibility.md says what is hidden.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import { targetDirectory } from "../../www/scripts/command.js";
import { root } from "../../www/scripts/root.mjs";

const ITEMS_MAX = 150;

execFileSync("cargo", ["doc", "--no-deps", "--lib", "--profile=quick"], {
  cwd: root,
  stdio: ["ignore", "ignore", "inherit"],
});
const read = (page: string) => readFileSync(join(targetDirectory, "doc/steplog", page), "utf8");
const pages = [...read("all.html").matchAll(/<li><a href="([^"#]+\.html)">/g)].map(([, page = ""]) => page);
const outsideWire = pages.filter((page) => !page.startsWith("wire/"));

test(`at most ${ITEMS_MAX} items outside wire are documented`, () => {
  assert.ok(outsideWire.includes("testing/struct.Cluster.html"), outsideWire.join("\n"));
  assert.ok(outsideWire.length <= ITEMS_MAX, `${outsideWire.length} items:\n${outsideWire.join("\n")}`);
});

test("each of them has documentation", () => {
  assert.deepEqual(
    outsideWire.filter((page) => !read(page).includes('class="toggle top-doc"')),
    [],
  );
});
