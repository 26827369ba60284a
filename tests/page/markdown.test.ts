// How a chapter's Markdown is read: its code, the lines of that code, its page and its warnings.
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, sep } from "node:path";
import { after, test } from "node:test";
import { serialize } from "parse5";

import { embedFiles } from "../../www/src/bin/chapter/embedded-files.js";
import { MarkdownFile, lineOf, placeIn } from "../../www/src/bin/chapter/markdown.js";
import { linkChapters, pagePath } from "../../www/src/bin/chapter/page-links.js";
import { linesOf } from "../../www/src/bin/chapter/revision.js";
import { titleOf } from "../../www/src/bin/chapter/title.js";
import { updateFile } from "../../www/src/bin/chapter/edit-file.js";
import { colourful } from "../../www/src/site/highlight-code.js";

const directory = mkdtempSync(join(tmpdir(), "steplog-markdown-"));
const folder = join(directory, "book/text") + sep;
after(() => rmSync(directory, { recursive: true }));

const fence = (info: string, ...lines: string[]): string => ["```" + info, ...lines, "```\n"].join("\n");
const indented = (text: string, indent = "    "): string => text.replace(/^(?=.)/gm, indent);

for (const [name, text] of Object.entries({
  "../../outside/a.txt": "private",
  "../.git/config": "private",
  "../.env": "private",
  "../.vitepress/config.js": "",
  "../code/a.sh": "top\n",
  "../styles/a.css": 'p { background: url(a.gif) } /* </style> */ @import "b.css";',
  "../styles/a.gif": "GIF89a",
  "lines.txt": "a\r\nb\r\nc\r\n",
  "brace.txt": "}",
  "binary.txt": "a\0",
  "A.java": "x\n  // #region send\n  a\n  // #region inner\n  b\n  // #endregion\n  // #endregion send\ny\n",
  "B.java": "x\n// ANCHOR: all\na\n// ANCHOR: all-2\nb\n// ANCHOR_END: all-2\nc\n// ANCHOR_END: all\n",
  "Twice.java": "// ANCHOR: a\none\n// ANCHOR_END: a\n// ANCHOR: a\ntwo\n// ANCHOR_END: a\n",
  "twice.sh": "# region a\none\n# endregion a\n# region a\ntwo\n# endregion a\n",
  "Folded.java": "// #region all\n// region the settings\na\n// endregion\n/* #endregion */\nb\n// #endregion all\nc\n",
  "Open.java": "// #region send\na\n",
  "scripts/create": "create\n",
  Makefile: "make\n",
  "../book.toml": '[output.html.code.hidelines]\npython = "!!"\n',
  "parts/open.md": `---\ntitle: a\n\n${fence("sh", "a")}\n---\n`,
  "parts/part.md": `---\ntitle: a\n---\n## One\n${fence("sh", "one")}## Two\n${fence("sh", "{{#include two.txt}}")}`,
  "parts/snippet.md": "<<< ./same.sh",
  "parts/same.sh": "part\n",
  "same.sh": "chapter\n",
  "../same.sh": "root\n",
  "parts/two.txt": "two",
  "loop.md": "<!--@include: loop.md-->",
})) {
  mkdirSync(dirname(join(folder, name)), { recursive: true });
  writeFileSync(join(folder, name), text);
}
symlinkSync(join(directory, "outside"), join(folder, "linked"), "junction");

function read(text: string, name = "a.md") {
  writeFileSync(folder + name, text);
  const file = new MarkdownFile(folder + name, "en", [], colourful);
  embedFiles(file);
  const fences = file.parts.filter((part) => "tags" in part);
  const said = (lines: string[]): string => lines.join("\n").replaceAll(folder, "");
  return {
    file,
    fences,
    code: fences.map(({ language, text }) => `${language}: ${text.trimEnd().replaceAll("\n", "|")}`).join("; "),
    html: serialize(file.root),
    mistakes: said(file.mistakes),
    warnings: said(file.source.warnings),
  };
}

