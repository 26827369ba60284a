// An author's page for release be55118, with its experiment file and storyboard, works with today's script.
import { readFileSync } from "node:fs";

import { button } from "./host.js";
import { expect, test } from "./lab.js";

const fixture = (name: string): Buffer =>
  readFileSync(new URL(`../fixtures/release-0.2.0-be55118/page/${name}`, import.meta.url));

test("the facts, links and code blocks of a released page work", async ({ page, host, lab }) => {
  for (const name of ["mine.toml", "mine.storyboard"])
    await page.route(`**/blog/${name}`, (route) => route.fulfill({ body: fixture(name) }));
  await host.open(fixture("post.html").toString());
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
