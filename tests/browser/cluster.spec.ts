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
