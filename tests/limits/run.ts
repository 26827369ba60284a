// Runs each limit's full-size case under a memory limit, and prints the peak memory and the CPU time of its processes.
//
//   npm test -- limits -- [--binary PATH] [PART_OF_A_NAME...]
import { spawnSync } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { built, cargoBuild } from "../support/binary.mjs";
import { requireLinux } from "../support/platform.mjs";
import { cases as broker } from "./broker.ts";
import { cases as chapters } from "./chapters.ts";
import { cases as experiments } from "./experiments.ts";
import { cases as fsyncs } from "./fsyncs.ts";
import { type Case, HOSTS, Harness } from "./harness.ts";
import { cases as partitions } from "./partitions.ts";
import { cases as share } from "./share.ts";

const CASES = [...broker, ...partitions, ...share, ...fsyncs, ...experiments, ...chapters].flatMap((each: Case) =>
  HOSTS.filter((host) => host === "broker" || each.isPortable).map((host) => ({
    ...each,
    host,
    name: each.isPortable ? `${each.name}, on ${host}` : each.name,
  })),
);
const CASE_SECONDS_MAX = 600;
const REFERENCE_KEYS = 1_000_000;

const { values, positionals } = parseArgs({ options: { binary: { type: "string" } }, allowPositionals: true });
const chosen = CASES.filter(({ name }) => positionals.length === 0 || positionals.some((part) => name.includes(part)));

function refuse(message: string): never {
  console.error(message);
  process.exit(2);
}

requireLinux("npm test -- limits", "/proc and resource limits");
if (chosen.length === 0) refuse(`No case matches. The cases are:\n${CASES.map(({ name }) => name).join("\n")}`);
if (spawnSync("prlimit", ["--version"]).status !== 0) refuse("These tests need prlimit. Install util-linux.");
if (!values.binary) cargoBuild("--release");
const steplog = built("release", "steplog");

async function timeOut(): Promise<never> {
  await sleep(CASE_SECONDS_MAX * 1000, undefined, { ref: false });
  throw new Error(`not finished after ${CASE_SECONDS_MAX} s`);
}

/** A fixed load without steplog, by which to compare the CPU times of two machines. */
function referenceSeconds(): number {
  const before = process.cpuUsage();
  const keys = Array.from({ length: REFERENCE_KEYS }, (_, index) => String(Math.imul(index, 0x9e3779b1)));
  keys.sort();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1e6;
}

console.log(`Reference load: Node sorts ${REFERENCE_KEYS} strings in ${referenceSeconds().toFixed(2)} s of CPU`);
let failed = 0;
for (const each of chosen) {
  const harness = new Harness(values.binary ?? steplog, each.host);
  const killAll = () => harness.processes.forEach(({ child }) => child.kill("SIGKILL"));
  process.on("exit", killAll);
  const [verdict, text] = await Promise.race([each.run(harness), harness.aborted, timeOut()]).then(
    (result) => ["ok  ", result],
    (error: unknown) => ["FAIL", error instanceof Error ? error.message : String(error)],
  );
  await Promise.all(harness.processes.map((started) => started.stop("SIGKILL")));
  process.off("exit", killAll);
  const peak = Math.max(0, ...harness.processes.map(({ peakBytes }) => peakBytes)) / 2 ** 20;
  const cpu = harness.processes.reduce((sum, started) => sum + started.cpuSeconds(), 0);
  console.log(`${verdict} ${peak.toFixed(0).padStart(5)} MiB ${cpu.toFixed(1).padStart(6)} s  ${each.name}: ${text}`);
  if (verdict === "FAIL") failed += 1;
}
console.log(`${chosen.length - failed} passed, ${failed} failed`);
process.exit(failed === 0 ? 0 : 1);
