// Installs the clients that are missing into ~/.cache/steplog-clients or $CLIENTS_HOME.
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import * as install from "../support/install.mjs";
import { oracle, oracleHome } from "../support/processes.mjs";

export const home = process.env.CLIENTS_HOME ?? join(homedir(), ".cache/steplog-clients");
const here = import.meta.dirname;

export const VERSIONS = {
  "kafka-clients": ["4.4.0", "4.3.0", "3.6.1"],
  "confluent-kafka": "2.16.2",
  "kafka-python": "3.0.13",
  aiokafka: "0.15.0",
  kafkajs: "2.2.4", // as in package.json
  "franz-go": "1.22.6", // as in go/go.mod
};

function run(what, program, ...args) {
  console.log(`installing ${what} (once)`);
  const result = spawnSync(program, args, { cwd: home, stdio: ["ignore", "inherit", "inherit"] });
  if (result.status !== 0) throw new Error(`could not install ${what}: ${program} ${args.join(" ")}`);
}

/** The jar of a Maven artifact, such as `junit:junit:4.13.2`. */
export function mavenJar(artifact) {
  mkdirSync(home, { recursive: true });
  const jars = join(home, "java");
  const jar = join(jars, `${artifact.split(":").slice(1).join("-")}.jar`);
  if (!existsSync(jar))
    run(artifact, "mvn", "-q", "-B", "dependency:copy", `-Dartifact=${artifact}`, `-DoutputDirectory=${jars}`);
  return jar;
}

/** The jar of this kafka-clients version, followed by its dependencies from Apache Kafka 4.3.0. */
export function javaClientClassPath(version) {
  oracle(oracleHome(), 0, "cp");
  const jar = mavenJar(`org.apache.kafka:kafka-clients:${version}`);
  const libs = join(oracleHome(), "libs");
  const others = readdirSync(libs).filter((file) => !/^(kafka|connect)/.test(file));
  return [jar, ...others.map((file) => join(libs, file))].join(":");
}

/** A Python interpreter that has this library, in the version of `VERSIONS`. */
export function pythonWith(library) {
  const environment = join(home, "python");
  const program = join(environment, "bin/python");
  mkdirSync(home, { recursive: true });
  if (!existsSync(program)) run("a Python environment", "python3", "-m", "venv", environment);

  const query = `from importlib.metadata import version; print(version("${library}"))`;
  const installed = spawnSync(program, ["-c", query], { encoding: "utf8" }).stdout.trim();
  if (installed !== VERSIONS[library]) {
    const requirement = `${library}==${VERSIONS[library]}`;
    run(requirement, program, "-m", "pip", "install", "-q", "--disable-pip-version-check", requirement);
  }
  return program;
}

/** Builds the program in this folder of go/, unless Go finds it up to date. */
export function goProgram(folder) {
  install.go();
  const program = join(home, "go", folder);
  execFileSync("go", ["build", "-buildvcs=false", "-o", program], {
    cwd: join(here, "go", folder),
    stdio: "inherit",
  });
  return program;
}
