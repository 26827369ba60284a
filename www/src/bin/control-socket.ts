// Lets the test helpers in testing/ use a cluster that they did not start, as under `steplog sweep`.
//
// STEPLOG_CONTROL is `PORT:TOKEN`. A helper connects to that port on 127.0.0.1, and sends one line: the token and the
// options that it would give to `steplog broker`, separated by tabs. From then on the connection is like that command's
// standard input and output: `ready HOST:PORT,…` or `error: …`, and then one line in response to each command.

import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { createInterface } from "node:readline";

import type { ClusterCommand } from "../../pkg/steplog.js";
import type { WasmCluster } from "../cluster/cluster.js";
import { KafkaError } from "../cluster/kafka-error.js";
import { LOOPBACK } from "../cluster/loopback.js";
import { errorResponse, execute, respond } from "./broker-commands.js";
import { brokerOptions } from "./broker.js";
import { isToken, newToken } from "./token.js";

/** Far above any line of options or command. */
const LINE_BYTES_MAX = 1 << 20;
const LINE_FEED = 10;

/** What the connections of all helpers share. */
interface Control {
  cluster: WasmCluster;
  token: string;
  /** Each helper's promise, which resolves once the helper has disconnected and its faults have been undone. */
  cleanups: Map<Socket, Promise<void>>;
  /** The ids of the request faults that helpers have injected, and have not cancelled themselves. */
  injected: Set<number>;
}

export interface ControlServer {
  env: Record<string, string>;
  /** How many helpers have connected so far. */
  helperCount(): number;
  /** The texts of the helpers' request faults that have neither happened nor been cancelled. */
  unusedFaults(): string[];
  close(): void;
}

/** Call `close` before closing the cluster. Any number of processes can connect, at once or in turn. */
export async function serveControl(cluster: WasmCluster): Promise<ControlServer> {
  const token = newToken();
  const cleanups: Control["cleanups"] = new Map();
  const injected = new Set<number>();
  let helperCount = 0;
  const server = createServer({ noDelay: true }, (socket) => {
    helperCount++;
    const cleanup = serveHelper({ cluster, token, cleanups, injected }, socket).finally(() => cleanups.delete(socket));
    cleanups.set(socket, cleanup);
  });

  await once(server.listen(0, LOOPBACK), "listening");
  // A failed accept affects only that helper.
  server.on("error", () => {});

  return {
    env: { STEPLOG_CONTROL: `${(server.address() as AddressInfo).port}:${token}` },
    helperCount: () => helperCount,
    unusedFaults() {
      const unused = cluster.loop.engine.faults().filter(({ id, hits }) => injected.has(id) && hits === 0);
      return unused.map(({ text }) => text);
    },
    close() {
      server.close();
      for (const socket of cleanups.keys()) socket.destroy();
    },
  };
}

/** Serves one helper until it disconnects, and then undoes the faults that it has caused. */
async function serveHelper(control: Control, socket: Socket): Promise<void> {
  const { cluster, injected } = control;
  const lines = linesOf(socket);

  const firstLine = await lines.next();
  if (!firstLine.done) {
    try {
      await handshake(control, socket, firstLine.value);
    } catch (error) {
      socket.write(`${errorResponse(error)}\n`);
      await lines.return(undefined);
      socket.destroySoon();
      return;
    }
  }

  const repairs: ClusterCommand[] = [];
  for await (const line of lines) {
    const { text, repair, cancelled } = await respond(cluster, line);
    if (repair) repairs.push(repair);
    if (repair?.name === "cancel") injected.add(repair.id);
    if (cancelled !== undefined) injected.delete(cancelled);
    socket.write(`${text}\n`);
  }

  socket.destroySoon();
  await runRepairs(cluster, repairs);
}

/** Checks the token in a helper's first line, prepares the cluster for its options, and responds with `ready`. */
async function handshake({ cluster, token, cleanups }: Control, socket: Socket, line: string): Promise<void> {
  const [givenToken = "", ...args] = line.split("\t");
  if (!isToken(givenToken, token)) throw new Error("STEPLOG_CONTROL is not from this sweep. Unset it.");

  // A test must not start with the faults of one that has ended, so wait for the cleanup of each disconnected helper.
  // If this helper has itself disconnected already, it would wait for its own cleanup for ever.
  if (socket.readable) {
    const disconnected = [...cleanups].filter(([other]) => !other.readable);
    await Promise.all(disconnected.map(([, cleanup]) => cleanup));
  }

  await prepare(cluster, args);
  socket.write(`ready ${cluster.addresses.join(",")}\n`);
}

/** Runs the commands that undo faults. If the test has undone a fault itself, its command fails, which is harmless. */
async function runRepairs(cluster: WasmCluster, repairs: ClusterCommand[]): Promise<void> {
  // An isolated broker cannot restart, so restarts come last.
  const isRestart = (repair: ClusterCommand): number => Number(repair.name === "on-node" && repair.verb === "restart");
  for (const repair of repairs.toSorted((one, other) => isRestart(one) - isRestart(other)))
    await execute(cluster, repair).catch(() => {});
}

/** The lines that a helper sends. The socket is destroyed if a line exceeds `LINE_BYTES_MAX`. */
async function* linesOf(socket: Socket): AsyncGenerator<string> {
  const lines = createInterface({ input: socket });
  let lineBytes = 0;
  socket.on("error", () => {}).on("close", () => lines.close());
  socket.on("data", (bytes: Buffer) => {
    lineBytes = bytes.includes(LINE_FEED) ? 0 : lineBytes + bytes.length;
    if (lineBytes > LINE_BYTES_MAX) socket.destroy();
  });
  try {
    yield* lines;
  } catch {
    // The connection of a killed process may be reset.
  }
}

/** Checks that the cluster has the brokers and settings that a test needs, and creates its missing topics. */
async function prepare(cluster: WasmCluster, args: string[]): Promise<void> {
  const { brokers, topics, config } = brokerOptions(args).cluster;

  const missing = [];
  if (brokers > cluster.brokers.length) missing.push(`--brokers ${brokers}`);
  for (const [key, value] of Object.entries(config)) {
    if (cluster.config[key] !== value) missing.push(`--set ${key}=${value}`);
  }
  if (missing.length > 0) throw new Error(`this test needs ${missing.join(" ")}. Add that to the sweep's options.`);

  for (const { name, ...topic } of topics) {
    if (cluster.loop.engine.topicNames().includes(name)) continue;
    await cluster.createTopic(name, topic).catch((error: unknown) => {
      // Another test has just created it.
      if (!(error instanceof KafkaError && error.name === "TopicExistsException")) throw error;
    });
  }
  await cluster.metadataPropagated();
}
