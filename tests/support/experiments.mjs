// Lists the built-in experiments and runs them in any run mode, for the test scripts.
import { spawn, spawnSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { root } from "../../www/scripts/root.mjs";
import { steplog } from "./binary.mjs";

export const experiments = readdirSync(join(root, "book/experiments"), { withFileTypes: true })
  .filter((entry) => entry.isDirectory())
  .map((entry) => entry.name)
  .sort();

export const SEEDS = [1, 2, 3];

/** The longest experiment takes under a minute in real time, or three on a busy machine. */
const RUN_MS_MAX = 300_000;

/** Runs `steplog run … --json`, and returns the exit code, the report and stderr. */
export async function run(name, ...args) {
  const child = spawn(steplog, ["run", name, "--json", ...args.map(String)], {
    cwd: root,
    timeout: RUN_MS_MAX,
    stdio: ["ignore", "pipe", "pipe"],
  });
  const end = () => child.kill();
  process.on("exit", end);
  const said = { stdout: "", stderr: "" };
  for (const stream of ["stdout", "stderr"])
    child[stream].setEncoding("utf8").on("data", (text) => (said[stream] += text));
  const code = await new Promise((resolve, reject) => {
    child.once("error", reject);
    child.once("close", (code, signal) => resolve(code ?? signal));
  });
  process.off("exit", end);
  const report = said.stdout.trim() === "" ? undefined : JSON.parse(said.stdout);
  return { code, report, stderr: said.stderr };
}

function list(...args) {
  const result = spawnSync(steplog, ["list", "--json", ...args], { cwd: root, maxBuffer: 1 << 26, encoding: "utf8" });
  if (result.status !== 0) throw new Error(`steplog list --json: ${result.stderr}`);
  return JSON.parse(result.stdout);
}

/** The names of the experiments that support this run mode and have facts. */
export const judgedIn = (place) =>
  list()
    .filter(({ places, facts }) => places.includes(place) && facts.length > 0)
    .map(({ name }) => name);

/** The arguments that select an experiment. A name such as `hot-key+key=order` also sets knobs. */
export function variantArguments(name) {
  const [experiment, ...knobs] = name.split("+");
  return [experiment, ...knobs.flatMap((knob) => ["--knob", knob])];
}

/** An experiment's entry in `steplog list --json`: its nodes, topics and clients with Kafka's keys. `args` select it. */
export const listed = (name) => ({ ...list(...variantArguments(name))[0], name, args: variantArguments(name) });

/** Like `listed`, for an experiment file. */
export const listedFile = (path, name) => ({ ...list(path)[0], name, args: [path] });

/** The Java program of a listed client, or undefined if it has none. */
export const javaOf = ({ steps }) => steps?.[0]?.what.Java;

/** The facts that failed, one line each. */
export const broken = (report) =>
  report.facts
    .filter((fact) => fact.holds === false)
    .map((fact) => `${fact.name} is ${fact.value}, not ${fact.expected}`);
