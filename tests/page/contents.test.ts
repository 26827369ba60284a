// Which files of a folder are chapters, and what is said of the others.
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, relative, sep } from "node:path";
import { type TestContext, test } from "node:test";

import { Book } from "../../www/src/bin/chapter/book.js";
import { readContents } from "../../www/src/bin/chapter/contents.js";

const BLOCK = "```sh\na\n```\n";

/** A project whose folder `book` has these files and symbolic links. */
function bookWith(t: TestContext, files: Record<string, string>, links: Record<string, string> = {}) {
  const directory = realpathSync(mkdtempSync(join(tmpdir(), "steplog-contents-")));
  t.after(() => rmSync(directory, { recursive: true }));

  const book = join(directory, "project/book");
  for (const [name, text] of Object.entries({ "../package.json": "{}", ...files })) {
    mkdirSync(dirname(join(book, name)), { recursive: true });
    writeFileSync(join(book, name), text);
  }
  for (const [name, target] of Object.entries(links)) symlinkSync(join(book, target), join(book, name), "junction");

  const printed = t.mock.method(console, "error", () => undefined);
  const names = (chapters: { path: string }[]): string[] =>
    chapters.map(({ path }) => relative(book, path).replaceAll(sep, "/"));
  return {
    checked: (...given: string[]) => {
      const paths = given.length > 0 ? given.map((name) => join(book, name)) : [book];
      return names(readContents(paths, "en").chapters);
    },
    published: () => names(new Book(book, "en").chapters),
    titles: () => new Book(book, "en").chapters.map(({ part, title }) => [part, title]),
    said: () =>
      printed.mock.calls
        .map((call) => String(call.arguments[0]).replaceAll(book + sep, ""))
        .join("\n")
        .replaceAll(sep, "/"),
  };
}

test("a linked folder is read, and a link that is not followed is named", (t) => {
  const { checked, published, said } = bookWith(
    t,
    { "one.md": BLOCK, "../common/two.md": BLOCK, "../../other/three.md": BLOCK },
    { common: "../common", gone: "../gone", other: "../../other", self: "." },
  );
  assert.deepEqual(checked(), ["common/two.md", "one.md"]);
  assert.match(said(), /gone: .*leads nowhere\n.*other: .*outside the project.*\n.*self: .*leads back/);
  assert.deepEqual(published(), checked());
});

test("each SUMMARY.md selects its chapters, and a file that none lists is checked and named", (t) => {
  const { checked, published, said } = bookWith(t, {
    "en/SUMMARY.md":
      "- [a](two.md#a)\n- [b](<a b.md>)\n- [Draft]()\n- [c](https://example.org)\n- [d](../../README.md)",
    "en/a b.md": BLOCK,
    "en/draft.md": BLOCK,
    "en/two.md": BLOCK,
    "zh/SUMMARY.md": "- [a](./一.md)",
    "zh/一.md": BLOCK,
    "../README.md": BLOCK,
  });
  assert.deepEqual(published(), ["en/two.md", "en/a b.md", "zh/一.md"]);
  assert.match(said(), /^.*SUMMARY.md:5: ..\/..\/README.md is left out.*\n.*en\/draft.md: it gets no page.*$/);
  assert.ok(checked().includes("en/draft.md"));
});

test("chapters that are numbered in Chinese are in that order", (t) => {
  const chapters = ["一", "二", "三", "十", "十一", "二十", "二十三", "一百零一"].map((number) => `第${number}章.md`);
  const labs = ["二、副本.md", "三、位移.md", "十、事务.md"];
  for (const names of [chapters, labs])
    assert.deepEqual(bookWith(t, Object.fromEntries(names.map((name) => [name, BLOCK]))).published(), names);
});

test("SUMMARY.md gives the parts, and names a chapter that has no title", (t) => {
  const { titles } = bookWith(t, {
    "SUMMARY.md": "# Summary\n\n- [Sending `parcels`](a.md)\n\n# Appendices\n\n- [Listed](b.md)\n- [Again](a.md)",
    "a.md": "## The topic",
    "b.md": "# Its own",
  });
  assert.deepEqual(titles(), [
    ["", "Sending parcels"],
    ["Appendices", "Its own"],
  ]);
});

test("a misspelt entry of SUMMARY.md is an error", (t) => {
  const { checked, published } = bookWith(t, { "SUMMARY.md": "# Summary\n\n- [a](topcis.md)", "topics.md": BLOCK });
  for (const read of [checked, published])
    assert.throws(() => read(), /SUMMARY.md:3: there is no chapter topcis.md \(did you mean `topics.md`/);
});

test("a file that chapters include whole is a part of them, and no chapter", (t) => {
  const { checked, published, said } = bookWith(t, {
    "a.md": "<!--@include: parts/outer.md-->\n<!--@include: parts/sections.md#one-->",
    "b.md": "{{#include parts/outer.md}}\n<!--@include: parts/sections.md#two-->",
    "parts/inner.md": "Only text.",
    "parts/outer.md": `${BLOCK}{{#include inner.md}}`,
    "parts/sections.md": `## One\n${BLOCK}## Two\n${BLOCK}`,
  });
  assert.deepEqual(checked(), ["a.md", "b.md"]);
  assert.match(said(), /^parts\/outer.md is read only as a part of a.md, b.md$/m);
  assert.deepEqual(published(), ["a.md", "b.md"]);
  assert.deepEqual(checked("a.md", "parts/outer.md"), ["a.md"]);
  assert.deepEqual(checked("parts/outer.md"), ["parts/outer.md"]);
});

test("an included file stays a chapter if it has more, if a link leads to it, or if only its source is shown", (t) => {
  const files = {
    "a.md": "<!--@include: more.md#one-->\n<!--@include: linked.md-->\n<<< ./shown.md\n\n[a](linked.html)",
    "linked.md": BLOCK,
    "more.md": `## One\n${BLOCK}## Two\n${BLOCK}`,
    "shown.md": BLOCK,
  };
  const { checked, said } = bookWith(t, files);
  assert.deepEqual([checked(), said()], [Object.keys(files), ""]);
});

test("of two files that include each other's text, one stays", (t) => {
  const { checked } = bookWith(t, {
    "a.md": `## A\n${BLOCK}## B\n<!--@include: b.md#b-->`,
    "b.md": `## B\n${BLOCK}## A\n<!--@include: a.md#a-->`,
  });
  assert.deepEqual(checked(), ["b.md"]);
});
