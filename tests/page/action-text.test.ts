import assert from "node:assert/strict";
import { test } from "node:test";

import { actionText } from "../../www/src/lab/branches.js";

test("a frame fault names its API in both formats of a frame's name", () => {
  const text = (frame: string): string =>
    actionText({ kind: "frame-fault", frame, fault: "hold", spanUs: 1 }, (name) => name, "en");
  assert.equal(text("My.App.broker-1.Produce_0-2.1"), "Produce request delayed");
  assert.equal(text("My.App.broker-1.Metadata.2.response"), "Metadata response delayed");
  assert.equal(text("My.App.broker-1.Produce.at1500.1"), "Produce delayed");
});
