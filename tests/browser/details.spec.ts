// What opens beside a click: a record's causes, bytes, and "How this is checked".
import { seconds } from "../../www/src/basics/format.js";
import { axeViolations, expect, test } from "./lab.js";

test("a lost record says why, and each link goes to its instant", async ({ lab }) => {
  await lab.open("acks-and-failover", 'step="last"');
  await lab.button("Why was d lost?").click();
  const why = lab.popover.locator("step-why");
  await expect(why.locator("p")).toContainText(/“d” is lost because Broker 1 crashed .* acks=1 /);
  await expect(why.getByRole("listitem")).toContainText([
    "Shop called send() for “d”",
    "Broker 1 crashed",
    "Broker 2 became the leader in epoch 1 without “d”",
  ]);
  expect(await why.getByRole("listitem").count()).toBeLessThanOrEqual(7);
  await expect(why).not.toContainText("sent the request");
  await why.getByLabel("Show requests and responses").check();
  await expect(why).toContainText("Shop sent the request");
  const links = await why.getByRole("button").all();
  for (const link of links) {
    await link.click();
    await expect(link).toHaveAttribute("aria-current", "step");
    await expect(link.locator(".time")).toHaveText(seconds((await lab.status()).us));
  }
  await expect(why.getByRole("button")).toHaveCount(links.length);
});

test("a record that two consumers skipped has the cause of the one whose chip is clicked", async ({ lab }) => {
  await lab.open("auto-commit-hazards", 'step="last"');
  for (const [client, cause] of [
    ["Closing", "Mailer closed"],
    ["Early", "Analytics crashed"],
  ]) {
    await lab.element.locator(`.record.skipped[data-place^="${client} "]`).last().click();
    await expect(lab.popover.locator("step-why p")).toContainText(`was skipped because ${cause}`);
    await lab.press("Escape");
  }
});

test("a record that acks=0 lost leads to a frame that ends in a cross", async ({ lab }) => {
  await lab.open("acks-0", 'step="last"');
  await lab.element.locator(".record.lost").first().click();
  await lab.popover.getByRole("button", { name: "never read the request from its socket" }).click();
  await lab.press("Escape");
  await lab.tab("Sequence").click();
  await expect(lab.element.locator(".frame.produce.lost .cross").last()).toBeVisible();
});

test("the fields and bytes of a frame select each other", async ({ lab }) => {
  await lab.open("acks-and-failover", 'knobs="acks=all" view="sequence" step="3"');
  await lab.element.locator(".frame.produce").last().locator("text").first().click();
  await expect(lab.popover.getByRole("heading")).toContainText("Produce request");
  const field = lab.popover.locator(".field.selected");
  const bytes = lab.popover.locator(".byte.selected");
  await lab.popover.getByRole("option", { name: /^acks / }).click();
  await expect(bytes, "acks=all is the INT16 -1").toHaveText(["ff", "ff"]);
  const at = await bytes.first().getAttribute("data-at");
  await lab.popover.getByRole("listbox", { name: "Fields" }).press("ArrowDown");
  await expect(field).toContainText("timeout_ms");
  await lab.popover.locator(`.byte[data-at="${at}"]`).hover();
  await expect(field).toContainText("acks");
});

test("a record leads to the bytes of its batch", async ({ lab }) => {
  await lab.open("hello", 'step="last"');
  await lab.element.locator(".cell").nth(1).click();
  await lab.button("Show the bytes").click();
  await expect(lab.popover.getByRole("heading")).toHaveText(["The batch at offset 1 of hello-0"]);
  await expect(lab.popover.getByRole("option", { name: "base_offset" })).toHaveText([/ 1\s*$/]);
});

test("the counters, the checks and the book's figures agree on acks-0", async ({ lab }) => {
  await lab.open("acks-0");
  await lab.goToEnd();
  const [ok = 0, failed = 0, landed = 0, lost] = await Promise.all(
    ["reported as sent", "failed", "in the log", "lost"].map((label) => lab.count(label)),
  );
  expect(ok + failed).toBe(400);
  expect(lost).toBe(ok - landed);
  expect(lost).toBeGreaterThan(0);
  await lab.button("How this is checked").click();
  await expect(lab.fact("reported as sent, but lost")).toHaveText(String(lost));
  await expect(lab.popover.getByText("Published", { exact: true }).first()).toBeVisible();
  await expect(lab.popover).toContainText("393");
  await lab.page.goto("/book/en/acks.html");
  await expect(lab.page.locator('[data-fact="acks-0/lost"]').first()).toHaveText(String(lost));
});

test("last-replica-standing reports the records that acks=all lost", async ({ lab }) => {
  await lab.open("last-replica-standing", 'step="last"');
  await expect(lab.counter("lost with acks=all")).toHaveText("20");
  await lab.goToEnd();
  await lab.button("How this is checked").click();
  await expect(lab.fact("total records lost")).toHaveText("30");
  const violation = lab.popover.getByRole("listitem").filter({ hasText: "one-0 lost 20 acknowledged records" });
  await violation.getByRole("button").click();
  await lab.expectStatus({ atEnd: false });
  await expect(violation).toContainText(seconds((await lab.status()).us));
});

for (const [theme, lang] of [
  ["light", "en"],
  ["dark", "zh"],
])
  test(
    `axe finds nothing in the other tabs and the details (${theme}, ${lang})`,
    { tag: lang === "en" ? "@long" : [] },
    async ({ lab, page }) => {
      test.slow();
      await page.emulateMedia({ reducedMotion: "reduce" });
      await lab.open("acks-1-loss", `step="last" theme="${theme}" lang="${lang}"`);
      await lab.knob("0").click();
      await lab.expectStatus({ knobs: { acks: "0" } });
      for (const [opener, shown] of [
        [".record.lost", "step-why"],
        [".knobs > button", "step-settings"],
        [".comparison button", ".history"],
        [".footer .checks", "step-checks"],
        ["[role=tab]:last-child", "step-code .listing"],
        ["[role=tab]:nth-last-child(3)", "step-sequence .frame"],
        ["step-sequence .frame text", "step-bytes"],
      ] as const) {
        await lab.press("Escape");
        await lab.element.locator(opener).last().click();
        await lab.element.locator(shown).first().waitFor({ state: "attached" });
        expect.soft(await axeViolations(page, "step-lab"), shown).toEqual([]);
      }
    },
  );
