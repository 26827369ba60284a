// Runs an experiment once on Apache Kafka with Kafka's own clients (programs/experiment/): its programs, its node
// faults, and its frame faults through proxies. Returns the programs' results and the batches in the leaders' files.
import { spawn, spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import { root } from "../../www/scripts/root.mjs";
import { frameProxies } from "./frame-proxy.mjs";
import { writeJava } from "./java-client.ts";
import { javaOf } from "../support/experiments.mjs";
import { javaCommand, oracle, oracleHome, temporaryDirectory } from "../support/processes.mjs";

const PROGRAM = "tests/oracle/programs/experiment";
/** The node that `kafka up --controller` starts beside the brokers. */
const CONTROLLER = 100;
/** Its port is this much above the first broker's. */
const CONTROLLER_PORT_OFFSET = 500;
/** Faster startup for several short-lived, mostly idle JVMs on one machine. */
const LIGHT_JVM = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC";
/** Experiments that run on one cluster at a time. Each is a JVM that mostly waits. */
const CONCURRENCY = 3;
const RUN_MS_MAX = 600_000;

/** An experiment's cluster, for `kafka up`: brokers 1 to N, and node 100 if the controller is separate. */
export function cluster({ name, nodes, features = {} }) {
  const brokers = nodes.filter(({ roles }) => roles.includes("broker"));
  const separate = nodes.filter(({ roles }) => !roles.includes("broker"));
  const combined = brokers.filter(({ roles }) => roles.includes("controller"));
  const isOurs =
    brokers.every(({ id }, at) => id === at + 1) &&
    (separate.length === 0 ? combined.length === brokers.length : combined.length === 0 && separate.length === 1) &&
    separate.every(({ id }) => id === CONTROLLER);
  if (!isOurs)
    throw new Error(
      `${name}: tests/oracle/kafka starts brokers 1 to N that are controllers too, or have one, node 100`,
    );
  if (nodes.length > 1) process.env.ORACLE_JVM ??= LIGHT_JVM;
  const settings = nodes.flatMap(({ id, config }) =>
    Object.entries(config).map(([key, value]) => {
      const isForAll = nodes.every((node) => node.config[key] === value);
      return `${isForAll ? "" : `${id}:`}${key}=${value}`;
    }),
  );
  return [
    String(brokers.length),
    ...(separate.length > 0 ? ["--controller"] : []),
    ...Object.entries(features).flatMap(([name, level]) => ["--feature", `${name}=${level}`]),
    ...new Set(settings),
  ];
}

/**
 * Runs elements of `steplog list --json` that can share a cluster (shared-cluster.ts) on a fresh one. Returns what each
 * measured, or its error, by name.
 */
export async function runWithKafkaClient(experiments, port) {
  const [experiment] = experiments;
  const frameFaults = experiments.flatMap(({ name, faults }) =>
    faults.flatMap(({ what }, index) => (what.Frame ? [{ ...what.Frame, index: `${name}/${index}` }] : [])),
  );
  const portOf = (id) => port + (id === CONTROLLER ? CONTROLLER_PORT_OFFSET : 10 * (id - 1));
  const ports = new Map(experiment.nodes.map(({ id }) => [id, portOf(id)]));
  const cutsLinks = experiments.some(({ faults }) => faults.some(({ what }) => what.CutLink));
  const separatesNodes = experiment.faults.some(({ what }) => what.CutLink?.between.every((end) => "Node" in end));
  if (separatesNodes && !ports.has(CONTROLLER))
    throw new Error(`${experiment.name}: a link between nodes can be cut only if node ${CONTROLLER} is the controller`);

  const proxies = frameFaults.length > 0 || cutsLinks ? await frameProxies(frameFaults, ports) : undefined;
  const addressOf = (id) => `127.0.0.1:${(proxies?.ports ?? ports).get(id)}`;
  const listeners = experiment.nodes.flatMap((node) => listenerSettings(node, addressOf));
  // The brokers start only once they have reached the controller, so its proxy must run meanwhile.
  await hook(port, "up", ...cluster(experiment), ...listeners);

  const brokers = experiment.nodes.filter(({ roles }) => roles.includes("broker"));
  const address = brokers.map(({ id }) => addressOf(id)).join();
  const results = new Map();
  const queue = experiments.values();
  const worker = async () => {
    for (const next of queue)
      results.set(next.name, await runPrograms(next, { port, address, proxies }).catch((error) => error));
  };
  await Promise.all(Array.from({ length: CONCURRENCY }, worker));
  proxies?.close();
  oracle(oracleHome(), port, "down");
  return results;
}

/**
 * The settings of `kafka up` with which others connect to a node at `addressOf` its id. As with `--real`, a broker that
 * advertises anything but its simulated address cannot be reached.
 */
function listenerSettings({ id, config }, addressOf) {
  if (id === CONTROLLER) {
    const address = addressOf(id);
    return [`controller.quorum.voters=${id}@${address}`, `${id}:advertised.listeners=CONTROLLER://${address}`];
  }

  const simulated = `PLAINTEXT://broker-${id}:9092`;
  const isReachable = (config["advertised.listeners"] ?? simulated) === simulated;
  return [`${id}:advertised.listeners=PLAINTEXT://${isReachable ? addressOf(id) : "127.0.0.1:1"}`];
}

/** What a recording stores of its experiment. tests/simulation/experiments.rs fails if that changes. */
export function definition({ nodes, features, topics, clients, faults }) {
  const stored = (client) => {
    const { name, config, lines, kept } = client;
    return javaOf(client) ? { name, config, java: javaOf(client), kept } : { name, config, lines };
  };
  return { nodes, ...(Object.keys(features).length > 0 && { features }), topics, clients: clients.map(stored), faults };
}

// These are created once per process.
let directory;
let runner;

/** Runs one experiment on a cluster that is up. `proxies` are needed only for faults of frames and links. */
export async function runPrograms(experiment, { port, address, proxies }) {
  directory ??= temporaryDirectory("experiment");
  const file = join(directory, `${experiment.name}.json`);
  const [command, options] = (runner ??= compiled(directory));
  const clients = experiment.clients.map((client) =>
    javaOf(client) ? { ...client, jvm: compiledClient(experiment, client) } : client,
  );
  writeFileSync(file, JSON.stringify({ ...experiment, clients }));
  const child = spawn(command, [...options, address, file], {
    stdio: ["pipe", "pipe", "inherit"],
    timeout: RUN_MS_MAX,
  });
  const end = () => child.kill("SIGKILL");
  process.on("exit", end);
  const hooks = [];
  let begun;
  const act = async (action, node, ...args) => {
    const start_ms = Date.now() - begun;
    await hook(port, action, node, ...args);
    hooks.push({ action, node, start_ms, end_ms: Date.now() - begun });
    if (action === "start") child.stdin.write(`serving ${node}\n`);
    else if (!["stop", "cont"].includes(action)) child.stdin.write(`dead ${node}\n`);
  };
  let output = "";
  let seen = 0;
  child.stdout.setEncoding("utf8").on("data", (text) => {
    output += text;
    for (let at = output.indexOf("\n", seen); at >= 0; at = output.indexOf("\n", seen)) {
      const [word, what, phase, node] = output.slice(seen, at).split(" ");
      seen = at + 1;
      if (word === "begin") begun = Number(what);
      if (word !== "fault") continue;
      if (experiment.faults[what].what.Frame) proxies.begin(`${experiment.name}/${what}`);
      else if (experiment.faults[what].what.CutLink) setLink(experiment.faults[what].what.CutLink, phase, proxies);
      else injectFault(experiment, experiment.faults[what].what, phase, Number(node), act);
    }
  });
  const code = await new Promise((resolve) => child.once("close", resolve));
  process.off("exit", end);
  if (code !== 0) throw new Error(`${PROGRAM} ended with ${code}: ${output}`);
  const { drained, ...told } = JSON.parse(output.trim().split("\n").at(-1));
  const logs = drained.map(({ partition, leader, from, to }) => [
    partition,
    batchesOf(port, leader, partition, from, to),
  ]);
  return { ...told, hooks, logs: Object.fromEntries(logs) };
}

/** The command that runs the compiled program. */
function compiled(directory) {
  const [command, [...options]] = javaCommand(PROGRAM);
  const classPath = options.indexOf("-cp") + 1;
  const sources = readdirSync(join(root, PROGRAM)).map((file) => join(root, PROGRAM, file));
  javac(sources, directory);
  options[classPath] += `:${directory}`;
  return [command, [...LIGHT_JVM.split(" "), ...options.slice(0, classPath + 1), "Experiment"]];
}

/** The directory and main class of a client's Java program. */
function compiledClient(experiment, client) {
  const own = mkdtempSync(join(directory, "client-"));
  const { files, isProbed } = writeJava(experiment.args, client, own);
  javac(files, own);
  return { directory: own, main: basename(files[0], ".java"), is_probed: isProbed };
}

function javac(sources, out) {
  const jvm = LIGHT_JVM.split(" ").map((flag) => `-J${flag}`);
  const classPath = `${oracle(oracleHome(), 0, "cp")}:${directory}`;
  const options = [...jvm, "-nowarn", "-proc:none", "-encoding", "UTF-8", "-cp", classPath, "-d", out];
  const result = spawnSync("javac", [...options, ...sources], { encoding: "utf8" });
  if (result.status !== 0) throw new Error(`javac: ${result.stderr}`);
}

function setLink({ between, one_way }, phase, proxies) {
  if (one_way) throw new Error("a link can be cut only in both directions");

  // Either end may open a connection, but only a node has a proxy in front of it.
  for (const [{ Node: node }, peer] of [between, between.toReversed()]) {
    if (node === undefined) continue;
    if (phase === "begins") proxies.cutLink(node, peer.Node ?? peer.Client);
    else proxies.restoreLink(node, peer.Node ?? peer.Client);
  }
}

/** Applies a fault to a node, when the fault `begins` or `ends`. */
async function injectFault(experiment, harm, phase, node, act) {
  if (harm.Pause) return act(phase === "begins" ? "stop" : "cont", node);
  if (!harm.Down) throw new Error(`${experiment.name}: a failed log directory cannot be recorded`);
  if (phase === "ends") return act("start", node);
  const { how } = harm.Down;
  if (how === "Shutdown") return act("term", node);
  if (how === "DiskLost") return act("disk-lost", node);
  if (how.PowerCut) return act("power-cut", node, ...unflushed(experiment, how.PowerCut));
  if (how.Kill.dying > 0) {
    await act("stop", node);
    await wait(how.Kill.dying / 1000);
  }
  return act("kill", node);
}

/** The number of batches that a power cut loses, then the affected topics: those that do not flush every batch. */
export function unflushed({ topics }, { batches }) {
  const names = topics.filter(({ config }) => config["flush.messages"] !== "1").map(({ name }) => name);
  return [String(batches ?? Number.MAX_SAFE_INTEGER), ...names];
}

/** Runs `tests/oracle/kafka` asynchronously, so that this thread can handle other faults meanwhile. */
export function hook(port, ...args) {
  const env = { ...process.env, ORACLE_HOME: oracleHome(), ORACLE_PORT: String(port) };
  const child = spawn(join(root, "tests/oracle/kafka"), args.map(String), {
    env,
    stdio: ["ignore", "ignore", "inherit"],
  });
  return new Promise((resolve, reject) => {
    child.once("error", reject);
    child.once("close", (code) => (code === 0 ? resolve() : reject(new Error(`kafka ${args.join(" ")}: ${code}`))));
  });
}

/** The batches of a partition on a broker that hold offsets in this range, in hex. */
function batchesOf(port, broker, partition, from, to) {
  const directory = join(oracleHome(), String(port), `b${broker}`, partition);
  if (!existsSync(directory)) return [];
  const batches = [];
  for (const segment of readdirSync(directory)
    .filter((name) => name.endsWith(".log"))
    .sort()) {
    const file = readFileSync(join(directory, segment));
    for (let at = 0; at + 12 <= file.length;) {
      const end = at + 12 + file.readInt32BE(at + 8);
      const base = Number(file.readBigInt64BE(at));
      const last = Number(file.readBigInt64BE(at)) + file.readInt32BE(at + 23);
      if (last >= from && base < to) batches.push(file.subarray(at, end).toString("hex"));
      at = end;
    }
  }
  return batches;
}
