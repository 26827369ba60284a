// The verdict of a sweep on one run, as a table of evidence.
import assert from "node:assert/strict";
import { test } from "node:test";

import type { Action, Kind } from "../../www/src/bin/sweep/fault.ts";
import { type Evidence, HARM_KINDS, type Verdict, judge } from "../../www/src/bin/sweep/verdict.ts";
import type { Finding } from "../../www/src/cluster/types.ts";

/** What differs from a command that copies three records without a check, and exits with 0. */
interface Row extends Partial<Omit<Evidence, "check" | "fault">> {
  action?: Action;
  api?: string;
  check?: number;
  exit?: number;
  harm?: Finding["kind"][];
  /** Of each group. */
  lag?: number[];
  consumed?: number;
  written?: number;
  uncommitted?: number;
  dropped?: number;
  copies?: number;
  fetched?: number;
}

const HARM_MS = 10;

const outcome = (code = 0) => ({ failure: code ? `exited with ${code}` : undefined });
const requests = (...apis: string[]) => new Map(apis.map((api) => [api, 1]));

function evidence(kind: Kind | "none", row: Row): Evidence {
  const {
    action,
    api = "Produce",
    check,
    exit,
    harm = [],
    lag = [0],
    consumed,
    written = 3,
    uncommitted = 0,
    dropped = 0,
    copies = 0,
    fetched = 3,
    ...rest
  } = row;
  const consumers = lag.map((lag, index) => ({ group: `${kind}-${index}`, lag, consumed: consumed ?? 3 - lag }));
  return {
    fault: kind === "none" ? undefined : { kind, api, action: action ?? (kind === "request" ? "cut-after" : kind) },
    isHit: kind !== "none",
    isService: false,
    isStrict: false,
    allowed: [],
    command: outcome(exit),
    check: check === undefined ? undefined : outcome(check),
    hadError: Boolean(exit),
    restarts: 0,
    firstRestartUs: row.restarts ? (HARM_MS - 1) * 1000 : undefined,
    hasSurvivor: false,
    ignoredSigterm: false,
    findings: harm.map((kind) => ({ kind, severity: "harm", count: 1, elapsed: HARM_MS }) as Finding),
    incomplete: undefined,
    requests: requests("Produce", "JoinGroup", "Fetch"),
    traffic: { written, uncommitted, dropped, copies, fetched, consumers },
    wasEnded: false,
    activeGroups: 0,
    stoppedConsumers: 0,
    mayHaveStopped: false,
    unrepeatedError: undefined,
    ...rest,
  };
}

const service = { isService: true, wasEnded: true, activeGroups: 1 };
const checked = { ...service, check: 0 };
const exiting = { ...service, wasEnded: false, activeGroups: 0 };
const restarted = { check: 0, restarts: 1 };
const producer = { requests: requests("Produce"), fetched: 0, lag: [] };
const admin = { ...producer, requests: requests("CreateTopics"), written: 0 };
const aborts = { uncommitted: 1, dropped: 1 };
const movedBack: Row = { harm: ["commit-moved-back"] };
const advice = { findings: [{ kind: "fetched-again", severity: "advice", count: 1 } as Finding] };

