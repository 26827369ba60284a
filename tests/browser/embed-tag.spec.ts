// Share offers a tag that opens the lab as the reader sees it.
import { HTML_LAB } from "../support/doc-examples.js";
import { type Lab, expect, test } from "./lab.js";

async function embedTag(lab: Lab): Promise<string> {
  await lab.button("Share").click();
  return lab.popover.getByLabel("Embed this state").inputValue();
}

test("a lesson's knobs, step and view become attributes", async ({ lab, host }) => {
  await lab.open("acks-and-failover", 'step="3"');
  await lab.knob("all").click();
  await lab.tab("Sequence").click();
  await expect(lab.element.locator("step-sequence")).toBeVisible();
  const tag = await embedTag(lab);
  expect(tag).toBe(
    '<step-lab experiment="acks-and-failover" knobs="acks=all" step="3" view="sequence" seed="1"></step-lab>',
  );
  await host.open(tag);
  await expect(lab.element.locator("step-sequence")).toBeVisible();
  await lab.expectStatus({ step: 3, knobs: { acks: "all" }, changed: false });
});

test("a changed setting of an inline file is kept too", async ({ lab, host }) => {
  await host.open(HTML_LAB.replace("Three records", "<b>Three</b> & more"));
  await lab.ready();
  await lab.set("Producer", "linger.ms=50");
  await expect(lab.comparison).toContainText("linger.ms=50");
  const { link } = await lab.status();
  const tag = await embedTag(lab);
  expect(tag).toContain("&#10;");
  await host.open(tag);
  await expect(lab.element.locator("h2")).toHaveText("<b>Three</b> & more");
  await lab.expectStatus({ link, changed: true });
});

test("a playground opens with the reader's actions", async ({ lab, host, page }) => {
  await lab.open("playground-single", 'mode="playground"');
  await lab.button("+ Broker").click();
  await lab.expectStatus({ changed: true });
  const tag = await embedTag(lab);
  await page.evaluate(() => localStorage.clear());
  await host.open(tag);
  await expect(lab.element.getByText("Broker 2", { exact: true })).toBeVisible();
});
