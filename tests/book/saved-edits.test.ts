// A reader's saved edit of a released block of the book can still be restored.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { normalized, revisionOf } from "../../www/src/chapter/revised-block.js";

const read = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), "utf8");

test("each released block has its own revision on the same page", () => {
  const released = JSON.parse(read("tests/fixtures/release-0.5.0/page/book-blocks.json")) as Record<string, string[]>;

  for (const [page, earlierTexts] of Object.entries(released)) {
    const markdown = read(`book/${page.replace("/", "/src/")}.md`);
    const texts = Array.from(markdown.matchAll(/^```(?:java|sh)\n(.*?)^```/gms), ([, text = ""]) => normalized(text));

    const revisions = earlierTexts.map((earlier) => revisionOf(earlier, texts) ?? assert.fail(`${page}: ${earlier}`));
    assert.equal(new Set(revisions).size, new Set(earlierTexts).size, page);
  }
});

test("a block that keeps too little of the text is no revision of it", () => {
  assert.equal(revisionOf("a b c", ["c b a", "a x y"]), undefined);
  assert.equal(revisionOf("a b c", ["a x c", "a b x y z c", "a x b c"]), "a x b c");
});
