import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";

import { root } from "../../www/scripts/root.mjs";
import { type Check, SELECTIONS, onOneSite } from "./parts.ts";

/** Their runners list the directory, and give `rest` every file that `main` does not have. */
const LISTED = /^tests\/(browser\/.*|package\/[^/]*)\.ts$/;
/** Users' projects, which other tests install and run. */
const PROJECTS = /^tests\/(examples|package\/runners)\//;

function commandsOf(...names: string[]): string[][] {
  const withNeeds = (check: Check): Check[] => [...check.needs.flatMap(withNeeds), check];
  const checks = names.flatMap((name) => Object.values(SELECTIONS.get(name) ?? assert.fail(name)).flat());
  return [...new Set(onOneSite(checks).flatMap(withNeeds))].map(({ command }) => command);
}

test("CI runs each test file once, except for those of a release", () => {
  const args = ["ls-files", "--cached", "--others", "--exclude-standard", "*.test.*", "*.spec.*"];
  const files = execFileSync("git", args, { cwd: root, encoding: "utf8" }).trim().split("\n");
  const named = [...commandsOf("main"), ...commandsOf("rest")].flat();
  const runs = (file: string): number => named.filter((word) => word === file).length + Number(LISTED.test(file));
  assert.deepEqual(
    files.filter((file) => !PROJECTS.test(file) && runs(file) !== 1),
    [
      "tests/book/production/lessons.test.ts",
      "tests/book/production/settings.test.ts",
      "tests/ci/documented-api.test.ts",
      "tests/exercises/jvm.test.ts",
      "tests/exercises/mutants.test.ts",
      "tests/java/release/listings.test.ts",
    ],
  );
});

test("a run builds one site, and the published one only if a check needs it", () => {
  const builds = (...names: string[]): string[][] =>
    commandsOf(...names).flatMap(([, script, ...options]) => (script === "www/build.mjs" ? [options] : []));
  assert.deepEqual(builds("main"), [["--quick"], ["--package-only"]]);
  assert.deepEqual(builds("lint"), [["--quick"]]);
  assert.deepEqual(builds("exercises", "build"), [[]]);
  assert.deepEqual(builds("main", "rest"), [[]]);
});
