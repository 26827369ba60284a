// A share group of the native console tools on `createCluster`, without broker keys. Needs the built package in dist.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { test } from "node:test";
import { promisify } from "node:util";

import { steplog } from "../support/binary.mjs";
import { start } from "./clusters.ts";

for (const brokers of [1, 2, 3])
  test(`a share group's acceptances and lag survive a kill of each of ${brokers} brokers`, async (t) => {
    const cluster = await start(t, { brokers, topics: ["jobs"] });
    const common = ["--bootstrap-server", (await cluster.listen()).join(), "--group", "workers"];
    const tool = async (line: string) =>
      (await promisify(execFile)(steplog, [...line.split(" "), ...common], { timeout: 120_000 })).stdout;
    const accept = (count: number) => tool(`console-share-consumer --topic jobs --max-messages ${count}`);
    const lags = async () => (await cluster.describeGroup("workers")).offsets.map(({ topic, lag }) => [topic, lag]);

    await cluster.produce("jobs", ["a", "b", "c"]);
    await tool("share-groups --reset-offsets --topic jobs --to-earliest --execute");
    const { protocol, offsets } = await cluster.describeGroup("workers");
    assert.deepEqual([protocol, offsets], ["share", [{ topic: "jobs", partition: 0, committed: 0, lag: 3 }]]);
    assert.equal(await accept(2), "a\nb\n");
    assert.deepEqual(await lags(), [["jobs", 1]]);

    for (const { id } of cluster.brokers) {
      await cluster.kill(id);
      await cluster.restart(id);
      // The broker rejoins each ISR.
      await cluster.advance(10_000);
    }
    assert.equal(await accept(1), "c\n");
    assert.deepEqual(await lags(), [["jobs", 0]]);
  });
