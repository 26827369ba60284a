import { expect, test } from "@playwright/test";

import type { Scene } from "../../www/src/engine/index.js";
import { shortLabel } from "../../www/src/views/cluster/labels.js";

function labels(...values: string[]): string[] {
  const cells = values.map((value) => ({ value }));
  const scene = { partitions: [{ replicas: [{ cells }] }] } as Scene;
  return cells.map((record) => shortLabel(record, "value", scene, 7));
}

test("a long JSON object is labelled with the field in which it differs", () => {
  expect(labels('{"click":0}', '{"click":10}', '{"a":1}')).toEqual(["click:0", "cli…:10", '{"a":1}']);
  expect(labels('{"v":1, "order": {"n": 7}}', '{"v":1, "order": {"n": 8}}')).toEqual(["n:7", "n:8"]);
  expect(labels('{"at":1700000000123}', '{"at":1700000000456}')).toEqual(["…000123", "…000456"]);
  expect(labels('{"to":"ann@example.com"}', '{"to":"bob@example.com"}')).toEqual(["ann@ex…", "bob@ex…"]);
  expect(labels('{"item":"茶","id":3}')).toEqual(["id:3"]);
  expect(labels('{"item":"茶","id":12…')).toEqual(["item:茶"]);
});
