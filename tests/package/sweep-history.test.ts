// Which events a sweep tells about a fault.
import assert from "node:assert/strict";
import { test } from "node:test";

import type { RecordEvent } from "../../www/pkg/steplog.js";
import { historyOf } from "../../www/src/bin/sweep/history.ts";

type Line = "crash" | "restart" | [kind: RecordEvent["kind"], offset: number, count?: number];

function tell(...lines: Line[]): string[] {
  const subject = { group: "g", partition: { topic: "t", partition: 0 }, value: undefined, error: undefined };
  const events = lines.flatMap((line, us) =>
    typeof line === "string" ? [] : { ...subject, us, kind: line[0], offset: line[1], count: line[2] ?? 0 },
  );
  const steps = lines.flatMap((text, us) =>
    typeof text === "string" ? { us, text, isStart: text === "restart" } : [],
  );
  return historyOf(events, steps).map(({ text }) => text);
}

test("a commit that never arrived is only sent, and new records are not fetched again", () => {
  const before: Line[] = [
    ["fetched", 0, 2],
    ["fetched", 2, 2],
    ["committed", 1],
    ["committed", 2],
    ["commit-sent", 3],
  ];
  assert.deepEqual(tell(...before, "crash", "restart", ["fetched", 2, 4]), [
    "Group g fetched offsets 0–3 of t-0.",
    "Group g committed offset 2 for t-0.",
    "Group g sent a commit of offset 3 for t-0.",
    "crash",
    "restart",
    "Group g resumed t-0 at offset 2, and fetched offsets 2–3 again. It does not get offsets 0–1 again.",
  ]);
});

test("a resumption comes before its commits, although later fetches continue it", () => {
  const history = tell(["fetched", 0, 2], "crash", "restart", ["fetched", 0, 1], ["committed", 1], ["fetched", 1, 1]);
  assert.deepEqual(history.slice(3), [
    "Group g resumed t-0 at offset 0, and fetched offsets 0–1 again.",
    "Group g committed offset 1 for t-0.",
  ]);
});

test("a group resumes where it repeats records, although the previous owner has fetched first", () => {
  assert.deepEqual(tell(["fetched", 0, 4], "restart", ["fetched", 4], ["fetched", 1, 3]).slice(2), [
    "Group g resumed t-0 at offset 1, and fetched offsets 1–3 again. It does not get offset 0 again.",
  ]);
  assert.deepEqual(tell(["fetched", 0, 4], "restart", ["fetched", 4, 4], ["fetched", 5, 4]).slice(2), [
    "Group g fetched offsets 4–7 of t-0.",
    "Group g resumed t-0 at offset 5, and fetched offsets 5–7 again. It does not get offsets 0–4 again.",
  ]);
});

test("a resumption does not deny a repeat that follows a later step", () => {
  const history = tell(["fetched", 0, 4], "restart", ["fetched", 4], "crash", "restart", ["fetched", 0, 4]);
  assert.equal(history[2], "Group g resumed t-0 at offset 4.");
  assert.equal(history[5], "Group g resumed t-0 at offset 0, and fetched offsets 0–3 again.");
});

test("a long value is told by the field in which it differs", () => {
  const subject = { group: undefined, partition: { topic: "t", partition: 0 }, offset: 0, count: 1, error: undefined };
  const sends = [1, 2].map((id): RecordEvent => ({
    ...subject,
    us: id,
    kind: "sent",
    value: JSON.stringify({ schema: "x".repeat(200), id }),
  }));
  assert.equal(
    historyOf(sends, [{ us: 3, text: "crash", isStart: false }])[0]?.text,
    "A producer sent 1 record (…id:2) to t-0.",
  );
});
