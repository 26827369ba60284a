// The package's entry point for browsers.

import { loadEngine } from "../engine/browser.js";
import { startCluster } from "./cluster.js";
import type { Cluster, ClusterOptions } from "./types.js";

export { KafkaError } from "./kafka-error.js";
export type * from "./types.js";

/** Starts a Kafka cluster in this page or worker. Resolves when every broker serves and the topics exist. */
export function createCluster(options?: ClusterOptions): Promise<Cluster> {
  return startCluster(options, {
    loadEngine,
    createChannel: () => new MessageChannel(),
    systemTime: () => Date.now(),
    listen: () => Promise.reject(new Error("listen() needs Node: a browser cannot accept TCP connections")),
    saveReport: () => Promise.reject(new Error("saveReport() needs Node: a browser cannot write files")),
  });
}
