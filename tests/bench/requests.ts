// The cost of one small Produce request, in the native broker and in the npm package, beside franz-go's kfake.
import { Program } from "../clients/harness/program.ts";
import { goProgram } from "../clients/installed.mjs";
import type { Row } from "./table.ts";
import { type Broker, type Options, Workload, mapPair, pick } from "./workload.ts";

const WINDOW_MS = 2000;
const LISTENERS = "listeners=PLAINTEXT://127.0.0.1:0";
const CREATE_CLUSTER = `
  const cluster = await (await import("steplog")).createCluster({ brokers: 1 });
  console.log((await cluster.listen()).join());`;

/** Each of the programs prints its address first. */
async function brokerOf(program: Program): Promise<Broker> {
  const line = await program.line(0);
  const [address] = /[\w.]+:\d+/.exec(line) ?? [];
  if (!address) throw new Error(`expected an address, but the broker printed: ${line}`);
  return { address, nodes: 1, pid: async () => program.pid };
}

export async function requestRows(options: Options): Promise<Row[]> {
  const kfake = goProgram("kfake");
  const subjects = [
    {
      name: "native broker",
      command: [options.binary, "broker", "--memory", "--set", LISTENERS],
      goal: { ratio: 0.5 },
    },
    { name: "createCluster", command: [process.execPath, "--input-type=module", "--eval", CREATE_CLUSTER] },
  ];
  const rows: Row[] = [];
  for (const { name, command, goal } of subjects)
    for (const producers of [1, 16]) {
      const programs = { ours: new Program(command), theirs: new Program([kfake]) };
      const workload = await Workload.start(await mapPair(programs, brokerOf), "requests", producers, options);
      // V8 optimizes the wasm during these windows.
      await workload.measure("produce", WINDOW_MS);
      const measured = await workload.measure("produce", WINDOW_MS);
      const what = `${name} beside kfake, ${producers} in flight`;
      rows.push(
        { what: `${what}: CPU per request`, ...pick(measured, "cpuMicros"), unit: "µs", ...goal },
        { what: `${what}: throughput`, ...pick(measured, "perSecond"), unit: "/s" },
      );
      await workload.stop();
      await mapPair(programs, (program) => program.stop());
    }
  return rows;
}
