import assert from "node:assert/strict";
import { test } from "node:test";

import { excerpt } from "./excerpt.ts";

const PASSES = "ok 1 - another test\n".repeat(200);

test("a failure is repeated although many passing tests follow it", () => {
  for (const failure of ["    not ok 2 - a test", "  1) tests/a.spec.ts:3:1 › a test", "---- a_test stdout ----"])
    assert.ok(excerpt(`${PASSES}${failure}\nits cause\n${PASSES}`).startsWith(`${failure}\nits cause\n`), failure);
});

test("an output without a test's failure is repeated from its end", () => {
  assert.ok(excerpt(`${PASSES}error: could not compile`).endsWith("another test\nerror: could not compile"));
});
