// An experiment file inside the element. tests/package/examples.spec.ts runs more Markdown renderers.
import { readFileSync } from "node:fs";

import { HTML_LAB, MARKDOWN_LAB } from "../support/doc-examples.js";
import { SITE, expect, test } from "./host.js";

const RECORDS = ["v0", "v1", "v2"];
const TOML = /```toml\n(.*?)```/s.exec(MARKDOWN_LAB)?.[1] ?? "";

test("a script element runs", async ({ page, host }) => {
  await host.open(HTML_LAB.replace("<step-lab", '<step-lab step="last"'));
  await expect(page.getByRole("heading", { name: "Three records" })).toBeVisible();
  await expect(page.locator(".brokers .cell")).toHaveText(RECORDS);
});

for (const [language, title] of [
  ["en", "Three records"],
  ["zh", "三条消息"],
] as const)
  test(`the manual's Markdown example runs in the book: ${language}`, async ({ page, host }) => {
    const source = readFileSync(new URL(`../../book/${language}/src/embedding.md`, import.meta.url), "utf8");
    const example = MARKDOWN_LAB.replace("Three records", title);
    expect(source).toContain(example);
    await page.goto(`${host.origin}${SITE}book/${language}/embedding.html`);
    const lab = page.locator("#three-records");
    await lab.scrollIntoViewIfNeeded();
    await expect(lab.getByRole("heading", { name: title })).toBeVisible();
    await lab.locator("section.lab").press("End");
    await expect(lab.locator(".brokers .cell")).toHaveText(RECORDS);
  });

test("a highlighted code block runs, in a playground too, but not beside another source", async ({ page, host }) => {
  const lines = TOML.split("\n").map((line) => `<span>${line}<br></span>`);
  const block = `<div class="language-toml"><button>Copy</button><pre><code>${lines.join("")}</code></pre></div>`;
  await page.setViewportSize({ width: 1000, height: 2400 });
  await host.open(
    ["", 'mode="playground"', 'experiment="hello"'].map((more) => `<step-lab ${more}>${block}</step-lab>`).join(""),
  );
  await expect(page.locator("h2")).toHaveText(["Three records", "Three records", "Producing and consuming records"]);
});

test("an error names Markdown only if it has changed the file", async ({ page, host }) => {
  // CommonMark's output for a blank line in the script, and for a code fence without a blank line before it.
  const mangled = HTML_LAB.replace(/\n\n(.*)(?= {2}<\/script>)/s, "\n<pre><code>$1</code></pre>\n");
  const unrendered = '<step-lab>\n```toml\ntitle = "Mine"\n```\n</step-lab>';
  await page.setViewportSize({ width: 1000, height: 3000 });
  await host.open(
    mangled +
      mangled.replace("<step-lab", '<step-lab lang="zh"') +
      unrendered +
      HTML_LAB.replace("kind =", "kin =") +
      `<step-lab><pre><code class="language-toml">${TOML.replace("kind =", "kin =")}</code></pre></step-lab>` +
      HTML_LAB.replace("title =", 'about = """\n    <p>A paragraph</p>\n    """\n    title ='),
  );
  await expect(page.locator(".failure pre")).toHaveText([
    /^Markdown has turned part of this <script> into HTML.*```toml code block.*<script>:4:/s,
    /^Markdown 遇到空行/,
    /^Markdown has left the ```toml code block .* Put a blank line before/,
    /^<script>:7:1/,
    /^<code>:7:1/,
  ]);
  await expect(page.locator("h2")).toHaveText("Three records");
});
