// The commands on the standard input of `steplog broker`. They and their responses are those of `steplog cluster`
// (crate/src/native/cli/cluster); tests/package/transcript.txt tests both.

import type { WasmCluster } from "../cluster/cluster.js";
import { partitionsOf } from "../cluster/topics.js";
import type { Broker } from "../cluster/types.js";
import { messageOf } from "../messages/error-message.js";
import { inputLines } from "./input-lines.js";

export const COMMANDS_HELP = [
  "kill N, shutdown N, power-cut N, restart N, pause N, resume N, isolate N, heal N, nodes",
  "inject KIND [KEY=VALUE…], cancel ID, faults, requests [KEY=VALUE…]",
  "leader TOPIC PARTITION, move-leader TOPIC PARTITION BROKER",
  "findings, save-report FILE, help",
];
const HELP = `${COMMANDS_HELP.join(", ")}; Ctrl-C stops the cluster`;

/** `rest` is the line after the command's name. Returns the response. */
type Handler = (cluster: WasmCluster, rest: string, name: string) => Promise<string> | string;

const DOWN: Broker["state"][] = ["down", "powered-off"];

const onNode =
  (method: "kill" | "shutdown" | "powerCut" | "pause" | "resume" | "isolate" | "heal", done: string): Handler =>
  async (cluster, rest, name) => {
    const { id, state } = nodeOf(cluster, rest, name);
    if (DOWN.includes(state) && method !== "isolate" && method !== "heal")
      throw new Error(`node ${id} is not running${method === "resume" ? `; use \`restart ${id}\`` : ""}`);
    // As with SIGSTOP and SIGCONT, a repetition succeeds.
    const changesNothing = method === (state === "paused" ? "pause" : "resume");
    if (!changesNothing) await cluster[method](id);
    return `${done} ${id}`;
  };

const withoutArguments =
  (respond: (cluster: WasmCluster) => string): Handler =>
  (cluster, rest, name) => {
    if (rest !== "") throw new Error(`${name} takes no arguments`);
    return respond(cluster);
  };

/** Each name is followed by its aliases. */
const HANDLERS: [names: string[], Handler][] = [
  [["kill"], onNode("kill", "killed")],
  [["shutdown", "stop", "shut-down", "term"], onNode("shutdown", "stopped")],
  [["power-cut", "cut-power"], onNode("powerCut", "powered-off")],
  [["restart", "start"], restart],
  [["pause"], onNode("pause", "paused")],
  [["resume", "continue", "cont"], onNode("resume", "continued")],
  [["isolate"], onNode("isolate", "isolated")],
  [["heal", "reconnect"], onNode("heal", "healed")],
  [["cut", "cut-link"], () => "error: cut needs the native `steplog cluster --links`. Use `isolate N` and `heal N`"],
  [["nodes"], withoutArguments((cluster) => cluster.brokers.map((broker) => describeNode(cluster, broker)).join("; "))],
  [["inject"], inject],
  [["cancel"], cancel],
  [["faults"], withoutArguments(({ loop }) => JSON.stringify(loop.engine.faults()))],
  [["requests"], ({ loop }, rest) => `[${loop.engine.requests(rest).join(",")}]`],
  [["leader"], leader],
  [["move-leader"], moveLeader],
  [["findings"], async (cluster, _, name) => JSON.stringify(await recording(cluster, name).findings())],
  [["save-report"], saveReport],
  [["help"], withoutArguments(() => HELP)],
];

/** Runs one command at a time, until the end of the input or `signal`. */
export async function serveCommands(cluster: WasmCluster, signal: AbortSignal): Promise<void> {
  for await (const line of inputLines(signal)) {
    if (line.trim() === "") continue;
    const response = await respond(cluster, line);
    if (signal.aborted) return;
    console.log(response);
  }
}

const oneLine = (text: string): string => text.replace(/[\r\n]/g, " ");

export const errorResponse = (error: unknown): string => oneLine(`error: ${messageOf(error)}`);

/** Runs a command, and resolves to its one line of response even if it fails. */
export const respond = (cluster: WasmCluster, line: string): Promise<string> =>
  execute(cluster, line.trim()).then(oneLine, errorResponse);

async function execute(cluster: WasmCluster, line: string): Promise<string> {
  const [name = ""] = line.split(/\s/, 1);
  const handler = HANDLERS.find(([names]) => names.includes(name))?.[1];
  if (!handler) throw new Error(`unknown command ${JSON.stringify(line)}. Commands: ${HELP}`);
  return handler(cluster, line.slice(name.length).trim(), name);
}

function words(rest: string, count: number, usage: string): string[] {
  const found = rest.match(/\S+/g) ?? [];
  if (found.length !== count) throw new Error(usage);
  return found;
}

function nodeOf({ brokers }: WasmCluster, rest: string, name: string): Broker {
  const [word] = words(rest, 1, `${name} needs one node, e.g. \`${name} 1\``);
  const broker = brokers.find(({ id }) => String(id) === word);
  if (!broker) throw new Error(`unknown node ${word}; the nodes are ${brokers.map(({ id }) => id).join(", ")}`);
  return broker;
}

