// The wasm gives what `steplog run … --json` prints.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { Session, namesCodec, setJavaLibrary } from "../../www/pkg/steplog.js";
import { readJavaLibrary } from "../../www/scripts/java-library.js";
import { loadEngine } from "../../www/src/engine/node.js";
import { SEEDS, experiments, run } from "../support/experiments.mjs";

interface Report {
  trace_hash: string;
  facts: { name: string; holds: boolean | null; value: unknown }[];
}

const SLICE_MS = 8;

const compiled = (name: string): Buffer =>
  readFileSync(new URL(`../../www/public/experiments/${name}.bin`, import.meta.url));

function assertSameRun(name: string, seed: number, native: Report): void {
  const label = `${name}, seed ${seed}`;
  const session = new Session(compiled(name), BigInt(seed), {});
  while (!session.work(SLICE_MS).done);
  session.seekEnd();
  const hash = session.hash();
  const { facts } = session.checks();
  session.free();
  assert.equal(hash, native.trace_hash, `${label}: the trace hash`);
  assert.equal(facts.length, native.facts.length, `${label}: the number of facts`);
  for (const [index, fact] of facts.entries()) {
    assert.notEqual(fact.holds, false, `${label}: ${fact.name}`);
    for (const key of ["name", "holds", "value"] as const) {
      const expected = native.facts[index]?.[key] ?? undefined;
      // The page shows lists as text. The trace hash covers their content.
      if (!Array.isArray(expected)) assert.equal(fact[key], expected, `${label}: ${key} of ${fact.name}`);
    }
  }
}

test("every experiment has the native trace hash and facts", async () => {
  loadEngine();
  setJavaLibrary(readJavaLibrary());
  assert.ok(experiments.map(compiled).some(namesCodec));
  for (const [index, name] of experiments.entries()) {
    const seed = SEEDS[index % SEEDS.length] ?? assert.fail("no seed");
    const { report, stderr } = await run(name, "--seed", seed);
    assert.ok(report, `${name}, seed ${seed}: ${stderr}`);
    assertSameRun(name, seed, report as Report);
  }
});
