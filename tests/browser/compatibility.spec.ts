// Page URLs, embedding code and share links of earlier releases still work.
import { expect, test } from "./lab.js";

const LINK = "/?experiment=acks-0#lab=acks-0&engine=0.1.0&hash=380ed2080426ee16&seed=1&at=22000000";

test("every released page is served", async ({ request }) => {
  for (const language of ["en", "zh"])
    for (const name of ["index", "acks", "claims", "differences", "experiments"]) {
      const path = `/book/${language}/${name}.html`;
      expect(await (await request.get(path)).text(), path).toContain('<meta name="generator" content="steplog">');
    }
});

test("the front page takes its language and experiment from the query", async ({ page, lab }) => {
  await page.goto("/?lang=zh&experiment=hello");
  await expect(lab.element.locator("section.lab")).toHaveAttribute("lang", "zh");
  await lab.expectStatus({ experiment: "hello" });
});

test("a host page keeps its script, elements, attributes and custom properties", async ({ page, lab }) => {
  const body = `<!doctype html><meta charset="utf-8"><link rel="icon" href="data:,">
    <script type="module" src="/step-lab.js"></script>
    <step-lab experiment="hello" seed="7" lang="zh" style="--step-ink: rgb(1, 2, 3)"></step-lab>
    <step-fact experiment="acks-0" name="sent" lang="en"></step-fact>`;
  await page.route("/host.html", (route) => route.fulfill({ contentType: "text/html", body }));
  await page.goto("/host.html");
  await expect(lab.element.locator("h2")).toHaveCSS("color", "rgb(1, 2, 3)");
  await expect(page.locator("step-fact span")).toHaveText("400");
  await lab.button("如何验证").click();
  await expect(lab.popover.locator(".identity")).toContainText(/种子\s*7\b/);
});

test("a version 1 link reapplies its actions, and is shared in the current version", async ({ page, lab }) => {
  const actions = ["cut-before.0.788.787.4", "set.866.AcksLab.compression.type%3Dgzip", "send-again.0.1204.1203.4"];
  await page.goto([LINK, ...actions].join("&act="));
  await lab.button("All runs").click();
  await expect(lab.popover.locator("[aria-current=true]")).toContainText(
    /cut before Produce request, compression.type=gzip .*, Produce request sent twice/,
  );
  await lab.expectStatus({ us: 22_000_000 });
  expect((await lab.status()).link).toMatch(/v=3.*cut-before.*Produce_138.*gzip.*send-again.*Produce_160/);
});

test("a version 2 link reapplies its setting and its fault", async ({ page, lab }) => {
  const actions = ["rerun.AcksLab.acks%3Dall", "cut-after.0.1000000_3.AcksLab.1.Produce_50.1"];
  await page.goto(["/?experiment=acks-1#lab=acks-1&v=2&seed=1&at=end", ...actions].join("&act="));
  await lab.button("All runs").click();
  await expect(lab.popover.locator("[aria-current=true]")).toContainText(
    "acks=all (Shop), connection cut after Produce request",
  );
  await lab.expectStatus({ atEnd: true });
  await expect(lab.element.locator(".notice")).toHaveCount(0);
});

test("an action that cannot be placed is named, as text, and not applied", async ({ page, lab }) => {
  await page.goto(`${LINK}&act=hold.1000.788.787.99&act=<b>x</b>`);
  await expect(lab.element.getByRole("status")).toContainText("not applied: hold.1000.788.787.99, <b>x</b>");
  await lab.expectStatus({ changed: false });
});
