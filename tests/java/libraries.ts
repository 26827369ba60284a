// What every JVM of these tests needs.
import { readdirSync } from "node:fs";
import { join } from "node:path";

import { mavenJar } from "../clients/installed.mjs";
import { oracle, oracleHome } from "../support/processes.mjs";

const JUNIT = [
  "junit:junit:4.13.2",
  "org.hamcrest:hamcrest-core:1.3",
  "org.junit.jupiter:junit-jupiter-api:5.13.4",
  "org.junit.platform:junit-platform-commons:1.13.4",
  "org.opentest4j:opentest4j:1.3.0",
  "org.apiguardian:apiguardian-api:1.1.2",
];

/** kafka-clients 4.3.0, its dependencies and JUnit. Without a logging backend a JVM starts in half the time. */
export const libraries = ((): string => {
  const folder = oracle(oracleHome(), 0, "cp").replace(/\*$/, "");
  const jars = readdirSync(folder).filter((jar) =>
    /^(kafka-clients|slf4j-api|zstd-jni|lz4-java|snappy-java)-/.test(jar),
  );
  return [...jars.map((jar) => join(folder, jar)), ...JUNIT.map(mavenJar)].join(":");
})();

/** For JVMs that run for seconds. */
export const QUICK_JVM = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"];
