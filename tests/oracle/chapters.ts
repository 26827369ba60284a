// `npx tsx tests/oracle/chapters.ts` records facts/chapters.json, for checks.toml and the book's
// appendices. One Apache Kafka broker serves all of it. Needs a debug build, and takes about three minutes.
import { spawnSync } from "node:child_process";
import { readFileSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";

import { root } from "../../www/scripts/root.mjs";
import { listed } from "../support/experiments.mjs";
import * as install from "../support/install.mjs";
import { java, javaCommand, oracleHome, startKafka, temporaryDirectory } from "../support/processes.mjs";
import { definition, runPrograms } from "./kafka-client.mjs";

const PORT = Number(process.env["ORACLE_PORT"] ?? 21492);
const RUNS = 3;
const SETTINGS = {
  // Kafka's default, which `kafka up` would replace with 0.
  "group.initial.rebalance.delay.ms": 3000,
  "log.initial.task.delay.ms": 500,
  "log.flush.offset.checkpoint.interval.ms": 500,
};

/** The log directory's path in the page's console. */
const LOGS = "/tmp/kafka-logs";
const SERVER = "--bootstrap-server localhost:9092";
const describe = (group: string): string => `kafka-consumer-groups.sh ${SERVER} --describe --group ${group}`;
const dump = (topic: string, suffix = "log"): string =>
  `kafka-dump-log.sh --print-data-log --files ${LOGS}/${topic}-0/00000000000000000000.${suffix}`;
const consume = (topic: string): string[] =>
  ["read_committed", "read_uncommitted"].map(
    (level) =>
      `kafka-console-consumer.sh ${SERVER} --topic ${topic} --partition 0 --offset earliest ` +
      `--isolation-level ${level} --formatter-property print.offset=true --timeout-ms 4000`,
  );

/** Each experiment, and the commands that run after it. The experiments of one round have different topics. */
const ROUNDS: Record<string, string[]>[] = [
  {
    defaults: [dump("df.bare"), dump("df.off")],
    "consumer-defaults": [],
    "at-most-once": [describe("shipping")],
    "at-least-once": [describe("ledger")],
    "transaction-visibility": [dump("transfers"), ...consume("transfers")],
    "consume-transform-produce": [describe("transformer"), ...consume("output")],
  },
  { "segment-roll": [dump("orders"), `ls ${LOGS}/orders-0`] },
  { "batch-anatomy": [dump("orders")] },
  { "time-index": [dump("orders", "index"), dump("orders", "timeindex")] },
];

install.java();
process.env["ORACLE_JVM"] ??= "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC";
const kafka = startKafka({ port: PORT, settings: SETTINGS });
const logDir = join(oracleHome(), String(PORT), "b1");
const scratch = temporaryDirectory("chapters");

/** What Kafka's tools print, by command. */
function runTools(commands: string[]): Map<string, string> {
  const session = join(scratch, "session.txt");
  const output = join(scratch, "output.jsonl");
  writeFileSync(session, commands.join("\n").replaceAll(LOGS, logDir));
  const program = "tests/oracle/programs/ToolSession.java";
  const [command, args] = javaCommand(program, kafka.address, session, output) as [string, string[]];
  if (spawnSync(command, args, { stdio: "inherit" }).status !== 0) throw new Error("ToolSession.java failed");
  const lines = readFileSync(output, "utf8").replaceAll(logDir, LOGS).trim().split("\n");
  const results = lines.map(
    (line) => JSON.parse(line) as { line: string; stdout: string; stderr: string; exit: number },
  );
  for (const { line, exit, stderr } of results) if (exit !== 0) throw new Error(`${line}: ${stderr}`);
  return new Map(results.map(({ line, stdout }) => [line, stdout]));
}

const isLs = (command: string): boolean => command.startsWith("ls ");
const ls = (command: string): string =>
  readdirSync(command.replace(`ls ${LOGS}`, logDir))
    .sort()
    .join("\n");

const experiments: Record<string, object> = {};
for (const round of ROUNDS) {
  const topics: string[] = [];
  for (const name of Object.keys(round)) {
    const experiment = listed(name);
    topics.push(...(experiment.topics as { name: string }[]).map((topic) => topic.name));
    const cluster = { port: PORT, address: kafka.address, proxies: undefined };
    // A slow first send would lengthen the next record's timestamp delta, and so its batch.
    const warmed = { ...experiment, warm_up: true };
    const { printed, kept } = (await runPrograms(warmed, cluster)) as { printed: string[]; kept?: object };
    experiments[name] = { ran: definition(experiment), printed, kept };
    console.log(`ran ${name}`);
  }
  const commands = Object.values(round).flat();
  const files = commands.filter(isLs).map((command) => [command, ls(command)] as const);
  const deletions = topics.map((topic) => `kafka-topics.sh ${SERVER} --delete --topic ${topic}`);
  const outputs = new Map([...files, ...runTools([...commands.filter((command) => !isLs(command)), ...deletions])]);
  for (const [name, own] of Object.entries(round))
    experiments[name] = { ...experiments[name], commands: Object.fromEntries(own.map((it) => [it, outputs.get(it)])) };
}

const { defaults, observed } = java("tests/oracle/programs/ChapterClaims.java", kafka.address, logDir, RUNS) as {
  defaults: object;
  observed: Record<string, unknown>[];
};
kafka.stop();

const checks = Object.entries(observed[0] ?? {}).filter(([key]) => key !== "run");
const stable = checks.filter(([key, value]) => observed.every((run) => isDeepStrictEqual(run[key], value)));
const file = {
  experiment: "chapters",
  kafka: "4.3.0",
  setup: { cluster: "1 node, process.roles=broker,controller", settings: SETTINGS, clients: "kafka-clients 4.3.0" },
  steps: [
    "experiments: each runs once with Kafka's clients, and then Kafka's tools run the commands",
    "defaults: from the ConfigDefs of the producer, the consumer, topics and the broker",
    "observed: the checks of tests/oracle/programs/ChapterClaims.java; stable has those that agree in all runs",
  ],
  experiments,
  defaults,
  observed,
  stable: Object.fromEntries(stable),
};
writeFileSync(join(root, "tests/oracle/facts/chapters.json"), `${JSON.stringify(file, null, 1)}\n`);
console.log(`wrote tests/oracle/facts/chapters.json: ${stable.length} of ${checks.length} checks agree in all runs`);
