// The engine compiles a single file to the same bytes as the site build.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import * as reader from "../../www/pkg/steplog.js";
import { root } from "../../www/scripts/root.mjs";
import { loadEngine } from "../../www/src/engine/node.js";

const read = (path: string): Buffer => readFileSync(join(root, path));
const source = read("book/experiments/acks-1-loss/experiment.toml").toString();

loadEngine();

test("a file with knobs compiles to the bytes that the site has", () => {
  const compiled = reader.compile("acks-1-loss", "mine.toml", source);
  assert.ok(read("www/public/experiments/acks-1-loss.bin").equals(compiled));
});

test("a mistake is thrown with its file, line and column", () => {
  assert.throws(() => reader.compile("mine", "mine.toml", "\ntitle = 3"), /mine\.toml:2:9: `title` must be/);
  const withTwin = source.replace('default = "1"', 'default = "1"\nexperiments = { all = "acks-all-survives" }');
  assert.throws(() => reader.compile("mine", "mine.toml", withTwin), /mine\.toml:\d+:\d+: .*built-in twin/);
});