/** Without `first`, the first run is healthy. */
const TABLE: Record<Verdict["status"], [what: string, fault: Kind | "none", run: Row, first?: Row][]> = {
  passed: [
    ["a healthy command", "request", {}],
    ["a healthy producer", "failover", producer, producer],
    ["a service that restarts", "request", { ...service, hadError: true, restarts: 1 }],
    ["a service that notices a rejection", "reject", { ...service, hadError: true, harm: ["rejected"] }],
    ["work that a restart repeats, with a check", "crash", { ...restarted, harm: ["duplicate", "reordered"] }],
    ["a restart after a delay, with a check", "slow", { ...restarted, hadError: true, written: 4, copies: 1 }],
    ["a restart that repeats nothing, with --strict", "crash", { ...restarted, isStrict: true }],
    ["allowed harm", "request", { allowed: ["duplicate"], harm: ["duplicate"] }],
    ["allowed harm without a fault", "none", { allowed: ["never-commits"], harm: ["never-commits"] }],
    ["allowed copies", "slow", { allowed: ["duplicate"], written: 4, copies: 1 }],
    ["allowed copies, with --strict", "crash", { ...restarted, isStrict: true, allowed: ["duplicate"], copies: 1 }],
    ["an allowed loss", "failover", { allowed: ["lost"], harm: ["lost"], written: 2, dropped: 1 }],
    ["allowed lag", "reject", { ...service, allowed: ["unfinished-work"], lag: [2] }],
    ["an allowed stop that is in doubt", "reject", { ...checked, allowed: ["stopped-consumer"], mayHaveStopped: true }],
    ["an allowed stop", "none", { ...service, allowed: ["stopped-consumer"], activeGroups: 0 }],
    ["an instance without an exit code, with a check", "rebalance", { wasEnded: true, check: 0 }],
    ["checked work without records", "request", { ...admin, check: 0 }, admin],
    ["harm that the fault always causes", "crash", { harm: ["open-transaction"] }],
    ["harm that the first run has too", "request", { harm: ["duplicate"] }, { harm: ["duplicate"] }],
    ["a session that a delay ends", "slow", { harm: ["member-timed-out"] }],
    ["copies that the first run has too", "slow", { copies: 3 }, { copies: 3 }],
    ["copies after a lost commit", "slow", { action: "outage", api: "OffsetCommit", written: 6, copies: 3 }],
    ["a service that exits without a fault", "none", exiting],
    ["a service that exits in the first run too", "crash", exiting, exiting],
    ["a delayed commit that arrives after a later one", "slow", movedBack],
    ["a rewind that the first run has too", "reject", movedBack, movedBack],
    ["advice", "request", advice],
    ["advice without a fault", "none", advice],
    ["a test that reads part of a topic", "none", { lag: [2] }],
    ["lag that the first run has too", "request", { lag: [2] }, { lag: [2] }],
    ["a restarted test that reads what it expects", "crash", { written: 6, lag: [3], consumed: 3 }, {}],
    ["a random group that a crash has ended", "crash", { ...service, lag: [3, 0] }, service],
    ["fewer records, which are allowed", "request", { written: 2, allowed: ["unfinished-work"] }],
    ["a record that is sent again with another value", "request", { dropped: 1 }, {}],
    ["a record with another value after a restart", "crash", { dropped: 1, restarts: 1 }, {}],
    ["a transaction that is retried", "reject", { written: 4, uncommitted: 1 }],
    ["less output after a restart, with a check", "crash", { written: 2, restarts: 1, check: 0 }],
  ],
  failed: [
    ["a failed test", "reject", { exit: 1, harm: ["rejected"] }],
    ["a failed test whose fault never happened", "crash", { exit: 1, isHit: false }],
    ["a failed test that got no record", "request", { exit: 1, fetched: 0 }],
    ["a service that keeps exiting", "reject", { ...service, exit: 1, restarts: 3 }],
    [
      "a duplicate before the restart",
      "request",
      { ...restarted, harm: ["duplicate"], firstRestartUs: (HARM_MS + 1) * 1000 },
    ],
    ["a failed check", "crash", { check: 1 }],
    ["a failed first run, despite its check", "none", { check: 0, exit: 1 }],
    ["a record that is written twice after a delay", "slow", { copies: 1 }],
    ["a record that is written twice after a late response", "slow", { action: "late-response", copies: 1 }],
    ["a consumer that has left its group, despite a check", "reject", { ...checked, activeGroups: 0 }],
    ["a consumer that leaves its group without a fault", "none", { ...checked, activeGroups: 0 }],
    ["a member that no longer fetches, despite a check", "reject", { ...checked, stoppedConsumers: 1 }],
    ["a service that exits with 0 after every restart", "reject", { ...exiting, check: 0, restarts: 3 }],
    ["a failed last restart, despite a check", "crash", { ...restarted, exit: 1 }],
    ["a failed last restart, whatever is allowed", "crash", { ...restarted, exit: 1, allowed: [...HARM_KINDS] }],
    ["a failed check, whatever is allowed", "crash", { check: 1, allowed: [...HARM_KINDS] }],
    ["a duplicate without a restart, despite a check", "request", { check: 0, harm: ["duplicate"] }],
    ["a copy after a delay, despite a check", "slow", { check: 0, copies: 1 }],
    ["a duplicate after a restart, without a check", "crash", { restarts: 1, harm: ["duplicate"] }],
    ["a duplicate after a restart, with --strict", "crash", { ...restarted, isStrict: true, harm: ["duplicate"] }],
    ["a copy after a restart, with --strict", "crash", { ...restarted, isStrict: true, written: 4, copies: 1 }],
    ["skipped records after a restart, despite a check", "crash", { ...restarted, harm: ["skipped"] }],
    ["lag after a restart, despite a check", "crash", { ...restarted, lag: [2] }],
    ["other harm than is allowed", "request", { allowed: ["duplicate"], harm: ["duplicate", "lost"] }],
    ["a commit that moved back", "reject", movedBack],
    ["a commit that moved back, despite a check", "reject", { ...checked, ...movedBack }],
    ["a lost record", "failover", { harm: ["lost"] }],
    ["an ignored rejection", "reject", { harm: ["rejected"] }],
    ["other harm than in the first run", "request", { harm: ["lost"] }, { harm: ["duplicate"] }],
    ["harm that only other faults excuse", "request", { harm: ["open-transaction"] }],
    ["more harm than in the first run", "request", { harm: ["duplicate", "duplicate"] }, { harm: ["duplicate"] }],
    ["harm without a fault", "none", { harm: ["never-commits"] }],
    ["harm without a fault, despite a check", "none", { check: 0, harm: ["never-commits"] }],
    ["a service's lag without a fault", "none", { ...service, lag: [1] }],
    ["a stalled service", "reject", { ...service, lag: [2] }],
    ["a service that stalls after duplicates", "crash", { ...service, lag: [2], consumed: 3 }],
    ["one stalled group of two", "reject", { ...service, lag: [0, 2] }, { ...service, lag: [0, 0] }],
    ["a consumer that stops after its last record", "reject", { ...service, activeGroups: 0 }],
    ["a consumer that gives up and exits with 0", "request", { lag: [2] }],
    ["a consumer that never starts", "request", { lag: [], fetched: 0 }, {}],
    ["a producer that drops a record", "request", { written: 2, dropped: 1 }],
    ["a transaction that is aborted or left open, and not retried", "request", aborts],
    ["a record that a restart does not send again", "crash", { written: 2, dropped: 1, restarts: 1 }, {}],
    ["a producer that never starts", "request", { ...producer, written: 0 }, producer],
  ],
  incomplete: [
    ["a consumer that may have stopped, despite a check", "reject", { ...checked, mayHaveStopped: true }],
    ["a consumer without a record", "none", { fetched: 0 }],
    ["a consumer without a record, despite a check", "crash", { fetched: 0, check: 0 }],
    ["more copies of a heartbeat after a delay", "slow", { copies: 9 }, { copies: 3 }],
    ["more records with other values after a delay", "slow", { written: 4 }, {}],
    ["no records", "none", admin],
    ["only aborted records", "none", { uncommitted: 3, dropped: 3 }],
    ["less output for the same input after a restart", "crash", { written: 2, restarts: 1 }, {}],
    ["a producer that sends less after a restart", "crash", { ...producer, written: 2, restarts: 1 }, producer],
    ["fewer records than in the first run", "request", { written: 2 }, {}],
    ["fewer records, and an abort that the first run has too", "request", { written: 2, ...aborts }, aborts],
    ["a cached test", "request", { ...admin, requests: requests(), isHit: false, check: 0 }],
    ["a process that ignores SIGTERM", "shutdown", { ignoredSigterm: true, check: 0 }],
    ["a process that survives", "crash", { hasSurvivor: true, lag: [2] }],
    ["a limit of the findings", "request", { incomplete: "Too many.", lag: [2] }],
    ["a limit of the findings, despite a check", "request", { check: 0, incomplete: "Too many." }],
    ["an instance without an exit code", "rebalance", { wasEnded: true }],
  ],
};

