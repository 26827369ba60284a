// `html` and `lab` with several chapters, and what they say of one that they cannot show whole.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";

import { CREATE, fence, prints } from "../chapters/examples.ts";
import { button } from "../support/button.ts";
import { tool } from "../support/chapters.ts";
import { expect, printedUrl, test } from "./fixtures.ts";
import { bin, newDirectory, steplog } from "./project.ts";

const create = (topic: string): string => tool("topics", `--create --topic ${topic}`);
const TABS = fence("sh [Old]", create("a")) + fence("sh [New]", `${create("b")} # [!code --]\n${create("c")}`);
const BOOK = {
  "book/2.md": "---\ntitle: Two\n---\n\n[Onward](<进阶/a b.mdx#消费组>)\n\n<<< ./create.sh",
  "book/10.md": "# Ten\n\n[Gone](gone.md)",
  "book/create.sh": create("included"),
  "book/进阶/a b.mdx": `# Last\n\n[Back](../2)\n\n## 消费组\n\n::: code-group\n${TABS}:::`,
};

function withFiles(files: Record<string, string>): string {
  const directory = newDirectory();
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), text);
  }
  return directory;
}

for (const command of ["html", "lab"])
  test(`${command} shows a folder with its list and links, and a tab runs`, async ({ page, servers }) => {
    const directory = withFiles(BOOK);
    if (command === "html") {
      const { stderr } = await steplog(directory, "html", "book", "-o", "site", "--lang", "en");
      expect(stderr).toMatch(/10.md:3: the link to gone.md/);
      await page.goto(pathToFileURL(join(directory, "site/index.html")).href);
    } else
      await page.goto(printedUrl(await servers.start(directory, bin, "lab", "book", "--port", "0", "--lang", "en")));
    const listed = page.getByRole("main").getByRole("link");
    await expect(listed).toHaveText(["Two", "Ten", "Last"]);
    await listed.first().click();
    await page.getByRole("link", { name: "Onward" }).click();
    await expect(page.locator(":target")).toHaveText("消费组");
    await page.getByText("New", { exact: true }).click();
    await button(page, "Run").click();
    await expect(page.getByText("Created topic c.").first()).toBeVisible();
    await expect(page.getByText(/Created topic [ab]/)).toHaveCount(0);
    await page.getByRole("link", { name: "Previous Ten" }).click();
    await expect(page).toHaveTitle("Ten");
  });

const COURSE = {
  "book/SUMMARY.md": "# Summary\n\n- [Start](index.md)\n\n# Practice\n\n- [Parcels](<more/a b.md>)",
  "book/index.md": "# Course\n\n## Contents\n\nA short course.",
  "book/more/a b.md": [
    "Couriers come first.",
    "## Sending",
    fence("sh", create("parcels")),
    "## Losing",
    '<step-lab id="loss" experiment="acks-0"></step-lab>',
    "## Aside",
    "## Explaining",
    'A message is lost <step-link for="loss" step="last">at the end</step-link>.',
  ].join("\n\n"),
};

for (const command of ["html", "lab"])
  test(`${command} gives a folder the book's contents, search, dark colours and pictures`, async ({
    page,
    servers,
  }) => {
    const directory = withFiles(COURSE);
    await page.setViewportSize({ width: 1366, height: 650 });
    await page.emulateMedia({ colorScheme: "dark" });
    if (command === "html") {
      await steplog(directory, "html", "book", "-o", "site");
      await page.goto(pathToFileURL(join(directory, "site/index.html")).href);
    } else await page.goto(printedUrl(await servers.start(directory, bin, "lab", "book", "--port", "0")));

    const contents = page.getByRole("navigation", { name: "Contents" });
    await expect(contents.locator("p, a")).toHaveText(["Contents", "Course", "Contents", "Practice", "Parcels"]);
    await expect(page.locator("body")).toHaveCSS("background-color", "rgb(23, 27, 34)");
    // The heading keeps its anchor, which the layout also has a use for.
    await contents.getByRole("link", { name: "Contents" }).click();
    await expect(page.locator("h2:target")).toHaveText("Contents");

    await page.keyboard.press("/");
    await page.getByRole("searchbox").fill("couriers");
    await page.getByRole("dialog").getByRole("link", { name: "Parcels" }).click();
    await expect(page.getByRole("heading", { level: 1 })).toHaveText("Parcels");

    await button(page, "Run").click();
    await expect(page.getByText("Created topic parcels.").first()).toBeVisible();
    const leftOf = async (selector: string): Promise<number> => (await page.locator(selector).boundingBox())?.x ?? 0;
    const textRight = await page.locator("#sending").evaluate((heading) => heading.getBoundingClientRect().right);
    await expect.poll(() => leftOf("step-command step-stage")).toBeGreaterThan(textRight);

    // The search knows that a message is a record. The lesson stays beside the last section that drives it.
    await button(page, "Search").click();
    await page.getByRole("searchbox").fill("record");
    await page.getByRole("dialog").getByRole("link", { name: "Explaining" }).click();
    await expect(page.locator(".with-lab h2:target")).toBeInViewport();
    await expect(page.locator(".beside #loss")).toBeInViewport();
  });

