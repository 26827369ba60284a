// The right solutions of each exercise compile with javac, and have the expected effects on a JVM against Apache Kafka.
// No fault is injected. ORACLE_PORT replaces the broker's port.
import assert from "node:assert/strict";
import { execFile, execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { after, before, test } from "node:test";
import { promisify } from "node:util";

import { root } from "../../www/scripts/root.mjs";
import { QUICK_JVM, libraries } from "../java/libraries.ts";
import { startKafka, temporaryDirectory } from "../support/processes.mjs";
import { type Exercise, exercises, openProgram } from "./exercises.ts";

const PROGRAM_MS_MAX = 180_000;

interface Effects {
  /** The values that `handle` prints. */
  handled?: string[];
  /** The keys that are written to each table. */
  tables?: Record<string, string[]>;
  /** The topic that the program writes, and its values. */
  topic?: [string, string[]];
}

const numbered = (prefix: string, count: number): string[] =>
  Array.from({ length: count }, (_, index) => `${prefix}-${index + 1}`);
const orders = (count: number): string[] => numbered("order", count);

const EFFECTS: Record<string, Effects> = {
  "send-before-exit": { topic: ["orders", orders(3)], tables: { failures: [] } },
  "survive-a-failover": { topic: ["orders", orders(3)], tables: { confirmed: orders(3) } },
  "keep-the-order": { topic: ["orders", [...numbered("ann", 3), ...numbered("bob", 3)]] },
  "lose-no-order": { handled: orders(6) },
  "bill-once": { tables: { bills: orders(4) } },
  "pass-the-poison": { handled: orders(4), topic: ["dead-letters", ["#?!"]] },
  "slow-work": { handled: orders(6) },
  "worker-pool": { handled: orders(8) },
  "copy-exactly-once": { topic: ["invoices", numbered("invoice", 4)] },
  outbox: { topic: ["orders", orders(3)], tables: { orders: orders(3) } },
};

const directory = temporaryDirectory("exercises");
const programs = exercises.flatMap((exercise) =>
  exercise.solutions
    .filter(({ failure }) => !failure)
    .map(({ name, text }, index) => ({ exercise, name, text, classes: join(directory, `${exercise.name}-${index}`) })),
);
/** By a program's directory. */
const mainClasses = new Map<string, string>();
let kafka: ReturnType<typeof startKafka>;

const java = (classes: string, ...args: string[]) =>
  promisify(execFile)("java", [...QUICK_JVM, "-cp", `${classes}:${libraries}`, ...args], {
    timeout: PROGRAM_MS_MAX,
    killSignal: "SIGKILL",
  });
const topics = async (...args: string[]): Promise<string> =>
  (await java(directory, "Topics", kafka.address, ...args)).stdout;
const captures = (text: string, pattern: RegExp): string[] => Array.from(text.matchAll(pattern), ([, it = ""]) => it);

/** Writes what the page's Complete file shows, with the address of our Kafka. Returns the paths. */
function writeFiles(exercise: Exercise, text: string, classes: string): string[] {
  const session = openProgram(exercise, text);
  session.work(Infinity);
  const files = session.jvmFiles(exercise.program);
  session.free();
  mkdirSync(classes);
  for (const { name, text } of files)
    writeFileSync(join(classes, name), text.replaceAll("localhost:9092", kafka.address));
  mainClasses.set(classes, basename(files[0]?.name ?? "", ".java"));
  return files.map(({ name }) => join(classes, name));
}

/** The arguments of `Topics reset` for an exercise's topics, and the records of its script. */
function scenarioOf({ source }: Exercise): { declared: string[]; records: string[] } {
  const declared = source.matchAll(/^\[\[topic]]\nname = "(.+)"(?:\npartitions = (\d+))?/gm);
  const records = source.matchAll(/^await send\(orders, "(.+)", "(.+)"\)$/gm);
  return {
    declared: Array.from(declared, ([, topic, partitions = "1"]) => `${topic}:${partitions}`),
    records: Array.from(records, ([, key, value]) => `${key}=${value}`),
  };
}

before(() => {
  const settings = { "group.initial.rebalance.delay.ms": 0, "group.min.session.timeout.ms": 1000 };
  kafka = startKafka({ port: Number(process.env["ORACLE_PORT"] ?? 21092), settings });
  const pairs = programs.flatMap(({ exercise, text, classes }) =>
    writeFiles(exercise, text, classes).flatMap((file) => [file, classes]),
  );
  pairs.push(join(import.meta.dirname, "Topics.java"), directory);
  // javac finds an exercise's other classes on the class path.
  const classPath = [libraries, ...programs.map(({ classes }) => classes)].join(":");
  const compiler = join(root, "tests/java/CompileEach.java");
  execFileSync("java", [...QUICK_JVM, compiler, classPath, ...pairs], { stdio: "inherit" });
});
after(() => kafka.stop());

for (const { exercise, name, classes } of programs)
  test(`${exercise.name}: ${name}`, async () => {
    const { handled = [], tables = {}, topic } = EFFECTS[exercise.name] ?? assert.fail("no effects are expected");
    const { declared, records } = scenarioOf(exercise);
    await topics("reset", ...declared, "--", ...records);

    // A producer ends by itself. A consumer gets SIGTERM once it has committed every record.
    const isConsumer = records.length > 0;
    const running = java(classes, mainClasses.get(classes) ?? "");
    const ended = running.catch((error: Error & { code?: number; stdout: string }) => {
      if (isConsumer && error.code === 143) return error;
      throw error;
    });
    const read = async (): Promise<string> => {
      if (!isConsumer) await ended;
      return topics("read", topic?.[0] ?? "orders", isConsumer ? "billing" : "-").finally(() => running.child.kill());
    };
    const [{ stdout }, values] = await Promise.all([ended, read()]);

    assert.deepEqual(captures(stdout, /^orders-\d+@\d+ (.+)$/gm).sort(), handled);
    for (const [table, keys] of Object.entries(tables))
      assert.deepEqual(captures(stdout, new RegExp(`^db \\[${table}, (.+?), `, "gm")), keys, table);
    if (!topic) return;
    // The sort is stable, so each customer's orders keep their sequence.
    const prefix = (value: string): string => value.replace(/-\d+$/, "");
    const byPrefix = captures(values, /^(.+)$/gm).sort((a, b) => prefix(a).localeCompare(prefix(b)));
    assert.deepEqual(byPrefix, topic[1]);
  });
