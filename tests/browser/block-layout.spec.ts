// Where the result of a code block is drawn, and how much room it takes, in the window of a small laptop.
import type { Locator, Page } from "@playwright/test";

import { tool } from "../support/chapters.js";
import { button, expect, pre, test } from "./host.js";

test.use({ viewport: { width: 1366, height: 650 }, contextOptions: { reducedMotion: "reduce" } });

const sh = (...lines: string[]): string => pre(lines.join("\n"), "sh");
const chapter = (...blocks: string[]): string =>
  `<link rel="stylesheet" href="/host.css"><main data-step-commands>${blocks.join("")}</main>`;
const COLUMN = "main { max-width: 720px; padding-block: 100vh }";
const PRODUCE = `printf 'a\\nb\\nc\\n' | ${tool("console-producer", "--topic t")}`;
/** Edges lie on fractions of a pixel. */
const WHOLE = { ratio: 0.99 };

const boxOf = (part: Locator): Promise<DOMRect> =>
  part.evaluate((of) => of.getBoundingClientRect().toJSON() as DOMRect);

async function run(page: Page, index: number): Promise<Locator> {
  const block = page.locator("step-command").nth(index);
  await button(block, "Run").click();
  await expect(block.locator(".result")).toHaveAttribute("data-status", "passed");
  return block;
}

test("a command that changes nothing has no picture until the reader asks for it", async ({ host, page }) => {
  host.files.set("/host.css", COLUMN);
  await host.open(chapter(sh(tool("topics", "--describe --topic u")), sh(PRODUCE), sh(tool("topics", "--list"))));
  const stage = page.locator("step-stage");
  // The topic that steplog supplies for a block is no effect of that block.
  await run(page, 0);
  await expect(button(page, "Show the cluster")).toBeVisible();
  await run(page, 1);
  await expect(stage.locator(".brokers .record")).toHaveCount(3);

  const block = await run(page, 2);
  await expect(stage).toHaveCount(0);
  expect((await boxOf(block.locator(".screen"))).width).toBe(720);
  await button(block, "Show the cluster").click();
  await expect(stage.locator(".brokers")).toBeInViewport(WHOLE);
});

test("in the book, Run leaves the code in view, with the picture beside it", async ({ page }) => {
  await page.goto("/book/en/delivery.html");
  const block = page.locator("step-command[for=processed-ids]");
  // The text above the block may still change its height.
  await expect(async () => {
    await block.evaluate((of) => scrollBy({ top: of.getBoundingClientRect().top - 110, behavior: "instant" }));
    await expect(button(block, "Run")).toBeInViewport({ ...WHOLE, timeout: 300 });
  }).toPass();
  // A real click would scroll to the button.
  await button(block, "Run").dispatchEvent("click");
  await expect(block.getByText("Finished.")).toBeInViewport(WHOLE);
  await expect(block.locator("step-stage")).toBeInViewport(WHOLE);

  const code = block.locator("pre:has(> code)").last();
  await expect(code).toBeInViewport(WHOLE);
  expect((await boxOf(block.locator("step-stage"))).left).toBeGreaterThan((await boxOf(code)).right);
});

test("the picture is below the output where the host has a sidebar, and is as tall as its cards", async ({
  host,
  page,
}) => {
  host.files.set("/host.css", `${COLUMN} aside { position: fixed; inset: 0 0 0 900px }`);
  await host.open(`${chapter(sh(PRODUCE))}<aside></aside>`);
  const block = await run(page, 0);
  const stage = block.locator("step-stage");
  await expect(stage.locator(".acknowledged .chip")).toHaveCount(3);
  expect((await boxOf(stage)).top).toBeGreaterThanOrEqual((await boxOf(block.locator(".screen"))).bottom);

  // The height must also stay the same from one render to the next.
  for (let render = 0; render < 3; render++) {
    await stage.evaluate(() => dispatchEvent(new Event("resize")));
    const blankPx = (await boxOf(stage.locator(".cluster"))).height - (await boxOf(stage.locator(".flow"))).height;
    expect(blankPx).toBeGreaterThanOrEqual(0);
    expect(blankPx).toBeLessThanOrEqual(24);
  }

  await button(stage, "Actions for Broker 1").click();
  await expect(stage.getByRole("dialog").getByRole("button").last()).toBeInViewport(WHOLE);
});

test("the end of a long listing, its first output and its last remark are in view together", async ({ host, page }) => {
  const sends = `for (int i = 0; i < 40; i++)
    System.out.println(producer.send(new ProducerRecord<>("t", "v")).get().offset());`;
  host.files.set("/host.css", COLUMN);
  await host.open(chapter(pre(`${"// …\n".repeat(50)}${sends}`, "java")));
  const block = await run(page, 0);
  for (const part of [block.locator(".stdout").first(), block.locator(".interpreter"), block.locator("step-stage")])
    await expect(part).toBeInViewport({ ratio: 0.9 });
  // This is more than a host's header and three lines.
  expect((await boxOf(page.locator("main > pre"))).bottom).toBeGreaterThan(130);
});

test("idle time takes little of a block's timeline", async ({ host, page }) => {
  host.files.set("/host.css", COLUMN);
  const playground = '<step-lab mode="playground" experiment="playground-single"></step-lab>';
  await host.open(chapter(sh(PRODUCE), playground));
  const block = await run(page, 0);
  await button(page, "+60 s").click();
  await expect(block.locator("time")).toHaveText(/^[6-9]\d\.|^\d{3}/);

  const slider = block.getByRole("slider");
  const { width, height } = await boxOf(slider);
  await slider.click({ position: { x: width / 5, y: height / 2 } });
  await expect(block.locator(".brokers .record")).toHaveCount(0);
});

test("the echoes of long commands leave room for their outputs", async ({ host, page }) => {
  const create = (topic: string) =>
    `# Create ${topic}\n${tool("topics", `--create --topic ${topic}`).replaceAll(" --", " \\\n  --")}`;
  host.files.set("/host.css", COLUMN);
  await host.open(chapter(sh(create("a"), create("b"), create("c"))));

  const block = await run(page, 0);
  for (const topic of "abc") await expect(block.getByText(`Created topic ${topic}.`)).toBeInViewport(WHOLE);
});
