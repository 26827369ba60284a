// Runs one workload on steplog and on Apache Kafka in alternating windows, after Kafka's cost has stopped falling.
import { readFileSync, readdirSync } from "node:fs";
import { Program } from "../clients/harness/program.ts";
import type { Target } from "../clients/harness/target.ts";
import { TARGETS } from "../clients/harness/targets.ts";
import { goProgram } from "../clients/installed.mjs";
import { cpuMicros } from "../support/processes.mjs";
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

interface Sample {
  cpuMicros: number;
  perSecond: number;
  p50Ms: number;
  p99Ms: number;
}

const WARM_UP_WINDOW_MS = 3000;
/** The cost is flat when the median of this many windows is within the tolerance of the median of those before. */
const FLAT_WINDOWS = 5;
const FLAT_TOLERANCE = 0.05;
const WARM_UP_WINDOWS_MAX = 50;

export const median = (values: number[]) => values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? NaN;

export async function mapPair<T, U>(pair: Pair<T>, map: (item: T) => Promise<U>): Promise<Pair<U>> {
  return { ours: await map(pair.ours), theirs: await map(pair.theirs) };
}

export const pick = (pair: Pair<Sample>, key: keyof Sample) => ({ ours: pair.ours[key], theirs: pair.theirs[key] });

export function startBrokers({ binary }: Options) {
  // Kafka is measured with the JVM's default compiler and collector.
  delete process.env.ORACLE_JVM;
  return mapPair({ ours: TARGETS.broker, theirs: TARGETS.kafka }, (start) => start(binary));
}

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
  brokerPid: number;
}

/** The same clients, connected to both brokers. */
export class Workload {
  private constructor(
    private readonly loads: Pair<Load>,
    private readonly options: Options,
  ) {}

  static async start(brokers: Pair<Target>, mode: "groups" | "transactions", clients: number, options: Options) {
    const loads = await mapPair(brokers, async (broker) => {
      const program = new Program([goProgram("load"), broker.address, mode, String(clients)]);
      await program.line(0);
      return { program, brokerPid: await broker.pid(1) };
    });
    return new Workload(loads, options);
  }

  /** Returns a row that says how long Kafka's warm-up took and whether its cost became flat. */
  async warmUp(operation: string): Promise<Row> {
    const started = performance.now();
    const costs: number[] = [];
    // The cost also plateaus while the compiler works through its queue.
    const compilerShares: number[] = [];
    const isFlat = () => {
      const change = median(costs.slice(-FLAT_WINDOWS)) / median(costs.slice(-2 * FLAT_WINDOWS, -FLAT_WINDOWS)) - 1;
      const isCompiled = median(compilerShares.slice(-FLAT_WINDOWS)) < FLAT_TOLERANCE;
      return costs.length >= 2 * FLAT_WINDOWS && isCompiled && Math.abs(change) < FLAT_TOLERANCE;
    };
    const pid = this.loads.theirs.brokerPid;
    while (!isFlat() && costs.length < WARM_UP_WINDOWS_MAX) {
      const [compiler, total] = [compilerMicros(pid), cpuMicros(pid)];
      costs.push((await this.#sample(this.loads.theirs, operation, WARM_UP_WINDOW_MS)).cpuMicros);
      compilerShares.push((compilerMicros(pid) - compiler) / (cpuMicros(pid) - total));
    }
    console.error(`Kafka's warm-up, µs per ${operation}: ${costs.map(Math.round).join(" ")}`);
    const what = `warm-up, ${operation}: ${isFlat() ? "until the cost was flat" : "THE COST WAS NOT FLAT YET"}`;
    return { what, theirs: (performance.now() - started) / 1000, unit: "s" };
  }

  /** The median of each figure over the runs. */
  async measure(operation: string, windowMs: number) {
    const runs: Pair<Sample>[] = [];
    while (runs.length < this.options.runs)
      runs.push(await mapPair(this.loads, (load) => this.#sample(load, operation, windowMs)));
    const medians = (side: keyof Pair<Sample>): Sample => {
      const of = (key: keyof Sample) => median(runs.map((run) => run[side][key]));
      console.error(`${side}, µs per ${operation}: ${runs.map((run) => Math.round(run[side].cpuMicros)).join(" ")}`);
      return { cpuMicros: of("cpuMicros"), perSecond: of("perSecond"), p50Ms: of("p50Ms"), p99Ms: of("p99Ms") };
    };
    return { ours: medians("ours"), theirs: medians("theirs") };
  }

  stop() {
    return mapPair(this.loads, ({ program }) => program.finish());
  }

  async #sample({ program, brokerPid }: Load, operation: string, windowMs: number): Promise<Sample> {
    const before = cpuMicros(brokerPid);
    const { count, ...sample } = JSON.parse(
      await program.request(`${operation} ${Math.ceil(windowMs * this.options.timeScale)}`),
    );
    return { ...sample, cpuMicros: (cpuMicros(brokerPid) - before) / count };
  }
}
