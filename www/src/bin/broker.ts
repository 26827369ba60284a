// `steplog broker`: `createCluster` and `listen`, until Ctrl-C.

import { COMMANDS_HELP, serveCommands } from "./broker-commands.js";
import {
  ADDRESS_HELP,
  ADDRESS_OPTIONS,
  BROKERS_HELP,
  CLUSTER_HELP,
  CLUSTER_OPTIONS,
  clusterOptions,
  listenOptions,
  listeningCluster,
  portHelp,
} from "./cluster-options.js";
import { type Command, UsageError, needsNative, parse } from "./command.js";
import { interrupted } from "./interrupted.js";

const PORT = 9092;
const UNIT_BYTES: Record<string, bigint> = { K: 1n << 10n, M: 1n << 20n, G: 1n << 30n };

export const broker: Command = {
  usage: `Usage: steplog broker [OPTIONS]

Options:
${BROKERS_HELP}
${portHelp(PORT)}
${ADDRESS_HELP}
${CLUSTER_HELP}
      --record                              Record the run, for the commands findings and save-report
      --memory                              Has no effect; accepted as by the native command
      --memory-limit <SIZE>                 Reject records once a broker holds this much, e.g. 200M [default: 1G]
      --until-eof                           Stop when standard input ends, as it does when the program that writes to it dies

It prints \`ready HOST:PORT,…\`, the value for bootstrap.servers. Ctrl-C stops it and discards all data.

Each command on standard input gets one line in response:
${COMMANDS_HELP.map((line) => `  ${line}`).join("\n")}`,

  async execute(args) {
    const options = brokerOptions(args);
    const advice = "Choose another port with --port, or free ones with --port 0.";
    const cluster = await listeningCluster(options.cluster, { ...options.addresses, advice });
    const stopped = interrupted();
    if (!options.untilEof)
      console.error("Data is kept in memory and is lost on exit. Ctrl-C stops the cluster. Type `help` for commands.");
    console.log(`ready ${cluster.addresses.join(",")}`);
    const input = new AbortController();
    const inputEnded = serveCommands(cluster, input.signal);
    await (options.untilEof ? Promise.race([stopped, inputEnded]) : stopped);
    input.abort();
    await cluster.close();
    return 0;
  },
};

export function brokerOptions(args: string[]) {
  const { values, positionals } = parse(args, {
    options: {
      brokers: { type: "string" },
      port: { type: "string", default: String(PORT) },
      ...ADDRESS_OPTIONS,
      ...CLUSTER_OPTIONS,
      record: { type: "boolean" },
      memory: { type: "boolean" },
      "memory-limit": { type: "string" },
      "until-eof": { type: "boolean" },
    },
    native: ["override", "from-env", "feature", "cluster-id", "log-level", "log-format", "parent"],
    positionals: 1,
  });
  if (positionals[0] !== undefined) throw needsNative(`Reading the properties file \`${positionals[0]}\``);
  const { brokers, topics, config } = clusterOptions(values);
  if (values["memory-limit"] !== undefined) config["steplog.memory.max.bytes"] = bytesOf(values["memory-limit"]);
  return {
    cluster: { brokers, topics, config, record: values.record ?? false },
    addresses: listenOptions(values, brokers),
    untilEof: values["until-eof"] ?? false,
  };
}

function bytesOf(size: string): string {
  const [, number, unit = ""] = /^(\d+) *(?:([KMG])(?:I?B)?|B)?$/.exec(size.toUpperCase()) ?? [];
  const bytes = BigInt(number ?? 0) * (UNIT_BYTES[unit] ?? 1n);
  if (!number || bytes >= 2n ** 63n)
    throw new UsageError(`--memory-limit ${size}: expected a whole number of bytes, or of K, M or G, e.g. 512M`);
  return String(bytes);
}
