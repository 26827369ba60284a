// A reader asks what would be with another client setting, from the start or from some moment on.
import { Reader, expect, test } from "./reader.js";

const course = (reader: Reader, name: string | RegExp): ReturnType<Reader["button"]> =>
  reader.lab.locator("step-branches thead").getByRole("button", { name });

async function sets(reader: Reader, from: string, to: string, button?: string): Promise<void> {
  const program = reader.lab.locator("step-program").first();
  await program.getByRole("button", { name: from }).click();
  await program.getByRole("textbox").fill(to);
  await (button ? reader.button(button).click() : program.getByRole("textbox").press("Enter"));
}

test("with acks=all from just before the kill on nothing is lost, and the address leads there", async ({ page }) => {
  const reader = await Reader.opens(page, "/?experiment=acks-0");
  await sets(reader, "acks=0", "acks=all", "From here on");
  await expect(course(reader, /as it was/)).toHaveAttribute("aria-pressed", "false");
  await expect(course(reader, /acks=all/)).toHaveAttribute("aria-pressed", "true");
  await expect(reader.lab.locator("step-branches")).toContainText("once you have run to the end");
  await reader.runsToTheEnd();
  const row = (name: RegExp): ReturnType<Reader["button"]> =>
    reader.lab.locator("step-branches tbody tr").filter({ hasText: name });
  await expect(
    row(/^\s*lost/)
      .locator("td")
      .last(),
  ).toHaveText("0");
  await expect(row(/first difference/)).toContainText(/AcksLab: #\d+ ok.*here/s);

  // The first record that fares otherwise: each of its fates leads to the course and the instant where it was decided.
  const fates = row(/what becomes of/).getByRole("button");
  await expect(fates).toHaveText(["told ok, lost", /in the log|failed/]);
  await fates.first().click();
  await expect(course(reader, /as it was/)).toHaveAttribute("aria-pressed", "true");
  await expect(reader.lab.locator("step-why")).toContainText("was reported ok and is lost");
  expect(await reader.us()).toBeLessThan(4_000_000);

  await course(reader, /acks=all/).click();
  await expect.poll(() => page.url()).toContain("act=set.");
  const address = page.url();
  await page.goto("about:blank");
  await Reader.opens(page, address);
  await expect(course(reader, /acks=all/)).toHaveAttribute("aria-pressed", "true");
});

test("three brokers keep with acks=all the promise that they break with acks=1", async ({ page }) => {
  const reader = await Reader.opens(page, "/?experiment=acks-1-loss", "acks-1-loss");
  await sets(reader, "acks=1", "acks=all");
  await reader.runsToTheEnd();
  await expect(reader.lab.locator("step-promises .holds")).toHaveCount(3);
  await expect(reader.lab.locator("step-branches tbody")).toContainText("first difference");
  await course(reader, /as it was/).click();
  await expect(reader.lab.locator("step-promises .broken")).toHaveCount(1);
});

test("a value that Kafka refuses is answered in Kafka's words", async ({ page }) => {
  const reader = await Reader.opens(page, "/?experiment=acks-0");
  await sets(reader, "what if", "acks=2");
  const program = reader.lab.locator("step-program").first();
  await expect(program.getByRole("alert")).toContainText(
    "ConfigException: Invalid value 2 for configuration acks: String must be one of: all, -1, 0, 1",
  );
  await expect(reader.lab.locator("step-branches")).toHaveCount(0);
});

test("from the end of a long course a reader comes to the end of a shorter one", async ({ page }) => {
  const reader = await Reader.opens(page, "/?experiment=acks-0");
  const track = reader.lab.getByRole("slider");
  const shorter = Number(await track.getAttribute("aria-valuemax"));
  await sets(reader, "acks=0", "acks=all");
  await expect.poll(async () => Number(await track.getAttribute("aria-valuemax"))).toBeGreaterThan(shorter);
  await track.press("End");
  await course(reader, /as it was/).click();
  await expect(track).toHaveAttribute("aria-valuemax", String(shorter));
  await expect(track).toHaveAttribute("aria-valuenow", String(shorter));
});

test("a setting changed at the end of a run applies from the start", async ({ page }) => {
  const reader = await Reader.opens(page, "/?experiment=acks-1-loss", "acks-1-loss");
  await reader.runsToTheEnd();
  await expect(reader.lab.locator("step-promises .broken")).toHaveCount(1);
  await sets(reader, "acks=1", "acks=all");
  await expect(course(reader, /acks=all.*from the start/)).toHaveAttribute("aria-pressed", "true");
  await expect(reader.lab.locator("step-promises .holds")).toHaveCount(3);
  await expect.poll(() => page.url()).toMatch(/at=end&act=rerun\./);
  const facts = await reader.facts();
  await page.reload();
  await expect(course(reader, /acks=all/)).toHaveAttribute("aria-pressed", "true");
  expect(await reader.facts()).toEqual(facts);
});

for (const [codec, button] of [
  ["gzip", "Rerun from the start"],
  ["zstd", "From here on"],
] as const) {
  test(`compression.type=${codec} loses no more records, as a setting and in a link`, async ({ page }) => {
    const reader = await Reader.opens(page, "/?experiment=acks-0");
    await reader.runsToTheEnd();
    const lost = await reader.cells("lost").count();
    expect(lost).toBeGreaterThan(0);
    await reader.seek(1);
    await sets(reader, "what if", `compression.type=${codec}`, button);
    await expect(course(reader, codec)).toHaveAttribute("aria-pressed", "true");
    await reader.runsToTheEnd();
    await expect(reader.cells("lost")).toHaveCount(lost);
    await expect.poll(() => page.url()).toContain("at=end");
    await page.reload();
    await expect(course(reader, codec)).toHaveAttribute("aria-pressed", "true");
    await expect(reader.cells("lost")).toHaveCount(lost);
  });
}