test("a block has the text that its site shows", () => {
  for (const [text, code] of [
    ["<<< ./A.java#send{1} [Send]", "java: a|b"],
    ["<<< @/code/a.sh", "sh: top"],
    ["- <<< lines.txt{2 sh:line-numbers}", "sh: a|b|c"],
    ["<!--@include: ./parts/part.md-->", "sh: one; sh: two"],
    ["<!-- @include: ./parts/part.md#one -->", "sh: one"],
    ["<!--@include: ./parts/part.md{8,}-->", "sh: two"],
    // VitePress counts the lines of the markers inside a region.
    [fence("java", "<!--@include: A.java#send{3,3}-->"), "java: b"],
    ["<!--@include: parts/snippet.md-->", "sh: chapter"],
    [`import A from "@theme/A";\n\nexport the variable:\n${fence("sh", "a")}`, "sh: a"],
    ["<<< ./Folded.java#all", "java: a|/* #endregion */|b"],
    ["<<< scripts/create{sh}\n<<< Makefile", "sh: create; undefined: make"],
    [fence("java", "{{#include Twice.java:a}}"), "java: one"],
    [fence("java,hidelines=~", "~a", "  ~b ~", "c ~"), "java: a|  b ~|c ~"],
    [fence("python", "!!a", "~b"), "python: a|~b"],
    [fence("sh", "a \\", "# highlight-next-line", "b"), "sh: a \\|b"],
    [fence("java", "// highlight-start", "a", "/* highlight-end */", "b"), "java: a|b"],
    [fence("sh {1}", "# highlight-next-line", "a"), "sh: # highlight-next-line|a"],
    [`---\nabout: |\n${indented(fence("sh", "a"))}---\n${fence("sh", "b")}`, "sh: b"],
    [fence("sh [a\u00a0b]", "\u3000a"), "sh: a"],
    [fence("java,ignore", "{{#include B.java:all}}"), "java: a|b|c"],
    [fence("sh", ...[":2", "::2", ":2:", ":1:1"].map((range) => `{{#include lines.txt${range}}}`)), "sh: b|a|b|b|c|a"],
    [indented(fence("sh", "{{#include lines.txt}}"), "> "), "sh: a|b|c"],
    [fence("sh", "x {{#include lines.txt:1}} y {{#include lines.txt:3}}"), "sh: x a y c"],
    [fence("sh", "\\{{#include lines.txt}}", "<<< lines.txt"), "sh: {{#include lines.txt}}|<<< lines.txt"],
    [fence("java{1}", "a; // [!code --]", "b; // why [!code ++]", "c; /* [!code focus] */"), "java: b; // why|c;"],
    [fence("sh", "a \\ # [!code ++]", "# [!code --:2]", "b", "", "c"), "sh: a \\|c"],
    [fence('diff lang="java"', "-a", "+b", " c"), "java: b|c"],
    [fence("java del={1-2}", "a", "b", "c"), "java: c"],
    ['<pre class="language-sh"><del>a</del>\nb<s>c</s></pre>', "sh: b"],
    [`::: code-group\n${fence("sh [a]", "a")}<<< @/code/a.sh\n:::`, "sh: a; sh: top"],
    [`=== "Tab"\n${indented(fence("sh", "a"))}`, "sh: a"],
    [`<template #slot>\n\n${fence("sh", "a")}\n</template>`, "sh: a"],
  ] as const) {
    const found = read(text);
    assert.deepEqual([found.code, found.mistakes, found.warnings], [code, "", ""], text);
  }
});

