import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { ABSENT_FILE, absent } from "../signatures.js";

test("the list of absent classes and members is current: `npm run record:absent` writes it", () => {
  assert.deepEqual(readFileSync(ABSENT_FILE, "utf8").split("\n"), absent().split("\n"));
});
