import assert from "node:assert/strict";
import { test } from "node:test";

import type { Scene } from "../../www/src/engine/index.js";
import { shortLabel } from "../../www/src/views/cluster/labels.js";

function labels(...values: string[]): string[] {
  const cells = values.map((value) => ({ value }));
  const scene = { partitions: [{ replicas: [{ cells }] }] } as Scene;
  return cells.map((record) => shortLabel(record, "value", scene, 7));
}

test("a long JSON object is labelled with the field in which it differs", () => {
  assert.deepEqual(labels('{"click":0}', '{"click":10}', '{"a":1}'), ["click:0", "cli…:10", '{"a":1}']);
  assert.deepEqual(labels('{"v":1, "order": {"n": 7}}', '{"v":1, "order": {"n": 8}}'), ["n:7", "n:8"]);
  assert.deepEqual(labels('{"at":1700000000123}', '{"at":1700000000456}'), ["…000123", "…000456"]);
  assert.deepEqual(labels('{"to":"ann@example.com"}', '{"to":"bob@example.com"}'), ["ann@ex…", "bob@ex…"]);
  assert.deepEqual(labels('{"item":"茶","id":3}'), ["id:3"]);
  assert.deepEqual(labels('{"item":"茶","id":12…'), ["item:茶"]);
});
