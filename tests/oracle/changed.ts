// Selects the experiments that must run on Apache Kafka again. All others ran there for the previous release, and CI
// compares them with their recordings.
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";

import { root } from "../../www/scripts/root.mjs";
import { temporaryDirectory } from "../support/processes.mjs";

const PREVIOUS = { release: "0.6.0", kafka: "4.3.0" };

function kafkaVersion(): string | undefined {
  const script = readFileSync(join(root, "tests/oracle/kafka"), "utf8");
  return process.env["ORACLE_VERSION"] ?? /^version=\$\{ORACLE_VERSION:-(.*)\}$/m.exec(script)?.[1];
}

/** The experiments whose file differs from the previous release's, or all of them if Kafka's version does. */
export function changedSinceRelease(names: string[]): string[] {
  if (kafkaVersion() !== PREVIOUS.kafka) return names;

  const released = temporaryDirectory("released-experiments");
  const archive = join(root, `tests/fixtures/release-${PREVIOUS.release}/experiments.tar.gz`);
  execFileSync("tar", ["-xzf", archive, "-C", released]);

  const textIn = (directory: string, name: string): string | undefined => {
    const file = join(directory, name, "experiment.toml");
    return existsSync(file) ? readFileSync(file, "utf8") : undefined;
  };
  return names.filter((name) => textIn(released, name) !== textIn(join(root, "book/experiments"), name));
}
