// The brokers under test. Apache Kafka has the same interface, so every check can be verified against it.
import { join } from "node:path";
import {
  oracleHome,
  startCluster,
  startKafkaCluster,
  startSteplog,
  temporaryDirectory,
} from "../../support/processes.mjs";
import { freePort } from "../../support/free-port.ts";
import { eventually, run } from "./program.ts";

// Every broker and temporary directory registers its own cleanup on exit.
process.setMaxListeners(0);

export type Settings = Record<string, string | number>;

export interface Target {
  address: string;
  nodes: number;
  /** The replicas of a new topic, with the leader first. Without it the controller chooses. */
  replicas?: number[];
  /** `kill` is SIGKILL, `stop` is SIGTERM. */
  control(action: "kill" | "stop" | "start", node: number): Promise<unknown>;
  pid(node: number): Promise<number>;
  logDirectory(node: number): string;
  close(): Promise<unknown>;
}

interface Cluster {
  address: string;
  ask(command: string): Promise<unknown>;
  pids(): Promise<Map<number, number>>;
  stop(): Promise<unknown>;
}

export const KAFKA_PORT = Number(process.env.ORACLE_PORT ?? 21092);

function fromCluster(cluster: Cluster, nodes: number, logDirectory: Target["logDirectory"]): Target {
  return {
    address: cluster.address,
    nodes,
    control: (action, node) => cluster.ask(`${action} ${node}`),
    pid: async (node) => Number((await cluster.pids()).get(node)),
    logDirectory,
    close: () => cluster.stop(),
  };
}

export async function steplogBroker(binary: string, settings: Settings = {}): Promise<Target> {
  const directory = join(temporaryDirectory("clients"), "log");
  const listeners = `PLAINTEXT://127.0.0.1:${await freePort()}`;
  const start = () => startSteplog({ binary, directory, settings: { listeners, ...settings } });
  let broker = await start();
  return {
    address: broker.address,
    nodes: 1,
    async control(action) {
      if (action === "start") broker = await start();
      else await broker.stop(action === "kill" ? "SIGKILL" : "SIGTERM");
    },
    pid: async () => broker.pid,
    logDirectory: () => directory,
    close: () => broker.stop(),
  };
}

export async function steplogCluster(binary: string, settings: Settings = {}) {
  const directory = join(temporaryDirectory("clients"), "cluster");
  return fromCluster(await startCluster({ binary, directory, settings }), 3, (node) => join(directory, `node-${node}`));
}

export async function kafka(nodes: number, settings: Settings = {}) {
  const cluster = startKafkaCluster({ port: KAFKA_PORT, nodes, settings });
  return fromCluster(cluster, nodes, (node) => join(oracleHome(), String(KAFKA_PORT), `b${node}`));
}

/** Kills a node. In a cluster it stays down until `action` is done; a single broker is restarted first. */
export async function withNodeKilled(target: Target, node: number, action: () => Promise<unknown>) {
  await target.control("kill", node);
  if (target.nodes === 1) {
    await target.control("start", node);
    // Apache Kafka opens its port long before it serves requests.
    await eventually(() => run(["kcat", "-b", target.address, "-L"]));
  }
  await action();
  if (target.nodes > 1) await target.control("start", node);
}
