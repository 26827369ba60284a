// `npx tsx tests/oracle/recipes.ts` records facts/recipes.json: the book's advice, followed with default clients on
// Apache Kafka. It takes about eight minutes, because two of those defaults are five minutes.
import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { isDeepStrictEqual, promisify } from "node:util";

import { mavenClassPath } from "../clients/harness/java.ts";
import * as install from "../support/install.mjs";
import { startKafka, temporaryDirectory } from "../support/processes.mjs";

const RUNS = [1, 2, 3];
/** A run is busy only at first, so the next one starts while it waits. */
const RUN_INTERVAL_MS = 45_000;
const SETTINGS = {
  "auto.create.topics.enable": false,
  "offsets.retention.minutes": 2,
  "offsets.retention.check.interval.ms": 5000,
  // Affects only version 1 of the transaction protocol, which only the hanging transaction uses.
  "transaction.partition.verification.enable": false,
};

const run = promisify(execFile);
install.java();
const classes = temporaryDirectory("recipes");
const classPath = ["-cp", [classes, mavenClassPath("streams")].join(delimiter)];
const sources = ["-sourcepath", [".", ".."].join(delimiter), "Recipes.java"];
await run("javac", ["-proc:none", "-d", classes, ...classPath, ...sources], {
  cwd: join(import.meta.dirname, "programs/recipes"),
});

const kafka = startKafka({ port: Number(process.env["ORACLE_PORT"] ?? 21892), settings: SETTINGS });
const observed = await Promise.all(
  RUNS.map(async (number, index) => {
    await setTimeout(index * RUN_INTERVAL_MS);
    const jvm = ["-XX:TieredStopAtLevel=1", "-Dlog4j2.level=OFF", `-Djava.io.tmpdir=${classes}`, ...classPath];
    const { stdout } = await run("java", [...jvm, "Recipes", kafka.address, String(number)]);
    return JSON.parse(stdout) as Record<string, unknown>;
  }),
);
kafka.stop();

const stable = Object.fromEntries(
  Object.entries(observed[0] ?? {}).filter(([key, value]) => observed.every((it) => isDeepStrictEqual(it[key], value))),
);
const setup = { settings: SETTINGS, programs: "tests/oracle/programs/recipes" };
const text = JSON.stringify({ experiment: "recipes", kafka: "4.3.0", setup, observed, stable }, null, 1);
writeFileSync(join(import.meta.dirname, "facts/recipes.json"), `${text}\n`);
console.log("wrote tests/oracle/facts/recipes.json");
