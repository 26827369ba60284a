// Class paths and command lines of the Java programs and of Kafka's tools.
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, readdirSync, renameSync } from "node:fs";
import { join } from "node:path";
import { root } from "../../../www/scripts/root.mjs";
import { oracle, oracleHome } from "../../support/processes.mjs";
import { home } from "../installed.mjs";
import type { Command } from "./program.ts";
import type { Target } from "./target.ts";

/** These programs are short-lived, and the optimizing compiler would cost more than it saves. */
const JVM = ["-Xmx512m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"];
const LOG4J = [`-Dlog4j2.configurationFile=file:${join(root, "tests/oracle/log4j2.properties")}`, "-Doracle.log=ERROR"];

/** Builds a directory once for each version of its inputs. */
function cached(key: string, files: string[], build: (directory: string) => void) {
  const hash = files.reduce((hash, file) => hash.update(readFileSync(file)), createHash("sha256").update(key));
  const directory = join(home, "java", hash.digest("hex").slice(0, 16));
  if (!existsSync(directory)) {
    mkdirSync(`${directory}.new`, { recursive: true });
    build(`${directory}.new`);
    renameSync(`${directory}.new`, directory);
  }
  return directory;
}

export const kafkaClassPath = (): string => oracle(oracleHome(), 0, "cp");

/** The dependencies in a folder's pom.xml, followed by Kafka's jars for logging. */
export function mavenClassPath(folder: string) {
  const pom = join(root, "tests/clients", folder, "pom.xml");
  const jars = cached("", [pom], (directory) => {
    console.log(`installing the dependencies of ${folder} (once)`);
    const args = ["-q", "-B", "-f", pom, "dependency:copy-dependencies", `-DoutputDirectory=${directory}`];
    execFileSync("mvn", args, { stdio: "inherit" });
  });
  return `${jars}/*:${kafkaClassPath()}`;
}

/** Compiles the Java files of a folder and returns the class path that runs them. */
export function compile(folder: string, classPath: string) {
  const path = join(root, "tests/clients", folder);
  const sources = readdirSync(path).flatMap((file) => (file.endsWith(".java") ? [join(path, file)] : []));
  const options = [...JVM.map((flag) => `-J${flag}`), "-proc:none", "-encoding", "UTF-8", "-cp", classPath];
  const javac = (directory: string) =>
    execFileSync("javac", [...options, "-d", directory, ...sources], { stdio: "pipe" });
  return `${cached(classPath, sources, javac)}:${classPath}`;
}

export function java(classPath: string, mainClass: string): Command {
  return ["java", ...JVM, ...LOG4J, "-Dfile.encoding=UTF-8", "-cp", classPath, mainClass];
}

/** One of Kafka's command-line tools, by its name in tests/oracle/kafka. */
export function tool(target: Target, name: string, ...args: string[]): Command {
  const env = ["env", `ORACLE_HOME=${oracleHome()}`, "ORACLE_LOG=ERROR", `JAVA_TOOL_OPTIONS=${JVM.join(" ")}`];
  return [...env, join(root, "tests/oracle/kafka"), "tool", name, "--bootstrap-server", target.address, ...args];
}
