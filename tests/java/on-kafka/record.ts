// Writes the `.out` of this directory's programs with a real JVM and Apache Kafka. Unlike those of ../programs, they
// depend on the machine's speed, so no test runs them on a JVM. ORACLE_PORT replaces the broker's port.
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { root } from "../../../www/scripts/root.mjs";
import { oracle, oracleHome, startKafka, temporaryDirectory } from "../../support/processes.mjs";

const PROPERTIES = { ClientLog: ["-Dlevel=INFO"], SendTimes: ["-Dlevel=OFF", "-Drounds=30"] };

const cwd = join(root, "tests/java/on-kafka");
const classes = temporaryDirectory("on-kafka");
const classPath = ["-cp", `${classes}:${oracle(oracleHome(), 0, "cp")}`];
const { address } = startKafka({ port: Number(process.env.ORACLE_PORT ?? 21092) });
for (const [name, own] of Object.entries(PROPERTIES)) {
  execFileSync("javac", [...classPath, "-proc:none", "-d", classes, `${name}.java`, "../Checks.java"], { cwd });
  const properties = [...own, `-Dbootstrap.servers=${address}`, "-Dlog4j2.configurationFile=log4j2.properties"];
  const lines = execFileSync("java", [...classPath, ...properties, name], { cwd, encoding: "utf8" }).split("\n");
  writeFileSync(join(cwd, `${name}.out`), [...new Set(lines)].join("\n"));
}
