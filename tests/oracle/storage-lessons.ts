// Records facts/storage-lessons.json: runs the storage lessons against one Apache Kafka broker, and keeps what Kafka's
// dump-log prints of the files that they leave. It also records the size limits and the use of sendfile.
// Needs a debug build and strace, and takes about two minutes.
import { cpSync, readFileSync, readdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";

import { root } from "../../www/scripts/root.mjs";
import { run } from "../support/experiments.mjs";
import { java, oracle, oracleHome, startKafka, temporaryDirectory } from "../support/processes.mjs";
import { sendfileBytes } from "./sendfile.ts";

const PORT = Number(process.env["ORACLE_PORT"] ?? 21392);
const SETTINGS = {
  "log.initial.task.delay.ms": 500,
  "log.retention.check.interval.ms": 500,
  "log.cleaner.backoff.ms": 500,
};

/** Lesson, knob and values. The lessons with faults use recovery.json. */
const LESSONS: [string, string, string[]][] = [
  ["segment-roll", "size", ["200", "300", "1073741824"]],
  ["roll-by-time-or-index", "limit", ["time", "index", "default"]],
  ["batch-anatomy", "value", ["6", "100"]],
  ["read-from-offset", "index.interval.bytes", ["1000", "4096", "100000"]],
  ["time-index", "timestamps", ["ordered", "unordered"]],
  ["retention", "limit", ["time", "size"]],
  ["compaction", "delete.retention.ms", ["1000", "86400000"]],
];

/** A broker deletes a partition shortly after the controller has confirmed the deletion. */
const RENAME_WAIT_MS = 1000;

interface Report {
  facts: { name: string; value: unknown }[];
}

const fileOf = (lesson: string): string => join(root, "book/experiments", lesson, "experiment.toml");

const kafka = startKafka({ port: PORT, settings: SETTINGS });
const logDir = join(oracleHome(), String(PORT), "b1");
const copies = temporaryDirectory("storage-lessons");
const runs: { lesson: string; value: string; directory: string; report: Report }[] = [];
for (const [lesson, knob, values] of LESSONS)
  for (const value of values) {
    const before = readdirSync(logDir);
    const { report, stderr } = await run(fileOf(lesson), "--knob", `${knob}=${value}`, "--bootstrap", kafka.address);
    // The run deletes its topic. Kafka renames the partition's directory, and keeps it for `log.segment.delete.delay.ms`.
    const isDeletedPartition = (name: string): boolean => !before.includes(name) && /-0\.\w+-delete$/.test(name);
    await setTimeout(RENAME_WAIT_MS);
    const partition = readdirSync(logDir).find(isDeletedPartition);
    if (!report || !partition) throw new Error(`${lesson} with ${knob}=${value} did not run: ${stderr}`);
    const directory = join(copies, `${lesson}-${value}`);
    cpSync(join(logDir, partition), directory, { recursive: true });
    runs.push({ lesson, value, directory, report: report as Report });
  }
const sizeLimits: unknown = java("tests/oracle/programs/SizeLimits.java", kafka.address);
const sent = await sendfileBytes(kafka.pid, () => run(fileOf("batch-anatomy"), "--bootstrap", kafka.address));
kafka.stop();

const filesOf = (directory: string, suffix: string): string[] =>
  readdirSync(directory)
    .filter((name) => name.endsWith(suffix))
    .sort()
    .map((name) => join(directory, name));

// The tool prints the first of an empty index's preallocated zeros as an entry.
const hasEntries = (file: string): boolean => readFileSync(file).some((byte) => byte !== 0);
const dumped = runs.flatMap(({ directory }) =>
  [".log", ".index", ".timeindex"].flatMap((it) => filesOf(directory, it)),
);
const output = oracle(
  oracleHome(),
  PORT,
  "tool",
  "dump-log",
  "--deep-iteration",
  "--files",
  dumped.filter(hasEntries).join(","),
);
const dumps = output.split(/^Dumping /m);

const stable: Record<string, Record<string, object>> = {};
for (const { lesson, value, directory, report } of runs) {
  const numbers = (suffix: string, pattern: RegExp): number[] =>
    filesOf(directory, suffix).flatMap((file) => {
      const dump = dumps.find((text) => text.startsWith(`${file}\n`)) ?? "";
      return [...dump.matchAll(pattern)].map(([, digits]) => Number(digits));
    });
  const segments = filesOf(directory, ".log");
  (stable[lesson] ??= {})[value] = {
    segments: segments.map((file) => Number(/(\d{20})\.log$/.exec(file)?.[1])),
    segment_sizes: segments.map((file) => statSync(file).size),
    batch_sizes: numbers(".log", /^baseOffset: .* size: (\d+)/gm),
    offsets: numbers(".log", /^\| offset: (\d+)/gm),
    index_offsets: numbers(".index", /^offset: (\d+)/gm),
    index_positions: numbers(".index", /^offset: \d+ position: (\d+)/gm),
    // The other lessons' entries depend on the clock.
    ...(lesson === "time-index" && {
      time_index_timestamps: numbers(".timeindex", /^timestamp: (\d+)/gm),
      time_index_offsets: numbers(".timeindex", /^timestamp: \d+ offset: (\d+)/gm),
    }),
    facts: Object.fromEntries(report.facts.map(({ name, value }) => [name, value])),
  };
}
const file = {
  experiment: "storage-lessons",
  kafka: "4.3.0",
  setup: { cluster: "1 node, process.roles=broker,controller", settings: SETTINGS, clients: "steplog's" },
  steps: [
    "each lesson once for each knob value, by `steplog run --bootstrap`; then dump-log on a copy of its partition",
    "size_limits: tests/oracle/programs/SizeLimits.java, with Kafka's producer",
    "sendfile_bytes: strace on the broker during batch-anatomy, whose consumer reads both batches once",
  ],
  observed: [],
  stable,
  size_limits: sizeLimits,
  sendfile_bytes: sent,
};
writeFileSync(join(root, "tests/oracle/facts/storage-lessons.json"), `${JSON.stringify(file, null, 1)}\n`);
