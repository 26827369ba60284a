// Runs one workload on steplog and on Apache Kafka in alternating windows, after Kafka's cost has stopped falling.
import { readFileSync, readdirSync } from "node:fs";
import { Program } from "../clients/harness/program.ts";
import type { Settings, Target } from "../clients/harness/target.ts";
import { TARGETS } from "../clients/harness/targets.ts";
import { goProgram } from "../clients/installed.mjs";
import { cpuMicros, javaCommand } from "../support/processes.mjs";
import type { Row } from "./table.ts";

export interface Options {
  binary: string;
  runs: number;
  /** Multiplies every duration. */
  timeScale: number;
}

export interface Pair<T> {
  ours: T;
  theirs: T;
}

export type Broker = Pick<Target, "address" | "nodes" | "pid">;

interface Sample {
  cpuMicros: number;
  perSecond: number;
  p50Ms: number;
  p99Ms: number;
  maxMs: number;
}

const WARM_UP_WINDOW_MS = 3000;
/** The cost is flat when the median of this many windows is within the tolerance of the median of those before. */
const FLAT_WINDOWS = 5;
const FLAT_TOLERANCE = 0.05;
const WARM_UP_WINDOWS_MAX = 50;
const CLIENT_WARM_UP_WINDOWS = 3;

const listed = (values: number[]) => values.map((value) => value.toPrecision(3)).join(" ");

export const SIDES = { ours: "ours", theirs: "theirs" } as const;

export const median = (values: number[]) => values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? NaN;

export async function mapPair<T, U>(pair: Pair<T>, map: (item: T) => Promise<U>): Promise<Pair<U>> {
  return { ours: await map(pair.ours), theirs: await map(pair.theirs) };
}

export const pick = (pair: Pair<Sample>, key: keyof Sample) => ({ ours: pair.ours[key], theirs: pair.theirs[key] });

/** Deleted topics free the disk at once. */
const SETTINGS = { "log.segment.delete.delay.ms": 100 };

export function startBrokers({ binary }: Options, nodes: 1 | 3 = 1, settings: Settings = {}) {
  // Kafka is measured with the JVM's default compiler and collector.
  delete process.env.ORACLE_JVM;
  const single = { ours: TARGETS.broker, theirs: TARGETS.kafka };
  const cluster = { ours: TARGETS.cluster, theirs: TARGETS["kafka-cluster"] };
  return mapPair(nodes === 1 ? single : cluster, (start) => start(binary, { ...SETTINGS, ...settings }));
}

export const pidsOf = (target: Broker) =>
  Promise.all(Array.from({ length: target.nodes }, (_, at) => target.pid(at + 1)));

export const total = (pids: number[], of: (pid: number) => number) => pids.reduce((sum, pid) => sum + of(pid), 0);

/** CPU time of a JVM's compiler threads so far. */
function compilerMicros(pid: number) {
  const threads = readdirSync(`/proc/${pid}/task`).map((thread) => `${pid}/task/${thread}`);
  return threads.reduce((sum, thread) => {
    try {
      return readFileSync(`/proc/${thread}/comm`, "utf8").includes("Compiler") ? sum + cpuMicros(thread) : sum;
    } catch {
      return sum; // The thread has ended.
    }
  }, 0);
}

interface Load {
  program: Program;
  pids: number[];
}

/** What a load program runs in one window, and for how many milliseconds or records. */
interface Window {
  operation: string;
  amount: number;
  /** A command that precedes each window and is not measured. */
  before?: string | undefined;
}

/** The same clients, connected to both brokers. */
export class Workload {
  private constructor(
    private readonly loads: Pair<Load>,
    private readonly options: Options,
  ) {}

  /** With the Go program, whose windows are in milliseconds, or in records for `share`. */
  static start(
    brokers: Pair<Broker>,
    mode: "requests" | "groups" | "transactions" | "share",
    clients: number,
    options: Options,
  ) {
    return Workload.#connect(brokers, (address) => [goProgram("load"), address, mode, String(clients)], options);
  }

