// `npm test -- clients -- [OPTIONS NAME…]`: runs clients that share no code with steplog against it. See README.md.
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { buildSteplog, steplog } from "../support/binary.mjs";
import * as install from "../support/install.mjs";
import { startCluster, startSteplog, temporaryDirectory } from "../support/processes.mjs";
import { clusterToolRows } from "./cluster-tools.mjs";
import { failOver } from "./failover.mjs";
import { ROUND_TRIPS } from "./harness/clients.ts";
import { TARGETS } from "./harness/targets.ts";
import { kcatRecords, kcatRows, readByKcat, topics } from "./kcat.mjs";
import { LARGE, digest, records } from "./records.mjs";
import { SUITES, runSuite } from "./suites/index.ts";
import { REFERENCE_VERSION, TOOL_VERSIONS, toolRows } from "./tools.mjs";

const MINUTES = 5;

const { values, positionals } = parseArgs({
  options: {
    binary: { type: "string", default: steplog },
    only: { type: "string" },
    on: { type: "string", default: "broker,cluster" },
  },
  allowPositionals: true,
});

const commandLine = (client, ...args) => [...ROUND_TRIPS[client](), ...args];

function programRows(client, address, prefix) {
  const [file, ...args] = commandLine(client, address, prefix);
  const result = spawnSync(file, args, { encoding: "utf8", maxBuffer: 1 << 28, timeout: MINUTES * 60_000 });
  const rows = result.stdout.split("\n").filter((line) => line.startsWith("{"));
  const read = rows.map((line) => JSON.parse(line));
  if (result.status !== 0) read.push({ what: "to its end", error: `${result.error ?? ""}${result.stderr}`.trim() });
  return read;
}

const toolsName = (version) => `Kafka's tools ${version}`;
/** The version of each set of tools, by its name. */
const TOOLS = new Map(TOOL_VERSIONS.map((version) => [toolsName(version), version]));
const clients = [...Object.keys(ROUND_TRIPS), "kcat", ...TOOLS.keys()];
const matches = (name, wanted) => name === wanted || name.startsWith(`${wanted} `);
const selects = (name) => positionals.length === 0 || positionals.some((wanted) => matches(name, wanted));
const chosen = clients.filter(selects);
const allSuites = ["broker", "cluster", ...Object.keys(SUITES)];
const suites = values.only?.split(",") ?? allSuites;
const targets = values.on.split(",");
const namesOf = (suite) => SUITES[suite]?.names ?? clients;

function requireKnown(kind, given, known) {
  const unknown = given.filter((wanted) => !known.some((name) => matches(name, wanted)));
  if (unknown.length === 0) return;
  console.error(`unknown ${kind} ${unknown.join(", ")}. Choose from: ${[...new Set(known)].join(", ")}`);
  process.exit(2);
}
requireKnown("suite", suites, allSuites);
requireKnown("target", targets, Object.keys(TARGETS));
requireKnown("client or program", positionals, suites.flatMap(namesOf));

install.java();
install.kcat();
if (values.binary === steplog) buildSteplog();
/** The records that a row must read. kafkajs has no null headers, and kcat sends the same header in all records. */
function expected(client, what) {
  const simple = {
    kcat: kcatRecords,
    kafkajs: function* (count) {
      for (const { headers, ...record } of records(count))
        yield { ...record, headers: headers.filter(([, value]) => value !== null) };
    },
  };
  const kind = simple[client.split(" ")[0]] ?? records;
  if (what === "1 MB record") return digest(LARGE);
  return digest(kind(what === "idempotent, 100,000 records" ? 100_000 : 2_000));
}

/** A row's result: "ok", "–" if the client does not support it, or the error. */
function judge(client, row, address) {
  if (row.missing) return { cell: "–" };
  if (row.error !== undefined) return { cell: "FAILED", why: row.error };
  let read = row;
  if (row.topic) {
    const wanted = expected(client, row.what).count;
    if (row.sent !== wanted) return { cell: "FAILED", why: `sent ${row.sent} of ${wanted} records` };
    read = readByKcat(address, row.topic);
  }
  if (read.sha256 === undefined) return { cell: "ok" };
  const wanted = expected(client, row.what);
  if (read.count !== wanted.count) return { cell: "FAILED", why: `read ${read.count} of ${wanted.count} records` };
  if (read.sha256 !== wanted.sha256) return { cell: "FAILED", why: "the records read differ from those sent" };
  return { cell: "ok" };
}

