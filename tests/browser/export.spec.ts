// Exports from Share, on a host with a strict Content Security Policy.
import { readFile } from "node:fs/promises";
import { unzipSync } from "fflate";
import { GifReader } from "omggif";

import { type Lab, axeViolations, expect, test } from "./lab.js";

async function exported(lab: Lab, format: string): Promise<{ name: string; bytes: Buffer }> {
  if (!(await lab.popover.isVisible())) await lab.element.getByRole("button", { name: /^(Share|分享)$/ }).click();
  const [file] = await Promise.all([lab.page.waitForEvent("download", { timeout: 0 }), lab.button(format).click()]);
  return { name: file.suggestedFilename(), bytes: await readFile(await file.path()) };
}

const pngSize = (png: Uint8Array): number[] => [16, 20].map((at) => Buffer.from(png).readUInt32BE(at));

/** The text of an SVG file, as the browser reads it. */
function textOf(lab: Lab, svg: Buffer): Promise<string> {
  return lab.page.evaluate((source) => {
    const parsed = new DOMParser().parseFromString(source, "image/svg+xml");
    if (parsed.querySelector("parsererror, foreignObject, script")) throw new Error(source);
    return [...parsed.querySelectorAll("text")].map(({ textContent }) => textContent).join(" ");
  }, svg.toString());
}

test("the picture is the reader's step, with its knobs, and leaves the lab as it is", async ({ lab, page }) => {
  await lab.open("acks-and-failover", 'step="last"');
  await lab.knob("all").click();
  await lab.press("End");
  const before = await lab.status();
  const svg = await exported(lab, "SVG");
  expect(svg.name).toBe("acks-and-failover.svg");
  expect(await textOf(lab, svg.bytes)).toMatch(/acks: all.*Broker 1.*crashed.*Broker 2.* 0 lost/s);
  expect(pngSize((await exported(lab, "PNG")).bytes)[0]).toBe(1440);
  await expect(lab.popover).toContainText("Downloaded acks-and-failover.png");
  expect(await axeViolations(page, "step-lab")).toEqual([]);
  expect(await lab.status()).toEqual(before);
  await expect(page.locator("step-figure")).toHaveCount(0);
});

test("the picture has a share group's locks", async ({ lab }) => {
  await lab.open("share-lock-timeout");
  expect(await textOf(lab, (await exported(lab, "SVG")).bytes)).toMatch(/×1 Printer 1 30 s \w+: start offset 0/);
});

test("the picture is of the tab that is open", async ({ lab }) => {
  await lab.open("hello", 'step="last" view="sequence"');
  expect(await textOf(lab, (await exported(lab, "SVG")).bytes)).toContain("Produce");
});

test("Markdown has a caption and an image for each step, and its link opens the run", async ({ lab, page }) => {
  await lab.open("acks-and-failover", 'lang="zh"');
  await lab.knob("all").click();
  const { stepCount } = await lab.status();
  const files = unzipSync((await exported(lab, "Markdown")).bytes);
  const markdown = Buffer.from(files["acks-and-failover.md"] ?? []).toString();
  const steps = [...markdown.matchAll(/^\*\*\d\/\d\*\* .*\p{sc=Han}.*\n\n!\[.*\]\((.*)\)$/gmu)];
  expect(steps.map(([, image = ""]) => pngSize(files[image] ?? new Uint8Array())[0])).toEqual(
    Array(stepCount).fill(1440),
  );
  const strip = pngSize((await exported(lab, "长图")).bytes);
  const heights = steps.map(([, image = ""]) => pngSize(files[image] ?? new Uint8Array())[1] ?? 0);
  expect(strip[1]).toBeGreaterThan(heights.reduce((sum, height) => sum + height));

  await page.goto("about:blank");
  await page.goto(/\]\((http.*)\)\n$/.exec(markdown)?.[1] ?? "");
  await lab.expectStatus({ knobs: { acks: "all" } });
});

test("a GIF in Chinese moves, has twice the lab's pixels, and is under 2 MB", async ({ lab }) => {
  test.slow();
  await lab.open("hello", 'lang="zh"');
  const { bytes } = await exported(lab, "GIF 动图");
  const gif = new GifReader(bytes);
  expect([gif.width, gif.loopCount()]).toEqual([1440, 0]);
  expect(gif.numFrames()).toBeGreaterThan(5 * (await lab.status()).stepCount);
  expect(bytes.length).toBeLessThan(2_000_000);
});

test("the steps of a playground show what the reader did", async ({ lab }) => {
  await lab.open(
    "playground",
    'mode="playground"',
    "lab=playground&v=3&mode=playground&at=30000000&act=do.3000000_0.node/1/kill&end=1",
  );
  const markdown = Buffer.from(unzipSync((await exported(lab, "Markdown")).bytes)["playground.md"] ?? []).toString();
  expect(markdown).toMatch(/1\/\d\*\* The cluster before.*2\/\d\*\* Broker 1 (is killed|crashe[sd]).*leader/is);
});

test("an author's text stays text in SVG and Markdown", async ({ lab, host }) => {
  const text = "<script>[x](y) & \\u0001 **粗体。**后文";
  const step = (when: string): string => `[[step]]\nwhen = "${when}"\ntext = "${text}"\n`;
  const client = '[[client]]\nname = "</svg>"\nkind = "producer"\nprogram = "await send(t, v)\\nwait 1 s"\n';
  host.files.set(
    "/blog/mine.toml",
    `[[topic]]\nname = "t"\n${client}${["start", "count(ok) == 1", "end"].map(step).join("")}`,
  );
  await host.open('<step-lab src="mine.toml"></step-lab>');
  await lab.ready();
  expect(await textOf(lab, (await exported(lab, "SVG")).bytes)).toMatch(/<script>\[x\]\(y\) &.*<\/svg>/s);
  const markdown = Buffer.from(unzipSync((await exported(lab, "Markdown")).bytes)["mine.md"] ?? []).toString();
  expect(markdown).toContain("\\<script\\>\\[x\\](y) \\& ");
  expect(markdown).toContain("<b>粗体。</b>后文");
});