  /** With Load.java, whose windows are in records. */
  static startJava(brokers: Pair<Broker>, options: Options) {
    return Workload.#connect(brokers, (address) => javaCommand("tests/bench/Load.java", address).flat(), options);
  }

  static async #connect(brokers: Pair<Broker>, command: (address: string) => string[], options: Options) {
    const loads = await mapPair(brokers, async (broker) => {
      const program = new Program(command(broker.address));
      await program.line(0);
      return { program, pids: await pidsOf(broker) };
    });
    return new Workload(loads, options);
  }

  /** Sends both programs a command that is not measured. */
  async send(command: string) {
    await mapPair(this.loads, ({ program }) => program.request(command));
  }

  /** One window on one side. `pids` replaces the processes whose CPU time counts. */
  async sample(side: keyof Pair<Load>, { operation, amount, before }: Window, pids = this.loads[side].pids) {
    const { program } = this.loads[side];
    if (before) await program.request(before);
    const spent = total(pids, cpuMicros);
    const line = await program.request(`${operation} ${Math.ceil(amount * this.options.timeScale)}`);
    const { count, ...sample } = JSON.parse(line) as Omit<Sample, "cpuMicros"> & { count: number };
    return { ...sample, cpuMicros: (total(pids, cpuMicros) - spent) / count };
  }

  /** Returns a row that says how long Kafka's warm-up took and whether its cost became flat. */
  async warmUp(operation: string, amount = WARM_UP_WINDOW_MS, before?: string): Promise<Row> {
    const started = performance.now();
    const costs: number[] = [];
    // The cost also plateaus while the compiler works through its queue.
    const compilerShares: number[] = [];
    const isFlat = () => {
      const change = median(costs.slice(-FLAT_WINDOWS)) / median(costs.slice(-2 * FLAT_WINDOWS, -FLAT_WINDOWS)) - 1;
      const isCompiled = median(compilerShares.slice(-FLAT_WINDOWS)) < FLAT_TOLERANCE;
      return costs.length >= 2 * FLAT_WINDOWS && isCompiled && Math.abs(change) < FLAT_TOLERANCE;
    };
    const { pids } = this.loads.theirs;
    while (!isFlat() && costs.length < WARM_UP_WINDOWS_MAX) {
      if (before) await this.loads.theirs.program.request(before);
      const compiler = total(pids, compilerMicros);
      const all = total(pids, cpuMicros);
      costs.push((await this.sample("theirs", { operation, amount })).cpuMicros);
      compilerShares.push((total(pids, compilerMicros) - compiler) / (total(pids, cpuMicros) - all));
    }
    // Our side's client needs to compile too.
    for (let window = 0; window < CLIENT_WARM_UP_WINDOWS; window++)
      await this.sample("ours", { operation, amount, before });
    console.error(`Kafka's warm-up, µs per ${operation}: ${listed(costs)}`);
    const what = `warm-up, ${operation}: ${isFlat() ? "until the cost was flat" : "THE COST WAS NOT FLAT YET"}`;
    return { what, theirs: (performance.now() - started) / 1000, unit: "s" };
  }

  /** The median of each figure over the runs. */
  async measure(operation: string, amount: number, before?: string) {
    const runs: Pair<Sample>[] = [];
    while (runs.length < this.options.runs)
      runs.push(await mapPair(SIDES, (side) => this.sample(side, { operation, amount, before })));
    const medians = (side: keyof Pair<Sample>): Sample => {
      const of = (key: keyof Sample) => median(runs.map((run) => run[side][key]));
      console.error(`${side}, µs per ${operation}: ${listed(runs.map((run) => run[side].cpuMicros))}`);
      return {
        cpuMicros: of("cpuMicros"),
        perSecond: of("perSecond"),
        p50Ms: of("p50Ms"),
        p99Ms: of("p99Ms"),
        maxMs: of("maxMs"),
      };
    };
    return { ours: medians("ours"), theirs: medians("theirs") };
  }

  stop() {
    return mapPair(this.loads, ({ program }) => program.finish());
  }
}
