// The examples of tests/examples, each installed from the tarball. Sites are served under a sub-path.
// sites.spec.ts has those with several pages.
import { appendFileSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Page } from "@playwright/test";

import { root } from "../../www/scripts/root.mjs";
import { HTML_LAB, MARKDOWN_LAB } from "../support/doc-examples.ts";
import {
  SUB_PATH,
  expect,
  expectLessonRuns,
  expectPlaygroundRuns,
  expectThreeRecords,
  printedUrl,
  test,
} from "./fixtures.ts";
import { installMdBook } from "./generators.ts";
import { installExample, newDirectory, npm, run } from "./project.ts";

const ON_LOOPBACK = ["--host", "127.0.0.1", "--port", "0", "--base", SUB_PATH];
/** The manual's form for Markdown, and its form for HTML, which Markdown breaks. */
const INLINE_LABS = `\n${MARKDOWN_LAB}\n${HTML_LAB.replace("three-records", "script")}`;

test("Node", async () => {
  const directory = await installExample("node");
  expect(await npm(directory, "test")).toMatch(/pass [1-9].*fail 0/s);
  expect(existsSync(join(directory, "steplog-reports"))).toBe(false);
  writeFileSync(join(directory, ".env"), "IDEMPOTENT=false");
  await expect(run(directory, "node", "--env-file=.env", "report.test.mjs")).rejects.toThrow("deep-equal");
  expect(existsSync(join(directory, "steplog-reports/failure.html"))).toBe(true);
});

test("plain HTML, with an author's file and createCluster", async ({ page, servers }) => {
  const url = await servers.serve(await installExample("html"));
  await page.goto(url);
  await expectLessonRuns(page.locator("step-lab[experiment]"));
  await expectLessonRuns(page.locator("step-lab[src]"), "order2");
  await page.addScriptTag({ type: "module", content: roundTrip(`${url}node_modules/steplog/dist/browser.js`) });
  await expect(page).toHaveTitle("paid");
});

test("the built site, with its book", async ({ page, servers }) => {
  await page.goto(`${await servers.serve(join(root, "www/dist"))}?lang=en&experiment=acks-and-failover`);
  await expectLessonRuns(page.locator("step-lab"));
  await page.getByRole("link", { name: "Book", exact: true }).click();
  await expect(page).toHaveURL(new RegExp(`${SUB_PATH}book/en/`));
  await page.goto(new URL("embedding.html", page.url()).href);
  await expectLessonRuns(page.locator("step-lab").first(), "Broker");
});

test("the site's single file has the lessons and the playground, offline", async ({ page, context }) => {
  const file = join(newDirectory(), "alone.html");
  writeFileSync(file, readFileSync(join(root, "www/dist/steplog.html")));
  await context.setOffline(true);
  await page.goto(`${pathToFileURL(file).href}?lang=en&experiment=hello`);
  await page.locator('.catalog a[href$="experiment=acks-and-failover"]').first().click();
  await expectLessonRuns(page.locator('step-lab[experiment="acks-and-failover"]'));
  await page.locator("#playground").click();
  await expectPlaygroundRuns(page.locator('step-lab[mode="playground"]'));
});

test("mdBook @long", async ({ page, servers }) => {
  const directory = await installExample("mdbook");
  appendFileSync(join(directory, "src/acks.md"), INLINE_LABS);
  await installMdBook(directory);
  await npm(directory, "run", "build");
  await page.goto(`${await servers.serve(join(directory, "book"))}acks.html`);
  await expectLessonRuns(page.locator("step-lab").first());
  await expectInlineLabs(page);
});

test("CommonMark's reference implementation @long", async ({ page, servers }) => {
  const directory = await installExample("html");
  await npm(directory, "install", "--prefer-offline", "commonmark@0.31.2");
  const head =
    '<link rel="icon" href="data:,"><script type="module" src="node_modules/steplog/dist/site/step-lab.js"></script>';
  writeFileSync(join(directory, "post.md"), `<!doctype html>\n${head}\n${INLINE_LABS}`);
  writeFileSync(
    join(directory, "post.html"),
    await run(directory, "node", "node_modules/commonmark/bin/commonmark", "post.md"),
  );
  await page.goto(`${await servers.serve(directory)}post.html`);
  await expectInlineLabs(page);
});

test("React, with the playground and createCluster, in development and built @long", async ({ page, servers }) => {
  test.slow();
  const directory = await installExample("react");
  const clusterPage = `<link rel="icon" href="data:,"><script type="module">${roundTrip("steplog")}</script>`;
  writeFileSync(join(directory, "cluster.html"), clusterPage);
  const development = await servers.start(directory, "node_modules/vite/bin/vite.js", ...ON_LOOPBACK);
  await npm(directory, "run", "build", "--", "--base", SUB_PATH);
  for (const url of [printedUrl(development), await servers.serve(join(directory, "dist"))]) {
    await page.goto(url);
    await expectLabFollowsState(page);
    await expectLessonRuns(page.locator("step-lab").first());
    await expectPlaygroundRuns(page.locator("step-lab").last());
  }
  await page.goto(`${printedUrl(development)}cluster.html`);
  await expect(page).toHaveTitle("paid");
});

test("webpack, without warnings, with the playground and createCluster @long", async ({ page, servers }) => {
  test.slow();
  const directory = await installExample("webpack");
  expect(await npm(directory, "run", "build")).toContain("compiled successfully");
  await page.goto(await servers.serve(directory));
  await expect(page.locator("body > p > output")).toHaveText("paid");
  await expectLessonRuns(page.locator("step-lab").first());
  await expectPlaygroundRuns(page.locator("step-lab").last());
});

async function expectInlineLabs(page: Page): Promise<void> {
  await expectThreeRecords(page.locator("#three-records"));
  await page.locator("#script").scrollIntoViewIfNeeded();
  await expect(page.locator("#script").getByRole("alert")).toContainText("Markdown has turned part of this <script>");
}

async function expectLabFollowsState(page: Page): Promise<void> {
  await expect(page.locator("#status")).toHaveText("Running with acks=1");
  for (const acks of ["all", "1"]) {
    await page.getByLabel("Wait for all replicas").click();
    await expect(page.locator("#status")).toHaveText(`Running with acks=${acks}`);
  }
}

/** A script that sends "paid" through a cluster and into the page's title. */
function roundTrip(module: string): string {
  return `import { createCluster } from "${module}";
    const cluster = await createCluster({ brokers: 3, topics: ["orders"] });
    await cluster.produce("orders", "paid");
    document.title = (await cluster.consume("orders"))[0].value;`;
}
