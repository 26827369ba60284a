// Authors' pages for earlier releases, with their experiment files, work with today's script.
import { readFileSync } from "node:fs";

import { button } from "./host.js";
import { expect, test } from "./lab.js";

const fixture = (path: string): Buffer => readFileSync(new URL(`../fixtures/release-${path}`, import.meta.url));

test("the facts, links and code blocks of a released page work", async ({ page, host, lab }) => {
  for (const name of ["mine.toml", "mine.storyboard"])
    await page.route(`**/blog/${name}`, (route) => route.fulfill({ body: fixture(`0.2.0-be55118/page/${name}`) }));
  await host.open(fixture("0.2.0-be55118/page/post.html").toString());
  await expect(page.locator("step-fact span")).toHaveText(["3", "3", "3", "1"]);

  await page.getByRole("link", { name: "Skip the record" }).click();
  await expect(lab.knob("skip it")).toBeChecked();
  await expect(lab.narration).toContainText("Billing processes the first record");
  await expect(lab.element.locator(".card.highlighted h3")).toHaveText("Broker 1");

  const blocks = page.locator("step-command");
  await expect(blocks).toHaveCount(2);
  for (const [index, output] of [["sent"], ["first", "second"]].entries()) {
    await button(blocks.nth(index), "Run").click();
    await expect(blocks.nth(index).locator(".stdout")).toHaveText(output);
  }
});

test("the Java blocks and the exercise of a released page work", async ({ page, host }) => {
  for (const name of ["clients.toml", "ship.toml"])
    host.files.set(`/blog/${name}`, fixture(`0.3.0/files/${name}`).toString());
  await host.open(fixture("0.3.0/page/post.html").toString());

  const blocks = page.locator("step-command");
  await expect(blocks).toHaveCount(4);
  // The first has only a class.
  for (const [index, output] of ["news-0@0", "news-0@0 tea", "{orders-0=3}"].entries()) {
    await button(blocks.nth(index + 1), "Run").click();
    await expect(blocks.nth(index + 1).locator(".stdout")).toHaveText(output);
  }
  await expect(page.locator("#lesson").getByRole("radio", { name: "no" })).toBeChecked();

  const exercise = page.locator("#exercise");
  await exercise.scrollIntoViewIfNeeded();
  await page.evaluate(`addEventListener("step-verdict", ({ detail }) => (window.verdict = detail))`);
  await button(exercise, "Check").click();
  await expect(exercise.locator(".verdict")).toContainText("order-0 was never shipped.");
  expect(await page.evaluate("verdict")).toEqual({ experiment: "ship", passed: false });
});

test("a released page has its reader's saved edits, and its listing is a lab's client", async ({ page, host }) => {
  host.files.set("/blog/crash.toml", fixture("0.4.0/files/book/labs/crash.toml").toString());
  await page.addInitScript(`Object.assign(localStorage, ${fixture("0.4.0/page/block-edits.json").toString()})`);
  await host.open(fixture("0.4.0/page/post.html").toString());

  const blocks = page.locator("step-command");
  await button(blocks.nth(2), "Restore my edit").click();
  const handled = ["orders-0@0 v0", "orders-0@1 v1", "orders-0@2 v2"];
  for (const [index, output] of [["news-0@0"], ["茶 & 50% a+b"], ["Created topic bills."], handled].entries()) {
    await button(blocks.nth(index), "Run").click();
    await expect(blocks.nth(index).locator(".stdout")).toHaveText(output);
  }
});

test("a page of release 0.6.0 has its reader's saved edits", async ({ page, host }) => {
  await page.addInitScript(`Object.assign(localStorage, ${fixture("0.6.0/page/block-edits.json").toString()})`);
  await host.open(fixture("0.6.0/page/post.html").toString());

  const blocks = page.locator("step-command");
  await button(blocks.first(), "Restore my edit").click();
  for (const [index, output] of ["Created topic bills.", "茶 & 50% a+b"].entries()) {
    await button(blocks.nth(index), "Run").click();
    await expect(blocks.nth(index).locator(".stdout")).toHaveText(output);
  }
});

test("an edit of a book's listing can be restored after the listing has gained its settings", async ({ page }) => {
  const released = "var records = consumer.poll(timeout); consumer.commitSync(); records.forEach(this::process);";
  const saved = { [`steplog:/book/en/delivery.html:block:${released}`]: "0=int+mine%3B" };
  await page.addInitScript((items) => void Object.assign(localStorage, items), saved);
  await page.goto("/book/en/delivery.html");
  const block = page.locator("step-command").first();
  await block.scrollIntoViewIfNeeded();
  await button(block, "Restore my edit").click();
  await expect(block.locator(".cm-content")).toHaveText("int mine;");
});
