// The playground's History panel, rendered without a browser.
import assert from "node:assert/strict";
import { test } from "node:test";
import { render } from "@lit-labs/ssr";
import { collectResultSync } from "@lit-labs/ssr/lib/render-result.js";

import { branchName, historyPanel } from "../../www/src/playground/history.js";
import type { LiveRun } from "../../www/src/run/live-run.js";

test("an action that has failed says why, in the reader's language", () => {
  const action = { kind: "add-broker" };
  const run = {
    journal: [{ us: 0, action, error: { en: "there is no room for a broker", zh: "不能再添加 broker" } }],
    state: { position: { us: 0 }, branches: [], lesson: { clients: [] } },
    range: { fromUs: 0 },
  } as unknown as LiveRun;

  assert.match(collectResultSync(render(historyPanel(run, "", "en"))), /there is no room for a broker/);
  assert.match(collectResultSync(render(historyPanel(run, "", "zh"))), /不能再添加 broker/);
});

test("two branches that end alike are named by the first action in which they differ", () => {
  const all = [
    ["Send fig", "acks=1", "Resume"],
    ["Send fig", "acks=all", "Resume"],
    ["Send fig", "Kill"],
  ];
  const names = all.map((actions) => branchName(actions, all));
  assert.deepEqual(names, ["acks=1 … Resume", "acks=all … Resume", "Kill"]);
});
