// Only the current branch has a run, so changing settings does not grow the engine's memory.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import { Session, initSync } from "../../www/pkg/steplog.js";
import { root } from "../../www/scripts/root.mjs";

test("50 setting changes need about as much memory as 5", () => {
  const { memory } = initSync({ module: readFileSync(join(root, "www/pkg/steplog_bg.wasm")) });
  const session = new Session(readFileSync(join(root, "www/public/experiments/acks-0.bin")), undefined, {});
  const sizes = Array.from({ length: 50 }, (_, change) => {
    const value = String(16384 + change);
    session.apply({ kind: "setting", target: { kind: "client", name: "AcksLab" }, key: "batch.size", value });
    assert.ok(session.work(Infinity).done);
    return memory.buffer.byteLength;
  });
  const early = sizes[4] ?? 0;
  const last = sizes[49] ?? 0;
  assert.ok(last <= early * 1.25, `${String(early)} bytes grew to ${String(last)}`);
});
