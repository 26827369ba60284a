// The options of the commands that start a cluster, and its start.

import { BROKERS_MAX, type Cluster, startCluster } from "../cluster/cluster.js";
import { nodePlatform } from "../cluster/node-platform.js";
import type { ClusterOptions, TopicOptions } from "../cluster/types.js";
import { messageOf } from "../error-message.js";
import { UsageError, integer, pairs } from "./command.js";

export const CLUSTER_OPTIONS = {
  topic: { type: "string", multiple: true },
  set: { type: "string", multiple: true },
} as const;

export const BROKERS_HELP = `      --brokers <N>                         The number of brokers, up to ${BROKERS_MAX} [default: 1]`;

export const CLUSTER_HELP = `      --topic <NAME:PARTITIONS[:REPLICAS]>  Create this topic. Can be repeated
      --set <KEY=VALUE>                     Set a key of server.properties on every broker. Can be repeated`;

export function clusterOptions(values: { brokers?: string; topic?: string[]; set?: string[] }) {
  return {
    brokers: integer("--brokers", values.brokers ?? "1", 1, BROKERS_MAX),
    topics: (values.topic ?? []).map(topicOf),
    config: pairs("--set", values.set, "num.partitions=3"),
  };
}

interface Listening {
  /** The first broker's port. Default: free ports. */
  port?: number;
  /** Says how to choose another port. */
  advice?: string;
  live?: boolean;
}

export async function listeningCluster(
  options: ClusterOptions,
  { port = 0, advice = "", live = false }: Listening = {},
): Promise<Cluster> {
  const cluster = await startCluster(options, nodePlatform, { live }).catch((error: unknown) => {
    throw new UsageError(messageOf(error));
  });
  try {
    await cluster.listen({ port });
    return cluster;
  } catch (cause) {
    await cluster.close();
    throw new Error(`${messageOf(cause)}\n${advice}`.trim(), { cause });
  }
}

function topicOf(text: string): { name: string } & TopicOptions {
  const [, name, partitions, replicas] = /^([^:]+):([1-9]\d*)(?::([1-9]\d*))?$/.exec(text) ?? [];
  if (!name) throw new UsageError(`--topic ${text}: expected NAME:PARTITIONS[:REPLICAS], e.g. orders:3`);
  return { name, partitions: Number(partitions), ...(replicas && { replicationFactor: Number(replicas) }) };
}
