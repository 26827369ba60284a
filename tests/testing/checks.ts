// What every helper in testing/ must do. tests/examples/run.ts runs these checks in an installed copy of its example,
// to which it adds tests from this directory.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { cpSync, existsSync, readFileSync, readdirSync, rmSync } from "node:fs";
import { connect } from "node:net";
import { basename, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

/** The checks inject this fault and one on Fetch, cancel the second, and send no request. */
export const UNUSED_FAULT = 'cut-after api=Produce clientId="a b"';
/** Only a broker that never exits reaches it. */
const EXIT_TIMEOUT_MS = 120_000;

/** An example with the npm package. A command line is an array. */
export class Project {
  readonly #cwd: string;

  constructor(cwd: string) {
    this.#cwd = cwd;
  }

  add(file: string, directory = ""): void {
    cpSync(join(import.meta.dirname, file), join(this.#cwd, directory, basename(file)));
  }

  /** `binary` is the native one, if the helper should use it. */
  passes(command: string[], binary = ""): void {
    this.#run(command, 0, binary);
    assert.ok(!existsSync(join(this.#cwd, "steplog-reports")));
  }

  /** The command leaves one fault that never happens. A test that fails for another reason would not report it. */
  failsOnUnusedFault(command: string[], fault: string, binary = ""): void {
    const named = this.#run(command, 1, binary).matchAll(/The injected fault `(.*?)` never happened/g);
    // A runner may also print the helper's source, with its placeholder.
    const faults = new Set([...named].map(([, text]) => text).filter((text) => text?.includes("api=")));
    assert.deepEqual([...faults], [fault]);
    assert.ok(!existsSync(join(this.#cwd, "steplog-reports")));
  }

  savesReport(failingCommand: string[]): void {
    const output = this.#run(failingCommand, 1);
    const directory = join(this.#cwd, "steplog-reports");
    const [ignoreFile, report = "", ...others] = readdirSync(directory).sort();
    assert.deepEqual([ignoreFile, others], [".gitignore", []]);
    assert.match(output, new RegExp(`saved .*${report}`));
    assert.ok(readFileSync(join(directory, report), "utf8").includes("data-report"));
    rmSync(directory, { recursive: true });
  }

  /** The command writes its broker's address to a file, and then exits without any cleanup. */
  async leavesNoBroker(dyingCommand: string[], binary = ""): Promise<void> {
    this.#run(dyingCommand, 1, binary);
    const file = join(this.#cwd, "address");
    const [, port] = /^127\.0\.0\.1:(\d+)$/.exec(readFileSync(file, "utf8")) ?? assert.fail("no address");
    rmSync(file);
    const signal = AbortSignal.timeout(EXIT_TIMEOUT_MS);
    while (await accepts(Number(port))) await sleep(50, undefined, { signal });
  }

  /** Fails the first Produce request. A sweep exits with 0 only if the command has used its cluster. */
  sweep(command: string[], status = 0): string {
    const options = ["--brokers=3", "--api=Produce", "--runs=1", "--timeout=600"];
    return this.#run(
      [process.execPath, "node_modules/steplog/dist/bin.js", "sweep", ...options, "--", ...command],
      status,
    );
  }

  #run([program = "", ...args]: string[], expectedStatus: number, binary = ""): string {
    // Without a sweep, this variable may name a real cluster, which a helper must ignore.
    const env = { ...process.env, STEPLOG: binary, KAFKA_BOOTSTRAP_SERVERS: "not for tests" };
    const { status, stdout, stderr, error } = spawnSync(program, args, { cwd: this.#cwd, env, encoding: "utf8" });
    const output = error?.message ?? stdout + stderr;
    assert.equal(status, expectedStatus, `${program} ${args.join(" ")} exited with ${status}\n${output}`);
    return output;
  }
}

function accepts(port: number): Promise<boolean> {
  const socket = connect(port, "127.0.0.1");
  return once(socket, "connect")
    .then(
      () => true,
      () => false,
    )
    .finally(() => socket.destroy());
}
