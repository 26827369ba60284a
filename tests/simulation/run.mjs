// `npm test -- simulation -- --seeds N [--from K] [--without RULE] [--each-rule]`: random faults over random workloads. `--open SEED`
// opens one in the page.
import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "../../www/scripts/root.mjs";
import { buildSteplog, steplog } from "../support/binary.mjs";

const args = process.argv.slice(2);
buildSteplog();
const run = (command, ...args) => spawnSync(command, args, { cwd: root, stdio: "inherit" }).status ?? 1;

if (args[0] === "--open") {
  const folder = join(root, "target/simulation", `seed-${args[1]}`);
  mkdirSync(folder, { recursive: true });
  const file = join(folder, "experiment.toml");
  writeFileSync(file, execFileSync(steplog, ["simulate", "--print", ...args.slice(1)]));
  process.exitCode = run("node", "www/start.mjs", file);
} else process.exitCode = run(steplog, "simulate", ...args);
