// Runs the book's samples. They are changed only to use a free port and a temporary directory.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { promisify } from "node:util";

import { temporaryDirectory } from "../../support/processes.mjs";
import { steplog } from "../../support/binary.mjs";
import { QUICK_JVM } from "../libraries.js";
import { classPath, compile } from "../programs.js";
import { type Sample, splitListing } from "./samples.js";

/** Ends a sample that hangs. */
const SAMPLE_MS_MAX = 180_000;

const PACKAGES = [
  "java.time",
  "java.util",
  "java.util.concurrent.atomic",
  "org.apache.kafka.clients.consumer",
  "org.apache.kafka.clients.producer",
  "org.apache.kafka.common",
  "org.apache.kafka.common.errors",
  "org.apache.kafka.common.serialization",
];

/** Their package also has a `TimeoutException`, which would conflict with Kafka's. */
const CLASSES = ["java.util.concurrent.CountDownLatch", "java.util.concurrent.TimeUnit"];

const directory = temporaryDirectory("book");
export const logDirectory = join(directory, "kafka-logs");

/** A method or a field that a sample declares after its statements. */
const MEMBER = /^(?:void|boolean) \w+\(.*?^\}\n|^static .*?;\n/gms;

const classNames = new Map<Sample, string>();

async function linesOf(command: string, args: string[]): Promise<string[]> {
  const env = { ...process.env, STEPLOG: resolve(steplog) };
  const { stdout } = await promisify(execFile)(command, args, { cwd: directory, env, timeout: SAMPLE_MS_MAX });
  return stdout.split("\n").filter((line) => line.trim() !== "");
}

/** Makes each sample the `run` method of a subclass of Sample.java, which prepares the clients itself. */
export function compileJava(samples: Sample[]): void {
  const imports = [...PACKAGES.map((name) => `${name}.*`), ...CLASSES].map((name) => `import ${name};`).join(" ");
  const files = samples.map((sample, index) => {
    const name = `Sample${index}`;
    const file = join(directory, `${name}.java`);
    const code = splitListing(sample.code).body.replaceAll('"localhost:9092"', "address");
    const statements = code.replaceAll(MEMBER, "");
    const members = code.match(MEMBER)?.join("") ?? "";
    writeFileSync(file, `${imports} class ${name} extends Sample { void run() {\n${statements}}\n${members}}\n`);
    classNames.set(sample, name);
    return file;
  });
  compile([join(import.meta.dirname, "Sample.java"), ...files].map((file) => ({ file })));
}

/** Compiles each sample as the file that `steplog java` makes of it and its hidden set-up. */
export async function compileCompleted(samples: Sample[]): Promise<void> {
  const files = [];
  for (const [index, { setup, code }] of samples.entries()) {
    const file = join(directory, `Listing${index}.java`);
    writeFileSync(file, setup + code);
    const lines = await linesOf(resolve(steplog), ["java", file]);
    writeFileSync(file, `package listing${index}; ${lines.join("\n")}`);
    files.push({ file });
  }
  compile(files);
}

/** The lines that a sample prints in one of the scenarios of Sample.java. */
export function runJava(sample: Sample, scenario: string, address: string): Promise<string[]> {
  const name = classNames.get(sample) ?? assert.fail(`not compiled: ${sample.code}`);
  return linesOf("java", [...QUICK_JVM, "-cp", classPath, "Sample", name, scenario, address]);
}

/** The lines that the commands print. `kafka-NAME.sh` is `steplog NAME`. Fails if any command does. */
export function runShell(code: string, address: string): Promise<string[]> {
  const script = code
    .replaceAll(/kafka-([a-z-]+)\.sh/g, "steplog $1")
    .replaceAll(/(localhost|127\.0\.0\.1):9092/g, address)
    .replaceAll("/tmp/kafka-logs", logDirectory);
  return linesOf("bash", ["-e", "-o", "pipefail", "-c", `steplog() { "$STEPLOG" "$@"; }\n${script}`]);
}
