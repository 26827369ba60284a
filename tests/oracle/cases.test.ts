// Our clients print in the simulator what Apache's clients have printed on Apache Kafka. Arguments: names of cases.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { isDeepStrictEqual } from "node:util";
import { parse } from "smol-toml";

import { run } from "../support/experiments.mjs";
import { caseNames, outcomesOf, recordingOf, variantsNamed } from "./cases.ts";

const RUNS_MIN = 3;

/** What we print in place of Kafka's lines, by variant and title. docs/reference/clients.md or tests/oracle/README.md gives the reasons. */
const DIFFERENCES = parse(readFileSync(join(import.meta.dirname, "cases/differences.toml"), "utf8")) as Partial<
  Record<string, Record<string, string[]>>
>;

const wanted = process.argv.slice(2);

for (const variant of (wanted.length > 0 ? wanted : caseNames).flatMap(variantsNamed))
  test(variant.name, async (t) => {
    const recording = recordingOf(variant);
    assert.ok(recording, `Record it: npm test -- oracle -- --record ${variant.name}`);

    const { report, stderr } = (await run(variant.write())) as {
      report?: { facts: { value: string[] }[]; errors: unknown[] };
      stderr: string;
    };
    assert.deepEqual(report?.errors, [], stderr);
    const outcomes = outcomesOf(report.facts[0]?.value ?? []);
    assert.deepEqual(Object.keys(outcomes), Object.keys(recording.behaviours));

    for (const [title, recorded] of Object.entries(recording.behaviours))
      await t.test(title, () => {
        const same = recorded.find((lines) => isDeepStrictEqual(lines, outcomes[title]));
        const listed = DIFFERENCES[variant.name]?.[title];
        assert.ok(!(same && listed), "It no longer differs. Remove it from differences.toml and from the manual.");
        assert.deepEqual(outcomes[title], listed ?? same ?? recorded[0]);
      });
    assert.ok(recording.runs >= RUNS_MIN, `It has only ${recording.runs} recorded runs`);
  });
