// The Files tab: segments, lookups, bytes, compaction, and the reader's own files.
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";

import { axeViolations, expect, test } from "./lab.js";

const LOG = "00000000000000000000.log";
const fixture = (directory: string, name = LOG): string =>
  join(import.meta.dirname, "../fixtures/segments", directory, name);

test("a lookup leads through the index into the log, and fields and bytes select each other", async ({ lab }) => {
  await lab.open("read-from-offset", 'step="last"');
  const files = lab.element.locator("step-files");
  await expect(files.getByRole("listitem")).toContainText(["base offset 8", "offset 12 → byte 4284", "3 batches"]);
  await files.getByRole("spinbutton").fill("3");
  await expect(files.getByRole("listitem")).toContainText(["base offset 0", "no entry", "4 batches"]);
  expect(await axeViolations(lab.page, "step-lab")).toEqual([]);

  await files.getByRole("button", { name: "00000000000000000008.index" }).click();
  await files.getByRole("button", { name: "offset 12 → byte 4284" }).click();
  await files.getByRole("option", { name: "base_offset 12" }).click();
  await expect(files.locator(".byte.selected")).toHaveText(["00", "00", "00", "00", "00", "00", "00", "0c"]);
  await files.locator(".byte").nth(16).click();
  await expect(files.getByRole("listbox").getByRole("option", { selected: true })).toHaveText("magic 2");
  expect(await axeViolations(lab.page, "step-lab")).toEqual([]);
});

test("unflushed batches are marked, and a segment can be downloaded", async ({ lab }) => {
  await lab.open("flush-and-power-cut", 'step="2" knobs="flush.messages=4"');
  await expect(lab.element.getByRole("button", { name: /^Batch .*not flushed/ })).toHaveCount(2);
  await lab.element.getByRole("button", { name: LOG }).click();
  const [download] = await Promise.all([lab.page.waitForEvent("download"), lab.button("Download").click()]);
  expect(download.suggestedFilename()).toBe(LOG);
  expect(await readFile(await download.path())).toHaveLength(770);
});

test("compaction is shown before and after", async ({ lab }) => {
  await lab.open("compaction", 'step="3"');
  await expect(lab.element.locator(".record.removed b")).toHaveText(["tea=3", "jam=5", "tea=4"]);
  await expect(lab.element.locator(".cards").last().locator("b")).toHaveText([
    "",
    "egg=2",
    "jam=null",
    "tea=6",
    "fig=9",
  ]);
  await expect(lab.element.locator(".cards").last().locator(".gap")).toHaveText("0–2");
});

test("Kafka's own files open locally, also compressed, damaged or very large", async ({ lab }, info) => {
  await lab.open("hello", 'view="files"');
  const files = lab.element.locator("step-files");
  const picker = files.locator("input[type=file]");
  await picker.setInputFiles(fixture("tiny-zstd"));
  await expect(files.locator(".batch .record")).toHaveCount(3);

  const log = await readFile(fixture("one-by-one"));
  await picker.setInputFiles({ name: LOG, mimeType: "application/octet-stream", buffer: log.subarray(0, 100) });
  await expect(files.locator(".batch")).toContainText(["offset 0, 72 bytes", "torn batch"]);

  await writeFile(info.outputPath(LOG), Buffer.alloc(72 * 1_000_000, log.subarray(0, 72)));
  await picker.setInputFiles(info.outputPath(LOG));
  await expect(files.getByRole("status")).toContainText("Only the first 64 MiB");
  await expect(files.locator(".batch")).toHaveCount(16);
});
