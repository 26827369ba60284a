// The Chinese texts of the book, the manual, the lessons and the page use one term for each concept.
import assert from "node:assert/strict";
import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import { root } from "../../www/scripts/root.mjs";

/** Has the other terms, because people search for them. */
const SEARCH_WORDS = "book/search.toml";
/** Here 读者 is a person. */
const ABOUT_READERS = /\.zh\.md$|^docs\/zh\/|^book\/zh\/src\/(index|embedding)\.md$|\/new\/zh\.toml$/;

const TERMS: [preferred: string, avoided: RegExp, exceptIn?: RegExp][] = [
  ["毒消息", /坏消息|毒丸/],
  ["恰好一次", /精确一次/],
  ["消息锁", /获取锁/],
  ["投递, as in 投递次数", /交付(?!语义|超时)/],
  ["消费者", /读者/, ABOUT_READERS],
];

/** Without the anchors, which keep their released spelling. */
const lines = ["book", "docs/zh", "www/src", "www/scripts", "crate/src", "crate/messages"]
  .flatMap((directory) =>
    readdirSync(join(root, directory), { recursive: true, encoding: "utf8" }).map(
      (name) => `${directory}/${name.replaceAll("\\", "/")}`,
    ),
  )
  .concat("README.zh.md", "CHANGELOG.zh.md")
  .filter((file) => /\.(md|toml|ts|rs|ftl)$/.test(file) && file !== SEARCH_WORDS)
  .flatMap((file) =>
    readFileSync(join(root, file), "utf8")
      .replaceAll(/\{#.*?\}|\.md#.*?\)/g, "")
      .split("\n")
      .map((text, index) => ({ file, number: index + 1, text })),
  );

for (const [preferred, avoided, exceptIn] of TERMS)
  test(`Chinese texts say ${preferred}`, () => {
    const found = lines.filter(({ file, text }) => avoided.test(text) && !exceptIn?.test(file));
    assert.deepEqual(found, []);
  });
