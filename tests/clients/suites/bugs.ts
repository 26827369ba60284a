// Common application bugs, which `steplog sweep` must detect, and their corrected twins, which must pass.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { npmSteplog } from "../../support/binary.mjs";
import { temporaryDirectory } from "../../support/processes.mjs";
import { compile, java } from "../harness/java.ts";
import type { Command } from "../harness/program.ts";
import type { Context } from "../harness/suite.ts";
import { javaClientClassPath, pythonWith } from "../installed.mjs";

const TIMEOUT_MS = 600_000;
/** With these, the default 30 runs must reach the bug by themselves. */
const DEFAULT_PLAN = "--topic orders:1 --topic invoices:1 --topic dead:1 --idle 1 --delay 1";

const source = (file: string) => join(import.meta.dirname, "../bugs", file);
const python = (file: string): Command => [pythonWith("confluent-kafka"), "-u", source(file)];
const PROGRAMS = {
  java: () => java(compile("bugs", javaClientClassPath("4.3.0")), "Bugs"),
  python: () => python("bugs.py"),
  node: () => [process.execPath, source("bugs.mjs")],
};

/** What a run shows: the kind of its fault (`null` in the first run), and a harmful finding, or a text of its problems or its check. */
type Evidence = { fault: string | null; finding: string } | { fault: string | null; text: RegExp };

interface Case {
  language: keyof typeof PROGRAMS;
  /** The sweep's options, for both the bug and its twin. */
  options: string;
  /** Commands of bugs/orders.py. */
  setup?: string;
  check?: string;
  /** Its twin forwards records without a transaction, so a retry or a restart writes some again. */
  isAtLeastOnce?: true;
  evidence: Evidence;
}

/** The second rejection is at the last commit, after which no lag shows that the consumer has stopped. */
const DEAD_THREAD: Case = {
  language: "python",
  options: "--topic orders:1 --service --idle 1 --faults reject --runs 2",
  setup: "seed",
  check: "charged-once",
  evidence: { fault: "reject", text: /stopped polling/ },
};

export const BUGS: Record<string, Case> = {
  "acks-1": {
    language: "java",
    options: "--topic orders:1 --faults failover --runs 1",
    evidence: { fault: "failover", finding: "lost" },
  },
  "read-uncommitted": {
    language: "java",
    options: "--topic orders:1 --runs 1",
    setup: "seed-with-abort",
    evidence: { fault: null, finding: "aborted-fetched" },
  },
  "slow-consumer": {
    language: "java",
    options: "--topic orders:1 --runs 1",
    setup: "seed",
    evidence: { fault: null, finding: "member-timed-out" },
  },
  "no-transaction": {
    language: "java",
    options: "--topic orders:1 --topic invoices:1 --faults crash --runs 2",
    setup: "seed",
    check: "invoiced-once",
    evidence: { fault: "crash", text: /invoiced 2 times/ },
  },
  "commit-before-processing": {
    language: "python",
    options: "--topic orders:1 --faults crash --runs 2",
    setup: "seed",
    check: "charged-once",
    evidence: { fault: "crash", text: /charged 0 times/ },
  },
  "background-workers": {
    language: "python",
    options: "--topic orders:1 --service --idle 1 --faults crash --runs 2",
    setup: "seed",
    check: "charged-once",
    evidence: { fault: "crash", text: /charged 0 times/ },
  },
  "ignored-send-error": {
    language: "python",
    options: "--topic orders:1 --faults reject --runs 1",
    evidence: { fault: "reject", finding: "rejected" },
  },
  "never-commits": {
    language: "python",
    options: "--topic orders:1 --runs 1",
    setup: "seed",
    evidence: { fault: null, finding: "never-commits" },
  },
  "non-idempotent-handler": {
    language: "node",
    options: "--topic orders:1 --service --idle 1 --faults crash --runs 2",
    setup: "seed",
    check: "charged-once",
    evidence: { fault: "crash", text: /charged 2 times/ },
  },
  "application-resend": {
    language: "node",
    options: "--topic orders:1 --api Produce --runs 3",
    evidence: { fault: "request", finding: "duplicate" },
  },
  "deduplication-in-memory": {
    language: "node",
    options: "--topic orders:2 --service --idle 1 --faults rebalance --runs 1",
    setup: "seed-twice",
    check: "charged-once",
    evidence: { fault: "rebalance", text: /charged 2 times/ },
  },
  "leaves-batch": {
    language: "node",
    options: "--topic orders:1 --service --idle 1 --faults shutdown --runs 2",
    setup: "seed",
    check: "charged-once",
    evidence: { fault: "shutdown", text: /charged 0 times/ },
  },
  "resend-after-timeout": {
    language: "node",
    options: "--topic orders:1 --faults slow --delay 2",
    evidence: { fault: "slow", text: /1 extra record/ },
  },
  "marks-before-processing": {
    language: "node",
    options: "--topic orders:1 --service --idle 1 --faults crash --runs 5",
    setup: "seed",
    check: "charged-once",
    evidence: { fault: "crash", text: /charged 0 times/ },
  },
  "exits-before-delivery": {
    language: "node",
    options: "--topic orders:1 --faults slow --delay 3",
    evidence: { fault: "slow", text: /1 record reached no log/ },
  },
  "repeats-transaction": {
    language: "python",
    options: "--topic orders:1 --faults slow --api EndTxn",
    evidence: { fault: "slow", text: /1 extra record/ },
  },
  "stopped-consumer": {
    language: "node",
    options: "--topic orders:1 --service --idle 1 --faults reject",
    setup: "seed",
    check: "charged-once",
    evidence: { fault: "reject", text: /did not join its group again/ },
  },
  "never-resumes": {
    language: "node",
    options: "--topic orders:1 --service --idle 1 --faults reject",
    setup: "seed",
    check: "charged-once",
    evidence: { fault: "reject", text: /stopped polling/ },
  },
  "dead-thread": DEAD_THREAD,
  "dead-thread-kip-848": DEAD_THREAD,
  "commit-off-by-one": {
    language: "node",
    options: "--topic orders:1 --service --idle 1 --faults crash --runs 2",
    setup: "seed",
    evidence: { fault: null, text: /a lag of 1 record/ },
  },
  "ignored-dead-letter": {
    language: "node",
    options: `${DEFAULT_PLAN} --service`,
    setup: "seed",
    check: "invoiced-or-dead",
    isAtLeastOnce: true,
    evidence: { fault: "reject", text: /order-6 is in no topic/ },
  },
  "commit-before-dead-letter": {
    language: "node",
    options: `${DEFAULT_PLAN} --service`,
    setup: "seed",
    check: "invoiced-or-dead",
    isAtLeastOnce: true,
    evidence: { fault: "crash", text: /order-6 is in no topic/ },
  },
  "dead-letters-with-acks-1": {
    language: "node",
    options: DEFAULT_PLAN,
    setup: "seed",
    check: "invoiced-or-dead",
    isAtLeastOnce: true,
    evidence: { fault: "failover", text: /order-6 is in no topic/ },
  },
  "ignored-remainder": {
    language: "node",
    options: `${DEFAULT_PLAN} --service`,
    setup: "seed",
    check: "invoiced-or-dead",
    isAtLeastOnce: true,
    evidence: { fault: "reject", text: /order-9 is in no topic/ },
  },
  "partial-batch": {
    language: "node",
    options: `${DEFAULT_PLAN} --service`,
    setup: "seed",
    check: "invoiced-or-dead",
    isAtLeastOnce: true,
    evidence: { fault: "reject", text: /is in no topic/ },
  },
  "stale-commit": {
    language: "node",
    options: `${DEFAULT_PLAN} --service`,
    setup: "seed",
    check: "charged-once",
    evidence: { fault: "reject", finding: "commit-moved-back" },
  },
};

