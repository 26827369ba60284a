// What a sweep concludes from the commits of a group that it has made rejoin.
import assert from "node:assert/strict";
import { test } from "node:test";

import { listeningCluster } from "../../www/src/bin/cluster-options.ts";
import { hasUnrepeatedCommit } from "../../www/src/bin/sweep/rejoin.ts";
import { shop } from "./kafkajs.ts";

test("a failed commit is unrepeated for as long as its group has records left to commit", async (t) => {
  const cluster = await listeningCluster({ topics: ["orders"] });
  const consumer = shop([...cluster.addresses]).consumer({ groupId: "billing", maxWaitTimeInMs: 20 });
  t.after(() => consumer.disconnect().finally(() => cluster.close()));
  const commit = (offset: string) => consumer.commitOffsets([{ topic: "orders", partition: 0, offset }]);
  async function failToCommit(offset: string): Promise<void> {
    await cluster.inject("error api=OffsetCommit error=OFFSET_METADATA_TOO_LARGE");
    await assert.rejects(commit(offset));
  }

  await cluster.produce("orders", ["a", "b"]);
  await consumer.subscribe({ topic: "orders", fromBeginning: true });
  await consumer.run({ autoCommit: false, eachMessage: async () => {} });

  await failToCommit("1");
  assert.equal(await hasUnrepeatedCommit(cluster, ["billing"]), true);
  assert.equal(await hasUnrepeatedCommit(cluster, ["audit"]), false, "in a group that has not rejoined");
  await commit("1");
  assert.equal(await hasUnrepeatedCommit(cluster, ["billing"]), false, "after its repeat");
  await commit("2");
  await failToCommit("2");
  assert.equal(await hasUnrepeatedCommit(cluster, ["billing"]), false, "if it changes nothing");
});
