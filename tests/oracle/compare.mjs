// `npm test -- oracle -- [NAME…]`: runs our clients and experiments against Apache Kafka 4.3.0. An experiment's
// cluster section becomes the settings of `tests/oracle/kafka up`, and its node faults become `--on` hooks.
// `--changed` selects the experiments that differ from the previous release's (changed.ts).
// The name `directories` moves a data directory between the two brokers (directories.ts); `--binary` picks ours.
// `npm test -- oracle -- --record NAME…` records files of facts again (record.mjs).
import { execFileSync, spawnSync } from "node:child_process";
import { join } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import { parseArgs } from "node:util";
import { root } from "../../www/scripts/root.mjs";
import * as toolchain from "../../www/scripts/toolchain.mjs";
import { buildSteplog, steplog } from "../support/binary.mjs";
import { broken, experiments, judgedIn, listed, run } from "../support/experiments.mjs";
import * as install from "../support/install.mjs";
import { oracle, oracleHome } from "../support/processes.mjs";
import { changedSinceRelease } from "./changed.ts";
import { cluster, unflushed } from "./kafka-client.mjs";
import { record, recordable } from "./record.mjs";

const PORT = Number(process.env.ORACLE_PORT ?? 22092);
const DIRECTORIES = "directories";
const SERVE_MS_MAX = 60_000;

const { values, positionals } = parseArgs({
  options: { record: { type: "string" }, binary: { type: "string" }, changed: { type: "boolean" } },
  allowPositionals: true,
});
const known = values.record === undefined ? [...experiments, DIRECTORIES] : recordable();
const wanted = values.record === undefined ? positionals : [values.record, ...positionals];
const unknown = wanted.filter((name) => !known.includes(values.record === undefined ? name : name.split("+")[0]));
if (unknown.length > 0) {
  console.error(`there is no ${unknown.join(", ")} here: there are ${known.join(", ")}`);
  process.exit(2);
}

if (values.binary !== undefined && wanted.join() !== DIRECTORIES) {
  console.error(`--binary works only with the name ${DIRECTORIES}`);
  process.exit(2);
}

install.java();
toolchain.rust();
install.kcat();
process.env.ORACLE_HOME = oracleHome();
process.env.ORACLE_PORT = String(PORT);
process.on("exit", () => oracle(oracleHome(), PORT, "down"));

if (values.binary === undefined) buildSteplog();

if (values.record !== undefined) process.exit((await record(wanted, PORT)) ? 0 : 1);
const kafka = join(root, "tests/oracle/kafka");

/** The `--on` hooks that inject an experiment's node faults. */
function hooks({ faults, topics }) {
  const powerCut = faults.map(({ what }) => what.Down?.how.PowerCut).find((cut) => cut !== undefined);
  const [all, ...names] = powerCut ? unflushed({ topics }, powerCut) : [];
  // An explicit count is passed as a placeholder, so that the runner can check that the hook uses it.
  const more = { "power-cut": [powerCut?.batches ? "{batches}" : all, ...names].join(" ") };
  return ["kill", "term", "power-cut", "disk-lost", "stop", "cont", "start"].flatMap((event) => [
    "--on",
    `${event === "stop" ? "pause" : event}='${kafka}' ${event} {node} ${more[event] ?? ""}`,
  ]);
}

/** An open port is not enough: the other brokers do not list a broker until the controller has unfenced it. */
async function untilAllServe(address) {
  const deadline = Date.now() + SERVE_MS_MAX;
  const serving = () => {
    const { stdout } = spawnSync("kcat", ["-b", address, "-L", "-J"], { encoding: "utf8" });
    return stdout === "" ? 0 : JSON.parse(stdout).brokers.length;
  };
  while (serving() < address.split(",").length) {
    if (Date.now() > deadline) throw new Error(`not all of ${address} serve after ${SERVE_MS_MAX / 1000} s`);
    await wait(200);
  }
}

/**
 * A new JVM takes long to answer its first Produce requests. A frame fault would then cut off their responses too,
 * although the experiment means only a later request.
 */
function warmUp(address) {
  const brokers = address.split(",").length;
  const topics = (...args) =>
    execFileSync(steplog, ["topics", "--bootstrap-server", address, "--topic", "warm-up", ...args]);
  topics("--create", "--partitions", String(brokers), "--replication-factor", String(brokers));
  const oneByOne = ["-X", "batch.num.messages=1", "-X", "sticky.partitioning.linger.ms=0"];
  execFileSync("kcat", ["-b", address, "-P", "-t", "warm-up", ...oneByOne], { input: "record\n".repeat(100) });
  topics("--delete");
}

const judged = judgedIn("bootstrap");
const names = wanted.length > 0 ? wanted : [...(values.changed ? changedSinceRelease(judged) : judged), DIRECTORIES];
let failed = 0;
for (const name of names) {
  if (name === DIRECTORIES) {
    // Imported here, because it reads ORACLE_PORT.
    const { moveDirectories } = await import("./directories.ts");
    if (!(await moveDirectories(values.binary ?? steplog))) failed += 1;
    continue;
  }
  const experiment = listed(name);
  const address = oracle(oracleHome(), PORT, "up", ...cluster(experiment));
  await untilAllServe(address);
  if (experiment.faults.some(({ what }) => what.Frame)) warmUp(address);
  const { code, report, stderr } = await run(name, "--bootstrap", address, ...hooks(experiment));
  oracle(oracleHome(), PORT, "down");
  if (code !== 0) failed += 1;
  console.log(`${code === 0 ? "ok    " : "FAILED"} ${name} ${code === 0 ? "" : `exit ${code}: ${stderr.trim()}`}`);
  if (report?.facts.length > 0)
    console.table(
      report.facts.map(({ name, kind, value, expected, holds }) => ({ name, kind, value, expected, holds })),
    );
  if (report && code !== 0) console.log(broken(report).join("\n"));
}
console.log(`${names.length - failed} passed, ${failed} failed`);
process.exit(failed > 0 ? 1 : 0);
