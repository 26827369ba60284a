import { randomInt } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:net";

/** On loopback. It is below the ephemeral range, so that no client takes the port while its server is down. */
export async function freePort(): Promise<number> {
  const port = randomInt(28_000, 32_000);
  const server = createServer().listen(port, "127.0.0.1");
  try {
    await once(server, "listening");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EADDRINUSE") return freePort();
    throw error;
  }
  await once(server.close(), "close");
  return port;
}
