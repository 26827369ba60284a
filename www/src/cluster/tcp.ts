// Serves the brokers over TCP. Each socket is mirrored by a connection of the engine's gateway, which passes its bytes
// to and from a simulated broker. The engine knows a socket only by a number, which is called its id here.
//
// Both directions have backpressure. A socket is paused while too many of its bytes wait for the broker. The engine's
// connection is paused (`setResponseFlow`) while the socket's write buffer is full.

import { once } from "node:events";
import { readFileSync } from "node:fs";
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import { PassThrough } from "node:stream";

import type { ClientAddresses, ClusterEvent, EmbeddedCluster } from "../../pkg/steplog.js";
import { clientAddresses } from "./addresses.js";
import { INT32_MAX } from "./arguments.js";
import type { Listeners } from "./cluster.js";
import type { EventLoop } from "./event-loop.js";
import { type Ipv6Listener, LOOPBACK, listenOnIpv6Too } from "./loopback.js";
import { realTime } from "./real-time.js";
import type { ListenOptions } from "./types.js";
import { warn } from "./warnings.js";

/** A socket is not read while more than this many of its bytes wait for the broker, which may be paused. */
const BACKLOG_BYTES_MAX = 1 << 20;
/** The open files that are left for uses other than sockets. */
const RESERVED_FILES = 32;

interface Port {
  /** The port's number. If the system is to choose it, this is 0 until the first bind. A restarted broker keeps it. */
  number: number;
  /** The listening server. It is absent while the broker refuses connections. */
  server?: Server | undefined;
  /** Resolves when the port accepts connections again after a restart of its broker. */
  bound?: Promise<void>;
  /** The listener for the same port on IPv6's loopback address, if there is one. */
  ipv6?: Ipv6Listener;
}

interface Connection {
  socket: Socket;
  /** The bytes that have been read from the socket. */
  received: number;
  /** How many of those bytes the engine has passed on to the broker. */
  forwarded: number;
}

/** Whether so many of a socket's bytes wait for the broker that the socket must not be read. */
const isBacklogFull = ({ received, forwarded }: Connection): boolean => received - forwarded > BACKLOG_BYTES_MAX;

/** Tells the engine whether to pass on the responses for a socket. */
function setResponseFlow(engine: EmbeddedCluster, id: number, flow: "paused" | "resumed"): void {
  engine.pauseSocket(id, flow === "paused");
}

export async function listen(loop: EventLoop, options: ListenOptions): Promise<Listeners> {
  const addresses = clientAddresses(options, loop.engine.brokers().length);
  if (!(await streamsWork(loop))) {
    throw new Error(
      "listen() cannot work while process.nextTick is faked, because Node's sockets need it. " +
        'Leave it out: useFakeTimers({ toNotFake: ["nextTick"] })',
    );
  }

  const listeners = new TcpListeners(loop, addresses);
  try {
    await listeners.start();
  } catch (error) {
    listeners.close();
    throw error;
  }
  return listeners;
}

/**
 * Whether Node's streams work. They do not under sinon's fake timers, which replace the `process.nextTick` that streams
 * call. Jest replaces only a copy of it, which is harmless.
 */
function streamsWork(loop: EventLoop): Promise<boolean> {
  return new Promise((resolve) => {
    new PassThrough().once("close", () => resolve(true)).destroy();
    loop.inNextTask(() => resolve(false));
  });
}

/** The limit of sockets: half of the process's open files, as for a native broker. Only Linux reports that number. */
function socketsMax(): number {
  try {
    const openFiles = /^Max open files +(\d+)/m.exec(readFileSync("/proc/self/limits", "utf8"))?.[1];
    return openFiles ? (Number(openFiles) - RESERVED_FILES) / 2 : INT32_MAX;
  } catch {
    return INT32_MAX;
  }
}

function closePort(port: Port): void {
  port.server?.close();
  port.ipv6?.close();
  port.server = undefined;
}

class TcpListeners implements Listeners {
  addresses: string[] = [];
  readonly #loop: EventLoop;
  /** Where the brokers listen, and which addresses they advertise to clients. */
  readonly #clients: ClientAddresses;
  /** Each broker's port, by broker id. */
  readonly #ports = new Map<number, Port>();
  /** The open connections, by their sockets' ids. */
  readonly #connections = new Map<number, Connection>();
  #nextConnection = 0;
  /** True from the end of `start` until `close`. A socket that is accepted at any other time is destroyed. */
  #isServing = false;

  constructor(loop: EventLoop, clients: ClientAddresses) {
    this.#loop = loop;
    this.#clients = clients;
  }

