// The package's entry point for Node.

import { startCluster } from "./cluster.js";
import { nodePlatform } from "./node-platform.js";
import type { Cluster, ClusterOptions } from "./types.js";

export { KafkaError } from "./kafka-error.js";
export type * from "./types.js";

/** Starts a Kafka cluster in this process. Resolves when every broker serves and the topics exist. */
export function createCluster(options?: ClusterOptions): Promise<Cluster> {
  return startCluster(options, nodePlatform);
}
