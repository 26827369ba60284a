// Runs each client on a cluster of three, and kills the leader of its partition. All 2,000 records must arrive once and
// in order.
import { spawn, spawnSync } from "node:child_process";
import { kcatFailOver } from "./kcat.mjs";

/** The number of records in the log when the leader is killed. */
const BEFORE = 300;
const PATIENCE_MS = 60_000;

const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

/** Runs a program to its end and returns its output. */
async function output([file, ...args]) {
  const child = spawn(file, args, { stdio: ["ignore", "pipe", "pipe"], timeout: 2 * PATIENCE_MS });
  let stdout = "";
  let stderr = "";
  child.stdout.setEncoding("utf8").on("data", (text) => (stdout += text));
  child.stderr.setEncoding("utf8").on("data", (text) => (stderr += text));
  const status = await new Promise((resolve) => child.once("close", resolve));
  return { status, stdout, stderr };
}

/** Kills the leader of the topic's partition once it has some records, and returns its id. */
async function killLeader(cluster, topic) {
  const kcat = (...args) => spawnSync("kcat", ["-b", cluster.address, ...args], { encoding: "utf8" }).stdout;
  const end = () => Number(/offset (\d+)/.exec(kcat("-Q", "-t", `${topic}:0:-1`))?.[1] ?? 0);
  const deadline = Date.now() + PATIENCE_MS;
  while (end() < BEFORE) {
    if (Date.now() > deadline) throw new Error(`there are only ${end()} records after ${PATIENCE_MS / 1000} s`);
    await sleep(100);
  }
  const { leader } = JSON.parse(kcat("-L", "-t", topic, "-J")).topics[0].partitions[0];
  await cluster.ask(`kill ${leader}`);
  return leader;
}

/** Returns the row of one client. `command(address, topic)` gives its program; the default is kcat. */
export async function failOver(cluster, topic, command) {
  const ran = command ? output(command(cluster.address, topic)) : kcatFailOver(cluster.address, topic);
  const what = "the leader dies";
  try {
    const leader = await killLeader(cluster, topic);
    const told = await ran;
    await cluster.ask(`start ${leader}`);
    if (!command) return { what, ...told };
    const line = told.stdout.split("\n").find((line) => line.startsWith("{"));
    return line ? JSON.parse(line) : { what, error: `it ended with ${told.status}: ${told.stderr}` };
  } catch (error) {
    return { what, error: error.message };
  }
}