/** The fields of `--json` that this suite reads. */
interface Run {
  kind: string | null;
  passed: boolean;
  findings: { kind: string; severity: string }[];
  problems: string[];
  checkOutput: string | null;
}

const harm = (run: Run) => run.findings.filter(({ severity }) => severity === "harm").map(({ kind }) => kind);
const shellLine = (command: Command) => command.map((word) => `'${word.replaceAll("'", "'\\''")}'`).join(" ");

/** Runs a sweep, which must be complete. */
function sweep(name: string, { language, options, setup, check, isAtLeastOnce }: Case, variant: "bug" | "twin") {
  const scripts = Object.entries({ setup, check }).flatMap(([option, script]) =>
    script ? [`--${option}`, shellLine([...python("orders.py"), script])] : [],
  );
  const allowed = isAtLeastOnce ? ["--allow", "duplicate,reordered"] : [];
  const application = [...PROGRAMS[language](), name, variant];
  const command = [...npmSteplog(), "sweep", "--json", ...options.split(" "), ...allowed, ...scripts];
  const [file = "", ...args] = command;
  const started = performance.now();
  const { status, stdout, stderr, error } = spawnSync(file, [...args, "--", ...application], {
    cwd: temporaryDirectory("bugs"),
    encoding: "utf8",
    timeout: TIMEOUT_MS,
  });
  console.log(`${name}, ${variant}: ${Math.round((performance.now() - started) / 1000)} s`);
  const output = `the sweep exited with ${error ?? status}:\n${stderr}`;
  assert(status === 0 || status === 1, output);
  const { runs, incomplete } = JSON.parse(stdout) as { runs: Run[]; incomplete: string | null };
  assert.equal(incomplete, null, output);
  return { status, runs, output };
}

type Result = ReturnType<typeof sweep>;

function assertPasses({ status, output }: Result) {
  assert.equal(status, 0, output);
}

function assertDetected({ status, runs, output }: Result, evidence: Evidence) {
  const hasEvidence = (run: Run) =>
    "finding" in evidence
      ? harm(run).includes(evidence.finding)
      : evidence.text.test([...run.problems, run.checkOutput].join("\n"));
  const run = runs.find((run) => run.kind === evidence.fault && hasEvidence(run));
  assert(run, `no run has ${Object.values(evidence).map(String).join(" and ")}, and ${output}`);
  assert(status === 1 && !run.passed, output);
}

export async function bugs(context: Context) {
  for (const [name, testCase] of Object.entries(BUGS).filter(([name]) => context.selects(name))) {
    const { evidence } = testCase;
    await context.check(name, "twin passes", async () => assertPasses(sweep(name, testCase, "twin")));
    await context.check(name, "bug is detected", async () => assertDetected(sweep(name, testCase, "bug"), evidence));
  }
}