test("lab serves only the chapters that one links to, and watches their includes", async ({ page, servers }) => {
  const directory = withFiles(BOOK);
  const url = printedUrl(await servers.start(directory, bin, "lab", "book/进阶/a b.mdx", "--watch", "--port", "0"));
  await page.goto(url);
  await page.getByRole("link", { name: "Back" }).click();
  await expect(page.getByRole("heading")).toHaveText("Two");
  expect((await fetch(new URL("10.html", page.url()))).status).toBe(404);
  writeFileSync(join(directory, "book/create.sh"), create("changed"));
  await expect(page.locator("pre").first()).toContainText("changed");
  await page.getByRole("link", { name: "Onward" }).click();
  await expect(page).toHaveURL(`${url}#消费组`);
});

test("html follows SUMMARY.md, replaces its own pages, and writes none if another file is in the way", async () => {
  const directory = withFiles({ ...BOOK, "book/SUMMARY.md": "- [a](10.md)\n  - [b](2.md)", "site/index.html": "mine" });
  for (let run = 0; run < 2; run++) expect((await steplog(directory, "html", "book")).status).toBe(0);
  expect(readFileSync(join(directory, "book/index.html"), "utf8")).toMatch(/>Ten<.*<li data-depth="1">.*>Two</);
  expect(existsSync(join(directory, "book/SUMMARY.html"))).toBe(false);
  expect((await steplog(directory, "html", "book", "-o", "site")).status).toBe(2);
  expect(readFileSync(join(directory, "site/index.html"), "utf8")).toBe("mine");
  expect(existsSync(join(directory, "site/2.html"))).toBe(false);
});

test("an update leaves alone an output that is true in the chapter that includes it", async () => {
  const part = fence("sh", tool("topics", "--list")) + prints("t");
  const files = {
    "book/a.md": `${CREATE}<!--@include: part.md-->\n<!--@include: more.md#list-->`,
    "book/part.md": part,
    "book/more.md": `${fence("sh", create("u"))}## List\n\n${part}`,
  };
  const directory = withFiles(files);

  const { status, stdout, stderr } = await steplog(directory, "check", "book", "--update");
  expect([status, stdout.match(/\w+\.md(?=.*FAILED)/g)]).toEqual([1, ["more.md"]]);
  expect(stderr).toMatch(/part.md is read only as a part of[^]*more.md:\d+: not updated, because another chapter/);
  for (const [name, text] of Object.entries(files)) expect(readFileSync(join(directory, name), "utf8")).toBe(text);
});

test("a single file has the chapter's scripts and text as they are written", async () => {
  const script = '<script src="https://example.org/a.js"></script>';
  const link = '<a data-beside="" href="https://example.org">a</a>';
  const directory = withFiles({
    "a.md": `${script}\n\n${link}\n\n${fence("text", 'icon = "./favicon.svg"')}${CREATE}`,
  });

  expect((await steplog(directory, "html", "a.md")).status).toBe(0);
  const [main] = /<main>.*?<\/main>/s.exec(readFileSync(join(directory, "a.html"), "utf8")) ?? [];
  for (const text of [script, link, '"./favicon.svg"']) expect(main).toContain(text);
});

test("a text file gets advice, and a chapter without code a warning", async () => {
  const directory = withFiles({
    "a.txt": `Orders\n\n${CREATE}`,
    "b.md": "# Orders",
    "lab.txt": '# A lab\ntopic = [{ name = "t" }]',
  });
  for (const [args, status, message] of [
    ...["html", "lab", "check"].map((command) => [`${command} a.txt`, 2, /Save the chapter as a.md/] as const),
    ["html b.md", 0, /warning: b.md: no block can run/],
    ["html lab.txt -o lab.html", 0, /Wrote/],
  ] as const) {
    const result = await steplog(directory, ...args.split(" "));
    expect.soft([result.status, result.stderr]).toEqual([status, expect.stringMatching(message)]);
  }
});
