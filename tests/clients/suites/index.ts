// The suites, and how their results are collected.
import { CLIENTS, SHARE_MEMBERS } from "../harness/clients.ts";
import { killPrograms } from "../harness/program.ts";
import type { Context } from "../harness/suite.ts";
import { TARGETS } from "../harness/targets.ts";
import { BUGS, bugs } from "./bugs.ts";
import { connect } from "./connect.ts";
import { MEMBERS, groups } from "./groups.ts";
import { LIVE_RUNS, live } from "./live.ts";
import { quickstart } from "./quickstart.ts";
import { RECORDINGS, recorded } from "./recorded.ts";
import { APPLICATIONS, injectedErrors } from "./injected-errors.ts";
import { findings } from "./findings.ts";
import { restarts } from "./restarts.ts";
import { shareGroups } from "./share-groups.ts";
import { streams } from "./streams.ts";
import { transactionTools } from "./transaction-tools.ts";
import { transactions } from "./transactions.ts";

/** `names` are what the command line can select. A suite with `targets` runs only on those. */
export const SUITES = {
  quickstart: { run: quickstart, names: ["quickstart"] },
  groups: { run: groups, names: [...MEMBERS.keys()] },
  "share-groups": { run: shareGroups, names: Object.keys(SHARE_MEMBERS) },
  transactions: { run: transactions, names: CLIENTS.map(({ name }) => name) },
  "transaction-tools": { run: transactionTools, names: ["kcat", "kafka-transactions"] },
  restarts: { run: restarts, names: ["restarts"] },
  recorded: { run: recorded, names: Object.keys(RECORDINGS) },
  streams: { run: streams, names: ["streams"] },
  connect: { run: connect, names: ["connect"] },
  "injected-errors": { run: injectedErrors, names: Object.keys(APPLICATIONS), targets: ["broker"] },
  findings: { run: findings, names: ["findings"], targets: ["broker"] },
  bugs: { run: bugs, names: Object.keys(BUGS), targets: ["broker"] },
  live: { run: live, names: LIVE_RUNS.map(({ name }) => name), targets: ["cluster"] },
};

interface Options {
  suite: keyof typeof SUITES;
  target: keyof typeof TARGETS;
  binary: string;
  selects: Context["selects"];
}

/** Returns the result of each check by subject, and the failures' messages. */
export async function runSuite({ suite, target, binary, selects }: Options) {
  const rows: Record<string, Record<string, "ok" | "FAILED" | "skipped">> = {};
  const failures: string[] = [];
  const fail = (where: string, error: unknown) => {
    failures.push(`${suite} on ${target}, ${where}`);
    console.log(`FAILED ${failures.at(-1)}: ${error instanceof Error ? error.message : error}`);
    return "FAILED" as const;
  };
  const context: Context = {
    binary,
    selects,
    async withTarget(action, settings) {
      const brokers = await TARGETS[target](binary, settings);
      try {
        await action(brokers);
      } finally {
        killPrograms();
        await brokers.close();
      }
    },
    async check(subject, name, action) {
      const row = (rows[subject] ??= {});
      if (Object.values(row).includes("FAILED")) row[name] = "skipped";
      else
        row[name] = await action().then(
          () => "ok" as const,
          (error) => fail(`${subject}, ${name}`, error),
        );
    },
  };
  try {
    await SUITES[suite].run(context);
  } catch (error) {
    fail("between checks", error);
  }
  return { rows, failures };
}
