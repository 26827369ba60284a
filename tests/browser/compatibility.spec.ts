// Page URLs, embedding code and share links of release 0.1.0 still work.
import { Reader, expect, test } from "./reader.js";

const LINK = "/?experiment=acks-0#lab=acks-0&engine=0.1.0&hash=380ed2080426ee16&seed=1&at=22000000";

test("every released page is served", async ({ request }) => {
  for (const language of ["en", "zh"])
    for (const name of ["index", "acks", "claims", "differences", "experiments"]) {
      const path = `/book/${language}/${name}.html`;
      // The preview server answers an unknown path with the front page.
      expect(await (await request.get(path)).text(), path).toContain("mdBook");
    }
});

test("the front page takes its language and experiment from the query", async ({ page }) => {
  const reader = await Reader.opens(page, "/?lang=zh&experiment=hello", "hello");
  await expect(reader.lab.locator("section.lab")).toHaveAttribute("lang", "zh");
});

test("a host page keeps its script, elements, attributes and custom properties", async ({ page }) => {
  const body = `<!doctype html><meta charset="utf-8"><link rel="icon" href="data:,">
    <script type="module" src="/step-lab.js"></script>
    <step-lab experiment="hello" seed="7" lang="zh" style="--step-ink: rgb(1, 2, 3)"></step-lab>
    <step-fact experiment="acks-0" name="sent" lang="en"></step-fact>`;
  await page.route("/host.html", (route) => route.fulfill({ contentType: "text/html", body }));
  const reader = await Reader.opens(page, "/host.html", "hello");
  await expect(reader.lab.locator("footer p")).toContainText("种子 7");
  await expect(reader.lab.locator("h2")).toHaveCSS("color", "rgb(1, 2, 3)");
  await expect(page.locator("step-fact span")).toHaveText("400");
});

test("a version 1 link reapplies its actions and is rewritten as version 2", async ({ page }) => {
  const actions = ["cut-before.0.788.787.4", "set.866.AcksLab.compression.type%3Dgzip", "send-again.0.1204.1203.4"];
  const reader = await Reader.opens(page, [LINK, ...actions].join("&act="));
  await expect(reader.lab.locator("step-branches thead button")).toHaveText([
    /as it was/,
    /cut before Produce #138/,
    /compression.type=gzip/,
    /Produce #160 sent again/,
  ]);
  expect(await reader.us()).toBe(22_000_000);
  await expect.poll(() => page.url()).toContain("v=2");
});

test("an action that cannot be placed is named, as text, and not applied", async ({ page }) => {
  const reader = await Reader.opens(page, `${LINK}&act=hold.1000.788.787.99&act=<b>x</b>`);
  await expect(reader.lab.getByRole("status")).toContainText("not applied: hold.1000.788.787.99, <b>x</b>");
  await expect(reader.lab.locator("step-branches")).toHaveCount(0);
});