test("lines stay those of the files, after front matter, includes and removed lines", () => {
  const block = fence("sh", "x # [!code --]", "{{#include lines.txt:2:}}", "y");
  const { fences, file } = read(
    `---\na: b\n---\n<!--@include: parts/part.md-->\n${block}\n|a|\n|-|\n|[a](b)|\n\n\`a\nb\` [c](d)`,
  );
  assert.deepEqual(fences.map(lineOf), [4, 4, 5]);
  const places = [1, 2, 3].map((line) => placeIn(fences[2] ?? assert.fail(), line));
  assert.deepEqual(
    places.map(({ line, origin }) => `${line} ${origin?.line}`),
    ["7 2", "7 3", "8 undefined"],
  );
  assert.deepEqual(
    file.tags.flatMap((tag) => (/^\w/.test(tag.getAttribute("href") ?? "") ? tag.line : [])),
    [13, 16],
  );
});

test("an include that cannot be followed is a mistake, and none leaves the project", () => {
  for (const [text, why] of [
    ["<<< ../../outside/a.txt", /outside the project/],
    ["{{#include linked/a.txt}}", /outside the project/],
    ["<!--@include: @/.env-->", /hidden file/],
    ["<<< @/.git/config", /hidden file/],
    ["<<< gone.java", /cannot read gone.java/],
    ["<<< binary.txt", /binary.txt: line 1 is not UTF-8 text/],
    ["<<< A.java#sned", /no region or anchor "sned"/],
    ["<<< Open.java#send", /region "send" of Open.java has no end/],
    ["<<< scripts/craete", /cannot read scripts.craete/],
    ["{{#include lines.txt:9:}}", /no lines/],
    ["{{#include loop.md}}", /loop.md:1: .*includes itself/],
  ] as const) {
    const { mistakes, html } = read(`\n${text}`);
    assert.match(mistakes, new RegExp(`^a.md:2: .*${why.source}`));
    assert.doesNotMatch(html + mistakes, /private(?!\/)/);
  }
});

test("an update rewrites the chapter's own output below an include, and never an include", async () => {
  const included = `<!--@include: parts/part.md#one-->\n<<< lines.txt\n${fence("text", "{{#include brace.txt}}")}`;
  const { file, fences } = read(included + fence("text", "old"));
  const updates = fences.map((block) => ({ line: lineOf(block), written: linesOf(block.text), revised: ["new"] }));
  const refusals = (await updateFile(file.source, updates)).map(({ refusal }) => refusal);
  assert.deepEqual(refusals, ["included", "included", "included", undefined]);
  assert.equal(readFileSync(file.path, "utf8"), included + fence("text", "new"));
});

test("MDX keeps the Markdown inside its components, and names them", () => {
  const text = `import Tabs from "a";
export const a = {

};

{/*
${fence("sh", "hidden")}
*/}
<Tabs values={[{ a: () => 1 }]}
  b="c">
  <TabItem label="Linux">
${indented(fence("sh", "a"))}  </TabItem>
</Tabs>
<step-lab experiment="hello" seed={3} />
<div className="a" data-step-output>
${fence("text", "b")}</div>

It is {a}.`;
  const { code, fences, html, mistakes, warnings } = read(text, "a.mdx");
  assert.deepEqual([code, fences.map(lineOf), mistakes], ["sh: a; text: b", [15, 22], ""]);
  assert.match(html, /^\s*<b>Linux<\/b>.*seed="3"><\/step-lab>\s*<div class="a"/s);
  assert.deepEqual(warnings.match(/\d+: \S+/g), ["12: <Tabs>", "14: <TabItem>", "27: {a}"]);
});