const baselineOf = (fault: Kind | "none", run: Row, first: Row = run.isService ? service : {}) =>
  fault === "none" ? undefined : evidence("none", first);

for (const [status, rows] of Object.entries(TABLE))
  for (const [what, fault, run, first] of rows)
    test(`${status}: ${what}`, () => {
      const verdict = judge(evidence(fault, run), baselineOf(fault, run, first));
      assert.equal(verdict.status, status);
      if (status === "failed") assert.notEqual(verdict.failures.length + verdict.findings.length, 0);
    });

test("a check that passes excuses nothing but the work that a restart repeats", () => {
  for (const [what, fault, run, first] of TABLE.failed) {
    if (run.check !== undefined || run.restarts) continue;
    const verdict = judge(evidence(fault, { ...run, check: 0 }), baselineOf(fault, run, first));
    assert.equal(verdict.status, "failed", what);
  }
});

test("a verdict tells the harm that has failed the run from the harm that is accepted", () => {
  const { harm, accepted } = judge(evidence("crash", { ...restarted, harm: ["duplicate", "skipped"], lag: [1] }));
  assert.deepEqual({ harm, accepted }, { harm: ["skipped", "unfinished-work"], accepted: ["duplicate"] });
});

test("a verdict gives each reason once", () => {
  const reasons = (row: Row): string[] => {
    const { failures, findings, gaps } = judge(evidence("request", row));
    return [...failures, ...findings.map(({ kind }) => kind), ...gaps];
  };
  assert.deepEqual(reasons({ exit: 7, fetched: 0, lag: [3] }), ["The command exited with 7."]);
  assert.deepEqual(reasons({ incomplete: "Too many." }), ["Too many."]);
  for (const kind of ["lost", "rejected"] as const) assert.deepEqual(reasons({ harm: [kind], dropped: 1 }), [kind]);
});

test("a stalled service is told to raise --idle only where that can help", () => {
  const advice = (row: Row) => judge(evidence("request", { ...service, lag: [1], ...row })).failures.slice(1);
  assert.deepEqual(advice({}), ["If the service only needs more time, raise --idle."]);
  assert.deepEqual(advice({ api: "Fetch", unrepeatedError: "NOT_LEADER_OR_FOLLOWER" }), [
    "The command did not repeat the Fetch request that failed with NOT_LEADER_OR_FOLLOWER. If it waits long before a retry, raise --idle.",
  ]);

  const stuck = advice({ api: "OffsetFetch", unrepeatedError: "NOT_COORDINATOR", stoppedConsumers: 1 }).join(" ");
  assert.match(stuck, /librdkafka never does/);
  assert.doesNotMatch(stuck, /--idle/);
});
