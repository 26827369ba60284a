// The site's compiled experiments, and the groups of lessons.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import { Session, compileCatalog } from "../../www/pkg/steplog.js";
import { compileExperiments, entries, readGroups } from "../../www/scripts/experiments.ts";
import { temporaryDirectory } from "../support/processes.mjs";

const CLUSTER = 'cluster = { node = [{ id = 1, roles = ["broker", "controller"] }] }';
const offering = (twin: string) => `
  lesson = { full_size = "large" }
  knob = [{ name = "fix", values = ["off", "on"], experiments = { on = "${twin}" } }]
  ${CLUSTER}`;

const file = join(temporaryDirectory("experiments"), "hello.toml");
writeFileSync(file, `title = { en = "Mine", zh = "我的" }\n${CLUSTER}`);
const { compiled } = compileExperiments([file]);

const experiments: [string, string][] = [
  ["small", offering("fixed")],
  ["large", CLUSTER],
  ["fixed", CLUSTER],
];
const small = compileCatalog({ experiments, files: [] });

test("an author's file replaces the built-in experiment of its name", () => {
  assert.equal(compiled.get("hello")?.title.en, "Mine");
});

test("a twin opens the lesson that offers it, and a full-size run links back", () => {
  const { name, knobs } = new Session(small[2]?.bytes ?? [], undefined, {}).lesson();
  assert.deepEqual([name, knobs[0]?.value], ["small", "on"]);
  assert.deepEqual(
    entries(small).map(({ twinOf, lesson }) => [twinOf, lesson]),
    [
      [null, null],
      [null, "small"],
      ["small", null],
    ],
  );
});

test("only one lesson can offer a twin", () => {
  assert.throws(
    () => compileCatalog({ experiments: [...experiments, ["second", offering("fixed")]], files: [] }),
    /small and second both offer the twin fixed/,
  );
});

test("a mistake in the groups is reported with its group", () => {
  for (const [listed, message] of [
    ['"smal"', "there is no experiment `smal` that runs in a page (did you mean `small`?)"],
    ['"small", "small"', "`small` is listed twice: remove one"],
    ['"fixed"', "`fixed` is a twin: list its lesson `small` instead"],
    ["", "it has no lessons: add one, or remove the group"],
  ]) {
    const text = `[[group]]\ntitle = { en = "A", zh = "甲" }\nlessons = [${listed}]`;
    assert.throws(() => readGroups(text, entries(small)), { message: `the group "A": ${message}` });
  }
  assert.throws(() => readGroups('[[group]]\ntitel = "A"', []), /Unrecognized key: "titel"\s+→ at group\[0\]/);
});
