// Which faults a sweep tries, and in which order.
import assert from "node:assert/strict";
import { test } from "node:test";

import { type Fault, KINDS, type Kind, parseFault, parseKind } from "../../www/src/bin/sweep/fault.ts";
import { planFaults } from "../../www/src/bin/sweep/plan.ts";
import { type Workload, writesByTopic } from "../../www/src/bin/sweep/workload.ts";
import { loadEngine } from "../../www/src/engine/node.ts";

loadEngine();

const DEFAULT_RUNS = 30;
const CONSUMER = { Metadata: 3, JoinGroup: 2, SyncGroup: 1, OffsetFetch: 1, Fetch: 20, Heartbeat: 5, LeaveGroup: 1 };

/** Each letter of `written` is a Produce request to the declared topic of that name. */
function workload(written: string, others: Record<string, number>, deliveries = 0): Workload {
  const requests = new Map(Object.entries(others));
  if (written) requests.set("Produce", written.length);
  const logged = [...written].map((topic) => [topic]);
  return { requests, deliveries, topics: writesByTopic(written.length, logged, [...written]) };
}

const forwarder = (written: string): Workload => workload(written, { ...CONSUMER, OffsetCommit: written.length }, 1);
const defaultPlan = (work: Workload, kinds: readonly Kind[] = KINDS): Fault[] =>
  planFaults(kinds, work).slice(0, DEFAULT_RUNS);
const texts = (faults: Fault[]): string[] => faults.map(({ text }) => text);
const skipOf = ({ text }: Fault): number => Number(/skip=(\d+)/.exec(text)?.[1] ?? 0);

function assertHas(faults: Fault[], expected: string[]): void {
  assert.deepEqual(
    expected.filter((text) => !texts(faults).includes(text)),
    [],
  );
}

test("the plan has each fault once, and a frequent API does not use up the budget", () => {
  const plan = planFaults(["request"], workload("a".repeat(1_001), { Metadata: 1, JoinGroup: 1, OffsetCommit: 1 }));
  assert.deepEqual([plan.length, new Set(texts(plan)).size], [3_010, 3_010]);
  const points = ["Produce", "Produce skip=500", "Produce skip=1000", "OffsetCommit", "JoinGroup", "Metadata"];
  assertHas(
    plan.slice(0, 16),
    points.map((point) => `cut-after api=${point}`),
  );
});

test("the start, the middle and the end each get a fifth of the default faults on writes", () => {
  for (const kinds of [KINDS, ["request"], ["crash"], ["slow"]] as const) {
    const onWrites = defaultPlan(forwarder("a".repeat(99)), kinds).filter(({ api }) => !(api in CONSUMER));
    for (const third of [0, 1, 2]) {
      const inThird = onWrites.filter((fault) => Math.floor(skipOf(fault) / 33) === third);
      assert(5 * inThird.length >= onWrites.length, `${kinds.join()}: third ${third} has ${texts(inThird).join()}`);
    }
  }
});

test("the default runs crash a service at the start, in the middle and at the end", () => {
  const crashes = defaultPlan(forwarder("a".repeat(11))).filter(({ kind }) => kind === "crash");
  assert.deepEqual(new Set(crashes.map(skipOf)), new Set([0, 5, 10]));
});

test("the default runs refuse a write to each of five topics, however rare", () => {
  const plan = defaultPlan(forwarder(`${"a".repeat(40)}bc${"a".repeat(40)}de`));
  const refused = plan
    .filter(({ kind }) => kind === "reject")
    .flatMap(({ text }) => /topic=(\w)/.exec(text)?.[1] ?? []);
  assert.deepEqual(refused, [..."abcde"]);
});

test("the default runs refuse the last write to each of two topics", () => {
  const plan = defaultPlan(forwarder(`${"a".repeat(10)}b`.repeat(2)));
  assertHas(plan, ["reject api=Produce topic=a skip=19", "reject api=Produce topic=b skip=1"]);
});

test("the default runs have every action, and the faults that the common bugs need", () => {
  const transactional = workload("a".repeat(9), { ...CONSUMER, EndTxn: 9, TxnOffsetCommit: 9 }, 1);
  const afterFetch = ["crash api=Fetch", "crash api=Fetch ms=5", "crash api=Fetch ms=500", "shutdown api=Fetch"];
  for (const work of [forwarder("a".repeat(9)), forwarder("aaaaaabaa"), transactional]) {
    const actions = (faults: Fault[]) => new Set(faults.map(({ action }) => action));
    assert.deepEqual(actions(defaultPlan(work)), actions(planFaults(KINDS, work)));
    assertHas(defaultPlan(work), afterFetch);
  }
  assertHas(defaultPlan(transactional), ["late-response api=EndTxn", "outage api=Produce skip=8"]);
  assertHas(defaultPlan(forwarder("a".repeat(9))), ["reject api=OffsetCommit", "reject api=OffsetCommit skip=8"]);
});

test("each kind of fault comes before a second of any", () => {
  const plan = planFaults(KINDS, forwarder("aab"));
  assert.deepEqual(
    plan.slice(0, KINDS.length).map(({ kind }) => kind),
    KINDS,
  );
});

test("a shutdown is planned only for fetches that delivered records, and a delay only for writes", () => {
  const plan = texts(planFaults(["shutdown", "slow"], workload("", { Fetch: 90 }, 1)));
  assert.deepEqual(plan, ["shutdown api=Fetch", "shutdown api=Fetch ms=5", "shutdown api=Fetch ms=500"]);
  assert.throws(() => parseFault("crash api=Produce"), /use crash-before or crash-after/);
});

test("--only accepts each fault of a plan", () => {
  for (const { text } of planFaults(KINDS, forwarder("abab"))) assert.equal(parseFault(text).text, text);
});

test("a topic is named only if it is declared, and the set-up's requests do not count", () => {
  const logged = [["input"], ["out"], ["random"], ["out", "random"]];
  assert.deepEqual(writesByTopic(3, logged, ["input", "out"]), [
    [["topic=out"], ["topic=out", "skip=1"]],
    [["skip=1"], ["skip=2"]],
  ]);
  assert.deepEqual(writesByTopic(1, logged.slice(0, 2), ["input", "out"]), [[[]]]);
});

test("requests that the log has discarded keep their faults, and no topic is then named", () => {
  assert.deepEqual(writesByTopic(4, [["a"], ["b"]], ["a", "b"]), [[[], ["skip=1"]], [["skip=2"]], [["skip=3"]]]);
});

test("a request to two topics that are not named gets each fault once", () => {
  const topics = writesByTopic(1, [["a", "b"]], []);
  const plan = planFaults(["reject"], { requests: new Map([["Produce", 1]]), deliveries: 0, topics });
  assert.deepEqual(texts(plan), ["reject api=Produce"]);
});

test("a fault may have any of its names", () => {
  assert.deepEqual(["kill", "term", "shut-down", "all"].map(parseKind), ["crash", "shutdown", "shutdown", "all"]);
  assert.equal(parseFault("kill api=Fetch skip=1").text, "crash api=Fetch skip=1");
  assert.equal(parseFault("lost-response api=Produce").text, "cut-after api=Produce");
  assert.throws(() => parseKind("lost-response"), /Use --faults request, or --only "lost-response api=Produce"/);
});