function describeNode({ addresses }: WasmCluster, { id, state, isolated }: Broker): string {
  if (state !== "running") return `${id} is ${state}`;
  return isolated ? `${id} is isolated` : `${id} serves at ${addresses[id - 1]}`;
}

async function restart(cluster: WasmCluster, rest: string, name: string): Promise<string> {
  const { id, state } = nodeOf(cluster, rest, name);
  if (state === "running") throw new Error(`node ${id} is already running`);
  if (state === "paused") throw new Error(`node ${id} is paused; use \`resume ${id}\``);
  await cluster.restart(id);
  return `ready ${id} ${cluster.addresses[id - 1]}`;
}

/** A 32-bit integer, which is unsigned if `min` is 0. */
function numberOf(word: string, usage: string, min = -(2 ** 31)): number {
  if (/^[+-]?\d+$/.test(word) && Number(word) >= min && Number(word) < min + 2 ** 32) return Number(word);
  throw new Error(usage);
}

function inject({ loop }: WasmCluster, rest: string): string {
  if (rest === "") throw new Error("inject needs a fault, e.g. `inject cut-after api=Produce`");
  return `injected ${loop.input((engine) => engine.inject(rest))}`;
}

function cancel({ loop }: WasmCluster, rest: string): string {
  const id = numberOf(rest, "cancel needs the id of a fault, e.g. `cancel 1`", 0);
  loop.input((engine) => engine.cancelFault(id));
  return `cancelled ${id}`;
}

const runningBrokers = ({ brokers }: WasmCluster): number[] =>
  brokers.filter(({ state }) => state === "running").map(({ id }) => id);

function checkPartition(cluster: WasmCluster, topic: string, partition: number): void {
  if (runningBrokers(cluster).length === 0)
    throw new Error(`cannot find the leader of ${topic}-${partition}: no broker is running`);
  if (!cluster.loop.engine.topicNames().includes(topic) || !partitionsOf(cluster.loop, topic)[partition])
    throw new Error(`topic ${JSON.stringify(topic)} does not exist, or has no partition ${partition}`);
}

async function leader(cluster: WasmCluster, rest: string): Promise<string> {
  const usage = "leader needs a topic and a partition, e.g. `leader orders 0`";
  const [topic = "", index = ""] = words(rest, 2, usage);
  const partition = numberOf(index, usage);
  checkPartition(cluster, topic, partition);
  return `leader ${topic} ${partition} ${await cluster.leader(topic, partition)}`;
}

async function moveLeader(cluster: WasmCluster, rest: string): Promise<string> {
  const usage = "move-leader needs a topic, a partition and a broker, e.g. `move-leader orders 0 2`";
  const [topic = "", index = "", id = ""] = words(rest, 3, usage);
  const partition = numberOf(index, usage);
  const broker = numberOf(id, usage);
  const running = runningBrokers(cluster);
  checkPartition(cluster, topic, partition);
  if (!running.includes(broker)) {
    const why = `the running brokers are ${running.join(", ")}`;
    throw new Error(`cannot move the leader of ${topic}-${partition} to broker ${broker}: ${why}`);
  }
  await cluster.moveLeader(topic, partition, broker);
  return `leader ${topic} ${partition} ${broker}`;
}

function recording(cluster: WasmCluster, name: string): WasmCluster {
  if (!cluster.hasRecording) throw new Error(`${name} needs a broker started with --record`);
  return cluster;
}

async function saveReport(cluster: WasmCluster, rest: string, name: string): Promise<string> {
  const file = rest.replace(/^"(.*)"$/, "$1");
  if (file === "") throw new Error("save-report needs a file, e.g. `save-report failure.html`");
  await recording(cluster, name).saveReport(file);
  return `saved ${file}`;
}
