// Starts steplog under limits on memory and open files, and measures it. Needs Linux, for prlimit and /proc.
import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { root } from "../../www/scripts/root.mjs";
import { npmSteplog } from "../support/binary.mjs";
import { cpuMicros, temporaryDirectory } from "../support/processes.mjs";

const MEMORY_MIB = 2048;
const SAMPLE_MS = 20;

/** What serves a case's `broker()`. All but the first run the embedded cluster, with one replica of each partition. */
export const HOSTS = ["broker", "createCluster", "recording createCluster", "lab"] as const;
export type Host = (typeof HOSTS)[number];

/** Beyond a native broker's: the recording, and copies between WebAssembly and Node. */
const EMBEDDED_EXTRA_MIB = 1024;

export interface Case {
  name: string;
  /** It needs no files and no second process, so it runs on every host. */
  isPortable?: boolean;
  /** Throws if the case fails. The result is printed. */
  run(harness: Harness): Promise<string>;
}

export interface Limits {
  /** The hard limit, which steplog cannot raise. */
  openFiles?: number;
  memoryMiB?: number;
}

export interface BrokerOptions extends Limits {
  args?: string[];
  settings?: Record<string, string | number>;
  /** Without it, the data is in memory. */
  directory?: string;
}

export interface Output {
  /** The exit code, or the name of the signal. */
  status: number | string;
  stdout: string;
  stderr: string;
}

export class Process {
  /** From the `ready` line of a broker or cluster. */
  address = "";
  peakBytes = 0;
  readonly ended: Promise<number | string>;
  #cpuSeconds = 0;
  #log = "";

  constructor(readonly child: ChildProcessWithoutNullStreams) {
    child.stderr.on("data", (chunk: Buffer) => (this.#log += chunk.toString()));
    // It may exit without reading its input.
    child.stdin.on("error", () => undefined);
    const timer = setInterval(() => this.#sample(), SAMPLE_MS);
    this.ended = once(child, "close")
      .then(([code, signal]) => (signal ?? code) as number | string)
      .finally(() => clearInterval(timer));
  }

  get pid(): number {
    return this.child.pid ?? 0;
  }

  log(): string {
    return this.#log;
  }

  cpuSeconds(): number {
    this.#sample();
    return this.#cpuSeconds;
  }

  isRunning(): boolean {
    return this.child.exitCode === null && this.child.signalCode === null;
  }

  stop(signal: NodeJS.Signals = "SIGTERM"): Promise<number | string> {
    this.#sample();
    this.child.kill(signal);
    return this.ended;
  }

  #sample(): void {
    if (!this.isRunning()) return;
    try {
      const peak = /^VmHWM:\s+(\d+)/m.exec(readFileSync(`/proc/${this.pid}/status`, "utf8"));
      this.peakBytes = Math.max(this.peakBytes, Number(peak?.[1] ?? 0) * 1024);
      this.#cpuSeconds = cpuMicros(this.pid) / 1e6;
    } catch {
      // It has just exited.
    }
  }
}

/** The processes of one case. */
export class Harness {
  readonly processes: Process[] = [];
  #abort?: (error: Error) => void;

  /** Rejects when a process aborts, as it does at its memory limit. */
  readonly aborted = new Promise<never>((_, reject) => (this.#abort = reject));

  constructor(
    readonly binary: string,
    readonly host: Host,
  ) {}

  directory(): string {
    return temporaryDirectory("limits");
  }

  broker(options: BrokerOptions = {}): Promise<Process> {
    if (this.host !== "broker") return this.#embedded(options);
    const { directory, settings } = options;
    const own = { listeners: "PLAINTEXT://127.0.0.1:0", ...(directory && { "log.dirs": directory }) };
    return this.#serve([this.binary, "broker", ...(directory ? [] : ["--memory"])], {
      ...options,
      settings: { ...own, ...settings },
    });
  }

  /** Its memory and CPU are those of the parent process. */
  cluster(nodes: number, options: BrokerOptions = {}): Promise<Process> {
    const directory = options.directory ? ["--directory", options.directory] : ["--memory"];
    return this.#serve([this.binary, "cluster", String(nodes), ...directory], options);
  }

  steplog(args: string[], options?: Limits & { input?: string }): Promise<Output> {
    return this.run([this.binary, ...args], options);
  }

  /** Runs a command to its end. */
  async run(command: string[], options: Limits & { input?: string } = {}): Promise<Output> {
    const started = this.#start(command, options);
    let stdout = "";
    started.child.stdout.on("data", (chunk: Buffer) => (stdout += chunk.toString()));
    started.child.stdin.end(options.input ?? "");
    return { status: await started.ended, stdout, stderr: started.log() };
  }

  /** The npm package's `broker` is `createCluster` with `listen()`. */
  #embedded({ memoryMiB = MEMORY_MIB, ...options }: BrokerOptions): Promise<Process> {
    const steplog = npmSteplog();
    const args =
      this.host === "lab"
        ? ["lab", "--listen", "0", "--site", join(root, "www/dist")]
        : ["broker", ...(this.host === "createCluster" ? [] : ["--record"])];
    const settings = {
      "log.retention.bytes": -1,
      "log.segment.bytes": 2 ** 30,
      "default.replication.factor": 1,
      ...options.settings,
    };
    return this.#serve([...steplog, ...args, "--port", "0"], {
      ...options,
      settings,
      memoryMiB: memoryMiB + EMBEDDED_EXTRA_MIB,
    });
  }

  async #serve(command: string[], options: BrokerOptions): Promise<Process> {
    const set = Object.entries(options.settings ?? {}).flatMap(([key, value]) => ["--set", `${key}=${value}`]);
    const started = this.#start([...command, ...set, ...(options.args ?? [])], options);
    const ready = new Promise<[string]>((resolve) =>
      createInterface({ input: started.child.stdout }).on(
        "line",
        (line) => line.startsWith("ready ") && resolve([line]),
      ),
    );
    const first = await Promise.race([ready, started.ended]);
    if (!Array.isArray(first)) throw new Error(`it ended with ${first} before it was ready: ${started.log()}`);
    started.address = first[0].replace(/^ready /, "");
    return started;
  }

  #start(command: string[], { openFiles, memoryMiB = MEMORY_MIB }: Limits): Process {
    const limits = ["--core=0", `--data=${memoryMiB * 2 ** 20}`, ...(openFiles ? [`--nofile=${openFiles}`] : [])];
    const env = { ...process.env, RUST_LOG: "warn" };
    const started = new Process(spawn("prlimit", [...limits, ...command], { env }));
    this.processes.push(started);
    void started.ended.then((how) => {
      if (how === "SIGABRT") this.#abort?.(new Error(`${command[1]} aborted: ${started.log().slice(-200).trim()}`));
    });
    return started;
  }
}
