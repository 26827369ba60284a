// The examples of tests/examples, each installed from the tarball. Sites are served under a sub-path.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "@playwright/test";

import { root } from "../support/install.mjs";
import { findOnPath } from "../support/platform.mjs";
import { SUB_PATH, expect, expectLessonRuns, expectPlaygroundRuns, printedUrl, test } from "./fixtures.ts";
import { installExample, npm } from "./project.ts";

const ON_LOOPBACK = ["--host", "127.0.0.1", "--port", "0", "--base", SUB_PATH];

test("Node", async () => {
  expect(await npm(await installExample("node"), "test")).toMatch(/pass [1-9].*fail 0/s);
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
  await expectLessonRuns(page.locator("step-lab"), "Broker");
});

test("mdBook @long", async ({ page, servers }) => {
  expect(findOnPath("mdbook"), "mdbook is not on PATH. Install it with `cargo install mdbook`.").toBeTruthy();
  const directory = await installExample("mdbook");
  await npm(directory, "run", "build");
  await page.goto(`${await servers.serve(join(directory, "book"))}acks.html`);
  await expectLessonRuns(page.locator("step-lab"));
});

test("VitePress, in development and built @long", async ({ page, servers }) => {
  test.slow();
  const directory = await installExample("vitepress");
  const development = await servers.start(directory, "node_modules/vitepress/bin/vitepress.js", "dev", ...ON_LOOPBACK);
  await npm(directory, "run", "build", "--", "--base", SUB_PATH);
  for (const url of [printedUrl(development), await servers.serve(join(directory, ".vitepress/dist"))]) {
    await page.goto(url);
    await expectLessonRuns(page.locator("step-lab"));
  }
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
