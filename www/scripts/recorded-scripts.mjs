import { existsSync } from "node:fs";
import { join } from "node:path";

import { root } from "./root.mjs";

/**
 * The recorder runs only scripts, so a lesson in Java has a version with scripts, which is what ran on Apache Kafka.
 * Returns its path, or undefined if the lesson has none.
 *
 * @param {string} name
 */
export function recordedScripts(name) {
  const path = join(root, "tests/oracle/scripts", name, "experiment.toml");
  return existsSync(path) ? path : undefined;
}
