// A Java program's code is generated in the slices of `work`, so that it never blocks a page.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { Session, setJavaLibrary } from "../../www/pkg/steplog.js";
import { readJavaLibrary } from "../../www/scripts/java-library.js";
import { loadEngine } from "../../www/src/engine/node.js";

/** Any Kafka client reaches more of the library. */
const FUNCTIONS_MIN = 100;

test("a program's first session can pause after each function, and has the same run as its second", (t) => {
  loadEngine();
  setJavaLibrary(readJavaLibrary());
  const compiled = readFileSync(new URL("../../www/public/experiments/lose-no-order.bin", import.meta.url));
  let ms = 0;
  t.mock.method(performance, "now", () => ms++);
  const run = () => {
    const session = new Session(compiled, undefined, {});
    const before = ms;
    session.runUntil(1_000_000);
    session.work(Infinity);
    session.seek(1_000_000);
    return { chancesToPause: ms - before, position: session.position() };
  };
  const first = run();
  const second = run();
  assert.ok(first.chancesToPause - second.chancesToPause > FUNCTIONS_MIN);
  assert.deepEqual(first.position, second.position);
});
