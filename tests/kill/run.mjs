// `npm run test:kill [-- --nodes N] [--controllers M] [--rounds N] [--seed S] [--binary PATH]`: SIGKILL under load, again and again, and
// nothing that was acknowledged is lost.
//
// Every round: let the producer (load.rs, our client with its defaults: acks=all, idempotent) run, kill a node drawn from
// the seed, see that the others go on, start it again over its directory, and read back with kcat what was acknowledged
// since. At the end everything is read once more, and every replica must hold the same bytes. Acknowledged records come
// from the producer's own log.
import { spawn, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { openSync, readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import * as install from "../support/install.mjs";
import { startCluster, steplog, temporaryDirectory } from "../support/processes.mjs";

const TOPIC = "kill";
const PARTITIONS = 3;
const READ_BACK_MS_MAX = 120_000;
const ACKNOWLEDGED_MS_MAX = 60_000;
const IN_SYNC_MS_MAX = 60_000;
const VISIBLE_MS_MAX = 10_000;

const { values } = parseArgs({
  options: {
    nodes: { type: "string", default: "1" },
    controllers: { type: "string" },
    rounds: { type: "string", default: "20" },
    seed: { type: "string", default: String(Date.now() % 1_000_000) },
    binary: { type: "string" },
    "no-build": { type: "boolean" },
  },
});
const [nodes, rounds, seed] = ["nodes", "rounds", "seed"].map((name) => {
  const number = Number(values[name]);
  if (Number.isInteger(number) && number >= (name === "seed" ? 0 : 1)) return number;
  console.error(`--${name} ${values[name]}: expected a whole number${name === "seed" ? "" : ", 1 or more"}`);
  process.exit(2);
});

function cargo(...args) {
  if (spawnSync("cargo", args, { cwd: install.root, stdio: "inherit" }).status !== 0) process.exit(1);
}
install.rust();
install.kcat();
if (!values["no-build"]) {
  if (!values.binary) cargo("build", "--release", "--bin", "steplog");
  cargo("build", "--example", "kill-load");
}

const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

/** Numbers from 0 to below 1, the same for the same seed (mulberry32). */
function random(state) {
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
}
const draw = random(seed);

const directory = temporaryDirectory("kill");
const cluster = await startCluster({
  binary: values.binary ?? steplog,
  nodes,
  directory: join(directory, "cluster"),
  settings: {
    // What is acknowledged is on two nodes, so one may always die.
    "min.insync.replicas": Math.min(2, nodes),
    // A dead node is noticed sooner than by Kafka's defaults, and its place taken: more rounds in less time.
    "broker.heartbeat.interval.ms": 300,
    "broker.session.timeout.ms": 1500,
  },
  args: ["--topic", `${TOPIC}:${PARTITIONS}`, ...(values.controllers ? ["--controllers", values.controllers] : [])],
});
const ids = [...(await cluster.pids()).keys()];
console.log(`nodes ${ids.join(", ")}; --seed ${seed}`);

function kcat(...args) {
  const options = { maxBuffer: 1 << 30, encoding: "utf8", timeout: READ_BACK_MS_MAX };
  const result = spawnSync("kcat", ["-b", cluster.address, ...args], options);
  if (result.status !== 0) throw new Error(`kcat ${args.join(" ")}: ${result.error ?? result.stderr}`);
  return result.stdout;
}

/** Records that were acknowledged and are not where the acknowledgement said. */
function lost(acked) {
  const gone = [];
  for (let partition = 0; partition < PARTITIONS; partition += 1) {
    const wanted = new Map(acked.filter(([where]) => where === partition).map(([, offset, id]) => [offset, id]));
    if (wanted.size === 0) continue;
    const offsets = [...wanted.keys()];
    const first = offsets.reduce((a, b) => Math.min(a, b));
    const count = offsets.reduce((a, b) => Math.max(a, b)) + 1 - first;
    const range = ["-o", String(first), "-c", String(count), "-e"];
    for (const line of kcat("-C", "-t", TOPIC, "-p", String(partition), ...range, "-q", "-f", "%o %s\n").split("\n")) {
      const [offset, id, text] = line.split(" ");
      if (text === String(wanted.get(Number(offset))).repeat(20) && id === String(wanted.get(Number(offset))))
        wanted.delete(Number(offset));
    }
    gone.push(...Array.from(wanted, ([offset, id]) => `record ${id} at offset ${offset} of partition ${partition}`));
  }
  return gone;
}

/** A new leader shows readers what is committed only once its followers have fetched from it. */
async function lostForGood(acked) {
  const deadline = Date.now() + VISIBLE_MS_MAX;
  for (;;) {
    const gone = lost(acked);
    if (gone.length === 0 || Date.now() > deadline) return gone;
    await sleep(200);
  }
}

const ackLog = join(directory, "acknowledged");
const output = openSync(ackLog, "w");
const input = openSync(ackLog);
const known = [];
let rest = "";
/** All that was acknowledged so far, as [partition, offset, id]; reads on where the last call ended. */
function acknowledged() {
  const lines = (rest + readFileSync(input, "utf8")).split("\n");
  rest = lines.pop();
  for (const line of lines) known.push(line.split(" ").map(Number));
  return known;
}

const producer = spawn(
  join(install.root, "target/debug/examples/kill-load"),
  [cluster.address, TOPIC, String(PARTITIONS)],
  { stdio: ["pipe", output, "inherit"] },
);
process.on("exit", () => producer.kill("SIGKILL"));
const producerEnded = new Promise((resolve) => producer.once("exit", resolve));

async function until(what, msMax, holds) {
  const deadline = Date.now() + msMax;
  while (!holds()) {
    if (Date.now() > deadline) throw new Error(`${what} for ${msMax / 1000} s; --seed ${seed}`);
    await sleep(50);
  }
}
/** Waits for the load: only a cluster that acknowledges can lose what it acknowledged. */
const untilMoreThan = (count) =>
  until("nothing was acknowledged", ACKNOWLEDGED_MS_MAX, () => acknowledged().length > count);

let failed = 0;
function report(name, faults, told) {
  if (faults.length > 0) failed += 1;
  const first = faults.length > 0 ? `; ${faults.length} faults, the first: ${faults[0]}; --seed ${seed}` : "";
  console.log(`${faults.length > 0 ? "FAILED" : "ok    "} ${name}: ${told}${first}`);
}

let checked = 0;
for (let round = 1; round <= rounds; round += 1) {
  const node = ids[Math.floor(draw() * ids.length)];
  const [load, down] = [200 + draw() * 500, draw() * 2000];
  await untilMoreThan(checked);
  await sleep(load);
  await cluster.ask(`kill ${node}`);
  if (nodes > 1) {
    await untilMoreThan(acknowledged().length);
    await sleep(down);
  }
  const { length } = acknowledged();
  await cluster.ask(`start ${node}`);
  report(`round ${round}, node ${node}`, await lostForGood(known.slice(checked, length)), `${length} acknowledged`);
  checked = length;
}
producer.stdin.end();
const code = await producerEnded;
if (code !== 0) throw new Error(`the producer ended with ${code}; --seed ${seed}`);
report("after the last", await lostForGood(acknowledged()), `${known.length} acknowledged`);

/** Whether every partition has all its replicas in sync. */
function allInSync() {
  const [topic] = JSON.parse(kcat("-L", "-t", TOPIC, "-J")).topics;
  return topic.partitions.every(({ replicas, isrs }) => replicas.length === isrs.length);
}
await until("not every replica is in sync", IN_SYNC_MS_MAX, allInSync);
await cluster.stop();

/** SHA-256 of what a node's files hold of a partition; nothing if it has none. */
function digest(node, partition) {
  const folder = join(directory, "cluster", `node-${node}`, `${TOPIC}-${partition}`);
  const hash = createHash("sha256");
  try {
    const files = readdirSync(folder).filter((file) => file.endsWith(".log"));
    for (const file of files.sort()) hash.update(readFileSync(join(folder, file)));
    return [hash.digest("hex")];
  } catch (error) {
    if (error.code === "ENOENT") return [];
    throw error;
  }
}
const digests = Array.from({ length: PARTITIONS }, (_, partition) => ids.flatMap((node) => digest(node, partition)));
const differing = digests.flatMap((found, partition) => (new Set(found).size === 1 ? [] : [`partition ${partition}`]));
report("replicas hold the same bytes", differing, `${digests.flat().length} replicas`);
console.log(`${rounds + 2 - failed} passed, ${failed} failed`);
process.exit(failed > 0 ? 1 : 0);
