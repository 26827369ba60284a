// Typed text survives buttons and other tabs. Node has no localStorage, so this is also a browser that refuses to store.
import assert from "node:assert/strict";
import { test } from "node:test";

import { SavedTexts } from "../../www/src/lab/saved-texts.js";

test("restoring visits each text that was discarded, the newest first", () => {
  const texts = new SavedTexts("discarded");
  for (const text of ["a", "b"]) {
    texts.set("App", text);
    texts.discard("App");
  }
  texts.set("App", "c");
  const reloaded = new SavedTexts("discarded");
  assert.equal(Array.from({ length: 4 }, () => reloaded.restore("App")).join(), "b,a,c,b");
});

test("a second tab keeps what the first has typed", () => {
  const first = new SavedTexts("tabs");
  const second = new SavedTexts("tabs");
  for (const name of ["App", "Other"]) first.set(name, "a");
  for (const text of ["b", "bb"]) second.set("App", text);
  const reloaded = new SavedTexts("tabs");
  assert.deepEqual([reloaded.get("Other"), reloaded.get("App"), reloaded.restore("App")], ["a", "bb", "a"]);
  assert.equal(reloaded.canRestore("Other"), false);
});