  async start(): Promise<void> {
    const { firstPort } = this.#clients;
    for (const { id } of this.#loop.engine.brokers()) {
      // Port 0 lets the system choose a free port.
      const port = { number: firstPort ? firstPort + id - 1 : 0 };
      this.#ports.set(id, port);
      await this.#bind(id, port);
    }

    const ports = Uint16Array.from(this.#ports.values(), ({ number }) => number);
    this.addresses = this.#loop.engine.advertise(this.#clients, ports);
    this.#loop.engine.limitSockets(socketsMax());

    this.#loop.onEvent((event) => this.#handle(event));
    this.#loop.onClose = (failure) => {
      if (failure) warn(`The brokers have stopped: ${failure.message}`);
      this.close();
    };

    this.#loop.followRealTime(realTime);
    this.#isServing = true;
    this.#followBrokers();
  }

  async whenBound(broker: number): Promise<void> {
    await this.#ports.get(broker)?.bound;
  }

  close(): void {
    this.#isServing = false;
    this.#ports.forEach(closePort);
    for (const { socket } of this.#connections.values()) socket.destroy();
    this.#connections.clear();
  }

  async #bind(broker: number, port: Port): Promise<void> {
    const { boundHost } = this.#clients;
    const server = createServer({ noDelay: true }, (socket) => this.#accept(broker, socket));
    port.server = server;

    // Node emits only "close" for a server that is closed before it listens.
    const closed = new Promise((resolve) => server.once("close", resolve));
    try {
      await Promise.race([once(server.listen(port.number, boundHost), "listening"), closed]);
    } catch (cause) {
      port.server = undefined;
      const { message, code } = cause as NodeJS.ErrnoException;
      throw Object.assign(new Error(`broker ${broker} cannot listen: ${message}`, { cause }), { code });
    }

    // A failed accept, for example without free file descriptors, affects only that client.
    server.on("error", () => {});
    const wasClosedMeanwhile = !server.listening;
    if (wasClosedMeanwhile) return;
    if (port.number === 0) port.number = (server.address() as AddressInfo).port;

    // A port that serves IPv4's loopback also gets IPv6's, because `localhost` may resolve to either.
    if (![LOOPBACK, "0.0.0.0"].includes(boundHost)) return;
    port.ipv6 = listenOnIpv6Too(server);
    await port.ipv6.settled;
  }

  /**
   * Opens and closes ports as brokers start and exit. The port of a powered-off broker stays open, because a machine
   * without power does not refuse connections; they hang.
   */
  #followBrokers(): void {
    for (const { id, state } of this.#loop.engine.brokers()) {
      const port = this.#ports.get(id) as Port;
      if (state === "down" || state === "starting") {
        closePort(port);
      } else if (!port.server) {
        port.bound = this.#bind(id, port);
        // This prevents an unhandled rejection. `Cluster.restart` gets the error through `whenBound`, and reports it.
        port.bound.catch(() => {});
      }
    }
  }

  #accept(broker: number, socket: Socket): void {
    // "close" follows every error.
    socket.on("error", () => {});
    if (!this.#isServing) {
      socket.destroy();
      return;
    }

    const id = this.#nextConnection++;
    const connection = { socket, received: 0, forwarded: 0 };
    this.#connections.set(id, connection);

    const disconnect = () => {
      this.#inputIfOpen(id, (engine) => engine.closeSocket(id));
      this.#connections.delete(id);
      socket.destroySoon();
    };

    this.#inputIfOpen(id, (engine) => engine.openSocket(id, broker));
    socket.on("data", (bytes: Buffer) => {
      this.#inputIfOpen(id, (engine) => engine.writeSocket(id, bytes));
      connection.received += bytes.length;
      if (isBacklogFull(connection)) socket.pause();
    });
    socket.on("drain", () => this.#inputIfOpen(id, (engine) => setResponseFlow(engine, id, "resumed")));
    socket.on("end", disconnect).on("close", disconnect);
  }

  /** Gives the engine work for a connection, unless that has been closed. */
  #inputIfOpen(id: number, give: (engine: EmbeddedCluster) => void): void {
    try {
      if (this.#connections.has(id)) this.#loop.input(give);
    } catch (error) {
      // If the engine has failed, the loop is closed, and `onClose` has already reported that.
      if (!this.#loop.isClosed) throw error;
    }
  }

  #handle(event: ClusterEvent): void {
    if (event.type === "brokersChanged") return this.#followBrokers();
    if (!("socket" in event)) return;

    const id = event.socket;
    const connection = this.#connections.get(id);
    if (!connection) return;

    const { socket } = connection;
    if (event.type === "data") {
      const hasRoom = socket.write(event.bytes);
      if (!hasRoom) this.#loop.input((engine) => setResponseFlow(engine, id, "paused"));
    } else if (event.type === "forwarded") {
      connection.forwarded = event.total;
      if (!isBacklogFull(connection)) socket.resume();
    } else {
      // The broker's side has closed the connection.
      this.#connections.delete(id);
      if (event.reset) socket.resetAndDestroy();
      else socket.destroySoon();
    }
  }
}
