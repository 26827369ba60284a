// The package's entry point for Node.

import { readFile } from "node:fs/promises";
import { MessageChannel } from "node:worker_threads";

import { startCluster } from "./cluster.js";
import { systemTime } from "./real-time.js";
import { listen } from "./tcp.js";
import type { Cluster, ClusterOptions } from "./types.js";

export { KafkaError } from "./kafka-error.js";
export type * from "./types.js";

/** Starts a Kafka cluster in this process. Resolves when every broker serves and the topics exist. */
export function createCluster(options?: ClusterOptions): Promise<Cluster> {
  return startCluster(options, {
    loadWasm: async (init, url) => init({ module_or_path: await readFile(url) }),
    createChannel: () => new MessageChannel(),
    systemTime,
    listen,
  });
}
