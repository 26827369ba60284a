// Starts steplog and Apache Kafka brokers for the test scripts, and measures their CPU time and memory.
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, readdirSync, rmSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { root } from "../../www/scripts/root.mjs";
import { steplog } from "./binary.mjs";

const TICKS_PER_SECOND = Number(spawnSync("getconf", ["CLK_TCK"], { encoding: "utf8" }).stdout) || 100;

// A signal terminates Node without running its exit listeners, which remove directories and stop brokers. So exit
// explicitly, with the code that a shell would report.
for (const [signal, code] of [
  ["SIGHUP", 129],
  ["SIGINT", 130],
  ["SIGTERM", 143],
])
  process.once(signal, () => process.exit(code));

// Each directory and process has its own listener.
process.setMaxListeners(0);

/** A directory that is removed when the process exits, even on a signal. */
export function temporaryDirectory(name) {
  const path = mkdtempSync(join(tmpdir(), `steplog-${name}-`));
  process.on("exit", () => rmSync(path, { recursive: true, force: true }));
  return path;
}

/** Spawns steplog, and resolves once it prints `ready …`, with its address and a function that stops it. */
function untilReady(binary, command, stdin) {
  const started = performance.now();
  const env = { RUST_LOG: "warn", ...process.env };
  const child = spawn(binary, command, { stdio: [stdin, "pipe", "inherit"], env });
  process.on("exit", () => child.kill("SIGKILL"));
  const ended = new Promise((resolve) => child.once("exit", (code, signal) => resolve(signal ?? code)));
  const stop = (signal = "SIGTERM") => (child.kill(signal), ended);
  const lines = createInterface({ input: child.stdout });
  return new Promise((resolve, reject) => {
    child.once("error", reject);
    ended.then((how) => reject(new Error(`it ended with ${how} before it was ready: ${command.join(" ")}`)));
    lines.once("line", (line) => {
      const address = line.replace(/^ready /, "");
      resolve({
        address,
        pid: child.pid,
        readyMs: performance.now() - started,
        stop,
        ended,
        stdin: child.stdin,
        lines,
      });
    });
  });
}

const set = (settings) => Object.entries(settings).flatMap(([key, value]) => ["--set", `${key}=${value}`]);

/** Starts our broker. Resolves once it is ready, with its address, pid, startup time in ms, and `stop()`. */
export function startSteplog({ binary = steplog, directory, settings = {}, args = /** @type {string[]} */ ([]) }) {
  const own = { listeners: "PLAINTEXT://127.0.0.1:0", ...(directory && { "log.dirs": directory }) };
  return untilReady(
    binary,
    ["broker", ...(directory ? [] : ["--memory"]), ...set({ ...own, ...settings }), ...args],
    "ignore",
  );
}

/** Starts our broker with only the settings of a server.properties file. */
export function startSteplogFrom(binary, file) {
  return untilReady(binary, ["broker", file], "ignore");
}

/**
 * Starts our cluster; `address` lists every broker. `ask("kill 2")` queues a command and returns its reply, or rejects
 * if that is an error. `pids()` returns the running processes by node id.
 */
export async function startCluster({
  binary = steplog,
  nodes = 3,
  directory,
  settings = {},
  args = /** @type {string[]} */ ([]),
}) {
  const where = directory ? ["--directory", directory] : ["--memory"];
  const cluster = await untilReady(binary, ["cluster", String(nodes), ...where, ...set(settings), ...args], "pipe");
  let before = Promise.resolve();
  const ask = (command) => {
    const answered = before.then(async () => {
      const answer = once(cluster.lines, "line");
      cluster.stdin.write(`${command}\n`);
      const [line] = await answer;
      if (line.startsWith("error: ")) throw new Error(`${command}: ${line}`);
      return line;
    });
    before = answered.catch(() => {});
    return answered;
  };
  const pids = async () =>
    new Map(
      Array.from((await ask("nodes")).matchAll(/(\d+) [^;]*pid (\d+)/g), ([, id, pid]) => [Number(id), Number(pid)]),
    );
  return { ...cluster, ask, pids };
}

