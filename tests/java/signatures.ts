// Compares the interpreter's class library with the real classes.
import { execFileSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { join } from "node:path";

import { root } from "../../www/scripts/root.mjs";
import { mavenJar } from "../clients/installed.mjs";
import { jdk17 } from "../support/install.mjs";
import { oracleHome, temporaryDirectory } from "../support/processes.mjs";
import { QUICK_JVM, libraries } from "./libraries.js";

/** Each release, with the last artifacts before it. The broker's jar had the Scala clients. */
const RELEASES = [
  ["4", "kafka-clients:3.9.1", "kafka_2.13:3.9.1"],
  ["3", "kafka-clients:2.8.2", "kafka_2.13:2.8.2"],
  ["2", "kafka-clients:1.1.1", "kafka_2.12:1.1.1"],
  ["1", "kafka-clients:0.11.0.3"],
  ["0.11", "kafka-clients:0.10.2.2"],
  ["0.10", "kafka-clients:0.9.0.1"],
];

const library = join(root, "crate/java");
export const ABSENT_FILE = join(library, "steplog/absent.txt");
const sources = readdirSync(library, { recursive: true, encoding: "utf8" })
  .filter((file) => file.endsWith(".java"))
  .map((file) => join(library, file));

const jdk = jdk17();
const here = join(root, "tests/java");
const classes = temporaryDirectory("signatures");
const programs = ["Signatures.java", "Absent.java"].map((name) => join(here, name));
const jvm = QUICK_JVM.map((flag) => `-J${flag}`);
execFileSync(jdk.javac, [...jvm, "-encoding", "UTF-8", "-cp", libraries, "-d", classes, ...programs]);

function java(...args: string[]): string {
  const classPath = [classes, libraries, join(oracleHome(), "libs/kafka_2.13-4.3.0.jar")].join(":");
  return execFileSync(jdk.java, [...QUICK_JVM, "-cp", classPath, ...args, ...sources], { encoding: "utf8" });
}

/** Of the library with these further files. */
export function differences(...files: string[]): string[] {
  const lines = java("Signatures", ...files).split("\n");
  return lines.slice(0, -1);
}

/** The text that `ABSENT_FILE` must have. */
export function absent(): string {
  const jar = (artifact: string): string => mavenJar(`org.apache.kafka:${artifact}`);
  const releases = RELEASES.map(([release, ...artifacts]) => `${release}=${artifacts.map(jar).join(":")}`);
  return java(`-Dsuccessors=${join(here, "successors.txt")}`, `-Dreleases=${releases.join(",")}`, "Absent");
}
