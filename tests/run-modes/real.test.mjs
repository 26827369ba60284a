// Runs hello and one experiment per area with real processes, ports, files, clock and signals: an outage, frames that a
// proxy cuts, a leader crash, a consumer group and transactions.
import assert from "node:assert/strict";
import { test } from "node:test";
import { broken, run } from "../support/experiments.mjs";

for (const name of ["hello", "acks-0", "reorder", "acks-1-loss", "at-most-once", "consume-transform-produce"])
  test(`${name} --real: the structural facts hold`, async () => {
    const { code, report, stderr } = await run(name, "--real");
    assert.equal(code, 0, stderr);
    assert.deepEqual(broken(report), []);
    assert.equal(report.place, "real");
  });

test("acks-1-loss --real --knob acks=all: nothing is lost", async () => {
  const { code, report, stderr } = await run("acks-1-loss", "--real", "--knob", "acks=all");
  assert.equal(code, 0, stderr);
  const { value, holds } = report.facts.find(({ name }) => name === "lost");
  assert.deepEqual({ value, holds }, { value: 0, holds: true });
});

test("advertised-listeners --real: the simulated address leads to the broker's real port", async () => {
  const { code, report, stderr } = await run(
    "advertised-listeners",
    "--real",
    "--knob",
    "advertised.listeners=broker-1",
  );
  assert.equal(code, 0, stderr);
  assert.equal(report.facts.find(({ name }) => name === "acknowledged").value, 1);
});
