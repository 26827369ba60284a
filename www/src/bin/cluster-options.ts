// Parses the options that `broker`, `lab` and `sweep` share, such as `--brokers` and `--topic`, and starts the cluster.

import { clientAddresses } from "../cluster/addresses.js";
import { BROKERS_MAX, type WasmCluster, startCluster } from "../cluster/cluster.js";
import { nodePlatform } from "../cluster/node-platform.js";
import type { ClusterOptions, ListenOptions, TopicOptions } from "../cluster/types.js";
import { loadEngine } from "../engine/node.js";
import { messageOf } from "../messages/error-message.js";
import { UsageError, integer, pairs, portOf } from "./command.js";

export function clusterOptions(values: { brokers?: string; topic?: string[]; set?: string[] }) {
  return {
    brokers: integer("--brokers", values.brokers ?? "1", 1, BROKERS_MAX),
    topics: (values.topic ?? []).map(topicOf),
    config: Object.fromEntries(pairs("--set", values.set, "num.partitions=3")),
  };
}

/** `portOption` is the name of the port's option, for errors. */
export function listenOptions(
  { port, bind, advertise }: { port: string; bind?: string; advertise?: string },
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
  /** A sentence that says how to choose another port. It is added to the error if listening fails. */
  advice?: string;
  live?: boolean;
}

export async function listeningCluster(
  options: ClusterOptions,
  { advice = "", live = false, ...addresses }: Listening = {},
): Promise<WasmCluster> {
  const cluster = await startCluster(options, nodePlatform, { live }).catch((error: unknown) => {
    throw new UsageError(messageOf(error));
  });

  try {
    await cluster.listen(addresses);
    return cluster;
  } catch (cause) {
    await cluster.close();
    const isForeignAddress = (cause as NodeJS.ErrnoException).code === "EADDRNOTAVAIL";
    const hint = isForeignAddress ? "--bind must be an address of this machine." : advice;
    throw new Error(`${messageOf(cause)}\n${hint}`.trim(), { cause });
  }
}

function topicOf(text: string): { name: string } & TopicOptions {
  const [, name, partitions, replicas] = /^([^:]+):([1-9]\d*)(?::([1-9]\d*))?$/.exec(text) ?? [];
  if (!name) throw new UsageError(`--topic ${text}: expected NAME:PARTITIONS[:REPLICAS], e.g. orders:3`);
  return { name, partitions: Number(partitions), ...(replicas && { replicationFactor: Number(replicas) }) };
}
