// "Run for real" in the page of `steplog lab`: the native binary runs the page's experiment file in the simulator, and
// then on real processes.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempDisposable, writeFile } from "node:fs/promises";
import type { IncomingMessage } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";

import { checkPageRun } from "../../pkg/steplog.js";
import { loadEngine } from "../engine/node.js";
import { messageOf } from "../messages/error-message.js";
import type { Language } from "../messages/language.js";
import { NeedsNative } from "./command.js";
import { compileFile } from "./experiment.js";
import { commandMessages } from "./messages.js";
import { nativeBinary } from "./native.js";
import type { Reply } from "./site-server.js";

const FILE = "experiment.toml";
const FILE_BYTES_MAX = 1 << 20;
const RUN_S_MAX = 600;
/** How long a run may take to stop after SIGTERM, before it is killed. */
const STOP_MS_MAX = 10_000;

/** `report` is what `steplog run --json` has printed, and `messages` its standard error. */
interface Result {
  report?: unknown;
  messages: string;
}

export class PageRuns {
  /** The run in progress. There is one at a time. */
  #running: Promise<Reply> | undefined;
  readonly #stopping = new AbortController();

  /** The request's body is an experiment file. The reply has a `Result` under `simulated`, and one under `real`. */
  async run(request: IncomingMessage): Promise<Reply> {
    const language = request.url?.endsWith("?lang=zh") ? "zh" : "en";
    const say = commandMessages[language];

    const binary = nativeBinary();
    if (!binary) return { status: 501, body: messageOf(new NeedsNative("steplog run --real"), language) };
    // A body without a stated length could have any size.
    const length = Number(request.headers["content-length"] ?? Infinity);
    if (length > FILE_BYTES_MAX) return { status: 413, body: say.pageRunTooLarge(FILE_BYTES_MAX) };

    const toml = await text(request);
    try {
      loadEngine();
      checkPageRun(compileFile(FILE, language, [], toml).compiled);
    } catch (error) {
      return { status: 400, body: messageOf(error, language) };
    }

    if (this.#running) return { status: 409, body: say.pageRunBusy };
    this.#running = this.#runBoth(binary, toml, language).finally(() => (this.#running = undefined));
    return this.#running;
  }

  /** Stops the run in progress, and resolves once its processes and files are gone. No other run begins. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    await Promise.allSettled([this.#running]);
  }

  async #runBoth(binary: string, toml: string, language: Language): Promise<Reply> {
    const directory = await mkdtempDisposable(join(tmpdir(), "steplog-lab-"));
    try {
      await writeFile(join(directory.path, FILE), toml);
      const simulated = await this.#runOne(binary, [], directory.path, language);
      const real = await this.#runOne(binary, ["--real"], directory.path, language);
      return { status: 200, body: JSON.stringify({ simulated, real }), type: "application/json" };
    } finally {
      await directory.remove();
    }
  }

  async #runOne(binary: string, flags: string[], cwd: string, language: Language): Promise<Result> {
    const say = commandMessages[language];
    const stopping = this.#stopping.signal;
    if (stopping.aborted) return { messages: say.pageRunStopped };

    // The run's own directory goes into `cwd`, which is removed however the run ends.
    const env = { ...process.env, TMPDIR: cwd, TMP: cwd, STEPLOG_LAUNCHER_PID: String(process.pid) };
    const args = ["run", `./${FILE}`, "--json", `--lang=${language}`, ...flags];
    const child = spawn(binary, args, { cwd, env, stdio: ["ignore", "pipe", "pipe"] });

    // Unlike a kill, SIGTERM lets the binary stop its nodes.
    const ending = AbortSignal.any([stopping, AbortSignal.timeout(RUN_S_MAX * 1000)]);
    const end = (): void => {
      child.kill("SIGTERM");
      setTimeout(() => child.kill("SIGKILL"), STOP_MS_MAX).unref();
    };
    ending.addEventListener("abort", end);
    const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr), once(child, "close")]);
    ending.removeEventListener("abort", end);

    if (ending.aborted) return { messages: stopping.aborted ? say.pageRunStopped : say.pageRunTimedOut(RUN_S_MAX) };
    // A run that cannot start prints no report.
    return { report: stdout === "" ? undefined : JSON.parse(stdout), messages: stderr.trim() };
  }
}
