// `steplog broker`: `createCluster` and `listen`, until Ctrl-C.

import { type TopicOptions, createCluster } from "../cluster/node.js";
import { messageOf } from "../error-message.js";
import { type Command, UsageError, integer, needsNative, pairs, parse, portOf } from "./command.js";
import { interrupted } from "./interrupted.js";

const BROKERS_MAX = 16;
const UNIT_BYTES: Record<string, bigint> = { K: 1n << 10n, M: 1n << 20n, G: 1n << 30n };

export const broker: Command = {
  help: `Run Kafka brokers on 127.0.0.1, with their data in memory

Usage: steplog broker [OPTIONS]

Options:
      --brokers <N>                         The number of brokers, up to ${BROKERS_MAX} [default: 1]
      --port <PORT>                         The first broker's port; the others follow. 0 picks free ones [default: 9092]
      --topic <NAME:PARTITIONS[:REPLICAS]>  Create this topic. Can be repeated
      --set <KEY=VALUE>                     Set a key of server.properties on every broker. Can be repeated
      --memory                              Has no effect; accepted as by the native command
      --memory-limit <SIZE>                 Reject records once a broker holds this much, e.g. 200M [default: 1G]

It prints \`ready HOST:PORT,…\`, the value for bootstrap.servers. Ctrl-C stops it and discards all data.`,

  async execute(args) {
    const { values, positionals } = parse(args, {
      options: {
        brokers: { type: "string" },
        port: { type: "string" },
        topic: { type: "string", multiple: true },
        set: { type: "string", multiple: true },
        memory: { type: "boolean" },
        "memory-limit": { type: "string" },
      },
      native: ["override", "from-env", "feature", "cluster-id", "log-level", "log-format", "parent"],
      positionals: 1,
    });
    if (positionals[0] !== undefined) throw needsNative(`Reading the properties file \`${positionals[0]}\``);
    const brokers = integer("--brokers", values.brokers ?? "1", 1, BROKERS_MAX);
    const port = portOf(values.port ?? "9092", brokers);
    const topics = (values.topic ?? []).map(topicOf);
    const config = pairs("--set", values.set, "num.partitions=3");
    if (values["memory-limit"] !== undefined) config["steplog.memory.max.bytes"] = bytesOf(values["memory-limit"]);

    const cluster = await createCluster({ brokers, topics, config }).catch((error: unknown) => {
      throw new UsageError(messageOf(error));
    });
    try {
      const addresses = await cluster.listen(port === 0 ? {} : { port }).catch((error: unknown) => {
        throw new Error(`${messageOf(error)}\nChoose another port with --port, or free ones with --port 0.`);
      });
      const stopped = interrupted();
      console.error("Data is kept in memory and is lost on exit. Ctrl-C stops the cluster.");
      console.log(`ready ${addresses.join(",")}`);
      await stopped;
      return 0;
    } finally {
      await cluster.close();
    }
  },
};

function bytesOf(size: string): string {
  const [, number, unit = ""] = /^(\d+) *(?:([KMG])(?:I?B)?|B)?$/.exec(size.toUpperCase()) ?? [];
  if (!number)
    throw new UsageError(`--memory-limit ${size}: expected a whole number of bytes, or of K, M or G, e.g. 512M`);
  return String(BigInt(number) * (UNIT_BYTES[unit] ?? 1n));
}

function topicOf(text: string): { name: string } & TopicOptions {
  const [, name, partitions, replicas] = /^([^:]+):([1-9]\d*)(?::([1-9]\d*))?$/.exec(text) ?? [];
  if (!name) throw new UsageError(`--topic ${text}: expected NAME:PARTITIONS[:REPLICAS], e.g. orders:3`);
  return { name, partitions: Number(partitions), ...(replicas && { replicationFactor: Number(replicas) }) };
}