/** Prints an aligned table with one row per check, or nothing if there are no checks. */
function printTable(columns, rows) {
  const lines = [
    ["", ...columns],
    ...Object.entries(rows).map(([what, row]) => [what, ...columns.map((c) => row[c] ?? "")]),
  ];
  if (lines.length === 1) return;
  const widths = lines[0].map((_, at) => Math.max(...lines.map((line) => line[at].length)));
  const text = lines.map((line) =>
    line
      .map((cell, at) => cell.padEnd(widths[at]))
      .join("  ")
      .trimEnd(),
  );
  console.log(["", text[0], "─".repeat(Math.max(...text.map((line) => line.length))), ...text.slice(1), ""].join("\n"));
}

const table = {};
const tools = {};
const failures = [];
let passed = 0;
function take(client, row, address) {
  const { cell, why } = judge(client, row, address);
  if (why) failures.push(`${client}, ${row.what}: ${why.replace(/\s+/g, " ").slice(0, 500)}`);
  else if (cell === "ok") passed += 1;
  const rows = TOOLS.has(client) ? tools : table;
  (rows[row.what] ??= {})[client] = cell;
}
async function timed(client, where, run) {
  const started = performance.now();
  await run();
  console.log(`${client} on ${where}: ${Math.round((performance.now() - started) / 1000)} s`);
}
const prefixOf = (client) => client.split(" ")[0].replace("'", "") + chosen.indexOf(client);

async function onOneBroker() {
  const directory = join(temporaryDirectory("clients"), "log");
  const args = topics.flatMap((topic) => ["--topic", `${topic}:1`]);
  const broker = await startSteplog({ binary: values.binary, directory, args });
  const rowsOf = (client) => {
    if (client === "kcat") return [...kcatRows(broker.address, { large: LARGE })];
    if (TOOLS.has(client)) return [...toolRows(broker.address, directory, TOOLS.get(client))];
    return programRows(client, broker.address, prefixOf(client));
  };
  for (const client of chosen)
    await timed(client, "one broker", () => {
      const rows = rowsOf(client);
      if (rows.length === 0) rows.push({ what: "to its end", error: "it printed nothing" });
      for (const row of rows) take(client, row, broker.address);
    });
  await broker.stop();
}

async function onThreeBrokers() {
  const others = chosen.filter((client) => !TOOLS.has(client));
  const cluster = await startCluster({
    binary: values.binary,
    directory: join(temporaryDirectory("clients"), "cluster"),
    settings: { "min.insync.replicas": 2, "broker.heartbeat.interval.ms": 500, "broker.session.timeout.ms": 3000 },
    args: others.flatMap((client) => ["--topic", `${prefixOf(client)}-failover:1`]),
  });
  for (const client of others)
    await timed(client, "three brokers", async () => {
      const command = client !== "kcat" && ((...to) => commandLine(client, ...to, "failover"));
      take(client, await failOver(cluster, `${prefixOf(client)}-failover`, command), cluster.address);
    });
  await cluster.stop();
  const recordedTools = toolsName(REFERENCE_VERSION);
  if (chosen.includes(recordedTools))
    await timed(recordedTools, "three brokers and a controller", async () => {
      for await (const row of clusterToolRows(values.binary)) take(recordedTools, row);
    });
}

const runs = (suite, target) => suites.includes(suite) && targets.includes(target) && namesOf(suite).some(selects);
if (runs("broker", "broker")) await onOneBroker();
if (runs("cluster", "cluster")) await onThreeBrokers();
printTable(
  chosen.filter((name) => !TOOLS.has(name)),
  table,
);
printTable(
  chosen.filter((name) => TOOLS.has(name)),
  tools,
);
if (passed > 0) console.log("–: this version of the client has no such call; empty: the client offers none\n");

for (const suite of Object.keys(SUITES))
  for (const target of (SUITES[suite].targets ?? targets).filter((target) => runs(suite, target))) {
    let result;
    await timed(
      suite,
      target,
      async () => (result = await runSuite({ suite, target, binary: values.binary, selects })),
    );
    const rows = Object.values(result.rows);
    printTable([...new Set(rows.flatMap(Object.keys))], result.rows);
    passed += rows.flatMap(Object.values).filter((cell) => cell === "ok").length;
    failures.push(...result.failures);
  }
for (const failure of failures) console.log(`FAILED ${failure}`);
console.log(`${passed} passed, ${failures.length} failed`);
process.exit(failures.length > 0 || passed === 0 ? 1 : 0);
