// The book's generated pages take their values from runs and recordings, and refuse to be built without one.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { gunzipSync } from "node:zlib";
import { parse } from "smol-toml";

import { compareListings } from "../../www/scripts/book/listings.ts";
import { markdown, readSections } from "../../www/scripts/book/misconceptions.ts";
import { choices, valueAt } from "../../www/scripts/book/recordings.ts";
import { compileExperiments } from "../../www/scripts/experiments.ts";
import { root } from "../../www/scripts/root.mjs";

const experiments = compileExperiments();

const MISCONCEPTION = {
  id: "lag",
  myth: { en: "A", zh: "甲" },
  truth: { en: "B", zh: "乙" },
  evidence: { en: "It read {read} again.", zh: "重读了 {read}。" },
  values: { read: "at-least-once.json#/observed/*/kept/reread/offsets" },
  lab: "at-least-once",
};

const LISTING = `
  [[listing]]
  id = "lag"
  title = { en = "Lag", zh = "积压" }
  experiment = "at-least-once"
  [[listing.figures]]
  name = "LAG"
  ours = "g.lag"
  kafka = "at-least-once.json#/observed/*/kept/g/lag"
`;

test("the evidence for a misconception has the recorded values", () => {
  assert.match(markdown(MISCONCEPTION, experiments, "en"), /It read <b>3, 4<\/b> again\./);
  assert.match(markdown(MISCONCEPTION, experiments, "zh"), /重读了 <b>3、4<\/b>。/);
});

test("a misconception without its value or lab is an error", () => {
  for (const [from, to, wanted] of [
    ["reread/offsets", "reread/none", /points at nothing/],
    ["reread/offsets", "g/members", /is empty/],
    ["read {read}", "read some", /lacks \{read\}/],
    ["again", "{often}", /not in `values`/],
    ['"lab":"at-least-once"', '"lab":"absent"', /no experiment `absent`/],
  ] as const) {
    const changed = JSON.parse(JSON.stringify(MISCONCEPTION).replace(from, to));
    assert.throws(() => markdown(changed, experiments, "en"), wanted);
  }
});

test("every truth has two sentences", () => {
  for (const { id, truth } of readSections().flatMap(({ misconception }) => misconception))
    assert.deepEqual([truth.en.split(". ").length, truth.zh.match(/。/g)?.length], [2, 2], id);
});

test("a listing's cell without a value is an error", () => {
  assert.deepEqual(compareListings(experiments, LISTING)[0]?.rows, [{ name: "LAG", ours: "2", kafka: "2" }]);
  const tool = 'tool = { command = "kafka-topics.sh --bootstrap-server x:1 --list", format = "lines" }';
  for (const [from, to, wanted] of [
    ['"g.lag"', '"g.members"', /lag: LAG: our cell is empty/],
    ['"g.lag"', '"first(failed)"', /lag: LAG: our cell is empty/],
    ["g/lag", "g/members", /lag: LAG: Kafka's cell is empty/],
    ["g/lag", "g/none", /lag: .*points at nothing/],
    ["ours =", "# ours =", /lag: .*give either `ours` and `kafka`/],
    ["[[listing.figures]]", `${tool}\n[[listing.figures]]`, /lag: Kafka's output is not recorded/],
  ] as const)
    assert.throws(() => compareListings(experiments, LISTING.replace(from, to)), wanted);
});

test("a listing's values may differ only with `varies` and a note", () => {
  const different = LISTING.replace("g/lag", "g/committed");
  const noted = different.replace("experiment =", 'note = { en = "a", zh = "甲" }\nexperiment =');
  for (const text of [different, noted, `${different}varies = true`])
    assert.throws(() => compareListings(experiments, text), /ours is "2", but Kafka's is "3"/);
  assert.equal(compareListings(experiments, `${noted}varies = true`).length, 1);
});

test("the recordings have the values that the book relies on", () => {
  const read = (file: string) => readFileSync(join(root, file));
  const valueOf = (source: string) => {
    const [file = "", pointer = ""] = source.split("#");
    return valueAt(JSON.parse(String(file.endsWith(".gz") ? gunzipSync(read(file)) : read(file))), pointer);
  };
  const checks = parse(String(read("tests/oracle/checks.toml")))["check"] as Record<string, string>[];
  for (const { shows, source = "", recorded } of checks)
    assert.deepEqual(choices(source).map(valueOf), structuredClone(recorded), shows);
});
