// Readers copy the book's Java, so it must pass the exercises' checker.
import assert from "node:assert/strict";
import { test } from "node:test";

import { LESSONS, LISTINGS } from "./production/inventory.ts";
import { lessonPrograms, listings } from "./production/programs.ts";
import { testScenarios } from "./production/scenario.ts";

test("each listing and each lesson's program has a scenario, or a reason to have none", () => {
  const names = [...listings, ...lessonPrograms()].map(([name]) => name);
  assert.deepEqual(names.toSorted(), Object.keys({ ...LISTINGS, ...LESSONS }).toSorted());
});

testScenarios(listings, LISTINGS);
