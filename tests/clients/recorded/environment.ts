// The programs were written for one Kafka node: they read its files in $ORACLE_HOME/b1 and restart it through $LAB_KAFKA.
// Here b1 links to each partition on whichever broker has it, and "node 1" is the broker with the program's topic.
import { once } from "node:events";
import { existsSync, mkdirSync, readdirSync, symlinkSync, watch, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { temporaryDirectory } from "../../support/processes.mjs";
import type { Target } from "../harness/target.ts";

/** Runs `action` with the environment variables that the programs expect. */
export async function withEnvironment<T>(target: Target, action: (env: Record<string, string>) => Promise<T>) {
  const home = temporaryDirectory("recorded");
  mkdirSync(join(home, "b1"));
  const pids = await Promise.all(Array.from({ length: target.nodes }, (_, index) => target.pid(index + 1)));
  let topicNode = 1;

  function linkPartitions(node: number, pid: number) {
    for (const name of readdirSync(target.logDirectory(node))) {
      if (!/-\d+$/.test(name) || existsSync(join(home, "b1", name))) continue;
      symlinkSync(join(target.logDirectory(node), name), join(home, "b1", name));
      if (name.startsWith("__")) continue;
      topicNode = node;
      writeFileSync(join(home, "b1.pid"), String(pid));
    }
  }

  const server = createServer((socket) =>
    socket.once("data", async (data) => {
      const command = String(data).trim();
      await target.control(command === "kill" || command === "start" ? command : "stop", topicNode);
      socket.end("done\n");
    }),
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  const watchers = pids.map((pid, index) =>
    watch(target.logDirectory(index + 1), () => linkPartitions(index + 1, pid)),
  );
  try {
    const port = String((server.address() as AddressInfo).port);
    return await action({
      ORACLE_HOME: home,
      LAB_KAFKA: join(import.meta.dirname, "node-control"),
      LAB_CONTROL_PORT: port,
    });
  } finally {
    for (const watcher of watchers) watcher.close();
    server.close();
  }
}