test("the code that Docusaurus shows without a plain fence is a block too", () => {
  for (const [text, code] of [
    [`\`\`\`\`mdx-code-block\n${fence("sh", "a")}\`\`\`\`\n${fence("sh", "b")}`, "sh: a; sh: b"],
    [fence("mdx-code-block", "<Tabs>") + fence("sh", "a") + fence("mdx-code-block", "</Tabs>"), "sh: a"],
    ['<CodeBlock language="bash">{`a \\\\\n  $b \\`c\\``}</CodeBlock>', "bash: a \\|  $b `c`"],
    ['<CodeBlock\n  language="sh" title="A">\n  {`a\nb`}\n</CodeBlock>\n' + fence("sh", "c"), "sh: a|b; sh: c"],
    ['import Part from "./parts/part.md";\n\n<Part />\n', "sh: one; sh: two"],
    [fence("md", 'import Part from "./gone.md";', "<Part />"), 'md: import Part from "./gone.md";|<Part />'],
  ] as const) {
    const chapter = read(text, "a.mdx");
    assert.deepEqual([chapter.code, chapter.mistakes], [code, ""], text);
  }

  assert.match(read('import Part from "./gone.md";\n\n<Part />', "a.mdx").mistakes, /^a.mdx:3: nothing is included/);
  assert.match(read('<CodeBlock language="sh">{`a ${b}`}</CodeBlock>', "a.mdx").warnings, /<CodeBlock>/);
});

