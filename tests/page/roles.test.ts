// What the page says about the roles of brokers and controllers.
import assert from "node:assert/strict";
import { test } from "node:test";

import type { Scene } from "../../www/src/engine/index.js";
import { clusterMessages } from "../../www/src/messages/cluster.js";
import { noQuorumSentence } from "../../www/src/playground/controller-wait.js";
import { rolesOf } from "../../www/src/views/sequence/roles.js";

function sceneOf(statuses: string[], rest: object = {}): Scene {
  const nodes = statuses.map((status, index) => ({ id: index + 1, broker: true, controller: true, status }));
  return { nodes, cutLinks: [], partitions: [], groups: [], transactions: [], ...rest } as unknown as Scene;
}

test("two connected controllers of three are a majority, and two that are cut apart are not", () => {
  const statuses = ["killed", "running", "running"];
  assert.match(noQuorumSentence(sceneOf(statuses), "en") ?? "", /2 of 3 .* is a majority/);
  assert.match(noQuorumSentence(sceneOf(["killed", "starting", "running"]), "en") ?? "", /2 of 3 .* is a majority/);
  assert.match(noQuorumSentence(sceneOf(statuses, { cutLinks: [["2", "3"]] }), "en") ?? "", /Until a majority/);
});

test("a broker that still acts as leader is no follower, and neither is one that is down", () => {
  const replicas = [{ node: 1, isStaleLeader: true }, { node: 2 }, { node: 3 }];
  const scene = sceneOf(["running", "running", "killed"], { partitions: [{ leader: 2, replicas }] });
  assert.deepEqual(Object.fromEntries(rolesOf(scene, clusterMessages.en)), { 1: "old leader", 2: "leader" });
});
