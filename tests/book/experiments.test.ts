// The site's compiled experiments, and the groups of lessons.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import { Session, compileCatalog } from "../../www/pkg/steplog.js";
import { compileExperiments, entries } from "../../www/scripts/experiments.ts";
import { readCurriculum } from "../../www/scripts/lesson-groups.ts";
import { narration } from "../../www/scripts/narration.ts";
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

const group = (lessons: string | undefined, cells: string): string => `
  [[group]]
  title = { en = "A", zh = "甲" }
  question = { en = "B?", zh = "乙？" }
  picture = { cards = [{ name = "t-0", cells = "${cells}" }], caption = { en = "C", zh = "丙" } }
  lessons = [${lessons}]`;

test("a mistake in the groups is reported with its group", () => {
  for (const [listed, message] of [
    ['"smal"', "there is no experiment `smal` that runs in a page (did you mean `small`?)"],
    ['"small", "small"', "`small` is listed twice: remove one"],
    ['"fixed"', "`fixed` is a twin: list its lesson `small` instead"],
    ["", "it has no lessons: add one, or remove the group"],
  ]) {
    const text = group(listed, "a b:lost");
    assert.throws(() => readCurriculum(text, entries(small)), { message: `the group "A": ${message}` });
  }
  assert.throws(() => readCurriculum(group('"small"', "a b:lots"), entries(small)), /"lost".*cards\[0\]\.cells\[1\]/s);
  assert.throws(() => readCurriculum('[[group]]\ntitel = "A"', []), /Unrecognized key: "titel"\s+→ at group\[0\]/);
});

test("an exercise follows a listed lesson, and exists", () => {
  const read = (row: string) => () => readCurriculum(`[exercises]\n${row}${group('"small"', "a")}`, entries(small));
  assert.throws(read('smal = "small"'), /no group has the lesson `smal`/);
  assert.throws(read('small = "absent"'), /there is no exercise `absent`/);
});

test("a recap covers the route, and its challenge exists", () => {
  const read = (challenge: string) => () =>
    readCurriculum(
      `route = ["small"]\nrecap = { challenge = "${challenge}", summaries = {} }${group('"small"', "a")}`,
      entries(small),
    );
  assert.throws(read("absent"), /there is no challenge `absent`/);
  assert.throws(read("large"), /must have the route's lessons, in order: small/);
});

test("the narration has each sentence once, for every knob value, without placeholders or markup", () => {
  const source = `
    [[step]]
    text.knob = "acks"
    text.0 = { en = "**Lost:** {values(lost)}, with \`acks=0\`.", zh = "丢失 {count(lost)} 条" }
    text.1 = { en = "{{braces}}", zh = "丢失 {count(lost)} 条" }
    question = { text = { en = "Why?", zh = "为什么？" }, choices = [{ value = 1, label = { en = "Yes", zh = "是" } }] }`;
  assert.deepEqual(narration(source), {
    en: ["Lost: …, with acks=0.", "{braces}", "Why?"],
    zh: ["丢失 … 条", "为什么？"],
  });
});