test("what a site may show in another way gets a warning with its line, and is no mistake", () => {
  for (const [text, warning] of [
    [fence("mermaid", "a"), /^a.md:1: this mermaid diagram/],
    ["a\n$x_1$\n\n$$\na\n$$", /^a.md:2: mathematics.*\na.md:4: mathematics/],
    ["a\n{% include a.md %}", /^a.md:2: {% include a.md %} is not understood/],
    ["{{< tabs >}}", /^a.md:1: {{< tabs >}}/],
    ["Write `{{#include gone.rs}}`.", /^a.md:1: nothing is included/],
    [fence("java", '--8<-- "A.java"'), /^a.md:2: --8<--/],
    [fence("java file=A.java"), /^a.md:1: file=A.java/],
    ["\n::: tabs\na\n:::", /^a.md:2: the container "tabs"/],
    ['\n::: tip <Badge text="a" />\n:::', /^a.md:2: <Badge>/],
    [`a\n\n${indented(fence("sh", "a"))}`, /^a.md:3: .*indented too far/],
    [`a\n${indented(fence("sh", "a"))}`, /^a.md:2: .*paragraph above/],
    [`<details>\n${fence("sh", "a")}</details>`, /^a.md:2: .*blank line/],
    ["- ```sh\n  a\n\nb", /^a.md:1: .*not closed/],
    ["<<< @/same.sh", /^a.md:1: @.same.sh is read from .*, but your site may show same.sh/],
    ["<<< twice.sh#a", /^a.md:1: twice.sh has several regions "a"/],
    ["a\n<<< scripts/create", /^a.md:2: <<< scripts.create is not understood/],
    [`\u200b${fence("sh", "a")}`, /^a.md:1: .*invisible character, U\+200B/],
    [indented(fence("", "a"), "\u3000\u3000"), /^a.md:1: .*U\+3000.*\na.md:3: .*U\+3000/],
    [fence("\ufeffjava", "a"), /^a.md:1: .*U\+FEFF/],
    [`\`\`\`sh\na\n\`\`\`\u00a0\n\n${fence("", "b")}`, /^a.md:3: .*U\+00A0/],
    ["\u2060<<< ./lines.txt", /^a.md:1: .*U\+2060/],
    ["a\n![](gone.png)", /^a.md:2: src="gone.png"/],
    ['<link rel="stylesheet" href="lines.txt">', /^a.md:1: .*not a .css file/],
    ['<link rel="stylesheet" href="../styles/a.css">', /^a.md:1: .*b.css" is not embedded/],
    ["$5 or $6, $HOME/bin:${PATH}, `{{ a }} $b$ <Tabs>`\n\n<<< Back", /^$/],
  ] as const) {
    const { mistakes, warnings } = read(text);
    assert.match(warnings, warning);
    assert.equal(mistakes, "");
  }
});

test("front matter without its end hides no block above the next rule", () => {
  for (const [text, code] of [
    [`---\ntitle: a\n\n# A\n\n${fence("sh", "a")}\n---\n`, "sh: a"],
    [`---\ntitle: a\n\n1. Run:\n\n${indented(fence("sh", "a"), "   ")}\n---\n`, "sh: a"],
    [`+++\ntitle = "a"\n\n${fence("sh", "a")}\n+++\n`, "sh: a"],
    ["---\ntitle: a\n\n<!--@include: parts/part.md#one-->\n\n---\n", "sh: one"],
    ["<!--@include: parts/open.md-->", "sh: a"],
  ] as const) {
    const found = read(text);
    assert.equal(found.code, code, text);
    assert.match(found.warnings, /^a.md:1: .*front matter is not closed/);
  }
});

test("the page has the author's prose", () => {
  for (const [text, html] of [
    ["1~3 秒，或者 5~10 秒，~~旧~~", /1~3 秒，或者 5~10 秒，<s>旧/],
    ["**注意：**位移", /<strong>注意：<\/strong>/],
    ["## 1. 消费组\n## 1. 消费组", /id="1-消费组".*id="_1-消费组".*id="1-消费组-1".*id="_1-消费组-1"/s],
    ["[[toc]]\n## A `b` {#own}", /href="#own">A b<.*<h2 id="own">A <code>b<\/code><a/s],
    ["a[^n]\n\n[^n]: 脚注", /href="#fn1".*id="fn1".*脚注/s],
    ["::: details *More*\na\n:::", /<summary><em>More<\/em><\/summary>\s*<p>a<\/p>\s*<\/details>/],
    ["> [!TIP]\n> a", /box-tip.*TIP<\/div>\s*<p>\sa/],
    ["a Deque<ProducerBatch>", /Deque&lt;ProducerBatch&gt;/],
    [fence("text,hidelines=~", "~a", "b"), /<span hidden="">a\n<\/span>b\n/],
    [fence("text", "# highlight-next-line", "a", "b"), /<mark>a<\/mark>\nb\n/],
    ["| a | b |\n| - | -: |\n| c | d |", /<td>c<\/td>\s*<td data-align="right">d</],
    ["- [x] a", /checkbox.*checked/],
    ["$a*b*c \\{$", /\$a\*b\*c \\\{\$/],
    ["kafka-topics.sh https://example.org", /<p>kafka-topics.sh <a /],
    [fence("yml", "a: b") + fence("properties", "c=d"), /identifier">a<.*"identifier">c</s],
    [fence("console", "$ a 'b'", "it's"), /"string">'b'<\/span>\nit's/],
    ["<link rel='stylesheet' href='../styles/a.css'/>", /^<style>p .*data:image\/gif.*<\\\/style>.*<\/style>/],
  ] as const)
    assert.match(read(text).html, html);
});

test("the title is that of the front matter, or else of the first heading", () => {
  for (const [text, title, needsHeading] of [
    ['---\n# a comment\ntitle: "A: b"\n---', "A: b", true],
    ["---\ntitle: 3.10\n---\n# A", "3.10", false],
    ["+++\ntitle = '位移'\n+++\n# A\n# B", "位移", true],
    ["---\ntitle: a: b\n---\n# A", "A", false],
    ["text", "a", false],
  ] as const)
    assert.deepEqual(titleOf(read(text).file), { title, needsHeading });
});

test("a link leads to the page of a chapter, or to the heading that it spells in another way", () => {
  const hrefs = ["parts/part.md#one", "loop.html", "/text/loop", "#2.-Kafka", "#gone", "lines.txt", "//a.example/b.md"];
  const { file } = read(`${hrefs.map((href) => `[a](${href})\n`).join("")}## 2. Kafka`);
  linkChapters(file, (chapter) => pagePath(folder, chapter));
  assert.deepEqual(file.tags.flatMap((tag) => tag.getAttribute("href") ?? []).slice(0, -1), [
    "./parts/part.html#one",
    "./loop.html",
    "./loop.html",
    "#2-kafka",
    ...hrefs.slice(4),
  ]);
  assert.deepEqual(file.source.warnings.join().match(/\d+(?=: the link)/g), ["5", "6"]);
});
