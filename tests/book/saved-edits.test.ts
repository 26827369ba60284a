// A reader's saved edit of a released block of the book can still be restored.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { normalized, revisionOf } from "../../www/src/chapter/revised-block.js";

const read = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), "utf8");

const blocksOf = (release: string): [string, string[]][] =>
  Object.entries(
    JSON.parse(read(`tests/fixtures/release-${release}/page/book-blocks.json`)) as Record<string, string[]>,
  );

test("each released block has its own revision on the same page", () => {
  for (const [page, earlierTexts] of ["0.5.0", "0.6.0"].flatMap(blocksOf)) {
    const markdown = read(`book/${page.replace("/", "/src/")}.md`);
    const texts = Array.from(markdown.matchAll(/^```(?:java|sh)\n(.*?)^```/gms), ([, text = ""]) => normalized(text));

    const revisions = earlierTexts.map((earlier) => revisionOf(earlier, texts) ?? assert.fail(`${page}: ${earlier}`));
    assert.equal(new Set(revisions).size, new Set(earlierTexts).size, page);
  }
});

test("the revision is the block that keeps the most words in their order, however few", () => {
  assert.equal(revisionOf("a b c", ["x y", "c x y"]), "c x y");
  assert.equal(revisionOf("a b c", ["a x c", "a b x y z c", "a x b c"]), "a x b c");
});
