// `createCluster` in a page, from the built package in dist.
import { join } from "node:path";

import type * as steplog from "../../www/src/cluster/index.js";
import { expect, test } from "./host.js";

const DIST = join(import.meta.dirname, "../../dist");

test("a cluster in the page survives the kill of a leader", async ({ page, host }) => {
  await page.route("**/package/**", (route) =>
    route.fulfill({ path: join(DIST, new URL(route.request().url()).pathname.slice("/package/".length)) }),
  );
  await host.open("", { script: "/package/browser.js" });
  const result = await page.evaluate(async (url) => {
    const { createCluster } = (await import(url)) as typeof steplog;
    const cluster = await createCluster({ brokers: 3, topics: ["orders"] });
    const leader = async () => (await cluster.describeTopic("orders")).partitions[0]?.leader ?? 0;
    const first = await leader();
    await cluster.produce("orders", "before", { config: { "compression.type": "zstd" } });
    await cluster.kill(first);
    await cluster.produce("orders", "after");
    const values = (await cluster.consume("orders")).map(({ value }) => value);
    const result = { values, moved: (await leader()) !== first, listen: await cluster.listen().catch(String) };
    await cluster.close();
    return result;
  }, "/package/browser.js");
  expect(result).toEqual({ values: ["before", "after"], moved: true, listen: expect.stringContaining("needs Node") });
});

test("a leader that is cut off from the cluster keeps its link to the shop, and its loss names the right link", async ({
  lab,
}) => {
  await lab.open("cut-off-leader", 'step="4"');
  await expect(lab.element.locator(".card", { hasText: "still acts as leader" }).locator("h3")).toHaveText([
    "Broker 1",
  ]);
  await expect(lab.element.locator(".wire.broken")).toHaveCount(0);

  await lab.button("Why was c lost?").click();
  await expect(lab.popover).toContainText("is lost because the link between Broker 1 and Broker 2 was cut");
});
