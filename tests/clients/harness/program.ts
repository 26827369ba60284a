// Child processes whose output a test waits for.
import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";

/** Longer than a consumer's session timeout plus a broker failover, on a busy machine. */
const TIMEOUT_MS = 150_000;
const STDERR_KEPT = 20_000;

export type Command = string[];

/** A program ended while it was still needed, so retrying is pointless. */
class ExitError extends Error {}

/** Retries `attempt` until it stops throwing. After the timeout, throws its last error. */
export async function eventually<T>(attempt: () => T | Promise<T>, intervalMs = 250): Promise<T> {
  const deadline = Date.now() + TIMEOUT_MS;
  for (;;) {
    try {
      return await attempt();
    } catch (error) {
      if (error instanceof ExitError || Date.now() > deadline) throw error;
    }
    await sleep(intervalMs);
  }
}

const running = new Set<Program>();

/** Kills every program that is still running, such as those of a failed check. */
export function killPrograms() {
  for (const program of running) void program.stop("SIGKILL");
}
process.on("exit", killPrograms);

export class Program {
  readonly lines: string[] = [];
  stderr = "";
  readonly #child;
  readonly #exited: Promise<number | string>;
  #status: number | string | undefined;

  constructor([file = "", ...args]: Command, env: Record<string, string> = {}) {
    this.#child = spawn(file, args, { env: { ...process.env, ...env } });
    running.add(this);
    const log = (text: unknown) => (this.stderr = `${this.stderr}${text}`.slice(-STDERR_KEPT));
    createInterface({ input: this.#child.stdout }).on("line", (line) => this.lines.push(line));
    this.#child.stderr.on("data", log);
    this.#child.stdin.on("error", log);
    this.#child.on("error", log);
    this.#exited = new Promise((resolve) =>
      this.#child.once("close", (code, signal) => {
        running.delete(this);
        resolve((this.#status = code ?? String(signal)));
      }),
    );
  }

  get pid() {
    return Number(this.#child.pid);
  }

  /** The end of stderr without stack frames, for error messages. */
  get log() {
    return this.stderr.replace(/^\s+at .*\n/gm, "").slice(-1500);
  }

  assertRunning() {
    if (this.#status !== undefined) throw new ExitError(`exited with ${this.#status}: ${this.log}`);
  }

  write(lines: string[]) {
    for (const line of lines) this.#child.stdin.write(`${line}\n`);
  }

  /** Waits for the line of stdout with this index. */
  line(index: number) {
    return eventually(() => {
      const line = this.lines[index];
      if (line !== undefined) return line;
      this.assertRunning();
      throw new Error(`no output: ${this.log}`);
    }, 100);
  }

  /** Writes a line and returns the next line of stdout. */
  request(line: string) {
    this.write([line]);
    return this.line(this.lines.length);
  }

  /** Closes stdin, waits for a successful exit, and returns stdout. */
  async finish(timeoutMs = TIMEOUT_MS) {
    this.#child.stdin.end();
    const status = await this.#wait(timeoutMs);
    if (status !== 0) throw new Error(`exited with ${status}: ${this.lines.slice(-3).join("\n")} ${this.log}`);
    return this.lines;
  }

  async stop(signal: NodeJS.Signals = "SIGTERM") {
    this.#child.kill(signal);
    if ((await this.#wait(TIMEOUT_MS)) === "SIGKILL" && signal !== "SIGKILL")
      throw new Error(`did not exit after ${signal}: ${this.log}`);
  }

  #wait(timeoutMs: number) {
    const timer = setTimeout(() => this.#child.kill("SIGKILL"), timeoutMs);
    return this.#exited.finally(() => clearTimeout(timer));
  }
}

/** Runs a command to its end and returns the lines of its stdout. */
export function run(command: Command, input: string[] = []) {
  const program = new Program(command);
  program.write(input);
  return program.finish();
}
