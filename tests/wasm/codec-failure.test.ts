// A failure of the codec wasm ends a run. It must not pass for an empty or a corrupt batch.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import * as codecs from "../../www/pkg/codecs.js";
import { Session, setCodecs } from "../../www/pkg/steplog.js";
import { root } from "../../www/scripts/root.mjs";
import { loadEngine } from "../../www/src/engine/node.js";

loadEngine();
const experiment = readFileSync(join(root, "www/public/experiments/compression.bin"));

const failure = new RangeError("out of memory");
function fail(): never {
  throw failure;
}

for (const name of ["compress", "decompress"] as const)
  test(`an exception of ${name} reaches the caller`, () => {
    const given = { ...codecs, [name]: fail };
    setCodecs(given.compress, given.decompress);
    assert.throws(() => new Session(experiment, undefined, {}).work(Infinity), failure);
  });
