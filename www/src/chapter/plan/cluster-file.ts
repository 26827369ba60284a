// The experiment file of a cluster for blocks without a lab.

import type { Engine } from "../../engine/index.js";

/** Keep this name: a run's random numbers may depend on it, and the marked output of chapters shows such numbers. */
const CLUSTER_NAME = "playground-single";

export const FIRST_PORT = 9092;
/** Any address reaches the cluster. This is the one that a reader's own Kafka has. */
export const ADDRESS = `localhost:${FIRST_PORT}`;

export const CONTROLLERS_MAX = 3;
const INTERNAL_PARTITIONS = [
  "offsets.topic.num.partitions",
  "transaction.state.log.num.partitions",
  "share.coordinator.state.topic.num.partitions",
];

/** Kafka waits this long before a new group's first rebalance. An experiment does not, unless it sets the key. */
export const REBALANCE_DELAY = { key: "group.initial.rebalance.delay.ms", defaultMs: 3000 };

/** The experiment file of a cluster with these brokers and no topics. */
export function clusterFile(brokers: number[]): string {
  const nodes = brokers.map((id, index) => `{ id = ${id}${index < CONTROLLERS_MAX ? "" : ', roles = ["broker"]'} }`);
  const config = INTERNAL_PARTITIONS.map((key) => `"${key}" = 3`);
  config.push(`"${REBALANCE_DELAY.key}" = ${REBALANCE_DELAY.defaultMs}`);
  return `[cluster]\nnode = [${nodes.join(", ")}]\nconfig = { ${config.join(", ")} }\n`;
}

export const emptyCluster = (engine: Engine, brokers: number[]): Uint8Array =>
  engine.compile(CLUSTER_NAME, CLUSTER_NAME, clusterFile(brokers));
