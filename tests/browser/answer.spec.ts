// What a reader finds out: facts, fates, causes, bytes.
import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import type { Locator } from "@playwright/test";

import { isRight } from "../../www/src/guess.js";
import { Reader, expect, test } from "./reader.js";

/** What the experiments ask at their opening, where one value is right, with the answer as a reader would type it. */
function openingAsks(): { experiment: string; fact: string; answer: string }[] {
  const root = join(import.meta.dirname, "../experiments");
  const folders = readdirSync(root, { withFileTypes: true }).filter((entry) => entry.isDirectory());
  return folders.flatMap(({ name: experiment }) => {
    const file = readFileSync(join(root, experiment, "experiment.toml"), "utf8");
    if (!/^places = .*"page"/m.test(file)) return [];
    const facts = new Map(
      [...file.matchAll(/^\[\[fact\]\]\nname = "(\w+)"\n(?:.+\n)*?expected = (-?\d+|"[^"]+"|\[.*\])$/gm)].map(
        ([, name, value]) => [name, JSON.parse(value ?? "") as number | number[] | string],
      ),
    );
    return [...file.matchAll(/^\[\[opening\.ask\]\]\nfact = "(\w+)"$/gm)].flatMap(([, fact = ""]) => {
      const value = facts.get(fact);
      const answer = typeof value === "string" ? value.split(":")[0] : value?.toString();
      return answer === undefined ? [] : [{ experiment, fact, answer }];
    });
  });
}

test("acks-0 ends with the facts that must hold, and prose and table agree", async ({ page }) => {
  const reader = await Reader.opens(page);
  await reader.runsToTheEnd();
  const figure = async (name: string): Promise<number> =>
    Number(await page.locator(`step-fact[experiment="acks-0"][name="${name}"] span`).first().innerText());
  const [sent, ok, failed, landed, lost] = [
    await figure("sent"),
    await figure("ok"),
    await figure("failed"),
    await figure("landed"),
    await figure("lost"),
  ];
  expect(sent).toBe(400);
  expect(ok + failed).toBe(400);
  expect(lost).toBe(ok - landed);
  expect(lost).toBeGreaterThanOrEqual(1);
  expect(failed).toBeGreaterThanOrEqual(3);
  expect(await figure("offset_minus_one")).toBe(ok);
  const table = [...(await reader.facts()).values()];
  for (const value of [sent, ok, failed, landed, lost]) expect(table).toContain(String(value));
  await expect(reader.lab.locator("step-facts .broken")).toHaveCount(0);
  await expect(reader.cells("lost")).toHaveCount(lost);
  await expect(reader.cells("failed")).toHaveCount(failed);
  await expect(reader.cells("ok")).toHaveCount(landed);
});

test("acks=1 and acks=all lose nothing that was reported ok, and the patient producer loses and fails nothing", async ({
  page,
}) => {
  await Reader.opens(page);
  const figure = (experiment: string, name: string): Promise<string> =>
    page.locator(`step-fact[experiment="${experiment}"][name="${name}"] span`).first().innerText();
  for (const experiment of ["acks-1", "acks-all"]) {
    await expect.poll(() => figure(experiment, "lost")).toBe("0");
    expect(Number(await figure(experiment, "failed"))).toBeGreaterThan(0);
  }
  await expect.poll(() => figure("acks-0-prevented", "lost")).toBe("0");
  expect(await figure("acks-0-prevented", "failed")).toBe("0");
});

test("a guess is compared with what happened, and the summary and the book's figures are uncovered", async ({
  page,
}) => {
  const reader = await Reader.opens(page);
  const question = reader.lab.locator("step-question");
  const summary = reader.lab.locator(".summary");
  await expect(summary, "it gives the answer away").toHaveCount(0);
  for (const field of await question.getByRole("textbox").all()) await field.fill("400");
  await question.getByRole("button", { name: "Run to the end" }).click();
  await expect(summary).toBeVisible({ timeout: 30_000 });
  await expect(question.getByRole("definition")).toHaveCount(3, { timeout: 30_000 });
  await expect(question).toContainText("Not as you guessed");
  await expect(question.locator(".off").first()).toHaveText("✗ you: 400");
  await expect(reader.lab.locator("step-facts .book").filter({ hasText: "393" }).first()).toBeVisible();
});

test("a list and a word can be guessed, and what is left empty is neither right nor wrong", async ({ page }) => {
  test.slow();
  const guessed = async (experiment: string, ...guesses: string[]): Promise<Locator> => {
    const reader = await Reader.opens(page, `/?experiment=${experiment}`, experiment);
    const question = reader.lab.locator("step-question");
    for (const [index, guess] of guesses.entries()) await question.getByRole("textbox").nth(index).fill(guess);
    await question.getByRole("button", { name: "Run to the end" }).click();
    await expect(question.getByRole("definition").first()).toBeVisible({ timeout: 30_000 });
    return question;
  };
  const words = await guessed("min-insync", "not_enough_replicas", "NotEnoughReplicasException");
  await expect(words.locator(".hit")).toHaveText("✓ you: not_enough_replicas");
  await expect(words.locator(".off")).toHaveText("✗ you: NotEnoughReplicasException");
  const lists = await guessed("isr-shrink-expand", "[2,1]", "");
  await expect(lists.locator(".hit")).toHaveText("✓ you: [2,1]");
  await expect(lists.locator(".off")).toHaveCount(0);
  await expect(lists.getByRole("status")).toHaveText("All as you guessed.");
  const nothing = await guessed("unflushed-leader", " ");
  await expect(nothing.locator(".hit, .off")).toHaveCount(0);
  await expect(nothing.getByRole("status")).toHaveText("You made no guess.");
});

test("who goes to the end without a guess is told the answer, and keeps it when stepping back", async ({ page }) => {
  const reader = await Reader.opens(page, "/?experiment=isr-shrink-expand", "isr-shrink-expand");
  const question = reader.lab.locator("step-question");
  await expect(question.getByRole("textbox")).toHaveCount(2);
  await reader.runsToTheEnd();
  await expect(question.getByRole("textbox")).toHaveCount(0);
  await expect(question.getByRole("definition")).toHaveText(["1, 2", "1, 2, 3"]);
  await expect(question.getByRole("status")).toHaveText("You made no guess.");
  await reader.button("To the beginning").click();
  await expect(question.getByRole("definition")).toHaveText(["1, 2", "1, 2, 3"]);
});

test("replicas are written as Kafka writes them, and the book has a column only where it has a figure", async ({
  page,
}) => {
  const replicated = await Reader.opens(page, "/?experiment=isr-shrink-expand", "isr-shrink-expand");
  await replicated.runsToTheEnd();
  expect((await replicated.facts()).get("AR of the busy topic")).toBe("1, 2, 3");
  await expect(replicated.lab.locator("step-replicas").first()).toContainText("AR 1, 2, 3");
  await expect(replicated.lab.locator("step-facts").getByRole("columnheader", { name: "book" })).toHaveCount(0);
  const single = await Reader.opens(page);
  await expect(single.lab.locator("step-facts").getByRole("columnheader", { name: "book" })).toHaveCount(1);
});

test("every opening question has an answer that a reader can type", async ({ page }) => {
  test.slow();
  const asks = openingAsks();
  expect(asks.length).toBeGreaterThan(50);
  await page.goto("/?experiment=hello");
  await page.evaluate((all) => {
    for (const { experiment, fact } of all) {
      const figure = document.createElement("step-fact");
      figure.setAttribute("experiment", experiment);
      figure.setAttribute("name", fact);
      document.body.append(figure);
    }
  }, asks);
  const figures = page.locator("step-fact span");
  await expect(figures).toHaveCount(asks.length, { timeout: 120_000 });
  const shown = await figures.allInnerTexts();
  const wrong = asks.filter(({ answer }, index) => !isRight(answer, (shown[index] ?? "").replace("−", "-")));
  expect(wrong).toEqual([]);
});

test("a guess is right however it is written, and only then", () => {
  for (const [guess, value] of [
    ["-1", -1],
    ["−1", -1],
    ["10", "[10, 10, 10]"],
    ["1, 2,3", "[1-3]"],
    ["[1,2,3]", "[1-3]"],
    ["1-3", "[1-3]"],
    ["１，２，３", "[1-3]"],
    ["timeout", "TimeoutException"],
    ["notenoughreplicasexception", "NotEnoughReplicasException: Messages are rejected"],
  ] as const)
    expect(isRight(guess, value), `${guess} for ${value}`).toBe(true);
  for (const [guess, value] of [
    ["1", -1],
    ["10", "[5, 10, 10]"],
    ["1, 3", "[1-3]"],
    ["4, 4", 4],
    ["many", 4],
    ["exception", "TimeoutException"],
    ["0", null],
  ] as const)
    expect(isRight(guess, value), `${guess} for ${value}`).toBe(false);
});

test("what varies from run to run is guessed right anywhere in the range that was recorded", () => {
  for (const [guess, value, expected, right] of [
    ["396", 392, "396 … 397", true],
    ["392", 392, "396 … 397", true],
    ["391", 392, "396 … 397", false],
    ["398", 392, "396 … 397", false],
    ["50", 49, "≥ 1", true],
    ["0", 49, "≥ 1", false],
    ["400", 6, "≥ 1", false],
    ["4,300", 4709, "4239 … 5179", true],
    ["", 0, "0 … 1", false],
    ["11", 10, "10", false],
  ] as const)
    expect(isRight(guess, value, expected), `${guess} for ${value} in ${expected}`).toBe(right);
});

test("an experiment that packs loads the codecs, and its question does not give the answer away", async ({ page }) => {
  const reader = await Reader.opens(page, "/book/en/experiments/compression.html", "compression");
  const question = reader.lab.locator("step-question");
  await expect(question.getByRole("textbox")).toHaveCount(2);
  await expect(question).toContainText("bytes with zstd");
  await expect(question).not.toContainText("1915");
  for (const field of await question.getByRole("textbox").all()) await field.fill("400");
  await question.getByRole("button", { name: "Run to the end" }).click();
  // What Kafka's own zstd makes of the same records is 1915 bytes; a tenth more or less is said to be right.
  const zstd = question.getByRole("definition").first().locator("b");
  await expect(zstd).toBeVisible({ timeout: 30_000 });
  expect(Math.abs(parseInt((await zstd.innerText()).replace(/\D/g, ""), 10) - 1915)).toBeLessThanOrEqual(191);
});

test("a lost record says why in links, each of which jumps to its instant", async ({ page }) => {
  const reader = await Reader.opens(page);
  await reader.runsToTheEnd();
  await reader.cells("lost").first().click();
  const why = reader.lab.locator("step-why");
  await expect(why.locator("h3")).toContainText("was reported ok and is lost");
  const links = why.locator("li");
  await expect(why).toContainText("died unread");
  await expect(why).toContainText(/was killed|stopped reading/);
  await expect(why).toContainText("called send()");
  for (const link of await links.all()) {
    const told = await link.locator("time").innerText();
    await link.getByRole("button").click();
    await expect(reader.lab.locator(".caption time")).toHaveText(told);
  }
});

test("a lost frame ends half-way in a cross", async ({ page }) => {
  const reader = await Reader.opens(page);
  await reader.runsToTheEnd();
  await reader.cells("lost").last().click();
  await reader.lab.locator("step-why li").filter({ hasText: "died unread" }).getByRole("button").click();
  const [from, to, cross] = await reader.lab.locator("step-diagram").evaluate((diagram) => {
    const x = (selector: string): number => {
      const box = diagram.shadowRoot?.querySelector(selector)?.getBoundingClientRect();
      return box ? box.left + box.width / 2 : NaN;
    };
    return [x(".lane:not(.ahead)"), x(".lane-off"), x(".frame.lost .cross")];
  });
  expect(Math.abs((cross ?? NaN) - ((from ?? NaN) + (to ?? NaN)) / 2)).toBeLessThan(3);
});

test("fields and bytes of a frame light each other up", async ({ page }) => {
  const reader = await Reader.opens(page);
  await reader.lab.locator("step-diagram .frame .tip").last().click({ force: true });
  const inspector = reader.lab.locator("step-inspector");
  await expect(inspector.locator("h3")).toContainText("Produce");
  const acks = inspector.locator(".field").filter({ has: page.locator(".name", { hasText: /^acks$/ }) });
  await acks.hover();
  const lit = inspector.locator(".byte.lit");
  await expect(lit).toHaveText(["00", "00"]);
  await inspector.locator(".byte").first().hover();
  await expect(acks).not.toHaveClass(/lit/);
  await lit.first().hover();
  await expect(inspector.locator(".field.lit")).toHaveCount(1);
  const fields = inspector.getByRole("listbox", { name: "Fields" });
  await fields.focus();
  await fields.press("ArrowDown");
  await expect(inspector.locator(".field.lit")).toHaveCount(1);
});

test("a log shows its segment file as bytes and fields", async ({ page }) => {
  const reader = await Reader.opens(page, "/?experiment=hello", "hello");
  await reader.runsToTheEnd();
  await reader.lab.locator("step-log").getByRole("button", { name: "file" }).click();
  const inspector = reader.lab.locator("step-inspector");
  await expect(inspector.locator("h3")).toContainText("Segment file");
  const offsets = inspector.locator(".field").filter({ has: page.locator(".name", { hasText: /^base_offset$/ }) });
  await expect(offsets.locator(".value")).toHaveText(["0", "1", "2"]);
});
