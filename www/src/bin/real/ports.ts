// A loopback port for each address of the simulated network. Nothing that a chapter names is resolved or connected to.

import { once } from "node:events";
import { type AddressInfo, type Socket, connect, createServer } from "node:net";

export const LOOPBACK = "127.0.0.1";

export class Ports {
  readonly #ports = new Map<string, number>();
  readonly #holders: Socket[] = [];

  /**
   * Picks a free port for `address`, and keeps a connection to that port open after closing the listener.
   * The connection keeps the system from giving the port to anyone else, and still lets a node listen on it.
   */
  async reserve(address: string): Promise<void> {
    const server = createServer((socket) => this.#hold(socket)).listen(0, LOOPBACK);
    await once(server, "listening");
    const { port } = server.address() as AddressInfo;

    try {
      await Promise.all([once(server, "connection"), once(this.#hold(connect(port, LOOPBACK)), "connect")]);
    } finally {
      server.close();
    }
    this.#ports.set(address, port);
  }

  #hold(socket: Socket): Socket {
    this.#holders.push(socket);
    return socket.on("error", () => socket.destroy());
  }

  of(address: string): number {
    const port = this.#ports.get(address);
    if (port === undefined) throw new Error(`no port is reserved for ${address}`);
    return port;
  }

  /** The arguments with which a node reaches the others. */
  get routes(): string[] {
    return [...this.#ports].map(([address, port]) => `--route=${address}=${LOOPBACK}:${port}`);
  }

  release(): void {
    for (const socket of this.#holders) socket.destroy();
  }
}
