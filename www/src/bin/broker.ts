// `steplog broker`: `createCluster` and `listen`, until Ctrl-C.

import { COMMANDS_HELP, serveCommands } from "./broker-commands.js";
import { BROKERS_HELP, CLUSTER_HELP, CLUSTER_OPTIONS, clusterOptions, listeningCluster } from "./cluster-options.js";
import { type Command, UsageError, needsNative, parse, portOf } from "./command.js";
import { interrupted } from "./interrupted.js";

const UNIT_BYTES: Record<string, bigint> = { K: 1n << 10n, M: 1n << 20n, G: 1n << 30n };

export const broker: Command = {
  usage: `Usage: steplog broker [OPTIONS]

Options:
${BROKERS_HELP}
      --port <PORT>                         The first broker's port; the others follow. 0 picks free ones [default: 9092]
${CLUSTER_HELP}
      --record                              Record the run, for the commands findings and save-report
      --memory                              Has no effect; accepted as by the native command
      --memory-limit <SIZE>                 Reject records once a broker holds this much, e.g. 200M [default: 1G]

It prints \`ready HOST:PORT,…\`, the value for bootstrap.servers. Ctrl-C stops it and discards all data.

Each command on standard input gets one line in response:
${COMMANDS_HELP.map((line) => `  ${line}`).join("\n")}`,

  async execute(args) {
    const { values, positionals } = parse(args, {
      options: {
        brokers: { type: "string" },
        port: { type: "string" },
        ...CLUSTER_OPTIONS,
        record: { type: "boolean" },
        memory: { type: "boolean" },
        "memory-limit": { type: "string" },
      },
      native: ["override", "from-env", "feature", "cluster-id", "log-level", "log-format", "parent"],
      positionals: 1,
    });
    if (positionals[0] !== undefined) throw needsNative(`Reading the properties file \`${positionals[0]}\``);
    const { brokers, topics, config } = clusterOptions(values);
    const port = portOf(values.port ?? "9092", brokers);
    if (values["memory-limit"] !== undefined) config["steplog.memory.max.bytes"] = bytesOf(values["memory-limit"]);

    const advice = "Choose another port with --port, or free ones with --port 0.";
    const cluster = await listeningCluster(
      { brokers, topics, config, record: values.record ?? false },
      { port, advice },
    );
    const stopped = interrupted();
    console.error("Data is kept in memory and is lost on exit. Ctrl-C stops the cluster. Type `help` for commands.");
    console.log(`ready ${cluster.addresses.join(",")}`);
    const input = new AbortController();
    void serveCommands(cluster, input.signal);
    await stopped;
    input.abort();
    await cluster.close();
    return 0;
  },
};

function bytesOf(size: string): string {
  const [, number, unit = ""] = /^(\d+) *(?:([KMG])(?:I?B)?|B)?$/.exec(size.toUpperCase()) ?? [];
  const bytes = BigInt(number ?? 0) * (UNIT_BYTES[unit] ?? 1n);
  if (!number || bytes >= 2n ** 63n)
    throw new UsageError(`--memory-limit ${size}: expected a whole number of bytes, or of K, M or G, e.g. 512M`);
  return String(bytes);
}
