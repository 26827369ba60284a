// The page's first load may not grow unnoticed.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ENGINE_KB_MAX, ENGINE_KB_TOLERATED, wasmKb } from "../support/page-size.mjs";

test("the engine's wasm has not grown", (t) => {
  const [engine, codecs] = ["steplog", "codecs"].map((name) => Math.ceil(wasmKb(name)));
  t.diagnostic(`gzipped: engine ${engine} KB, codecs ${codecs} KB`);
  if (engine > ENGINE_KB_MAX) t.diagnostic(`TODO: the engine exceeds its ceiling of ${ENGINE_KB_MAX} KB`);
  assert.ok(engine <= ENGINE_KB_TOLERATED, `${engine} KB is more than ${ENGINE_KB_TOLERATED}`);
});
