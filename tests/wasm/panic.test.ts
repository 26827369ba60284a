// A panic in the engine reaches JavaScript with its message and location.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import { Session, initSync } from "../../www/pkg/steplog.js";
import { root } from "../../www/scripts/root.mjs";

test("a panic is thrown and logged with its message", (t) => {
  const log = t.mock.method(console, "error", () => undefined);
  initSync({ module: readFileSync(join(root, "www/pkg/steplog_bg.wasm")) });
  // Compressing before the codecs are loaded is a bug in the caller.
  const experiment = readFileSync(join(root, "www/public/experiments/compression.bin"));
  const message = /panicked at crate\/src\/web\/codecs\.rs:\d+.*codec wasm/s;
  assert.throws(() => new Session(experiment, undefined, {}).work(Infinity), message);
  assert.match(String(log.mock.calls[0]?.arguments[0]), message);
});
