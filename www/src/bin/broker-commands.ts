// Runs the commands, such as `kill 1`, that `steplog broker` reads from standard input. The native `steplog cluster`
// has the same parser and gives the same responses, which tests/package/transcript.txt checks.

import { type ClusterCommand, type Verb, parseClusterCommand } from "../../pkg/steplog.js";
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

/** The verb that undoes a fault on a node. */
const REPAIRS: Partial<Record<Verb, Verb>> = {
  kill: "restart",
  shutdown: "restart",
  "power-cut": "restart",
  pause: "resume",
  isolate: "heal",
};

export interface Response {
  /** One line. */
  text: string;
  /** The command that undoes the fault which this one has caused. */
  repair?: ClusterCommand | undefined;
  /** The id of the request fault that it has cancelled. */
  cancelled?: number;
}

/** Runs one command at a time, until the end of the input or `signal`. */
export async function serveCommands(cluster: WasmCluster, signal: AbortSignal): Promise<void> {
  for await (const line of inputLines(signal)) {
    if (line.trim() === "") continue;

    const { text } = await respond(cluster, line);
    if (signal.aborted) return;
    console.log(text);
  }
}

const oneLine = (text: string): string => text.replace(/[\r\n]/g, " ");

export const errorResponse = (error: unknown): string => oneLine(`error: ${messageOf(error)}`);

/** Runs the command of a line. If that fails, the response says so. */
export async function respond(cluster: WasmCluster, line: string): Promise<Response> {
  try {
    const ids = Int32Array.from(cluster.brokers, ({ id }) => id);
    const response = await execute(cluster, parseClusterCommand(line, ids, HELP));
    return { ...response, text: oneLine(response.text) };
  } catch (error) {
    return { text: errorResponse(error) };
  }
}

export async function execute(cluster: WasmCluster, command: ClusterCommand): Promise<Response> {
  const { loop, brokers } = cluster;
  switch (command.name) {
    case "help":
      return { text: HELP };
    case "nodes":
      return { text: brokers.map((broker) => describeNode(cluster, broker)).join("; ") };
    case "on-node": {
      const verb = REPAIRS[command.verb];
      return { text: await actOnNode(cluster, command.verb, command.node), repair: verb && { ...command, verb } };
    }
    case "on-link":
      throw new Error("cut needs the native `steplog cluster --links`. Use `isolate N` and `heal N`");
    case "leader":
      return { text: await leader(cluster, command.topic, command.partition) };
    case "move-leader":
      return { text: await moveLeader(cluster, command) };
    case "inject": {
      const id = loop.input((engine) => engine.inject(command.fault));
      return { text: `injected ${id}`, repair: { name: "cancel", id } };
    }
    case "cancel":
      loop.input((engine) => engine.cancelFault(command.id));
      return { text: `cancelled ${command.id}`, cancelled: command.id };
    case "faults":
      return { text: JSON.stringify(loop.engine.faults()) };
    case "requests":
      return { text: `[${loop.engine.requests(command.filter).join(",")}]` };
    case "findings":
      requireRecording(cluster, command.name);
      return { text: JSON.stringify(await cluster.findings()) };
    case "save-report":
      requireRecording(cluster, command.name);
      await cluster.saveReport(command.file);
      return { text: `saved ${command.file}` };
  }
}

function describeNode({ addresses }: WasmCluster, { id, state, isolated }: Broker): string {
  if (state !== "running") return `${id} is ${state}`;
  return isolated ? `${id} is isolated` : `${id} serves at ${addresses[id - 1]}`;
}

/** Runs a command such as `kill 1`. A repeated `pause` or `resume` succeeds, as SIGSTOP and SIGCONT do. */
async function actOnNode(cluster: WasmCluster, verb: Verb, id: number): Promise<string> {
  const state = cluster.brokers.find((broker) => broker.id === id)?.state;

  const isDown = state === "down" || state === "powered-off";
  if (isDown && verb === "resume") throw new Error(`node ${id} is not running; use \`restart ${id}\``);
  if (isDown && !["restart", "isolate", "heal"].includes(verb)) throw new Error(`node ${id} is not running`);

  switch (verb) {
    case "kill":
      await cluster.kill(id);
      return `killed ${id}`;
    case "shutdown":
      await cluster.shutdown(id);
      return `stopped ${id}`;
    case "power-cut":
      await cluster.powerCut(id);
      return `powered-off ${id}`;
    case "restart":
      if (state === "running") throw new Error(`node ${id} is already running`);
      if (state === "paused") throw new Error(`node ${id} is paused; use \`resume ${id}\``);
      await cluster.restart(id);
      return `ready ${id} ${cluster.addresses[id - 1]}`;
    case "pause":
      if (state !== "paused") await cluster.pause(id);
      return `paused ${id}`;
    case "resume":
      if (state === "paused") await cluster.resume(id);
      return `continued ${id}`;
    case "isolate":
      await cluster.isolate(id);
      return `isolated ${id}`;
    case "heal":
      await cluster.heal(id);
      return `healed ${id}`;
    default:
      throw new Error(`${verb} does not apply to a node`);
  }
}

const runningBrokers = ({ brokers }: WasmCluster): number[] =>
  brokers.filter(({ state }) => state === "running").map(({ id }) => id);

function checkPartition(cluster: WasmCluster, topic: string, partition: number): void {
  if (runningBrokers(cluster).length === 0)
    throw new Error(`cannot find the leader of ${topic}-${partition}: no broker is running`);

  if (!cluster.loop.engine.topicNames().includes(topic) || !partitionsOf(cluster.loop, topic)[partition])
    throw new Error(`topic ${JSON.stringify(topic)} does not exist, or has no partition ${partition}`);
}

async function leader(cluster: WasmCluster, topic: string, partition: number): Promise<string> {
  checkPartition(cluster, topic, partition);
  return `leader ${topic} ${partition} ${await cluster.leader(topic, partition)}`;
}

async function moveLeader(
  cluster: WasmCluster,
  { topic, partition, broker }: { topic: string; partition: number; broker: number },
): Promise<string> {
  checkPartition(cluster, topic, partition);

  const running = runningBrokers(cluster);
  if (!running.includes(broker)) {
    const why = `the running brokers are ${running.join(", ")}`;
    throw new Error(`cannot move the leader of ${topic}-${partition} to broker ${broker}: ${why}`);
  }

  await cluster.moveLeader(topic, partition, broker);
  return `leader ${topic} ${partition} ${broker}`;
}

function requireRecording(cluster: WasmCluster, command: string): void {
  if (!cluster.hasRecording) throw new Error(`${command} needs a broker started with --record`);
}
