// The options of the commands that start a cluster, and its start.

import { clientAddresses } from "../cluster/addresses.js";
import { BROKERS_MAX, type Cluster, startCluster } from "../cluster/cluster.js";
import { nodePlatform } from "../cluster/node-platform.js";
import type { ClusterOptions, ListenOptions, TopicOptions } from "../cluster/types.js";
import { loadEngine } from "../engine/node.js";
import { messageOf } from "../error-message.js";
import { UsageError, integer, pairs, portOf } from "./command.js";

export const CLUSTER_OPTIONS = {
  topic: { type: "string", multiple: true },
  set: { type: "string", multiple: true },
} as const;

export const BROKERS_HELP = `      --brokers <N>                         The number of brokers, up to ${BROKERS_MAX} [default: 1]`;

export const CLUSTER_HELP = `      --topic <NAME:PARTITIONS[:REPLICAS]>  Create this topic. Can be repeated
      --set <KEY=VALUE>                     Set a key of server.properties on every broker. Can be repeated`;

export const ADDRESS_OPTIONS = {
  bind: { type: "string" },
  advertise: { type: "string" },
} as const;

export const portHelp = (byDefault: number): string =>
  `      --port <PORT>                         The first broker's port; the others follow. 0 picks free ones [default: ${byDefault}]`;

export const ADDRESS_HELP = `      --bind <ADDRESS>                      Accept Kafka clients on this IP address, or on all with 0.0.0.0. There is no
                                            authentication [default: 127.0.0.1]
      --advertise <HOST[:PORT,…]>           The address that clients are told to use, with a proxy's first port or all its
                                            ports [default: the bound address]`;

export function clusterOptions(values: { brokers?: string; topic?: string[]; set?: string[] }) {
  return {
    brokers: integer("--brokers", values.brokers ?? "1", 1, BROKERS_MAX),
    topics: (values.topic ?? []).map(topicOf),
    config: pairs("--set", values.set, "num.partitions=3"),
  };
}

/** Without `port`, the brokers take free ports. `portOption` is its name in errors. */
export function listenOptions(
  { port = "0", bind, advertise }: { port?: string; bind?: string; advertise?: string },
  brokers: number,
  portOption = "--port",
): ListenOptions {
  const options = {
    port: portOf(port, brokers, portOption),
    ...(bind !== undefined && { bind }),
    ...(advertise !== undefined && { advertise }),
  };
  loadEngine();
  try {
    clientAddresses(options, brokers, { port: portOption, bind: "--bind", advertise: "--advertise" });
  } catch (error) {
    throw new UsageError(messageOf(error));
  }
  return options;
}

interface Listening extends ListenOptions {
  /** Says how to choose another port. */
  advice?: string;
  live?: boolean;
}

export async function listeningCluster(
  options: ClusterOptions,
  { advice = "", live = false, ...addresses }: Listening = {},
): Promise<Cluster> {
  const cluster = await startCluster(options, nodePlatform, { live }).catch((error: unknown) => {
    throw new UsageError(messageOf(error));
  });
  try {
    await cluster.listen(addresses);
    return cluster;
  } catch (cause) {
    await cluster.close();
    const isForeignAddress = (cause as NodeJS.ErrnoException).code === "EADDRNOTAVAIL";
    throw new Error(
      `${messageOf(cause)}\n${isForeignAddress ? "--bind must be an address of this machine." : advice}`.trim(),
      { cause },
    );
  }
}

function topicOf(text: string): { name: string } & TopicOptions {
  const [, name, partitions, replicas] = /^([^:]+):([1-9]\d*)(?::([1-9]\d*))?$/.exec(text) ?? [];
  if (!name) throw new UsageError(`--topic ${text}: expected NAME:PARTITIONS[:REPLICAS], e.g. orders:3`);
  return { name, partitions: Number(partitions), ...(replicas && { replicationFactor: Number(replicas) }) };
}
