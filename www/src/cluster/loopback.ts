// A client may resolve `localhost` to 127.0.0.1 or to ::1, so every server of ours accepts both.

import { type AddressInfo, createServer, type Server } from "node:net";

import { warn } from "./warnings.js";

export const LOOPBACK = "127.0.0.1";

export interface Ipv6Listener {
  /** Resolves when the listener is bound, or has failed to bind. */
  settled: Promise<unknown>;
  close(): void;
}

/** Also listens on ::1, if the machine has IPv6, and passes those connections to `server`, which has the same port. */
export function listenOnIpv6Too(server: Server): Ipv6Listener {
  const { port } = server.address() as AddressInfo;
  const ipv6 = createServer({ noDelay: true }, (socket) => server.emit("connection", socket));
  ipv6.on("error", ({ code }: NodeJS.ErrnoException) => {
    if (code === "EADDRINUSE")
      warn(
        `Another process listens on [::1]:${port}, and clients of localhost may reach it instead. Stop it, or choose another port.`,
      );
  });

  const settled = new Promise((resolve) =>
    ipv6.once("listening", resolve).once("error", resolve).once("close", resolve),
  );
  ipv6.listen(port, "::1");
  return { settled, close: () => ipv6.close() };
}
