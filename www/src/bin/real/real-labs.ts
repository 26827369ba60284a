// Runs a chapter's labs on native processes, for `steplog check --real`. It wraps the host that opens simulated labs,
// and refuses a lab that native processes cannot run. The blocks of such a lab are skipped.

import { constants, tmpdir } from "node:os";

import type { Message, Session } from "../../../pkg/steplog.js";
import type { Job } from "../../chapter/job.js";
import type { Lab } from "../../chapter/labs.js";
import { type Host, type Opened, type Result, outcomeOf } from "../../chapter/runner.js";
import { LocalizedError } from "../../messages/error-message.js";
import type { Language } from "../../messages/language.js";
import { UnsupportedError, UsageError, installNative } from "../command.js";
import { onStopSignals } from "../interrupted.js";
import { nativeBinary } from "../native.js";
import { type RealMessages, realMessages } from "./messages.js";
import { RealRun, type RunOwner } from "./real-run.js";

/** Throws if this machine cannot run a chapter for real. */
export function checkRequirements(): void {
  requireBinary();
  if (tmpdir().includes(","))
    throw new UsageError((_, language) => realMessages[language].commaInTemporaryFolder(tmpdir()));
}

function requireBinary(): string {
  const binary = nativeBinary();
  if (binary) return binary;
  throw new UnsupportedError((say, language) => `${realMessages[language].noBinary}\n${installNative(say)}`);
}

export class RealLabs<L extends Lab> implements Host<L>, RunOwner {
  readonly binary = requireBinary();
  /** How many processes have been started. */
  processes = 0;
  readonly loadEngine: Host<L>["loadEngine"];
  readonly loadCompiler: Host<L>["loadCompiler"];
  readonly labOf: Host<L>["labOf"];
  readonly open: Host<L>["open"];
  readonly openScenario: Host<L>["openScenario"];
  readonly #simulated: Result[];
  readonly #runs: RealRun[] = [];
  /** The messages of the errors that `refusal` has made. They tell a block to be skipped from one that has failed. */
  readonly #refusals = new Set<Message>();

  /** `simulated` are the chapter's results in the simulator. */
  constructor(labs: Host<L>, simulated: Result[]) {
    this.loadEngine = labs.loadEngine.bind(labs);
    this.loadCompiler = labs.loadCompiler.bind(labs);
    this.labOf = labs.labOf.bind(labs);
    this.open = async (...args) => this.#accept(await labs.open(...args));
    this.openScenario = async (...args) => this.#accept(await labs.openScenario(...args));
    this.#simulated = simulated;
  }

  /** Returns the lab if it can run for real. Otherwise it frees the lab's session, and throws the reason. */
  #accept(opened: Opened): Opened {
    const { session } = opened.kind === "shown" ? opened.run : opened;
    const obstacle = session.whyNotNative();
    if (obstacle) {
      session.free();
      throw this.refusal((_, language) => obstacle[language]);
    }

    if (opened.kind !== "copy") return opened;

    // Native processes run the lesson from its start. They do not repeat the simulator's events, and may be slower.
    return { ...opened, until: session.haveProgramsEnded() ? "programsEnd" : "time" };
  }

  async startRun(session: Session): Promise<RealRun> {
    const run = new RealRun(session, this);
    this.#runs.push(run);
    await run.start().catch((error: unknown) => {
      run.close();
      throw error;
    });
    return run;
  }

  onStart(): void {
    this.processes++;
  }

  simulated(job: Job): Job | undefined {
    return this.#simulated.find(({ block }) => block.tags[0] === job.block.tags[0])?.job;
  }

  refusal(reason: (say: RealMessages, language: Language) => string): Error {
    const error = new LocalizedError((language) =>
      realMessages[language].cannotRun(reason(realMessages[language], language)),
    );
    this.#refusals.add(error.texts);
    return error;
  }

  /** Why a block could not run for real. Each later block of its cluster has the same reason. */
  refusalOf(result: Result): Message | undefined {
    const { obstacle } = outcomeOf(result);
    return obstacle && this.#refusals.has(obstacle) ? obstacle : undefined;
  }

  /** No process or directory outlasts `work`, even if a signal or an error ends this process. */
  async withCleanup<T>(work: () => Promise<T>): Promise<T> {
    const close = (): void => this.#runs.forEach((run) => run.close());
    const restore = onStopSignals(["SIGINT", "SIGTERM", "SIGHUP"], (signal) =>
      process.exit(128 + constants.signals[signal]),
    );
    process.on("exit", close);

    try {
      return await work();
    } finally {
      close();
      process.off("exit", close);
      restore();
    }
  }
}
