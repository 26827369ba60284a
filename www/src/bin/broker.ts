// `steplog broker`: starts a simulated cluster that real clients can connect to, and serves it until Ctrl-C.

import { isFixedKey } from "../../pkg/steplog.js";
import { COMMANDS_HELP, serveCommands } from "./broker-commands.js";
import { clusterOptions, listenOptions, listeningCluster } from "./cluster-options.js";
import { type Command, UsageError, NeedsNative } from "./command.js";
import { requireKind } from "./file-kind.js";
import { interrupted } from "./interrupted.js";
import { nativeBinary } from "./native.js";
import { entriesOf, parse } from "./options.js";

const UNIT_BYTES: Record<string, bigint> = { K: 1n << 10n, M: 1n << 20n, G: 1n << 30n };

/** The options that the native broker does not have. */
const NPM_OPTIONS = entriesOf("broker", "options")
  .filter(({ only }) => only === "npm")
  .map(({ name }) => `--${name}`);

export const broker: Command = {
  notes: `It prints \`ready HOST:PORT,…\`, the value for bootstrap.servers. Ctrl-C stops it and discards all data.

Each command on standard input gets one line in response:
${COMMANDS_HELP.map((line) => `  ${line}`).join("\n")}`,

  nativeNotes: `The native binary also runs the command if --set has a key for a node's directories, listeners, id or roles, such as
log.dirs. It starts one node, which reads no commands, and keeps its data on disk unless you add --memory.
It does not take ${NPM_OPTIONS.join(", ")}.`,

  async execute(args) {
    const options = simulatedOptions(args);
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

/** Returns the options of a simulated cluster, or throws `NeedsNative` if the arguments describe a native broker. */
function simulatedOptions(args: string[]): ReturnType<typeof brokerOptions> {
  try {
    const options = brokerOptions(args);
    const nativeKey = Object.keys(options.cluster.config).find((key) => isFixedKey(key));
    if (nativeKey !== undefined) throw new NeedsNative(`--set ${nativeKey}`);
    return options;
  } catch (error) {
    if (error instanceof NeedsNative) refuseNpmOptions(args, error);
    throw error;
  }
}

function refuseNpmOptions(args: string[], { what }: NeedsNative): void {
  const option = NPM_OPTIONS.find((name) => args.some((arg) => arg.split("=")[0] === name));
  if (option === undefined) return;

  throw new UsageError(
    `${what} needs the native broker, which has no ${option}. It takes its address from ` +
      "--set listeners=PLAINTEXT://HOST:PORT, and `steplog cluster N` starts several.",
  );
}

export function brokerOptions(args: string[]) {
  const { values } = parse("broker", args, (file) => {
    // The native binary also looks at the file's content.
    if (!nativeBinary()) requireKind(file, "properties");
    return new NeedsNative(`Reading the properties file \`${file}\``);
  });
  const { brokers, topics, config } = clusterOptions(values);
  if (values["memory-limit"] !== undefined) config["steplog.memory.max.bytes"] = bytesOf(values["memory-limit"]);

  return {
    cluster: { brokers, topics, config, record: values.record ?? false },
    addresses: listenOptions(values, brokers),
    untilEof: values["until-eof"] ?? false,
  };
}

/** Converts a size such as `512M`, `1GiB` or `1000` to a number of bytes. */
function bytesOf(size: string): string {
  const [, number, unit = ""] = /^(\d+) *(?:([KMG])(?:I?B)?|B)?$/.exec(size.toUpperCase()) ?? [];
  const bytes = BigInt(number ?? 0) * (UNIT_BYTES[unit] ?? 1n);
  if (!number || bytes >= 2n ** 63n)
    throw new UsageError(`--memory-limit ${size}: expected a whole number of bytes, or of K, M or G, e.g. 512M`);
  return String(bytes);
}
