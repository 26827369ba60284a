import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import { root } from "../../www/scripts/root.mjs";
import { BY_NAME, CI, RELEASE, RUNNERS, type Check } from "./parts.ts";

/** Their runners list the directory. */
const LISTED = /^tests\/(browser\/.*|package\/[^/]*)\.ts$/;
/** Users' projects, which other tests install and run. */
const PROJECTS = /^tests\/(examples|package\/runners)\//;

const withNeeds = (check: Check): Check[] => [...check.needs.flatMap(withNeeds), check];
const commands = [...new Set(Object.values(CI).flat().flatMap(withNeeds))].map(({ command }) => command);

test("CI runs each test file once, except for those of a release", () => {
  const args = ["ls-files", "--cached", "--others", "--exclude-standard", "*.test.*", "*.spec.*"];
  const files = execFileSync("git", args, { cwd: root, encoding: "utf8" }).trim().split("\n");
  const named = commands.flat();
  const runs = (file: string): number => named.filter((word) => word === file).length + Number(LISTED.test(file));
  assert.deepEqual(
    files.filter((file) => !PROJECTS.test(file) && runs(file) !== 1),
    [
      "tests/book/production/lessons.test.ts",
      "tests/book/production/settings.test.ts",
      "tests/ci/documented-api.test.ts",
      "tests/exercises/jvm.test.ts",
      "tests/exercises/mutants.test.ts",
      "tests/java/release/absent.test.ts",
      "tests/java/release/listings.test.ts",
    ],
  );
});

test("CI builds one site, which is the published one", () => {
  assert.deepEqual(
    commands.filter((command) => command.includes("www/build.mjs")),
    [["node", "www/build.mjs"]],
  );
});

test("a part has the name of its folder", () => {
  const names = Object.keys({ ...CI, ...RELEASE, ...BY_NAME, ...RUNNERS });
  assert.deepEqual(
    names.filter((name) => !existsSync(join(root, "tests", name))),
    ["build", "crate", "lint"],
  );
});
