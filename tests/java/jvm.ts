// Runs the programs of tests/java/programs on a real JVM of Java 17, which is the oracle of our interpreter.
import assert from "node:assert/strict";
import { execFile, execFileSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { basename, join } from "node:path";
import { promisify } from "node:util";

import { root } from "../../www/scripts/root.mjs";
import { jdk17 } from "../support/install.mjs";
import { temporaryDirectory } from "../support/processes.mjs";
import { QUICK_JVM, libraries } from "./libraries.js";

const PROGRAM_MS_MAX = 180_000;
const { java } = jdk17();
const sources = join(root, "tests/java/programs");
const classes = temporaryDirectory("jvm");

/** Names such as `kafka/Producing`: those that start with one of `prefixes`, or else all. */
export function programNames(prefixes: string[]): string[] {
  const files = readdirSync(sources, { recursive: true, encoding: "utf8" }).filter((file) => file.endsWith(".java"));
  const all = files.map((file) => file.replace(/\.java$/, "")).sort();
  const names = all.filter((name) => prefixes.length === 0 || prefixes.some((prefix) => name.startsWith(prefix)));
  assert.notDeepEqual(names, [], `no program matches; there are ${all.join(", ")}`);
  return names;
}

export const needsBroker = (name: string): boolean => name.startsWith("kafka/");

export const outputFile = (name: string): string => join(sources, `${name}.out`);

export function compileEach(names: string[]): void {
  const pairs = names.flatMap((name) => [join(sources, `${name}.java`), join(classes, name)]);
  // javac finds Checks.java on the class path.
  const classPath = `${libraries}:${join(root, "tests/java")}`;
  const args = [...QUICK_JVM, join(root, "tests/java/CompileEach.java"), classPath, ...pairs];
  execFileSync(java, args, { stdio: "inherit" });
}

/** The standard output of a compiled program. Only a Kafka program uses `address`. */
export async function run(name: string, address = ""): Promise<string> {
  const properties = ["-Dfile.encoding=UTF-8", "-Duser.timezone=UTC", `-Dbootstrap.servers=${address}`];
  const args = [...QUICK_JVM, ...properties, "-cp", `${join(classes, name)}:${libraries}`, basename(name)];
  return (await promisify(execFile)(java, args, { timeout: PROGRAM_MS_MAX })).stdout;
}
