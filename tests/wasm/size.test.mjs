// The page's first load may not grow unnoticed.
import assert from "node:assert/strict";
import { statSync } from "node:fs";
import { test } from "node:test";
import { ENGINE_KB_MAX, wasmKb } from "../support/page-size.mjs";

test("the engine's wasm is within its budget", (t) => {
  const [engine, codecs] = ["steplog", "codecs"].map((name) => Math.ceil(wasmKb(name)));
  t.diagnostic(`gzipped: engine ${engine} KB, codecs ${codecs} KB`);
  assert.ok(engine <= ENGINE_KB_MAX, `${engine} KB is more than ${ENGINE_KB_MAX}`);
});

test("the Java library is within its budget", (t) => {
  const kb = Math.ceil(statSync(new URL("../../www/public/java/library.bin", import.meta.url)).size / 1024);
  t.diagnostic(`gzipped: ${kb} KB`);
  assert.ok(kb <= 200, `${kb} KB is more than 200`);
});
