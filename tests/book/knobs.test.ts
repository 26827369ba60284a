// Every knob of every lesson changes what the lesson counts, so that the comparison at its end has something to show.
import assert from "node:assert/strict";
import { test } from "node:test";

import { Session } from "../../www/pkg/steplog.js";
import { compileExperiments } from "../../www/scripts/experiments.ts";
import { readingsOf } from "../../www/src/lab/readings.ts";

type Knobs = Record<string, string>;

/** These values matter only beside another knob's. */
const TOGETHER: Record<string, Knobs> = {
  "acks-and-broker-crash delivery.timeout.ms=2000": { acks: "1" },
  "disk-loss elr=off": { "min.insync.replicas": "2" },
};

/** That these change nothing is what their lessons teach. */
const SAME = ["auto-commit scenario=close"];

function counters(bytes: Uint8Array, knobs: Knobs) {
  const session = new Session(bytes, undefined, knobs);
  session.work(Infinity);
  const outcome = session.branches()[0]?.outcome ?? assert.fail("the run has no outcome");
  session.free();
  return JSON.stringify(readingsOf(outcome, "en"));
}

test("each value of each knob changes a counter", () => {
  const same: string[] = [];
  for (const { name, bytes, narrated } of compileExperiments([]).compiled.values()) {
    const session = new Session(bytes, undefined, {});
    const lesson = session.lesson();
    session.free();
    if (!narrated || lesson.name !== name || lesson.knobs.length === 0) continue;
    const usual = counters(bytes, {});
    for (const knob of lesson.knobs)
      for (const { value } of knob.values.filter(({ value }) => value !== knob.default)) {
        const choice = `${name} ${knob.name}=${value}`;
        const others = TOGETHER[choice];
        const before = others ? counters(bytes, others) : usual;
        if (counters(bytes, { ...others, [knob.name]: value }) === before) same.push(choice);
      }
  }
  assert.deepEqual(same, SAME);
});
