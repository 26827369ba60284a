// The package's entry point for browsers.

import { startCluster } from "./cluster.js";
import type { Cluster, ClusterOptions } from "./types.js";

export { KafkaError } from "./kafka-error.js";
export type * from "./types.js";

/** Starts a Kafka cluster in this page or worker. Resolves when every broker serves and the topics exist. */
export function createCluster(options?: ClusterOptions): Promise<Cluster> {
  return startCluster(options, {
    readWasm: (url) => fetch(url).catch((cause: unknown) => Promise.reject(unreadable(url, cause))),
    createChannel: () => new MessageChannel(),
    systemTime: () => Date.now(),
    listen: () => Promise.reject(new Error("listen() needs Node: a browser cannot accept TCP connections")),
  });
}

function unreadable(url: URL, cause: unknown): Error {
  const hint =
    url.protocol === "file:"
      ? '. This is the build for browsers: serve the page over HTTP, or in a test runner remove the export condition "browser"'
      : "";
  return new Error(`cannot fetch ${url.href}${hint}`, { cause });
}