/** Runs tests/oracle/kafka and returns its output. */
export function oracle(home, port, ...args) {
  const result = spawnSync(join(root, "tests/oracle/kafka"), args.map(String), {
    env: { ...process.env, ORACLE_HOME: home, ORACLE_PORT: String(port) },
    encoding: "utf8",
  });
  if (result.status !== 0) throw new Error(`tests/oracle/kafka ${args.join(" ")}: ${result.stderr || result.stdout}`);
  return result.stdout.trim();
}

/**
 * Starts Apache Kafka 4.3.0, with the same interface as `startSteplog`. Its jars are shared between homes. Use a port
 * below 32768: the kernel may assign a higher one to a client while the node is down.
 */
export function startKafka({ port = 21092, settings = {} }) {
  const home = oracleHome();
  const started = performance.now();
  const set = Object.entries(settings).map(([key, value]) => `${key}=${value}`);
  process.on("exit", () => oracle(home, port, "down"));
  const address = oracle(home, port, "up", "1", ...set);
  const pid = Number(readFileSync(join(home, String(port), "b1.pid"), "utf8"));
  return { address, pid, readyMs: performance.now() - started, stop: () => oracle(home, port, "down") };
}

/**
 * Starts an Apache Kafka cluster, optionally with a separate controller, with the same interface as `startCluster`.
 * `start` returns once the port is open; check the metadata to see whether the node is serving.
 */
export function startKafkaCluster({ port = 21092, nodes = 3, controller = false, settings = {} }) {
  const home = oracleHome();
  const VERBS = { kill: "kill", start: "start", stop: "term", pause: "stop", continue: "cont" };
  const set = Object.entries(settings).map(([key, value]) => `${key}=${value}`);
  process.on("exit", () => oracle(home, port, "down"));
  const address = oracle(home, port, "up", nodes, ...(controller ? ["--controller"] : []), ...set);
  const pids = async () => {
    const files = readdirSync(join(home, String(port))).filter((name) => name.endsWith(".pid"));
    const pid = (file) => Number(readFileSync(join(home, String(port), file), "utf8"));
    return new Map(files.map((file) => [Number(/\d+/.exec(file)[0]), pid(file)]));
  };
  const ask = async (command) => {
    const [verb, node] = command.split(" ");
    return oracle(home, port, VERBS[verb], node);
  };
  return { address, ask, pids, stop: async () => oracle(home, port, "down") };
}

/** The directory of Apache Kafka's jars and state. The jars are fetched from Maven on first use. */
export function oracleHome() {
  return process.env.ORACLE_HOME ?? join(homedir(), ".cache/steplog-kafka");
}

/** User and system time of a process so far, in microseconds. */
export function cpuMicros(pid) {
  const fields = readFileSync(`/proc/${pid}/stat`, "utf8")
    .replace(/^.*\) /s, "")
    .split(" ");
  return ((Number(fields[11]) + Number(fields[12])) / TICKS_PER_SECOND) * 1e6;
}

/** Resident memory of a process, in bytes. */
export function residentBytes(pid) {
  return Number(/^VmRSS:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, "utf8"))[1]) * 1024;
}

/**
 * The program and arguments that run a Java file below tests/ with kafka-clients 4.3.0.
 * @returns {[string, string[]]}
 */
export function javaCommand(file, ...args) {
  const classPath = oracle(oracleHome(), 0, "cp");
  const log4j = `-Dlog4j2.configurationFile=file:${join(root, "tests/oracle/log4j2.properties")}`;
  return ["java", ["-Xmx512m", log4j, "-Doracle.log=ERROR", "-cp", classPath, join(root, file), ...args.map(String)]];
}

/** Runs such a program to completion, and returns the JSON object that it prints. */
export function java(file, ...args) {
  const result = spawnSync(...javaCommand(file, ...args), { encoding: "utf8", maxBuffer: 1 << 26 });
  if (result.status !== 0) throw new Error(`${file} ${args.join(" ")}: ${result.stderr}${result.stdout}`);
  return JSON.parse(result.stdout.trim().split("\n").at(-1));
}
