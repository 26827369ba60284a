// The page's first load may not grow unnoticed.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ENGINE_KB_MAX, wasmKb } from "../support/page-size.mjs";

test("the engine's wasm is within its budget", (t) => {
  const [engine, codecs] = ["steplog", "codecs"].map((name) => Math.ceil(wasmKb(name)));
  t.diagnostic(`gzipped: engine ${engine} KB, codecs ${codecs} KB`);
  assert.ok(engine <= ENGINE_KB_MAX, `${engine} KB is more than ${ENGINE_KB_MAX}`);
});
